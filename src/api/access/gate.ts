import type { Duplex } from 'node:stream'
import { StatusError } from '#base/errors.js'
import { RecentMap } from '#base/recent-map.js'
import { userNameOf, type Actor } from '#model/access/actor.js'
import type { BuildLimits } from '#model/engine-api/build.js'
import { requireRole } from '#model/access/refusals.js'
import { commandOf } from '../audit/actions.js'
import { actorOn, authenticate, rightsOn } from '../connection-user.js'
import type { Exchange } from '../exchange.js'
import type { Route } from '../route.js'
import type { AccessBackend } from './backend.js'
import { buildKitAccess, buildKitCommandOf } from './buildkit-access.js'
import { checks, type CheckDeps } from './checks.js'
import { routeAccess, type Access } from './route-access.js'
import { Scope, type UserExecs } from './scope.js'

/** The most execs of users to remember. Beyond that, the oldest is forgotten. */
const execsMax = 10_000
const adminsOnly: Access = { role: 'admin' }

/** Wraps each route, so that it refuses what `routeAccess` does not allow. */
export function withAccessChecks(routes: readonly Route[], deps: CheckDeps): Route[] {
  const execs: UserExecs = new RecentMap(execsMax)
  return routes.map((route) => {
    const name = `${route.method} ${route.path}`
    const { role, check } = routeAccess[name] ?? adminsOnly
    if (role === 'anyone') return route
    const handle = async (exchange: Exchange): Promise<void> => {
      const { rights } = exchange
      if (rights.role !== 'admin') {
        const user = nameOf(exchange.actor)
        if (rights.role === 'deployer' && isPullOfBuilder(name, exchange)) deps.access.buildLimitsOf(exchange.actor)
        requireRole(user, rights.role, role, commandOf(route))
        const scope = new Scope(user, rights, deps.access, execs)
        exchange.scope = scope
        if (check) await checks[check]({ ...deps, exchange, scope })
      }
      await route.handle(exchange)
    }
    // The server answers with `atOnce` without calling the handler.
    const { atOnce, ...rest } = route
    return { ...rest, handle, ...(atOnce && role === 'viewer' && !check && { atOnce }) }
  })
}

/** When a build is refused, buildx tries to run a builder of its own. The user needs the first refusal, with its grant. */
function isPullOfBuilder(route: string, exchange: Exchange): boolean {
  return route === 'POST /images/create' && /(^|\/)moby\/buildkit(:|$)/.test(exchange.query.text('fromImage') ?? '')
}

/** Checks one call of BuildKit's API. Returns undefined for an admin. */
export async function admitBuildKitCall(
  access: Pick<AccessBackend, 'buildLimitsOf'>,
  connection: Duplex,
  method: string,
): Promise<{ name: string; buildLimits: BuildLimits | undefined } | undefined> {
  await authenticate(connection)
  const { role } = rightsOn(connection)
  if (role === 'admin') return undefined
  const actor = actorOn(connection)
  requireRole(nameOf(actor), role, buildKitAccess[method] ?? 'admin', buildKitCommandOf(method))
  return { name: nameOf(actor), buildLimits: access.buildLimitsOf(actor) }
}

function nameOf(actor: Actor): string {
  const name = userNameOf(actor)
  if (name === undefined) throw new StatusError('unauthorized', 'the connection belongs to no user')
  return name
}
