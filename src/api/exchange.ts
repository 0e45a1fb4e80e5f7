import type { IncomingHttpHeaders, IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http'
import { PassThrough, Readable, type Duplex } from 'node:stream'
import { createWebSocketStream, WebSocketServer, type WebSocket } from 'ws'
import { invalid, StatusError } from '#base/errors.js'
import type { Scope } from './access/scope.js'
import { auditedClientOf, type AuditedRequest } from './audit/audited-request.js'
import { discardedBytesMax, readJson } from './body.js'
import { actorOn, rightsOn, userOf, usersOfManagers } from './connection-user.js'
import { clientNameHeader, isClientName, type Actor } from '#model/access/actor.js'
import type { ApiUser } from '#model/access/api-user.js'
import type { Check } from '#model/schema/json-check.js'
import type { Rights } from '#model/access/user.js'
import { Query } from './query.js'
import type { Review } from './review.js'
import { splitVersion, type ApiVersion } from './versions.js'

/** A connection taken over from HTTP. Each direction can be closed on its own. */
export interface HijackedConnection {
  /** Input from the client. Ends when the client closes its side, or without an upgrade with the request's body. */
  input: Readable
  /** The raw connection, after an upgrade. */
  socket?: Duplex
  write(chunk: Uint8Array): Promise<void>
  /** Closes our side. Further input is dropped, and the connection closes when the client does. */
  end(): void
}

/** How an `Exchange` takes over its connection. */
export interface Transport {
  /**
   * The raw connection after the request's body, if the route takes it over. `upgrade` is the protocol that the client
   * asked for.
   */
  connection?: { socket: Duplex; upgrade?: string }
  body: Readable
}

/** One request and its answer, for handlers. */
export class Exchange {
  readonly query: Query
  readonly headers: IncomingHttpHeaders
  /** Send errors as plain text instead of JSON. */
  plainErrors = false
  /** The gate sets it for viewers and deployers. */
  scope: Scope | undefined
  audited: AuditedRequest | undefined
  private hijacked = false
  /** The review of the answer. Settles before anything is sent. */
  private reviewed: Promise<void> | undefined
  private detachedBody: Readable | undefined

  constructor(
    private readonly request: IncomingMessage,
    private readonly response: ServerResponse,
    private readonly transport: Transport,
    readonly version: ApiVersion,
    /** An older version if the client may still read fields that newer versions removed. See `writtenFor`. */
    readonly writtenFor: ApiVersion,
    /** The decoded values of the path's `:names`. */
    public params: Readonly<Record<string, string | undefined>>,
    search: URLSearchParams,
    private readonly abort: AbortController,
    /** Headers of every answer. */
    private readonly commonHeaders: Record<string, string>,
    private readonly review?: Review,
  ) {
    this.headers = request.headers
    this.query = new Query(search, review !== undefined)
  }

  /** Aborted when the client disconnects or the server closes. Node.js creates it on first use, which most do without. */
  get signal(): AbortSignal {
    return this.abort.signal
  }

  get method(): string {
    return this.request.method ?? 'GET'
  }

  /** The client, as a manager presents it to the node to which it passes this request on. */
  get user(): ApiUser {
    const { socket } = this.request
    return { ...userOf(socket), ...(this.audited && { client: auditedClientOf(socket), isAudited: true }) }
  }

  get actor(): Actor {
    const actor = actorOn(this.request.socket)
    const name = this.request.headers[clientNameHeader]
    return actor.kind === 'socket' && isClientName(name) ? { ...actor, name } : actor
  }

  /** See `rightsOn`. */
  get rights(): Rights {
    return rightsOn(this.request.socket)
  }

  /** The same object for all requests of a connection. */
  get connection(): Duplex {
    return this.request.socket
  }

  /** Whether a manager has sent the request to this node. */
  get isFromManager(): boolean {
    return usersOfManagers.has(this.request.socket)
  }

  /** The request's version and query around another path. */
  uriWithPath(path: string): string {
    const { url = '/' } = this.request
    const queryAt = url.includes('?') ? url.indexOf('?') : url.length
    const { isNamed } = splitVersion(url.slice(0, queryAt))
    return `${isNamed ? `/v${this.version}` : ''}${path}${this.query.changedSearch ?? url.slice(queryAt)}`
  }

  /** Makes handlers read another value for a parameter. */
  replaceParam(name: string, value: string): void {
    this.params = { ...this.params, [name]: value }
  }

  /** Makes handlers, and the node that the request is forwarded to, read this JSON in place of a body that was read. */
  replaceBody(value: unknown): void {
    const data = Buffer.from(JSON.stringify(value))
    this.detachedBody = Readable.from([data])
    this.headers['content-length'] = String(data.length)
    delete this.headers['transfer-encoding']
  }

  /** The part of a value that the client may see. An admin sees all of it. */
  filter<T, Shown>(value: T, filter: (scope: Scope, value: T) => Shown): T | Shown {
    return this.scope ? filter(this.scope, value) : value
  }

  /** A parameter in the route's path. */
  param(name: string): string {
    return this.params[name] ?? ''
  }

  /**
   * The request's body as a stream, for archives. A reader that gives up destroys its stream, which must not close the
   * connection, or the client would never get the reason. So this is a separate stream.
   */
  get body(): Readable {
    this.detachedBody ??= detach(this.transport.body, this.response)
    return this.detachedBody
  }

  /** Whether nothing was answered yet. */
  get open(): boolean {
    return !this.hijacked && !this.reviewed && !this.response.headersSent
  }

  /** See `readJson`. */
  async readJson<T>(check: Check<T>, whenEmpty?: T): Promise<T> {
    const options = { headers: this.headers, isReviewed: this.review !== undefined }
    const body = await readJson(this.body, options, check, whenEmpty)
    this.audited?.noteBody(body)
    return body
  }

  json(status: number, value: unknown): void {
    this.jsonText(status, `${JSON.stringify(value)}\n`)
  }

  /** `text` ends with a line break. */
  jsonText(status: number, text: string | Buffer): void {
    this.answer(status, { 'Content-Type': 'application/json', 'Content-Length': Buffer.byteLength(text) }, text)
  }

  /** An answer without a body. */
  empty(status: number, headers: OutgoingHttpHeaders = {}): void {
    this.answer(status, status === 204 || status === 304 ? headers : { 'Content-Length': 0, ...headers })
  }

  text(status: number, text: string, headers: OutgoingHttpHeaders = {}): void {
    this.answer(status, { ...textHeaders(text), ...headers }, text)
  }

  /** Sends the headers now. `write` and `end` follow. */
  startStream(contentType: string, headers: OutgoingHttpHeaders = {}): void {
    const all = { 'Content-Type': contentType, ...headers }
    this.afterReview(200, all, undefined, () => {
      this.response.writeHead(200, { ...this.commonHeaders, ...all })
      this.response.flushHeaders()
    })
  }

  /** Resolves when the client keeps up. Throws `cancelled` if it disconnected. */
  write(chunk: Uint8Array | string): Promise<void> {
    return this.reviewed ? this.reviewed.then(() => writeTo(this.response, chunk)) : writeTo(this.response, chunk)
  }

  end(): void {
    const end = (): void => void this.response.end()
    if (this.reviewed) this.continueAfter(this.reviewed, end)
    else end()
  }

  /** Resolves when the answer was reviewed. Throws the reason if it is refused, and then it is open again. */
  async waitForReview(): Promise<void> {
    try {
      await this.reviewed
    } catch (thrown) {
      this.reviewed = undefined
      throw thrown
    }
  }

  private answer(status: number, headers: OutgoingHttpHeaders, text?: string | Buffer): void {
    this.afterReview(status, headers, text, () => {
      this.response.writeHead(status, { ...this.commonHeaders, ...headers })
      this.response.end(text)
    })
  }

  private afterReview(
    status: number,
    headers: OutgoingHttpHeaders,
    text: string | Buffer | undefined,
    send: () => void,
  ): void {
    if (!this.review) {
      send()
      return
    }
    this.continueAfter(this.review.answer(status, { ...this.commonHeaders, ...headers }, text?.toString()), send)
  }

  private continueAfter(reviewed: Promise<void>, next: () => void): void {
    this.reviewed = reviewed.then(next)
    // `settled` reports a refusal.
    this.reviewed.catch(() => undefined)
  }

  /** Breaks the connection, so that the client notices an incomplete answer. */
  abortResponse(): void {
    if (this.transport.connection) this.transport.connection.socket.destroy()
    else this.response.destroy()
  }

  /** Throws `invalid` unless the client asked for a WebSocket. */
  requireWebSocket(): void {
    if (this.transport.connection?.upgrade?.toLowerCase() !== 'websocket') {
      throw invalid('this endpoint is for WebSocket connections: the header "Upgrade: websocket" is needed')
    }
  }

  /** Turns the connection into a WebSocket. Throws `invalid` for a wrong handshake. */
  async acceptWebSocket(): Promise<HijackedConnection> {
    this.requireWebSocket()
    await this.review?.answer(101, this.commonHeaders)
    const { socket } = this.transport.connection as NonNullable<Transport['connection']>
    const server = new WebSocketServer({ noServer: true, maxPayload: webSocketMessageBytesMax, clientTracking: false })
    return new Promise((resolve, reject) => {
      server.once('wsClientError', (thrown) => reject(invalid(`cannot open a WebSocket: ${thrown.message}`, thrown)))
      server.handleUpgrade(this.request, socket, Buffer.alloc(0), (accepted) => {
        this.hijacked = true
        this.response.statusCode = 101
        resolve(connectionOf(accepted))
      })
    })
  }

  /**
   * Takes the connection over: raw bytes in both directions after the answer's headers, which are `101 UPGRADED` if the
   * client asked for an upgrade, and a 200 otherwise. The body of a chunked request is the input.
   */
  async hijack(contentType: string, moreHeaders: Record<string, string> = {}): Promise<HijackedConnection> {
    const { connection } = this.transport
    if (!connection) {
      // Clients read raw bytes, so the answer has no chunks and ends with the connection.
      this.response.useChunkedEncodingByDefault = false
      this.startStream(contentType)
      await this.waitForReview()
      this.hijacked = true
      return {
        input: this.body,
        write: (chunk) => writeTo(this.response, chunk),
        end: () => void this.response.end(),
      }
    }
    const { socket, upgrade } = connection
    const isUpgrade = upgrade !== undefined
    const headers = {
      ...this.commonHeaders,
      ...moreHeaders,
      'Content-Type': contentType,
      ...(isUpgrade ? { Connection: 'Upgrade', Upgrade: upgrade } : { Connection: 'close' }),
    }
    await this.review?.answer(isUpgrade ? 101 : 200, headers)
    this.hijacked = true
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`)
    this.response.statusCode = isUpgrade ? 101 : 200
    const head = `HTTP/1.1 ${isUpgrade ? '101 UPGRADED' : '200 OK'}\r\n${lines.join('')}\r\n`
    if (upgrade?.toLowerCase() === 'h2c') {
      // Node.js aborts the process if HTTP/2 takes over a TLS socket on which a write is under way.
      await new Promise((resolve) => socket.write(head, resolve))
      if (socket.destroyed) throw new StatusError('cancelled', 'the client has closed the connection')
    } else socket.write(head)
    return {
      input: socket,
      socket,
      write: (chunk) => writeTo(socket, chunk),
      end: () => {
        // Closing with unread input would reset the connection, and the client would lose unread output.
        socket.end()
        socket.resume()
      },
    }
  }
}

/** The headers of an answer in plain text. */
export function textHeaders(text: string): OutgoingHttpHeaders {
  return { 'Content-Type': 'text/plain; charset=utf-8', 'Content-Length': Buffer.byteLength(text) }
}

/** The largest message of a client. Typed or piped input comes in much smaller ones. */
const webSocketMessageBytesMax = 16 * 1024 * 1024

function connectionOf(socket: WebSocket): HijackedConnection {
  const stream = createWebSocketStream(socket)
  return {
    input: stream,
    write: (chunk) => writeTo(stream, chunk),
    end: () => {
      stream.end()
      stream.resume()
    },
  }
}

/**
 * A copy of the input. What its reader, or a handler that has answered, leaves unread is dropped, so that the
 * connection can carry the next request.
 */
function detach(source: Readable, response: ServerResponse): Readable {
  const copy = new PassThrough()
  source.once('error', (thrown) => copy.destroy(thrown))
  source.once('close', () => {
    if (!source.readableEnded) copy.destroy(clientGone())
  })
  // Errors after a disconnect are not interesting: the exchange's signal reports it.
  copy.on('error', () => undefined)
  const dropRest = () => {
    copy.off('close', dropRest)
    response.off('finish', dropRest)
    if (source.readableEnded || source.destroyed) return
    source.unpipe(copy)
    let dropped = 0
    source.on('data', (chunk: Buffer) => {
      dropped += chunk.length
      if (dropped > discardedBytesMax) source.destroy()
    })
    source.resume()
  }
  copy.once('close', dropRest)
  response.once('finish', dropRest)
  return source.pipe(copy)
}

function writeTo(sink: ServerResponse | Duplex, chunk: Uint8Array | string): Promise<void> {
  if (sink.destroyed || sink.writableEnded) return Promise.reject(clientGone())
  if (sink.write(chunk)) return Promise.resolve()
  return new Promise((resolve, reject) => {
    const settle = () => {
      sink.off('drain', settle)
      sink.off('close', settle)
      if (sink.destroyed) reject(clientGone())
      else resolve()
    }
    sink.on('drain', settle)
    sink.on('close', settle)
  })
}

const clientGone = () => new StatusError('cancelled', 'the client closed the connection')
