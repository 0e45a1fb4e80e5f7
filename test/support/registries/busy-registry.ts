import { once } from 'node:events'
import { createServer, request, type IncomingMessage, type ServerResponse } from 'node:http'
import { pipeline } from 'node:stream'
import { delay } from '#base/clock.js'
import { inNetns } from '#engine/kernel/netns.js'
import { systemClock } from '#sys/system-clock.js'
import { withPort, type LabHost } from '../../lab/lab-host.js'
import { connectFrom } from '../../lab/underlay.js'
import { json, refuse } from './fake-registry.js'

const port = 5001
const token = 'anonymous'

export interface BusyRegistryOptions {
  /** The port of the real registry on the same host. */
  registryPort: number
  /** How long each answer takes. */
  delayMs: number
  retryAfterSeconds: number
}

/** A manifest or index that a client has got by GET, which Docker Hub counts as a pull. */
export interface ManifestDownload {
  /** The client's address. */
  client: string
  repository: string
  digest: string
}

/**
 * A proxy that makes a registry of the lab behave like Docker Hub on a bad day. It wants a token and answers late. A
 * client's first request for each manifest or blob gets status 429, and so do all until `Retry-After` has passed.
 * It stands behind the HTTPS of `LabInternet`.
 */
export class BusyRegistry implements AsyncDisposable {
  readonly downloads: ManifestDownload[] = []
  /** By client and path. */
  private readonly refusedUntilMs = new Map<string, number>()
  private readonly server = createServer((incoming, response) => void this.answer(incoming, response))

  private constructor(
    private readonly host: LabHost,
    private readonly options: BusyRegistryOptions,
  ) {}

  static async start(host: LabHost, options: BusyRegistryOptions): Promise<BusyRegistry> {
    const registry = new BusyRegistry(host, options)
    // Without an address, `listen` creates its socket at once.
    await once(
      inNetns(host.netns, () => registry.server.listen(port)),
      'listening',
    )
    return registry
  }

  get address(): string {
    return withPort(this.host.publicAddress, port)
  }

  /** How many manifests and blobs it has refused at first. */
  get refusalCount(): number {
    return this.refusedUntilMs.size
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.server.closeAllConnections()
    await once(this.server.close(), 'close')
  }

  private async answer(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { delayMs, retryAfterSeconds } = this.options
    const client = (incoming.socket.remoteAddress ?? '').replace('::ffff:', '')
    const { pathname } = new URL(incoming.url ?? '', 'http://registry')
    await delay(systemClock, delayMs)
    if (pathname === '/token') return json(response, 200, { token, expires_in: 300 })
    if (incoming.headers.authorization !== `Bearer ${token}`) {
      const challenge = `Bearer realm="https://${incoming.headers.host}/token",service="lab"`
      return refuse(response, 401, 'UNAUTHORIZED', 'authentication required', { 'WWW-Authenticate': challenge })
    }
    const nowMs = systemClock.monotonicMs()
    const untilMs = this.refusedUntilMs.get(client + pathname) ?? nowMs + retryAfterSeconds * 1000
    this.refusedUntilMs.set(client + pathname, untilMs)
    if (nowMs >= untilMs) return this.forward(incoming, response, client)
    refuse(response, 429, 'TOOMANYREQUESTS', 'too many requests', { 'Retry-After': String(retryAfterSeconds) })
  }

  private forward(incoming: IncomingMessage, response: ServerResponse, client: string): void {
    const { method, url: path = '', headers } = incoming
    const createConnection = () => connectFrom(this.host.netns, this.host.publicAddress, this.options.registryPort)
    const outgoing = request({ method, path, headers: { ...headers, connection: 'close' }, createConnection })
    outgoing.on('error', () => response.destroy())
    outgoing.on('response', (answer) => {
      const repository = /^\/v2\/(.+)\/manifests\//.exec(path)?.[1]
      if (repository && method === 'GET' && answer.statusCode === 200)
        this.downloads.push({ client, repository, digest: String(answer.headers['docker-content-digest']) })
      pipeline(answer, response.writeHead(answer.statusCode ?? 502, answer.headers), () => undefined)
    })
    incoming.pipe(outgoing)
  }
}
