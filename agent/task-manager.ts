import { anySignal } from '#base/abort.js'
import { Backoff } from '#base/backoff.js'
import { delay, type Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { deepEqual } from '#model/schema/equality.js'
import { isTerminal, TaskState, taskStateName } from '#model/task-state.js'
import type { Task, TaskStatus } from '#model/task.js'
import {
  statusAfterFailure,
  statusAfterStep,
  nextStep,
  statusWhileRetrying,
  type Action,
  type Step,
} from './executor/advance.js'
import { type Controller, type Observed, TemporaryError } from './executor/controller.js'
import { withReadOnlyHint } from './executor/shipped-failures.js'

export interface TaskManagerDeps {
  clock: Clock
  rng: Rng
  log: Logger
  /** Called with each new status, in order. */
  report: (taskId: string, status: TaskStatus) => void
  /** The reason why the task has to wait before it starts, if any. It is asked again after `retryNow`. */
  obstacle: (taskId: string) => string | undefined
}

const retryFirstMs = 250
const retryMaxMs = 15_000

/**
 * Takes one task from state to state, step by step. `update` sets what the manager wants, even during a step. A request
 * to stop the task interrupts the current step.
 */
export class TaskManager {
  private task: Task
  private status: TaskStatus
  private current: { action: Action; interrupt: AbortController } | undefined
  private readonly closing = new AbortController()
  private wake: (() => void) | undefined
  private changed = false
  private readonly loop: Promise<void>
  private readonly backoff: Backoff

  constructor(
    task: Task,
    private readonly controller: Controller,
    private readonly deps: TaskManagerDeps,
  ) {
    this.task = task
    this.status = task.status
    this.backoff = new Backoff(deps.rng, retryFirstMs, retryMaxMs)
    this.loop = this.run()
  }

  get id(): string {
    return this.task.id
  }

  /** The assigned task with its status on this node. */
  get snapshot(): Task {
    return { ...this.task, status: this.status }
  }

  /** The manager changed the task. Its desired state never goes back. */
  update(task: Task): void {
    const desiredState = Math.max(this.task.desiredState, task.desiredState) as TaskState
    this.task = { ...task, desiredState }
    this.controller.update(this.task)
    if (desiredState >= TaskState.shutdown && this.current && this.current.action !== 'shutdown') {
      this.current.interrupt.abort(new Error('the task is to be shut down'))
    }
    this.retryNow()
  }

  /** Something that a step may be waiting for has arrived, so it is retried at once. */
  retryNow(): void {
    this.changed = true
    this.backoff.reset()
    this.wake?.()
  }

  /** Stops controlling the task, and waits for the current step. Its container stays as it is. */
  async close(): Promise<void> {
    this.closing.abort(new Error('the agent lets go of the task'))
    this.current?.interrupt.abort(this.closing.signal.reason)
    this.wake?.()
    await this.loop
  }

  /** Call after `close`: stops the container gracefully if it runs. */
  async stop(signal: AbortSignal): Promise<void> {
    if (!isTerminal(this.status.state)) await this.controller.shutdown(signal)
  }

  /** Call after `stop`: removes everything of the task. */
  async remove(): Promise<void> {
    await this.controller.remove()
  }

  private async run(): Promise<void> {
    while (!this.closing.signal.aborted) {
      this.changed = false
      const step = nextStep(this.task.desiredState, this.status.state)
      switch (step.kind) {
        case 'rest':
          await this.somethingChanged()
          break
        case 'move':
          if (!this.move(step)) await this.somethingChanged()
          break
        case 'act':
          await this.act(step)
      }
    }
  }

  /** False if the task has to wait. */
  private move({ to, message }: Step & { kind: 'move' }): boolean {
    const nowMs = this.deps.clock.nowMs()
    const obstacle = to === TaskState.starting ? this.deps.obstacle(this.id) : undefined
    if (obstacle !== undefined) {
      this.set(statusWhileRetrying(this.status, obstacle, nowMs))
      return false
    }
    // As in Docker, a task that starts names its container. Clients take the id as soon as they see this state.
    const containerId = to === TaskState.starting ? this.controller.containerId : undefined
    const observed = containerId === undefined ? {} : { container: { containerId, pid: 0, exitCode: 0 } }
    this.set(statusAfterStep(this.status, to, message, nowMs, observed))
    return true
  }

  private async act(step: Step & { kind: 'act' }): Promise<void> {
    const interrupt = new AbortController()
    this.current = { action: step.action, interrupt }
    try {
      await this.controller[step.action](interrupt.signal, () => void this.refresh())
      this.backoff.reset()
      const observed = await this.observe()
      if (!this.closing.signal.aborted)
        this.set(
          statusAfterStep(this.withoutUnstartedContainer(), step.to, step.message, this.deps.clock.nowMs(), observed),
        )
    } catch (thrown) {
      this.current = undefined
      // Interrupted: the new request determines the next step.
      if (!interrupt.signal.aborted) await this.handleFailure(step, thrown)
    } finally {
      this.current = undefined
    }
  }

  private async handleFailure(step: Step & { kind: 'act' }, thrown: unknown): Promise<void> {
    const nowMs = this.deps.clock.nowMs()
    // If a container cannot be stopped, it may still run, so the task has not ended.
    if (thrown instanceof TemporaryError || step.action === 'shutdown') {
      this.set(statusWhileRetrying(this.status, thrown, nowMs))
      if (step.action === 'shutdown')
        this.deps.log.warn(`task ${this.id} cannot be shut down, retrying`, { err: thrown })
      await this.retryLater()
      return
    }
    const observed = await this.observe()
    if (this.closing.signal.aborted) return
    this.set(withReadOnlyHint(this.task, statusAfterFailure(this.withoutUnstartedContainer(), thrown, nowMs, observed)))
  }

  /**
   * The status without a container that was not seen to run. Managers take the container of an ended task for a sign
   * that its node may have the latest data of its volumes.
   */
  private withoutUnstartedContainer(): TaskStatus {
    const { container, ...others } = this.status
    return this.status.state === TaskState.starting && container?.pid === 0 ? others : this.status
  }

  private async retryLater(): Promise<void> {
    if (this.changed) return
    const early = new AbortController()
    this.wake = () => early.abort(new Error('something changed'))
    try {
      using either = anySignal(early.signal, this.closing.signal)
      await delay(this.deps.clock, this.backoff.nextMs(), either)
    } catch {
      // Woken early, as intended.
    } finally {
      this.wake = undefined
    }
  }

  private async somethingChanged(): Promise<void> {
    while (!this.changed && !this.closing.signal.aborted) {
      await new Promise<void>((resolve) => (this.wake = resolve))
      this.wake = undefined
    }
  }

  /** Reports what has changed about the container within a step. */
  private async refresh(): Promise<void> {
    const observed = await this.observe()
    if (this.closing.signal.aborted || isTerminal(this.status.state)) return
    const status = { ...this.status, ...observed }
    if (!deepEqual(status, this.status)) this.set(status)
  }

  private async observe(): Promise<Partial<Observed>> {
    try {
      return await this.controller.observe()
    } catch (thrown) {
      this.deps.log.warn(`cannot inspect the container of task ${this.id}`, { err: thrown })
      return {}
    }
  }

  private set(status: TaskStatus): void {
    if (status === this.status) return
    this.status = status
    this.deps.log.debug(`task ${this.id} is ${taskStateName(status.state)}`, {
      message: status.message,
      reason: status.err,
    })
    this.deps.report(this.id, status)
  }
}
