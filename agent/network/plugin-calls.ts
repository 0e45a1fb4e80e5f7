import type { Logger } from '#base/log.js'
import { internal } from '#base/errors.js'
import type { Network } from '#model/network.js'
import { UnknownMethodError } from '#engine/plugin-protocol/plugin-client.js'
import type { Plugins } from '#engine/plugin-protocol/plugins.js'
import { storedNetwork } from './tables/stored-network.js'
import { readScope } from '#engine/network/drivers/plugin/answers.js'
import { IpamCalls } from '#engine/network/drivers/plugin/ipam-calls.js'
import { addressData } from '#engine/network/drivers/plugin/network-requests.js'

const callTimeoutMs = 10_000
/** A plugin may ask other systems for a network. */
const allocationTimeoutMs = 30_000
const optionsMax = 1_000

/** Calls that only managers make, for networks that a plugin of this host has on all nodes of a cluster. */
export class ClusterNetworkCalls {
  constructor(
    private readonly plugins: Plugins,
    private readonly log: Logger,
  ) {}

  ipam(name: string): IpamCalls {
    return new IpamCalls(this.plugins, name)
  }

  async scopeOf(driver: string): Promise<'local' | 'global'> {
    return readScope(driver, await this.call(driver, 'GetCapabilities', {}, callTimeoutMs))
  }

  async allocate(network: Network): Promise<Record<string, string>> {
    const { name, options } = network.spec.driver
    const stored = { ...storedNetwork(network), ...(network.leases && { pools: network.leases.pools }) }
    const request = {
      NetworkID: network.id,
      Options: options,
      IPv4Data: addressData(stored, 4),
      IPv6Data: addressData(stored, 6),
    }
    const { Options: own } = await this.call(name, 'AllocateNetwork', request, allocationTimeoutMs).catch(
      (thrown: unknown) => {
        // The method is optional.
        if (thrown instanceof UnknownMethodError) return {} as Record<string, unknown>
        throw thrown
      },
    )
    const entries = Object.entries(own ?? {})
    if (entries.length > optionsMax || entries.some(([, value]) => typeof value !== 'string'))
      throw internal(`plugin ${name} answered with options that cannot be used`)
    return { ...options, ...(Object.fromEntries(entries) as Record<string, string>) }
  }

  async free({ id, spec }: Network): Promise<void> {
    const { name } = spec.driver
    try {
      await this.call(name, 'FreeNetwork', { NetworkID: id }, callTimeoutMs)
    } catch (err) {
      if (!(err instanceof UnknownMethodError))
        this.log.warn('a plugin could not free a network of the swarm', { plugin: name, network: spec.name, err })
    }
  }

  private call(driver: string, method: string, body: unknown, timeoutMs: number): Promise<Record<string, unknown>> {
    return this.plugins.call(driver, 'NetworkDriver', method, body, timeoutMs)
  }
}
