import { unknownActor } from '#model/access/actor.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { findBlocker } from '../../stacks/rules/operations/turns.js'
import { changeBytesMax } from '../../stacks/record.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import type { ReadTx } from '../../store/store.js'
import { listKnownObstacles } from '../rules/snapshot-check.js'
import { describeForSnapshot, listSnapshotData, mayHaveData } from '../rules/snapshot-contents.js'
import { confirmSnapshots } from '../rules/snapshot-losses.js'
import { findHourlyDueMs, findLastAttempt, hourMs, wantsHourlySnapshots } from '../rules/snapshot-schedule.js'
import { listKeepers, listSnapshots, startSnapshot } from '../rules/snapshots.js'
import type { SnapshotDeps } from './attempt.js'
import { hasAnyData, hasDataChanged } from './changes.js'
import { findDelay } from '../rules/snapshot-places.js'

/** The pace at which the leader looks for stacks that are due, and for snapshots that their nodes have deleted. */
const periodMs = 5 * 60_000
/** The tasks start first, because a first snapshot on their new node reads all their data. */
const afterFailoverMs = 30_000
/** Data that never changes gets a new snapshot this long before its last one expires. */
const renewBeforeMs = 24 * hourMs

/** Begins a snapshot of each stack whose data has changed in the last hour. It writes nothing for the others. */
class HourlySnapshots implements LoopHandler {
  readonly name = 'hourly snapshots'
  readonly ignoresTasks = true
  private readonly rounds: Jobs<void>
  /** When each stack's data was last found unchanged, or a snapshot was begun. It is by the monotonic clock. */
  private readonly lookedAtMs = new Map<string, number>()
  private isDue = false
  private hasFailedOver = false

  constructor(
    private readonly deps: SnapshotDeps,
    private readonly loop: Loop,
  ) {
    this.rounds = loop.jobs<void>({
      run: (_, signal) => this.runRound(signal),
      onFailure: (_, err) => deps.log.warn('cannot begin an hourly snapshot', { err }),
    })
  }

  reset(): void {}

  clockWasSet(): void {
    this.lookAgain()
  }

  /** The stacks take turns, so the end of one snapshot lets the next begin. */
  observe(change: StoreChange): void {
    if (change.table === 'volumeMove' && change.action !== 'remove' && change.object.takeover)
      this.hasFailedOver ||= change.object.phase === 'done' && change.old?.phase !== 'done'
    if (change.table !== 'stackSnapshot' || change.action !== 'update' || !change.old) return
    this.isDue ||= isTakingHourly(change.old) && !isTakingHourly(change.object)
  }

  async run(): Promise<void> {
    if (this.isDue) this.rounds.start('round', undefined)
    this.isDue = false
    if (this.hasFailedOver) this.loop.wakeAfter('failover', afterFailoverMs, () => this.lookAgain())
    this.hasFailedOver = false
    if (this.deps.store.view().list('stack').length > 0)
      this.loop.wakeWithin('round', periodMs, () => void (this.isDue = true))
  }

  private lookAgain(): void {
    this.lookedAtMs.clear()
    this.isDue = true
  }

  private async runRound(signal: AbortSignal): Promise<void> {
    const { store } = this.deps
    const kept = store
      .view()
      .list('stackSnapshot')
      .filter((one) => one.state === 'kept' && listKeepers(one).length > 0)
    await confirmSnapshots(this.deps, kept)
    for (const stack of this.lookedAtMs.keys()) if (!store.view().get('stack', stack)) this.lookedAtMs.delete(stack)
    for (const { id: stack } of store.view().list('stack')) {
      if (store.view().list('stackSnapshot').some(isTakingHourly)) return
      if (this.mayBegin(store.view(), stack)) await this.beginIfChanged(stack, signal)
    }
  }

  private async beginIfChanged(stack: string, signal: AbortSignal): Promise<void> {
    const { store, clock, ids } = this.deps
    const last = findLastAttempt(store.view(), stack, clock.nowMs())
    const isFresh = last && last.expiresAtMs - clock.nowMs() >= renewBeforeMs
    if (await (isFresh ? hasDataChanged(this.deps, last, signal) : hasAnyData(this.deps, stack, signal))) {
      const hasBegun = await store.update((tx) => {
        signal.throwIfAborted()
        if (!this.mayBegin(tx, stack)) return false
        const order = { id: ids.objectId(), stack, cause: 'hourly' as const, actor: unknownActor, beforeRevision: 0 }
        startSnapshot(tx, { ...order, isOptional: true }, clock.nowMs())
        return true
      }, changeBytesMax)
      if (!hasBegun) return
    }
    this.lookedAtMs.set(stack, clock.monotonicMs())
  }

  private mayBegin(tx: ReadTx, stack: string): boolean {
    const { clock } = this.deps
    if (!wantsHourlySnapshots(tx, stack)) return false
    const lateMs = clock.nowMs() - findHourlyDueMs(tx, stack, clock.nowMs())
    if (lateMs < 0 || clock.monotonicMs() - (this.lookedAtMs.get(stack) ?? -Infinity) < hourMs) return false
    const data = listSnapshotData(tx, stack)
    const contents = describeForSnapshot(tx, stack, data)
    return (
      mayHaveData(data) &&
      listKnownObstacles(tx, contents, data.included).length === 0 &&
      !listSnapshots(tx, stack).some(({ state }) => state === 'taking') &&
      findDelay(tx, { stack, ...contents }) === undefined &&
      // Like a backup, it goes on beside a deployment that does not end.
      findBlocker(tx, 'backup', { stack }, lateMs) === undefined
    )
  }
}

const isTakingHourly = ({ cause, state }: StackSnapshot): boolean => cause === 'hourly' && state === 'taking'

/** The loop that begins the hourly snapshots, which `snapshotLoop` then takes. Start it while leading. */
export function hourlySnapshotLoop(deps: SnapshotDeps): StoreLoop<SnapshotDeps> {
  return new StoreLoop(deps, HourlySnapshots)
}
