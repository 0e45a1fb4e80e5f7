import type { OutsideNetwork } from './outside-network.js'

/** `--default-address-pool base=10.10.0.0/16,size=24`. */
export interface AddressPool {
  base: string
  size: number
}

/** The daemon's network options, with dockerd's meanings. */
export interface NetworkOptions {
  /** Device of the default network: `skep0` by default, `none` for no default network. */
  bridge?: string
  /** Addresses and prefix lengths of the default bridge: `172.20.0.1/16`. */
  bip?: string
  bip6?: string
  /** Gateways of the default network's containers, in place of the bridge's own addresses. */
  defaultGateway?: string
  defaultGateway6?: string
  fixedCidr?: string
  fixedCidrV6?: string
  ipv6?: boolean
  mtu?: number
  /** Whether containers of the default network may reach one another. The default is true. */
  icc?: boolean
  ipMasquerade?: boolean
  /** Address for published ports of the default network without one: `0.0.0.0` if not set. */
  defaultHostIp?: string
  defaultAddressPools?: AddressPool[]
  /** Options of new networks, by driver, which a request may replace. */
  defaultDriverOptions?: Readonly<Record<string, Readonly<Record<string, string>>>>
  /** Whether the host may become a router when forwarding is turned on for containers. */
  forwardNoDrop?: boolean
  /** Whether to turn on IP forwarding, which containers need to reach the outside. The default is true. */
  forwarding?: boolean
  /** Families for which skep adds no firewall rules. Published ports of these are relayed by the daemon. */
  unruled?: readonly (4 | 6)[]
  /** Whether others reach published ports at the containers' own addresses too. */
  directRouting?: boolean
  /** Packets with this firewall mark reach containers, past their published ports. */
  acceptedMark?: { mark: number; mask: number }
  /** Set if the host's network is not the daemon's own. */
  outside?: OutsideNetwork
  /** Name of the nftables table, by default `skep`. Daemons that share a namespace need different ones. */
  tableName?: string
}
