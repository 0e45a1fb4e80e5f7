import { filterStatus } from '../access/filters/status.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import type { Handler, Route } from '../route.js'
import type { Selection } from './backend.js'

/** Selects the stacks and projects that the client may see. */
export function selectionOf({ scope }: Exchange): Selection {
  return {
    seesService: (id) => scope?.sees('service', id) ?? true,
    seesStack: (name) => scope?.seesStack(name) ?? true,
    seesProjects: !scope,
  }
}

/** Not in Docker's API. A client names no address: only the routes and ports of the services that it sees are asked. */
export function statusRoutes({ system }: Pick<ApiDeps, 'system'>): Route[] {
  const select = (exchange: Exchange): Selection => ({ ...selectionOf(exchange), stack: exchange.query.text('stack') })
  const sites: Handler = async (exchange) => {
    const { query, signal } = exchange
    if (!query.flag('follow')) return exchange.json(200, await system.checkSites(signal, select(exchange)))
    exchange.startStream('application/x-ndjson')
    for await (const line of system.followSites(signal, select(exchange)))
      await exchange.write(`${JSON.stringify(line)}\n`)
    exchange.end()
  }
  const status: Handler = async (exchange) => {
    const { query, signal } = exchange
    const options = { asksDoctor: query.flag('doctor', true), skipsSites: !query.flag('sites', true), signal }
    exchange.json(200, exchange.filter(await system.readStatus(select(exchange), options), filterStatus))
  }
  return [
    { method: 'GET', path: '/skep/v1/sites', handle: sites },
    { method: 'GET', path: '/skep/v1/status', handle: status },
  ]
}
