import { existsSync } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { conflict, internal } from '#base/errors.js'
import { receiveCopy } from '#engine/volume/capture/receive-copy.js'
import { removeCopies } from '#engine/volume/capture/subvolumes.js'
import { checkRoom, freeRoom, NoRoomError } from '#engine/volume/room.js'
import { checkRsync } from '#engine/volume/rsync.js'
import { isEmptyFolder, sumSizes } from '#engine/volume/tree-size.js'
import { incomingFolder } from '#engine/volume/volume-renames.js'
import { asideName } from '#model/data/kept-volume.js'
import {
  copyService,
  keptUntilMs,
  outOfOrder,
  type CopyRequest,
  type MoveDeps,
  type MoveRecord,
  type VolumeDetails,
} from './move-records.js'

interface CopyStep {
  sourceId: string
  isLast: boolean
  signal: AbortSignal
  onProgress(copiedBytes: number): void
}

/** The steps of a move on the node that gets the volumes. See `MoveStep`. */
export class MoveTarget {
  /** By move and volume: what the last whole pass has left. Without that, a pass compares everything. */
  private readonly versions = new Map<string, Map<string, string>>()

  constructor(private readonly deps: MoveDeps) {}

  /** Throws the errors that `prepare` would throw if other moves had taken this much room. */
  async check(moveId: string, details: readonly VolumeDetails[], takenBytes: number): Promise<void> {
    const { volumes, environment } = this.deps
    await checkRsync(environment)
    await mkdir(volumes.root, { recursive: true, mode: 0o755 })
    if (!existsSync(this.folderOf(moveId)))
      await checkRoom(volumes.root, sumSizes([...details, { bytes: takenBytes, inodes: 0 }]))
    for (const { name } of details) await this.checkNameFree(name, moveId)
  }

  async prepare(moveId: string, details: VolumeDetails[]): Promise<void> {
    const { volumes, records } = this.deps
    const record = records.get(moveId)
    if (record?.state === 'copied' || record?.state === 'complete') return
    if (record && record.state !== 'prepared') throw outOfOrder(moveId, 'prepare', record)
    await this.check(moveId, details, 0)
    if (!record) await freeRoom(volumes.root, sumSizes(details), 'live')
    const names = details.map(({ name }) => name)
    await this.save(moveId, { state: 'prepared', volumes: names, details })
    const reason = 'is being moved to this node: wait until the move has ended'
    for (const name of names) {
      await volumes.lock(name, { owner: moveId, reason })
      // A container may have come between the check and the lock.
      await this.checkNameFree(name, moveId)
    }
  }

  copy(moveId: string, step: CopyStep): Promise<void> {
    return this.runPass(moveId, step.isLast, (details) => this.receiveAll(moveId, details, step))
  }

  /** A pass in which `fill` writes the directory of each volume. */
  copyWith(moveId: string, isLast: boolean, fill: (folder: string) => Promise<void>): Promise<void> {
    return this.runPass(moveId, isLast, async (details) => {
      await mkdir(this.folderOf(moveId), { recursive: true, mode: 0o700 })
      for (const { name } of details) await fill(join(this.folderOf(moveId), name, '_data'))
    })
  }

  private async runPass(
    moveId: string,
    isLast: boolean,
    run: (details: VolumeDetails[]) => Promise<void>,
  ): Promise<void> {
    const record = this.deps.records.get(moveId)
    if (record?.state === 'complete' || (record?.state === 'copied' && !isLast)) return
    if (record?.state !== 'prepared' && record?.state !== 'copied') throw outOfOrder(moveId, 'copy', record)
    try {
      await run(record.details ?? [])
    } catch (thrown) {
      // Free the disk at once: nothing can be stored on it, not even that the move has failed.
      if (thrown instanceof NoRoomError) await removeCopies(this.folderOf(moveId), this.deps.environment)
      throw thrown
    }
    await this.save(moveId, { ...record, state: isLast ? 'complete' : 'copied' })
  }

  async adopt(moveId: string): Promise<void> {
    const { volumes, records } = this.deps
    const record = records.get(moveId)
    if (record?.state === 'adopted') return
    if (record?.state !== 'complete' && record?.state !== 'adopting') throw outOfOrder(moveId, 'adopt', record)
    const isWaiting = (name: string): boolean => existsSync(join(this.folderOf(moveId), name, '_data'))
    if (record.state === 'complete') {
      if (!record.volumes.every(isWaiting))
        throw internal(`the copy in ${this.folderOf(moveId)} was removed: the source still has the data`)
      await this.save(moveId, { ...record, state: 'adopting' })
    }
    for (const { name, labels, createdMs, history } of record.details ?? []) {
      if (isWaiting(name) && volumes.has(name)) {
        const untilMs = (await isEmptyFolder(volumes.folder(name))) ? keptUntilMs(this.deps) : undefined
        await volumes.setAside(name, asideName(name, moveId), untilMs)
      }
      await volumes.adopt(name, join(incomingFolder, moveId, name), labels, createdMs)
      if (history) await volumes.contents.inherit(name, createdMs, history)
    }
    await this.cleanUp(moveId, record.volumes)
    await this.save(moveId, { state: 'adopted', volumes: record.volumes })
  }

  async discard(moveId: string, names: string[]): Promise<void> {
    const record = this.deps.records.get(moveId)
    // A swarm that was restored from a backup may not know that the move has succeeded. The volumes stay, as its newest data.
    if (record?.state === 'adopting' || record?.state === 'adopted') return this.adopt(moveId)
    if (record && !['prepared', 'copied', 'complete', 'discarded'].includes(record.state))
      throw outOfOrder(moveId, 'discard', record)
    // First, so that a copy that is half removed never counts as complete.
    await this.save(moveId, { state: 'discarded', volumes: names })
    await this.cleanUp(moveId, names)
  }

  private async receiveAll(moveId: string, details: readonly VolumeDetails[], step: CopyStep): Promise<void> {
    const { peers, moments } = this.deps
    const { sourceId: nodeId, isLast, signal } = step
    const versions = this.versions.get(moveId) ?? new Map<string, string>()
    this.versions.set(moveId, versions)
    let doneBytes = 0
    for (const { name, bytes } of details) {
      await mkdir(this.folderOf(moveId), { recursive: true, mode: 0o700 })
      const folder = join(this.folderOf(moveId), name, '_data')
      const request: CopyRequest = { moveId, volume: name, isLast }
      const version = moments.newVersion()
      const base = (await isEmptyFolder(folder)) ? '' : versions.get(name)
      versions.delete(name)
      let receivedBytes = 0
      const { form } = await receiveCopy(this.deps, {
        folder,
        snapshots: join(this.folderOf(moveId), '.received', name),
        version,
        base,
        wantsWholeSnapshot: base === '',
        isExact: isLast,
        open: (wanted) => peers.open({ nodeId, service: copyService, request: { ...request, ...wanted } }, signal),
        onBytes: (count) => {
          receivedBytes += count
          // Holes may arrive as zeros, and the volume may have grown.
          step.onProgress(doneBytes + Math.min(receivedBytes, bytes))
        },
        signal,
      })
      // rsync has read the volume at another time than the source has noted for this version.
      if (form !== 'rsync') versions.set(name, version)
      doneBytes += bytes
      step.onProgress(doneBytes)
    }
  }

  /** An empty volume that nothing uses does not count: a task that was once placed here leaves one. */
  private async checkNameFree(name: string, moveId: string): Promise<void> {
    const { volumes } = this.deps
    // Locking fails then, until an earlier move has cleaned up.
    if ((volumes.lockOf(name)?.owner ?? moveId) !== moveId) return
    if (!volumes.has(name)) {
      const path = join(volumes.root, name)
      if (existsSync(path)) throw conflict(`the target has a directory ${path} that is no volume: move it away`)
      return
    }
    const isUnused = this.deps.runningUsers(name).length === 0 && volumes.holdersOf(name).length === 0
    if (isUnused && volumes.isPlainFolder(name) && (await isEmptyFolder(volumes.folder(name)))) return
    throw conflict(
      `the target already has a volume ${name}: if its data is not needed, remove it with "skep volume rm ${name}" on that node`,
    )
  }

  private async cleanUp(moveId: string, names: readonly string[]): Promise<void> {
    this.versions.delete(moveId)
    for (const name of names) await this.deps.volumes.unlock(name, moveId)
    await removeCopies(this.folderOf(moveId), this.deps.environment)
  }

  private folderOf(moveId: string): string {
    return join(this.deps.volumes.root, incomingFolder, moveId)
  }

  private save(moveId: string, record: Omit<MoveRecord, 'changedMs'>): Promise<void> {
    return this.deps.records.put(moveId, { ...record, changedMs: this.deps.clock.nowMs() })
  }
}
