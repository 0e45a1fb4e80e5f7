import { realpath } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { Clock } from '#base/clock.js'
import { KeyedSequencer } from '#base/keyed-sequencer.js'
import type { Logger } from '#base/log.js'
import { diskOf } from '../../kernel/own-disk.js'
import { listMounts } from '../../kernel/mount.js'
import { freeYielding, measureYielding } from '../../snapshot/spare-room.js'
import { exists } from '../directory-swap.js'
import { findRoomToKeep, fitsInto } from '../room.js'
import { sumSizes, type TreeSize } from '../tree-size.js'
import { waitForFreedRoom } from './freed-room.js'
import { findProtectedIds, isSnapshot, sortForDeletion, wasUsedBriefly } from './kept-order.js'
import { sizeOfSource, type KeptRecord, type KeptSource } from './kept-record.js'
import type { KeptStore } from './kept-store.js'
import { measureFreed } from './packed-sizes.js'

type SetFilter = (set: KeptRecord) => boolean

/** A full disk is checked ten times a second, which is too often for a set that resists its deletion. */
const retryAfterMs = 60_000
/** To wait for the freed room takes a sync of the disk, so small volumes that were used briefly share one. */
const unsyncedBytesMax = 2 ** 20

/** Gives the room of kept sets to whoever needs it more. */
export class KeptRoom {
  private readonly turns = new KeyedSequencer()
  /** Has the time of the next attempt for each set whose deletion has failed. */
  private readonly retriesAtMs = new Map<string, number>()

  constructor(
    readonly store: KeptStore,
    private readonly deps: { clock: Clock; log: Logger },
  ) {}

  /** Returns a directory on each disk that has kept data. */
  listFolders(): string[] {
    return [...new Set(this.store.listAll().flatMap(({ sources }) => sources.map((one) => this.folderOf(one))))]
  }

  async measure(folder: string, mayGo?: SetFilter): Promise<{ atLeast: TreeSize; atMost: TreeSize }> {
    const sets = await this.listDeletable(folder, mayGo)
    const sources = sets.flatMap((set) => set.sources.filter((one) => exists(this.store.contentOf(set.id, one))))
    const goingIds = new Set(sets.map(({ id }) => id))
    const staying = this.store.listAll().filter(({ id }) => !goingIds.has(id))
    const packed = measureFreed(this.listPacked(sets), this.listPacked(staying))
    const sum = (some: KeptSource[]): TreeSize => sumSizes([packed, ...some.map(sizeOfSource)])
    const atMost = sum(sources)
    return { atLeast: { ...atMost, bytes: sum(sources.filter(({ isShared }) => !isShared)).bytes }, atMost }
  }

  free(folder: string, isEnough: () => Promise<boolean>, mayGo?: SetFilter): Promise<void> {
    const { clock, log } = this.deps
    return this.turns.run('', async () => {
      await freeYielding(folder, isEnough)
      let unsyncedBytes = 0
      const waitForRoom = async (): Promise<void> => {
        if (unsyncedBytes > 0) await waitForFreedRoom(folder, clock)
        unsyncedBytes = 0
      }
      for (const set of await this.listDeletable(folder, mayGo)) {
        const { id, stack, kind, sources } = set
        if (!wasUsedBriefly(set) || unsyncedBytes > unsyncedBytesMax) await waitForRoom()
        if (await isEnough()) return
        if (!this.mayDelete(id)) continue
        const data = sources.map(({ name, path }) => path ?? name).join(', ')
        log.warn('deleting kept data before it expires, because its disk needs the room', { id, stack, kind, data })
        await this.tryToDelete(id)
        unsyncedBytes += (wasUsedBriefly(set) && sources[0]?.size?.bytes) || Infinity
      }
      await waitForRoom()
    })
  }

  /** The largest tree for which no kept data has to go, except for these sets, by default the volumes that were used briefly. */
  async measureForCopy(folder: string, mayGo: SetFilter = wasUsedBriefly): Promise<TreeSize> {
    const { atLeast } = await this.measure(folder, mayGo)
    return sumSizes([await findRoomToKeep(folder), atLeast, ...(await measureYielding(folder))])
  }

  /** Deletes such volumes if the tree then fits. Returns whether it does. */
  async freeForCopy(folder: string, size: TreeSize): Promise<boolean> {
    const fits = async (): Promise<boolean> => fitsInto(size, await findRoomToKeep(folder))
    if (!(await fits()) && fitsInto(size, await this.measureForCopy(folder)))
      await this.free(folder, fits, wasUsedBriefly)
    return fits()
  }

  /** Spares a set that is in use, and only logs a failure. */
  async tryToDelete(id: string): Promise<void> {
    if (!this.mayDelete(id)) return
    this.retriesAtMs.delete(id)
    await this.store.drop(id).catch((err: unknown) => {
      this.retriesAtMs.set(id, this.deps.clock.monotonicMs() + retryAfterMs)
      this.deps.log.warn('cannot delete kept data', { id, err })
    })
  }

  /** Admits the sets that give way to a copy too. */
  createCopyFilter(): SetFilter {
    const protectedIds = findProtectedIds(this.store.list(isSnapshot))
    return (set) => (isSnapshot(set) ? !protectedIds.has(set.id) : wasUsedBriefly(set))
  }

  /** Lists the sets in the order in which they go, each with only its sources on the disk of `folder`. */
  async listDeletable(folder: string, mayGo: SetFilter = () => true): Promise<KeptRecord[]> {
    const sets = this.store.listAll().filter((set) => this.mayDelete(set.id) && mayGo(set))
    return sets.length === 0
      ? []
      : sortForDeletion(await this.selectOnDisk(folder, sets), findProtectedIds(this.store.list(isSnapshot)))
  }

  /** Returns the sets that have data on the disk of `folder`, each with only these sources. */
  async selectOnDisk(folder: string, sets: readonly KeptRecord[]): Promise<KeptRecord[]> {
    if (sets.length === 0) return []
    const mounts = listMounts()
    const devices = new Map<string, string | undefined>()
    for (const path of [folder, ...this.listFolders()]) {
      // A mount point has no links, and may belong to a share that does not answer.
      const real = mounts.some(({ target }) => target === path) ? path : await realpath(path).catch(() => path)
      devices.set(path, diskOf(real, mounts)?.device)
    }
    const isOnDisk = (source: KeptSource): boolean => devices.get(this.folderOf(source)) === devices.get(folder)
    return sets
      .map((set) => ({ ...set, sources: set.sources.filter(isOnDisk) }))
      .filter(({ sources }) => sources.length > 0)
  }

  private listPacked(sets: readonly KeptRecord[]): string[] {
    return sets
      .filter(isSnapshot)
      .flatMap(({ id, sources }) => sources.flatMap((one) => this.store.findPacked(id, one) ?? []))
  }

  private mayDelete(id: string): boolean {
    return !this.store.isHeld(id) && (this.retriesAtMs.get(id) ?? -Infinity) <= this.deps.clock.monotonicMs()
  }

  private folderOf({ keptAt }: KeptSource): string {
    return keptAt === undefined ? this.store.root : dirname(keptAt)
  }
}
