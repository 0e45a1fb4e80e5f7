import type { Duplex } from 'node:stream'
import { messageOf } from '#base/errors.js'
import { StdcopyDecoder, StdStream, stdcopyFrame } from '#base/stdcopy.js'
import type { Exchange, HijackedConnection } from '../exchange.js'

/**
 * Copies bytes both ways between a client and `remote`, at the pace of each reader, and passes on the end of each
 * direction. Resolves when the output has ended. If it `isFramed`, a failure is reported in a frame: Docker's client
 * would take a closed connection for the end of the output, and exit with 0.
 */
export async function joinStreams(
  exchange: Exchange,
  connection: HijackedConnection,
  remote: Duplex,
  isFramed = false,
): Promise<void> {
  let isOutputComplete = false
  const closeRemote = (): Duplex => (isOutputComplete ? remote.end() : remote.destroy())
  // It outlasts this function, because input may follow the end of the output.
  if (exchange.signal.aborted) closeRemote()
  else exchange.signal.addEventListener('abort', closeRemote, { once: true })
  remote.on('error', () => undefined)
  connection.input.on('error', () => undefined).pipe(remote)
  const frames = isFramed ? new StdcopyDecoder() : undefined
  try {
    for await (const chunk of remote.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      if (!frames) await connection.write(chunk)
      else for (const { stream, payload } of frames.decode(chunk)) await connection.write(stdcopyFrame(stream, payload))
    }
    isOutputComplete = true
  } catch (thrown) {
    connection.input.unpipe(remote)
    remote.destroy()
    if (!frames) return exchange.abortResponse()
    await connection.write(stdcopyFrame(StdStream.systemError, Buffer.from(messageOf(thrown)))).catch(() => undefined)
  }
  connection.end()
  if (!connection.socket) closeRemote()
}
