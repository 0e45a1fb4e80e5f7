import { invalid } from '#base/errors.js'
import { count, listOf, shape, text } from '#model/schema/json-check.js'
import { waitForMaintenance } from '#model/stacks/maintenance-check.js'
import {
  checkMaintenanceRules,
  retryAfterDefaultSeconds,
  type MaintenanceRequestJson,
  type MaintenanceResultJson,
} from '#model/stacks/stack-maintenance.js'
import { checkStackName } from '#model/stacks/stack.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import type { Route } from '../route.js'

const requestBody = shape<MaintenanceRequestJson>({ Allow: listOf(text), RetryAfterSeconds: count, Page: text })

/** Not in Docker's API: puts the routes of a stack behind a page, and ends that. Both wait for the nodes' proxies. */
export function maintenanceRoutes({ swarm, clock }: Pick<ApiDeps, 'swarm' | 'clock'>): Route[] {
  const change = async (exchange: Exchange, isOn: boolean): Promise<void> => {
    const stack = exchange.param('name')
    checkStackName(stack)
    const { Allow = [], RetryAfterSeconds = retryAfterDefaultSeconds, Page } = await exchange.readJson(requestBody)
    // The message to the leader would cut a number that is too large.
    const rules = checkMaintenanceRules({ allowedSubnets: Allow, retryAfterSeconds: RetryAfterSeconds })
    const control = swarm.control()
    const request = { stack, ...(isOn && { rules }), ...(Page !== undefined && { page: decodePage(Page) }) }
    const state = await control.setMaintenance(request, exchange.actor)
    const nodes = await control.listNodes()
    const Missing = await waitForMaintenance({ askNode: control.askNode, clock }, nodes, state, exchange.signal)
    exchange.json(200, { Missing } satisfies MaintenanceResultJson)
  }
  return [
    { method: 'POST', path: '/skep/v1/stacks/:name/maintenance/on', handle: (exchange) => change(exchange, true) },
    { method: 'POST', path: '/skep/v1/stacks/:name/maintenance/off', handle: (exchange) => change(exchange, false) },
  ]
}

/** Node.js skips what is not base64, which would turn plain HTML into other bytes. */
function decodePage(base64: string): Uint8Array {
  const page = Buffer.from(base64, 'base64')
  if (page.toString('base64') !== base64) throw invalid('Page must be in base64')
  return page
}
