/** The classes of HTTP status codes. A request whose client left before the answer is in `4xx`. */
export const statusClasses = ['1xx', '2xx', '3xx', '4xx', '5xx'] as const

/** The class of failed requests, whether a task or the proxy made the answer. */
export const failedClass = statusClasses.indexOf('5xx')

/** Requests that have ended. */
export interface RequestCounts {
  /** A number for each of `statusClasses`. */
  byStatusClass: number[]
  /** The sum of the times until the answers began. */
  latencyMs: number
}

export interface RouteCounts extends RequestCounts {
  /** The name and path, as `routeAddress` writes them. */
  route: string
  serviceId: string
  /** Empty for the requests that reached no task. */
  taskId: string
  /** The attempts that the task did not accept or answer, and after which the request went on. They are in no class. */
  passedOn?: number
  /** The requests in `4xx` whose client left before the task answered. */
  abandoned?: number
}

/** The present traffic. The loads of several tasks or proxies add up. */
export interface RequestLoad {
  /** The requests that have begun and not ended, such as WebSockets, streams, and those that wait for a task. */
  open: number
  /** The requests that have ended, as the mean since the previous report. */
  perSecond: number
  failedPerSecond: number
  /** Divided by `perSecond`, it is the mean latency. */
  latencyMsPerSecond: number
}

export interface TaskLoad extends RequestLoad {
  serviceId: string
  /** Empty for the requests that reached no task. */
  taskId: string
}

/** The requests at one node's proxy. Routes and tasks without requests have no entry. */
export interface ProxyReport {
  /** The requests since the previous batch. A node sends a batch again, with its id, until a manager has answered. */
  counts: RouteCounts[]
  batchId: string
  loads: TaskLoad[]
}

/** The most counts, and the most loads, in a report. */
export const reportedRequestsMax = 5_000

export const noCounts = (): RequestCounts => ({ byStatusClass: statusClasses.map(() => 0), latencyMs: 0 })

export const noLoad = (): RequestLoad => ({ open: 0, perSecond: 0, failedPerSecond: 0, latencyMsPerSecond: 0 })

export const requestsOf = ({ byStatusClass }: RequestCounts): number => byStatusClass.reduce((sum, n) => sum + n, 0)

export const failuresOf = ({ byStatusClass }: RequestCounts): number => byStatusClass[failedClass] ?? 0

/** The counts for the task, for which each attempt without an answer is a failure. Those of a route say what clients got. */
export function attemptCounts({ byStatusClass, latencyMs, passedOn = 0 }: RouteCounts): RequestCounts {
  return {
    byStatusClass: statusClasses.map((_, at) => (byStatusClass[at] ?? 0) + (at === failedClass ? passedOn : 0)),
    latencyMs,
  }
}

export function addCounts(sum: RequestCounts, counts: RequestCounts): void {
  sum.byStatusClass = sum.byStatusClass.map((count, at) => count + (counts.byStatusClass[at] ?? 0))
  sum.latencyMs += counts.latencyMs
}

export function addLoad(sum: RequestLoad, load: RequestLoad): void {
  sum.open += load.open
  sum.perSecond += load.perSecond
  sum.failedPerSecond += load.failedPerSecond
  sum.latencyMsPerSecond += load.latencyMsPerSecond
}

/** The requests of a service or task, summed over the proxies that have reported. */
export interface RequestsJson {
  PerSecond: number
  FailedPerSecond: number
  /** The mean. Null without requests. */
  LatencySeconds: number | null
  Open: number
  /** Both count from the start of the manager that answers. */
  Total: number
  FailedTotal: number
}
