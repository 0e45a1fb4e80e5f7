import type { ImageKey } from '#model/backups/backup-catalog.js'
import type { ResticRepository } from '../repository.js'
import { idsPerCommandMax } from '../snapshots.js'
import { digestTag, findSnapshots, imageTag, listRuns, listWholeParts, partIdOf, type StoredRun } from './inventory.js'

/**
 * The snapshots in which a listing has found each part. A listing takes longer with every backup of every stack. With
 * these ids, restic is asked about a few snapshots instead. The answers are always restic's, never the old listing's.
 */
export class KnownParts {
  /** By the part's id: its newest snapshot, and those that mark it as whole. */
  private readonly snapshotIds = new Map<string, string[]>()
  private readonly newestImages = new Map<string, { image: ImageKey; snapshotId: string }>()

  constructor(
    private readonly clusterId: string,
    runs: readonly StoredRun[],
  ) {
    const parts = runs.flatMap(({ contents, marks }) => contents.map((part) => ({ part, marks })))
    for (const { part, marks } of parts.sort((a, b) => a.part.timeMs - b.part.timeMs)) {
      const [id, digest] = [part.tags.get(imageTag), part.tags.get(digestTag)]
      if (id !== undefined && marks.length === 0) continue
      this.snapshotIds.set(partIdOf(part), [part.id, ...marks.map((mark) => mark.id)])
      if (id !== undefined)
        this.newestImages.set(`${id} ${digest}`, { image: { id, ...(digest && { digest }) }, snapshotId: part.id })
    }
  }

  /**
   * Whether the repository surely has these parts. If not, only a listing can tell. Data that is newer than the listing comes
   * from a job that has just succeeded, and so needs no mark.
   */
  async arePresent(repository: ResticRepository, partIds: readonly string[]): Promise<boolean> {
    const ids = new Set(partIds.flatMap((id) => this.snapshotIds.get(id) ?? id))
    const found = await findSnapshots(repository, this.clusterId, [...ids])
    const runs = listRuns(found)
    const fresh = runs.flatMap(({ contents }) => contents).filter((part) => !this.snapshotIds.has(partIdOf(part)))
    const present = new Set([...listWholeParts(runs), ...fresh].map(partIdOf))
    return partIds.every((id) => present.has(id))
  }

  /** See `BackupCatalog.listSoundImages`. restic looks up each piece of the images in its index, and reads none. */
  async listSoundImages(repository: ResticRepository): Promise<ImageKey[]> {
    const all = [...this.newestImages.values()]
    const sound: ImageKey[] = []
    for (let at = 0; at < all.length; at += idsPerCommandMax) {
      const some = all.slice(at, at + idsPerCommandMax)
      const ids = some.map(({ snapshotId }) => snapshotId)
      const { code, messages } = await repository.attempt([
        'stats',
        '--json',
        '--no-lock',
        '--mode',
        'raw-data',
        ...ids,
      ])
      // restic only warns of a snapshot that is gone.
      if (code === 0 && messages === '') sound.push(...some.map(({ image }) => image))
    }
    return sound
  }
}
