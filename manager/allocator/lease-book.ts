import { internal, kindOf, notFound } from '#base/errors.js'
import { deepEqual } from '#model/schema/equality.js'
import {
  askedIpam,
  type GivenPool,
  type LeasedPool,
  type Leases,
  type Network,
  type PoolRequest,
} from '#model/network.js'
import { addressNumber, containsAddress, lastAddress, parseSubnet } from '#model/networks/subnet.js'
import type { LoopDeps } from '../store/store-loop.js'
import { addressesIn, hasAddress, withAddress, withoutAddress } from './address-list.js'

type Options = Record<string, string>

/** An IPAM plugin of this manager's host. Calls reject with `internal` if it refuses or answers nonsense. */
export interface IpamPlugin {
  readonly name: string
  addressSpace(scope: 'Global'): Promise<string>
  has(capability: 'RequiresRequestReplay'): Promise<boolean>
  requestPool(request: PoolRequest): Promise<GivenPool>
  /** The plugin chooses if `wanted` is empty. */
  requestAddress(pool: LeasedPool, wanted: string, options: Options): Promise<{ address: string }>
  requestGateway(pool: LeasedPool, wanted: string, options: Options): Promise<{ address: string }>
  releaseAddress(poolId: string, address: string): Promise<void>
  releasePool(poolId: string): Promise<void>
}

/** Asks plugins to reuse addresses as late as possible. Docker Swarm sends it too. */
const serialOption = 'com.docker.network.ipam.serial'

/** The plugin has answered, and said no or nonsense. Other errors mean that it is missing or silent. */
export const isRefusal = (thrown: unknown): boolean => kindOf(thrown) === 'internal'

export const noLeases: Leases = { pools: [], addresses: [] }

/**
 * Borrows pools and addresses of one network from its IPAM plugin, and keeps `Network.leases` in step. What the plugin
 * gives is committed before anybody uses it, and what goes back is struck out after the plugin has it. So the next leader
 * finds all that has to be returned, but for an answer that was on its way: the protocol cannot list or repeat those.
 * Only one call runs at a time. All methods throw once `signal` is aborted.
 */
export class LeaseBook {
  private readonly options: Options

  constructor(
    private readonly deps: Pick<LoopDeps, 'store' | 'log'>,
    private readonly network: Pick<Network, 'id' | 'spec'>,
    private readonly plugin: IpamPlugin,
    private readonly signal: AbortSignal,
  ) {
    this.options = network.spec.ipam?.driver.options ?? {}
  }

  get leases(): Leases {
    return this.deps.store.view().get('network', this.network.id)?.leases ?? noLeases
  }

  poolOf(address: string): LeasedPool | undefined {
    return this.leases.pools.find(({ subnet }) => containsAddress(parseSubnet(subnet), address))
  }

  async borrowPool(wanted: Pick<PoolRequest, 'subnet' | 'range' | 'family'>): Promise<void> {
    const addressSpace = await this.live.addressSpace('Global')
    const given = await this.live.requestPool({ ...wanted, addressSpace, options: this.options })
    if (this.leases.pools.some(({ subnet }) => subnet === given.subnet))
      throw internal(`${given.subnet} was proposed twice: give the network a subnet that is free`)
    const isUsable = given.gateway === '' || isHostAddress(given.subnet, given.gateway)
    const pool = { ...given, gateway: isUsable ? given.gateway : '', refused: false }
    await this.record(
      pool.subnet,
      ({ pools, addresses }) => ({
        pools: [...pools, pool],
        addresses: pool.gateway === '' ? addresses : withAddress(addresses, pool.gateway),
      }),
      () => this.plugin.releasePool(pool.id),
    )
  }

  /** The network will not use the pool. It is kept for now, or the plugin would propose it again. */
  refusePool({ subnet }: LeasedPool): Promise<void> {
    return this.write((leases) => changePool(leases, subnet, { refused: true }))
  }

  /** The plugin chooses if `wanted` is empty. Resolves with the address once it is committed. */
  async borrowAddress(pool: LeasedPool, wanted: string, isGateway = false): Promise<string> {
    const address = await this.request(pool, wanted, isGateway)
    // The plugin had forgotten that it is in use, and knows it now.
    if (hasAddress(this.leases.addresses, address)) throw new GivenTwiceError(`${address} was given a second time`)
    const giveBack = (): Promise<void> => this.plugin.releaseAddress(pool.id, address)
    if (!isHostAddress(pool.subnet, address)) {
      await giveBack()
      throw internal(`${address} was given, which is the address of the network ${pool.subnet} itself`)
    }
    const add = (leases: Leases): Leases => ({
      ...(isGateway ? changePool(leases, pool.subnet, { gateway: address }) : leases),
      addresses: withAddress(leases.addresses, address),
    })
    await this.record(address, add, giveBack)
    return address
  }

  /** With `whateverItSays`, a refusal is logged and counts as done. */
  async returnAddress(address: string, whateverItSays: boolean): Promise<void> {
    const pool = this.poolOf(address)
    if (pool) await this.release(address, this.live.releaseAddress(pool.id, address), whateverItSays)
    await this.write((leases) => ({ ...leases, addresses: withoutAddress(leases.addresses, address) }))
  }

  async returnPool({ id, subnet }: LeasedPool, whateverItSays: boolean): Promise<void> {
    await this.release(subnet, this.live.releasePool(id), whateverItSays)
    await this.write((leases) => ({ ...leases, pools: leases.pools.filter((pool) => pool.subnet !== subnet) }))
  }

  /**
   * Asks again for all that the network has, as Docker Swarm does after each election: the plugin of this host may not
   * know of it. A plugin that does may refuse.
   */
  async replay(network: Network): Promise<void> {
    const configs = askedIpam(network)?.configs ?? []
    const confirmed: LeasedPool[] = []
    for (const pool of this.leases.pools) {
      const { addressSpace, subnet } = pool
      const range = configs.find((one) => one.subnet === subnet)?.range ?? ''
      const request = { addressSpace, subnet, range, options: this.options, family: parseSubnet(subnet).family }
      const given = await unlessRefused(this.live.requestPool(request))
      if (given && given.subnet !== subnet) await this.live.releasePool(given.id)
      confirmed.push(given?.subnet === subnet ? { ...pool, id: given.id } : pool)
    }
    await this.write(({ addresses }) => ({ pools: confirmed, addresses }))
    for (const address of addressesIn(this.leases.addresses)) {
      const pool = this.poolOf(address)
      if (pool) await unlessRefused(this.request(pool, address, address === pool.gateway))
    }
  }

  /** The plugin, as long as this manager may speak for the swarm. */
  private get live(): IpamPlugin {
    this.signal.throwIfAborted()
    return this.plugin
  }

  private async request(pool: LeasedPool, wanted: string, isGateway: boolean): Promise<string> {
    const options = { [serialOption]: 'true', ...this.options }
    return (await this.live[isGateway ? 'requestGateway' : 'requestAddress'](pool, wanted, options)).address
  }

  private async release(lease: string, call: Promise<void>, whateverItSays: boolean): Promise<void> {
    try {
      await call
    } catch (err) {
      if (!whateverItSays || !isRefusal(err)) throw err
      this.deps.log.warn('an IPAM plugin refuses to take something back', { ...this.names(lease), err })
    }
  }

  /** Commits what the plugin has just given, or gives it back if it is certain that no leader will know of it. */
  private async record(lease: string, add: (leases: Leases) => Leases, giveBack: () => Promise<void>): Promise<void> {
    let isProposed = false
    try {
      await this.write((leases) => {
        isProposed = true
        return add(leases)
      })
    } catch (thrown) {
      const warn = (err: unknown): void =>
        this.deps.log.warn('an IPAM plugin may keep something that the swarm does not use', {
          ...this.names(lease),
          err,
        })
      if (!isProposed) await giveBack().catch(warn)
      else warn(thrown)
      throw thrown
    }
  }

  private async write(change: (leases: Leases) => Leases): Promise<void> {
    this.signal.throwIfAborted()
    await this.deps.store.update((tx) => {
      const network = tx.get('network', this.network.id)
      if (!network) throw notFound(`network ${this.network.spec.name} was removed`)
      const before = network.leases ?? noLeases
      const leases = change(before)
      if (!deepEqual(leases, before)) tx.update('network', { ...network, leases })
    })
  }

  private names(lease: string): Record<string, string> {
    return { plugin: this.plugin.name, network: this.network.spec.name, lease }
  }
}

/** The plugin gave an address that the swarm has from it already. */
export class GivenTwiceError extends Error {}

function changePool(leases: Leases, subnet: string, change: Partial<LeasedPool>): Leases {
  return { ...leases, pools: leases.pools.map((pool) => (pool.subnet === subnet ? { ...pool, ...change } : pool)) }
}

function isHostAddress(subnet: string, address: string): boolean {
  const block = parseSubnet(subnet)
  if (!containsAddress(block, address)) return false
  const value = addressNumber(address)
  return value !== block.base && (block.family === 6 || value !== lastAddress(block))
}

async function unlessRefused<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call
  } catch (thrown) {
    if (!isRefusal(thrown)) throw thrown
    return undefined
  }
}
