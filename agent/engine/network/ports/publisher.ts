import { isIP } from 'node:net'
import { errnoOf, internal, invalid, messageOf, StatusError } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { formatAddress, parseAddress } from '../../kernel/address-bytes.js'
import { familyOf } from '#base/ip-family.js'
import type { Endpoint, SandboxPort } from '../endpoint.js'
import { relayedProtocols } from './family-relay.js'
import type { FamilyRelay, FamilyRelays } from './family-relay.js'
import type { HostTable } from '../firewall/host-table.js'
import type { PortForward } from '../firewall/host-ruleset.js'
import { isWildcard, parseHostPort } from './port-allocator.js'
import type { PortAllocator, PortLease, PortRange } from './port-allocator.js'
import { Protocol } from '../types.js'
import type { PortBinding } from '../types.js'

/** How many ephemeral ports to try until one is free for both families. */
const bothFamiliesAttemptsMax = 64

export const allowNeedsRoot =
  'a port cannot admit only some subnets without root, because the addresses of clients may be hidden'

/** Published ports of containers: reserved host ports, and the entries in the host's table. */
export class Publisher {
  private readonly leases = new Map<string, PortLease[]>()
  /** By container id, and by `<protocol> <host IP> <host port>`. */
  private readonly relays = new Map<string, Map<string, FamilyRelay>>()

  constructor(
    private readonly ports: PortAllocator,
    private readonly table: HostTable,
    /** Called with the host's UDP ports whose target changed. */
    private readonly forgetUdpFlows: (hostPorts: ReadonlySet<number>) => void,
    private readonly relay: Pick<FamilyRelays, 'start'> & {
      /** Whether the host has IPv6. */
      hasIpv6: () => boolean
      /** Whether rules cannot redirect ::1 to containers. */
      servesLoopback6: () => boolean
      /** Families without any rules. */
      unruled: readonly (4 | 6)[]
      /** Whether another program forwards the ports, and hides the addresses of some clients. */
      hidesClients?: boolean
    },
    private readonly log: Logger,
  ) {}

  /**
   * Publishes all bindings to the endpoint, or none. `hostIp` is the default for bindings without an address. Throws
   * `internal` with Docker's text if a port is not available.
   */
  publish(endpoint: Endpoint, bindings: readonly PortBinding[], hostIp: string): SandboxPort[] {
    const leases: PortLease[] = []
    let published: SandboxPort[] = []
    try {
      const leased = new Map<PortBinding, PortLease[]>()
      // An automatic port must not take one that another binding requests.
      for (const binding of [...bindings].sort((a, b) => choiceOf(a) - choiceOf(b))) {
        const taken = this.lease(endpoint, binding, hostIp)
        leases.push(...taken)
        leased.set(binding, taken)
      }
      const { endpointId } = endpoint
      published = bindings.flatMap((binding) => {
        const { containerPort, protocol, restriction } = binding
        const taken = leased.get(binding) ?? []
        return taken.map(({ hostIp: ip, hostPort }) => ({
          containerPort,
          protocol,
          hostIp: ip,
          hostPort,
          endpointId,
          ...(restriction && { restriction }),
        }))
      })
      this.update(forwardsOf(endpoint, published), [])
      this.startRelays(endpoint.containerId, endpoint, published, leases)
    } catch (thrown) {
      for (const lease of leases) lease.release()
      if (thrown instanceof StatusError && thrown.kind === 'invalid') throw thrown
      throw internal(
        `driver failed programming external connectivity on endpoint ${endpoint.containerName} (${endpoint.endpointId}): ${messageOf(thrown)}`,
        thrown,
      )
    }
    this.leases.set(endpoint.containerId, [...(this.leases.get(endpoint.containerId) ?? []), ...leases])
    return published
  }

  /** Restores the ports of a container from an earlier run, whose entries are already in the table. */
  adopt(containerId: string, endpoints: readonly Endpoint[], published: readonly SandboxPort[]): void {
    const leases = published.map(({ protocol, hostIp, hostPort, restriction }) => {
      const lease = this.ports.adopt(protocol, hostIp, hostPort, restriction !== undefined)
      if (lease.stolen) {
        this.log.warn(
          'another program uses a published port; connections to it are still redirected to the container',
          {
            container: containerId,
            port: `${hostIp}:${hostPort}/${protocol}`,
          },
        )
      }
      return lease
    })
    this.leases.set(containerId, leases)
    for (const endpoint of endpoints) this.startRelays(containerId, endpoint, published, leases)
  }

  /** Stops publishing the ports. Entries are removed first, so that a released port no longer leads to a container. */
  withdraw(containerId: string, endpoints: readonly Endpoint[], published: readonly SandboxPort[]): void {
    this.update(
      [],
      endpoints.flatMap((endpoint) => forwardsOf(endpoint, published)),
    )
    for (const relay of this.relays.get(containerId)?.values() ?? []) relay[Symbol.dispose]()
    this.relays.delete(containerId)
    for (const lease of this.leases.get(containerId) ?? []) lease.release()
    this.leases.delete(containerId)
  }

  /** Moves the ports of `from` to `to` in one transaction. */
  move(from: Endpoint, to: Endpoint, published: readonly SandboxPort[]): SandboxPort[] {
    const moved = published.map((port) =>
      port.endpointId === from.endpointId ? { ...port, endpointId: to.endpointId } : port,
    )
    // `to` may already have ports: add only the new ones.
    const coming = published
      .filter((port) => port.endpointId === from.endpointId)
      .map((port) => ({ ...port, endpointId: to.endpointId }))
    this.update(forwardsOf(to, coming), forwardsOf(from, published))
    this.startRelays(to.containerId, to, coming, this.leases.get(to.containerId) ?? [])
    return moved
  }

  /** Closes the sockets that reserve ports. The rules stay. */
  close(): void {
    for (const relay of [...this.relays.values()].flatMap((relays) => [...relays.values()])) relay[Symbol.dispose]()
    this.relays.clear()
    for (const lease of [...this.leases.values()].flat()) lease.release()
    this.leases.clear()
  }

  /** Relays flows of a family that the endpoint has no address of, which rules cannot do. */
  private startRelays(
    containerId: string,
    endpoint: Endpoint,
    published: readonly SandboxPort[],
    leases: readonly PortLease[],
  ): void {
    const relays = this.relays.get(containerId) ?? new Map<string, FamilyRelay>()
    for (const { protocol, hostIp, hostPort, containerPort, endpointId, restriction } of published) {
      if (endpointId !== endpoint.endpointId) continue
      const key = `${protocol} ${hostIp} ${hostPort}`
      const { ipv4Address, ipv6Address } = endpoint
      const address = hostIp.includes(':') ? ipv6Address || ipv4Address : ipv4Address || ipv6Address
      const isLoopback = (hostIp === '::' || hostIp === '::1') && this.relay.servesLoopback6()
      const isUnruled = this.relay.unruled.includes(hostIp.includes(':') ? 6 : 4)
      const isRelayed = relayedProtocols.includes(protocol) && (isLoopback || isUnruled)
      if ((hasFamily(endpoint, hostIp) && !isRelayed) || address === '') {
        relays.get(key)?.stop()
        relays.delete(key)
        continue
      }
      const target = { address, port: containerPort }
      const present = relays.get(key)
      if (present) present.target = target
      const lease = leases.find(
        (one) => one.protocol === protocol && one.hostIp === hostIp && one.hostPort === hostPort,
      )
      const fd = present || protocol === 'sctp' ? undefined : lease?.serve()
      if (fd !== undefined && protocol !== 'sctp')
        relays.set(key, this.relay.start(protocol, { fd, family: familyOf(hostIp) }, target, restriction))
    }
    if (relays.size > 0) this.relays.set(containerId, relays)
  }

  private update(added: readonly PortForward[], removed: readonly PortForward[]): void {
    this.table.updateForwards(added, removed)
    const udpPorts = [...added, ...removed]
      .filter((forward) => forward.protocol === 'udp')
      .map((forward) => forward.hostPort)
    try {
      this.forgetUdpFlows(new Set(udpPorts))
    } catch (err) {
      // New clients are served. Only clients that were already sending must wait until their flow expires.
      this.log.warn('cannot remove tracked UDP flows', { err })
    }
  }

  private lease(endpoint: Endpoint, binding: PortBinding, defaultHostIp: string): PortLease[] {
    if (!Number.isInteger(binding.containerPort) || binding.containerPort < 1 || binding.containerPort > 65_535) {
      throw invalid(`invalid containerPort: ${binding.containerPort}`)
    }
    if (!Object.hasOwn(Protocol, binding.protocol)) throw invalid(`invalid protocol: ${String(binding.protocol)}`)
    if (binding.restriction?.allowedSubnets.length && this.relay.hidesClients) throw invalid(allowNeedsRoot)
    let range = parseHostPort(binding.hostPort ?? '')
    const addresses = hostAddresses(endpoint, binding, defaultHostIp, this.relay.hasIpv6())
    for (let attempt = 1; ; attempt++) {
      const leases: PortLease[] = []
      try {
        for (const address of addresses)
          leases.push(this.leaseOne(endpoint, binding, address, leases[0]?.hostPort, range))
        return leases
      } catch (thrown) {
        for (const lease of leases) lease.release()
        // An automatic port that is free in one family may be taken in the other. A fixed port has no alternative.
        const another = leases.length > 0 && (range === undefined || range.first < range.last)
        if (!another || attempt === bothFamiliesAttemptsMax) throw thrown
        if (range && leases[0]) range = { first: Math.min(leases[0].hostPort + 1, range.last), last: range.last }
      }
    }
  }

  private leaseOne(
    endpoint: Endpoint,
    binding: PortBinding,
    hostIp: string,
    samePort: number | undefined,
    range: PortRange | undefined,
  ): PortLease {
    const { protocol, containerPort } = binding
    const wanted = samePort === undefined ? range : { first: samePort, last: samePort }
    try {
      const isAwaited = binding.restriction !== undefined
      return wanted
        ? this.ports.fromRange(protocol, hostIp, wanted, isAwaited)
        : this.ports.ephemeralPort(protocol, hostIp, isAwaited)
    } catch (thrown) {
      const code = errnoOf(thrown)
      if (code === undefined) throw thrown
      const reason = bindReasons[code] ?? messageOf(thrown)
      throw internal(
        `failed to bind host port for ${bracketIpv6(hostIp)}:${wanted?.first ?? 0}:${targetOf(endpoint, hostIp)}:${containerPort}/${protocol}: ${reason}`,
        thrown,
      )
    }
  }
}

/** How many host ports besides the first are acceptable. */
function choiceOf({ hostPort = '' }: PortBinding): number {
  const range = parseHostPort(hostPort)
  return range ? range.last - range.first : Number.MAX_SAFE_INTEGER
}

/** The host table's entries for this endpoint. For a family that it has no address of, only private ports have one. */
export function forwardsOf(endpoint: Endpoint, published: readonly SandboxPort[]): PortForward[] {
  return published
    .filter((port) => port.endpointId === endpoint.endpointId)
    .map(({ protocol, hostIp, hostPort, containerPort, restriction }) => {
      const targetIp = hostIp.includes(':') ? endpoint.ipv6Address : endpoint.ipv4Address
      return { protocol, hostIp, hostPort, targetIp, targetPort: containerPort, ...(restriction && { restriction }) }
    })
    .filter((forward) => forward.targetIp !== '' || forward.restriction !== undefined)
}

const hasFamily = (endpoint: Endpoint, ip: string): boolean =>
  (ip.includes(':') ? endpoint.ipv6Address : endpoint.ipv4Address) !== ''

/** Translates errors of `bind` to Docker's texts. */
const bindReasons: Record<string, string> = {
  EADDRINUSE: 'address already in use',
  EADDRNOTAVAIL: 'cannot assign requested address',
  EACCES: 'permission denied',
}

/** The addresses of a binding. Without one, all families of the endpoint. */
function hostAddresses(
  endpoint: Endpoint,
  binding: PortBinding,
  defaultHostIp: string,
  hostHasIpv6: boolean,
): string[] {
  const asked = binding.hostIp ?? ''
  const hostIp = asked === '' ? defaultHostIp : asked
  if (isIP(hostIp) === 0 || hostIp.includes('%')) throw invalid(`invalid host IP address: ${hostIp}`)
  // Normalize the address, because it is compared with others and written into rules.
  const address = formatAddress(parseAddress(hostIp))
  const relayed = relayedProtocols.includes(binding.protocol)
  if (asked === '' && isWildcard(address)) {
    const both = ['0.0.0.0', '::'].filter(
      (ip) => hasFamily(endpoint, ip) || (relayed && (ip === '0.0.0.0' || hostHasIpv6)),
    )
    if (both.length > 0) return both
  }
  if (!hasFamily(endpoint, address) && !relayed) {
    const family = address.includes(':') ? 'IPv6' : 'IPv4'
    throw invalid(
      `cannot publish ${binding.protocol} on ${address}: the container has no ${family} address on network ${endpoint.networkName}`,
    )
  }
  return [address]
}

const bracketIpv6 = (address: string): string => (address.includes(':') ? `[${address}]` : address)
const targetOf = (endpoint: Endpoint, hostIp: string): string =>
  hostIp.includes(':') ? bracketIpv6(endpoint.ipv6Address) : endpoint.ipv4Address
