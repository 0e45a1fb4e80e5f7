import type { HttpRoute } from '#model/http/http-route.js'
import type { OwnPorts, SleepState } from '#model/networks/network-table.js'
import type { MaintenanceRules } from '#model/stacks/stack-maintenance.js'

/**
 * Everything that a node's proxy serves. No part of it is changed in place. A list or map that is the same object as in
 * the state before costs no work.
 */
export interface ProxyState {
  settings: ProxySettings
  /** Whether the health path tells load balancers to avoid this node. */
  isDrained?: boolean
  /** Whether the host lacks its device on the proxies' network, and so reaches no task. */
  isUnplugged?: boolean
  /** Whether the ports refuse connections, because the node is cut off and can serve no route. */
  isClosed?: boolean
  /** The services whose requests wait for no task, because the node is cut off from theirs. */
  unreachedServices?: ReadonlySet<string>
  /** If there are any, the health path fails while none of them answers. */
  witnesses?: readonly HealthWitness[]
  /** Of two routes with one name and path, the earlier one is served. */
  routes: readonly ProxyRoute[]
  /** By the ID of the service. */
  tasks: ReadonlyMap<string, readonly ProxyTask[]>
  /** The services that may sleep and have no serving task, by ID. Their requests wait for the daemon's answer. */
  sleepers?: ReadonlyMap<string, SleepState>
  /** The services whose requests wait for a new task, even if none is on its way yet. */
  holdingServices?: ReadonlySet<string>
  /** The users' maintenance pages, by the ID of the service. They also answer while it has no task. */
  pages?: ReadonlyMap<string, Uint8Array>
  /** The digests of the stacks' rows from which pages and rules of maintenance were read, by the stack's name. */
  stacks?: ReadonlyMap<string, { digest: string }>
  /** Of two certificates with one name, the earlier one is served. */
  certificates: readonly ProxyCertificate[]
  /** For clients that send no name or an unknown one. Without it their handshake fails. */
  defaultCertificate?: ProxyKeyPair
  /** Lines of `USER:HASH`, by the name of their secret. A route whose secret is missing admits nobody. */
  users: ReadonlyMap<string, string>
  /** The thumbprint of the ACME account's key (RFC 7638), or empty. */
  acmeThumbprint: string
  /** The names whose HTTP-01 challenges the proxy answers. Those of other names go to their tasks. */
  orderedNames?: readonly string[]
}

export interface ProxySettings {
  httpPort: number
  httpsPort: number
  /** The subnets of proxies whose `X-Forwarded-*` headers are believed. */
  trustedProxies: readonly string[]
  /** The subnets of load balancers whose connections begin with the PROXY protocol. */
  proxyProtocolSources?: readonly string[]
  headerBytesMax?: number
}

export interface ProxyRoute {
  serviceId: string
  route: HttpRoute
  maySleep?: boolean
  /** Present while the route is behind the maintenance page. */
  maintenance?: MaintenanceRules
}

/** A task on another node, with a port on which it listens. */
export interface HealthWitness {
  address: string
  port: number
}

export interface ProxyTask {
  id: string
  /** Without a prefix length. */
  address: string
  /** Whether it gets new requests. Open requests go on either way. */
  isServing: boolean
  /** Its share of the requests, relative to the other tasks of its service: 1 (the default) to 256. */
  weight?: number
  ownPorts?: OwnPorts
}

export interface ProxyKeyPair {
  chainPem: string
  keyPem: string
}

export interface ProxyCertificate extends ProxyKeyPair {
  /** The names for which it is served, with wildcards. */
  names: readonly string[]
}
