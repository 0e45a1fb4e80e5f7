import { onAbort } from '#base/abort.js'
import type { AttachSession, OutputChunk } from '#model/engine-api/attach.js'
import { ErrorBoundary } from '#base/error-boundary.js'
import { messageOf } from '#base/errors.js'
import { StdStream, stdcopyFrame } from '#base/stdcopy.js'
import type { Exchange, HijackedConnection } from './exchange.js'
import { atLeast, type ApiVersion } from './versions.js'

/** One stream of bytes, from a terminal. */
const rawStream = 'application/vnd.docker.raw-stream'
/** Stdout and stderr in frames. See `stdcopy`. */
export const multiplexedStream = 'application/vnd.docker.multiplexed-stream'

/** The content type of a container's output. Clients before 1.42 always get the raw type. */
export function streamType(tty: boolean, version: ApiVersion): string {
  return tty || !atLeast(version, '1.42') ? rawStream : multiplexedStream
}

/** The bytes of an output chunk for the client: unchanged from a terminal, otherwise framed. */
export function encodeOutput(tty: boolean, chunk: OutputChunk): Uint8Array {
  return tty ? chunk.data : stdcopyFrame(StdStream[chunk.stream], chunk.data)
}

/** The end of a log that cannot be read further. The lines so far are complete, so the answer says what is missing. */
export function encodeLogFailure(tty: boolean, thrown: unknown): Uint8Array {
  const text = Buffer.from(`Error grabbing logs: ${messageOf(thrown)}\n`)
  return tty ? text : stdcopyFrame(StdStream.systemError, text)
}

/**
 * Connects the client with a session until its output ends or the client disconnects. The client may close its input
 * first and continue reading.
 */
export async function serveAttach(exchange: Exchange, session: AttachSession): Promise<void> {
  await connectSession(
    exchange,
    await connectionFor(session, exchange.hijack(streamType(session.tty, exchange.version))),
    session,
  )
}

/** Closes the session if there is no connection for it. */
async function connectionFor(
  session: AttachSession,
  connecting: Promise<HijackedConnection>,
): Promise<HijackedConnection> {
  try {
    return await connecting
  } catch (thrown) {
    session.close()
    throw thrown
  }
}

/**
 * Serves a session that starts with the connection. The headers are sent before `open` starts anything, because
 * some clients lose output that arrives with the headers. Errors of `open` are sent as output, as in Docker, and
 * clients inspect the exit code.
 */
export async function serveStarting(
  exchange: Exchange,
  tty: boolean,
  open: () => Promise<AttachSession>,
): Promise<void> {
  const connection = await exchange.hijack(streamType(tty, exchange.version))
  let session: AttachSession
  try {
    session = await open()
  } catch (thrown) {
    connection.input.resume()
    const data = Buffer.from(`${messageOf(thrown)}\r\n`)
    await connection.write(encodeOutput(tty, { stream: 'stdout', data })).catch(() => undefined)
    connection.end()
    return
  }
  await connectSession(exchange, connection, session)
}

/** Serves a session over a WebSocket: the streams' bytes, unframed, in binary messages. */
export async function serveWebSocket(exchange: Exchange, session: AttachSession): Promise<void> {
  const unframed: AttachSession = {
    tty: true,
    output: session.output,
    ...(session.input && { input: session.input }),
    close: () => session.close(),
  }
  await connectSession(exchange, await connectionFor(session, exchange.acceptWebSocket()), unframed)
}

async function connectSession(
  exchange: Exchange,
  connection: HijackedConnection,
  session: AttachSession,
): Promise<void> {
  const failures: unknown[] = []
  const boundary = new ErrorBoundary((err) => {
    failures.push(err)
    connection.input.destroy()
  })
  using _aborted = onAbort(
    exchange.signal,
    boundary.guard(() => session.close()),
  )
  const stopInput = forwardInput(connection, session, boundary)
  try {
    for await (const chunk of session.output) await connection.write(encodeOutput(session.tty, chunk))
  } catch (thrown) {
    if (!exchange.signal.aborted && !session.tty) {
      await connection.write(stdcopyFrame(StdStream.systemError, Buffer.from(messageOf(thrown)))).catch(() => undefined)
    }
  } finally {
    stopInput()
    session.close()
    connection.end()
  }
  // Thrown where errors of requests are logged.
  if (failures.length > 0) throw failures[0]
}

/** Writes the client's input to standard input, at its pace. Returns a function that stops it. */
function forwardInput({ input }: HijackedConnection, session: AttachSession, boundary: ErrorBoundary): () => void {
  const target = session.input
  // The output continues after standard input breaks or closes.
  input.on('error', () => undefined)
  if (!target) {
    input.resume()
    return () => undefined
  }
  const onData = boundary.guard((chunk: Buffer) => {
    if (target.write(chunk)) return
    input.pause()
    target.once('drain', () => input.resume())
  })
  const onEnd = boundary.guard(() => target.end())
  target.once('error', () => undefined)
  input.on('data', onData)
  input.once('end', onEnd)
  // It was paused when the request's body was waited for, and a listener alone does not undo that.
  input.resume()
  return () => {
    input.off('data', onData)
    input.off('end', onEnd)
    input.resume()
  }
}
