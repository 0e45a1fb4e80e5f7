import { kindOf, messageOf } from '#base/errors.js'
import type { RefusalsJson } from '#model/access/grant.js'
import type { ApiDeps } from '../backends.js'
import type { Handler, Route } from '../route.js'

/** Not in Docker's API: what a deployer would be refused for lack of a grant, so that a client need not offer it. */
export function refusalRoutes({ access }: Pick<ApiDeps, 'access'>): Route[] {
  const ofService: Handler = async (exchange) => {
    const service = await access.find('service', exchange.param('id'))
    const [Update, Rollback] = [service.spec, service.previousSpec].map(
      (spec) => spec && findRefusal(() => access.checkMayWrite(exchange.actor, service, spec)),
    )
    exchange.json(200, { Update, Rollback } satisfies RefusalsJson)
  }

  const ofTask: Handler = async (exchange) => {
    const task = await access.find('task', exchange.param('id'))
    exchange.json(200, { Exec: findRefusal(() => access.checkMayEnter(exchange.actor, task)) } satisfies RefusalsJson)
  }

  return [
    { method: 'GET', path: '/skep/v1/services/:id/refusals', handle: ofService },
    { method: 'GET', path: '/skep/v1/tasks/:id/refusals', handle: ofTask },
  ]
}

function findRefusal(check: () => void): string | undefined {
  try {
    check()
    return undefined
  } catch (thrown) {
    if (kindOf(thrown) !== 'forbidden') throw thrown
    return messageOf(thrown)
  }
}
