import { complete, text } from '#model/schema/json-check.js'
import { checkStackName } from '#model/stacks/stack.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import type { Route } from '../route.js'

const holdBody = complete<{ Reason: string }>({ Reason: text })

/** Not in Docker's API: stops the deployments of a stack, and lets them go on. */
export function holdRoutes({ swarm }: Pick<ApiDeps, 'swarm'>): Route[] {
  const setHold = async (exchange: Exchange, reason: string | undefined): Promise<void> => {
    const stack = exchange.param('name')
    checkStackName(stack)
    await swarm.control().holdStack(stack, reason, exchange.actor)
    exchange.empty(204)
  }
  const path = '/skep/v1/stacks/:name/hold'
  return [
    { method: 'PUT', path, handle: async (exchange) => setHold(exchange, (await exchange.readJson(holdBody)).Reason) },
    { method: 'DELETE', path, handle: (exchange) => setHold(exchange, undefined) },
  ]
}
