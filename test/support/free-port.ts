import { randomInt } from 'node:crypto'
import { createServer, type ListenOptions, type Server } from 'node:net'
import { errnoOf } from '#base/errors.js'

/** Below the ports that a swarm publishes and those that the kernel picks for sockets. */
const [firstPort, endPort] = [10_000, 30_000]

/** A free TCP port of 127.0.0.1. No other test gets it while this process runs, even if nothing listens on it. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = randomInt(firstPort, endPort)
    // An abstract socket is a lock that the kernel releases when the process ends.
    const lock = await listenUnlessTaken({ path: `\0skep-test-port-${port}` })
    const probe = lock && (await listenUnlessTaken({ host: '127.0.0.1', port }))
    lock?.unref()
    if (probe) return new Promise((resolve) => probe.close(() => resolve(port)))
  }
}

function listenUnlessTaken(address: ListenOptions): Promise<Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer()
    server.once('error', (thrown) => (errnoOf(thrown) === 'EADDRINUSE' ? resolve(undefined) : reject(thrown)))
    server.listen(address, () => resolve(server))
  })
}
