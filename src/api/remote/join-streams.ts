import type { Duplex } from 'node:stream'
import { messageOf } from '#base/errors.js'
import { StdcopyDecoder, StdStream, stdcopyFrame } from '#base/stdcopy.js'
import type { Exchange, HijackedConnection } from '../exchange.js'

/**
 * How output reaches the client: `raw`, in the frames that `remote` has `kept`, or in frames that are `added` and end
 * with an empty one. Only frames can report a failure: a client takes a closed connection for the end of the output,
 * and a Unix socket cannot be reset.
 */
export type Framing = 'raw' | 'kept' | 'added'

/**
 * Copies bytes both ways between a client and `remote`, at the pace of each reader, and passes on the end of each
 * direction. Resolves when the output has ended.
 */
export async function joinStreams(
  exchange: Exchange,
  connection: HijackedConnection,
  remote: Duplex,
  framing: Framing,
): Promise<void> {
  let isOutputComplete = false
  const closeRemote = (): Duplex => (isOutputComplete ? remote.end() : remote.destroy())
  // It outlasts this function, because input may follow the end of the output.
  if (exchange.signal.aborted) closeRemote()
  else exchange.signal.addEventListener('abort', closeRemote, { once: true })
  remote.on('error', () => undefined)
  connection.input.on('error', () => undefined).pipe(remote)
  const frames = new StdcopyDecoder()
  try {
    for await (const chunk of remote.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      if (framing === 'raw') await connection.write(chunk)
      else if (framing === 'added') await connection.write(stdcopyFrame(StdStream.stdout, chunk))
      else for (const { stream, payload } of frames.decode(chunk)) await connection.write(stdcopyFrame(stream, payload))
    }
    if (framing === 'added') await connection.write(stdcopyFrame(StdStream.stdout, Buffer.alloc(0)))
    isOutputComplete = true
  } catch (thrown) {
    connection.input.unpipe(remote)
    remote.destroy()
    if (framing === 'raw') return exchange.abortResponse()
    await connection.write(stdcopyFrame(StdStream.systemError, Buffer.from(messageOf(thrown)))).catch(() => undefined)
  }
  connection.end()
  if (!connection.socket) closeRemote()
}
