import {
  request as httpRequest,
  type Agent,
  type ClientRequest,
  type IncomingMessage,
  type RequestOptions,
} from 'node:http'
import { connect, type NetConnectOpts, type Socket } from 'node:net'
import { unescape } from 'node:querystring'
import type { Duplex, Readable } from 'node:stream'
import type { ConnectionOptions } from 'node:tls'
import { addressAttemptMs } from '#base/address-attempt.js'
import { parseErrorCode, StatusError, errnoOf, messageOf, type ErrorKind } from '#base/errors.js'
import { readAtMost } from '#base/streams.js'
import { errorCodeHeader, headErrorHeader } from '#model/engine-api/extensions.js'
import { commandAgent } from '#model/command-release.js'
import { currentRelease } from '#model/release.js'
import { dockerErrorCode } from './docker-errors.js'
import { hostText, type Host, type SshHost } from './host.js'
import { ReusedSessions } from './reused-sessions.js'

/** A client's PEM texts. */
export interface ClientTls {
  ca?: string | undefined
  cert?: string | undefined
  key?: string | undefined
  /** False accepts any server certificate (`--tls` without `--tlsverify`). */
  verify: boolean
}

/** Connects to a daemon over SSH. */
export type SshDialer = (host: SshHost) => Promise<Duplex>

/** The choice among managers that are reached over SSH, where a connection tells of its failure only after a request. */
export interface ManagerChoice {
  /** The open connections to the manager in use. */
  sessions(): Promise<Agent | undefined>
  /** A connection has broken, so the next request chooses again. Returns whether another manager may answer. */
  doubt(): boolean
}

/** The options of a request. At most one of `body` and `stream`. */
export interface CallOptions {
  /** It does no harm if the daemon gets the request twice, so it may take a connection that is open already. */
  isRepeatable?: boolean
  query?: Record<string, string | number | boolean | readonly string[] | undefined>
  /** Sent as JSON. */
  body?: unknown
  /** Sent unchanged. */
  stream?: Readable
  /** Send the stream only if the daemon asks for it, which it does not need to if it can answer without. */
  whenAsked?: boolean
  headers?: Record<string, string>
  signal?: AbortSignal
}

/** A connection taken over from HTTP, with raw bytes in both directions. */
export interface HijackedConnection {
  socket: Socket
  /** Data that arrived with the answer's headers. */
  head: Buffer
  /** `application/vnd.docker.multiplexed-stream` if stdout and stderr are framed. */
  contentType: string
}

/** The daemon answered with an error and its message. */
export class DaemonError extends StatusError {}

/** The largest JSON answer. */
const jsonBytesMax = 256 * 1024 * 1024

/** HTTP to one daemon. Errors are `StatusError`s with the daemon's message. */
export class HttpClient {
  /** Set by `reuseSessions`. */
  sessions: ReusedSessions | undefined

  constructor(
    private readonly host: Host,
    private readonly tls: ClientTls | undefined,
    private readonly dialSsh?: SshDialer,
    /** Makes every connection, if the daemon is reached through another, or chosen among several. */
    private readonly dial?: () => Promise<Duplex>,
    private readonly managers?: ManagerChoice,
  ) {}

  /** Over SSH, reads of JSON share their connections from now on. The process no longer ends by itself. */
  reuseSessions(): void {
    if (this.host.kind === 'ssh' && !this.dial) this.sessions ??= new ReusedSessions(() => this.connection())
  }

  /** Sends a request and returns the answer once its headers arrive. Throws for 4xx and 5xx. */
  async send(method: string, path: string, options: CallOptions = {}, agent?: Agent): Promise<IncomingMessage> {
    const response = await new Promise<IncomingMessage | undefined>((resolve, reject) => {
      const request = this.open(method, path, options, agent)
      request.once('response', resolve)
      request.once('error', (cause) => {
        if (request.reusedSocket && !options.signal?.aborted) resolve(undefined)
        else reject(this.connectionError(cause))
      })
      this.writeBody(request, options, reject)
    })
    // The connection may have broken while it was idle.
    if (!response) {
      this.managers?.doubt()
      return this.send(method, path, options)
    }
    if ((response.statusCode ?? 0) >= 400) throw await errorOf(response)
    return response
  }

  /** The JSON of the answer. Undefined without a body. */
  async json<T>(method: string, path: string, options: CallOptions = {}): Promise<T> {
    // A write gets a new connection: on one that has just broken, nobody would know whether it has arrived.
    const mayReuse = method === 'GET' || options.isRepeatable
    const agent = mayReuse ? (this.managers ? await this.managers.sessions() : this.sessions) : undefined
    const text = await bodyText(await this.send(method, path, options, agent))
    if (text === '') return undefined as T
    try {
      return JSON.parse(text) as T
    } catch (cause) {
      throw new StatusError('internal', `the daemon's answer to ${method} ${path} is not JSON: ${text.slice(0, 200)}`, {
        cause,
      })
    }
  }

  /** Upgrades the connection for `attach` and `exec`. */
  hijack(method: string, path: string, options: CallOptions = {}): Promise<HijackedConnection> {
    return new Promise((resolve, reject) => {
      const request = this.open(method, path, {
        ...options,
        headers: { Connection: 'Upgrade', Upgrade: 'tcp', ...options.headers },
      })
      request.once('upgrade', (response, socket: Socket, head) => {
        const connection = { socket, head, contentType: response.headers['content-type'] ?? '' }
        if (!this.tls) return resolve(connection)
        // The caller may end its side at once. TLS would then drop the connection over output that has arrived with
        // the headers and is not decrypted yet. An error until then reaches the reader of the output.
        socket.on('error', () => undefined)
        setImmediate(resolve, connection)
      })
      request.once('response', (response) => {
        void errorOf(response).then(reject, reject)
      })
      request.once('error', (cause) => reject(this.connectionError(cause)))
      this.writeBody(request, options, reject)
    })
  }

  /** An unused connection. Rejects like a call. */
  async connection(signal?: AbortSignal): Promise<Duplex> {
    const { host, tls } = this
    if (this.dial) return this.dial()
    if (host.kind === 'ssh') return this.ssh(host)
    const secured = tls && host.kind === 'tcp'
    const target = {
      ...(host.kind === 'unix' ? { path: host.path } : tcpTarget(host)),
      allowHalfOpen: true,
      ...(signal && { signal }),
    }
    const socket: Socket = secured
      ? process.getBuiltinModule('node:tls').connect({
          ...target,
          ca: tls.ca,
          cert: tls.cert,
          key: tls.key,
          rejectUnauthorized: tls.verify,
        } as ConnectionOptions)
      : connect(target as NetConnectOpts)
    await new Promise<void>((resolve, reject) => {
      socket.once(secured ? 'secureConnect' : 'connect', resolve)
      socket.once('error', (cause) => reject(this.connectionError(cause)))
    })
    return socket
  }

  private async ssh(host: SshHost): Promise<Duplex> {
    if (this.dialSsh) return this.dialSsh(host)
    throw new StatusError('unsupported', `${hostText(host)}: this client cannot connect over SSH`)
  }

  private open(method: string, path: string, options: CallOptions, agent?: Agent): ClientRequest {
    const headers: Record<string, string> = {
      'User-Agent': `${commandAgent}/${currentRelease}`,
      ...options.headers,
    }
    if (options.body !== undefined) headers['Content-Type'] = 'application/json'
    // A daemon that refuses early would close the connection while we write, and its answer would be lost.
    if (options.stream) headers['Connection'] = 'keep-alive'
    if (options.stream && options.whenAsked) headers['Expect'] = '100-continue'
    const target = `${this.host.kind === 'tcp' && !this.dial ? this.host.basePath : ''}${path}${queryText(options.query)}`
    const common: RequestOptions = {
      method,
      path: target,
      headers,
      agent: false,
      ...(options.signal && { signal: options.signal }),
    }
    const { host } = this
    if (agent) return httpRequest({ ...common, host: 'localhost', agent })
    if (this.dial || host.kind === 'ssh') {
      const { agent: _none, ...call } = common
      const createConnection: RequestOptions['createConnection'] = (_options, done) => {
        this.connection().then(
          (connection) => done(null, connection),
          (thrown: Error) => (done as (failure: Error) => void)(thrown),
        )
        return undefined
      }
      return httpRequest({ ...call, host: 'localhost', createConnection })
    }
    // TLS without a server name. Otherwise Node.js looks it up, which takes longer than the call.
    const local = { ...common, socketPath: host.kind === 'unix' ? host.path : '', host: 'localhost', servername: '' }
    if (host.kind === 'unix') return httpRequest(local)
    const remote = { ...common, ...tcpTarget(host) }
    if (!this.tls) return httpRequest(remote)
    const { ca, cert, key, verify } = this.tls
    // Loaded on demand, because loading TLS takes longer than most calls without it.
    return process.getBuiltinModule('node:https').request({ ...remote, ca, cert, key, rejectUnauthorized: verify })
  }

  private writeBody(request: ClientRequest, options: CallOptions, reject: (error: Error) => void): void {
    if (options.stream) {
      options.stream.once('error', (cause) => {
        request.destroy()
        reject(cause)
      })
      const { stream } = options
      if (options.whenAsked) sendWhenAsked(request, stream)
      else stream.pipe(request)
      request.once('response', (response) => {
        // An early answer is a refusal, so the rest of the body does not matter.
        if ((response.statusCode ?? 0) < 400) return
        stream.unpipe(request)
        response.once('close', () => request.destroy())
      })
    } else if (options.body !== undefined) {
      const text = JSON.stringify(options.body)
      request.setHeader('Content-Length', Buffer.byteLength(text))
      request.end(text)
    } else {
      if (request.method === 'POST' || request.method === 'PUT') request.setHeader('Content-Length', 0)
      request.end()
    }
  }

  private connectionError(cause: Error): StatusError {
    if (cause instanceof StatusError) return cause
    if (cause.name === 'AbortError') return new StatusError('cancelled', 'cancelled', { cause })
    this.managers?.doubt()
    const where = hostText(this.host)
    const code = errnoOf(cause)
    if (code === 'ECONNREFUSED' || code === 'ENOENT') {
      return new StatusError('unavailable', `Cannot connect to the skep daemon at ${where}. Is skepd running?`, {
        cause,
      })
    }
    if (code === 'EACCES') {
      return new StatusError(
        'forbidden',
        `permission denied while trying to connect to the skep daemon at ${where}: run as root or join the socket's group`,
        { cause },
      )
    }
    return new StatusError('unavailable', `error during connect to ${where}: ${messageOf(cause)}`, { cause })
  }
}

/** The time is set for each connection, because a library must not change the defaults of the program that uses it. */
function tcpTarget({ hostname, port }: { hostname: string; port: number }) {
  return { host: hostname, port, autoSelectFamilyAttemptTimeout: addressAttemptMs }
}

/** How long to wait until the daemon asks for a body. Some proxies do not pass the question on (RFC 9110, 10.1.1). */
const askedWithinMs = 5_000

function sendWhenAsked(request: ClientRequest, stream: Readable): void {
  let decided = false
  const decide = (send: boolean): void => {
    if (decided) return
    decided = true
    if (send) stream.pipe(request)
  }
  request.once('continue', () => decide(true))
  // `request.setTimeout` needs a real socket, which a connection over SSH is not.
  request.once('socket', () => {
    const timer = setTimeout(() => decide(true), askedWithinMs)
    request.once('close', () => clearTimeout(timer))
  })
  request.once('response', (response) => {
    decide(false)
    // Node.js would keep the connection open for the rest of the request.
    response.once('close', () => request.destroy())
  })
}

function queryText(query: CallOptions['query']): string {
  const params = new URLSearchParams()
  for (const [name, value] of Object.entries(query ?? {})) {
    if (value === undefined) continue
    if (Array.isArray(value)) for (const one of value as readonly string[]) params.append(name, one)
    else params.append(name, value === true ? '1' : value === false ? '0' : String(value))
  }
  const text = params.toString()
  return text === '' ? '' : `?${text}`
}

async function bodyText(response: IncomingMessage): Promise<string> {
  const tooMuch = (): Error => new StatusError('exhausted', `the daemon's answer is over ${jsonBytesMax} bytes`)
  return (await readAtMost(response as AsyncIterable<Buffer>, jsonBytesMax, tooMuch)).toString('utf8')
}

const kindByStatus: Record<number, ErrorKind> = {
  304: 'notModified',
  400: 'invalid',
  401: 'unauthorized',
  403: 'forbidden',
  404: 'notFound',
  409: 'conflict',
  429: 'exhausted',
  499: 'cancelled',
  501: 'unsupported',
  503: 'unavailable',
  504: 'deadline',
}

async function errorOf(response: IncomingMessage): Promise<StatusError> {
  const status = response.statusCode ?? 500
  const text = (await bodyText(response)).trim()
  let message = text || unescape(String(response.headers[headErrorHeader] ?? ''))
  try {
    const parsed = JSON.parse(text) as { message?: unknown }
    if (typeof parsed.message === 'string') message = parsed.message
  } catch {
    // It is not the daemon's JSON, but perhaps a proxy's, so the text itself is the best message.
  }
  const errorCode = parseErrorCode(response.headers[errorCodeHeader]) ?? dockerErrorCode(message)
  return new DaemonError(kindByStatus[status] ?? 'internal', message || `the daemon answered ${status}`, { errorCode })
}
