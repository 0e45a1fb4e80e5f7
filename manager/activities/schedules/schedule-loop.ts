import { kindOf } from '#base/errors.js'
import { goDuration } from '#base/human-duration.js'
import type { JobRun } from '#model/jobs/job-runs.js'
import { isScheduleLabel, type JobSchedule } from '#model/jobs/job-schedule.js'
import type { Service } from '#model/service.js'
import { isPlaced } from '#model/task.js'
import { startDueRun } from './due-runs.js'
import { advanceRun, retireTasks, type Budget } from './run-tasks.js'
import { activeRuns, endRun, getScheduled } from './runs.js'
import { fitsSameTasks } from '../../orchestrator/rules/placement.js'
import { scheduleOf, withSchedule } from '../../specs/schedule.js'
import type { Loop } from '../../store/loop-scope.js'
import { TransactionTooLargeError } from '../../store/memory-store.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import { holdsSchedules } from '../rules/schedule-hold.js'

/** Timers do not notice that the clock was set, so the loop checks it this often. */
const clockCheckPeriodMs = 10_000
const clockJumpMinMs = 1_000
/** Task writes per transaction. A service counts as several, because reading its schedule takes time. */
const writesMax = 200
const writesPerService = 10

/**
 * The orchestrator of all services that have a schedule: it starts their runs, and creates and retires their tasks. The
 * store has all of its state. One timer serves all schedules, and there is none in a swarm without any.
 */
class Schedules implements LoopHandler {
  readonly name = 'schedules'
  /** The services that have runs, or labels of a schedule. */
  private readonly known = new Set<string>()
  private readonly dirty = new Set<string>()
  /** The services that a change of a node affects, because they have tasks. */
  private readonly busy = new Set<string>()
  private readonly wakeAtMs = new Map<string, number>()
  /** No time in `wakeAtMs` is before it. */
  private earliestMs = Infinity
  /** When runs began by the monotonic clock, so that setting the clock does not change their time limits. */
  private readonly beganAtMs = new Map<string, Map<number, number>>()
  private clockOffsetMs = 0
  private writesPerRound = writesMax

  constructor(
    private readonly deps: LoopDeps,
    private readonly loop: Loop,
  ) {}

  reset(tx: ReadTx): void {
    for (const id of this.known) this.forget(id)
    for (const service of tx.list('service')) this.observeService(service)
  }

  observe(change: StoreChange): void {
    if (change.table === 'service') {
      if (change.action === 'remove') this.forget(change.object.id)
      else this.observeService(change.object)
    } else if (change.table === 'task') {
      if (this.known.has(change.object.serviceId)) this.dirty.add(change.object.serviceId)
    } else if (change.table === 'cluster') this.markDirty(this.known)
    else if (change.table === 'volumeMove') this.markDirty(this.busy)
    else if (change.table === 'node' && this.busy.size > 0) {
      const { old, object: node } = change
      if (
        !old ||
        old.status.state !== node.status.state ||
        old.description !== node.description ||
        !fitsSameTasks(old, node)
      )
        this.markDirty(this.busy)
    }
  }

  async run(): Promise<void> {
    const { store, clock } = this.deps
    if (this.known.size === 0) return this.loop.cancelTimer('next')
    this.collectDue()
    while (this.dirty.size > 0) {
      try {
        await store.update((tx) => this.advanceDirty(tx))
        this.writesPerRound = Math.min(writesMax, this.writesPerRound * 2)
      } catch (thrown) {
        if (thrown instanceof TransactionTooLargeError) this.writesPerRound = Math.ceil(this.writesPerRound / 4)
        throw thrown
      }
      if (this.dirty.size > 0) await store.nextTurn()
    }
    this.loop.wakeWithin('next', Math.min(this.earliestMs - clock.nowMs(), clockCheckPeriodMs))
  }

  private observeService({ id, spec, runs }: Service): void {
    if (!runs && !Object.keys(spec.labels).some(isScheduleLabel)) return this.forget(id)
    this.known.add(id)
    this.dirty.add(id)
  }

  private forget(id: string): void {
    for (const collection of [this.known, this.dirty, this.busy, this.wakeAtMs, this.beganAtMs]) collection.delete(id)
  }

  private markDirty(ids: Iterable<string>): void {
    for (const id of ids) this.dirty.add(id)
  }

  private collectDue(): void {
    const { clock } = this.deps
    const nowMs = clock.nowMs()
    const offsetMs = nowMs - clock.monotonicMs()
    if (Math.abs(offsetMs - this.clockOffsetMs) >= clockJumpMinMs) {
      this.clockOffsetMs = offsetMs
      this.markDirty(this.known)
      this.loop.cancelTimer('next')
    }
    if (nowMs < this.earliestMs) return
    this.earliestMs = Infinity
    for (const [id, atMs] of this.wakeAtMs) {
      if (atMs <= nowMs) this.dirty.add(id)
      else this.earliestMs = Math.min(this.earliestMs, atMs)
    }
  }

  /** The work of one transaction. A service that used up the budget comes again after the others. */
  private advanceDirty(tx: WriteTx): void {
    const budget = { left: this.writesPerRound }
    for (const id of this.dirty) {
      this.dirty.delete(id)
      const atMs = this.advance(tx, id, budget)
      this.wakeAtMs.set(id, atMs)
      this.earliestMs = Math.min(this.earliestMs, atMs)
      // Its writes make it dirty again.
      if ((budget.left -= writesPerService) <= 0) return
    }
  }

  /** Moves one service a step. Returns when it needs the next one without a change in the store. */
  private advance(tx: WriteTx, id: string, budget: Budget): number {
    const { clock, ids } = this.deps
    this.busy.delete(id)
    const schedule = this.adopt(tx, id)
    if (!schedule) return Infinity
    const context = { schedule, budget, factory: { ids, nowMs: () => clock.nowMs() } }
    const ages = this.agesOf(getScheduled(tx, id))
    let wakeAtMs = Infinity
    retireTasks(tx, id, schedule, budget)
    for (const [run, ageMs] of ages) {
      const leftMs = schedule.timeoutMs - ageMs
      const stop = (stopCause: NonNullable<JobRun['stopCause']>, error: string): void =>
        endRun(tx, id, run, { state: 'stopped', stopCause, error }, clock.nowMs())
      if (getScheduled(tx, id).stop) stop('service-stopped', 'the service was stopped')
      else if (run.scheduledMs !== undefined && holdsSchedules(tx))
        stop('swarm-restored', 'the swarm was restored from a backup')
      else wakeAtMs = Math.min(wakeAtMs, advanceRun(tx, id, run, context))
      if (!activeRuns(getScheduled(tx, id)).some(({ number }) => number === run.number)) continue
      if (leftMs <= 0) stop('time-limit', `it reached its time limit of ${goDuration(schedule.timeoutMs * 1e6)}`)
      else wakeAtMs = Math.min(wakeAtMs, clock.nowMs() + leftMs)
    }
    if (ages.size > 0 || tx.tasksByService(id).some(isPlaced)) this.busy.add(id)
    return Math.min(wakeAtMs, startDueRun(tx, id, schedule, clock.nowMs()))
  }

  /**
   * Gives a service its record of runs, or takes it away, if that did not happen when it was written, as when the
   * swarm's setting has changed since. Returns its schedule.
   */
  private adopt(tx: WriteTx, id: string): JobSchedule | undefined {
    const service = tx.get('service', id)
    if (!service) return undefined
    try {
      const schedule = scheduleOf(tx, service)
      if (schedule?.times !== service.runs?.schedule)
        tx.update('service', withSchedule(tx, service, service, this.deps.clock.nowMs()))
      return schedule
    } catch (thrown) {
      if (kindOf(thrown) !== 'invalid') throw thrown
      this.deps.log.warn('cannot read the schedule of a service', { service: id, err: thrown })
      return undefined
    }
  }

  /** For how long each active run has been running. */
  private agesOf(service: Service): Map<JobRun, number> {
    const { clock } = this.deps
    const nowMs = clock.monotonicMs()
    const known = this.beganAtMs.get(service.id)
    const began = activeRuns(service).map(
      (run) => [run, known?.get(run.number) ?? nowMs - Math.max(0, clock.nowMs() - run.startedAtMs)] as const,
    )
    if (began.length === 0) this.beganAtMs.delete(service.id)
    else this.beganAtMs.set(service.id, new Map(began.map(([{ number }, atMs]) => [number, atMs])))
    return new Map(began.map(([run, atMs]) => [run, nowMs - atMs]))
  }
}

/** The loop for services with a schedule. Start it while leading. */
export function scheduleLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, Schedules)
}
