import { conflict } from '#base/errors.js'
import { clientNameHeader } from '#model/access/actor.js'
import { changesStack, checkCommandRelease, commandAgent, releaseHeader } from '#model/command-release.js'
import { currentRelease } from '#model/release.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import type { Exchange } from './exchange.js'
import type { Route } from './route.js'
import type { SwarmBackend } from './swarm/backend.js'

type Swarm = Pick<SwarmBackend, 'explainOlderManagers'>
type Sender = Pick<Exchange, 'headers'>

/** Wraps the routes that change a stack or its data. Those of deployments call `checkDeploymentRelease` themselves. */
export function withReleaseGate(routes: readonly Route[], swarm: Swarm): Route[] {
  return routes.map((route) => {
    if (!changesStack(route.method, route.path)) return route
    const handle: Route['handle'] = (exchange) => {
      checkRelease(swarm, exchange, exchange.headers['user-agent'] === commandAgent)
      return route.handle(exchange)
    }
    return { ...route, handle }
  })
}

/** The check for the plan or the application of changes, which concern a stack only if they name one. */
export function checkDeploymentRelease(
  swarm: Swarm,
  sender: Sender,
  { stack, file, defaults }: Pick<ChangeRequest, 'stack' | 'file' | 'defaults'>,
): void {
  if (stack === undefined) return
  // Programs keep working with the client library that they were built with, and that may have the command's agent. It
  // reads no file, and names no user.
  const isFromCommand = sender.headers[clientNameHeader] !== undefined || file !== undefined || defaults === true
  checkRelease(swarm, sender, sender.headers['user-agent'] === commandAgent && isFromCommand)
}

function checkRelease(swarm: Swarm, { headers }: Sender, isCommand: boolean): void {
  if (isCommand) checkCommandRelease(headers[releaseHeader]?.toString(), currentRelease)
  // Any of them may lead, and would understand the request in its own way.
  const reason = swarm.explainOlderManagers()
  if (reason !== undefined) throw conflict(reason)
}
