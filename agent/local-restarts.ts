import type { Clock } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { conditionAllows, restartDelayMs } from '#model/services/restart-policy.js'
import { stopOnDisconnectMs } from '#model/services/stop-on-disconnect.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import type { ManagerContact } from './manager-contact.js'
import { type Controller, type Observed, TemporaryError } from './executor/controller.js'
import { ForwardingController } from './executor/forwarding-controller.js'

/** Without it, a container that cannot start would be tried in a tight loop. */
const delayMinMs = 1_000

/**
 * Restarts a task's container by its restart policy while the node has no manager. The task does not end meanwhile, so
 * managers that return find nothing to replace. If one answers before the restart, the end is theirs to handle.
 */
export class LocalRestarts extends ForwardingController {
  /** How long the container has run. As for the managers, only that time counts for the policy's window. */
  private ranMs = 0
  /** The restarts that count, at their values of `ranMs`. The restarts of an earlier daemon have just happened. */
  private restartsAtMs: number[]
  private hasRestarted: boolean

  constructor(
    private readonly task: Task,
    inner: Controller,
    private readonly deps: { contact: ManagerContact; clock: Clock; log: Logger },
  ) {
    super(inner)
    this.restartsAtMs = Array.from({ length: task.status.restarts ?? 0 }, () => 0)
    this.hasRestarted = this.restartsAtMs.length > 0
  }

  override start(signal: AbortSignal, changed: () => void): Promise<void> {
    return this.repeat('start', signal, changed)
  }

  override wait(signal: AbortSignal, changed: () => void): Promise<void> {
    return this.repeat('wait', signal, changed)
  }

  override async observe(): Promise<Partial<Observed>> {
    return { ...(await this.inner.observe()), ...(this.hasRestarted && { restarts: this.restartsAtMs.length }) }
  }

  private async repeat(step: 'start' | 'wait', signal: AbortSignal, changed: () => void): Promise<void> {
    const run = (): Promise<void> =>
      step === 'start' ? this.inner.start(signal, changed) : this.watch(signal, changed)
    let failure = await failureOf(run())
    while ((failure || step === 'wait') && (await this.isDue(failure, signal))) {
      try {
        if (!(await this.inner.restart(signal))) break
      } catch (thrown) {
        failure = { thrown }
        this.noteAttempt(failure)
        continue
      }
      this.noteAttempt(failure)
      changed()
      failure = await failureOf(step === 'wait' ? this.inner.start(signal, changed).then(run) : run())
    }
    if (failure) throw failure.thrown
  }

  private async watch(signal: AbortSignal, changed: () => void): Promise<void> {
    const fromMs = this.deps.clock.monotonicMs()
    try {
      await this.inner.wait(signal, changed)
    } finally {
      this.ranMs += this.deps.clock.monotonicMs() - fromMs
    }
  }

  /** Waits for a manager or the policy's delay. True if the node has to restart it. */
  private async isDue(failure: Failure | undefined, signal: AbortSignal): Promise<boolean> {
    const { contact } = this.deps
    const { task } = this
    if (signal.aborted || failure?.thrown instanceof TemporaryError) return false
    const status = { state: failure ? TaskState.failed : TaskState.complete }
    if (!conditionAllows({ ...task, status }, task.jobIteration !== undefined) || !this.hasAttemptLeft()) return false
    if (await contact.reachesManager(Math.max(delayMinMs, restartDelayMs(task)), signal)) return false
    // The managers may have replaced the task by now.
    return !contact.isCutOffFor(stopOnDisconnectMs(task.spec) ?? Infinity)
  }

  private noteAttempt(failure: Failure | undefined): void {
    const reason = failure ? messageOf(failure.thrown) : 'it has ended'
    this.deps.log.warn('restarting the container of a task, because no manager answers', { task: this.task.id, reason })
    if (!this.task.spec.restart?.maxAttempts) return
    this.restartsAtMs.push(this.ranMs)
    this.hasRestarted = true
  }

  private hasAttemptLeft(): boolean {
    const { maxAttempts = 0, windowNs = 0 } = this.task.spec.restart ?? {}
    const sinceMs = windowNs > 0 ? this.ranMs - windowNs / 1e6 : -Infinity
    this.restartsAtMs = this.restartsAtMs.filter((atMs) => atMs > sinceMs)
    const ofSlot = sinceMs < 0 ? (this.task.attempts ?? 0) : 0
    return maxAttempts === 0 || ofSlot + this.restartsAtMs.length < maxAttempts
  }
}

interface Failure {
  thrown: unknown
}

function failureOf(work: Promise<void>): Promise<Failure | undefined> {
  return work.then(
    () => undefined,
    (thrown: unknown) => ({ thrown }),
  )
}
