import type { HttpLogPage, HttpLogQuery } from '#model/http/http-log.js'
import type {
  HttpProxyProblem,
  HttpRoot,
  HttpRouteStatus,
  HttpRouteWithoutTasks,
  HttpTrace,
} from '#model/http/http-status.js'
import type { Client } from './client.js'

/** Not in Docker's API: the HTTP routes of the swarm. Needs a manager. */
export class HttpRoutesClient {
  constructor(private readonly client: Client) {}

  list(): Promise<HttpRouteStatus[]> {
    return this.client.json('GET', '/skep/v1/http/routes')
  }

  /** Needs no leader. */
  listWithoutTasks(): Promise<HttpRouteWithoutTasks[]> {
    return this.client.json('GET', '/skep/v1/http/routes', { query: { tasks: false } })
  }

  /** With `ports`, the nodes are asked who has the proxy's ports, in case they have yet to report it. */
  listProxyProblems(query: { ports?: true } = {}): Promise<HttpProxyProblem[]> {
    return this.client.json('GET', '/skep/v1/http/proxy-problems', { query })
  }

  /** The root of the swarm's authority for private names. */
  readRoot(): Promise<HttpRoot> {
    return this.client.json('GET', '/skep/v1/http/ca')
  }

  /** A page of the access log of the daemon's own node, which need not be a manager. A manager also reads that of `node`. */
  readLog(
    { serviceId, sinceMs, untilMs, ...others }: HttpLogQuery & { node?: string },
    signal?: AbortSignal,
  ): Promise<HttpLogPage> {
    const [since, until] = [sinceMs, untilMs].map((ms) => (ms === undefined ? undefined : (ms / 1000).toFixed(3)))
    const query = { ...others, service: serviceId, since, until }
    return this.client.json('GET', '/skep/v1/http/logs', { query, ...(signal && { signal }) })
  }

  trace(url: string): Promise<HttpTrace> {
    return this.client.json('GET', '/skep/v1/http/trace', { query: { url } })
  }
}
