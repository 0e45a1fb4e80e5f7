import { lstatSync, rmSync } from 'node:fs'
import { get } from 'node:http'
import { delay, type Clock } from '#base/clock.js'
import { conflict, errnoOf } from '#base/errors.js'
import { noDaemonHeader } from './hold-sockets.js'

/** Longer than the holder of a stopped daemon's sockets waits for the next daemon, and then takes to answer or end. */
const answerTimeoutMs = 15_000
const retryMs = 50

/**
 * Removes the socket at a path if no daemon serves it. That it accepts connections proves nothing, because the holder
 * of a stopped daemon with another exec root may have it open. Throws `conflict` for a served socket or another file.
 */
export async function removeStaleSocket(path: string, clock: Clock): Promise<void> {
  const found = lstatSync(path, { throwIfNoEntry: false })
  if (!found) return
  if (!found.isSocket()) throw conflict(`cannot listen on unix://${path}: a file that is not a socket is there`)
  const untilMs = clock.monotonicMs() + answerTimeoutMs
  let outcome = await ping(path)
  while (outcome === 'reset' && clock.monotonicMs() < untilMs) {
    await delay(clock, retryMs)
    outcome = await ping(path)
  }
  if (outcome !== 'stale') throw conflict(`cannot listen on unix://${path}: another daemon serves it`)
  rmSync(path, { force: true })
}

/** A holder that ends resets the connections that waited. A daemon that does not answer may be starting. */
function ping(socketPath: string): Promise<'served' | 'stale' | 'reset'> {
  return new Promise((resolve) => {
    const request = get({ socketPath, path: '/_ping', agent: false, timeout: answerTimeoutMs })
    const end = (outcome: 'served' | 'stale' | 'reset'): void => {
      resolve(outcome)
      request.destroy()
    }
    request.once('response', ({ headers }) => end(noDaemonHeader in headers ? 'stale' : 'served'))
    request.once('timeout', () => end('served'))
    request.on('error', (thrown) => {
      const code = errnoOf(thrown)
      if (code === 'ECONNREFUSED' || code === 'ENOENT') end('stale')
      else end(code === 'ECONNRESET' || code === 'EPIPE' ? 'reset' : 'served')
    })
  })
}
