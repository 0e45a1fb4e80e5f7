import { onAbort } from '#base/abort.js'
import { invalid } from '#base/errors.js'
import { migrationSilenceMaxMs, migrationStep } from '#model/hosts/migration.js'
import type { ApiDeps } from '../backends.js'
import { serveConnection } from '../remote/handlers.js'
import type { Handler, Route } from '../route.js'

/** Not in Docker's API: the session that `skep migrate` has with each node. It lasts as long as its connection. */
export function migrationRoutes({ migration, clock }: Pick<ApiDeps, 'migration' | 'clock'>): Route[] {
  const open: Handler = async (exchange) => {
    const { query, signal } = exchange
    const socket = query.text('socket') ?? ''
    if (!socket.startsWith('/')) throw invalid("the query parameter socket must be the full path of Docker's socket")
    await using _session = migration.open({ id: exchange.param('id'), socket, isExclusive: query.flag('exclusive') })
    const connection = await exchange.hijack('application/octet-stream')
    let resolve = (): void => undefined
    const ended = new Promise<void>((given) => (resolve = given))
    let silence = clock.setTimer(migrationSilenceMaxMs, resolve)
    const onHeartbeat = (): void => {
      silence.cancel()
      silence = clock.setTimer(migrationSilenceMaxMs, resolve)
    }
    using _aborted = onAbort(signal, resolve)
    for (const event of ['end', 'close', 'error']) connection.input.on(event, () => resolve())
    connection.input.on('data', onHeartbeat).resume()
    await ended
    connection.input.off('data', onHeartbeat)
    silence.cancel()
    connection.end()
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
