import type { Duplex, Readable } from 'node:stream'
import { StringDecoder } from 'node:string_decoder'
import { StatusError, unavailable } from '#base/errors.js'
import { StdStream, StdcopyDecoder } from '#base/stdcopy.js'
import type { HijackedConnection } from './http.js'

/** A chunk of a container's output. */
export interface Output {
  stream: 'stdout' | 'stderr'
  data: Buffer
}

/** A two-way connection to a container's streams. */
export interface Attachment {
  output: AsyncIterable<Output>
  /** Standard input. Ending it closes the container's input, and the output continues. */
  input: Duplex
  /** Detaches at once. */
  close(): void
}

/**
 * Splits a container's output into its streams. With a terminal, everything is standard output. Throws errors that the
 * daemon sends within the stream.
 */
export async function* outputOf(stream: Readable, tty: boolean): AsyncGenerator<Output> {
  if (tty) {
    for await (const data of stream as AsyncIterable<Buffer>) yield { stream: 'stdout', data }
    return
  }
  const decoder = new StdcopyDecoder()
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    for (const { stream: number, payload } of decoder.decode(chunk)) {
      if (number === StdStream.systemError)
        throw new StatusError('internal', `error from daemon in stream: ${payload.toString('utf8')}`)
      yield { stream: number === StdStream.stderr ? 'stderr' : 'stdout', data: payload }
    }
  }
}

/** The two-way stream of a hijacked connection. */
export function attachmentOf({ socket, head }: HijackedConnection, tty: boolean): Attachment {
  if (head.length > 0) socket.unshift(head)
  return { output: outputOf(socket, tty), input: socket, close: () => void socket.destroy() }
}

/** A TCP connection to a port of a container. Each direction ends on its own, and destroying `input` closes both. */
export interface PortConnection {
  /** Throws if the connection is lost before the container has ended its output. */
  output: AsyncIterable<Buffer>
  input: Duplex
}

export function portConnectionOf({ socket, head }: HijackedConnection): PortConnection {
  if (head.length > 0) socket.unshift(head)
  socket.allowHalfOpen = true
  // The reader of the output gets the error.
  socket.on('error', () => undefined)
  return { output: readPortOutput(socket), input: socket }
}

/** An empty frame marks the end. */
async function* readPortOutput(socket: Duplex): AsyncGenerator<Buffer> {
  const decoder = new StdcopyDecoder()
  try {
    for await (const chunk of socket.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      for (const { stream, payload } of decoder.decode(chunk)) {
        if (stream === StdStream.systemError) throw unavailable(payload.toString('utf8'))
        if (payload.length === 0) return
        yield payload
      }
    }
  } finally {
    // The socket closes only after its end was read.
    socket.resume()
  }
  throw unavailable('the connection to the daemon was lost')
}

/** The values of a stream of JSON texts, with or without newlines between them. */
export async function* jsonLines<T>(stream: Readable): AsyncGenerator<T> {
  const decoder = new StringDecoder('utf8')
  let rest = ''
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    const lines = (rest + decoder.write(chunk)).split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines) if (line.trim() !== '') yield JSON.parse(line) as T
  }
  rest += decoder.end()
  if (rest.trim() !== '') yield JSON.parse(rest) as T
}
