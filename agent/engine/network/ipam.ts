import { invalid, StatusError } from '#base/errors.js'
import { familyOf } from '#base/ip-family.js'
import type { IpamConfig, Subnet } from './types.js'
import type { AddressPool } from './options.js'
import {
  addressNumber,
  addressText,
  containsAddress,
  containsPrefix,
  avoidRoutes,
  firstFree,
  isSizeRequest,
  lastAddress,
  overlaps,
  parseSubnet,
  prefixText,
} from '#model/networks/subnet.js'
import type { Prefix } from '#model/networks/subnet.js'
import { AddressRange } from '#model/networks/address-range.js'

/**
 * Allocates the addresses of one host's networks. It is plain bookkeeping with the time as an argument. Nothing is
 * stored: the allocations are rebuilt from the endpoints at start.
 */

/** Docker's own pools: 172.17/16 to 172.31/16 without the ends that clouds use, then 192.168/16 in /20 subnets. */
export const defaultAddressPools: readonly AddressPool[] = [
  ...[17, 18, 19].map((n) => ({ base: `172.${n}.0.0/16`, size: 16 })),
  { base: '172.20.0.0/14', size: 16 },
  { base: '172.24.0.0/14', size: 16 },
  { base: '172.28.0.0/14', size: 16 },
  { base: '192.168.0.0/16', size: 20 },
]

/** How long a released address rests, until old neighbour and connection entries for it have expired. */
export const releaseRestMs = 5_000

/** The addresses of one subnet. */
export class AddressSpace {
  readonly prefix: Prefix
  private readonly addresses: AddressRange<true>

  /** Reserves the gateway, auxiliary, network and broadcast addresses. */
  constructor(
    readonly subnet: Subnet,
    private readonly networkName: string,
  ) {
    this.prefix = parseSubnet(subnet.subnet)
    const range = subnet.ipRange === undefined ? this.prefix : parseSubnet(subnet.ipRange)
    this.addresses = new AddressRange(range.base, lastAddress(range), 'lowest')
    if (hasNetworkAddress(this.prefix)) {
      this.addresses.claim(this.prefix.base, true)
      // IPv6 has no broadcast.
      if (this.prefix.family === 4) this.addresses.claim(lastAddress(this.prefix), true)
    }
    if (subnet.gateway !== '') this.addresses.claim(addressNumber(subnet.gateway), true)
    for (const address of Object.values(subnet.auxiliaryAddresses)) this.addresses.claim(addressNumber(address), true)
  }

  /**
   * The lowest address that is neither taken nor resting. If only resting ones are left, the one that rested the
   * longest, which is better than to refuse a start. Throws `exhausted` if all are taken.
   */
  allocate(nowMs: number): string {
    const value = this.addresses.allocate(true, nowMs) ?? this.addresses.allocateResting(true)
    if (value !== undefined) return addressText(this.prefix.family, value)
    throw new StatusError(
      'exhausted',
      `no available IPv${this.prefix.family} addresses on this network's address pools: ${this.networkName} (${this.subnet.ipRange ?? this.subnet.subnet}); ` +
        'remove containers from it or make a network with a larger subnet',
    )
  }

  /** Allocates this address, even if it rests. Throws `invalid` outside the subnet, `forbidden` if it is taken. */
  reserve(address: string): string {
    if (!containsAddress(this.prefix, address)) {
      throw invalid(
        `no configured subnet contains IP address ${address}: network ${this.networkName} is ${this.subnet.subnet}`,
      )
    }
    const value = addressNumber(address)
    if (this.addresses.ownerOf(value))
      throw new StatusError('forbidden', `Address already in use: ${address} on network ${this.networkName}`)
    this.addresses.claim(value, true)
    return addressText(this.prefix.family, value)
  }

  /** Releases the address, which rests from `nowMs`. Ignores one that was not taken. */
  release(address: string, nowMs: number): void {
    this.addresses.release(addressNumber(address), nowMs + releaseRestMs)
  }
}

/** The subnets of a new network. */
export interface SubnetRequest {
  config: readonly IpamConfig[]
  enableIpv4: boolean
  enableIpv6: boolean
  /** False if a subnet of this family has no gateway unless the user gives one. */
  hasGateway?: (family: 4 | 6) => boolean
  pools: readonly AddressPool[]
  /** Subnets of this host's other networks. They must never overlap. */
  inUse: readonly Prefix[]
  /** The subnets that the host is connected to. They are avoided in a choice, but the user may give them. */
  onHost: readonly Prefix[]
  /** The subnets that it has routes to. They are avoided while others are free. */
  routed?: readonly Prefix[]
  /** 40 random bits for a unique local IPv6 prefix (RFC 4193), if one must be generated. */
  uniqueLocalBits: () => bigint
}

/**
 * Completes the requested ranges with subnets and gateways. Throws `invalid` for values that do not fit together,
 * `forbidden` if a subnet overlaps another network's, and `exhausted` if the pools are used up.
 */
export function planSubnets(request: SubnetRequest): Subnet[] {
  const planned: Subnet[] = []
  const inUse = [...request.inUse]
  const add = (prefix: Prefix, config: IpamConfig): void => {
    planned.push(completeSubnet(prefix, config, request.hasGateway?.(prefix.family) ?? true))
    inUse.push(prefix)
  }
  // Named subnets go first, so that a chosen one cannot take their addresses.
  const isChosen = ({ subnet = '' }: IpamConfig): number => Number(isSizeRequest(subnet))
  for (const config of request.config.toSorted((a, b) => isChosen(a) - isChosen(b))) {
    if (config.subnet === undefined || config.subnet === '') continue
    const prefix = parseSubnet(config.subnet)
    if (prefix.family === 4 ? !request.enableIpv4 : !request.enableIpv6) continue
    if (isSizeRequest(config.subnet)) {
      if (config.ipRange || config.gateway || Object.keys(config.auxiliaryAddresses ?? {}).length > 0)
        throw invalid(`subnet ${config.subnet} only names a size: a range, gateway or auxiliary address needs a subnet`)
      add(chooseSubnet(prefix.family, request, inUse, prefix.length), {})
      continue
    }
    if (inUse.some((other) => overlaps(other, prefix))) {
      throw new StatusError(
        'forbidden',
        `invalid pool request: Pool overlaps with other one on this address space: ${config.subnet}`,
      )
    }
    add(prefix, config)
  }
  const hasFamily = (family: 4 | 6): boolean => planned.some((one) => familyOf(one.subnet) === family)
  // An entry without a subnet may still request a gateway or range in the chosen one. Only IPv4 is chosen by range.
  const open = request.config.find((config) => config.subnet === undefined || config.subnet === '') ?? {}
  if (request.enableIpv4 && !hasFamily(4)) {
    if (open.ipRange || open.gateway)
      throw invalid('user specified ipRange or gateway needs a subnet: give one in IPAM.Config')
    add(chooseSubnet(4, request, inUse), open)
  }
  if (request.enableIpv6 && !hasFamily(6)) add(chooseSubnet(6, request, inUse), {})
  return planned
}

/** The first free subnet in the pools. With the `length` 0, each pool's own size counts. */
function chooseSubnet(family: 4 | 6, request: SubnetRequest, inUse: readonly Prefix[], length = 0): Prefix {
  const bases = request.pools
    .map((pool) => ({ base: parseSubnet(pool.base), length: pool.size }))
    .filter(({ base }) => base.family === family)
  if (family === 6 && bases.length === 0) {
    const base = (0xfdn << 120n) | (request.uniqueLocalBits() << 80n)
    bases.push({ base: { family: 6, base, length: 48 }, length: 64 })
  }
  const fitting =
    length === 0 ? bases : bases.filter(({ base }) => base.length <= length).map(({ base }) => ({ base, length }))
  if (length > 0 && fitting.length === 0)
    throw invalid(`invalid address pool: no default address pool has room for a /${length}: ask for a smaller subnet`)
  const found = avoidRoutes(request.routed ?? [], (routed) =>
    firstFree(fitting, [...inUse, ...request.onHost, ...routed]),
  )
  if (found) return found
  throw new StatusError(
    'exhausted',
    'all predefined address pools have been fully subnetted: remove unused networks, give a subnet, or add a default address pool',
  )
}

function completeSubnet(prefix: Prefix, config: IpamConfig, hasGateway: boolean): Subnet {
  const subnet = prefixText(prefix)
  const within = (what: string, address: string): void => {
    if (!containsAddress(prefix, address)) throw invalid(`invalid subnet ${subnet}: ${what} ${address} is not in it`)
  }
  try {
    let range: Prefix | undefined
    if (config.ipRange) {
      range = parseSubnet(config.ipRange)
      if (!containsPrefix(prefix, range))
        throw invalid(`invalid ip-range ${config.ipRange}: it is not in the subnet ${subnet}`)
    }
    for (const [name, address] of Object.entries(config.auxiliaryAddresses ?? {}))
      within(`auxiliary address ${name}`, address)
    if (config.gateway) within('gateway', config.gateway)
    const chosen = (): string => firstUsable(prefix, range, Object.values(config.auxiliaryAddresses ?? {}))
    const gateway = config.gateway || (hasGateway ? chosen() : '')
    return {
      subnet,
      ...(range && { ipRange: prefixText(range) }),
      gateway: gateway && addressText(prefix.family, addressNumber(gateway)),
      auxiliaryAddresses: { ...config.auxiliaryAddresses },
    }
  } catch (thrown) {
    if (thrown instanceof TypeError) throw invalid(`invalid IPAM configuration of ${subnet}: ${thrown.message}`)
    throw thrown
  }
}

/** The first address is the subnet itself, except in a subnet of two addresses (RFC 3021, RFC 6164). */
const hasNetworkAddress = ({ family, length }: Prefix): boolean => length < (family === 4 ? 31 : 127)

function firstUsable(prefix: Prefix, range: Prefix | undefined, auxiliary: readonly string[]): string {
  const from = range ?? prefix
  const taken = new Set(auxiliary.map(addressNumber))
  for (
    let at = from.base === prefix.base && hasNetworkAddress(prefix) ? from.base + 1n : from.base;
    at <= lastAddress(from);
    at++
  ) {
    if (!taken.has(at)) return addressText(prefix.family, at)
  }
  throw invalid(`no room for a gateway in ${prefixText(from)}: give one or a larger subnet`)
}
