/*
 * Shows a site of a sealed copy on 127.0.0.1. A forwarded port would not do: applications refuse a name that they do not
 * know, and redirect to the one that they know, which is production's.
 */
import { once } from 'node:events'
import {
  createServer,
  request as sendRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from 'node:http'
import type { AddressInfo, Socket } from 'node:net'
import { duplexPair } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { messageOf } from '#base/errors.js'
import type { PortConnection } from '#client/streams.js'
import type { CopyBackend, CopySite } from './copy-sites.js'
import { cookiePrefix, Gate } from './gate.js'

/** Not `token`, which the application may use itself. */
const tokenName = 'skep-token'

export class CopyProxy implements AsyncDisposable {
  /** It admits one browser. The copy has production's data, and other users of this machine can reach the port. */
  readonly url: string
  private readonly gate: Gate

  private constructor(
    private readonly server: Server,
    private readonly site: CopySite,
    private readonly connect: (backend: CopyBackend) => Promise<PortConnection>,
  ) {
    const { port } = server.address() as AddressInfo
    this.gate = new Gate(port)
    this.url = `http://127.0.0.1:${port}${site.backends.at(-1)?.prefix}/?${tokenName}=${this.gate.token}`
    server.on('request', (request, response) => {
      this.answer(request, response).catch((thrown: unknown) => {
        if (response.headersSent) response.destroy()
        else refuse(response, 502, `The copy of ${site.name} does not answer: ${messageOf(thrown)}`)
      })
    })
  }

  static async start(site: CopySite, connect: (backend: CopyBackend) => Promise<PortConnection>): Promise<CopyProxy> {
    const server = createServer()
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return new CopyProxy(server, site, connect)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = once(this.server.close(), 'close')
    this.server.closeAllConnections()
    await closed
  }

  private async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { gate } = this
    const { url = '', headers } = request
    if (!gate.isOwnOrigin(headers)) return refuse(response, 403, 'This copy answers only its own pages.')
    const [path = '', query] = url.split('?', 2)
    const token = new URLSearchParams(query).get(tokenName)
    if (!gate.hasCookie(headers) && !gate.redeemToken(token ?? ''))
      return refuse(response, 401, "Open this copy from its page in skep's dashboard.")
    if (token !== null) {
      const location = `http://${headers.host}${path}`
      return void response.writeHead(303, { 'Set-Cookie': gate.setCookieHeader, Location: location }).end()
    }
    const backend = this.site.backends.find(({ prefix }) => path === prefix || path.startsWith(`${prefix}/`))
    if (!backend) return refuse(response, 404, `No route of ${this.site.name} has this path.`)
    await this.forward(backend, request, response)
  }

  private async forward(backend: CopyBackend, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url = '', headers } = request
    const { input, output } = await this.connect(backend)
    const [socket, farEnd] = duplexPair()
    farEnd.pipe(input)
    pipeline(output, farEnd).catch((thrown: unknown) => socket.destroy(thrown as Error))
    try {
      const ownOrigin = `http://${headers.host}`
      const sent = sendRequest({
        method,
        path: backend.stripsPrefix ? url.slice(backend.prefix.length).replace(/^\/?/, '/') : url,
        headers: toTaskHeaders(headers, backend, ownOrigin),
        createConnection: () => socket as Socket,
      })
      // The wait for the answer, or its body, gets the error.
      sent.on('error', () => undefined)
      response.on('close', () => sent.destroy())
      request.pipe(sent)
      const [answer] = (await once(sent, 'response')) as [IncomingMessage]
      response.writeHead(answer.statusCode ?? 502, toBrowserHeaders(answer.headers, backend, ownOrigin))
      await pipeline(answer, response)
    } finally {
      socket.destroy()
      input.destroy()
    }
  }
}

function refuse(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8' }).end(`${text}\n`)
}

/** The request looks as if the swarm's proxy had sent it. Browsers add the cookies of every port, so the dashboard's are removed. */
function toTaskHeaders(given: IncomingHttpHeaders, backend: CopyBackend, ownOrigin: string): IncomingHttpHeaders {
  const { cookie = '', upgrade: _, ...rest } = given
  const cookies = cookie.split(/;\s*/).filter((pair) => pair !== '' && !pair.startsWith(cookiePrefix))
  const headers = { ...rest, connection: 'close', ...(cookies.length > 0 && { cookie: cookies.join('; ') }) }
  const { origin, prefix, stripsPrefix } = backend
  if (origin === undefined) return headers
  const { host, protocol } = new URL(origin)
  return {
    ...headers,
    host,
    'x-forwarded-host': host,
    'x-forwarded-proto': protocol.slice(0, -1),
    ...(stripsPrefix && { 'x-forwarded-prefix': prefix }),
    ...(given.origin !== undefined && { origin }),
    ...(given.referer !== undefined && { referer: given.referer.replace(ownOrigin, origin) }),
  }
}

/** Redirects and cookies stay with the copy. Browsers share cookies among ports, so it may set none of the dashboard's. */
function toBrowserHeaders(given: IncomingHttpHeaders, { origin }: CopyBackend, ownOrigin: string): IncomingHttpHeaders {
  const { connection: _, location, 'set-cookie': all, ...rest } = given
  const cookies = all?.filter((one) => !one.startsWith(cookiePrefix))
  const target = location === undefined ? null : URL.parse(location, ownOrigin)
  const isOriginal = origin !== undefined && target?.hostname === new URL(origin).hostname
  return {
    ...rest,
    ...(location !== undefined && {
      location: target && isOriginal ? `${ownOrigin}${target.pathname}${target.search}${target.hash}` : location,
    }),
    ...(cookies && { 'set-cookie': cookies.map((one) => one.replaceAll(/;\s*domain=[^;]*/gi, '')) }),
  }
}
