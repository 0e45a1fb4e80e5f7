import { shortId } from '#base/short-id.js'
import type { ImageStore } from '#engine/image/image-store.js'
import { markForServices, newServiceMark } from '#engine/image/service-images.js'
import { dayMs } from '#model/backups/retention.js'
import type { SavedImage } from '#model/backups/stack-backup.js'
import { parseReference, splitReference, withDefaultTag } from '#model/images/image-reference.js'
import { anyPlatform } from '#model/images/pinned-image.js'
import { temporaryNameOf } from '#model/images/planned-build.js'

/** A name means the build that has got it last on any manager. A build from a backup must never pass for that one. */
const earliestTagMs = 1

/**
 * Makes an image from a backup like one that a deployment of the stack has just built. The temporary name shows managers
 * that the image belongs to its repository, and keeps prunes away. The image gets its own name only if that is free,
 * and never on the word of a worker. A registry's image has its name with the digest already.
 */
export async function keepRestoredImage(store: ImageStore, image: SavedImage, stack: string): Promise<void> {
  const { id, name, platform, service, digest } = image
  // An image without the mark is a user's, which the cleanup never removes.
  if (!store.byId(id)?.forServices) return
  const isFromRegistry = digest !== undefined
  const repository = splitReference(name).name
  const isInRepository = (): boolean => Boolean(store.lookUp(`${repository}@${id}`))
  const isUnnamed = !isFromRegistry && !store.isIdReference(name) && !isInRepository()
  const temporary = isUnnamed ? [parseReference(temporaryNameOf(name, stack, shortId(id)))] : []
  const mayHaveTag = service === undefined && platform !== anyPlatform && !name.includes('@')
  const getsOwnName = isUnnamed && mayHaveTag && !store.lookUp(name)
  const own = getsOwnName ? [withDefaultTag(parseReference(name))] : []
  // The services that need the image exist only once their data is restored, which can take many hours.
  const usedAtMs = store.clock.nowMs() + dayMs
  markForServices(store, [id], { ...newServiceMark(store, [...own, ...temporary], !isFromRegistry), usedAtMs })
  await Promise.all([
    ...own.map((tag) => store.setName(tag, id, earliestTagMs)),
    ...temporary.map((tag) => store.setName(tag, id)),
  ])
  await store.save()
}
