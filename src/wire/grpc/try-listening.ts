import { once } from 'node:events'
import { createServer } from 'node:net'
import { errnoOf } from '#base/errors.js'

/**
 * The system's error code if nothing can listen at `host:port` now, or else undefined. grpc-js reports that code only as
 * text, and answers every later attempt with the first one's failure.
 */
export async function tryListening(address: string): Promise<string | undefined> {
  const colon = address.lastIndexOf(':')
  const host = address.slice(0, colon).replace(/^\[(.*)\]$/, '$1')
  const server = createServer((socket) => socket.destroy())
  try {
    await once(server.listen({ host, port: Number(address.slice(colon + 1)) }), 'listening')
    return undefined
  } catch (thrown) {
    return errnoOf(thrown) ?? 'unknown'
  } finally {
    await new Promise((resolve) => server.close(resolve))
  }
}
