import { unlessAborted } from '#base/abort.js'
import { delay } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { Stack } from '#model/stacks/stack-record.js'
import type { ChangeDeps } from '../control/deps.js'
import { findAwaitedSnapshot, isOfFailureAction } from '../stack-copies/rules/snapshots.js'
import { burstPauseMs } from '../stacks/record.js'
import { findUndecided, type FailedRevision } from '../stacks/rules/undo.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'
import type { ReadTx } from '../store/store.js'
import { Undo } from './undo.js'

export interface UndoDeps extends LoopDeps, ChangeDeps {}

/** Requests may be waiting for the rollback, and the usual reason for another attempt is a task that has just changed. */
const pauseMinMs = 100
const pauseMaxMs = 15 * 60_000

interface Failure extends FailedRevision {
  openUntilMs: number
}

const keyOf = ({ stack, number, openUntilMs }: Failure): string => `${stack} ${number} ${openUntilMs}`

/** Rolls back the revisions that have failed: those of following, and those of stacks with the defaults. */
class Undoer implements LoopHandler {
  readonly name = 'stack rollbacks'
  readonly ignoresTasks = true
  /** By stack, until they are dealt with. */
  private readonly failures = new Map<string, Failure>()
  private readonly jobs: Jobs<Failure>

  constructor(
    private readonly deps: UndoDeps,
    loop: Loop,
  ) {
    this.jobs = loop.jobs<Failure>({
      run: async (failure, signal) => {
        await this.undo(failure, signal)
        if (this.failures.get(failure.stack) === failure) this.failures.delete(failure.stack)
      },
      onFailure: ({ stack }, err) => deps.log.warn('cannot roll back a failed deployment yet', { stack, err }),
      pauseMs: (failures) => Math.min(pauseMaxMs, pauseMinMs * 2 ** (failures - 1)),
    })
  }

  reset(tx: ReadTx): void {
    this.failures.clear()
    for (const stack of tx.list('stack')) this.note(stack)
  }

  observe(change: StoreChange): void {
    if (change.table !== 'stack') return
    this.failures.delete(change.object.id)
    if (change.action !== 'remove') this.note(change.object)
  }

  async run(): Promise<void> {
    const keys = new Set([...this.failures.values()].map(keyOf))
    this.jobs.cancelWhere((_, key) => !keys.has(key))
    for (const failure of this.failures.values()) this.jobs.start(keyOf(failure), failure)
  }

  private note(stack: Stack): void {
    const failure = findUndecided(stack)
    if (failure) this.failures.set(stack.id, { ...failure, openUntilMs: stack.openUntilMs })
  }

  private async undo(failure: Failure, signal: AbortSignal): Promise<void> {
    const { deps } = this
    // Docker's client may have more services to send, which would put a part of the failed version back.
    const openForMs = Math.min(failure.openUntilMs - deps.clock.nowMs(), burstPauseMs)
    if (openForMs > 0) await delay(deps.clock, openForMs, signal)
    await this.awaitSnapshot(failure.stack, signal)
    await new Undo(deps, failure, signal).run()
  }

  /** No volume can go back with its service while the snapshot for another service's failure action is being copied. */
  private async awaitSnapshot(stack: string, signal: AbortSignal): Promise<void> {
    const { store } = this.deps
    using changes = store.watch(({ table }) => table === 'stackSnapshot')
    for (;;) {
      const snapshot = findAwaitedSnapshot(store.view(), stack)
      if (!snapshot || !isOfFailureAction(snapshot) || snapshot.error !== '') return
      if (!(await unlessAborted(changes.takeAll(), signal))) throw unavailable('the watch of the store has ended')
    }
  }
}

/** The loop that rolls back failed deployments. Start it while leading. */
export function undoLoop(deps: UndoDeps): StoreLoop<UndoDeps> {
  return new StoreLoop(deps, Undoer)
}
