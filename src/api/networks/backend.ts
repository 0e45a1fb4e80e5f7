import type { EndpointSettings, Network, NetworkCreateResponse } from '#model/engine-api/network.js'
import type { NetworkRows } from '#model/networks/network-table.js'
import type { ServiceTrace, TraceRequest } from '#model/networks/service-trace.js'

/** The body of `POST /networks/create`. */
export interface NetworkCreateBody
  extends Pick<
    Network,
    | 'Name'
    | 'Driver'
    | 'Scope'
    | 'Internal'
    | 'Attachable'
    | 'Ingress'
    | 'ConfigOnly'
    | 'ConfigFrom'
    | 'IPAM'
    | 'EnableIPv4'
    | 'EnableIPv6'
    | 'Options'
    | 'Labels'
  > {
  /** Old clients use it to request a unique name. Names are always unique here. */
  CheckDuplicate?: boolean
}

/** Needs of the network endpoints: this host's own networks. `ref` is a name, an id or a unique prefix of an id. */
export interface NetworksBackend {
  /** Local networks, and the networks of the cluster that this host uses, with their containers. */
  list(): Promise<Network[]>
  /** Throws `notFound`: "network x not found". */
  inspect(ref: string): Promise<Network>
  /** Throws `conflict` for a name in use or an overlapping subnet. */
  create(body: NetworkCreateBody): Promise<NetworkCreateResponse>
  /** Throws `forbidden` while containers use it, and for predefined networks, as in Docker. */
  remove(ref: string): Promise<void>
  /** `ref` may also be the id of an attachable cluster network. */
  connect(ref: string, container: string, endpoint: EndpointSettings): Promise<void>
  /**
   * The members of a cluster network as this node knows them, or with `ask` as a manager does. Undefined if neither is
   * available.
   */
  rows(networkId: string, ask: boolean): Promise<NetworkRows | undefined>
  /** Faults of a cluster network on this node, as messages. */
  problems(networkId: string): string[]
  /**
   * Checks the network that a request takes its settings from. Throws `notFound` if this host does not have it, and
   * `forbidden` if the request has settings of its own. Throws `invalid` for options that no bridge can have.
   */
  checkConfiguration(body: NetworkCreateBody): Promise<void>
  /** Whether the driver is a plugin whose networks belong to the whole cluster. False if there is no such plugin. */
  isGlobalDriver(name: string): Promise<boolean>
  /** Throws `forbidden` for a subnet of this host's interfaces. */
  checkSubnets(subnets: readonly string[]): Promise<void>
  /** Traces a service from this node or another one. Throws `notFound`, `conflict`. */
  trace(request: TraceRequest, node: string | undefined): Promise<ServiceTrace>
  disconnect(ref: string, container: string, force: boolean): Promise<void>
  /** Publishes an event for the removal of unused networks. */
  publishPruneEvent(): void
}
