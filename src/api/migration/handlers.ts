import { invalid } from '#base/errors.js'
import { migrationStep } from '#model/hosts/migration.js'
import type { ApiDeps } from '../backends.js'
import { serveConnection } from '../remote/handlers.js'
import type { Handler, Route } from '../route.js'
import { holdSession } from './session.js'

/** Not in Docker's API: the session that `skep migrate` has with each node. It lasts as long as its connection. */
export function migrationRoutes({ migration, clock }: Pick<ApiDeps, 'migration' | 'clock'>): Route[] {
  const open: Handler = async (exchange) => {
    const { query } = exchange
    const socket = query.text('socket') ?? ''
    if (!socket.startsWith('/')) throw invalid("the query parameter socket must be the full path of Docker's socket")
    await using _session = migration.open({ id: exchange.param('id'), socket, isExclusive: query.flag('exclusive') })
    await holdSession(exchange, clock)
  }

  const connect: Handler = async (exchange) =>
    serveConnection(exchange, await migration.connectDocker(exchange.param('id')), 'raw')

  const step: Handler = async (exchange) =>
    exchange.json(200, await migration.runStep(exchange.param('id'), await exchange.readJson(migrationStep)))

  return [
    { method: 'POST', path: '/skep/v1/migrations/:id/open', handle: open, takesConnection: true },
    { method: 'POST', path: '/skep/v1/migrations/:id/connect', handle: connect, takesConnection: true },
    { method: 'POST', path: '/skep/v1/migrations/:id/step', handle: step },
  ]
}
