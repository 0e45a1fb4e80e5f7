import { delay } from '#base/clock.js'
import type { FilterValues } from '#client/filters.js'
import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import type { Node } from '#model/engine-api/swarm.js'
import type { Context } from '../context.js'

const pollPeriodMs = 200

/** The answers since the last wait. Each is requested when it is first needed. */
interface Round {
  services?: Promise<{ found: Map<string, SwarmService>; atMs: number }>
  tasks?: Promise<Map<string, SwarmTask[]>>
  nodes?: Promise<Node[]>
  all?: Promise<SwarmService[]>
}

/**
 * Polls the services that a command waits for, with three requests a round however many they are. Times are by this
 * process's monotonic clock, because the daemon's clock may differ.
 */
export class Rounds {
  /** The id for each name that the user gave, once it is known. */
  private readonly ids: Map<string, string | undefined>
  private round: Round = {}

  constructor(
    private readonly context: Context,
    refs: readonly string[],
  ) {
    this.ids = new Map(refs.map((ref) => [ref, undefined]))
  }

  /** Ends the round. */
  async wait(): Promise<void> {
    await delay(this.context.clock, pollPeriodMs)
    this.round = {}
  }

  /** One of the services, and when it was read. Throws `notFound` if it is gone. */
  async service(ref: string): Promise<{ service: SwarmService; atMs: number }> {
    const { found, atMs } = await (this.round.services ??= this.listServices())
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
    const tasks = await (this.round.tasks ??= this.listTasks(this.knownIds()))
    return tasks.get(serviceId) ?? (await this.listTasks([serviceId])).get(serviceId) ?? []
  }

  allServices(): Promise<SwarmService[]> {
    return (this.round.all ??= this.context.api.services.list())
  }

  /** The ids of the nodes that are not down. */
  async activeNodes(): Promise<Set<string>> {
    const nodes = await (this.round.nodes ??= this.context.api.nodes.list())
    return new Set(nodes.filter((node) => node.Status?.State !== 'down').map((node) => node.ID ?? ''))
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
    const tasks = await this.context.api.tasks.list({ service: serviceIds, '_up-to-date': ['true'] })
    const byService = new Map(serviceIds.map((id): [string, SwarmTask[]] => [id, []]))
    for (const task of tasks) byService.get(task.ServiceID ?? '')?.push(task)
    return byService
  }
}
