import { connect } from 'node:net'
import { withTimeout, type Clock } from '#base/clock.js'
import { errnoOf, unavailable } from '#base/errors.js'
import type { ClientNetwork } from './context.js'

const lookUpMaxMs = 2_000
/** Enough for one lost packet, which TCP repeats after a second. */
const connectMaxMs = 3_000

/** The name servers and routes of this computer. */
export function systemNetwork(clock: Clock): ClientNetwork {
  return {
    async lookUp(name) {
      // Few commands need it, and all would pay for loading it.
      const { resolveHostName } = await import('#sys/host-lookup.js')
      return withTimeout(clock, lookUpMaxMs, resolveHostName(name), () => unavailable('no answer')).catch(() => [])
    },
    tryPort: (host, port) =>
      new Promise((resolve) => {
        const socket = connect({ host, port })
        const end = (result: Awaited<ReturnType<ClientNetwork['tryPort']>>): void => {
          timer.cancel()
          socket.destroy()
          resolve(result)
        }
        const timer = clock.setTimer(connectMaxMs, () => end('silent'))
        socket.once('connect', () => end('open'))
        socket.on('error', (thrown) => end(errnoOf(thrown) === 'ECONNREFUSED' ? 'refused' : 'unreachable'))
      }),
  }
}
