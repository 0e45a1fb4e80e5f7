import type { Annotations, Driver, Meta } from './object.js'
import type { NetworkId } from './ids.js'
import { overlaps, parseSubnet } from './networks/subnet.js'

/** A subnet of a network. The allocator chooses values for empty texts. */
export interface IpamConfig {
  /** CIDR. */
  subnet: string
  /** CIDR within the subnet, or empty. */
  range: string
  gateway: string
  /** Reserved addresses by name. */
  auxAddresses: Record<string, string>
}

/** A user's settings for a network of the cluster. */
export interface NetworkSpec extends Annotations {
  driver: Driver
  ipv6Enabled: boolean
  internal: boolean
  attachable: boolean
  ingress: boolean
  ipam?: { driver: Driver; configs: IpamConfig[] }
  /** `swarm`, or `local` for a network that refers to a node's own one. */
  scope: string
  /** The name of a config-only network with its settings. */
  configFrom: string
}

/** A cluster network. */
export interface Network {
  id: NetworkId
  meta: Meta
  spec: NetworkSpec
  /** Set by the allocator. */
  driverState?: Driver
  /**
   * With an IPAM plugin, each range is the gateway alone. That leaves the managers' own allocator nothing to give.
   * `askedIpam` has the ranges for users.
   */
  ipam?: { driver: Driver; configs: IpamConfig[] }
  pendingDelete: boolean
  /** Absent without an IPAM plugin. */
  leases?: Leases
  /** Whether a stack's file defines it. Absent if that was not recorded: see `isFromStackFile`. */
  isFromFile?: boolean
}

/** The subnets and addresses that a network has from its IPAM plugin, and has to give back. */
export interface Leases {
  pools: LeasedPool[]
  /** Single addresses and runs such as `10.1.0.1-10.1.0.200`, gateways included. */
  addresses: string[]
}

/** A request to an IPAM plugin. It chooses the subnet if that is empty. */
export interface PoolRequest extends Pick<IpamConfig, 'subnet' | 'range'> {
  addressSpace: string
  family: 4 | 6
  options: Record<string, string>
}

/** A subnet from an IPAM plugin. */
export interface GivenPool {
  /** The plugin's name for the pool. */
  id: string
  addressSpace: string
  subnet: string
  /** Empty until the plugin has given one. */
  gateway: string
}

export interface LeasedPool extends GivenPool {
  /** The network cannot use it, and gives it back once it has another. */
  refused: boolean
}

/** The name of the built-in allocator of addresses. */
export const builtInIpam = 'default'

/** The type of IPAM drivers among a node's plugins, as in Docker. */
export const ipamDriverType = 'ipamdriver'

/** The name of the plugin that gives a network its addresses. Undefined for the built-in allocator. */
export function ipamPluginOf({ ipam }: NetworkSpec): string | undefined {
  const name = ipam?.driver.name
  return name === '' || name === builtInIpam ? undefined : name
}

/** The allocated subnets of a network, with the ranges that its user asked for. */
export function askedIpam({ spec, ipam }: Pick<Network, 'spec' | 'ipam'>): Network['ipam'] {
  if (!ipam || ipamPluginOf(spec) === undefined) return ipam
  const rangeIn = (subnet: string): string =>
    spec.ipam?.configs.find(({ range }) => range !== '' && overlaps(parseSubnet(range), parseSubnet(subnet)))?.range ??
    ''
  return { ...ipam, configs: ipam.configs.map((config) => ({ ...config, range: rangeIn(config.subnet) })) }
}

/** The network drivers that every node has. All others are plugins. */
const builtInDrivers: readonly string[] = ['overlay', 'bridge', 'macvlan', 'ipvlan', 'host', 'none', 'null']

/** Whether a driver's name, which may be empty for the default, belongs to a plugin. */
export function isPluginDriver(name: string): boolean {
  return name !== '' && !builtInDrivers.includes(name)
}

/** Built-in drivers that connect no hosts. Each node makes a swarm's network of one for itself, with its own addresses. */
export const nodeLocalDrivers: readonly string[] = ['bridge', 'macvlan', 'ipvlan']

/** The label of objects that represent every node's own networks, as Docker names it. */
export const predefinedLabel = 'com.docker.swarm.predefined'

/** Whether the network is one that every node has by itself: `host`, `bridge` or `none`. */
export function isPredefinedNetwork({ spec }: Pick<Network, 'spec'>): boolean {
  return spec.labels[predefinedLabel] === 'true'
}

/**
 * The option of an overlay network with its VXLAN identifier, as Docker names it. The managers set it, and nodes read
 * it.
 */
export const vniOption = 'com.docker.network.driver.overlay.vxlanid_list'

/** The option of a network with its MTU, as Docker names it. The managers check it, and nodes read it. */
export const mtuOption = 'com.docker.network.driver.mtu'
/** The smallest and largest MTU that the kernel allows for an Ethernet device. */
export const mtuMin = 68
export const mtuMax = 65_535
