import { invalid } from '#base/errors.js'
import {
  encodeRestore,
  encodeRestorePlan,
  type RestoreRequest,
  type RestoreRequestJson,
} from '#model/backups/restore-requests.js'
import { count, shape, text } from '#model/schema/json-check.js'
import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import type { Handler, Route } from '../route.js'
import { readSentPlace } from './sent-place.js'

const requestBody = shape<RestoreRequestJson>({ From: text, At: text, Moment: text, RollbackTo: count, PlanID: text })
const rollbackBody = shape<Pick<RestoreRequestJson, 'RollbackTo' | 'PlanID'>>({ RollbackTo: count, PlanID: text })

type Reader = (exchange: Exchange) => Promise<RestoreRequest>

const readRequest: Reader = async (exchange) => {
  const stack = exchange.param('name')
  const { From, At = '', Moment: id, RollbackTo: revision, PlanID: planId = '' } = await exchange.readJson(requestBody)
  const place = readSentPlace(exchange)
  const request = { stack, original: From || stack, at: At, ...(place && { place }) }
  if ([At, id, revision !== undefined].filter(Boolean).length > 1)
    throw invalid('give only one of At, Moment and RollbackTo')
  const moment = id || (planId && At)
  if (revision === undefined) return { ...request, ...(moment && { moment: { id: moment, planId } }) }
  if (place) throw invalid('RollbackTo does not go with a recovery file')
  return { ...request, rollback: { revision, planId } }
}

const readRollback: Reader = async (exchange) => {
  const stack = exchange.param('name')
  const { RollbackTo: revision = 0, PlanID: planId = '' } = await exchange.readJson(rollbackBody)
  return { stack, original: stack, at: '', rollback: { revision, planId } }
}

/** The path names the stack that gets the moment. The leader checks the caller's right to the original. */
export function restoreRoutes({ swarm }: Pick<ApiDeps, 'swarm'>): Route[] {
  const plan =
    (read: Reader): Handler =>
    async (exchange) => {
      exchange.json(200, encodeRestorePlan(await swarm.control().planRestore(await read(exchange), exchange.actor)))
    }
  const start =
    (read: Reader): Handler =>
    async (exchange) => {
      exchange.json(200, encodeRestore(await swarm.control().restoreStack(await read(exchange), exchange.actor)))
    }
  return [
    { method: 'POST', path: '/skep/v1/stacks/:name/restore/plan', handle: plan(readRequest) },
    { method: 'POST', path: '/skep/v1/stacks/:name/restore', handle: start(readRequest) },
    { method: 'POST', path: '/skep/v1/stacks/:name/data-rollback/plan', handle: plan(readRollback) },
    { method: 'POST', path: '/skep/v1/stacks/:name/data-rollback', handle: start(readRollback) },
    {
      method: 'GET',
      path: '/skep/v1/stacks/:name/restore',
      async handle(exchange) {
        exchange.json(200, encodeRestore(await swarm.control().getRestore(exchange.param('name'), exchange.actor)))
      },
    },
    {
      method: 'DELETE',
      path: '/skep/v1/stacks/:name/restore',
      async handle(exchange) {
        await swarm.control().cancelRestore(exchange.param('name'), exchange.actor)
        exchange.json(200, {})
      },
    },
  ]
}
