import { invalid } from '#base/errors.js'
import type { HttpLogPage } from '#model/http/http-log.js'
import { filterHttpLog, filterProxyProblems, filterRoutes } from '../access/filters/http.js'
import type { ApiDeps } from '../backends.js'
import { forward, type WholeAnswer } from '../remote/forward.js'
import type { Handler, Route } from '../route.js'

/** The ids have to fit into a URL. With fewer of them, the tail of the log only gets longer. */
const countedMax = 1_000

/** Not in Docker's API: the state of HTTP routes, their certificates and the nodes' proxies. */
export function httpRoutes({ http, remote }: Pick<ApiDeps, 'http' | 'remote'>): Route[] {
  const list: Handler = async (exchange) => {
    const routes = exchange.query.flag('tasks', true) ? await http.listRoutes() : http.listRoutesWithoutTasks()
    exchange.json(200, exchange.filter(routes, filterRoutes))
  }
  const problems: Handler = async (exchange) => {
    const found = exchange.query.flag('ports', false) ? await http.foreseeProxyProblems() : http.listProxyProblems()
    exchange.json(200, exchange.filter(found, filterProxyProblems))
  }
  const root: Handler = async (exchange) => exchange.json(200, await http.readRoot(exchange.signal))
  const trace: Handler = async (exchange) => {
    const url = exchange.query.text('url')
    if (!url) throw invalid('the query parameter url is missing: name the URL to trace')
    exchange.json(200, await http.trace(url, exchange.signal))
  }
  const logs: Handler = async (exchange) => {
    const { query, scope } = exchange
    if (scope && !scope.seesAllStacks && query.has('tail') && !query.has('from')) {
      const ids = new Set(filterRoutes(scope, http.listRoutesWithoutTasks()).map(({ ServiceID }) => ServiceID))
      query.replace('counted', [[...ids].slice(0, countedMax).join() || 'none'])
    }
    const node = exchange.isFromManager ? undefined : query.text('node')
    if (node !== undefined) {
      const amend = ({ status, text }: WholeAnswer): string =>
        status === 200 ? `${JSON.stringify(exchange.filter(JSON.parse(text) as HttpLogPage, filterHttpLog))}\n` : text
      return forward(exchange, await remote.connectNode(node, exchange.user), { path: '/skep/v1/http/logs', amend })
    }
    const [from, tail] = ['from', 'tail'].map((name) => {
      const value = query.wholeNumber(name)
      if (value !== undefined && value < 0) throw invalid(`the query parameter ${name} must not be negative`)
      return value
    })
    const range = {
      from,
      tail,
      counted: query.text('counted'),
      sinceMs: query.timeMs('since'),
      untilMs: query.timeMs('until'),
    }
    const page = await http.readLog({ ...range, serviceId: query.text('service'), name: query.text('name') })
    exchange.json(200, exchange.filter(page, filterHttpLog))
  }
  return [
    { method: 'GET', path: '/skep/v1/http/routes', handle: list },
    { method: 'GET', path: '/skep/v1/http/proxy-problems', handle: problems },
    { method: 'GET', path: '/skep/v1/http/logs', handle: logs },
    { method: 'GET', path: '/skep/v1/http/ca', handle: root },
    { method: 'GET', path: '/skep/v1/http/trace', handle: trace },
  ]
}
