import { encodeAppliedChanges, encodeChangePlan, refusedChanges } from '#model/stacks/change-plan.js'
import { checkServiceCount } from '#model/stacks/stack.js'
import { checkDeploymentRelease } from '../release-gate.js'
import type { Handler, Route } from '../route.js'
import { completeRequest, sentChanges, type RequestDeps } from './request.js'

/**
 * Not in Docker's API. Both routes take the specs of objects to create or update, and the names of services to remove.
 * `plan` says what would happen and changes nothing. `apply` makes all changes or none.
 */
export function changeRoutes(deps: RequestDeps): Route[] {
  const plan: Handler = async (exchange) => {
    const control = deps.swarm.control()
    const sent = await exchange.readJson(sentChanges)
    checkDeploymentRelease(deps.swarm, exchange, sent)
    checkServiceCount(sent.services.length)
    const { request, errors, withWarnings } = await completeRequest(deps, sent, exchange, { isPlan: true })
    const made = await control.plan(request, exchange.actor)
    const changes = made.changes.map(withWarnings)
    exchange.json(200, encodeChangePlan({ ...made, changes, errors: [...errors, ...made.errors] }))
  }

  const apply: Handler = async (exchange) => {
    const { query } = exchange
    // An empty id, as from an unset variable, is no plan's id.
    const planId = query.has('plan') ? (query.text('plan') ?? '') : undefined
    const control = deps.swarm.control()
    const sent = await exchange.readJson(sentChanges)
    checkDeploymentRelease(deps.swarm, exchange, sent)
    checkServiceCount(sent.services.length)
    const { request, errors, withWarnings } = await completeRequest(deps, sent, exchange)
    if (errors.length > 0) throw refusedChanges(errors)
    const result = await control.apply(request, planId, exchange.actor)
    if (result.errors.length > 0) throw refusedChanges(result.errors)
    exchange.json(200, encodeAppliedChanges({ ...result, changes: result.changes.map(withWarnings) }))
  }

  return [
    { method: 'POST', path: '/skep/v1/plan', handle: plan },
    { method: 'POST', path: '/skep/v1/apply', handle: apply },
  ]
}
