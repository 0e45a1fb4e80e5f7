import type { Clock } from '#base/clock.js'
import { getOrCreate } from '#base/get-or-create.js'
import { httpRoutesOf, routeAddress } from '#model/http/http-route.js'
import { NodeState, type Node } from '#model/node.js'
import {
  addCounts,
  addLoad,
  attemptCounts,
  failuresOf,
  noCounts,
  noLoad,
  requestsOf,
  type ProxyReport,
  type RequestCounts,
  type RequestLoad,
  type TaskLoad,
} from '#model/monitoring/request-figures.js'
import type { Service } from '#model/service.js'
import type { Store } from '../../store/store.js'
import { expectsErrors, RouteOutcome } from './route-outcomes.js'
import type { WeekRecorder } from './week/week-recorder.js'

/** The requests of a service or task at all proxies. */
export interface Requests extends RequestLoad {
  /** The requests that have ended since this manager started. Neither number ever falls while the object exists. */
  total: number
  failedTotal: number
  latencyMsTotal: number
}

/** The requests at one moment. Making it costs time for each node and each busy task, and reading it costs none. */
export interface RequestsView {
  /** The nodes that are not down and whose proxy has no fresh report. With any of them, the loads may be too low. */
  missingNodes: Node[]
  /** Whether any proxy has a fresh report. */
  hasReports: boolean
  /** Includes the requests that reached no task: those that wait for one, and those that the proxy answered. */
  ofService(serviceId: string): Requests
  /** `abandonedTotal` counts the requests whose client left before the answer. They are not in `failedTotal`. */
  ofTask(taskId: string): Requests & { abandonedTotal: number }
  /** The time since this manager heard of an open or ended request of the service. Undefined if it never has. */
  idleMs(serviceId: string): number | undefined
}

interface RequestFiguresDeps {
  store: Store
  clock: Clock
  /** A report that was received before this monotonic time no longer counts. */
  oldestFreshMs: () => number
  recorder?: Pick<WeekRecorder, 'addRequests'> | undefined
}

interface ServiceTotals {
  all: RequestCounts
  byRoute: Map<string, RequestCounts>
  outcomes: Map<string, RouteOutcome>
  activeMs: number
}

const pruneEveryMs = 60_000

/** The requests at all proxies: the newest load of each node, and totals. It has no timer. */
export class RequestFigures {
  private readonly reports = new Map<string, { receivedMs: number; batchId: string; loads: TaskLoad[] }>()
  private readonly services = new Map<string, ServiceTotals>()
  private readonly tasks = new Map<string, RequestCounts & { abandoned: number }>()
  private prunedMs = -Infinity

  constructor(private readonly deps: RequestFiguresDeps) {}

  /** Stores a node's report, without impossible numbers and what the store does not have. */
  accept(nodeId: string, { batchId, counts, loads }: ProxyReport): void {
    const view = this.deps.store.view()
    const nowMs = this.deps.clock.monotonicMs()
    const isRepeated = this.reports.get(nodeId)?.batchId === batchId
    const routes = new Map<string, Set<string>>()
    for (const entry of isRepeated ? [] : counts) {
      const service = view.get('service', entry.serviceId)
      if (!service || ![...entry.byStatusClass, entry.latencyMs, entry.abandoned ?? 0].every(isValidFigure)) continue
      const totals = this.markActive(service.id, nowMs)
      addCounts(totals.all, entry)
      this.deps.recorder?.addRequests(nodeId, service.id, entry)
      if (getOrCreate(routes, service.id, () => new Set(routeAddressesOf(service))).has(entry.route)) {
        addCounts(getOrCreate(totals.byRoute, entry.route, noCounts), entry)
        if (expectsErrors(view, service)) totals.outcomes.clear()
        else getOrCreate(totals.outcomes, entry.route, () => new RouteOutcome()).add(entry, nowMs)
      }
      if (view.get('task', entry.taskId)?.serviceId !== service.id) continue
      const ofTask = getOrCreate(this.tasks, entry.taskId, () => ({ ...noCounts(), abandoned: 0 }))
      addCounts(ofTask, attemptCounts(entry))
      ofTask.abandoned += entry.abandoned ?? 0
    }
    const valid = loads.filter(
      ({ serviceId, open, perSecond, failedPerSecond, latencyMsPerSecond }) =>
        view.get('service', serviceId) && [open, perSecond, failedPerSecond, latencyMsPerSecond].every(isValidFigure),
    )
    for (const { serviceId } of valid) this.markActive(serviceId, nowMs)
    this.reports.set(nodeId, { receivedMs: nowMs, batchId, loads: valid })
    if (nowMs - this.prunedMs >= pruneEveryMs) this.prune(nowMs)
  }

  /** Call it once for a pass over many services. */
  read(): RequestsView {
    const { store, clock, oldestFreshMs } = this.deps
    const oldestMs = oldestFreshMs()
    const serviceLoads = new Map<string, RequestLoad>()
    const taskLoads = new Map<string, RequestLoad>()
    const missingNodes: Node[] = []
    let hasReports = false
    for (const node of store.view().list('node')) {
      if (node.status.state === NodeState.down) continue
      const report = this.reports.get(node.id)
      if (!report || report.receivedMs < oldestMs) {
        if (node.description) missingNodes.push(node)
        continue
      }
      hasReports = true
      for (const load of report.loads) {
        addLoad(getOrCreate(serviceLoads, load.serviceId, noLoad), load)
        addLoad(getOrCreate(taskLoads, load.taskId, noLoad), load)
      }
    }
    return {
      missingNodes,
      hasReports,
      ofService: (id) => combine(serviceLoads.get(id), this.services.get(id)?.all),
      ofTask: (id) => {
        const counts = this.tasks.get(id)
        return { ...combine(taskLoads.get(id), counts), abandonedTotal: counts?.abandoned ?? 0 }
      },
      idleMs: (id) => {
        const totals = this.services.get(id)
        return totals && clock.monotonicMs() - totals.activeMs
      },
    }
  }

  /** The totals of each route that the store has. */
  *listRoutes(): Generator<{ service: Service; route: string; counts: RequestCounts }> {
    for (const service of this.deps.store.view().servicesWithRoute('any', '')) {
      const byRoute = this.services.get(service.id)?.byRoute
      for (const route of routeAddressesOf(service)) yield { service, route, counts: byRoute?.get(route) ?? noCounts() }
    }
  }

  /** The services with a route that fails nearly all its requests. */
  *listFailingServiceIds(): Generator<string> {
    const nowMs = this.deps.clock.monotonicMs()
    for (const [id, { outcomes }] of this.services)
      if ([...outcomes.values()].some((outcome) => outcome.judge(nowMs) === 'failing')) yield id
  }

  judgeRoute(serviceId: string, route: string): ReturnType<RouteOutcome['judge']> {
    return this.services.get(serviceId)?.outcomes.get(route)?.judge(this.deps.clock.monotonicMs())
  }

  private markActive(serviceId: string, nowMs: number): ServiceTotals {
    const totals = getOrCreate(this.services, serviceId, () => ({
      all: noCounts(),
      byRoute: new Map(),
      outcomes: new Map(),
      activeMs: nowMs,
    }))
    totals.activeMs = nowMs
    return totals
  }

  private prune(nowMs: number): void {
    const view = this.deps.store.view()
    this.prunedMs = nowMs
    for (const id of this.reports.keys()) if (!view.get('node', id)) this.reports.delete(id)
    for (const id of this.tasks.keys()) if (!view.get('task', id)) this.tasks.delete(id)
    for (const [id, { byRoute, outcomes }] of this.services) {
      const service = view.get('service', id)
      if (!service) this.services.delete(id)
      const routes = new Set(service && routeAddressesOf(service))
      for (const map of [byRoute, outcomes]) for (const route of map.keys()) if (!routes.has(route)) map.delete(route)
    }
  }
}

const routeAddressesOf = ({ spec }: Service): string[] => httpRoutesOf(spec.labels).map(routeAddress)

const isValidFigure = (value: number): boolean => value >= 0 && value <= Number.MAX_SAFE_INTEGER

function combine(load = noLoad(), counts = noCounts()): Requests {
  return { ...load, total: requestsOf(counts), failedTotal: failuresOf(counts), latencyMsTotal: counts.latencyMs }
}
