import { rename } from 'node:fs/promises'
import { join } from 'node:path'
import { anySignal } from '#base/abort.js'
import type { Timer } from '#base/clock.js'
import { conflict, invalid, messageOf, StatusError, withMessage } from '#base/errors.js'
import type { Bucket } from '#base/key-value.js'
import { KeyedSequencer } from '#base/keyed-sequencer.js'
import type { Logger } from '#base/log.js'
import { describeKept, type KeptRecord } from '#engine/volume/kept/kept-record.js'
import type { VolumeWriters } from '#engine/volume/volume-moments.js'
import type { JobCall, OrderOf, ResultOf } from '#model/backups/backup-jobs.js'
import { parseHeld } from '#model/backups/kept-set.js'
import { layerSetIdOf } from '#model/backups/layer-source.js'
import { describeRestored } from '#model/data/kept-volume.js'
import { removeTree } from '#sys/remove-tree.js'
import { BoundPaths } from './bound-paths.js'
import {
  applyMove,
  copyAttributes,
  copyToDisks,
  exists,
  planSwap,
  removeDiskCopies,
  staysInPlace,
  undoMove,
  type StagedDirectory,
  type SwapPlan,
} from '#engine/volume/directory-swap.js'
import { describeReplaced } from './replaced-set.js'
import type { Restorer } from './restorer.js'
import { listReturnedCopies, settleReturnedCopies, type ReturnedCopy } from './returned-copies.js'
import { Stager, type StagedData, type StageOrder, type StagerDeps } from './stager.js'

/** This node's part of one restore of a stack. */
export interface StagedRestore extends StagedData {
  changedMs: number
  /** The orders whose data is complete, and the directories that have it. */
  orders: string[]
  folders: string[]
  /** The directories of the download that is under way. */
  unverified?: string[] | undefined
  /** The sets that the data comes from, and those among them that the swap uses up. */
  keptIds?: string[]
  consumedIds?: string[]
  returnedCopies?: ReturnedCopy[]
  swap?: Swap | undefined
  /** Set once the data is in place. */
  result?: ResultOf<'swap'>
}

/** A swap under way. After a failure or a crash, one that is committed is finished, and any other is undone. */
interface Swap extends SwapPlan {
  id: string
  begunMoves: number
  isCommitted: boolean
  /** Set if the former data is to become a kept set. */
  replaced?: KeptRecord | undefined
}

export interface StagedRestoresDeps extends StagerDeps {
  stagedRestores: Bucket<StagedRestore>
  /** Tasks accept a restored directory, also on another disk than the one that they had. */
  usedDirectories: { forget(path: string): Promise<void> }
  engine: Pick<VolumeWriters, 'whileWritersFrozen'>
  log: Logger
}

/** The other nodes of a restore may need many hours for their downloads. */
export const stagedLifeMs = 24 * 3600_000

/** A left layer is a kept set once its container is removed. It must not give way to its own copy. */
function findLayerSetId(order: StageOrder): string | undefined {
  const held = 'keptId' in order ? parseHeld(order.keptId) : undefined
  return held?.kind === 'layer' ? layerSetIdOf(held.name) : undefined
}

/** The jobs `stage`, `stageKept`, `swap` and `discard`. */
export class StagedRestores implements Disposable {
  /** These four are by the id of the restore. */
  private readonly turns = new KeyedSequencer()
  private readonly downloads = new Map<string, AbortController>()
  private readonly expiries = new Map<string, Timer>()
  private readonly holds = new Map<string, Disposable[]>()

  constructor(
    private readonly deps: StagedRestoresDeps,
    private readonly restorer: Restorer,
  ) {}

  /** Call it before containers start. A failure is logged, and the restore's next job tries again. */
  async recover(): Promise<void> {
    for (const { key: restoreId } of this.deps.stagedRestores.list())
      await this.takeTurn(restoreId, () => Promise.resolve()).catch((err: unknown) =>
        this.deps.log.error('cannot finish or undo an interrupted restore', { restoreId, err }),
      )
  }

  async stage(order: StageOrder, call: JobCall): Promise<ResultOf<'stage'>> {
    const { restoreId, targets } = order
    const ofSet = 'keptId' in order && !order.held ? order : undefined
    const readId = ofSet?.keptId ?? findLayerSetId(order)
    using _held = readId === undefined ? undefined : this.deps.volumes.kept.hold(readId)
    const key = JSON.stringify([
      'keptId' in order ? order.keptId : order.snapshotId,
      targets.map(({ from, to }) => [from, to.name]),
    ])
    const discarded = this.downloads.get(restoreId) ?? new AbortController()
    this.downloads.set(restoreId, discarded)
    using signal = anySignal(call.signal, discarded.signal)
    await this.takeTurn(
      restoreId,
      async ({ orders, folders, volumes, directories, layers = [], result, keptIds = [], consumedIds = [] }) => {
        signal.throwIfAborted()
        if (orders.includes(key)) return this.update(restoreId, {})
        if (result) throw conflict(`restore ${restoreId} has replaced its data already: start another`)
        const taken = [...volumes, ...directories].find(({ name }) => targets.some(({ to }) => to.name === name))
        if (taken) throw invalid(`the restore names ${taken.name} twice`)
        const noteFolders = (unverified: string[]): Promise<void> => this.update(restoreId, { unverified })
        const staged = await new Stager(this.deps).stage(order, { ...call, signal }, noteFolders)
        await this.update(restoreId, {
          orders: [...orders, key],
          folders: [...folders, ...(this.read(restoreId).unverified ?? [])],
          unverified: undefined,
          ...(ofSet && { keptIds: [...keptIds, ofSet.keptId] }),
          ...(ofSet?.consumes && { consumedIds: [...consumedIds, ofSet.keptId] }),
          returnedCopies: [...(this.read(restoreId).returnedCopies ?? []), ...listReturnedCopies(order)],
          volumes: [...volumes, ...staged.volumes],
          directories: [...directories, ...staged.directories],
          ...(staged.layers && { layers: [...layers, ...staged.layers] }),
        })
      },
    )
    return {}
  }

  /** Throws with the code `volume-in-use` or `not-staged`, and has then changed nothing. */
  swap({ restoreId, keepAs }: OrderOf<'swap'>, { signal, onProgress }: JobCall): Promise<ResultOf<'swap'>> {
    return this.takeTurn(restoreId, async (record) => {
      if (record.result) return record.result
      const { volumes, directories } = record
      await this.checkStaged(restoreId, record)
      if (keepAs && this.deps.volumes.kept.find(keepAs.keptId))
        throw conflict(`this node keeps other data under the id ${keepAs.keptId}`)
      onProgress?.({ phase: 'replacing' })
      const paths = await this.checkUnused(directories)
      const id = this.deps.ids.hexId().slice(0, 12)
      const swap: Swap = { ...(await planSwap(directories, id)), id, begunMoves: 0, isCommitted: false }
      await this.update(restoreId, { swap })
      const names = volumes.map(({ name }) => name)
      await this.restorer.lock(id, names)
      await this.restorer.waitUntilReplaceable(names)
      // No container starts with a directory meanwhile, and none that binds its parent can put a link in the way.
      await this.deps.engine.whileWritersFrozen(paths, signal, async () => {
        await this.checkUnused(directories)
        await copyToDisks(directories, id, this.deps.environment, signal)
        swap.replaced = keepAs && describeReplaced(this.deps.volumes, record, swap, keepAs, this.deps.clock.nowMs())
        await this.moveDirectories(restoreId, swap)
      })
      return this.finishSwap(restoreId, swap)
    })
  }

  async discard({ restoreId }: OrderOf<'discard'>): Promise<ResultOf<'discard'>> {
    this.downloads.get(restoreId)?.abort(new StatusError('cancelled', 'the restore was cancelled'))
    this.downloads.delete(restoreId)
    await this.takeTurn(restoreId, () => this.forget(restoreId))
    return {}
  }

  [Symbol.dispose](): void {
    for (const timer of this.expiries.values()) timer.cancel()
  }

  /** `work` finds nothing half done, and leaves nothing half done if it fails. */
  private takeTurn<T>(restoreId: string, work: (record: StagedRestore) => Promise<T>): Promise<T> {
    return this.turns.run(restoreId, async () => {
      this.expiries.get(restoreId)?.cancel()
      this.expiries.delete(restoreId)
      try {
        await this.settle(restoreId)
        return await work(this.read(restoreId))
      } catch (thrown) {
        await this.settle(restoreId)
        throw thrown
      } finally {
        this.holdSets(restoreId)
        this.scheduleExpiry(restoreId)
      }
    })
  }

  /** Holds exactly the sets that the restore's record names, so that they neither expire nor give way. */
  private holdSets(restoreId: string): void {
    const { keptIds = [], swap, result } = this.read(restoreId)
    const ids = keptIds.concat((swap ?? result)?.replaced?.id ?? [])
    for (const hold of this.holds.get(restoreId) ?? []) hold[Symbol.dispose]()
    this.holds.set(
      restoreId,
      ids.map((id) => this.deps.volumes.kept.hold(id)),
    )
    if (ids.length === 0) this.holds.delete(restoreId)
  }

  private scheduleExpiry(restoreId: string): void {
    const { stagedRestores, clock, log } = this.deps
    const record = stagedRestores.get(restoreId)
    if (!record) return
    // After a long outage, the leader gets an hour to come back. A removal that fails is repeated at that pace too.
    const leftMs = Math.min(stagedLifeMs, Math.max(3600_000, record.changedMs + stagedLifeMs - clock.nowMs()))
    const expire = (): void =>
      void this.discard({ restoreId }).catch((err: unknown) =>
        log.warn('cannot remove the data of an abandoned restore', { restoreId, err }),
      )
    this.expiries.set(restoreId, clock.setTimer(leftMs, expire))
  }

  private async settle(restoreId: string): Promise<void> {
    const { unverified, swap, volumes, directories } = this.read(restoreId)
    if (unverified) {
      for (const folder of unverified) await removeTree(folder)
      await this.update(restoreId, { unverified: undefined })
    }
    if (swap?.isCommitted) await this.finishSwap(restoreId, swap)
    else if (swap) {
      for (const [at, move] of [...swap.moves.slice(0, swap.begunMoves).entries()].reverse()) {
        await undoMove(move)
        await this.update(restoreId, { swap: { ...swap, begunMoves: at } })
      }
      await removeDiskCopies(directories, swap.id)
      for (const { name } of volumes) await this.deps.volumes.unlock(name, swap.id)
      await this.update(restoreId, { swap: undefined })
    }
  }

  private async checkStaged(
    restoreId: string,
    { orders, volumes, directories, layers = [] }: StagedRestore,
  ): Promise<void> {
    const paths = [
      ...volumes.map(({ from }) => join(this.deps.volumes.root, from, '_data')),
      ...[...directories, ...layers].map(({ stagedPath }) => stagedPath),
    ]
    if (orders.length > 0 && paths.every(exists)) return
    await this.forget(restoreId)
    throw new StatusError('notFound', 'this node no longer has the data that it has prepared: try again', {
      errorCode: 'not-staged',
    })
  }

  /** A container that only reads counts too, because it would keep the old directory. Returns the paths of all mounts. */
  private async checkUnused(directories: readonly StagedDirectory[]): Promise<string[]> {
    const paths: string[] = []
    for (const { realPath } of directories) {
      const binds = await new BoundPaths(this.deps).findBinds(realPath)
      const user = binds.find(({ isRunning, isAbove }) => isRunning && !isAbove)
      if (user)
        throw new StatusError('conflict', `${realPath} is in use by container ${user.container}: stop that container`, {
          errorCode: 'volume-in-use',
        })
      paths.push(realPath, ...binds.map(({ path }) => path))
    }
    return paths
  }

  /** Directories go before volumes, because their renames can fail for many reasons, and can be taken back. */
  private async moveDirectories(restoreId: string, swap: Swap): Promise<void> {
    try {
      for (const [at, move] of swap.moves.entries()) {
        await this.update(restoreId, { swap: { ...swap, begunMoves: at + 1 } })
        await applyMove(move)
      }
      // If only a directory's entries were moved, the kept copy still lacks its owner and mode, which an undo needs.
      for (const { name, realPath } of this.read(restoreId).directories) {
        const keptAt = swap.kept.find((one) => one.name === name)?.keptAs
        if (keptAt !== undefined && staysInPlace(swap, realPath)) copyAttributes(realPath, keptAt)
      }
    } catch (thrown) {
      await this.settle(restoreId)
      throw withMessage(
        thrown,
        `cannot put a restored directory in place, so nothing was changed: ${messageOf(thrown)}`,
      )
    }
    await this.update(restoreId, { swap: { ...swap, isCommitted: true } })
  }

  /** May be repeated. */
  private async finishSwap(restoreId: string, swap: Swap): Promise<ResultOf<'swap'>> {
    const { id, kept, replaced } = swap
    const { volumes, filledDirectories, usedDirectories } = this.deps
    const record = this.read(restoreId)
    for (const { name, realPath, path = realPath, stagedPath, volume } of record.directories) {
      if (staysInPlace(swap, realPath) && exists(stagedPath)) copyAttributes(stagedPath, realPath)
      await filledDirectories.delete(realPath)
      await usedDirectories.forget(path)
      if (volume && !volumes.has(name))
        await volumes.ensure({
          name,
          labels: volume.labels,
          options: { type: 'none', o: 'bind', device: volume.device },
        })
    }
    for (const { name, stagedPath, ...layer } of record.layers ?? [])
      if (exists(stagedPath)) await this.deps.layers?.provide(layer, name, stagedPath)
    if (replaced) await volumes.kept.takeVolumes(replaced)
    await this.restorer.replace(id, record)
    await settleReturnedCopies(this.deps, record)
    const result: ResultOf<'swap'> = replaced ? { kept: [], replaced: describeKept(replaced) } : { kept: [...kept] }
    for (const { name } of record.volumes) {
      await volumes.unlock(name, id)
      const { KeptAs: keptAs } = describeRestored(volumes, name, id)
      if (keptAs !== undefined) result.kept.push({ name, keptAs })
    }
    await removeDiskCopies(record.directories, id)
    for (const folder of record.folders) await removeTree(folder)
    await this.update(restoreId, { swap: undefined, folders: [], result })
    return result
  }

  private async forget(restoreId: string): Promise<void> {
    const { stagedRestores, volumes } = this.deps
    const record = stagedRestores.get(restoreId)
    if (!record) return
    for (const folder of record.folders) {
      // Data that is half removed must not pass for staged. A rename says so even on a disk that is too full for a record.
      if (exists(folder)) await rename(folder, `${folder}.discarded`)
      await removeTree(`${folder}.discarded`)
    }
    await stagedRestores.delete(restoreId)
    this.holdSets(restoreId)
    // After a crash at this line, the rest of a consumed set goes when it expires.
    if (record.result)
      for (const id of record.consumedIds ?? []) if (!volumes.kept.isHeld(id)) await volumes.kept.drop(id)
  }

  read(restoreId: string): StagedRestore {
    return (
      this.deps.stagedRestores.get(restoreId) ?? { changedMs: 0, orders: [], folders: [], volumes: [], directories: [] }
    )
  }

  private async update(restoreId: string, change: Partial<StagedRestore>): Promise<void> {
    const { stagedRestores, clock } = this.deps
    await stagedRestores.put(restoreId, { ...this.read(restoreId), ...change, changedMs: clock.nowMs() })
    this.holdSets(restoreId)
  }
}
