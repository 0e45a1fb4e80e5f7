import { invalid, notFound } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import type { Service } from '#model/service.js'
import { type StopRequest } from '#model/services/stop.js'
import { checkServiceCount } from '#model/stacks/stack.js'
import { stackOf } from './rules/members.js'
import { listGivenUp } from '../orchestrator/stopped.js'
import { checkMayDeploy } from '../specs/access/refusal.js'
import { checkServiceAccess } from '../specs/access/services.js'
import { startService, stopService } from '../specs/stops.js'
import type { Origin } from '../specs/write-spec.js'
import type { WriteTx } from '../store/store.js'

/** Stops or starts services of a stack, all or none. Those that are as asked already stay as they are. */
export function switchServices(tx: WriteTx, request: StopRequest, { actor, nowMs }: Origin): void {
  const { stack, services, action, graceSeconds } = request
  checkMayDeploy(tx, actor, stack)
  if (services.length === 0) throw invalid(`name the services of stack ${stack} to ${action}`)
  checkServiceCount(services.length)
  for (const name of services) {
    const service = tx.byName('service', name)
    if (!service || stackOf(service) !== stack) throw notFound(`stack ${stack} has no service ${name}`)
    if (action === 'stop' && !service.stop)
      stopService(tx, service, { sinceMs: nowMs, ...(graceSeconds !== undefined && { graceSeconds }) })
    else if (action === 'start') start(tx, service, actor)
  }
}

/** As with Compose, a program that has crashed and was not restarted starts again too. */
function start(tx: WriteTx, service: Service, actor: Actor): void {
  const givenUp = service.runs ? [] : listGivenUp(service, tx.tasksByService(service.id))
  if (!service.stop && givenUp.length === 0) return
  // A grant may have been revoked meanwhile.
  checkServiceAccess(tx, actor, service.spec, service)
  for (const task of givenUp) tx.update('task', { ...task, stop: {} })
  startService(tx, service)
}
