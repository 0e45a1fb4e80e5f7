import { flag } from '#base/flags.js'
import type { EngineApi } from '#client/engine.js'
import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import { proceedRemedy, type HostWaitJson } from '#model/hosts/node-members.js'
import type { Context } from '../context.js'
import type { Faults } from './faults.js'
import { readNodeMembers } from './node-members.js'
import { healthyPollsMin, waitForHost } from './one-at-a-time.js'

export const serviceCheckFlags = {
  'allow-degraded': flag.list('Continue even if this service is missing tasks, unless it loses more', {
    valueName: 'service',
  }),
} as const

/** How long a command waits at its start for tasks that are about to run, as those of a service that wakes. */
export const settleTimeoutMs = 30_000

/**
 * Finds the services that lack tasks. It compares with the tasks that they should have, and not with those that they had,
 * because an earlier run of the command may have broken them, and the next host would lose its replicas too.
 */
export class ServiceCheck {
  /** The number of tasks that is enough for each service of --allow-degraded, by its id. */
  private readonly allowed = new Map<string | undefined, number>()
  private readonly allowedNames = new Set<string | undefined>()

  constructor(private readonly includes: (service: SwarmService) => boolean = () => true) {}

  /** Accepts the services of `allowedRefs` as they are, and adds a fault for each other one that stays degraded. */
  async begin(context: Context, allowedRefs: readonly string[], timeoutMs: number, faults: Faults): Promise<void> {
    const { api } = context
    const services = await api.services.list({ status: true })
    for (const ref of allowedRefs) {
      await faults.attempt(`--allow-degraded ${ref}`, async () => {
        const { ID: id, Spec: spec } = await api.services.inspect(ref)
        this.allowedNames.add(spec?.Name)
        this.allowed.set(id, services.find(({ ID }) => ID === id)?.ServiceStatus?.RunningTasks ?? 0)
      })
    }
    let degraded: Degraded[] = []
    const listObstacles = async (): Promise<string[]> => (degraded = await this.findDegraded(api)).map(describe)
    try {
      if (faults.isEmpty) await waitForHost(context, 'swarm', timeoutMs, listObstacles, healthyPollsMin)
      else await listObstacles()
    } catch (thrown) {
      if (degraded.length === 0) throw thrown
    }
    for (const { name, state } of degraded)
      faults.add(
        `service ${name}`,
        `it ${state}: see "skep service ps ${name}", or continue with --allow-degraded ${name}`,
      )
  }

  async listObstacles(api: EngineApi): Promise<string[]> {
    return (await this.findDegraded(api)).map(describe)
  }

  /** Why the host may not go down. --allow-degraded is not enough to end the quorum of a declared cluster. */
  async listRebootWaits(api: EngineApi, nodeId: string): Promise<HostWaitJson[]> {
    const { HostWaits: waits } = await readNodeMembers(api, nodeId)
    return waits.filter((wait) => wait.IsCluster || !this.allows(wait))
  }

  /**
   * The members that have to be back before the host's daemon restarts. That stops no container unless it goes wrong, so
   * it does not matter how many members the host has.
   */
  async listUpgradeWaits(api: EngineApi, nodeId: string): Promise<string[]> {
    const { HostWaits: waits } = await readNodeMembers(api, nodeId)
    return waits
      .filter((wait) => !wait.IsCrowded && !this.allows(wait))
      .map(({ Reason, Services: [service = ''] }) => `${Reason}. --allow-degraded ${service} overrides that`)
  }

  private allows({ Services: services }: HostWaitJson): boolean {
    return services.some((name) => this.allowedNames.has(name))
  }

  private async findDegraded(api: EngineApi): Promise<Degraded[]> {
    const found: Degraded[] = []
    for (const service of await api.services.list({ status: true })) {
      if (!keepsRunning(service) || !this.includes(service)) continue
      const { RunningTasks: running = 0, DesiredTasks: counted = 0 } = service.ServiceStatus ?? {}
      if (running >= (this.allowed.get(service.ID) ?? Infinity)) continue
      const name = service.Spec?.Name ?? ''
      const desired = counted + (await countAbandonedNodes(api, service))
      if (running < desired) found.push({ name, state: `runs ${running} of ${desired} tasks` })
      // The leader scales such a service to zero, so its counts are those of one that sleeps.
      else if (desired === 0 && service.Skep?.Decisions?.at(-1)?.Kind === 'wake-failed')
        found.push({ name, state: 'has failed to wake' })
    }
    return found
  }
}

export function describeHostWait({ Services: [service = ''], IsCluster, IsCrowded, Reason }: HostWaitJson): string {
  const separate = `${IsCluster ? 'Run "skep swarm rebalance"' : 'Separate them with "skep volume move"'}, or use --move-volumes. `
  return `${Reason}. ${IsCrowded ? separate : ''}${proceedRemedy(service)}`
}

interface Degraded {
  name: string
  state: string
}

const describe = ({ name, state }: Degraded): string => `service ${name} ${state}`

/** False for jobs, and for a service that is used as one: its tasks have ended well, and are not restarted. */
function keepsRunning({ Spec: spec, Skep: extensions, ServiceStatus: status }: SwarmService): boolean {
  if (spec?.Mode?.ReplicatedJob || spec?.Mode?.GlobalJob || extensions?.Schedule) return false
  const { RunningTasks: running = 0, DesiredTasks: desired = 0, CompletedTasks: completed = 0 } = status ?? {}
  const condition = spec?.TaskTemplate?.RestartPolicy?.Condition || 'any'
  return condition === 'any' || running > 0 || completed < Math.max(desired, 1)
}

/** The nodes on which the restart policy of a global service has given up. Its desired tasks do not include them. */
async function countAbandonedNodes(api: EngineApi, { ID: id = '', Spec: spec }: SwarmService): Promise<number> {
  const { Condition: condition, MaxAttempts: attemptsMax } = spec?.TaskTemplate?.RestartPolicy ?? {}
  if (!spec?.Mode?.Global || (condition !== 'none' && !attemptsMax)) return 0
  const byAge = (a: SwarmTask, b: SwarmTask): number => Date.parse(a.CreatedAt ?? '') - Date.parse(b.CreatedAt ?? '')
  const newest = new Map((await api.tasks.list({ service: [id] })).sort(byAge).map((task) => [task.NodeID, task]))
  return (await api.nodes.list()).filter(({ ID, Spec, Status }) => {
    const task = Status?.State === 'ready' && Spec?.Availability === 'active' ? newest.get(ID) : undefined
    return task?.DesiredState === 'shutdown' && ['failed', 'rejected'].includes(task.Status?.State ?? '')
  }).length
}
