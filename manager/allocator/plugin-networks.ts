import { messageOf } from '#base/errors.js'
import { isPluginDriver, type Network } from '#model/network.js'
import type { NetworkId } from '#model/ids.js'
import type { IpamPlugin } from './lease-book.js'

/** The network plugins of this manager's host. */
export interface NetworkPluginCalls {
  /** `local` if each node has the driver's networks for itself. Throws `notFound` if this host lacks the plugin. */
  scopeOf(driver: string): Promise<'local' | 'global'>
  /** Tells the plugin of a new network with its subnets. Returns the options that all nodes give to the plugin. */
  allocate(network: Network): Promise<Record<string, string>>
  /** The network was removed. Never rejects. */
  free(network: Network): Promise<void>
  /** The IPAM plugin of this name, whether or not there is one. */
  ipam(name: string): IpamPlugin
}

/** Gives a network of a plugin its subnets, and takes them back. */
export interface Subnets {
  allocate(network: Network): Network
  release(networkId: NetworkId): void
}

type Answer = { network: Network } | { problem: string }

/**
 * Has plugins allocate their networks of the cluster. They are asked in the background, so that a plugin that does not
 * answer delays no other network.
 */
export class PluginNetworks {
  /** Networks whose plugin is being asked. */
  private readonly asked = new Set<string>()
  /** The last failures, which are still the reason while the plugin is asked again. */
  private readonly problems = new Map<string, string>()
  private readonly answers = new Map<string, Answer>()

  constructor(
    private readonly calls: NetworkPluginCalls | undefined,
    /** Called when a plugin has answered for a network. */
    private readonly onAnswer: (networkId: string) => void,
  ) {}

  /**
   * The network with what its plugin allocated. Throws the reason while there is nothing yet: the first call asks the
   * plugin, and so does the next one after a failure.
   */
  take(network: Network, subnets: Subnets): Network {
    const { id, spec } = network
    const answer = this.answers.get(id)
    this.answers.delete(id)
    // The stored network may have changed since the plugin was asked.
    if (answer && 'network' in answer) {
      const { driverState, ipam } = answer.network
      return { ...network, ...(driverState && { driverState }), ...(ipam && { ipam }) }
    }
    if (!answer && !this.asked.has(id)) void this.allocateInPlugin(network, subnets)
    throw new Error(this.problems.get(id) ?? `waiting for plugin ${spec.driver.name} to allocate the network`)
  }

  /** Forgets an answer, or tells the plugin that its network was removed. */
  onNetworkRemoved(network: Network): void {
    this.asked.delete(network.id)
    this.answers.delete(network.id)
    this.problems.delete(network.id)
    if (isPluginDriver(network.spec.driver.name) && (network.ipam?.configs.length ?? 0) > 0)
      void this.calls?.free(network)
  }

  private async allocateInPlugin(network: Network, subnets: Subnets): Promise<void> {
    const { id } = network
    this.asked.add(id)
    const answer = await this.allocate(network, subnets).catch((thrown: unknown) => ({ problem: messageOf(thrown) }))
    // The network was removed meanwhile.
    if (!this.asked.delete(id)) {
      if ('network' in answer) this.onNetworkRemoved(answer.network)
      return
    }
    if ('problem' in answer) this.problems.set(id, answer.problem)
    else this.problems.delete(id)
    this.answers.set(id, answer)
    this.onAnswer(id)
  }

  private async allocate(network: Network, subnets: Subnets): Promise<Answer> {
    const { name } = network.spec.driver
    if (!this.calls) throw new Error(`this manager has no plugins, so nobody can be asked for networks of ${name}`)
    if ((await this.calls.scopeOf(name)) === 'local') {
      const driver = { name: '', options: {} }
      return { network: { ...network, driverState: { name, options: {} }, ipam: { driver, configs: [] } } }
    }
    const planned = subnets.allocate(network)
    try {
      const options = await this.calls.allocate(planned)
      return { network: { ...planned, driverState: { name, options } } }
    } catch (thrown) {
      subnets.release(network.id)
      throw thrown
    }
  }
}
