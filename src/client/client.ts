import type { IncomingMessage } from 'node:http'
import { createInterface } from 'node:readline'
import type { Duplex } from 'node:stream'
import { errnoOf, errorCodeOf, invalid, StatusError } from '#base/errors.js'
import { clientNameHeader } from '#model/access/actor.js'
import { changesStack, checkCommandRelease, commandAgent, releaseHeader } from '#model/command-release.js'
import { currentRelease } from '#model/release.js'
import {
  DaemonError,
  HttpClient,
  type CallOptions,
  type ClientTls,
  type HijackedConnection,
  type ManagerChoice,
  type SshDialer,
} from './http.js'
import { parseHost } from './host.js'
import { explainMissingRoute } from './missing-route.js'
import { connectNode } from './node-connection.js'

/** The newest version this client speaks. */
export const clientApiVersion = '1.55'

/** The address of a daemon, and how to connect. */
export interface ClientOptions {
  /** `unix:///path`, `tcp://host:port`, or `ssh://user@host` with `dialSsh`. */
  host: string
  dialSsh?: SshDialer
  /** Keeps SSH connections open between requests, which only suits a process that ends with `process.exit`. */
  reusesSessions?: boolean
  tls?: ClientTls
  /** Makes every connection instead of `host`: a context chooses among the managers. */
  dial?: (() => Promise<Duplex>) | undefined
  /** Goes with the `dial` of a context over SSH. */
  managers?: ManagerChoice | undefined
  /** Sets the version (`DOCKER_API_VERSION`). Otherwise the daemon is asked once. */
  apiVersion?: string
  /** The name or id of a node to use instead, through the manager at `host`. */
  node?: string
  /** A name such as `ann@laptop`. A stack's history shows it if the daemon does not know the user. */
  name?: string | undefined
  /** Set by the command, which changes a stack or its data only through a daemon of its own release. */
  isCommand?: boolean
}

/** What a daemon says of itself. Docker's engine has no `release`. */
interface Greeting {
  apiVersion: string
  release: string | undefined
}

/**
 * The Engine API of one daemon: JSON, streams and hijacked connections, with the version that both sides support. Other
 * files in this directory have the methods for each noun. A call of one of skep's own routes throws `unsupported` if the
 * daemon lacks it.
 */
export class Client {
  readonly http: HttpClient
  private version: string | undefined
  private greeting: Greeting | undefined

  constructor(private readonly options: ClientOptions) {
    const { tls, dialSsh, node } = options
    const host = parseHost(options.host, tls !== undefined)
    const direct = new HttpClient(host, tls, dialSsh, options.dial, options.managers)
    this.http = node === undefined ? direct : new HttpClient(host, tls, dialSsh, () => connectNode(direct, node))
    if (options.reusesSessions) this.http.reuseSessions()
    this.version = options.apiVersion
  }

  get host(): string {
    return this.options.host
  }

  /** A client for a node, by its name or id, through this daemon. */
  onNode(node: string): Client {
    return new Client({ ...this.options, node })
  }

  /** The node of `onNode`, and a client for the daemon that leads to it. */
  splitNode(): { node: string | undefined; direct: Client } {
    const { node, ...options } = this.options
    return { node, direct: node === undefined ? this : new Client(options) }
  }

  async json<T>(method: string, path: string, options: CallOptions = {}): Promise<T> {
    const call = (): Promise<T> => this.request(method, path, options, (...sent) => this.http.json<T>(method, ...sent))
    if (method !== 'GET' || !this.options.dial) return call()
    // Another manager can answer a read, so a command that waits for a deployment outlives its manager.
    return call().catch((thrown: unknown) => {
      if (options.signal?.aborted || thrown instanceof DaemonError || errorCodeOf(thrown) === 'no-route') throw thrown
      if (!(this.options.managers?.doubt() ?? isBrokenConnection(thrown))) throw thrown
      return call()
    })
  }

  /** The answer, with its body unread. */
  send(method: string, path: string, options: CallOptions = {}): Promise<IncomingMessage> {
    return this.request(method, path, options, (...sent) => this.http.send(method, ...sent))
  }

  /** The JSON objects of a streamed answer (`/events`, `/images/load`), one per line. */
  async *lines<T>(method: string, path: string, options: CallOptions = {}): AsyncGenerator<T> {
    const response = await this.send(method, path, options)
    try {
      for await (const line of createInterface({ input: response, crlfDelay: Infinity })) {
        if (line.trim() !== '') yield JSON.parse(line) as T
      }
    } finally {
      response.destroy()
    }
  }

  hijack(method: string, path: string, options: CallOptions = {}): Promise<HijackedConnection> {
    return this.request(method, path, options, (...sent) => this.http.hijack(method, ...sent))
  }

  /** The API version, which the first call requests from the daemon. */
  async apiVersion(): Promise<string> {
    this.version ??= await this.negotiate()
    return this.version
  }

  /** Throws `conflict` if this is the command, and the daemon is a skepd of another release. */
  async checkRelease(): Promise<void> {
    const release = this.options.isCommand ? (await this.greet()).release : undefined
    if (release !== undefined) checkCommandRelease(currentRelease, release)
  }

  private async request<T>(
    method: string,
    path: string,
    options: CallOptions,
    send: (versioned: string, options: CallOptions) => Promise<T>,
  ): Promise<T> {
    try {
      return await send(await this.versionedPath(path), await this.withSender(method, path, options))
    } catch (thrown) {
      throw explainMissingRoute(thrown, method, path)
    }
  }

  private async withSender(method: string, path: string, options: CallOptions): Promise<CallOptions> {
    const { name, isCommand } = this.options
    if (method === 'GET') return options
    if (changesStack(method, path, options.body)) await this.checkRelease()
    const headers = {
      ...(isCommand && { 'User-Agent': commandAgent, [releaseHeader]: currentRelease }),
      ...(name !== undefined && { [clientNameHeader]: name }),
    }
    return { ...options, headers: { ...headers, ...options.headers } }
  }

  private async versionedPath(path: string): Promise<string> {
    // Without a name, the path would be the path of another call, for all objects or none.
    const unnamed = /^\/(container|network|volume|service|task|node|secret|config|exec|plugin)s?\/(?:\/|$|\?)/.exec(
      path,
    )
    if (unnamed) throw invalid(`invalid ${unnamed[1] ?? ''} name or ID: value is empty`)
    return `/v${await this.apiVersion()}${path}`
  }

  private async greet(): Promise<Greeting> {
    if (this.greeting) return this.greeting
    const { headers } = (await this.http.send('GET', '/_ping')).resume()
    const apiVersion = /^\d+\.\d+$/.exec(String(headers['api-version']))?.[0] ?? '1.24'
    return (this.greeting = { apiVersion, release: /^Skep\/(\S+)/.exec(String(headers['server']))?.[1] })
  }

  private async negotiate(): Promise<string> {
    const { apiVersion: server } = await this.greet()
    if (compareVersions(server, '1.24') < 0) {
      throw new StatusError('unsupported', `the daemon speaks API version ${server} at most; 1.24 or later is needed`)
    }
    return compareVersions(server, clientApiVersion) < 0 ? server : clientApiVersion
  }
}

export function isBrokenConnection(thrown: unknown): boolean {
  const code = errnoOf(thrown instanceof StatusError ? thrown.cause : thrown)
  return ['ECONNRESET', 'EPIPE', 'ETIMEDOUT', 'EHOSTUNREACH'].includes(code ?? '')
}

/** Negative, zero or positive: `1.9` is before `1.10`. */
function compareVersions(a: string, b: string): number {
  const [aMajor = 0, aMinor = 0] = a.split('.').map(Number)
  const [bMajor = 0, bMinor = 0] = b.split('.').map(Number)
  return aMajor - bMajor || aMinor - bMinor
}
