import { setMaxListeners } from 'node:events'
import { Backoff } from '#base/backoff.js'
import { delay, withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { httpNetworkName } from '#model/http/http-network.js'
import { inNetns } from '../../kernel/netns.js'
import type { SandboxWatcher } from '../sandbox-watchers.js'
import { gatewayEndpoint } from '../endpoint.js'
import type { Endpoint, StoredNetwork } from '../endpoint.js'
import { gatewayNetworkName } from '../predefined.js'
import type { ResolverSettings, Upstream } from '../types.js'
import { DnsListener, type AnswerQuery, type ListenerSockets } from './dns-listener.js'
import { forward } from './forwarder.js'
import {
  answerTo,
  failureOf,
  fitUdp,
  isPlainQuery,
  headerOnly,
  readQuery,
  ResponseCode,
  responseCodeOf,
} from './message.js'
import type { Query } from './message.js'
import { localScope, withLinks } from './names.js'
import type { NameScope } from './names.js'
import type { OverlayNames, OwnNames } from './overlay-names.js'
import type { LocalNames } from './saved-names.js'
import { VacantNames } from './vacant-names.js'
import { resolve, type Resolved } from './zone.js'

/** The sockets and names that the name server takes over from the previous daemon. */
export interface Inherited {
  /** By container. */
  sockets: Map<string, ListenerSockets>
  /** They stand in until the current names are complete. */
  overlayNames?: OverlayNames
}

export interface DnsServiceDeps {
  /** Sockets are deleted from it as listeners take them over, and the names once the current ones are complete. */
  inherited?: Inherited | undefined
  /** Called when `snapshot` may have changed. */
  onChange?: () => void
  overlayNames: OverlayNames
  /** Networks of this host by id. */
  network: (id: string) => StoredNetwork | undefined
  /** The endpoints of a network on this host. */
  endpointsOf: (networkId: string) => readonly Endpoint[]
  /** Runs an action in the host's namespace. */
  onHost: <T>(act: () => T) => T
  clock: Clock
  rng: Rng
  log: Logger
}

interface Client {
  containerId: string
  path: string
  endpoints: readonly Endpoint[]
  settings: ResolverSettings
  listener: Promise<DnsListener | undefined>
  /** The listener while it works. */
  opened: DnsListener | undefined
  /** The delays before a failed listener is opened again. */
  restarts: Backoff
  /** The number of forwarded queries in progress. */
  forwarding: number
  vacant: VacantNames
  gone: AbortController
}

/** Further queries are refused, so that a container in a loop does not use up the daemon's descriptors. */
const forwardingMax = 100
const restartFirstMs = 1_000
const restartMaxMs = 60_000
/** How long a query waits for the first names of overlay networks. Resolvers give up after 5 s (resolv.conf(5)). */
const namesWaitMs = 2_000
/** How long an ending name server waits for upstream servers. */
const drainMaxMs = 2_000

/** The name server at 127.0.0.11 of this node's containers. */
export class DnsService implements SandboxWatcher, Disposable {
  private readonly clients = new Map<string, Client>()
  /** Wakes the queries that wait for the first names of overlay networks. */
  private readonly awaitingNames = new Set<() => void>()

  constructor(private readonly deps: DnsServiceDeps) {}

  changed(
    containerId: string,
    path: string,
    connected: readonly Endpoint[],
    settings: ResolverSettings | undefined,
  ): void {
    // The network of the HTTP proxies has no names.
    const endpoints = connected.filter(({ networkName }) => networkName !== httpNetworkName)
    // The container's names are also answered to others.
    this.deps.onChange?.()
    const present = this.clients.get(containerId)
    if (present) {
      present.endpoints = endpoints
      present.settings = settings ?? present.settings
      return
    }
    if (!settings) return
    const client: Client = {
      containerId,
      path,
      endpoints,
      settings,
      listener: Promise.resolve(undefined),
      opened: undefined,
      restarts: new Backoff(this.deps.rng, restartFirstMs, restartMaxMs),
      forwarding: 0,
      vacant: new VacantNames(this.deps.clock),
      gone: new AbortController(),
    }
    // Each forwarded query listens to it.
    setMaxListeners(0, client.gone.signal)
    this.clients.set(containerId, client)
    this.listen(client)
  }

  removed(containerId: string): void {
    this.deps.onChange?.()
    const client = this.clients.get(containerId)
    if (!client) return
    this.clients.delete(containerId)
    client.gone.abort(new Error('the container is gone'))
    void client.listener.then((listener) => listener?.[Symbol.dispose]())
  }

  /** Resolves when the container can send queries. */
  async ready(containerId: string): Promise<void> {
    await this.clients.get(containerId)?.listener
  }

  /** Call it after each change of the names on overlay networks. */
  overlayNamesChanged(): void {
    if (!this.deps.overlayNames.isComplete) return
    delete this.deps.inherited?.overlayNames
    for (const wake of [...this.awaitingNames]) wake()
  }

  /** The containers whose queries are answered now, with their listeners in the same order. */
  snapshot(): LocalNames & { listeners: DnsListener[] } {
    const clients = [...this.clients.values()].filter(({ opened }) => opened)
    const networkIds = new Set(clients.flatMap(({ endpoints }) => endpoints.map(({ networkId }) => networkId)))
    return {
      clients: clients.map(({ containerId, path, endpoints, settings }) => ({
        containerId,
        path,
        endpoints,
        settings,
      })),
      networks: [...networkIds].flatMap((id) => {
        const network = this.deps.network(id)
        return network ? [{ network, endpoints: hasLocalNames(network) ? this.deps.endpointsOf(id) : [] }] : []
      }),
      listeners: clients.flatMap(({ opened }) => opened ?? []),
    }
  }

  /** Reads no more queries, and waits for a short time until the others are answered. Dispose it next. */
  async drain(): Promise<void> {
    const drained = Promise.all([...this.clients.values()].map(async ({ opened }) => opened?.drain()))
    await withTimeout(this.deps.clock, drainMaxMs, drained, () => unavailable('an answer is late')).catch(
      (err: unknown) => this.deps.log.debug('some DNS queries of containers get no answer', { err }),
    )
  }

  [Symbol.dispose](): void {
    for (const containerId of [...this.clients.keys()]) this.removed(containerId)
  }

  /** Answers the container's queries. A failed listener is opened again after a delay. */
  private listen(client: Client): void {
    const { clock, log, inherited, onChange } = this.deps
    const restart = (err: unknown): undefined => {
      if (client.gone.signal.aborted) return
      client.opened = undefined
      onChange?.()
      log.error('the name server of a container failed: starting it again', { container: client.containerId, err })
      delay(clock, client.restarts.nextMs(), client.gone.signal).then(
        () => this.listen(client),
        () => undefined,
      )
    }
    const answer: AnswerQuery = (query, protocol) => this.answer(client, query, protocol)
    const sockets = inherited?.sockets.get(client.containerId)
    inherited?.sockets.delete(client.containerId)
    client.listener = DnsListener.open(client.path, answer, restart, sockets).then((listener) => {
      client.opened = listener
      onChange?.()
      return listener
    }, restart)
  }

  private async answer(client: Client, bytes: Buffer, protocol: 'udp' | 'tcp'): Promise<Buffer | undefined> {
    try {
      return await this.respond(client, bytes, protocol)
    } catch (err) {
      this.deps.log.debug('cannot answer a DNS query of a container', { container: client.containerId, err })
      return headerOnly(bytes, ResponseCode.serverFailure)
    }
  }

  private async respond(client: Client, bytes: Buffer, protocol: 'udp' | 'tcp'): Promise<Buffer | undefined> {
    const query = readQuery(bytes)
    if (query === undefined) return undefined
    if (query === 'malformed') return headerOnly(bytes, ResponseCode.formatError)
    if (!isPlainQuery(query)) return failureOf(query, ResponseCode.notImplemented)
    let found = this.lookUp(client, query)
    if (found.kind === 'forward' && hasOneLabel(query) && this.lacksNames(client)) {
      await this.awaitNames(client)
      found = this.lookUp(client, query)
    }
    const isUnsure = this.lacksNames(client)
    const response =
      found.kind === 'forward' ? await this.forwardQuery(client, query, bytes, protocol) : answerTo(query, found)
    // Clients remember that a name does not exist, but ask again after a failure.
    if (isUnsure && responseCodeOf(response) === ResponseCode.noSuchName)
      return failureOf(query, ResponseCode.serverFailure)
    return found.kind !== 'forward' && protocol === 'udp' ? fitUdp(query, response) : response
  }

  private lookUp(client: Client, { question }: Query): Resolved {
    const zone = { scopes: this.scopesOf(client), subnets: this.subnetsOf(client), rng: this.deps.rng }
    const found = resolve(zone, question)
    if (found.kind === 'answer' && found.isVacant) client.vacant.add(question.name)
    const isSearch = found.kind === 'forward' && client.vacant.isSearch(question.name, client.settings.search ?? [])
    return isSearch ? { kind: 'absent' } : found
  }

  private overlayScopeOf(networkId: string, asker?: string, own?: OwnNames): NameScope | undefined {
    const { overlayNames, inherited } = this.deps
    return overlayNames.scopeOf(networkId, asker, own) ?? inherited?.overlayNames?.scopeOf(networkId, asker, own)
  }

  /** Whether the names of one of its networks are still unknown, because the previous daemon left none. */
  private lacksNames({ endpoints }: Client): boolean {
    if (this.deps.overlayNames.isComplete) return false
    return endpoints.some(
      ({ networkId }) => this.deps.network(networkId)?.driver === 'overlay' && !this.overlayScopeOf(networkId),
    )
  }

  private async awaitNames(client: Client): Promise<void> {
    if (client.forwarding >= forwardingMax) return
    client.forwarding++
    await new Promise<void>((wake) => {
      const timer = this.deps.clock.setTimer(namesWaitMs, () => end())
      const end = (): void => {
        timer.cancel()
        this.awaitingNames.delete(end)
        wake()
      }
      this.awaitingNames.add(end)
    })
    client.forwarding--
  }

  private async forwardQuery(client: Client, query: Query, bytes: Buffer, protocol: 'udp' | 'tcp'): Promise<Buffer> {
    const { settings, path, gone } = client
    const plain = hasOneLabel(query)
    if (settings.ndotsSet && plain) return failureOf(query, ResponseCode.noSuchName)
    // Containers on internal networks only must not reach the outside, not even by DNS. They may have a name server
    // there.
    const outside = gatewayEndpoint(client.endpoints, 4) ?? gatewayEndpoint(client.endpoints, 6)
    const upstreams = settings.upstreams.filter(({ fromHost }) => outside || !fromHost)
    if (upstreams.length === 0) return failureOf(query, plain ? ResponseCode.noSuchName : ResponseCode.serverFailure)
    if (client.forwarding >= forwardingMax) return failureOf(query, ResponseCode.refused)
    client.forwarding++
    try {
      const within = <T>({ fromHost }: Upstream, act: () => T): T =>
        fromHost ? this.deps.onHost(act) : inNetns(path, act)
      return (
        (await forward(bytes, protocol, upstreams, within, this.deps.clock, gone.signal)) ??
        failureOf(query, ResponseCode.serverFailure)
      )
    } finally {
      client.forwarding--
    }
  }

  private scopesOf({ endpoints }: Client): NameScope[] {
    return byPriority(endpoints).flatMap((endpoint) => {
      const { networkId, networkName, links = {}, ipv4Address, ipv6Address } = endpoint
      const network = this.deps.network(networkId)
      if (network && hasLocalNames(network))
        return [withLinks(localScope(networkName, this.deps.endpointsOf(networkId)), links)]
      const scope =
        network?.driver === 'overlay'
          ? this.overlayScopeOf(networkId, ipv4Address || ipv6Address, ownNamesOf(endpoint))
          : undefined
      return scope ? [withLinks(scope, links)] : []
    })
  }

  private subnetsOf({ endpoints }: Client): string[] {
    return endpoints.flatMap(
      ({ networkId }) => this.deps.network(networkId)?.ipam.config.map(({ subnet }) => subnet) ?? [],
    )
  }
}

/** As in Docker, the default network has no container names, nor has the one that only leads outside. */
function hasLocalNames({ name, driver }: StoredNetwork): boolean {
  return driver !== 'overlay' && name !== 'bridge' && name !== gatewayNetworkName
}

function ownNamesOf({ containerName, ownNames, ipv4Address, ipv6Address }: Endpoint): OwnNames | undefined {
  const addresses = [ipv4Address, ipv6Address].filter((address) => address !== '')
  return ownNames && { taskName: containerName, names: ownNames, addresses }
}

function hasOneLabel({ question }: Query): boolean {
  return !question.name.replace(/\.$/, '').includes('.')
}

/** Ties go by interface, eth2 before eth10: a restarted daemon does not know the order of attachment. */
function byPriority(endpoints: readonly Endpoint[]): Endpoint[] {
  return [...endpoints].sort(
    (a, b) =>
      Number(b.role === 'main') - Number(a.role === 'main') ||
      b.gatewayPriority - a.gatewayPriority ||
      a.interfaceName.length - b.interfaceName.length ||
      (a.interfaceName < b.interfaceName ? -1 : 1),
  )
}
