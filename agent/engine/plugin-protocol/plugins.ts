import { withTimeout, type Clock } from '#base/clock.js'
import { kindOf, notFound, unavailable } from '#base/errors.js'
import { PluginClient } from './plugin-client.js'
import { findPlugin, pluginFolders, pluginNames, type PluginFolders } from './plugin-discovery.js'

/**
 * The interfaces of plugins that this daemon uses, by their names in the answer to `Plugin.Activate`. Plugins that the
 * daemon runs itself have them in lower case in their configuration.
 */
const interfaces = {
  VolumeDriver: 'a volume driver',
  NetworkDriver: 'a network driver',
  IpamDriver: 'an IPAM driver',
  LogDriver: 'a log driver',
  MetricsCollector: 'a metrics collector',
  authz: 'an authorization plugin',
  // These speak the Container Storage Interface instead of this protocol.
  CsiController: 'a storage controller',
  CsiNode: 'a storage driver',
} as const
export type PluginInterface = keyof typeof interfaces

/** Interfaces in lower case, as in the configuration of a plugin. */
export const usedCapabilities: ReadonlySet<string> = new Set(Object.keys(interfaces).map((name) => name.toLowerCase()))

/** The time for a plugin to say what it is. */
const activateTimeoutMs = 10_000
/** How long a list of plugins leaves out one that did not answer. */
const skipSilentForMs = 10_000
/** How long a list waits for the activation of a plugin. Healthy ones need a few milliseconds. */
const listedWithinMs = 500

/** A plugin that this daemon runs itself. It is the same object as long as it is the same plugin. */
export interface ManagedPlugin {
  /** With its tag. */
  readonly name: string
  /** The address where it listens while it runs. */
  readonly socketPath: string
  /** The time limit for each call. 0 leaves it to the caller. */
  readonly timeoutSeconds: number
  /** Finds a path of the plugin on the host. */
  onHost(path: string): { root: string; path: string }
  /** Why its latest start failed. Undefined while it runs. */
  readonly startFailure?: () => string | undefined
}

/** The plugins that this daemon runs itself, without disabled ones. */
export interface ManagedPlugins {
  withInterface(name: PluginInterface): ManagedPlugin[]
  /**
   * Finds one by name, with or without its tag, or by id. Undefined if there is none. Throws `conflict` if it is
   * disabled, and `notFound` if it has another interface.
   */
  find(ref: string, name: PluginInterface): ManagedPlugin | undefined
}

const noManagedPlugins: ManagedPlugins = { withInterface: () => [], find: () => undefined }

interface ActivePlugin {
  found: FoundPlugin
  interfaces: readonly unknown[]
}

/** A plugin that answers. */
export interface FoundPlugin {
  client: PluginClient
  /** Set if this daemon runs it. */
  managed?: ManagedPlugin
}

/** The plugins of this host by name. Those that run outside of the daemon are activated on first use. */
export class Plugins {
  /** Plugins by name, as soon as they are being activated. */
  private readonly active = new Map<string, Promise<ActivePlugin>>()
  /** When each plugin failed that did not answer. */
  private readonly silentSinceMs = new Map<string, number>()
  /** Plugins whose activation takes so long that lists no longer wait for it. */
  private readonly slow = new Set<string>()
  private readonly own = new WeakMap<ManagedPlugin, FoundPlugin>()

  constructor(
    private readonly clock: Clock,
    private readonly folders: PluginFolders = pluginFolders,
    private readonly managed: ManagedPlugins = noManagedPlugins,
  ) {}

  /**
   * Returns the same object as long as the plugin answers. Throws `notFound` if there is no plugin of this name, or it
   * has another interface, `conflict` if it is disabled, and `unavailable` if it does not answer.
   */
  async find(name: string, wanted: PluginInterface): Promise<FoundPlugin> {
    const own = this.managed.find(name, wanted)
    if (own) return this.fromManaged(own)
    const known = await this.ensureActivated(name)
    if (!known.interfaces.includes(wanted))
      throw notFound(`plugin ${JSON.stringify(name)} is not ${interfaces[wanted]}`)
    return known.found
  }

  /** Calls a method of this interface. Throws like `find` and `PluginClient.call`. */
  async call(
    name: string,
    wanted: PluginInterface,
    method: string,
    body: unknown,
    timeoutMs: number,
  ): Promise<Record<string, unknown>> {
    const { client, managed } = await this.find(name, wanted)
    const ownMs = (managed?.timeoutSeconds ?? 0) * 1000
    return client.call(`${wanted}.${method}`, body, ownMs > 0 ? ownMs : timeoutMs)
  }

  /** The plugins that answer and have this interface. A plugin that did not answer is skipped for a while. */
  all(wanted: PluginInterface): Promise<FoundPlugin[]> {
    return this.select(wanted, (name) => this.find(name, wanted))
  }

  /** Like `all`, but leaves out a plugin whose activation takes long. It continues in the background. */
  listResponding(wanted: PluginInterface): Promise<FoundPlugin[]> {
    return this.select(wanted, async (name) => {
      if (this.slow.has(name)) return undefined
      return withTimeout(this.clock, listedWithinMs, this.find(name, wanted), () => {
        this.slow.add(name)
        return unavailable(`plugin ${name} has not said yet what it is`)
      })
    })
  }

  private async select(
    wanted: PluginInterface,
    find: (name: string) => Promise<FoundPlugin | undefined>,
  ): Promise<FoundPlugin[]> {
    const nowMs = this.clock.monotonicMs()
    const isSilent = (name: string): boolean => nowMs < (this.silentSinceMs.get(name) ?? -Infinity) + skipSilentForMs
    const names = (await pluginNames(this.folders)).filter((name) => !isSilent(name))
    const found = await Promise.all(names.map((name) => find(name).catch(() => undefined)))
    return [
      ...this.managed.withInterface(wanted).map((one) => this.fromManaged(one)),
      ...found.filter((plugin) => plugin !== undefined),
    ]
  }

  private ensureActivated(name: string): Promise<ActivePlugin> {
    const known = this.active.get(name)
    if (known) return known
    const activation = this.activate(name)
    this.active.set(name, activation)
    activation.then(
      () => {
        this.slow.delete(name)
        this.silentSinceMs.delete(name)
      },
      (thrown: unknown) => {
        this.slow.delete(name)
        if (this.active.get(name) === activation) this.active.delete(name)
        if (kindOf(thrown) === 'unavailable') this.silentSinceMs.set(name, this.clock.monotonicMs())
      },
    )
    return activation
  }

  private async activate(name: string): Promise<ActivePlugin> {
    const address = await findPlugin(name, this.folders)
    if (!address) throw notFound(`plugin ${JSON.stringify(name)} not found`)
    // It may have been replaced or moved.
    const onLost = (): void => void this.active.delete(name)
    const client = new PluginClient(name, address, this.clock, onLost)
    const { Implements } = await client.call('Plugin.Activate', {}, activateTimeoutMs)
    return { found: { client }, interfaces: Array.isArray(Implements) ? (Implements as unknown[]) : [] }
  }

  /** Trusts the types in its configuration: Docker activates no plugin that it runs itself. */
  private fromManaged(managed: ManagedPlugin): FoundPlugin {
    const known = this.own.get(managed)
    if (known) return known
    const address = { kind: 'unix', path: managed.socketPath, foreign: true } as const
    const client = new PluginClient(managed.name, address, this.clock, undefined, managed.startFailure)
    const made = { client, managed }
    this.own.set(managed, made)
    return made
  }
}
