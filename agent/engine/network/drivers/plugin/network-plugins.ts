import type { Logger } from '#base/log.js'
import type { Plugins } from '../../../plugin-protocol/plugins.js'
import type { NewNetworkFacts } from '../../driver.js'
import type { HostKernel } from '../../host-kernel.js'
import type { NetworkSpec } from '../../types.js'
import { IpamPlugins } from './ipam-plugins.js'
import { PluginDriver } from './plugin-driver.js'

export interface NetworkPluginsDeps {
  plugins: Plugins
  kernel: HostKernel
  log: Logger
}

/** The plugins of this host that create networks or allocate their addresses. */
export class NetworkPlugins {
  readonly ipam: IpamPlugins
  private readonly drivers = new Map<string, PluginDriver>()
  /** This node's address in its swarm. */
  private nodeAddress: string | undefined
  /** Drivers that know this address. */
  private readonly informed = new Set<string>()

  constructor(private readonly deps: NetworkPluginsDeps) {
    this.ipam = new IpamPlugins(deps.plugins, deps.log)
  }

  /** The driver of this name, whether or not such a plugin exists. The same object each time. */
  driver(name: string): PluginDriver {
    const known = this.drivers.get(name) ?? new PluginDriver(name, this.deps)
    this.drivers.set(name, known)
    return known
  }

  /** Asks the plugin about a new network. Throws `notFound` if there is none. */
  async examine(name: string, spec: NetworkSpec): Promise<NewNetworkFacts> {
    try {
      const facts = await this.driver(name).examine(spec)
      if (facts.acrossHosts) await this.announceNode(name)
      return facts
    } catch (thrown) {
      // Names come from users: keep only the names of plugins.
      if (!this.informed.has(name)) this.drivers.delete(name)
      throw thrown
    }
  }

  /** Tells the drivers in use, if their networks connect several hosts, where this node is in its swarm. */
  async setNodeAddress(address: string | undefined, used: ReadonlySet<string>): Promise<void> {
    const before = this.nodeAddress
    if (before === address) return
    this.nodeAddress = address
    const notified = [...this.informed]
    this.informed.clear()
    await Promise.all([
      ...notified.map((name) => before !== undefined && this.driver(name).discover(before, false)),
      ...[...used].map((name) => this.announceNode(name, true)),
    ])
  }

  private async announceNode(name: string, ask = false): Promise<void> {
    const { nodeAddress } = this
    if (nodeAddress === undefined || this.informed.has(name)) return
    const driver = this.driver(name)
    if (ask && !(await driver.connectsHosts())) return
    this.informed.add(name)
    await driver.discover(nodeAddress, true)
  }
}
