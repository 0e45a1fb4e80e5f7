import type { Links } from '../kernel/link.js'
import type { Netns } from '../kernel/netns.js'
import type { Endpoint, StoredNetwork } from './endpoint.js'
import type { ExposedPort, Family, NetworkSpec, PortBinding } from './types.js'

/** The namespace of a container while it is entered. */
export interface OpenSandbox {
  netns: Netns
  links: Links
}

/** A driver's answer about a network that shall be created. */
export interface NewNetworkFacts {
  scope: 'local' | 'global'
  /** Whether its networks connect containers of several hosts. */
  acrossHosts: boolean
  /** Families whose subnets have no gateway unless the user gives one. */
  withoutGateway: readonly Family[]
}

/** The wanted settings of an endpoint. */
export interface CreatedEndpoint {
  /** The file of the container's namespace. */
  sandboxPath: string
  exposedPorts: readonly ExposedPort[]
  /** A free interface name in the container with this prefix, or the name that the user asked for. */
  nameFor: (prefix: string) => string
}

/**
 * The driver of one kind of network. All methods may be repeated: they complete what exists and ignore what is already
 * removed. They are synchronous, except that the removal of devices is awaited. Addresses are allocated before a driver
 * is called.
 *
 * Plugins answer late, and only once. They have methods of their own for that, which are called before the synchronous
 * ones: `examine` and `registerNetwork`, `createEndpoint`, `beforeLeave`.
 */
export interface NetworkDriver {
  readonly name: string
  /** Whether this driver's networks have subnets, and its endpoints addresses. */
  readonly hasAddresses: boolean
  /** False if endpoints have no MAC addresses of their own. */
  readonly hasMacs?: boolean
  /** Whether it chooses the MAC addresses that users leave open. */
  readonly choosesMacs?: boolean
  /** Whether a container's default route leads to its device, not to a gateway. */
  routesByDevice?(network: StoredNetwork): boolean
  /** Throws `invalid` for options that cannot work, before anything is created. */
  validate(spec: NetworkSpec): void
  /** False if the network's subnets of this family have no gateway unless the user gives one. */
  hasGateway?(network: StoredNetwork, family: Family): boolean
  /** The families that the host must forward for the network. The default is none. */
  forwards?(network: StoredNetwork): Family[]
  /** Called before a network is created. Throws `notFound` if this host does not have the driver. */
  examine?(spec: NetworkSpec): Promise<NewNetworkFacts>
  /** Called once for a new network, whose record is stored. After a rejection, nothing of the network exists. */
  registerNetwork?(network: StoredNetwork): Promise<void>
  /** Creates the network's devices and rules. Also called for each known network at start. */
  createNetwork(network: StoredNetwork): void
  /** Removes rules at once, and devices before the promise resolves. */
  removeNetwork(network: StoredNetwork): Promise<void>
  /**
   * Prepares what takes time before a container is connected. Rejects with the reason if this host cannot have the
   * network.
   */
  prepare?(network: StoredNetwork): Promise<void>
  /**
   * Called once for a new endpoint, whose record is stored. Returns the record with what the driver chose. After a
   * rejection, nothing of the endpoint exists.
   */
  createEndpoint?(network: StoredNetwork, endpoint: Endpoint, request: CreatedEndpoint): Promise<Endpoint>
  /** Connects a container's namespace. `endpoint` has its addresses and device names. */
  join(network: StoredNetwork, endpoint: Endpoint, sandbox: OpenSandbox): void
  /**
   * Describes the first difference between the network and the kernel. The inside of a container's namespace is not
   * compared, because the container may have changed it on purpose.
   */
  findDrift?(network: StoredNetwork, endpoints: readonly Endpoint[]): string | undefined
  /** Restores the network's devices. Returns the endpoints that must join again, for their interface or a new MTU. */
  repair?(network: StoredNetwork, endpoints: readonly Endpoint[]): readonly Endpoint[]
  /** Resolves when the container can reach everything on the network. Without it, that is right after `join`. */
  waitUntilReachable?(network: StoredNetwork): Promise<void>
  /**
   * The endpoint has the container's default route from now on, and publishes its ports, which may have changed.
   * Without `bindings`, it has it no more.
   */
  setExternalConnectivity?(endpoint: Endpoint, bindings: readonly PortBinding[] | undefined): Promise<void>
  /** Called while the container's namespace still has the endpoint's interface. Never rejects. */
  beforeLeave?(endpoint: Endpoint): Promise<void>
  /** Called before a namespace is removed, for what the next container may need before the kernel has removed it. */
  release?(endpoint: Endpoint, sandbox: OpenSandbox): void
  /** Removes the endpoint's devices from a namespace that stays. `inSandbox` does nothing if the namespace is gone. */
  leave(
    network: StoredNetwork,
    endpoint: Endpoint,
    inSandbox: (act: (sandbox: OpenSandbox) => void) => void,
  ): Promise<void>
  /** Removes the rest of an endpoint whose namespace is gone. Rejects with `unavailable` to be called again later. */
  cleanUpEndpoint?(network: StoredNetwork, endpoint: Endpoint): void | Promise<void>
  /** Names for a new endpoint's devices: in the container (a prefix for a number) and on the host. */
  deviceNames(network: StoredNetwork, endpointId: string): { containerPrefix: string; host: string }
}
