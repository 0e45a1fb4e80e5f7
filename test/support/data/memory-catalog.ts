import { createHash } from 'node:crypto'
import type { Clock } from '#base/clock.js'
import { notFound, StatusError } from '#base/errors.js'
import type {
  BackupCatalog,
  DeleteRight,
  ImageKey,
  OpenCatalog,
  UnrecordedData,
} from '#model/backups/backup-catalog.js'
import type { BackupRemoval } from '#model/backups/backup-removal.js'
import {
  summarizeStack,
  summarizeSwarm,
  toListing,
  toStackBackup,
  type CatalogRecord,
} from '#model/backups/catalog-record.js'
import { listExpired } from '#model/backups/retention.js'
import { recordStackOf } from '#model/backups/stack-backup-record.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import { authorOf } from '#model/backups/twin-swarms.js'

interface Entry extends CatalogRecord {
  /** The swarm and key that can read it. */
  owner: string
  content: StackDescription | Uint8Array[]
}

/**
 * A repository in memory, for the tests of loops. It waits for nothing but promises. Unlike a real one, it has no data, and
 * so accepts a description whose snapshots and images were never saved.
 */
export class MemoryCatalog {
  exists = true
  /** While it is set, every call fails with it. */
  failure: Error | undefined
  /** A test adds the images that its nodes have saved. */
  readonly imageIds = new Set<string>()
  /** Those of them whose data is all there. */
  soundImages: ImageKey[] = []
  /** How often the index was compared with the packs. */
  repairCount = 0
  /** A test adds the snapshots that no record names. */
  readonly unrecorded: UnrecordedData[] = []
  /** The `keptIds` of each call of `checkAndExpire`. */
  readonly expiries: (readonly string[])[] = []
  /** Whether the index lists a pack that is gone. */
  hasLostPack = false
  deleteRight: DeleteRight = 'all'
  hasCheapKey = false
  /** While it is set, `useCheapKey` fails with it. */
  keyFailure: Error | undefined
  /** While it is set, `eraseParts` fails with it. */
  eraseFailure: Error | undefined
  readonly erasedIds: string[] = []
  private entries: Entry[] = []
  private savedCount = 0

  constructor(private readonly clock: Pick<Clock, 'nowMs'>) {}

  /** The descriptions in the order in which they were saved. */
  get descriptions(): StackDescription[] {
    return this.entries.flatMap(({ content }) => (Array.isArray(content) ? [] : content))
  }

  private checkMayDelete(): void {
    if (this.deleteRight !== 'all') throw new StatusError('conflict', 'access denied', { errorCode: 'delete-refused' })
  }

  readonly open: OpenCatalog = (place, signal): BackupCatalog => {
    const owner = `${place.clusterId} ${place.key}`
    const listOwn = (): Entry[] => {
      signal.throwIfAborted()
      if (this.failure) throw this.failure
      if (!this.exists) throw notFound(`there is no repository at ${place.repository}`)
      return this.entries.filter((entry) => entry.owner === owner)
    }
    const save = (summary: Omit<CatalogRecord, 'id'>, content: Entry['content']): Entry => {
      listOwn()
      const id = createHash('sha256')
        .update(String(this.savedCount++))
        .digest('hex')
      const entry = {
        ...summary,
        ...authorOf(place),
        id,
        owner,
        content: structuredClone(content),
      }
      this.entries.push(entry)
      return entry
    }
    const read = (id: string): Entry['content'] => {
      const entry = listOwn().find((one) => one.id === id)
      if (!entry) throw notFound(`the repository has no backup ${id}`)
      return structuredClone(entry.content)
    }
    return {
      ensureRepository: async () => {
        if (this.failure) throw this.failure
        this.exists = true
      },
      tryRights: async () => this.deleteRight,
      useCheapKey: async () => {
        this.checkMayDelete()
        if (this.keyFailure) throw this.keyFailure
        this.hasCheapKey = true
      },
      measureDownloads: async (ids) => ({
        checkBytes: listOwn().reduce((sum, { bytes }) => sum + bytes, 0),
        backupBytes: ids.map((id) => listOwn().find((one) => one.id === id)?.bytes ?? 0),
      }),
      listBackupsWith: async (ids) =>
        listOwn().flatMap(({ id, snapshotIds }) => (snapshotIds.some((one) => ids.includes(one)) ? id : [])),
      findRemovedParts: async (removal) => {
        const needed = listOwn().flatMap((one) => (isRemoved(one, removal) ? [] : one.snapshotIds))
        return listOwn().flatMap(({ snapshotIds }) => snapshotIds.filter((id) => !needed.includes(id)))
      },
      removeRecords: async (removal) => {
        const removed = listOwn().filter((one) => isRemoved(one, removal))
        this.checkMayDelete()
        this.entries = this.entries.filter((entry) => !removed.includes(entry))
      },
      eraseParts: async (partIds) => {
        if (this.eraseFailure) throw this.eraseFailure
        this.erasedIds.push(...partIds)
      },
      list: async () => ({
        ...toListing(listOwn(), this.imageIds, place.recoveredAtMs),
        ...(this.unrecorded.length > 0 && { unrecorded: this.unrecorded }),
      }),
      listSoundImages: async () => this.soundImages,
      repairIndex: async () => {
        this.repairCount++
        if (!this.hasLostPack) return false
        this.checkMayDelete()
        this.hasLostPack = false
        return true
      },
      saveStack: async (description) => toStackBackup(save(summarizeStack(description), description)),
      readStack: async (id) => read(id) as StackDescription,
      async saveSwarm(file, timeMs, images, snapshotIds) {
        const chunks: Uint8Array[] = []
        for await (const chunk of file) chunks.push(chunk)
        return { id: save(summarizeSwarm(place.clusterId, timeMs, images, snapshotIds), chunks).id, timeMs }
      },
      async *readSwarm(id) {
        yield* read(id) as Uint8Array[]
      },
      listFiles: async (id) => refuseSnapshot(id),
      readFiles: refuseSnapshot,
      checkAndExpire: async (keptIds, { retention } = {}) => {
        const expired = listExpired(listOwn(), keptIds, this.clock.nowMs(), retention)
        if (expired.length > 0) this.checkMayDelete()
        this.expiries.push(keptIds)
        this.entries = this.entries.filter((entry) => !expired.includes(entry))
      },
    }
  }
}

function isRemoved(entry: Entry, { stack, backupIds }: BackupRemoval): boolean {
  return entry.stack === recordStackOf(stack) && backupIds.includes(entry.id)
}

function refuseSnapshot(id: string): never {
  throw notFound(`the repository has no restic snapshot ${id}`)
}
