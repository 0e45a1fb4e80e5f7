import type { GivenPool } from '#model/network.js'
import type {
  EndpointInfo,
  ExposedPort,
  Network,
  PortBinding,
  PortRestriction,
  PublishedPort,
  ResolverSettings,
  SandboxMode,
} from './types.js'

/** A stored endpoint: what the API shows, and what the driver needs to find it again. */
export interface Endpoint extends EndpointInfo {
  /** The device in the host's namespace. Empty for drivers without one. */
  hostLink: string
  /** On networks with isolated containers: the ids or names of containers whose exposed ports this one can reach. */
  linkedTo?: string[]
  /** With isolated containers or a plugin's driver: the ports that linked containers can reach. */
  exposedPorts?: ExposedPort[]
  /** Further addresses of the interface that the user asked for. */
  linkLocalAddresses?: string[]
  /** Set if the container's kernel parameters turn IPv6 off for the interface. */
  ipv6Disabled?: true
  /** On networks of plugins: what the plugin made. */
  plugin?: PluginPart
  /** Set when the container left it, until all plugins know that. */
  leaving?: true
}

export interface PluginPart {
  /** The name on the host of the device that is the container's interface. Undefined if there is none. */
  device?: string
  routes: StaticRoute[]
  /** Whether the container needs another network to reach the outside. */
  needsGateway: boolean
  /** Whether the plugin knows that the endpoint has the container's default route. */
  leads?: boolean
}

/** A route through the endpoint's interface. Without a gateway, the destination is on the link. */
export interface StaticRoute {
  destination: string
  gateway?: string
}

/** A container's stored network state. */
export interface Sandbox {
  containerId: string
  mode: SandboxMode
  published: SandboxPort[]
  /** The ports to publish, including those without a suitable endpoint yet. */
  bindings: PortBinding[]
  /** Whether the container uses the name server at 127.0.0.11. */
  resolver?: ResolverSettings
}

/** A published port and its target. One requested port may be published for both families. */
export interface SandboxPort extends PublishedPort {
  endpointId: string
  restriction?: PortRestriction
}

/** A stored network. */
export interface StoredNetwork extends Network {
  /** Whether the bridge or parent device existed before the network, and must stay after it. */
  adoptedDevice?: boolean
  /** The subnets that come from an IPAM plugin. */
  pools?: PluginPool[]
}

/** A subnet that a plugin allocated. */
export type PluginPool = Omit<GivenPool, 'gateway'>

/**
 * The endpoint of the container's default route, chosen as Docker does: the highest gateway priority, then the first
 * network name. Only endpoints that have a gateway of the family, or need none, can be chosen.
 */
export function gatewayEndpoint<E extends EndpointInfo>(endpoints: readonly E[], family: 4 | 6): E | undefined {
  const leadsOut = (endpoint: E): boolean => {
    const [gateway, address] =
      family === 4 ? [endpoint.ipv4Gateway, endpoint.ipv4Address] : [endpoint.ipv6Gateway, endpoint.ipv6Address]
    return gateway !== '' || (endpoint.routedByDevice === true && address !== '')
  }
  return [...endpoints]
    .filter(leadsOut)
    .sort(
      (a, b) =>
        b.gatewayPriority - a.gatewayPriority ||
        (a.networkName < b.networkName ? -1 : a.networkName > b.networkName ? 1 : 0),
    )[0]
}

/** The first unused name `<prefix>N`. */
export function nextInterfaceName(prefix: string, taken: readonly string[]): string {
  for (let n = 0; ; n++) if (!taken.includes(`${prefix}${n}`)) return `${prefix}${n}`
}

/**
 * The MAC address of an IPv4 address (`02:42` and its four bytes). A reused address keeps its MAC address, so neighbour
 * caches stay correct.
 */
export function macOfIpv4(address: string): string {
  const hex = address.split('.').map((part) => Number(part).toString(16).padStart(2, '0'))
  return `02:42:${hex.join(':')}`
}

/** A MAC address from 8 hexadecimal digits: locally administered, unicast. `kind` separates several uses of one id. */
export function macOfHex(digits: string, kind: '02:42' | '06:42' = '02:42'): string {
  return `${kind}:${(digits.slice(0, 8).match(/../g) ?? []).join(':')}`
}

/** The endpoint's addresses with their prefix lengths, one for each of its families. */
export function addressesOf(endpoint: Endpoint): [address: string, prefixLength: number][] {
  const both: [string, number][] = [
    [endpoint.ipv4Address, endpoint.ipv4PrefixLength],
    [endpoint.ipv6Address, endpoint.ipv6PrefixLength],
  ]
  return both.filter(([address]) => address !== '')
}

export function prefixLengthOf(subnet: string): number {
  return Number(subnet.split('/')[1])
}
