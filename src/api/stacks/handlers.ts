import { invalid } from '#base/errors.js'
import { encodeRevisionDetails, encodeStack } from '#model/stacks/stack-history.js'
import { encodeInputs } from '#model/stacks/stack-inputs.js'
import { encodeStackVerdict } from '#model/stacks/proof.js'
import { filterHistory, filterRevision, filterStack, filterStacks } from '../access/filters/services.js'
import type { ApiDeps } from '../backends.js'
import type { Handler, Route } from '../route.js'
import { grantRoutes } from './grant-handlers.js'
import { holdRoutes } from './hold-handlers.js'
import { maintenanceRoutes } from './maintenance-handlers.js'
import { protectionRoutes } from './protection-handlers.js'
import { shippingRoutes } from './shipping-handlers.js'
import { sourceRoutes } from './source-handlers.js'
import { purgeRoute, volumeRemovalRoute } from './volume-removal.js'
import { stopRoutes } from './stop-handlers.js'

/** Not in Docker's API, where a stack is only a label. A rollback is a request for `plan` and `apply`. */
export function stackRoutes(deps: Pick<ApiDeps, 'swarm' | 'access' | 'clock' | 'images' | 'serviceImages'>): Route[] {
  const { swarm, access, clock } = deps
  const list: Handler = async (exchange) => {
    const stacks = await swarm.control().listStacks()
    exchange.json(200, exchange.filter(stacks.map(encodeStack), filterStacks))
  }

  const inspect: Handler = async (exchange) => {
    const stack = await swarm.control().getStack(exchange.param('name'))
    exchange.json(200, exchange.filter(encodeStack(stack), filterStack))
  }

  const inputs: Handler = async (exchange) => {
    const stack = await swarm.control().getStack(exchange.param('name'))
    exchange.json(200, { ...(stack.inputs && { Inputs: encodeInputs(stack.inputs) }) })
  }

  const revision: Handler = async (exchange) => {
    const number = exchange.param('number')
    if (!/^\d{1,9}$/.test(number)) throw invalid(`invalid revision ${JSON.stringify(number)}: give its number`)
    const details = await swarm.control().getRevision(exchange.param('name'), Number(number))
    exchange.json(200, exchange.filter(encodeRevisionDetails(details), filterRevision))
  }

  const verdict: Handler = async (exchange) => {
    const isPatient = exchange.query.flag('wait', false)
    const judged = await swarm.control().judgeStack(exchange.param('name'), isPatient, exchange.signal)
    exchange.json(200, exchange.filter(encodeStackVerdict(judged), filterRevision))
  }

  const operations: Handler = async (exchange) => {
    exchange.json(200, exchange.filter(await access.listStackOperations(exchange.actor), filterHistory))
  }

  return [
    { method: 'GET', path: '/skep/v1/operations', handle: operations },
    { method: 'GET', path: '/skep/v1/stacks', handle: list },
    { method: 'GET', path: '/skep/v1/stacks/:name', handle: inspect },
    { method: 'GET', path: '/skep/v1/stacks/:name/inputs', handle: inputs },
    { method: 'GET', path: '/skep/v1/stacks/:name/revisions/:number', handle: revision },
    { method: 'GET', path: '/skep/v1/stacks/:name/verdict', handle: verdict },
    ...sourceRoutes({ swarm, clock }),
    volumeRemovalRoute({ swarm, access, clock }),
    purgeRoute({ swarm, clock }),
    ...grantRoutes({ swarm, access }),
    ...holdRoutes({ swarm }),
    ...stopRoutes({ swarm }),
    ...shippingRoutes(deps),
    ...maintenanceRoutes({ swarm, clock }),
    ...protectionRoutes({ swarm, access }),
  ]
}
