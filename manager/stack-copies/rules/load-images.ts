import { boundedMessageOf } from '#base/bounded-text.js'
import { groupBy } from '#base/group.js'
import type { SavedImage } from '#model/backups/stack-backup.js'
import { isPassingFailure } from './node-jobs.js'

/** Throws if a build cannot be loaded. For a registry's image it returns a note instead, because nodes can try to pull that. */
export async function loadSavedImages(
  images: readonly SavedImage[],
  load: (images: SavedImage[]) => Promise<unknown>,
  signal: AbortSignal,
): Promise<string[]> {
  const notes: string[] = []
  for (const [digest, some] of groupBy(images, (image) => image.digest))
    try {
      await load(some)
    } catch (thrown) {
      signal.throwIfAborted()
      if (digest === undefined || isPassingFailure(thrown)) throw thrown
      notes.push(`the image ${some[0]?.name} has to come from its registry (${boundedMessageOf(thrown)})`)
    }
  return notes
}
