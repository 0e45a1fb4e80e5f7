import { internal, invalid, kindOf, messageOf, StatusError } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { GivenPool } from '#model/network.js'
import { containsAddress, overlaps, parseSubnet, type Prefix } from '#model/networks/subnet.js'
import { familyOf } from '#base/ip-family.js'
import type { Plugins } from '../../../plugin-protocol/plugins.js'
import type { EndpointAddresses } from '../../address-book.js'
import { disablesIpv6 } from '../../endpoint-options.js'
import type { Endpoint, PluginPool, StoredNetwork } from '../../endpoint.js'
import type { EndpointSettings, Family, IpamConfig, NetworkSpec, Subnet } from '../../types.js'
import type { AddressInSubnet } from './answers.js'
import { IpamCalls } from './ipam-calls.js'

/** The subnets of a new network, and what the plugin calls them. */
export interface PlannedPools {
  config: Subnet[]
  pools: PluginPool[]
}

/** How many subnets a plugin may propose until one is free on this host. */
const proposalsMax = 32
/** A key of libnetwork. */
const macLabel = 'com.docker.network.endpoint.macaddress'

/** Allocates the subnets and addresses of this host's own networks by plugins. */
export class IpamPlugins {
  constructor(
    private readonly plugins: Plugins,
    private readonly log: Logger,
  ) {}

  /**
   * The subnets of a new network. A subnet of the plugin's choice must not overlap the prefixes in `taken`. A rejection
   * leaves nothing allocated, as far as the plugin answers.
   */
  async requestPools(
    spec: NetworkSpec,
    { taken, withoutGateway }: { taken: readonly Prefix[]; withoutGateway: readonly Family[] },
  ): Promise<PlannedPools> {
    const driver = spec.ipam?.driver ?? ''
    const plugin = this.plugin(driver)
    const addressSpace = await plugin.addressSpace('Local')
    const planned: PlannedPools = { config: [], pools: [] }
    try {
      for (const [family, wanted] of wantedSubnets(spec)) {
        const { gateway: proposed, ...pool } = await this.requestPool(spec, addressSpace, family, wanted, taken)
        planned.pools.push(pool)
        const asksForGateway = wanted.gateway || (proposed === '' && !withoutGateway.includes(family))
        const gateway = asksForGateway ? (await plugin.requestGateway(pool, wanted.gateway ?? '')).address : proposed
        const subnet: Subnet = {
          subnet: pool.subnet,
          ...(wanted.ipRange && { ipRange: wanted.ipRange }),
          gateway,
          auxiliaryAddresses: { ...wanted.auxiliaryAddresses },
        }
        planned.config.push(subnet)
        for (const address of Object.values(subnet.auxiliaryAddresses)) await plugin.requestAddress(pool, address)
      }
      return planned
    } catch (thrown) {
      const released = this.releasePools(driver, planned)
      if (kindOf(thrown) !== 'unavailable') await released
      throw thrown
    }
  }

  /** Returns a network's subnets to the plugin. Failures are logged. */
  async releasePools(driver: string, { config, pools }: PlannedPools): Promise<void> {
    for (const pool of pools) {
      const subnet = config.find((one) => one.subnet === pool.subnet)
      const addresses = [subnet?.gateway ?? '', ...Object.values(subnet?.auxiliaryAddresses ?? {})]
      for (const address of addresses.filter((one) => one !== ''))
        if (!(await this.tryRelease(driver, (plugin) => plugin.releaseAddress(pool.id, address)))) return
      if (!(await this.tryRelease(driver, (plugin) => plugin.releasePool(pool.id)))) return
    }
  }

  /** An address of each family of the network, or the requested ones: all or none. */
  async allocate(network: StoredNetwork, settings: EndpointSettings, mac: string): Promise<EndpointAddresses> {
    const { driver } = network.ipam
    const needsMac = await this.plugin(driver).has('RequiresMACAddress')
    const options = needsMac ? { [macLabel]: settings.macAddress || mac } : undefined
    const ipv4 = await this.allocateOne(network, 4, settings.ipv4Address, options)
    const addresses = {
      ipv4Address: ipv4?.address ?? '',
      ipv4PrefixLength: ipv4?.prefixLength ?? 0,
      ipv4Gateway: gatewayFor(network, ipv4),
    }
    try {
      const ipv6 = disablesIpv6(settings)
        ? undefined
        : await this.allocateOne(network, 6, settings.ipv6Address, options)
      return {
        ...addresses,
        ipv6Address: ipv6?.address ?? '',
        ipv6PrefixLength: ipv6?.prefixLength ?? 0,
        ipv6Gateway: gatewayFor(network, ipv6),
      }
    } catch (thrown) {
      const released = this.release(network, { ipv4Address: addresses.ipv4Address, ipv6Address: '' })
      if (kindOf(thrown) !== 'unavailable') await released.catch(() => undefined)
      throw thrown
    }
  }

  /** Returns an endpoint's addresses to the plugin. Rejects with `unavailable` if it does not answer. */
  async release(network: StoredNetwork, endpoint: Pick<Endpoint, 'ipv4Address' | 'ipv6Address'>): Promise<void> {
    const { driver } = network.ipam
    for (const address of [endpoint.ipv4Address, endpoint.ipv6Address]) {
      const pool = address === '' ? undefined : poolOf(network, address)
      if (pool && !(await this.tryRelease(driver, (plugin) => plugin.releaseAddress(pool.id, address))))
        throw new StatusError('unavailable', `plugin ${driver} does not answer`)
    }
  }

  /**
   * Repeats what a network and its endpoints have, for plugins that keep nothing over a restart and say so. Failures
   * are logged.
   */
  async replay(network: StoredNetwork, endpoints: readonly Endpoint[]): Promise<void> {
    const { driver, config, options } = network.ipam
    const plugin = this.plugin(driver)
    try {
      if (!(await plugin.has('RequiresRequestReplay'))) return
      for (const pool of network.pools ?? []) {
        const subnet = config.find((one) => one.subnet === pool.subnet)
        const { family } = parseSubnet(pool.subnet)
        await plugin.requestPool({ ...pool, range: subnet?.ipRange ?? '', options, family })
        const own = endpoints.flatMap(({ ipv4Address, ipv6Address }) => [ipv4Address, ipv6Address])
        const used = [subnet?.gateway ?? '', ...Object.values(subnet?.auxiliaryAddresses ?? {}), ...own]
        for (const address of used.filter((one) => one !== '' && containsAddress(parseSubnet(pool.subnet), one)))
          await plugin.requestAddress(pool, address)
      }
    } catch (err) {
      this.log.warn('an IPAM plugin could not be told of a network that it gave addresses', {
        plugin: driver,
        network: network.name,
        err,
      })
    }
  }

  private async requestPool(
    spec: NetworkSpec,
    addressSpace: string,
    family: Family,
    { subnet = '', ipRange = '' }: IpamConfig,
    taken: readonly Prefix[],
  ): Promise<GivenPool> {
    const driver = spec.ipam?.driver ?? ''
    const request = { addressSpace, subnet, range: ipRange, family, options: spec.ipam?.options ?? {} }
    // Keep unusable subnets until there is a usable one, or the plugin would propose them again.
    const refused: PluginPool[] = []
    try {
      for (let tries = 0; tries < proposalsMax; tries++) {
        const pool = await this.plugin(driver).requestPool(request)
        if (subnet !== '' || !taken.some((other) => overlaps(other, parseSubnet(pool.subnet)))) return pool
        refused.push(pool)
      }
      throw internal(`plugin ${driver} only proposes subnets that this host already uses: give one with --subnet`)
    } finally {
      await this.releasePools(driver, { config: [], pools: refused })
    }
  }

  private async allocateOne(
    network: StoredNetwork,
    family: Family,
    wanted: string | undefined,
    options: Record<string, string> | undefined,
  ): Promise<AddressInSubnet | undefined> {
    const { driver } = network.ipam
    const pools = (network.pools ?? []).filter(({ subnet }) => familyOf(subnet) === family)
    const fitting = pools.filter(({ subnet }) => !wanted || containsAddress(parseSubnet(subnet), wanted))
    if (wanted && fitting.length === 0)
      throw invalid(`no configured subnet contains IP address ${wanted}: see "skep network inspect ${network.name}"`)
    let refusal: unknown
    for (const pool of fitting) {
      try {
        return await this.plugin(driver).requestAddress(pool, wanted ?? '', options)
      } catch (thrown) {
        if (kindOf(thrown) === 'unavailable') throw thrown
        refusal = thrown
      }
    }
    if (refusal !== undefined) throw internal(`no address for network ${network.name}: ${messageOf(refusal)}`, refusal)
    return undefined
  }

  private plugin(name: string): IpamCalls {
    return new IpamCalls(this.plugins, name)
  }

  /** Gives something back. A failure changes nothing here. False if the plugin does not answer. */
  private async tryRelease(driver: string, release: (plugin: IpamCalls) => Promise<void>): Promise<boolean> {
    try {
      await release(this.plugin(driver))
      return true
    } catch (err) {
      this.log.warn('an IPAM plugin failed to take something back', { plugin: driver, err })
      return kindOf(err) !== 'unavailable'
    }
  }
}

const poolOf = (network: StoredNetwork, address: string): PluginPool | undefined =>
  network.pools?.find(({ subnet }) => containsAddress(parseSubnet(subnet), address))

function gatewayFor(network: StoredNetwork, allocated: AddressInSubnet | undefined): string {
  if (!allocated || network.internal) return ''
  const subnet = network.ipam.config.find((one) => containsAddress(parseSubnet(one.subnet), allocated.address))
  return subnet?.gateway ?? ''
}

/** The requested subnets by family. Without any of a family, the plugin chooses one. */
function wantedSubnets({ ipam, enableIpv4 = true, enableIpv6 = false }: NetworkSpec): [Family, IpamConfig][] {
  const families = [...(enableIpv4 ? [4 as const] : []), ...(enableIpv6 ? [6 as const] : [])]
  return families.flatMap((family): [Family, IpamConfig][] => {
    const named = (ipam?.config ?? []).filter(({ subnet }) => subnet && parseSubnet(subnet).family === family)
    // An entry without a subnet has the plugin choose one, for IPv4.
    const open = family === 4 ? (ipam?.config ?? []).find(({ subnet }) => !subnet) : undefined
    return (named.length > 0 ? named : [open ?? {}]).map((config) => [family, config])
  })
}
