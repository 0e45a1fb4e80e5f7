import { delay } from '#base/clock.js'
import type { FilterValues } from '#client/filters.js'
import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import type { Node } from '#model/engine-api/swarm.js'
import type { Context } from '../context.js'
import { isWanted } from './task-states.js'

const pollPeriodMs = 200

/** The answers since the last wait. Each is requested when it is first needed. */
interface Round {
  services?: Promise<{ found: Map<string, SwarmService>; atMs: number }>
  tasks?: Promise<Map<string, SwarmTask[]>>
  nodes?: Promise<Node[]>
}

/**
 * Polls the services that a command waits for, with three requests a round however many they are. The services are
 * followed one after another: the next one begins with the answers that the last one ended with, and their monitoring
 * times overlap. Times are by this process's monotonic clock, because the daemon's clock may differ.
 */
export class Rounds {
  /** When the command began to wait. */
  readonly beganMs: number
  /** Ctrl-C has ended the wait for one service, and so for those after it. */
  isInterrupted = false
  /** The id for each name that the user gave, once it is known. */
  private readonly ids: Map<string, string | undefined>
  /** When each task was first seen in its state. */
  private readonly firstSeenMs = new Map<string, number>()
  private firstTasksMs: number | undefined
  private round: Round = {}

  constructor(
    private readonly context: Context,
    refs: readonly string[],
  ) {
    this.beganMs = context.clock.monotonicMs()
    this.ids = new Map(refs.map((ref) => [ref, undefined]))
  }

  /** Ends the round. */
  async wait(): Promise<void> {
    await delay(this.context.clock, pollPeriodMs)
    this.round = {}
  }

  /** One of the services, and when it was read. Throws `notFound` if it is gone. */
  async service(ref: string): Promise<{ service: SwarmService; atMs: number }> {
    const { found, atMs } = await (this.round.services ??= this.orNewRound(this.listServices()))
    const listed = found.get(ref)
    if (listed) return { service: listed, atMs }
    // The daemon also knows the beginning of an id, and a service that was created again.
    const service = await this.context.api.services.inspect(ref)
    this.ids.set(ref, service.ID ?? ref)
    found.set(ref, service)
    return { service, atMs: this.context.clock.monotonicMs() }
  }

  /** The tasks of a service's current spec. Those of a service that is not followed take a request of their own. */
  async currentTasks(serviceId: string): Promise<SwarmTask[]> {
    const tasks = await (this.round.tasks ??= this.orNewRound(this.listTasks(this.knownIds())))
    return tasks.get(serviceId) ?? (await this.listTasks([serviceId])).get(serviceId) ?? []
  }

  /** The ids of the nodes that are not down. */
  async activeNodes(): Promise<Set<string>> {
    const nodes = await (this.round.nodes ??= this.orNewRound(this.context.api.nodes.list()))
    return new Set(nodes.filter((node) => node.Status?.State !== 'down').map((node) => node.ID ?? ''))
  }

  /** Since when none of the wanted ones among these tasks has changed its state. */
  stableSinceMs(tasks: readonly SwarmTask[], nowMs: number): number {
    if (this.ids.size < 2) return nowMs
    return tasks
      .filter(isWanted)
      .reduce((ms, task) => Math.max(ms, this.firstSeenMs.get(keyOf(task)) ?? nowMs), this.firstTasksMs ?? nowMs)
  }

  /** A request that fails ends the wait for one service. The next one asks again. */
  private orNewRound<T>(answer: Promise<T>): Promise<T> {
    answer.catch(() => (this.round = {}))
    return answer
  }

  private knownIds(): string[] {
    return [...this.ids.values()].filter((id) => id !== undefined)
  }

  private async listServices(): Promise<{ found: Map<string, SwarmService>; atMs: number }> {
    const { api, clock } = this.context
    const known = this.knownIds()
    const filters: FilterValues = known.length === this.ids.size ? { id: known } : {}
    const services = this.ids.size < 2 ? [] : await api.services.list({ filters })
    const byName = new Map(services.map((service) => [service.Spec?.Name, service]))
    const byId = new Map(services.map((service) => [service.ID, service]))
    const found = new Map<string, SwarmService>()
    for (const [ref, id] of this.ids) {
      const service = byId.get(id ?? ref) ?? byName.get(ref)
      if (!service) continue
      found.set(ref, service)
      this.ids.set(ref, service.ID)
    }
    return { found, atMs: clock.monotonicMs() }
  }

  private async listTasks(serviceIds: string[]): Promise<Map<string, SwarmTask[]>> {
    const { api, clock } = this.context
    const tasks = await api.tasks.list({ service: serviceIds, '_up-to-date': ['true'] })
    const nowMs = clock.monotonicMs()
    this.firstTasksMs ??= nowMs
    for (const key of tasks.map(keyOf)) if (!this.firstSeenMs.has(key)) this.firstSeenMs.set(key, nowMs)
    const byService = new Map(serviceIds.map((id): [string, SwarmTask[]] => [id, []]))
    for (const task of tasks) byService.get(task.ServiceID ?? '')?.push(task)
    return byService
  }
}

const keyOf = ({ ID: id, Status: status }: SwarmTask): string => `${id} ${status?.State}`
