import type { Family } from '#base/ip-family.js'
/**
 * The plain values that the engine's networking exchanges with others. Addresses are text (`172.17.0.2`, `fd00::2`),
 * prefixes are `172.17.0.0/16`, times are milliseconds since the Unix epoch.
 */

import type { EndpointRole } from '#model/engine-api/network.js'

/** An IP version. */
export type { Family }

export const Protocol = { tcp: 'tcp', udp: 'udp', sctp: 'sctp' } as const
export type Protocol = (typeof Protocol)[keyof typeof Protocol]

/** A requested address range of a network: `IPAM.Config[]` of the Engine API. */
export interface IpamConfig {
  subnet?: string
  /** Allocate only from this part of the subnet. */
  ipRange?: string
  gateway?: string
  /** Addresses that are never allocated, with their names. */
  auxiliaryAddresses?: Record<string, string>
}

/** A client's request to create a network. */
export interface NetworkSpec {
  name: string
  /** `bridge` by default. */
  driver?: string
  /** No connection to or from the outside. */
  internal?: boolean
  enableIpv4?: boolean
  enableIpv6?: boolean
  attachable?: boolean
  ingress?: boolean
  options?: Record<string, string>
  labels?: Record<string, string>
  ipam?: { driver?: string; options?: Record<string, string>; config?: IpamConfig[] }
  /** Only keeps the settings, for other networks. */
  configOnly?: boolean
  /** The name of such a network, whose settings this one gets. */
  configFrom?: string
}

/** An allocated subnet, with all values set. */
export interface Subnet {
  subnet: string
  ipRange?: string
  /** Empty if there is none. */
  gateway: string
  auxiliaryAddresses: Record<string, string>
}

/** A network of this host, as it is stored and shown by `inspect`. */
export interface Network {
  /** 64 hexadecimal characters. */
  id: string
  name: string
  driver: string
  scope: 'local' | 'swarm' | 'global'
  createdMs: number
  internal: boolean
  enableIpv4: boolean
  enableIpv6: boolean
  attachable: boolean
  ingress: boolean
  options: Record<string, string>
  labels: Record<string, string>
  ipam: { driver: string; options: Record<string, string>; config: Subnet[] }
  /** Whether it only has settings for other networks, and no containers. */
  configOnly?: boolean
  /** The network that it has its settings from. */
  configFrom?: string
}

/** A network with its containers: `GET /networks/{id}`. The keys are container ids. */
export interface NetworkDetails extends Network {
  containers: Record<string, NetworkMember>
}

export interface NetworkMember {
  name: string
  endpointId: string
  macAddress: string
  /** With the prefix length. Empty if it has none. */
  ipv4Address: string
  ipv6Address: string
}

/** What makes a task's several addresses look like the one address of a container. */
export interface OwnAddressing {
  role?: EndpointRole
  /** Only on the main endpoint: the container publishes ports on its host. */
  hasHostPorts?: true
  /** The names that the container itself resolves to this endpoint first, in lower case. */
  ownNames?: string[]
}

/** A request to connect a container to a network. */
export interface EndpointSettings extends OwnAddressing {
  /** The container's name, for messages, inspection and the network's names. */
  containerName: string
  aliases?: string[]
  /** Names that only this container can look up, and the names on the network that they stand for. */
  links?: Record<string, string>
  /** Ids or names of containers whose exposed ports this one can reach even on a network with isolated containers. */
  linkedTo?: string[]
  /** The ports that linked containers can reach there. */
  exposedPorts?: ExposedPort[]
  ipv4Address?: string
  ipv6Address?: string
  /** The container's kernel parameters turn IPv6 off for this interface. */
  ipv6Disabled?: boolean
  /** Further addresses of the interface, from 169.254.0.0/16 and fe80::/10. Nobody allocates or resolves them. */
  linkLocalAddresses?: string[]
  macAddress?: string
  /** The endpoint with the highest number has the default route. */
  gatewayPriority?: number
  /**
   * `com.docker.network.endpoint.ifname` is the interface's name in the container, by default `ethN`.
   * `com.docker.network.endpoint.sysctls` sets its kernel parameters, such as `net.ipv4.conf.IFNAME.log_martians=1`.
   */
  driverOptions?: Record<string, string>
}

/** A container's connection to a network, as the Engine API shows it. */
export interface EndpointInfo extends OwnAddressing {
  endpointId: string
  networkId: string
  networkName: string
  containerId: string
  containerName: string
  aliases: string[]
  links?: Record<string, string>
  macAddress: string
  /** Empty and 0 if the endpoint has no address of the family. */
  ipv4Address: string
  ipv4PrefixLength: number
  ipv4Gateway: string
  ipv6Address: string
  ipv6PrefixLength: number
  ipv6Gateway: string
  /** The address from which the container calls out over IPv6, on a network without IPv6. */
  outboundIpv6Address?: string
  /** Whether the default route leads to its device without a gateway. */
  routedByDevice?: boolean
  gatewayPriority: number
  /** The name in the container. Empty for endpoints without their own interface. */
  interfaceName: string
  driverOptions: Record<string, string>
}

/** A port from a container's configuration: `ExposedPorts` of the Engine API. */
export interface ExposedPort {
  containerPort: number
  protocol: Protocol
}

/** A port to publish: one entry of `HostConfig.PortBindings`. */
export interface PortBinding {
  containerPort: number
  protocol: Protocol
  /** Empty for all addresses. */
  hostIp?: string
  /** Empty or `0` for any free port, `8080`, or `8000-8010` for the first free one of a range. */
  hostPort?: string
  restriction?: PortRestriction
}

/** Marks the private port of a task. It waits for its address, and answers only on the interface that has it. */
export interface PortRestriction {
  /** Empty admits every client. */
  allowedSubnets: string[]
}

/** A published port. */
export interface PublishedPort {
  containerPort: number
  protocol: Protocol
  hostIp: string
  hostPort: number
}

/** The network namespace of a container. */
export type SandboxMode =
  | { kind: 'own' }
  /** The daemon's own namespace. */
  | { kind: 'host' }
  /** A namespace of its own, with nothing but `lo`. */
  | { kind: 'none' }
  /** The namespace of another container. */
  | { kind: 'container'; containerId: string }

export interface SandboxInfo {
  containerId: string
  mode: SandboxMode
  /** The namespace's file for the OCI bundle. Undefined for `host`, where the bundle creates none. */
  path: string | undefined
}

/** A name server that gets forwarded queries. */
export interface Upstream {
  address: string
  /** Whether to query it from the host's namespace, because a container may have no route to the host's own servers. */
  fromHost: boolean
}

/** How to answer a container's queries besides the names of its networks. */
export interface ResolverSettings {
  upstreams: Upstream[]
  /** Whether the container set `ndots` above 0: then single-label names are tried with a search domain. */
  ndotsSet: boolean
  /** The container's search domains. Absent without any. */
  search?: string[]
}
