import { deepEqual } from '#model/schema/equality.js'
import type { Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { findWait } from '../../orchestrator/stop-waits.js'
import { budgetOf, membersIn, servicesFreedBy } from '../../orchestrator/rules/stop-budget.js'
import { trialLeftMs } from '../../orchestrator/update/turns.js'
import { stoppedTogether, wantedStopsOf } from '../../orchestrator/wanted-stops.js'
import { batch } from '../../store/batch.js'
import type { Loop } from '../../store/loop-scope.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'

/** Changes within this time share one check, because it reads all tasks of a service. */
const checkDelayMs = 200

/**
 * Records on each service for whom its stops wait, and ends a user's override when it has done its work. It decides
 * nothing: the loops that stop tasks ask the budget themselves.
 */
class StopWaits implements LoopHandler {
  readonly name = 'waiting stops'
  /** The services that have a budget, a wait or an override. */
  private readonly watched = new Set<string>()
  private readonly due = new Set<string>()

  constructor(
    private readonly deps: LoopDeps,
    private readonly loop: Loop,
  ) {}

  reset(tx: ReadTx): void {
    this.watched.clear()
    for (const service of tx.list('service')) this.noteService(tx, service)
  }

  observe(change: StoreChange): void {
    if (change.table === 'task') {
      const isRunning = [change.object, change.old].some((task) => task?.status.state === TaskState.running)
      if (!isRunning || !this.watched.has(change.object.serviceId)) return
    }
    const view = this.deps.store.view()
    if (change.table === 'service') {
      this.watched.delete(change.object.id)
      if (change.action !== 'remove') this.noteService(view, change.object)
    }
    if (this.watched.size === 0) return
    for (const { id } of servicesFreedBy(view, change)) this.scheduleCheck(id, checkDelayMs)
  }

  async run(): Promise<void> {
    const ids = [...this.due]
    this.due.clear()
    await batch(this.deps.store, ids, (tx, id) => this.record(tx, id))
  }

  private noteService(tx: ReadTx, service: Service): void {
    if (!service.stopWait && !service.excused && !budgetOf(tx, service)) return
    this.watched.add(service.id)
    this.scheduleCheck(service.id, checkDelayMs)
  }

  private scheduleCheck(id: string, delayMs: number): void {
    this.loop.wakeWithin(id, delayMs, () => this.due.add(id))
  }

  private record(tx: WriteTx, id: string): void {
    const nowMs = this.deps.clock.nowMs()
    this.endOverride(tx, id, nowMs)
    const service = tx.get('service', id)
    if (!service) return
    const { stopWait: old, ...rest } = service
    const wait = budgetOf(tx, service) && findWait(tx, service, wantedStopsOf(tx, service), nowMs)
    if (wait) this.scheduleCheck(id, wait.retryInMs)
    if (old?.message === wait?.message && deepEqual(old?.members, wait?.members)) return
    // A wait has lasted for as long as one member has held it up.
    const sinceMs = old?.members.some((name) => wait?.members.includes(name)) ? old.sinceMs : nowMs
    tx.update('service', wait ? { ...rest, stopWait: { message: wait.message, members: wait.members, sinceMs } } : rest)
  }

  /** A member counts again once it is back, unless it has yet to stop together with others. All do when nothing is left to stop. */
  private endOverride(tx: WriteTx, id: string, nowMs: number): void {
    const service = tx.get('service', id)
    if (!service?.excused) return
    const { excused, ...rest } = service
    const budget = budgetOf(tx, service)
    const stops = budget?.services.flatMap((one) => wantedStopsOf(tx, one)) ?? []
    const joint = budget
      ? stops
          .map((stop) => stoppedTogether(tx, budget, stop))
          .filter(({ length }) => length > 1)
          .flat()
      : []
    const members = (budget && stops.length > 0 ? membersIn(tx, budget) : []).flatMap((member) => {
      const { name, state, task } = member
      if (!excused.members.includes(name)) return []
      const leftMs = trialLeftMs(member, nowMs)
      if (leftMs > 0) this.scheduleCheck(id, leftMs)
      const isBack = leftMs === 0 && (state === 'back' || state === 'leaving')
      return !isBack || joint.some((one) => one.id === task?.id) ? name : []
    })
    if (members.length === 0) tx.update('service', rest)
    else if (members.length < excused.members.length) tx.update('service', { ...rest, excused: { members } })
  }
}

/** The loop that tells users for which members a stop waits. Start it while leading. */
export function stopWaitLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, StopWaits)
}
