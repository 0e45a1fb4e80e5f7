import { createServer, type Server } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { isFileMounted } from '#engine/kernel/mount.js'
import { fileIdentity, firstSocket, readHolderRecord } from './holder-record.js'

/** Marks the holder's answers, so that a daemon that starts can tell it from one that runs. */
export const noDaemonHeader = 'skep-no-daemon'

const roundMs = 10_000
const message = 'skepd does not run on this host: start it, for example with "systemctl start skepd"'

/**
 * Runs in the holder of the API's sockets if no daemon follows the last one. It keeps the sockets for as long as
 * containers have one mounted, and answers that there is no daemon, so that clients do not wait. It also ends when a
 * daemon has another holder.
 */
export async function holdForNextDaemon(recordPath: string): Promise<void> {
  let servers: Server[] | undefined
  for (;;) {
    const record = await readHolderRecord(recordPath)
    if (record?.holder.pid !== process.pid) return
    const inPlace = record.sockets.filter(({ path, file }) => fileIdentity(path) === file)
    const mounted = await Promise.all(inPlace.map(({ path }) => isFileMounted(path)))
    // The files stay, because a daemon that starts now may have taken the sockets over. From now on, connections are
    // refused.
    if (!mounted.includes(true)) return
    servers ??= record.sockets.map((_, index) => refuse(firstSocket + index))
    await delay(roundMs)
  }
}

function refuse(fd: number): Server {
  const server = createServer({ requireHostHeader: false }, (_, response) => {
    response.writeHead(503, { 'Content-Type': 'application/json', Connection: 'close', [noDaemonHeader]: '1' })
    response.end(`${JSON.stringify({ message })}\n`)
  })
  return server.listen({ fd })
}
