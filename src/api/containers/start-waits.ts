import type { ApiDeps } from '../backends.js'
import type { Exchange } from '../exchange.js'
import type { Handler, Route } from '../route.js'

/** Users inspect a container to learn why its start hangs, and plugins may do so as a part of the start. */
const inspectWaitMaxMs = 2_000

/**
 * The routes, of which those that need a running container now wait for a start that is under way. A task names its
 * container before that runs, and clients use the id at once.
 */
export function withStartWaits(routes: readonly Route[], { containers }: Pick<ApiDeps, 'containers'>): Route[] {
  return routes.map((route) => {
    const [, verb] = route.path.split('/containers/:id/')
    if (verb === undefined) return route
    const handle: Handler = async (exchange) => {
      if (verb === 'json') await containers.waitForStart(exchange.param('id'), inspectWaitMaxMs)
      else if (needsStart(verb, exchange)) await containers.waitForStart(exchange.param('id'))
      await route.handle(exchange)
    }
    return { ...route, handle }
  })
}

/** `attach` and a wait for the next exit must be in place before the start, or they would miss something. */
function needsStart(verb: string, { query }: Exchange): boolean {
  if (verb === 'logs') return query.flag('follow')
  if (verb === 'wait') return (query.text('condition') ?? 'not-running') === 'not-running'
  return ['exec', 'top', 'stats', 'resize', 'connect', 'pause', 'kill', 'stop', 'restart'].includes(verb)
}
