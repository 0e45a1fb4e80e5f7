import { unlessAborted } from '#base/abort.js'
import { TimeLimit, type Clock } from '#base/clock.js'
import type { ClientHttp2Session, ClientHttp2Stream } from 'node:http2'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { afterReceiving } from '#base/streams.js'
import { invalid, messageOf, StatusError, unavailable, type ErrorKind } from '#base/errors.js'
import { bytesField, grpcFrame, GrpcFrameReader, readBytesField } from '#base/grpc-frame.js'

/** The largest secret. */
const secretBytesMax = 500 * 1024
/** The largest message of the agent's protocol, with room for keys and certificates. */
const messageBytesMax = 4 * 1024 * 1024
const waitForSessionMs = 10_000
const callTimeoutMs = 30_000
const sessionsMax = 256

/**
 * A connection that a client keeps open during its build to answer requests: BuildKit's session protocol, which is gRPC
 * from the daemon to the client. These methods are used: `moby.buildkit.secrets.v1.Secrets/GetSecret`,
 * `moby.sshforward.v1.SSH/CheckAgent` and `ForwardAgent`.
 */
export class BuildSession {
  constructor(private readonly connection: ClientHttp2Session) {}

  /** A secret's content. Undefined if the client does not have it. */
  async secret(id: string): Promise<Buffer | undefined> {
    try {
      // message GetSecretRequest { string ID = 1; }  message GetSecretResponse { bytes data = 1; }
      const answer = await this.unary(
        '/moby.buildkit.secrets.v1.Secrets/GetSecret',
        bytesField(1, id),
        secretBytesMax + 64,
      )
      const data = readBytesField(answer, 1)
      if (data.length > secretBytesMax)
        throw invalid(`invalid secret size ${data.length}: at most ${secretBytesMax} bytes are taken`)
      return data
    } catch (thrown) {
      // Some requests of clients come with no secrets at all.
      const missing: readonly ErrorKind[] = ['notFound', 'unsupported']
      if (thrown instanceof StatusError && missing.includes(thrown.kind)) return undefined
      throw thrown
    }
  }

  /** Whether the client forwards an agent with this id. */
  async hasAgent(id: string): Promise<boolean> {
    try {
      // message CheckAgentRequest { string ID = 1; }
      await this.unary('/moby.sshforward.v1.SSH/CheckAgent', bytesField(1, id), 64)
      return true
    } catch (thrown) {
      // Clients report a missing agent in several ways. A lost connection is another matter.
      if (thrown instanceof StatusError && thrown.kind !== 'unavailable') return false
      throw thrown
    }
  }

  /** Connects a container's socket with the client's agent until either closes. */
  forwardAgent(id: string, socket: Socket): void {
    const stream = this.open('/moby.sshforward.v1.SSH/ForwardAgent', { 'buildkit.ssh.id': id })
    const frames = new GrpcFrameReader(messageBytesMax)
    const end = (): void => {
      socket.destroy()
      afterReceiving(() => stream.close())
    }
    socket.on('data', (data: Buffer) => {
      // message BytesMessage { bytes data = 1; }
      if (!stream.write(grpcFrame(bytesField(1, data)))) {
        socket.pause()
        stream.once('drain', () => socket.resume())
      }
    })
    socket.once('end', () => stream.end())
    socket.once('close', () => afterReceiving(() => stream.close()))
    socket.on('error', end)
    stream.on('data', (data: Buffer) => {
      try {
        for (const message of frames.push(data)) {
          if (!socket.write(readBytesField(message, 1))) {
            stream.pause()
            socket.once('drain', () => stream.resume())
          }
        }
      } catch {
        end()
      }
    })
    stream.once('end', () => socket.end())
    stream.on('error', end)
    stream.once('close', () => socket.destroy())
  }

  close(): void {
    afterReceiving(() => this.connection.destroy())
  }

  /** Starts a call to the client. The caller writes and reads frames. Throws `unavailable` if the client is gone. */
  open(path: string, headers: Readonly<Record<string, string | string[]>> = {}): ClientHttp2Stream {
    if (this.connection.destroyed || this.connection.closed) throw unavailable('the client has closed its session')
    return this.connection.request({
      ':method': 'POST',
      ':path': path,
      'content-type': 'application/grpc',
      te: 'trailers',
      ...headers,
    })
  }

  /** A unary call. Throws the client's error: `unsupported` for an unknown method. */
  unary(path: string, message: Buffer, bytesMax: number): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const stream = this.open(path)
      const frames = new GrpcFrameReader(bytesMax)
      const messages: Buffer[] = []
      let status: string | undefined
      let reason = ''
      const read = (headers: Record<string, unknown>): void => {
        if (typeof headers['grpc-status'] !== 'string') return
        status = headers['grpc-status']
        reason = typeof headers['grpc-message'] === 'string' ? decode(headers['grpc-message']) : ''
      }
      stream.setTimeout(callTimeoutMs, () =>
        stream.destroy(new Error(`the client did not answer within ${callTimeoutMs / 1000} s`)),
      )
      stream.on('response', read)
      stream.on('trailers', read)
      stream.on('data', (data: Buffer) => {
        try {
          messages.push(...frames.push(data))
        } catch (thrown) {
          afterReceiving(() => stream.destroy(thrown as Error))
        }
      })
      stream.on('error', (cause) => reject(unavailable(`the client's session failed: ${messageOf(cause)}`, cause)))
      stream.on('close', () => {
        if (status === '0' && messages[0]) resolve(messages[0])
        else
          reject(
            status === undefined || status === '0'
              ? unavailable("the client's session ended without an answer")
              : grpcError(status, reason),
          )
      })
      stream.end(grpcFrame(message))
    })
  }
}

/** The open sessions by their clients' ids. */
export class BuildSessions implements Disposable {
  private readonly open = new Map<string, BuildSession>()
  private readonly waiting = new Map<string, Set<(session: BuildSession) => void>>()

  constructor(private readonly clock: Clock) {}

  /** Takes over a client's connection for a session. Resolves when it ends. */
  async serve(id: string, socket: Duplex): Promise<void> {
    if (id === '' || id.length > 256) throw invalid('a session needs an id of at most 256 characters')
    if (this.open.has(id)) throw new StatusError('conflict', `session ${id} is open already`)
    if (this.open.size >= sessionsMax) throw new StatusError('exhausted', `more than ${sessionsMax} sessions are open`)
    const { connect } = process.getBuiltinModule('node:http2')
    const connection = connect('http://localhost', { createConnection: () => socket })
    const session = new BuildSession(connection)
    this.open.set(id, session)
    try {
      await new Promise<void>((resolve) => {
        // Only its end matters here. Current calls get the errors themselves.
        connection.on('error', () => undefined)
        connection.once('close', resolve)
        socket.once('close', resolve)
        // The API's sockets stay open if the client only stops sending. For HTTP/2 that is the end.
        socket.once('end', resolve)
        for (const found of this.waiting.get(id) ?? []) found(session)
      })
    } finally {
      this.open.delete(id)
      session.close()
    }
  }

  /** The session of a build, which the client may be about to open. Throws `notFound` if it does not. */
  async find(id: string, signal: AbortSignal): Promise<BuildSession> {
    const present = this.open.get(id)
    if (present) return present
    const listeners = this.waiting.get(id) ?? new Set()
    this.waiting.set(id, listeners)
    const missing = (): Error =>
      new StatusError(
        'notFound',
        `no active session for ${id}: the client has to open it before its build asks for secrets`,
      )
    using limit = new TimeLimit(this.clock, waitForSessionMs, missing, signal)
    let found: (session: BuildSession) => void = () => undefined
    try {
      const opened = new Promise<BuildSession>((resolve) => (found = resolve))
      listeners.add(found)
      return await unlessAborted(opened, limit.signal, missing)
    } finally {
      listeners.delete(found)
      if (listeners.size === 0) this.waiting.delete(id)
    }
  }

  [Symbol.dispose](): void {
    for (const session of this.open.values()) session.close()
  }
}

const kinds: Record<string, ErrorKind> = {
  '5': 'notFound',
  '12': 'unsupported',
  '7': 'forbidden',
  '3': 'invalid',
}

function grpcError(status: string, reason: string): StatusError {
  return new StatusError(
    kinds[status] ?? 'internal',
    reason === '' ? `the client answers with gRPC status ${status}` : reason,
  )
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
