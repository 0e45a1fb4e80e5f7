import { internal } from '#base/errors.js'
import type { GivenPool, PoolRequest } from '#model/network.js'
import { addressNumber, addressText, containsAddress, parseSubnet } from '#model/networks/subnet.js'
import { UnknownMethodError } from '../../../plugin-protocol/plugin-client.js'
import type { Plugins } from '../../../plugin-protocol/plugins.js'
import { readAddress, readPool, type AddressInSubnet } from './answers.js'

const callTimeoutMs = 10_000
/** A plugin may ask other systems for addresses. */
const allocationTimeoutMs = 30_000
const nameLengthMax = 1_024
/** A key of libnetwork. */
const gatewayLabel = 'com.docker.network.gateway'

/**
 * The methods of an IPAM plugin, by the protocol of libnetwork's remote IPAM drivers (`ipam.md` in its documentation).
 * Each throws like `Plugins.call`, and `internal` for an answer that cannot be used.
 */
export class IpamCalls {
  constructor(
    private readonly plugins: Plugins,
    readonly name: string,
  ) {}

  /** Where the pools of one host's networks (`Local`) or of a swarm's networks (`Global`) come from. */
  async addressSpace(scope: 'Local' | 'Global'): Promise<string> {
    const space = (await this.call('GetDefaultAddressSpaces', {}, callTimeoutMs))[`${scope}DefaultAddressSpace`]
    if (!isName(space)) throw internal(`plugin ${this.name} names no address space`)
    return space
  }

  async requestPool({ addressSpace, subnet, range, options, family }: PoolRequest): Promise<GivenPool> {
    const request = { AddressSpace: addressSpace, Pool: subnet, SubPool: range, Options: options, V6: family === 6 }
    const { PoolID: id, Pool, Data } = await this.call('RequestPool', request, allocationTimeoutMs)
    if (!isName(id)) throw internal(`plugin ${this.name} allocated an address pool without an id`)
    try {
      const allocated = readPool(this.name, Pool)
      if (parseSubnet(allocated).family !== family)
        throw internal(`plugin ${this.name} allocated ${allocated} for IPv${family}`)
      const gateway = readAddress(this.name, 'a gateway', (Data as Record<string, unknown> | null)?.[gatewayLabel])
      return { id, addressSpace, subnet: allocated, gateway: gateway ? usualSpelling(gateway) : '' }
    } catch (thrown) {
      await this.releasePool(id).catch(() => undefined)
      throw thrown
    }
  }

  /** The plugin chooses an address if `wanted` is empty. */
  async requestAddress(
    pool: { id: string; subnet: string },
    wanted: string,
    options: Record<string, string> = {},
  ): Promise<AddressInSubnet> {
    const request = { PoolID: pool.id, Address: wanted, Options: options }
    const { Address } = await this.call('RequestAddress', request, allocationTimeoutMs)
    const allocated = readAddress(this.name, 'an address', Address)
    const isInPool = allocated !== undefined && containsAddress(parseSubnet(pool.subnet), allocated.address)
    if (isInPool && (wanted === '' || addressNumber(wanted) === addressNumber(allocated.address)))
      return { ...allocated, address: usualSpelling(allocated) }
    if (allocated) await this.releaseAddress(pool.id, allocated.address).catch(() => undefined)
    const expected = isInPool ? wanted : `an address of ${pool.subnet}`
    throw internal(
      `plugin ${this.name} answered with ${JSON.stringify(Address)?.slice(0, 200)}, which is not ${expected}`,
    )
  }

  requestGateway(
    pool: { id: string; subnet: string },
    wanted: string,
    options: Record<string, string> = {},
  ): Promise<AddressInSubnet> {
    return this.requestAddress(pool, wanted, { ...options, RequestAddressType: gatewayLabel })
  }

  async releaseAddress(poolId: string, address: string): Promise<void> {
    await this.call('ReleaseAddress', { PoolID: poolId, Address: address }, callTimeoutMs)
  }

  async releasePool(poolId: string): Promise<void> {
    await this.call('ReleasePool', { PoolID: poolId }, callTimeoutMs)
  }

  /** `RequiresRequestReplay` means that the plugin keeps nothing over a restart. */
  async has(capability: 'RequiresMACAddress' | 'RequiresRequestReplay'): Promise<boolean> {
    try {
      return (await this.call('GetCapabilities', {}, callTimeoutMs))[capability] === true
    } catch (thrown) {
      // Plugins need not have this method.
      if (thrown instanceof UnknownMethodError) return false
      throw thrown
    }
  }

  private call(method: string, body: unknown, timeoutMs: number): Promise<Record<string, unknown>> {
    return this.plugins.call(this.name, 'IpamDriver', method, body, timeoutMs)
  }
}

const isName = (value: unknown): value is string => typeof value === 'string' && value.length <= nameLengthMax

const usualSpelling = ({ family, address }: AddressInSubnet): string => addressText(family, addressNumber(address))
