/*
 * A snapshot is only on its own nodes. If one is lost after the stack's services were replaced, the restore ends as if that node had
 * been lost a moment earlier: it fails, and the stack goes on with its earlier code and data. That needs no user if the other nodes
 * have all of that data, or if the stack fails over by itself.
 */
import { delay } from '#base/clock.js'
import { conflict } from '#base/errors.js'
import { isSwitching, type RestoreOrder, type StackRestore } from '#model/backups/stack-restore.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { isDownOrRemoved } from '#model/node.js'
import type { LeaseDeps } from '../../orchestrator/cut-off-tasks.js'
import { changeBytesMax } from '../../stacks/record.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import type { ReadTx } from '../../store/store.js'
import { findLostPart, needsNoConsent } from '../restore/lost-node.js'
import { listMissingImages } from '../restore/missing-images.js'
import { choiceIdOf } from '../restore/obstacles.js'
import { planRestore } from '../restore/plan.js'
import { findReplacedSnapshot } from '../restore/replaced-data.js'
import { settleSnapshots } from '../restore/settle-snapshots.js'
import type { RestoreDeps } from '../restore/steps.js'
import { isFailoverDue } from '../restore/swap-failover.js'
import { replaceRestore, withOutcome } from '../rules/restores.js'
import { findStandbyForSwap } from '../rules/standby-moments.js'
import { findOnNodes } from './find.js'
import { recordChoice } from './in-place.js'

type Deps = LoopDeps & RestoreDeps & LeaseDeps

const checkPeriodMs = 1_000

/** The earlier state of a stack. */
interface Fallback extends Pick<StackSnapshot, 'id' | 'description'> {
  /** Completes the sentence "the stack has". */
  outcome: string
}

function isStuck(tx: ReadTx, restore: StackRestore): boolean {
  const { kind, only, phase, error } = restore
  return kind === 'rollback' && !only && isSwitching(phase) && error !== '' && findLostPart(tx, restore) !== undefined
}

/** The data that the restore was to replace, if working nodes have set all of it aside. */
function findReplacedData(tx: ReadTx, restore: StackRestore): Fallback | undefined {
  const { id, description } = findReplacedSnapshot(tx, restore) ?? {}
  if (id === undefined || !description || description.failures || description.data.length === 0) return undefined
  const isWhole = description.data.every(({ timeMs, nodeId }) => timeMs > 0 && !isDownOrRemoved(tx.get('node', nodeId)))
  return isWhole ? { id, description, outcome: 'its earlier code and data back, without a loss' } : undefined
}

/** One restore's wait for a fallback, and the switch to it. */
class FallbackAttempt {
  /** On the monotonic clock: since when the lost node has had a standby copy on a working one. */
  private sinceMs: number

  constructor(
    private readonly deps: Deps,
    private readonly stuck: StackRestore,
    private readonly signal: AbortSignal,
  ) {
    this.sinceMs = deps.clock.monotonicMs()
  }

  /** Only a plan that works replaces the restore, because one that waits goes on by itself when its node is back. */
  async run(): Promise<void> {
    const { deps, stuck, signal } = this
    const { stack, actor, planId, restoreId, firstId = restoreId } = stuck
    const { id: backupId, description, outcome } = await this.awaitFallback()
    const order: RestoreOrder = { kind: 'rollback', stack, original: stack, backupId, actor, ...(planId && { planId }) }
    const store = deps.store.fork()
    await store.update((tx) => {
      tx.update('stackRestore', withOutcome(this.read(tx), 'cancelled', undefined, deps.clock.nowMs()))
      settleSnapshots(tx)
    }, changeBytesMax)
    const planned = await planRestore({ ...deps, store }, order, description)
    const [missing] = listMissingImages(deps, { description })
    if (missing !== undefined) throw conflict(missing)
    await deps.store.update((tx) => {
      signal.throwIfAborted()
      const [present, nowMs] = [this.read(tx), deps.clock.nowMs()]
      const isReplaced = backupId === restoreId
      if (!(isReplaced ? findReplacedData(tx, present) : this.findDueStandbyId(tx)))
        throw conflict('its nodes have changed')
      if (!needsNoConsent(tx, planned)) throw conflict('the stack has other data on the lost node, or is tied to it')
      const shortfall = `${findLostPart(tx, present)?.nodeName} went down, so the stack has ${outcome}`
      replaceRestore(tx, { ...order, firstId, shortfall }, deps.ids.objectId(), nowMs)
      if (!isReplaced) recordChoice(tx, order, description, nowMs)
    }, changeBytesMax)
  }

  private async awaitFallback(): Promise<Fallback> {
    const { deps, stuck, signal } = this
    const { stack, actor } = stuck
    for (; ; await delay(deps.clock, checkPeriodMs, signal)) {
      const view = deps.store.view()
      const replaced = findReplacedData(view, this.read(view))
      if (replaced) return replaced
      const id = this.findDueStandbyId(view)
      if (id === undefined) continue
      const { description } = await findOnNodes(deps, { stack, original: stack, id, actor })
      const outcome = `failed over to its standby copy of ${new Date(description.timeMs).toISOString()}, with the code of that time`
      return { id: choiceIdOf({ id, stack }), description, outcome }
    }
  }

  private findDueStandbyId(tx: ReadTx): string | undefined {
    const { clock, silentForMs } = this.deps
    const restore = this.read(tx)
    const standby = findStandbyForSwap(tx, restore)
    if (!standby) return void (this.sinceMs = clock.monotonicMs())
    const past = { downForMs: clock.monotonicMs() - this.sinceMs, silentForMs: silentForMs(standby.primaryId) }
    return isFailoverDue(tx, restore, standby, clock.nowMs(), past) ? standby.id : undefined
  }

  private read(tx: ReadTx): StackRestore {
    const present = tx.get('stackRestore', this.stuck.id)
    if (present?.restoreId === this.stuck.restoreId && isStuck(tx, present)) return present
    throw conflict('the restore no longer waits for a node')
  }
}

class FallbackLoop implements LoopHandler {
  readonly name = 'restores with a lost node'
  readonly ignoresTasks = true
  /** By the id of the restore. */
  private readonly attempts: Jobs<StackRestore>
  private isDue = false

  constructor(
    private readonly deps: Deps,
    loop: Loop,
  ) {
    this.attempts = loop.jobs<StackRestore>({
      run: (restore, signal) => new FallbackAttempt(deps, restore, signal).run(),
      onFailure: ({ stack }, err) => deps.log.warn('a restore has to wait for a node', { stack, err }),
      pauseMs: (failures) => Math.min(60_000, 1_000 * 2 ** failures),
      onEnd: () => (this.isDue = true),
    })
  }

  reset(): void {
    this.isDue = true
  }

  observe({ table }: StoreChange): void {
    this.isDue ||= table === 'stackRestore' || table === 'node'
  }

  async run(): Promise<void> {
    if (!this.isDue) return
    this.isDue = false
    const view = this.deps.store.view()
    const stuck = view.list('stackRestore').filter((restore) => isStuck(view, restore))
    this.attempts.cancelWhere((_, key) => !stuck.some(({ restoreId }) => restoreId === key))
    for (const restore of stuck) this.attempts.start(restore.restoreId, restore)
  }
}

/** The loop that ends the restore of a snapshot whose node is lost. Start it while leading. */
export function restoreFallbackLoop(deps: Deps): StoreLoop<Deps> {
  return new StoreLoop(deps, FallbackLoop)
}
