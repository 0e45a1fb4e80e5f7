/* Says what the loss of each node would do to the stacks, by running the leader's own rules on a scratch copy of the store. */
import { groupBy } from '#base/group.js'
import type { LoneImage } from '#model/images/pinned-image.js'
import { roundUpSeconds, type HostLoss, type LossCause } from '#model/monitoring/host-loss.js'
import { nodeName, NodeState } from '#model/node.js'
import type { Service } from '#model/service.js'
import { isPlaced, isWanted } from '#model/task.js'
import { isMeantToRun, isUp, keepsQuorum, listReplicasByNode } from './lost-node.js'
import { Needs, subjectKeyOf } from './needs.js'
import { foreseeLoss, type ServiceFate } from './service-fates.js'
import { TrialPlacer } from './trial-placer.js'
import type { PathAnswers } from '../data/rules/path-gaps.js'
import type { Steps } from '../store/steps.js'
import type { ReadTx } from '../store/store.js'

/** What the store does not know. Without a fact, the forecast leaves its subject out, or goes by the records. */
export interface ForecastFacts {
  paths?: PathAnswers | undefined
  loneImages?: readonly LoneImage[] | undefined
  /** The names of sites that point only at one node. */
  loneNames?: readonly { name: string; serviceId: string; nodeId: string }[] | undefined
}

/** For each stack, by `subjectKeyOf`, one result for each node that is up. */
export type Forecast = Map<string, HostLoss[]>

/** The work grows with the nodes times the stacks, so a larger swarm gets no forecast. */
const nodesMax = 200
const tasksMax = 50_000

/** False for a single host, and while nodes have yet to find a new leader, or one is about to be down. */
export function canForecast(view: ReadTx): boolean {
  const count = view.count('node')
  if (count < 2 || count > nodesMax || view.count('task') > tasksMax) return false
  // A node that is joining has no description yet.
  return view.list('node').every(({ status, description }) => status.state !== NodeState.unknown || !description)
}

/** The forecast for the stacks with these keys. It leaves out those that run nothing, or are down already. */
export function* forecastLosses(
  view: ReadTx,
  keys: Iterable<string>,
  nowMs: number,
  facts: ForecastFacts = {},
): Steps<Forecast> {
  const forecast: Forecast = new Map()
  if (!canForecast(view)) return forecast
  const services = view
    .list('service')
    .filter(isMeantToRun)
    .sort((a, b) => (a.spec.name < b.spec.name ? -1 : 1))
  const subjects = groupBy(services, subjectKeyOf)
  for (const key of keys) if (subjects.get(key)?.every((service) => !isWaiting(view, service))) forecast.set(key, [])
  if (forecast.size === 0) return forecast
  const needs = yield* findNeeds(view, subjects, forecast.keys())
  const replicas = listReplicasByNode(view, services)
  const placer = new TrialPlacer(view, nowMs)
  yield* placer.read()
  for (const node of view.list('node').filter(isUp)) {
    const here = replicas.get(node.id) ?? []
    const matters = !keepsQuorum(view, node) || here.some(({ service }) => needs.has(subjectKeyOf(service)))
    const fates = matters ? yield* foreseeLoss({ ...facts, view, nowMs, placer, services }, node, here) : []
    const bySubject = groupBy(fates, ({ service }) => subjectKeyOf(service))
    followNeeds(bySubject, needs)
    const names = groupBy(
      (facts.loneNames ?? []).flatMap(({ name, serviceId, nodeId }) => {
        const service = nodeId === node.id ? view.get('service', serviceId) : undefined
        return service ? { service, cause: { Kind: 'address', Name: name } as const } : []
      }),
      ({ service }) => subjectKeyOf(service),
    )
    for (const [key, losses] of forecast)
      losses.push(sumUp(nodeName(node), [...(bySubject.get(key) ?? []), ...(names.get(key) ?? [])]))
    yield
  }
  return forecast
}

/** Whether the service should have tasks, and none of them has a node that is up. */
function isWaiting(view: ReadTx, { id }: Service): boolean {
  const tasks = view.tasksByService(id).filter(isWanted)
  return tasks.length > 0 && !tasks.some((task) => isPlaced(task) && isUp(view.get('node', task.nodeId)))
}

interface Need {
  service: Service
  needed: Service
}

/** The needs of these stacks, of those that they need, and so on. */
function* findNeeds(
  view: ReadTx,
  subjects: Map<string, Service[]>,
  keys: Iterable<string>,
): Steps<Map<string, Need[]>> {
  const finder = new Needs(view)
  const needs = new Map<string, Need[]>()
  const open = new Set(keys)
  for (const key of open) {
    const own = (subjects.get(key) ?? []).flatMap((service) =>
      finder.of(service).map((needed) => ({ service, needed })),
    )
    needs.set(key, own)
    for (const { needed } of own) open.add(subjectKeyOf(needed))
    yield
  }
  return needs
}

/** A stack is down while a stack is that it needs. It also waits for that one, and loses the writes that it has sent there. */
function followNeeds(fates: Map<string, ServiceFate[]>, needs: ReadonlyMap<string, readonly Need[]>): void {
  const direct = new Map(fates)
  if (direct.size === 0) return
  for (const [key, own] of needs) {
    const seen = new Set([key])
    const inherited = own.flatMap(({ service, needed }): ServiceFate[] => {
      const reached = new Set([subjectKeyOf(needed)].filter((one) => !seen.has(one)))
      for (const other of reached) {
        seen.add(other)
        for (const next of needs.get(other) ?? [])
          if (!seen.has(subjectKeyOf(next.needed))) reached.add(subjectKeyOf(next.needed))
      }
      return [...reached]
        .flatMap((other) => direct.get(other) ?? [])
        .map(({ cause, backMs, lossMs, electingMs }) => ({
          service,
          ...(cause && {
            cause: { Kind: 'needs', Name: needed.spec.name, ...(cause.IsUncertain && { IsUncertain: true }) },
          }),
          ...((backMs ?? electingMs) !== undefined && { backMs: Math.max(backMs ?? 0, electingMs ?? 0) }),
          ...(lossMs !== undefined && { lossMs }),
        }))
    })
    if (inherited.length > 0) fates.set(key, [...(direct.get(key) ?? []), ...inherited])
  }
}

function sumUp(host: string, fates: readonly ServiceFate[]): HostLoss {
  const namesOf = (has: (fate: ServiceFate) => boolean): string[] =>
    [...new Set(fates.filter(has).map(({ service }) => service.spec.name))].sort()
  const all = fates.flatMap(({ service, cause }): LossCause | [] =>
    cause ? { ...cause, Service: service.spec.name } : [],
  )
  const Causes = [...groupBy(all, ({ Service, Kind }) => `${Service} ${Kind === 'address'}`).values()].flatMap(
    (same) => same.find(({ IsUncertain }) => !IsUncertain) ?? same.slice(0, 1),
  )
  const longest = (key: 'backMs' | 'lossMs'): number | undefined => {
    const times = fates.flatMap((fate) => fate[key] ?? [])
    return times.length > 0 ? roundUpSeconds(Math.max(...times) / 1000) : undefined
  }
  const [BackSeconds, LossSeconds] = [longest('backMs'), longest('lossMs')]
  const Clusters = [...new Set(fates.flatMap(({ electing }) => electing ?? []))].sort()
  return {
    Hosts: [host],
    Outcome: Causes.length > 0 ? 'down' : BackSeconds !== undefined || Clusters.length > 0 ? 'back' : 'runs',
    Causes,
    Interrupted: namesOf(({ backMs }) => backMs !== undefined),
    ...(BackSeconds !== undefined && { BackSeconds }),
    ...(LossSeconds !== undefined && { LossSeconds }),
    LeftData: fates.flatMap(({ service, leftData = [] }) =>
      leftData.map((Data) => ({ Service: service.spec.name, Data })),
    ),
    Reduced: namesOf(({ isReduced }) => isReduced === true),
    Clusters,
    ...(fates.some(({ lacksQuorum }) => lacksQuorum) && { LacksQuorum: true }),
  }
}
