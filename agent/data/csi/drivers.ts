import { isAbsolute, join } from 'node:path'
import type { Clock } from '#base/clock.js'
import { invalid, kindOf, notFound } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { findPlugin, pluginFolders, pluginNames, type PluginFolders } from '#engine/plugin-protocol/plugin-discovery.js'
import type { ManagedPlugin, ManagedPlugins } from '#engine/plugin-protocol/plugins.js'
import { csiDriversMax, isSameDriver, type CsiDriver } from '#model/data/csi.js'
import { CsiConnection, type CsiAddress } from './connection.js'
import { csiMethods } from './messages.js'

/** A storage driver of this host. */
export interface FoundDriver {
  name: string
  address: CsiAddress
  /** Whether it is there for creating volumes, and for mounting them here. */
  controller: boolean
  node: boolean
  /** Set if this daemon runs it. Its paths are not the paths of the host. */
  managed?: ManagedPlugin
}

/** Questions about a driver itself are answered at once, or it is in trouble. */
export const shortCallMs = 5_000

/**
 * Drivers without a plugin register in `csi` below the directories for plugins, and in `csi` below
 * `execRoot`.
 */
export function csiFolders(execRoot: string): PluginFolders {
  const csiFoldersIn = (folders: readonly string[]): string[] => folders.map((folder) => join(folder, 'csi'))
  return {
    sockets: [join(execRoot, 'csi'), ...csiFoldersIn(pluginFolders.sockets)],
    specs: csiFoldersIn(pluginFolders.specs),
  }
}

export interface CsiDriversDeps {
  /** The plugins that this daemon runs. */
  managed: ManagedPlugins
  folders: PluginFolders
  clock: Clock
  log: Logger
}

/** The storage drivers (CSI) of this host: plugins that this daemon runs, and sockets in certain directories. */
export class CsiDrivers {
  constructor(private readonly deps: CsiDriversDeps) {}

  /** Throws `notFound` with the remedy, `conflict` for a disabled plugin, and `invalid` for an unreadable description. */
  async find(name: string): Promise<FoundDriver> {
    const own = this.ownDrivers().find((one) => isSameDriver(one.name, name))
    if (own) return own
    const address = await findPlugin(name, this.deps.folders)
    if (address) {
      if (address.kind !== 'unix' || !isAbsolute(address.path))
        throw invalid(`storage driver ${name} has to listen on a unix socket`)
      return { name, address: { path: address.path, foreign: false }, controller: true, node: true }
    }
    // Explains a plugin that is disabled.
    this.deps.managed.find(name, 'CsiNode')
    throw notFound(`storage driver ${name} not found: install its plugin, or put its socket into ${this.socketFolder}`)
  }

  /** All of them, whether they answer or not. */
  async all(): Promise<FoundDriver[]> {
    const own = this.ownDrivers()
    const found: FoundDriver[] = []
    for (const name of await pluginNames(this.deps.folders)) {
      if (own.some((one) => isSameDriver(one.name, name))) continue
      try {
        found.push(await this.find(name))
      } catch (err) {
        this.deps.log.warn('a storage driver cannot be used', { driver: name, err })
      }
    }
    return [...own, ...found].slice(0, csiDriversMax)
  }

  connect({ name, address }: FoundDriver): CsiConnection {
    return new CsiConnection(name, address, this.deps.clock)
  }

  /** Describes the drivers that answer, and names all that are registered. Never rejects. */
  async probeDrivers(): Promise<{ answering: CsiDriver[]; registered: string[] }> {
    const all = await this.all()
    const answering = await Promise.all(all.map((driver) => this.describeOne(driver)))
    return { answering: answering.flatMap((one) => one ?? []), registered: all.map(({ name }) => name) }
  }

  private async describeOne(driver: FoundDriver): Promise<CsiDriver | undefined> {
    const { name, controller } = driver
    const withoutNode: CsiDriver = { name, controller, nodeId: '', volumesMax: 0, segments: {} }
    try {
      using connection = this.connect(driver)
      if (!driver.node) return withoutNode
      const info = await connection.call(csiMethods.nodeInfo, {}, shortCallMs)
      return {
        ...withoutNode,
        nodeId: info.nodeId,
        volumesMax: Math.max(0, info.maxVolumesPerNode),
        segments: info.accessibleTopology?.segments ?? {},
      }
    } catch (err) {
      // It runs elsewhere, and only its controller part is here.
      if (kindOf(err) === 'unsupported' && controller) return withoutNode
      this.deps.log.debug('a storage driver does not answer', { driver: name, err })
      return undefined
    }
  }

  private ownDrivers(): FoundDriver[] {
    const controllers = this.deps.managed.withInterface('CsiController')
    const nodes = this.deps.managed.withInterface('CsiNode')
    return [...new Set([...controllers, ...nodes])].map((managed) => ({
      name: managed.name,
      address: { path: managed.socketPath, foreign: true },
      controller: controllers.includes(managed),
      node: nodes.includes(managed),
      managed,
    }))
  }

  private get socketFolder(): string {
    return this.deps.folders.sockets[0] ?? ''
  }
}
