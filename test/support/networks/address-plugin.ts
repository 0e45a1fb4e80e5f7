import { addressNumber, addressText, lastAddress, parseSubnet } from '#model/networks/subnet.js'

type Fields = Record<string, unknown>

/**
 * The state and the answers of a strict IPAM plugin: it gives the lowest free address, and refuses to give a pool or an
 * address twice, or to take back what it has not given.
 */
export class AddressPlugin {
  /** The given addresses by subnet, which is also the id of the pool. */
  readonly pools = new Map<string, Set<string>>()
  /** The subnets that it proposes, in this order. */
  subnets = ['10.88.0.0/24', '10.88.1.0/24', 'fd77::/64']

  /** All that is given, sorted. */
  given(): string[] {
    return [...this.pools].flatMap(([subnet, addresses]) => [subnet, ...addresses]).sort()
  }

  answer(method: string, body: Fields): Fields {
    const id = String(body['PoolID'])
    switch (method.replace('IpamDriver.', '')) {
      case 'GetDefaultAddressSpaces':
        return { LocalDefaultAddressSpace: 'near', GlobalDefaultAddressSpace: 'far' }
      case 'RequestPool':
        return this.requestPool(body)
      case 'ReleasePool':
        return this.pools.delete(id) ? {} : { Error: 'no such pool' }
      case 'RequestAddress':
        return this.requestAddress(id, String(body['Address']))
      case 'ReleaseAddress':
        return this.pools.get(id)?.delete(String(body['Address'])) ? {} : { Error: 'no such address' }
      default:
        return {}
    }
  }

  private requestPool({ AddressSpace, Pool, V6 }: Fields): Fields {
    if (AddressSpace !== 'far') return { Error: 'not the address space of swarms' }
    const subnet = String(Pool) || this.subnets.find((one) => !this.pools.has(one) && one.includes(':') === V6)
    if (subnet === undefined || this.pools.has(subnet)) return { Error: 'no such pool is free' }
    this.pools.set(subnet, new Set())
    return { PoolID: subnet, Pool: subnet }
  }

  private requestAddress(subnet: string, wanted: string): Fields {
    const given = this.pools.get(subnet)
    if (!given) return { Error: 'no such pool' }
    const block = parseSubnet(subnet)
    // It starts elsewhere than the built-in allocator, so that tests see who chose.
    let value = wanted === '' ? block.base + 4n : addressNumber(wanted)
    while (wanted === '' && given.has(addressText(block.family, value))) value++
    const address = addressText(block.family, value)
    if (value >= lastAddress(block)) return { Error: 'the pool is used up' }
    if (given.has(address)) return { Error: 'the address is taken' }
    given.add(address)
    return { Address: `${address}/${block.length}` }
  }
}
