import { must } from '#base/assert.js'
import { canaryRowKey, type CanaryRow } from '#model/services/canary.js'
import { httpLabel, httpRoutesOf } from '#model/http/http-route.js'
import {
  drainedRowKey,
  httpSettingsKey,
  type NetworkEndpoint,
  type NetworkService,
  type SleepState,
} from '#model/networks/network-table.js'
import { preferReachable, routedAddressOf, type ClusterNetwork } from '#agent/network/tables/cluster-tables.js'
import { chooseWitnesses } from './health-witnesses.js'
import { pagesOf, readStackPages, stackPageOf, type StackPages } from './maintenance-reader.js'
import type { ProxyRoute, ProxySettings, ProxyState, ProxyTask } from './proxy-state.js'
import { SecretRowReader } from './secret-row-reader.js'
import { withCanaryWeights } from './task-weights.js'

/** The tasks of a service, with the rows from which they were made. */
interface ServiceTasks {
  service: NetworkService
  endpoints: readonly NetworkEndpoint[]
  canaryRow: string | undefined
  tasks: readonly ProxyTask[]
}

/**
 * Turns the table of the proxies' network into a `ProxyState`. Parts whose rows have not changed stay the same objects,
 * so that the configuration skips them.
 */
export class ProxyStateReader {
  private last: { table: ClusterNetwork; version: number; lost: string; state: ProxyState } | undefined
  private services = new Map<string, ServiceTasks>()
  private stacks: StackPages = new Map()
  private readonly secrets = new SecretRowReader()

  constructor(
    private readonly nodeId: string,
    private readonly listHostAddresses: () => readonly string[],
  ) {}

  read(table: ClusterNetwork, isUnplugged = false): ProxyState {
    const { last } = this
    const lost = [...table.lost, ...table.outOfReach].join()
    const isSame = last?.table === table && last.version === table.version && last.lost === lost
    if (isSame && Boolean(last.state.isUnplugged) === isUnplugged) return last.state
    const stacks = readStackPages(table.httpRows, this.stacks)
    const same = stacks === this.stacks && this.hasSameRoutes(table) ? last?.state : undefined
    this.stacks = stacks
    const routes = same?.routes ?? routesOf(table, stacks)
    if (last?.lost !== lost) this.services.clear()
    this.services = new Map([...table.services].map(([id, service]) => [id, this.readTasks(table, service)]))
    const unreachedServices = this.listUnreached(table)
    const state: ProxyState = {
      settings: JSON.parse(must(table.httpRows.get(httpSettingsKey), 'settings come with routes')) as ProxySettings,
      ...(table.httpRows.has(drainedRowKey(this.nodeId)) && { isDrained: true }),
      ...(isUnplugged && { isUnplugged }),
      ...(unreachedServices.size > 0 && { unreachedServices, isClosed: this.servesNothing(table, routes) }),
      witnesses: chooseWitnesses(table, routes, this.nodeId),
      routes,
      pages: same?.pages ?? pagesOf(table.services.values(), stacks),
      stacks,
      tasks: new Map([...this.services].map(([id, { tasks }]) => [id, tasks])),
      sleepers: this.readSleepers(unreachedServices),
      holdingServices: new Set([...table.services].flatMap(([id, { holdsClients }]) => (holdsClients ? [id] : []))),
      ...this.secrets.read(table.httpRows, routes, this.listHostAddresses),
    }
    this.last = { table, version: table.version, lost, state }
    return state
  }

  private listUnreached({ outOfReach }: ClusterNetwork): Set<string> {
    const unreached = new Set<string>()
    for (const [id, { tasks }] of outOfReach.size > 0 ? this.services : [])
      if (!hasServing(tasks) && tasks.some((task) => outOfReach.has(task.id))) unreached.add(id)
    return unreached
  }

  /** Only a refused connection makes a browser try the next address. A single host has none, so it shows its pages. */
  private servesNothing({ byService }: ClusterNetwork, routes: readonly ProxyRoute[]): boolean {
    const hasOtherProxies = (byService.get('')?.size ?? 0) > 1
    const isServed = ({ serviceId, maintenance }: ProxyRoute): boolean =>
      maintenance !== undefined || hasServing(this.services.get(serviceId)?.tasks ?? [])
    return hasOtherProxies && !routes.some(isServed)
  }

  private hasSameRoutes({ services }: ClusterNetwork): boolean {
    if (services.size !== this.services.size) return false
    for (const [id, { http, sleep, stack }] of services) {
      const known = this.services.get(id)?.service
      if (known?.http?.label !== http?.label || !known?.sleep !== !sleep || known?.stack !== stack) return false
    }
    return true
  }

  private readSleepers(unreached: ReadonlySet<string>): Map<string, SleepState> {
    const sleepers = new Map<string, SleepState>()
    for (const [id, { service, tasks }] of this.services)
      if (service.sleep && !unreached.has(id) && !hasServing(tasks)) sleepers.set(id, service.sleep)
    return sleepers
  }

  private readTasks(table: ClusterNetwork, service: NetworkService): ServiceTasks {
    const { byService, lost, outOfReach, httpRows } = table
    const endpoints = [...(byService.get(service.serviceId) ?? [])]
    const known = this.services.get(service.serviceId)
    const canaryRow = httpRows.get(canaryRowKey(service.serviceId))
    const isSame =
      known?.service === service && known.canaryRow === canaryRow && known.endpoints.length === endpoints.length
    // The address of a task on its host's network is in another row.
    if (isSame && endpoints.every((row, index) => row === known.endpoints[index] && row.addresses.length > 0))
      return known
    const serving =
      service.sleep === 'asleep'
        ? []
        : endpoints.filter((endpoint) => endpoint.serving && !outOfReach.has(endpoint.taskId))
    const local = service.preferLocal ? serving.filter(({ nodeId }) => nodeId === this.nodeId) : []
    const chosen = new Set(local.length > 0 ? local : preferReachable(serving, lost))
    const tasks = endpoints.flatMap((endpoint) => {
      const { taskId: id, ownPorts } = endpoint
      const address = routedAddressOf(table, endpoint)
      return address === undefined
        ? []
        : [{ id, address, isServing: chosen.has(endpoint), ...(ownPorts && { ownPorts }) }]
    })
    const weighted = canaryRow === undefined ? tasks : withCanaryWeights(tasks, JSON.parse(canaryRow) as CanaryRow)
    return { service, endpoints, canaryRow, tasks: weighted }
  }
}

const hasServing = (tasks: readonly ProxyTask[]): boolean => tasks.some(({ isServing }) => isServing)

/** The routes of older services come first. */
function routesOf({ services }: ClusterNetwork, stacks: StackPages): ProxyRoute[] {
  const ageOf = ({ http }: NetworkService): number => http?.createdAtMs ?? 0
  return [...services.values()]
    .sort((a, b) => ageOf(a) - ageOf(b) || (a.serviceId < b.serviceId ? -1 : 1))
    .flatMap((service) => {
      const maintenance = stackPageOf(stacks, service)?.rules
      return maintenance ? routesOfService(service).map((one) => ({ ...one, maintenance })) : routesOfService(service)
    })
}

const knownRoutes = new WeakMap<NetworkService, ProxyRoute[]>()

/** Parses the label once for each row. */
function routesOfService(service: NetworkService): ProxyRoute[] {
  const known = knownRoutes.get(service)
  if (known) return known
  const { serviceId, http, sleep } = service
  const parsed = http ? httpRoutesOf({ [httpLabel]: http.label }) : []
  const routes = parsed.map((route) => ({ serviceId, route, ...(sleep && { maySleep: true }) }))
  knownRoutes.set(service, routes)
  return routes
}
