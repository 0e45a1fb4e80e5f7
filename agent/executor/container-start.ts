import { anySignal } from '#base/abort.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import type { EventMessage } from '#model/engine-api/system.js'
import type { Failure } from '#model/monitoring/failure.js'
import { errorFields, failureMessage } from '#model/monitoring/failure-message.js'
import { deepEqual } from '#model/schema/equality.js'
import { answersWrongly } from '#model/services/slow-start.js'
import type { ListeningPorts, Task } from '#model/task.js'
import { nextEvent } from './container-health.js'
import { type Observed, TaskError } from './controller.js'
import type { TaskPorts } from './task-engine.js'
import { unhealthyFailure } from './unhealthy.js'

export interface StartWait {
  /** Returns the task's container. Throws if it has exited with an error. */
  inspect: () => Promise<ContainerInspectResponse>
  /** Undefined without a health check. */
  events: AsyncIterable<EventMessage> | undefined
  changed: () => void
  signal: AbortSignal
}

const awaitsCommand: Failure = { kind: 'obstacle', detail: 'waiting for a command that somebody runs in the task' }

/**
 * Waits until a task's container is ready: it is healthy, and its ports are open. A task is late once its health check has
 * used its retries, or a port has stayed closed for too long. That ends the task, unless it may start slowly.
 */
export class ContainerStart {
  /** The health check has failed, but the program takes connections. */
  listensUnhealthy = false
  private ofHealth: Failure | undefined
  private ofPorts: Failure | undefined
  private hasReported = false
  private ending = new AbortController()

  constructor(
    private task: Task,
    private readonly ports: TaskPorts | undefined,
  ) {}

  /** The managers may have given the task up. */
  update(task: Task): void {
    this.task = task
    this.endIfLate()
  }

  /** Why the task is not ready. Once that is over, the error is empty, which clears the task's status. */
  observe(): Partial<Observed> {
    const failure = answersWrongly(this.ofPorts) ? this.ofPorts : (this.ofHealth ?? this.ofPorts)
    return failure ? errorFields(failure) : this.hasReported ? { err: '' } : {}
  }

  /** Returns the open ports of a task that is ready by its port. A container that ends with code 0 needs no health. */
  async waitUntilReady({ events, changed, ...wait }: StartWait): Promise<ListeningPorts | undefined> {
    this.ending = new AbortController()
    using signal = anySignal(wait.signal, this.ending.signal)
    const note = (kind: 'ofHealth' | 'ofPorts', failure: Failure | undefined): void => {
      if (deepEqual(failure, this[kind])) return
      this[kind] = failure
      this.hasReported = true
      this.endIfLate()
      signal.throwIfAborted()
      changed()
    }
    let hasCommand = false
    const inspect = async (): Promise<ContainerInspectResponse> => {
      const container = await wait.inspect()
      hasCommand = this.task.hasDefaults === true && Boolean(container.ExecIDs?.length)
      const health = container.State?.Running ? container.State.Health : undefined
      // Each check may print something else, and each new text would be a write to the store.
      note('ofHealth', health?.Status === 'unhealthy' ? (this.ofHealth ?? unhealthyFailure(health)) : undefined)
      return container
    }
    const checks = events?.[Symbol.asyncIterator]()
    const waitForHealth = async (...statuses: string[]): Promise<void> => {
      while (checks) {
        const { Running: isRunning, Health: health } = (await inspect()).State ?? {}
        if (!isRunning || statuses.includes(health?.Status ?? '')) return
        if (!(await nextEvent(checks, signal))) throw new TaskError('the engine is shutting down')
      }
    }
    // Some programs answer only after a migration that their user starts by hand. A rollback would end it halfway.
    const onProblem = (detail: string, isLate = false, more: Pick<Failure, 'name' | 'remedy'> = {}): void => {
      const failure: Failure = { kind: isLate ? 'not-ready' : 'obstacle', detail, ...more }
      note('ofPorts', isLate && hasCommand ? awaitsCommand : failure)
    }
    try {
      await waitForHealth('healthy', 'unhealthy')
      const listening = await this.ports?.waitUntilOpen(this.task, inspect, onProblem, signal)
      note('ofPorts', undefined)
      if (this.ofHealth) {
        this.listensUnhealthy = true
        changed()
        await waitForHealth('healthy')
      }
      return listening
    } finally {
      this.ofHealth = this.ofPorts = undefined
      this.listensUnhealthy = false
    }
  }

  private endIfLate(): void {
    // The leader limits a slow start, and only in a deployment.
    if (this.task.hasDefaults) return
    if (this.ofHealth) this.ending.abort(new TaskError(this.ofHealth))
    else if (this.ofPorts?.kind === 'not-ready') this.ending.abort(new TaskError(failureMessage(this.ofPorts)))
  }
}
