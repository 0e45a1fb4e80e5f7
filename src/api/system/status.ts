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
  const sites: Handler = async (exchange) =>
    exchange.json(200, await system.checkSites(exchange.signal, select(exchange)))
  const status: Handler = async (exchange) => {
    const options = { asksDoctor: exchange.query.flag('doctor', true), signal: exchange.signal }
    exchange.json(200, exchange.filter(await system.readStatus(select(exchange), options), filterStatus))
  }
  return [
    { method: 'GET', path: '/skep/v1/sites', handle: sites },
    { method: 'GET', path: '/skep/v1/status', handle: status },
  ]
}
