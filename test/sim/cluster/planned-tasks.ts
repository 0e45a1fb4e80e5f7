import { getsTraffic } from '#model/services/traffic.js'
import { slotKey } from '#manager/orchestrator/slots.js'
import { autoscaleOf } from '#model/services/autoscale.js'
import type { ChangePlan } from '#model/stacks/change-plan.js'
import { TaskMoveDecision } from '#model/services/rebalance.js'
import { decisionsSince } from '#model/services/decision.js'
import { isJobMode, type Service, type ServiceSpec } from '#model/service.js'
import type { SimCluster } from './cluster.js'
import { stackName } from './features.js'
import { ask } from './operator.js'
import { isUsersService, withImage } from './specs.js'
import { emptyRequest } from './stack-users.js'

/**
 * Deploys a change to a swarm that is at rest, where nothing else changes tasks. When it is at rest again, as many tasks
 * must have been started, stopped and replaced as the plan has said, and the revision must be complete.
 */
export async function deployAsPlanned(cluster: SimCluster, comeToRest: () => Promise<void>): Promise<void> {
  const services = cluster.services.filter(({ spec }) => isUsersService(spec) && !isJobMode(spec.mode))
  const before = new Map(services.map((service) => [service, slotsOf(cluster, service)]))
  const request = { ...emptyRequest, services: services.map(({ spec }) => edit(cluster, spec)) }
  let plan: ChangePlan | undefined
  await ask(cluster, 'a deployment at rest', async (control) => {
    await cluster.deployments.deploy(control, request, async (made) => void (plan = made))
  })
  await comeToRest()
  for (const [service, old] of before) {
    const { name } = service.spec
    const decisions = decisionsSince(service.decisions, cluster.services.find(({ id }) => id === service.id)?.decisions)
    // No plan foretells these.
    if (autoscaleOf(service.spec) || decisions.some(({ kind }) => kind === TaskMoveDecision.started)) continue
    const now = slotsOf(cluster, service)
    const kept = [...now.keys()].filter((slot) => old.has(slot))
    const replacedSlots = kept.filter((slot) => old.get(slot) !== now.get(slot))
    const happened = describe(now.size - kept.length, old.size - kept.length, replacedSlots.length)
    const change = plan?.changes.find((one) => one.kind === 'service' && one.name === name)
    const { started = 0, stopped = 0, replaced = 0, afterCanary = 0 } = change ?? {}
    const planned = describe(started, stopped, replaced + afterCanary)
    if (planned !== happened) cluster.violate(`the plan for ${name} said ${planned}, but there were ${happened}`)
  }
  const newest = () => cluster.leader?.store.view().get('stack', stackName)?.revisions.at(-1)
  await cluster.until(
    'a complete revision',
    60_000,
    () => newest()?.outcome === 'completed',
    () => `: ${JSON.stringify(newest())}`,
  )
}

const describe = (started: number, stopped: number, replaced: number): string =>
  `${started} tasks started, ${stopped} stopped and ${replaced} replaced`

/** The id of the task that serves in each slot. */
function slotsOf(cluster: SimCluster, service: Service): Map<string, string> {
  const tasks = cluster.leader?.store.view().tasksByService(service.id) ?? []
  return new Map(tasks.filter(getsTraffic).map((task) => [slotKey(service, task), task.id]))
}

/** There is room for one replica of each service, and for those that it has. */
function edit({ rng }: SimCluster, given: ServiceSpec): ServiceSpec {
  const spec = rng.below(3) === 0 ? withImage(given, 'app:8') : given
  if (spec.mode.kind !== 'replicated' || rng.below(2) === 0) return spec
  return { ...spec, mode: { kind: 'replicated', replicas: Math.abs(spec.mode.replicas - 1) } }
}
