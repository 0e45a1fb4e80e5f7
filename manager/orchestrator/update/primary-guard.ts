import type { Failure } from '#model/monitoring/failure.js'
import { FailureAction, UpdateState, type Service, type UpdateConfig } from '#model/service.js'
import { monitorMsOf } from '#model/services/lasting.js'
import { switchMaxMs, waitingMaxMs } from '#model/services/start-limits.js'
import { getsTraffic, isBack, passesTrafficCheck } from '#model/services/traffic.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { groupBySlot, isWanted, newestOf } from '../slots.js'
import { asksOtherwise, type TrialResult } from './check-trial.js'

/** The state of a service with a primary, from which a rollout decides whether it may go on. */
export interface PrimaryView {
  /** The tasks of the service and its peers, with their history. */
  candidates(): Task[]
  isOnDownNode(task: Task): boolean
  isDirty(task: Task): boolean
  trial(): TrialResult
}

/** How long the primary may be missing while a member, which may be the next one, still starts. */
const startingMaxMs = 600_000
/** A change in another service of the cluster does not wake the rollout. */
const recheckMs = 1_000

/**
 * Keeps an update from going on, and from completing, once the clients have lost their primary. A rollback is never held,
 * and neither is an update that began without a primary: both may be what brings one back.
 */
export class PrimaryGuard {
  /** When `judge` has to be called again, although nothing has changed. */
  wakeAtMs = Infinity
  /** Whether the rollout goes on without a primary. No replica can catch up then. */
  isMending = false
  /** Whether the update waits for a primary. */
  isHeld = false
  private readonly isActive: boolean
  private readonly limitMs: number
  private hadPrimary: boolean | undefined
  private missingSinceMs: number | undefined
  private allRunSinceMs: number | undefined
  private suspectSinceMs: number | undefined

  constructor(
    private readonly service: Service,
    config: UpdateConfig,
  ) {
    const { spec, previousSpec = spec, updateStatus } = service
    this.isActive =
      updateStatus?.state !== UpdateState.rollbackStarted && config.failureAction !== FailureAction.continue
    // A new check is the likely cause. With the old one, the primary may just be slow to return.
    const usualMs = asksOtherwise(previousSpec.task, spec.task) ? switchMaxMs : waitingMaxMs
    this.limitMs = Math.max(usualMs, monitorMsOf(config))
  }

  /** Whether the rollout may stop another member that works. A failure ends it. */
  judge(view: PrimaryView, nowMs: number): 'go' | 'wait' | Failure {
    const tasks = view.candidates()
    const isServed = tasks.some((task) => getsTraffic(task) && !view.isOnDownNode(task))
    const own = tasks.filter(({ serviceId }) => serviceId === this.service.id)
    const hasBegun = own.some((task) => isWanted(task) && !view.isDirty(task))
    const isResumed = this.service.updateStatus?.state === UpdateState.updating
    this.hadPrimary ??= isResumed && this.hasStoppedPrimary(own, view)
    this.hadPrimary = isServed || (this.hadPrimary && hasBegun)
    this.isHeld = this.isActive && this.hadPrimary && !isServed
    this.isMending = !isServed && !this.isHeld
    if (this.isHeld) return this.wait(own, view, nowMs)
    this.missingSinceMs = this.allRunSinceMs = undefined
    this.wakeAtMs = Infinity
    const trial = this.isActive ? view.trial() : 'passed'
    if (typeof trial === 'string') return trial === 'open' ? 'wait' : 'go'
    return 'suspectAnswer' in trial ? this.judgeAnswers(own, trial.suspectAnswer, view, nowMs) : trial
  }

  /** A new task may give the suspect answer only while its program starts. */
  private judgeAnswers(
    own: readonly Task[],
    answer: string,
    view: PrimaryView,
    nowMs: number,
  ): 'go' | 'wait' | Failure {
    const fresh = own.filter((task) => !view.isDirty(task) && isBack(task))
    this.isHeld = !fresh.some(getsTraffic) && fresh.some(({ status }) => status.traffic?.reason === answer)
    this.suspectSinceMs = this.isHeld ? (this.suspectSinceMs ?? nowMs) : undefined
    if (this.suspectSinceMs === undefined) return 'go'
    this.wakeAtMs = this.suspectSinceMs + this.limitMs
    return nowMs < this.wakeAtMs ? 'wait' : { kind: 'no-primary', detail: answer }
  }

  private wait(own: readonly Task[], view: PrimaryView, nowMs: number): 'wait' | Failure {
    const answers = (task: Task): boolean =>
      task.status.state === TaskState.running && task.status.traffic?.away !== 'silent' && !view.isOnDownNode(task)
    this.missingSinceMs ??= nowMs
    this.allRunSinceMs = own.filter(isWanted).every(answers) ? (this.allRunSinceMs ?? nowMs) : undefined
    const dueMs = Math.min(
      (this.allRunSinceMs ?? Infinity) + this.limitMs,
      this.missingSinceMs + Math.max(startingMaxMs, this.limitMs),
    )
    this.wakeAtMs = Math.min(dueMs, nowMs + recheckMs)
    return nowMs < dueMs ? 'wait' : { kind: 'no-primary' }
  }

  /** Whether the update had come to the primary under an earlier leader. A stopped task keeps the result of its check. */
  private hasStoppedPrimary(own: readonly Task[], view: PrimaryView): boolean {
    const olds = own.filter((task) => view.isDirty(task) && task.status.container !== undefined)
    return [...groupBySlot(this.service, olds).values()]
      .map(newestOf)
      .some((old) => old !== undefined && old.status.state <= TaskState.shutdown && passesTrafficCheck(old))
  }
}
