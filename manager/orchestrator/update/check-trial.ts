import { delay } from '#base/clock.js'
import type { Failure } from '#model/monitoring/failure.js'
import { ask, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { deepEqual, taskSpecsEqual } from '#model/schema/equality.js'
import type { Service, TaskSpec } from '#model/service.js'
import { isOneMember } from '#model/services/service-cluster.js'
import { getsTraffic, isPrimary, trafficCheckOf } from '#model/services/traffic.js'
import { trafficCheckLabel } from '#model/services/traffic-check.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import type { ReadTx } from '../../store/store.js'
import { listCandidates } from '../rules/primary-peers.js'

/**
 * `open` until the nodes have answered. A trial that proves nothing has `passed`. `suspectAnswer` is how the primary fails
 * the new check, if the rest of the update may change that. A new task that answers the same shows that it has not.
 */
export type TrialResult = 'open' | 'passed' | Failure | { suspectAnswer: string }

interface Trial {
  service: Service
  tasks: Task[]
  /** How replicas have failed the old check. Undefined if the update changes nothing but the check. */
  usualAnswers?: string[]
  result: TrialResult
}

/** The primary may just be changing. */
const rounds = 3
const roundPauseMs = 1_000
/** A node takes only so many questions at once, and no cluster with one primary has more members. */
const tasksMax = 20

/**
 * Tries a new check for the primary on the tasks that run, before an update stops any. Replicas cannot show that the check
 * is wrong, because they fail the right one too. The trial is a proof only if the update changes nothing else, since
 * another image or configuration may bring what the check asks for. Otherwise the first new task decides.
 */
export class CheckTrials {
  private readonly trials = new Map<string, Trial>()
  private readonly jobs: Jobs<Trial>

  /** `onResult` is called when a service's trial has ended. */
  constructor(
    private readonly deps: AskDeps,
    loop: Loop,
    onResult: (service: Service) => void,
  ) {
    this.jobs = loop.jobs<Trial>({
      run: async (trial, signal) => void (trial.result = await this.run(trial, signal)),
      onFailure: (trial) => void (trial.result = 'passed'),
      onEnd: ({ service }) => onResult(service),
    })
  }

  /** Begins the trial at the first call. */
  resultOf(tx: ReadTx, service: Service): TrialResult {
    let trial = this.trials.get(service.id)
    if (!trial) {
      const plan = planTrial(tx, service)
      trial = { service, tasks: [], ...plan, result: plan ? 'open' : 'passed' }
      this.trials.set(service.id, trial)
    }
    // The job of an earlier version may have had the key until now.
    if (trial.result === 'open') this.jobs.start(service.id, trial)
    return trial.result
  }

  forget(serviceId: string): void {
    if (this.trials.delete(serviceId)) this.jobs.cancel(serviceId)
  }

  private async run({ service, tasks, usualAnswers }: Trial, signal: AbortSignal): Promise<TrialResult> {
    const check = service.spec.task.container?.labels[trafficCheckLabel]
    const tryOn = ({ id: taskId, nodeId }: Task) =>
      ask(this.deps, nodeId, questions.trafficCheck, { taskId, check }, signal).catch(() => null)
    for (let round = 1; ; round++) {
      const results = await Promise.all(tasks.map(tryOn))
      const ofServing = tasks.flatMap((task, at) => (getsTraffic(task) ? [results[at]] : []))
      if (results.some((result) => result?.passes) || ofServing.some((result) => !result)) return 'passed'
      const detail = ofServing[0]?.reason ?? ''
      if (usualAnswers) return usualAnswers.includes(detail) ? 'passed' : { suspectAnswer: detail }
      if (round === rounds) return { kind: 'no-primary', detail }
      await delay(this.deps.clock, roundPauseMs, signal)
    }
  }
}

/** Whether a task of `old` is asked something else than one of `next`. */
export function asksOtherwise(old: TaskSpec, next: TaskSpec): boolean {
  return !deepEqual(trafficCheckOf({ spec: old })?.probe, trafficCheckOf({ spec: next })?.probe)
}

/** One of the tasks has to pass the service's new check. Undefined if they can show nothing. */
function planTrial(tx: ReadTx, { id, spec }: Service): Pick<Trial, 'tasks' | 'usualAnswers'> | undefined {
  const candidates = listCandidates(tx, id)
  const running = candidates.filter(({ status }) => status.state === TaskState.running)
  // A member without a check gets traffic, although the primary may be another service.
  const serving = running.filter((task) => task.serviceId === id).filter(isOneMember(spec) ? isPrimary : getsTraffic)
  const [first] = serving
  if (!first || running.length > tasksMax || !serving.every((task) => asksOtherwise(task.spec, spec.task)))
    return undefined
  if (serving.every((task) => taskSpecsEqual(withoutCheck(task.spec), withoutCheck(spec.task))))
    return { tasks: running }
  const usualAnswers = candidates.flatMap(({ spec: asked, status: { traffic } }) =>
    traffic?.hasAnswered && !traffic.away && !asksOtherwise(asked, first.spec) ? traffic.reason : [],
  )
  return usualAnswers.length > 0 ? { tasks: running, usualAnswers } : undefined
}

function withoutCheck(spec: TaskSpec): TaskSpec {
  if (!spec.container) return spec
  const { [trafficCheckLabel]: _, ...labels } = spec.container.labels
  return { ...spec, container: { ...spec.container, labels } }
}
