import { encodeDrill } from '#model/backups/backup-drill-json.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import type { Route } from '../route.js'

/** Starts the test of a stack's newest backup, and tells how it goes. */
export function drillRoutes({ swarm }: Pick<ApiDeps, 'swarm'>): Route[] {
  const request = async (exchange: Exchange): Promise<void> => {
    exchange.json(200, encodeDrill(await swarm.control().requestDrill(exchange.param('name'), exchange.actor)))
  }
  const inspect = async (exchange: Exchange): Promise<void> => {
    const drill = encodeDrill(await swarm.control().getDrill(exchange.param('name')))
    exchange.json(200, drill)
  }
  const path = '/skep/v1/stacks/:name/backup-test'
  return [
    { method: 'POST', path, handle: request },
    { method: 'GET', path, handle: inspect },
  ]
}
