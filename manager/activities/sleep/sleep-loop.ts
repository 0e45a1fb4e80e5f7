import { Semaphore } from '#base/semaphore.js'
import { ask, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Service } from '#model/service.js'
import { maySleep, watchedPortsOf } from '#model/services/sleep.js'
import type { Task } from '#model/task.js'
import { getsTraffic } from '#model/services/traffic.js'
import { decideSleep, type Measurement } from './decide-sleep.js'
import { Dependents } from './dependents.js'
import { failTrial } from './fail-trial.js'
import { describeBudget, findStopWait } from '../../orchestrator/rules/stop-budget.js'
import { StopGate } from '../../orchestrator/stop-gate.js'
import { scaleService } from '../../specs/scale-service.js'
import { setSleepPhase, wakeService } from '../../specs/sleep-phase.js'
import { findFallback, recordWorked } from '../../specs/worked.js'
import { batch } from '../../store/batch.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import { recordDecision } from '../rules/decisions.js'

export interface SleepLoopDeps extends LoopDeps, AskDeps {
  /** Resolves when the nodes have applied their network tables as of now. */
  waitForNodes: (signal: AbortSignal) => Promise<void>
}

/** A service for as long as its phase, its spec and its serving tasks stay the same. */
interface Watch {
  key: string
  sinceMs: number
  measurement?: Measurement
}

interface Measuring {
  service: Service
  tasks: readonly Task[]
  watch: Watch
}

/** A node takes 50 questions of all kinds at a time. */
const questionsAtOnce = 16

/**
 * Puts idle services to sleep, wakes those that others need, and gives up wakes that fail. It asks the tasks' nodes only
 * when a service could have been idle for long enough. A sleeping service has no timer.
 */
class Sleep implements LoopHandler {
  readonly name = 'sleep'
  private readonly watches = new Map<string, Watch>()
  private readonly dirty = new Set<string>()
  private readonly dependents = new Dependents()
  private readonly gate = new StopGate()
  private readonly questions = new Semaphore(questionsAtOnce)
  private readonly measurements: Jobs<Measuring>

  constructor(
    private readonly deps: SleepLoopDeps,
    private readonly loop: Loop,
  ) {
    this.measurements = loop.jobs({
      run: (job, signal) => this.measure(job, signal),
      onFailure: ({ service }, err) =>
        deps.log.debug('cannot find out whether a service is idle', { service: service.id, err }),
      onEnd: ({ service }) => this.dirty.add(service.id),
    })
  }

  reset(tx: ReadTx): void {
    for (const id of this.watches.keys()) this.forget(id)
    this.dependents.reset(tx)
    this.gate.clear()
    for (const service of tx.list('service')) {
      if (!usesSleep(service)) continue
      this.dirty.add(service.id)
      // The nodes that have not reached this leader yet may not know that it dozes.
      if (service.sleep?.kind === 'dozing')
        this.watch(service, tx.tasksByService(service.id)).measurement = { idleMs: 0, askedAtMs: 0, answeredAtMs: 0 }
    }
  }

  observe(change: StoreChange): void {
    const view = this.deps.store.view()
    for (const id of this.gate.release(view, change)) this.dirty.add(id)
    for (const name of this.dependents.observe(view, change)) {
      const needed = view.byName('service', name)
      if (needed && usesSleep(needed)) this.dirty.add(needed.id)
    }
    if (change.table === 'task' && this.watches.has(change.object.serviceId)) this.dirty.add(change.object.serviceId)
    if (change.table !== 'service') return
    const { object, old } = change
    // A phase may begin and end between two runs.
    if (old?.sleep?.kind === 'dozing' && !object.sleep) this.forget(object.id)
    if (usesSleep(object) || this.watches.has(object.id)) this.dirty.add(object.id)
  }

  async run(): Promise<void> {
    while (this.dirty.size > 0) {
      const ids = [...this.dirty]
      this.dirty.clear()
      await batch(this.deps.store, ids, (tx, id) => this.advance(tx, id))
      await this.deps.store.nextTurn()
    }
  }

  private forget(id: string): void {
    this.loop.cancelTimer(id)
    this.measurements.cancel(id)
    this.watches.delete(id)
  }

  private watch({ id, sleep, specVersion, spec, updateStatus }: Service, tasks: readonly Task[]): Watch {
    const serving = tasks.filter(getsTraffic).map((task) => task.id)
    const key = [sleep?.kind, specVersion, updateStatus?.state === 'paused', maySleep(spec), ...serving.sort()].join()
    const known = this.watches.get(id)
    this.loop.cancelTimer(id)
    if (known?.key === key) return known
    this.measurements.cancel(id)
    const watch = { key, sinceMs: this.deps.clock.monotonicMs() }
    this.watches.set(id, watch)
    return watch
  }

  private advance(tx: WriteTx, id: string): void {
    const { clock } = this.deps
    const service = tx.get('service', id)
    if (!service || !usesSleep(service)) return this.forget(id)
    const tasks = tx.tasksByService(id)
    const watch = this.watch(service, tasks)
    const steadyMs = clock.monotonicMs() - watch.sinceMs
    const neededBy = this.dependents.findUser(tx, service)
    const fallback = findFallback(tx, service)
    const wait = findStopWait(tx, tasks, 'sleep')
    if (wait) this.gate.hold(service.id)
    const keptBy = wait && describeBudget(wait.budget)
    const step = decideSleep({ service, tasks, fallback, neededBy, keptBy, steadyMs, measurement: watch.measurement })
    switch (step.kind) {
      case 'wait':
        return this.loop.wakeAfter(id, Math.ceil(step.forMs), () => this.dirty.add(id))
      case 'measure':
        // The nodes hear of a phase only after its commit, which brings the service here again.
        if (service.meta.version >= 0) this.measurements.start(id, { service, tasks: tasks.filter(getsTraffic), watch })
        return
      case 'doze':
      case 'end-phase':
        return setSleepPhase(tx, id, step.kind === 'doze' ? 'dozing' : undefined)
      case 'pass-trial':
        recordWorked(tx, id, clock.nowMs())
        return setSleepPhase(tx, id, undefined)
      case 'fail-trial':
        return failTrial(tx, service, step.cause, clock.nowMs())
      case 'wake':
        return wakeService(tx, id, step.cause, clock.nowMs())
      case 'sleep-held':
        return recordDecision(tx, id, { timeMs: clock.nowMs(), ...step })
      case 'sleep':
      case 'wake-failed':
        setSleepPhase(tx, id, step.kind === 'sleep' ? undefined : 'failed')
        scaleService(tx, id, 0, { timeMs: clock.nowMs(), ...step })
    }
  }

  private async measure({ service, tasks, watch }: Measuring, signal: AbortSignal): Promise<void> {
    const { clock, waitForNodes } = this.deps
    const askedAtMs = clock.monotonicMs() - watch.sinceMs
    let idleMs: number | undefined
    try {
      if (service.sleep) await waitForNodes(signal)
      const ask = (task: Task): Promise<number> => this.questions.run(() => this.ask(service, task, signal), signal)
      idleMs = (await Promise.all(tasks.map(ask))).reduce((least, answer) => Math.min(least, answer))
    } finally {
      watch.measurement = { idleMs, askedAtMs, answeredAtMs: clock.monotonicMs() - watch.sinceMs }
    }
  }

  private async ask(service: Service, task: Task, signal: AbortSignal): Promise<number> {
    const { id, nodeId } = task
    const ports = watchedPortsOf(service, task)
    return ask(this.deps, nodeId, questions.taskIdle, { taskId: id, ports }, signal)
  }
}

const usesSleep = ({ spec, sleep }: Service): boolean => sleep !== undefined || maySleep(spec)

/** The loop for services that sleep when they are idle. Start it while leading. */
export function sleepLoop(deps: SleepLoopDeps): StoreLoop {
  return new StoreLoop(deps, Sleep)
}
