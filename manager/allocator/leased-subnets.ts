import { internal } from '#base/errors.js'
import type { IpamConfig, LeasedPool, Leases, NetworkSpec } from '#model/network.js'
import { addressNumber, addressText, parseSubnet, prefixText } from '#model/networks/subnet.js'
import { hasAddress } from './address-list.js'
import type { LeaseBook } from './lease-book.js'

/** How many subnets a plugin may propose until one is free in the swarm. */
const proposalsMax = 32

interface WantedSubnet {
  config: IpamConfig
  family: 4 | 6
  /** Absent until the plugin has given it. */
  pool: LeasedPool | undefined
}

/** The address without a prefix length, in its usual spelling. */
export function plainAddress(text: string): string {
  const [address = ''] = text.split('/', 1)
  return addressText(address.includes(':') ? 6 : 4, addressNumber(address))
}

/** The subnets in the spec, and one of the plugin's choice for each family that has none there. */
function wantedSubnets({ ipam, ipv6Enabled }: NetworkSpec, { pools }: Leases): WantedSubnet[] {
  const usable = pools.filter(({ refused }) => !refused)
  const configs = ipam?.configs ?? []
  const named = configs.flatMap((config): WantedSubnet[] => {
    if (config.subnet === '') return []
    const block = parseSubnet(config.subnet)
    return [{ config, family: block.family, pool: usable.find(({ subnet }) => subnet === prefixText(block)) }]
  })
  const open = (family: 4 | 6): WantedSubnet[] => {
    if (named.some((one) => one.family === family)) return []
    const pool = usable.find(({ subnet }) => parseSubnet(subnet).family === family)
    return [{ config: { subnet: '', range: '', gateway: '', auxAddresses: {} }, family, pool }]
  }
  return [...open(4), ...named, ...(ipv6Enabled ? open(6) : [])]
}

const lacksGateway = ({ gateway }: IpamConfig, pool: LeasedPool): boolean =>
  gateway === '' ? pool.gateway === '' : pool.gateway !== plainAddress(gateway)

const missingAuxiliary = ({ auxAddresses }: IpamConfig, { addresses }: Leases): string | undefined =>
  Object.values(auxAddresses).find((address) => !hasAddress(addresses, address))

/** The network's subnets with their gateways. Undefined until the plugin has given all of them. */
export function leasedSubnets(spec: NetworkSpec, leases: Leases): IpamConfig[] | undefined {
  const configs: IpamConfig[] = []
  for (const { config, pool } of wantedSubnets(spec, leases)) {
    if (!pool || lacksGateway(config, pool) || missingAuxiliary(config, leases) !== undefined) return undefined
    configs.push({ ...config, subnet: pool.subnet, gateway: pool.gateway })
  }
  return configs
}

/**
 * Borrows the next thing that a new network lacks: a pool, its gateway or an auxiliary address. False if nothing is
 * missing. `isTaken` tells which subnets the plugin may not choose.
 */
export async function borrowNextPart(
  spec: NetworkSpec,
  book: LeaseBook,
  isTaken: (subnet: string) => boolean,
): Promise<boolean> {
  const { leases } = book
  const wanted = wantedSubnets(spec, leases)
  const stray = leases.pools.find((pool) => !pool.refused && !wanted.some((one) => one.pool === pool))
  if (stray) await book.refusePool(stray)
  if (stray) throw internal(`${stray.subnet} was given, which the network has not asked for`)
  for (const { config, family, pool } of wanted) {
    const auxiliary = missingAuxiliary(config, leases)
    if (!pool) {
      if (leases.pools.filter(({ refused }) => refused).length >= proposalsMax)
        throw internal('all proposed subnets are in use in the swarm: give the network one with --subnet')
      await book.borrowPool({ subnet: config.subnet, range: config.range, family })
    } else if (config.subnet === '' && isTaken(pool.subnet)) await book.refusePool(pool)
    else if (lacksGateway(config, pool)) await book.borrowAddress(pool, config.gateway, true)
    else if (auxiliary !== undefined) await book.borrowAddress(pool, auxiliary)
    else continue
    return true
  }
  return false
}
