import { backoffMs } from '#base/backoff.js'
import { ipamPluginOf, type Network } from '#model/network.js'
import { parseSubnet } from '#model/networks/subnet.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'
import type { LoopDeps } from '../store/store-loop.js'
import { noLeases, type IpamPlugin } from './lease-book.js'
import { LeaseKeeper, type Holder } from './lease-keeper.js'
import { leasedSubnets, plainAddress } from './leased-subnets.js'
import { isAllocated } from './vip.js'

export interface PluginAddressesDeps extends LoopDeps {
  loop: Loop
  /** The IPAM plugin of this host with that name. Undefined if this manager has no plugins at all. */
  plugin: (name: string) => IpamPlugin | undefined
  /** Whether a network other than this one, or a node's host, has addresses of the subnet. */
  isTaken: (subnet: string, networkId: string) => boolean
  /** Called when there is an address for the holder, or without one when reasons for waiting have changed. */
  onNews: (holder?: Holder) => void
}

/**
 * Subnets and addresses from IPAM plugins, for the allocator, which never waits: what is not there yet is asked for in
 * the background, and the call throws the reason for waiting. Its message is empty while that is not worth telling.
 */
export class PluginAddresses {
  private readonly keepers = new Map<string, LeaseKeeper>()
  /** By the id of the network. */
  private readonly jobs: Jobs<LeaseKeeper>

  constructor(private readonly deps: PluginAddressesDeps) {
    this.jobs = deps.loop.jobs({
      run: (keeper, signal) => keeper.work(signal),
      onFailure: (keeper, thrown) => keeper.noteFailure(thrown),
      pauseMs: (failures) => backoffMs(deps.rng, 500, 10_000, failures),
      onEnd: (keeper) => keeper.resume(),
    })
  }

  /** A new network with the subnets that its plugin gave. Networks without such a plugin stay as they are. */
  withSubnets(network: Network): Network {
    const { spec } = network
    if (!spec.ipam || ipamPluginOf(spec) === undefined) return network
    const keeper = this.keeperOf(network)
    // It also replaces a subnet that another network has taken meanwhile.
    keeper.wake()
    const configs = leasedSubnets(spec, this.deps.store.view().get('network', network.id)?.leases ?? noLeases)
    if (!configs) throw new Error(keeper.problem ?? `waiting for plugin ${spec.ipam.driver.name} to give a subnet`)
    return { ...network, ipam: { driver: spec.ipam.driver, configs } }
  }

  /** The addresses of a task: the fixed ones in `asked`, or else one of each family of the network. */
  ofTask(network: Network, id: string, asked: readonly string[]): string[] {
    const configs = network.ipam?.configs ?? []
    const holder = { table: 'task', id } as const
    if (asked.length === 0) {
      const families = ([4, 6] as const).filter((one) =>
        configs.some(({ subnet }) => parseSubnet(subnet).family === one),
      )
      return families.map((family) => this.address(network, holder, family, ''))
    }
    // The network has these from the plugin already.
    const auxiliary = configs.flatMap(({ auxAddresses }) => Object.values(auxAddresses)).map(plainAddress)
    return asked
      .map(plainAddress)
      .map((one) => (auxiliary.includes(one) ? one : this.address(network, holder, one.includes(':') ? 6 : 4, one)))
  }

  virtualIp(network: Network, id: string, family: 4 | 6): string {
    return this.address(network, { table: 'service', id }, family, '')
  }

  /** Looks after a network that has or had something from a plugin. True if it has to give it back before it goes. */
  reconcileNetwork(network: Network): boolean {
    const hasPools = (network.leases?.pools.length ?? 0) > 0
    if (hasPools || (hasLeasedAddresses(network) && network.ipam && !network.pendingDelete))
      this.keeperOf(network).wake()
    return hasPools
  }

  /** Addresses on the network, or on any, may have become unused. */
  sweepSoon(networkId?: string): void {
    if (networkId !== undefined) this.keepers.get(networkId)?.sweepSoon()
    else for (const keeper of this.keepers.values()) keeper.sweepSoon()
  }

  onNetworkRemoved(networkId: string): void {
    this.keepers.get(networkId)?.[Symbol.dispose]()
    this.keepers.delete(networkId)
  }

  /** Ends the work for networks that are gone. */
  keepOnly(exists: (networkId: string) => boolean): void {
    for (const id of this.keepers.keys()) if (!exists(id)) this.onNetworkRemoved(id)
  }

  private address(network: Network, holder: Holder, family: 4 | 6, wanted: string): string {
    const answer = this.keeperOf(network).addressFor(holder, family, wanted)
    if ('address' in answer) return answer.address
    throw new Error(answer.why === '' ? '' : `network ${network.spec.name}: ${answer.why}`)
  }

  private keeperOf(network: Network): LeaseKeeper {
    const known = this.keepers.get(network.id)
    if (known) return known
    const name = ipamPluginOf(network.spec) ?? ''
    const plugin = this.deps.plugin(name)
    if (!plugin) throw new Error(`this manager has no plugins, so ${name} cannot be asked for addresses`)
    const isTaken = (subnet: string): boolean => this.deps.isTaken(subnet, network.id)
    const keeper = new LeaseKeeper({ ...this.deps, isTaken, jobs: this.jobs }, network, plugin)
    this.keepers.set(network.id, keeper)
    return keeper
  }
}

/** Whether the leader gets the network's addresses from a plugin. */
export function hasLeasedAddresses(network: Network): boolean {
  return ipamPluginOf(network.spec) !== undefined && isAllocated(network)
}
