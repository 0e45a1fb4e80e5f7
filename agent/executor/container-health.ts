import { unlessAborted } from '#base/abort.js'
import type { Subscription } from '#base/watch-queue.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import type { EventMessage } from '#model/engine-api/system.js'
import type { Failure } from '#model/monitoring/failure.js'
import type { Task } from '#model/task.js'
import { ExitError, TaskError } from './controller.js'
import type { TaskEngine, TaskEvents } from './task-engine.js'
import { unhealthyFailure } from './unhealthy.js'

/** How the controller takes an unhealthy container out of service. */
export interface HealthActions {
  drain(signal: AbortSignal): Promise<void>
  stop(id: string): Promise<void>
}

/** Acts on the health check of a task's container. */
export class ContainerHealth {
  /** How the health check failed. This ends the task, not the exit code of the stopped container. */
  sickness: Failure | undefined

  constructor(
    private readonly name: string,
    private readonly deps: { engine: TaskEngine; events: TaskEvents },
    private readonly actions: HealthActions,
  ) {}

  /** The container starts again. */
  reset(): void {
    this.sickness = undefined
  }

  /** The events about the container's health and end. Undefined if it has no health check. */
  subscribe(container: ContainerInspectResponse): Subscription<EventMessage> | undefined {
    const id = container.Id as string
    return hasHealthCheck(container) ? this.deps.events.subscribe((event) => concerns(event, id)) : undefined
  }

  async waitUntilHealthy(id: string, events: AsyncIterable<EventMessage>, signal: AbortSignal): Promise<void> {
    const judge = async (): Promise<boolean> => {
      const container = await this.deps.engine.inspect(id, { size: false })
      const { State: state } = container
      if (state?.Health?.Status === 'healthy') return true
      await this.stopIfUnhealthy(container)
      if (state?.Running) return false
      if ((state?.ExitCode ?? 0) !== 0) throw new ExitError(state?.ExitCode ?? 0, state?.Error)
      return true
    }
    if (await judge()) return
    for await (const _event of untilAborted(events, signal)) if (await judge()) return
    throw new TaskError(`${this.name}: the engine is shutting down`)
  }

  /** Stops the container and rejects when its health check fails. */
  async stopWhenUnhealthy(id: string, events: AsyncIterable<EventMessage>, signal: AbortSignal): Promise<never> {
    const check = async (): Promise<void> => {
      const { State: state } = await this.deps.engine.inspect(id, { size: false })
      if (state?.Running && state.Health?.Status === 'unhealthy') {
        const sickness = unhealthyFailure(state.Health)
        this.sickness = sickness
        await this.actions.drain(signal)
        await this.stopSick(id, sickness)
      }
    }
    await check()
    for await (const event of untilAborted(events, signal)) if (event.Action?.startsWith('health_status')) await check()
    // The engine's events ended, so the result of the wait counts.
    return unlessAborted(new Promise<never>(() => undefined), signal)
  }

  /** Stops a container that is starting, and rejects, if its health check has failed. */
  async stopIfUnhealthy({ Id: id = '', State: state }: ContainerInspectResponse): Promise<void> {
    if (state?.Health?.Status === 'unhealthy') await this.stopSick(id, unhealthyFailure(state.Health))
  }

  private async stopSick(id: string, sickness: Failure): Promise<never> {
    this.sickness = sickness
    await this.actions.stop(id)
    throw new TaskError(sickness)
  }
}

export function hasImageCheck({ spec }: Task, container: ContainerInspectResponse): boolean {
  return hasHealthCheck(container) && !spec.container?.healthCheck?.test.length
}

function hasHealthCheck(container: ContainerInspectResponse): boolean {
  const test = container.Config?.Healthcheck?.Test ?? []
  return test.length > 0 && test[0] !== 'NONE'
}

function concerns(event: EventMessage, id: string): boolean {
  if (event.Type !== 'container' || event.Actor?.ID !== id) return false
  return event.Action === 'die' || event.Action === 'destroy' || (event.Action?.startsWith('health_status') ?? false)
}

/** Events until the signal is aborted, which rejects with its reason. */
async function* untilAborted<T>(events: AsyncIterable<T>, signal: AbortSignal): AsyncGenerator<T, void, undefined> {
  const iterator = events[Symbol.asyncIterator]()
  for (;;) {
    const next = await unlessAborted(iterator.next(), signal)
    if (next.done) return
    yield next.value
  }
}
