import { checkStackName } from '#model/stacks/stack.js'
import { takeoverRequest, type TakeoverEnd, type TakeoverRequest } from '#model/stacks/takeover.js'
import type { ApiDeps } from '../backends.js'
import { holdSession } from '../migration/session.js'
import type { Handler, Route } from '../route.js'

export interface TakeoversBackend {
  /** Records how the project is now. Disposing puts it back, unless the takeover has ended. */
  open(name: string, request: TakeoverRequest): Promise<Disposable>
  /** Keeps the stack and removes the project's containers, or the other way round. */
  end(name: string, keepsStack: boolean): Promise<TakeoverEnd>
}

/** Not in Docker's API: the session in which `skep stack deploy` replaces a project. */
export function takeoverRoutes({ takeovers, clock }: Pick<ApiDeps, 'takeovers' | 'clock'>): Route[] {
  const open: Handler = async (exchange) => {
    const name = exchange.param('name')
    checkStackName(name)
    using _session = await takeovers.open(name, await exchange.readJson(takeoverRequest))
    await holdSession(exchange, clock)
  }

  const end: Handler = async (exchange) =>
    exchange.json(200, await takeovers.end(exchange.param('name'), exchange.query.flag('keep')))

  return [
    { method: 'POST', path: '/skep/v1/takeovers/:name/open', handle: open, takesConnection: true },
    { method: 'POST', path: '/skep/v1/takeovers/:name/end', handle: end },
  ]
}
