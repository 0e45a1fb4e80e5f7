import { onAbort } from '#base/abort.js'
import type { Clock } from '#base/clock.js'
import { migrationSilenceMaxMs } from '#model/hosts/migration.js'
import type { Exchange } from '../exchange.js'

/** Takes the connection over, and resolves when the client closes it, or sends no more heartbeats. */
export async function holdSession(exchange: Exchange, clock: Clock): Promise<void> {
  const connection = await exchange.hijack('application/octet-stream')
  let resolve = (): void => undefined
  const ended = new Promise<void>((given) => (resolve = given))
  let silence = clock.setTimer(migrationSilenceMaxMs, resolve)
  const onHeartbeat = (): void => {
    silence.cancel()
    silence = clock.setTimer(migrationSilenceMaxMs, resolve)
  }
  using _aborted = onAbort(exchange.signal, resolve)
  for (const event of ['end', 'close', 'error']) connection.input.on(event, () => resolve())
  connection.input.on('data', onHeartbeat).resume()
  await ended
  connection.input.off('data', onHeartbeat)
  silence.cancel()
  connection.end()
}
