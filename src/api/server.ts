import {
  createServer as createHttpServer,
  ServerResponse,
  type IncomingMessage,
  type Server,
  type ServerOptions,
} from 'node:http'
import { createServer as createHttpsServer, type Server as HttpsServer } from 'node:https'
import { Socket, type AddressInfo } from 'node:net'
import type { Duplex } from 'node:stream'
import { TLSSocket } from 'node:tls'
import type { Clock } from '#base/clock.js'
import { errnoOf, errorCodeOf, kindOf, messageOf, notFound, StatusError } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { ApiUser } from '#model/access/api-user.js'
import { errorCodeHeader, headErrorHeader } from '#model/engine-api/extensions.js'
import { AuditedRequest, auditRefusedGrpc, type AuditDeps } from './audit/audited-request.js'
import { isUserConnection, setConnectionUser, usersOfManagers, type ConnectionUser } from './connection-user.js'
import { Exchange, textHeaders, type Transport } from './exchange.js'
import { httpStatusOf } from './error-status.js'
import { chooseProtocol, isHttp2Start, releaseHttp2 } from './http2-connection.js'
import { describe, listenOn, type ServedAddress } from './listen.js'
import { grpcRequest, Review, type Reviewer } from './review.js'
import type { Route } from './route.js'
import { Router, type Match } from './router.js'
import { cleanUri } from './unambiguous-request.js'
import { bodyBeforeUpgrade } from './upgrade-body.js'
import { requestClass, upgradeAfterHeaders } from './upgrade-request.js'
import type { UsersBackend } from './users/backend.js'
import { Strangers } from './users/strangers.js'
import { apiVersionMax, splitVersion, writtenFor, type ApiVersion } from './versions.js'

/** PEM texts. With `clientCa`, clients need a certificate from it (`--tlsverify`). */
export interface TlsFiles {
  cert: string
  key: string
  clientCa?: string
}

/** The open API port. */
export interface UserListener {
  replaceCertificate: (tls: TlsFiles) => void
  /** Also closes its connections, at once or after `graceMs`. */
  close: (graceMs?: number) => void
}

interface ApiServerOptions {
  routes: readonly Route[]
  logger: Logger
  clock: Clock
  /** The daemon's version, for the `Server` header. */
  productVersion: string
  /** Refuses clients of older versions. By default, all are served that the routes know. */
  apiVersionMin?: ApiVersion
  /** Serves gRPC on a connection that begins with HTTP/2. Resolves when it ends. */
  grpc?: (connection: Duplex) => Promise<void>
  /** Reviews requests and answers. */
  reviewer?: Reviewer
  audit?: AuditDeps
}

/** How long a client may keep its side of a finished hijacked connection open. */
const lingerMs = 10_000
const keepAliveAfterMs = 60_000
/** Docker's answer to plain HTTP on a TLS port. */
const plainHttpAnswer = 'HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n'

/** Serves the Engine API on any number of addresses. */
export class ApiServer {
  private readonly router: Router
  private readonly servers: Server[] = []
  /** Listens nowhere: it is handed its connections. */
  private innerServer: Server | undefined
  private readonly sockets = new Set<Duplex>()
  /** Aborts the current requests. */
  private readonly aborts = new Set<AbortController>()
  private closing: StatusError | undefined
  private readonly headers: Record<string, string>
  /** The routes with `atOnce`. */
  private readonly quickRoutes: readonly Route[]
  private readonly strangers: Strangers

  constructor(private readonly options: ApiServerOptions) {
    this.router = new Router(options.routes)
    this.strangers = new Strangers(options.clock)
    this.quickRoutes = options.routes.filter(({ atOnce }) => atOnce)
    this.headers = {
      'Api-Version': apiVersionMax,
      'Docker-Experimental': 'false',
      Ostype: 'linux',
      Server: `Skep/${options.productVersion} (linux)`,
    }
  }

  /** Serves on another address. Returns the port, or 0 for other sockets. TLS is only for tcp. */
  async listen(address: ServedAddress, tls?: TlsFiles): Promise<number> {
    const server = this.create(address.kind === 'tcp' ? tls : undefined)
    await listenOn(server, address)
    this.servers.push(server)
    this.options.logger.info(`API listens on ${describe(address)}`)
    const bound = server.address() as AddressInfo | string | null
    return typeof bound === 'object' && bound !== null ? bound.port : 0
  }

  /** Serves the API port, on which a client has the rights of the user whose key it shows. */
  async listenForUsers(at: { host: string; port: number }, tls: TlsFiles, users: UsersBackend): Promise<UserListener> {
    const server = this.create(tls, true) as HttpsServer
    const sockets = new Set<Socket>()
    server.on('connection', (socket: Socket) => {
      if (this.closing) return void socket.destroy()
      sockets.add(socket.once('close', () => sockets.delete(socket)))
      // Users' machines vanish without closing their connections.
      this.strangers.add(socket.setKeepAlive(true, keepAliveAfterMs))
    })
    // A connection without a user would be an admin's, so this comes before HTTP sees it.
    server.prependListener('secureConnection', (socket: TLSSocket) => this.strangers.identify(socket, users))
    await listenOn(server, { kind: 'tcp', ...at })
    this.options.logger.info(`API listens for users on ${describe({ kind: 'tcp', ...at })}`)
    return {
      replaceCertificate: ({ cert, key }) => server.setSecureContext({ cert, key, ca: [], minVersion: 'TLSv1.2' }),
      close: (graceMs) => {
        const destroyAll = (): void => sockets.forEach((socket) => socket.destroy())
        const timer = graceMs === undefined ? undefined : this.options.clock.setTimer(graceMs, destroyAll)
        server.close(() => timer?.cancel())
        if (!timer) destroyAll()
      },
    }
  }

  /** Serves a connection that a manager has opened for a user. Its requests concern only this host. */
  serveManager(connection: Duplex, user: ApiUser): void {
    usersOfManagers.set(connection, user)
    this.serveOpen(connection)
  }

  /** Serves a connection whose client the caller knows. */
  serveUser(connection: Duplex, user: ConnectionUser): void {
    setConnectionUser(connection, user)
    this.serveOpen(connection)
  }

  /** Stops listening, aborts current requests and closes all connections. */
  async close(): Promise<void> {
    this.closing = new StatusError('unavailable', 'the daemon is shutting down')
    for (const abort of this.aborts) abort.abort(this.closing)
    const closed = this.servers.map((server) => new Promise<void>((resolve) => server.close(() => resolve())))
    for (const socket of this.sockets) socket.destroy()
    await Promise.all(closed)
  }

  private serveOpen(connection: Duplex): void {
    if (this.closing) return void connection.destroy()
    this.innerServer ??= this.create(undefined)
    this.innerServer.emit('connection', connection)
  }

  private create(tls: TlsFiles | undefined, asksForKey = false): Server {
    const options: ServerOptions = {
      // Clients of unix sockets send unusual Host headers or none.
      requireHostHeader: false,
      // Image archives may take any time, and clients keep idle connections for minutes.
      requestTimeout: 0,
      keepAliveTimeout: 0,
      maxHeaderSize: 64 * 1024,
      IncomingMessage: requestClass((request) => this.takesConnection(request)),
    }
    const server = tls
      ? createHttpsServer({
          ...options,
          cert: tls.cert,
          key: tls.key,
          minVersion: 'TLSv1.2',
          ALPNCallback: ({ protocols }) => chooseProtocol(protocols),
          // Without a list, even an empty one, Node.js loads its own, which no client is verified with.
          ...(tls.clientCa === undefined
            ? { ca: [], requestCert: asksForKey, rejectUnauthorized: false }
            : { ca: tls.clientCa, requestCert: true, rejectUnauthorized: true }),
        })
      : createHttpServer(options)
    server.on('connection', (socket: Socket) => this.accept(socket))
    server.on('secureConnection', (socket: Duplex) => {
      // Clients of `attach` and `exec` close their side after their input, and still read. Before the handshake, a
      // closed side means that the client is gone.
      socket.allowHalfOpen = true
      this.accept(socket)
    })
    server.on('request', (request, response) => {
      const admitted = this.admit(request, response)
      if (admitted || !this.answerAtOnce(request, response))
        void this.serve(request, response, { body: request }, admitted)
    })
    server.on('checkContinue', (request, response) => {
      const isLater = this.routeOf(request)?.asksForBody ?? false
      if (!isLater) response.writeContinue()
      const transport = isLater ? bodyWhenUsed(request, response) : { body: request }
      void this.serve(request, response, transport, this.admit(request, response))
    })
    server.on('upgrade', (request, socket, head) => void this.serveConnection(request, socket, head))
    server.on('clientError', (thrown, socket) => {
      if (isHttp2Start(thrown) && this.options.grpc) {
        releaseHttp2(thrown, socket)
        void this.serveGrpc(this.options.grpc, socket)
        return
      }
      const plain = errnoOf(thrown) === 'ERR_SSL_HTTP_REQUEST' ? this.underTls(socket) : undefined
      if (plain) plain.end(plainHttpAnswer)
      else if (socket.writable) socket.end('HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n')
      else socket.destroy()
    })
    return server
  }

  /** Undefined if the request is let in at once. `serve` waits for the others, and answers a refusal. */
  private admit(request: IncomingMessage, response: ServerResponse): Promise<void> | undefined {
    const admitted = isUserConnection(request.socket) ? this.strangers.admit(request, response) : undefined
    admitted?.catch(() => undefined)
    return admitted
  }

  private accept(socket: Duplex): void {
    upgradeAfterHeaders(socket)
    this.sockets.add(socket)
    socket.once('close', () => this.sockets.delete(socket))
  }

  /** The connection of a failed handshake. Output to it is not encrypted. */
  private underTls({
    remoteAddress: address,
    remotePort: port,
  }: Duplex & { remoteAddress?: string; remotePort?: number }): Socket | undefined {
    for (const socket of this.sockets) {
      if (
        socket instanceof Socket &&
        !(socket instanceof TLSSocket) &&
        socket.remotePort === port &&
        socket.remoteAddress === address &&
        socket.writable
      )
        return socket
    }
    return undefined
  }

  /** Whether a request's route takes its connection over. The HTTP parser reads a body without a length. */
  private takesConnection(request: IncomingMessage): boolean {
    const { method = 'GET', headers } = request
    // Only WebSockets take the connection of such a request.
    if ((method === 'GET' || method === 'HEAD') && headers.upgrade === undefined) return false
    if ('transfer-encoding' in headers && !/upgrade/i.test(headers.connection ?? '')) return false
    return this.routeOf(request)?.takesConnection ?? false
  }

  private routeOf({ method = 'GET', url = '/' }: IncomingMessage): Match | undefined {
    try {
      return this.router.find(method, splitVersion(splitQuery(url)[0]).path)
    } catch {
      // `serve` answers a malformed path.
      return undefined
    }
  }

  private async serveGrpc(serve: (connection: Duplex) => Promise<void>, socket: Duplex): Promise<void> {
    const { reviewer } = this.options
    socket.on('error', () => undefined)
    try {
      if (isUserConnection(socket)) await this.strangers.admitConnection(socket)
      if (reviewer?.isActive) await reviewer.request(grpcRequest(socket))
      await serve(socket)
    } catch (err) {
      if (this.options.audit) auditRefusedGrpc(this.options.audit, socket, err)
      this.options.logger.debug('cannot serve gRPC on a connection', { err })
    } finally {
      socket.destroy()
    }
  }

  private async serveConnection(request: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> {
    socket.on('error', () => undefined)
    const response = new ServerResponse(request)
    response.shouldKeepAlive = false
    response.assignSocket(socket as Socket)
    response.once('finish', () => socket.end())
    const { upgrade, expect } = request.headers
    if (expect?.toLowerCase() === '100-continue') socket.write('HTTP/1.1 100 Continue\r\n\r\n')
    try {
      // The body of a refused request is not read.
      const admitted = this.admit(request, response)
      const isRefused = admitted && (await Promise.allSettled([admitted]))[0].status === 'rejected'
      const body = await bodyBeforeUpgrade(isRefused ? {} : request.headers, socket, head)
      const connection = { socket, ...(upgrade !== undefined && { upgrade }) }
      await this.serve(request, response, { body, connection }, admitted)
    } catch (thrown) {
      this.options.logger.debug('a request broke off', { err: thrown })
      if (socket.writable) await this.answerError(thrown, undefined, response, request.url ?? '/')
      else socket.destroy()
      return
    }
    if (response.writableEnded || socket.destroyed) return
    const linger = (): void => {
      const timer = this.options.clock.setTimer(lingerMs, () => socket.destroy())
      socket.once('close', () => timer.cancel())
    }
    // A slow reader still gets the end of the output.
    if (socket.writableEnded && !socket.writableFinished) socket.once('finish', linger)
    else linger()
  }

  /** False if the request needs `serve`. Every command of a client begins with a ping, and monitors send little else. */
  private answerAtOnce({ method, url }: IncomingMessage, response: ServerResponse): boolean {
    const route = this.quickRoutes.find((one) => one.path === url && one.method === method)
    if (!route?.atOnce || this.options.reviewer?.isActive) return false
    const { headers, text } = route.atOnce()
    response.writeHead(200, { ...this.headers, ...textHeaders(text), ...headers }).end(text)
    this.options.logger.debug(`${route.method} ${route.path}`, { status: 200, elapsedMs: 0 })
    return true
  }

  private async serve(
    request: IncomingMessage,
    response: ServerResponse,
    given: Transport,
    admitted: Promise<void> | undefined,
  ): Promise<void> {
    const startedMs = this.options.clock.monotonicMs()
    const abort = new AbortController()
    this.aborts.add(abort)
    if (this.closing) abort.abort(this.closing)
    const onClose = () => {
      if (!response.writableFinished) abort.abort(new StatusError('cancelled', 'the client closed the connection'))
    }
    ;(given.connection?.socket ?? response).once('close', onClose)
    response.on('error', () => undefined)

    const { reviewer } = this.options
    const method = request.method ?? 'GET'
    if (reviewer?.isActive) request.url = cleanUri(method, request.url ?? '/')
    const [path, search] = splitQuery(request.url ?? '/')
    let exchange: Exchange | undefined
    let review: Review | undefined
    let audited: AuditedRequest | undefined
    try {
      if (admitted)
        await admitted.catch((thrown: unknown) => {
          audited = this.follow(request, this.routeOf(request), search)
          throw thrown
        })
      const asked = splitVersion(path, this.options.apiVersionMin)
      const match = this.router.find(method, asked.path)
      audited = this.follow(request, match, search)
      audited?.begin()
      let transport = given
      if (reviewer?.isActive && match) ({ review, transport } = await Review.begin(reviewer, request, given))
      const make = (params: Record<string, string | undefined>) =>
        new Exchange(
          request,
          response,
          transport,
          asked.version,
          writtenFor(asked.version, asked.isNamed, request.headers['user-agent']),
          params,
          new URLSearchParams(search),
          abort,
          this.headers,
          review,
        )
      exchange = make(match?.params ?? {})
      exchange.audited = audited
      if (!match) throw notFound('page not found')
      await match.handle(exchange)
      await exchange.waitForReview()
    } catch (thrown) {
      audited?.fail(thrown)
      // After a refusal, nothing was sent.
      if (review?.refused) await exchange?.waitForReview().catch(() => undefined)
      await this.answerError(thrown, exchange, response, `${method} ${path}`, review)
    } finally {
      this.aborts.delete(abort)
      audited?.end(response.statusCode)
      const elapsedMs = Math.round(this.options.clock.monotonicMs() - startedMs)
      this.options.logger.debug(`${method} ${path}`, { status: response.statusCode, elapsedMs })
    }
  }

  private follow({ socket }: IncomingMessage, match: Match | undefined, search: string): AuditedRequest | undefined {
    const { audit } = this.options
    return (
      audit &&
      match &&
      new AuditedRequest(audit, { connection: socket, action: match.action, params: match.params, search })
    )
  }

  private async answerError(
    thrown: unknown,
    exchange: Exchange | undefined,
    response: ServerResponse,
    what: string,
    review?: Review,
  ): Promise<void> {
    const kind = kindOf(thrown)
    if (kind === 'internal') this.options.logger.error(`${what} failed`, { err: thrown })
    if (response.headersSent || (exchange && !exchange.open)) {
      // It is too late for a status. A broken connection shows the client that the answer is incomplete.
      if (exchange && kind !== 'cancelled') exchange.abortResponse()
      else response.end()
      return
    }
    const status = httpStatusOf(thrown)
    const [type, text] = exchange?.plainErrors
      ? ['text/plain; charset=utf-8', `${messageOf(thrown)}\r\n`]
      : ['application/json', `${JSON.stringify({ message: messageOf(thrown) })}\n`]
    const isEmpty = status === 304
    const errorCode = errorCodeOf(thrown)
    const headers = {
      ...(!isEmpty && { 'Content-Type': type, 'Content-Length': Buffer.byteLength(text) }),
      ...(response.req.method === 'HEAD' && { [headErrorHeader]: encodeHeadError(thrown) }),
      ...(errorCode && { [errorCodeHeader]: errorCode }),
    }
    if (review && !review.refused) {
      try {
        await review.answer(status, { ...this.headers, ...headers }, text)
      } catch (refusal) {
        return this.answerError(refusal, exchange, response, what)
      }
    }
    response.writeHead(status, { ...this.headers, ...headers })
    response.end(isEmpty ? undefined : text)
  }
}

/** Clients limit the size of headers. A lone surrogate cannot be encoded, and the detour through bytes replaces it. */
function encodeHeadError(thrown: unknown): string {
  return encodeURIComponent(Buffer.from(messageOf(thrown)).toString('utf8', 0, 1_000))
}

/** Asks the client for the request's body when it is first used. */
function bodyWhenUsed(request: IncomingMessage, response: ServerResponse): Transport {
  let asked = false
  return {
    get body() {
      if (!asked) response.writeContinue()
      asked = true
      return request
    },
  }
}

/** Splits a request's target into path and query. */
function splitQuery(url: string): [path: string, query: string] {
  const at = url.indexOf('?')
  return at < 0 ? [url, ''] : [url.slice(0, at), url.slice(at + 1)]
}
