import { errorCodeOf, kindOf, messageOf } from '#base/errors.js'
import {
  describeHalfRestored,
  hasRestoreEnded,
  isPreparing,
  withFailure,
  type StackRestore,
} from '#model/backups/stack-restore.js'
import { NodeState } from '#model/node.js'
import { stackLabel } from '#model/stacks/stack.js'
import { membersOf } from '../../stacks/rules/members.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import { runBackupJob } from '../rules/node-jobs.js'
import { withOutcome } from '../rules/restores.js'
import { findSnapshotOf } from './from-snapshot.js'
import { mayLeaveLostNode } from './lost-node.js'
import { findRestoreWait } from './obstacles.js'
import { listUnsettledSnapshots, settleSnapshots } from './settle-snapshots.js'
import { RestoreSteps, type RestoreDeps } from './steps.js'
import { advanceRestore, headStartMs } from './transitions.js'

type Deps = LoopDeps & RestoreDeps
type Leftover = StackRestore['leftovers'][number] & { stack: string }

/** How often a node or the repository may fail to answer before a restore gives up, as long as it still can. */
const attemptsMax = 5
/** How long a client can still read the outcome. */
const keptForMs = 24 * 3_600_000

/** Undefined in the phases that only wait. */
function workKeyOf({ restoreId, phase }: StackRestore): string | undefined {
  if (isPreparing(phase)) return `${restoreId} prepare`
  return phase === 'swapping' ? `${restoreId} swap` : undefined
}

const hasLateUsers = ({ parts }: StackRestore): boolean => parts.some(({ lateUsers }) => lateUsers.length > 0)

/** Carries out the restores of stacks. */
class StackRestorer implements LoopHandler {
  readonly name = 'stack restores'
  private readonly work: Jobs<StackRestore>
  private readonly escapes: Jobs<StackRestore>
  private readonly cleanups: Jobs<Leftover>
  private stacks = new Set<string | undefined>()
  private isDue = false
  private readonly markDue = (): void => void (this.isDue = true)

  constructor(
    private readonly deps: Deps,
    private readonly loop: Loop,
  ) {
    this.work = loop.jobs<StackRestore>({
      run(restore, signal) {
        const steps = new RestoreSteps(deps, restore, signal)
        return isPreparing(restore.phase) ? steps.prepare() : steps.swap()
      },
      onFailure: (restore, thrown) => this.recordFailure(restore, thrown),
      pauseMs: (failures) => Math.min(10_000, 250 * 2 ** failures),
      onEnd: this.markDue,
    })
    this.escapes = loop.jobs<StackRestore>({
      run: (restore, signal) => new RestoreSteps(deps, restore, signal).leaveLostNode(),
      onFailure: ({ stack }, err) => deps.log.warn('a restore has to wait for a node', { stack, err }),
      // Each attempt reads the repository.
      pauseMs: (failures) => Math.min(300_000, 2_000 * 2 ** failures),
      onEnd: this.markDue,
    })
    this.cleanups = loop.jobs<Leftover>({
      run: (leftover, signal) => this.discard(leftover, signal),
      onFailure: ({ stack, nodeId }, err) =>
        deps.log.warn('cannot remove the staged data of a restore', { stack, node: nodeId, err }),
      pauseMs: (failures) => Math.min(600_000, 500 * 2 ** failures),
      onEnd: this.markDue,
    })
  }

  reset(): void {
    this.markDue()
  }

  observe(change: StoreChange): void {
    if (change.table === 'stackRestore') this.markDue()
    else if (this.stacks.size === 0) return
    else if (change.table === 'task')
      this.isDue ||= this.stacks.has(change.object.serviceAnnotations.labels[stackLabel])
    else this.isDue ||= ['node', 'stack', 'service', 'stackSnapshot'].includes(change.table)
  }

  async run(): Promise<void> {
    if (!this.isDue) return
    this.isDue = false
    const { store } = this.deps
    if (listUnsettledSnapshots(store.view()).length > 0) await store.update(settleSnapshots)
    const stored = store.view().list('stackRestore')
    this.stacks = new Set(stored.map(({ id }) => id))
    for (const restore of stored) await this.advance(restore)
    const restores = store.view().list('stackRestore')
    this.work.cancelWhere((_, key) => !restores.some((restore) => workKeyOf(restore) === key))
    const stuck = restores.filter((restore) => restore.error !== '' && mayLeaveLostNode(store.view(), restore))
    this.escapes.cancelWhere((_, key) => !stuck.some(({ restoreId }) => restoreId === key))
    for (const restore of stuck) this.escapes.start(restore.restoreId, restore)
    for (const restore of restores) this.startJobs(restore)
  }

  private async advance(restore: StackRestore): Promise<void> {
    const { store, clock } = this.deps
    const { id, phase, isMixed, leftovers, changedAtMs, restoreId } = restore
    if (advanceRestore(store.view(), restore, clock.nowMs()) !== restore)
      return store.update((tx) => {
        const present = tx.get('stackRestore', id)
        if (present) tx.update('stackRestore', advanceRestore(tx, present, clock.nowMs()))
      })
    if (restore.revision > 0 && hasLateUsers(restore)) return this.loop.wakeWithin(id, headStartMs / 10, this.markDue)
    if (!hasRestoreEnded(phase) || isMixed || leftovers.length > 0) return
    // The next deployment of a removed stack warns of such data.
    if (describeHalfRestored(restore) !== undefined && membersOf(store.view(), id, 'service').length === 0) return
    const leftMs = Math.min(keptForMs, changedAtMs + keptForMs - clock.nowMs())
    if (leftMs > 0) return this.loop.wakeWithin(id, leftMs, this.markDue)
    await store.update((tx) => {
      if (tx.get('stackRestore', id)?.restoreId === restoreId) tx.remove('stackRestore', id)
    })
  }

  private startJobs(restore: StackRestore): void {
    const view = this.deps.store.view()
    const isReady = (nodeId: string): boolean => view.get('node', nodeId)?.status.state === NodeState.ready
    for (const { nodeId, restoreId } of restore.leftovers)
      if (isReady(nodeId) || !view.get('node', nodeId))
        this.cleanups.start(`${restoreId} ${nodeId}`, { stack: restore.id, nodeId, restoreId })
    if (findSnapshotOf(view, restore)?.state === 'taking' || findRestoreWait(view, restore)) return
    const key = workKeyOf(restore)
    // After an election, a plan would find no room on the nodes that have yet to report.
    const isEarly =
      isPreparing(restore.phase) && view.list('node').some(({ status }) => status.state === NodeState.unknown)
    if (key && !isEarly && restore.parts.every(({ nodeId, state }) => state === 'swapped' || isReady(nodeId)))
      this.work.start(key, restore)
  }

  private async recordFailure(restore: StackRestore, thrown: unknown): Promise<void> {
    const { store, clock, log } = this.deps
    log.warn('a step of a restore has failed', { stack: restore.id, err: thrown })
    const key = workKeyOf(restore) ?? ''
    const failures = this.work.failuresOf(key)
    const outcome = errorCodeOf(thrown) === 'no-room' ? 'no-room' : 'failed'
    const mayPass =
      outcome === 'failed' && ['unavailable', 'deadline'].includes(kindOf(thrown)) && failures < attemptsMax
    const detail = messageOf(thrown)
    const kind = outcome === 'no-room' ? 'no-room' : errorCodeOf(thrown) === 'not-kept' ? 'no-snapshot' : 'error'
    await store.update((tx) => {
      const present = tx.get('stackRestore', restore.id)
      if (!present || workKeyOf(present) !== key) return
      const mayConsume = present.kind === 'rollback' && !present.consumesSnapshot && present.phase !== 'planning'
      // The earlier version then starts on the data as it is. The snapshot is the way back, so it is not used up.
      if (present.only) {
        if (kind !== 'error' || failures >= attemptsMax)
          tx.update('stackRestore', withOutcome(present, outcome, { kind, detail }, clock.nowMs()))
      } else if (outcome === 'no-room' && mayConsume) tx.update('stackRestore', { ...present, consumesSnapshot: true })
      // No further attempt brings back a snapshot that is gone, so even a swap has to end.
      else if (isPreparing(present.phase) ? !mayPass : kind === 'no-snapshot')
        tx.update('stackRestore', withOutcome(present, outcome, { kind, detail }, clock.nowMs()))
      // A node needs a moment to remove the containers of stopped tasks, which is not worth a message.
      else if (failures > 2 && present.error !== detail)
        tx.update('stackRestore', withFailure(present, { kind: 'obstacle', detail }))
    })
  }

  private async discard({ stack, nodeId, restoreId }: Leftover, signal: AbortSignal): Promise<void> {
    const { store } = this.deps
    if (store.view().get('node', nodeId)) await runBackupJob(this.deps, nodeId, 'discard', { restoreId }, { signal })
    await store.update((tx) => {
      const present = tx.get('stackRestore', stack)
      if (!present) return
      const leftovers = present.leftovers.filter((one) => one.nodeId !== nodeId || one.restoreId !== restoreId)
      tx.update('stackRestore', { ...present, leftovers })
    })
  }
}

/** The loop that restores stacks from their backups and snapshots. Start it while leading. */
export function stackRestoreLoop(deps: Deps): StoreLoop<Deps> {
  return new StoreLoop(deps, StackRestorer)
}
