/**
 * JSON types of the Engine API, version 1.55: networks. Names and nesting follow Docker's published definition. Every
 * field is optional, because old clients omit fields that they do not know.
 */

export interface Network {
  Name?: string
  Id?: string
  Created?: string
  Scope?: string
  Driver?: string
  EnableIPv4?: boolean
  EnableIPv6?: boolean
  IPAM?: IPAM
  Internal?: boolean
  Attachable?: boolean
  Ingress?: boolean
  ConfigFrom?: ConfigReference
  ConfigOnly?: boolean
  Containers?: Record<string, NetworkContainer>
  Options?: Record<string, string>
  Labels?: Record<string, string>
  Peers?: PeerInfo[] | null
  /**
   * Why this node cannot set up a network of the cluster, which it retries. Absent if all is well. Not in Docker's
   * definition.
   */
  Problems?: string[]
  /** By name, only in verbose answers. */
  Services?: Record<string, NetworkServiceInfo>
}

/** A service on a network, in verbose answers. Docker's definition omits it, but its client reads it. */
export interface NetworkServiceInfo {
  VIP: string
  Ports: string[]
  LocalLBIndex: number
  Tasks: { Name: string; EndpointID: string; EndpointIP: string; Info: Record<string, string> }[]
}

export interface ConfigReference {
  Network?: string
}

export interface IPAM {
  Driver?: string
  Config?: IPAMConfig[]
  Options?: Record<string, string> | null
}

export interface IPAMConfig {
  Subnet?: string
  IPRange?: string
  Gateway?: string
  AuxiliaryAddresses?: Record<string, string>
}

export interface NetworkContainer {
  Name?: string
  EndpointID?: string
  MacAddress?: string
  IPv4Address?: string
  IPv6Address?: string
}

export interface PeerInfo {
  Name?: string
  IP?: string
}

export interface NetworkCreateResponse {
  Id?: string
  Warning?: string
}

export interface EndpointSettings {
  IPAMConfig?: EndpointIPAMConfig | null
  Links?: string[] | null
  MacAddress?: string
  Aliases?: string[] | null
  DriverOpts?: Record<string, string> | null
  GwPriority?: number
  NetworkID?: string
  EndpointID?: string
  Gateway?: string
  IPAddress?: string
  IPPrefixLen?: number
  IPv6Gateway?: string
  GlobalIPv6Address?: string
  GlobalIPv6PrefixLen?: number
  DNSNames?: string[] | null
  /** Only in answers, for a task of `skep deploy`. */
  Skep?: { Role?: EndpointRole; OwnNames?: string[] }
}

/** Connections arrive at an `entry`, and are led to the address on the `main` network. */
export type EndpointRole = 'main' | 'entry'

export interface EndpointIPAMConfig {
  IPv4Address?: string
  IPv6Address?: string
  LinkLocalIPs?: string[]
}
