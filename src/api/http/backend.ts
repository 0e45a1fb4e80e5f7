import type { HttpLogPage, HttpLogQuery } from '#model/http/http-log.js'
import type {
  HttpProxyProblem,
  HttpRoot,
  HttpRouteStatus,
  HttpRouteWithoutTasks,
  HttpTrace,
} from '#model/http/http-status.js'

/** The HTTP routes of the swarm. Each method but `readLog` throws as `SwarmBackend.control` if this node is no manager. */
export interface HttpBackend {
  listRoutes(): Promise<HttpRouteStatus[]>
  /** Needs no leader. */
  listRoutesWithoutTasks(): HttpRouteWithoutTasks[]
  listProxyProblems(): HttpProxyProblem[]
  /** Also asks the nodes who has the proxy's ports, which they report only some time after the first route. */
  foreseeProxyProblems(): Promise<HttpProxyProblem[]>
  /** The root of the swarm's authority. Throws `notFound` if the swarm never had a route. */
  readRoot(signal: AbortSignal): Promise<HttpRoot>
  /** The access log of this node's proxy. */
  readLog(query: HttpLogQuery): Promise<HttpLogPage>
  /** Takes a URL, or a name with an optional path. */
  trace(url: string, signal: AbortSignal): Promise<HttpTrace>
}
