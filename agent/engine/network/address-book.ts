import { StatusError } from '#base/errors.js'
import type { Clock } from '#base/clock.js'
import type { Endpoint, StoredNetwork } from './endpoint.js'
import { prefixLengthOf } from './endpoint.js'
import { disablesIpv6 } from './endpoint-options.js'
import { AddressSpace } from './ipam.js'
import { nodeLocalDrivers } from '#model/network.js'
import { containsAddress, parseSubnet } from '#model/networks/subnet.js'
import type { EndpointSettings, Subnet } from './types.js'

/** The addresses of a new endpoint: empty and 0 for a family that the network lacks. */
export type EndpointAddresses = Pick<
  Endpoint,
  'ipv4Address' | 'ipv4PrefixLength' | 'ipv4Gateway' | 'ipv6Address' | 'ipv6PrefixLength' | 'ipv6Gateway'
>

/** Allocates the addresses of all networks except networks of IPAM plugins, with one address space for each subnet. */
export class AddressBook {
  private readonly spaces = new Map<string, AddressSpace[]>()

  constructor(private readonly clock: Clock) {}

  addNetwork(network: StoredNetwork): void {
    // Where the managers give the addresses, they know whose the auxiliary ones are.
    const isOfManagers = network.scope === 'swarm' && !nodeLocalDrivers.includes(network.driver)
    this.spaces.set(
      network.id,
      (network.pools ? [] : network.ipam.config).map(
        (subnet) => new AddressSpace(isOfManagers ? { ...subnet, auxiliaryAddresses: {} } : subnet, network.name),
      ),
    )
  }

  removeNetwork(networkId: string): void {
    this.spaces.delete(networkId)
  }

  /** Reserves the addresses that an endpoint kept from an earlier run. */
  adopt(endpoint: Endpoint): void {
    for (const address of [endpoint.ipv4Address, endpoint.ipv6Address]) {
      if (address === '') continue
      this.spaceOf(endpoint.networkId, address)?.reserve(address)
    }
  }

  /**
   * Allocates an address of each family of the network, or the requested ones: all or none. `hasBridge` tells whether the
   * host is the gateway of an overlay network.
   */
  allocate(network: StoredNetwork, settings: EndpointSettings, hasBridge = false): EndpointAddresses {
    // Nothing leaves an internal network, and another network leads out of an overlay network without a bridge.
    const isOverlay = network.driver === 'overlay'
    const leadsOut = !network.internal && (!isOverlay || hasBridge)
    const leadsOut6 = leadsOut && (!isOverlay || (network.enableIpv6 && !disablesIpv6(settings)))
    const ipv4 = this.take(network, 4, settings.ipv4Address)
    try {
      const ipv6 = takesIpv6(network, settings) ? this.take(network, 6, settings.ipv6Address) : noAddress
      return {
        ipv4Address: ipv4.address,
        ipv4PrefixLength: ipv4.prefixLength,
        ipv4Gateway: leadsOut ? ipv4.gateway : '',
        ipv6Address: ipv6.address,
        ipv6PrefixLength: ipv6.prefixLength,
        ipv6Gateway: leadsOut6 ? ipv6.gateway : '',
      }
    } catch (thrown) {
      if (ipv4.address !== '') this.spaceOf(network.id, ipv4.address)?.release(ipv4.address, this.clock.monotonicMs())
      throw thrown
    }
  }

  /** Releases an endpoint's addresses. They rest before they are used again. */
  release(endpoint: Pick<Endpoint, 'networkId' | 'ipv4Address' | 'ipv6Address'>): void {
    for (const address of [endpoint.ipv4Address, endpoint.ipv6Address]) {
      if (address !== '') this.spaceOf(endpoint.networkId, address)?.release(address, this.clock.monotonicMs())
    }
  }

  private take(
    network: StoredNetwork,
    family: 4 | 6,
    wanted: string | undefined,
  ): { address: string; prefixLength: number; gateway: string } {
    const spaces = (this.spaces.get(network.id) ?? []).filter((space) => space.prefix.family === family)
    const space = wanted ? (spaces.find((one) => containsAddress(one.prefix, wanted)) ?? spaces[0]) : spaces[0]
    if (!space) {
      if (!wanted) return noAddress
      throw new StatusError(
        'invalid',
        `cannot give the container ${wanted}: network ${network.name} has no IPv${family} subnet`,
      )
    }
    const address = wanted ? space.reserve(wanted) : this.allocateFrom(spaces)
    const from = spaces.find((one) => containsAddress(one.prefix, address)) ?? space
    return {
      address,
      prefixLength: prefixLengthOf(from.subnet.subnet),
      gateway: gatewayOf(from.subnet),
    }
  }

  private allocateFrom(spaces: readonly AddressSpace[]): string {
    let refusal: unknown
    for (const space of spaces) {
      try {
        return space.allocate(this.clock.monotonicMs())
      } catch (thrown) {
        refusal = thrown
      }
    }
    throw refusal
  }

  private spaceOf(networkId: string, address: string): AddressSpace | undefined {
    return (this.spaces.get(networkId) ?? []).find((space) => containsAddress(space.prefix, address))
  }
}

const noAddress = { address: '', prefixLength: 0, gateway: '' }

/** False if the container turns IPv6 off. On an overlay network, it keeps the address that other nodes know it by. */
function takesIpv6({ driver }: StoredNetwork, settings: EndpointSettings): boolean {
  return driver === 'overlay' || !disablesIpv6(settings)
}

/** Docker's names of auxiliary addresses that containers use as their gateway, in place of the bridge's address. */
export const defaultGatewayNames = { 4: 'DefaultGatewayIPv4', 6: 'DefaultGatewayIPv6' } as const

function gatewayOf({ auxiliaryAddresses, gateway, subnet }: Subnet): string {
  return auxiliaryAddresses[defaultGatewayNames[subnet.includes(':') ? 6 : 4]] ?? gateway
}

/** The prefixes of existing networks, which new ones must not overlap. */
export function prefixesOf(networks: readonly StoredNetwork[]): ReturnType<typeof parseSubnet>[] {
  return networks.flatMap((network) => network.ipam.config.map((config) => parseSubnet(config.subnet)))
}
