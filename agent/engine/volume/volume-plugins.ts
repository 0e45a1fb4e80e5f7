import { join } from 'node:path'
import { delay, type Clock } from '#base/clock.js'
import { internal, kindOf, StatusError } from '#base/errors.js'
import type { PluginClient } from '../plugin-protocol/plugin-client.js'
import type { FoundPlugin, ManagedPlugin, Plugins } from '../plugin-protocol/plugins.js'
import type { VolumeFolder } from './volume-folder.js'

/** A plugin's description of one of its volumes. */
export interface PluginVolume {
  name: string
  mountpoint: string
  createdAt: string
  status: Record<string, unknown>
}

const queryTimeoutMs = 10_000
/** Creating and mounting may take as long as the storage system needs. */
const storageTimeoutMs = 120_000
const interfaceName = 'VolumeDriver'

/** One volume driver with Docker's plugin protocol (docs.docker.com, "Docker volume plugins"). */
export class VolumePlugin {
  private scope: 'local' | 'global' | undefined

  private readonly client: PluginClient
  private readonly managed: ManagedPlugin | undefined

  constructor({ client, managed }: FoundPlugin) {
    this.client = client
    this.managed = managed
  }

  get name(): string {
    return this.client.name
  }

  /** Whether this daemon runs it. */
  get isOwn(): boolean {
    return this.managed !== undefined
  }

  /** `global` if all hosts see the same volumes. */
  async scopeOf(): Promise<'local' | 'global'> {
    if (this.scope === undefined) {
      let answer: Record<string, unknown> = {}
      try {
        answer = await this.call('Capabilities', {}, queryTimeoutMs)
      } catch (thrown) {
        // Old plugins do not know this request. If one does not answer, it is asked again later.
        if (!(thrown instanceof StatusError && thrown.kind === 'internal')) return 'local'
      }
      const capabilities = answer['Capabilities'] as { Scope?: unknown } | undefined
      this.scope = String(capabilities?.Scope ?? '').toLowerCase() === 'global' ? 'global' : 'local'
    }
    return this.scope
  }

  async create(name: string, options: Record<string, string>): Promise<void> {
    await this.call('Create', { Name: name, Opts: options }, storageTimeoutMs)
  }

  async remove(name: string): Promise<void> {
    await this.call('Remove', { Name: name }, storageTimeoutMs)
  }

  /** Mounts a volume for a user, and returns its directory. Throws `internal` if the plugin names none. */
  async mount(name: string, userId: string): Promise<VolumeFolder> {
    const { Mountpoint } = await this.call('Mount', { Name: name, ID: userId }, storageTimeoutMs)
    if (typeof Mountpoint !== 'string' || !Mountpoint.startsWith('/'))
      throw internal(`plugin ${this.name} mounted volume ${name} but did not say where`)
    return this.managed?.onHost(Mountpoint) ?? { root: Mountpoint, path: '' }
  }

  async unmount(name: string, userId: string): Promise<void> {
    await this.call('Unmount', { Name: name, ID: userId }, storageTimeoutMs)
  }

  /** Undefined if it has no such volume. Rejects with `unavailable` if it does not answer. */
  async get(name: string): Promise<PluginVolume | undefined> {
    const { Volume } = await this.call('Get', { Name: name }, queryTimeoutMs).catch((thrown: unknown) => {
      if (kindOf(thrown) === 'unavailable') throw thrown
      return { Volume: undefined }
    })
    return this.volumeOf(Volume)
  }

  async list(): Promise<PluginVolume[]> {
    const { Volumes } = await this.call('List', {}, queryTimeoutMs)
    return Array.isArray(Volumes) ? Volumes.flatMap((one: unknown) => this.volumeOf(one) ?? []) : []
  }

  private call(method: string, body: unknown, timeoutMs: number): Promise<Record<string, unknown>> {
    return this.client.call(
      `${interfaceName}.${method}`,
      body,
      this.managed && this.managed.timeoutSeconds > 0 ? this.managed.timeoutSeconds * 1000 : timeoutMs,
    )
  }

  private volumeOf(value: unknown): PluginVolume | undefined {
    const { Name, Mountpoint, CreatedAt, Status } = (value ?? {}) as Record<string, unknown>
    if (typeof Name !== 'string' || Name === '') return undefined
    return {
      name: Name,
      mountpoint: this.toHostPath(typeof Mountpoint === 'string' ? Mountpoint : ''),
      createdAt: typeof CreatedAt === 'string' ? CreatedAt : '',
      status: typeof Status === 'object' && Status !== null ? (Status as Record<string, unknown>) : {},
    }
  }

  /** Our own drivers have separate file systems. */
  private toHostPath(path: string): string {
    if (path === '' || !this.managed) return path
    const onHost = this.managed.onHost(path)
    return join(onHost.root, onHost.path)
  }
}

/** How long to wait for a driver that may just be starting, as after a boot. Docker waits 15 seconds. */
const driverStartTimeoutMs = 5_000
const startRetryMs = 500

/** The volume plugins of this host by name. */
export class VolumePlugins {
  private readonly drivers = new WeakMap<FoundPlugin, VolumePlugin>()

  constructor(
    private readonly plugins: Plugins,
    /** With a clock, `findStarting` waits. */
    private readonly clock?: Clock,
  ) {}

  /** As `find`, and waits for a while if there is no such plugin yet. */
  async findStarting(name: string): Promise<VolumePlugin> {
    const { clock } = this
    for (let waitedMs = 0; ; waitedMs += startRetryMs) {
      try {
        return await this.find(name)
      } catch (thrown) {
        if (!clock || waitedMs >= driverStartTimeoutMs || kindOf(thrown) !== 'notFound') throw thrown
        await delay(clock, startRetryMs)
      }
    }
  }

  /** Throws like `Plugins.find`. */
  async find(name: string): Promise<VolumePlugin> {
    return this.driverOf(await this.plugins.find(name, interfaceName))
  }

  /** The volume plugins that answer. */
  async all(): Promise<VolumePlugin[]> {
    return (await this.plugins.all(interfaceName)).map((found) => this.driverOf(found))
  }

  /** Like `all`, but leaves out a plugin whose activation takes long: see `Plugins.listed`. */
  async listResponding(): Promise<VolumePlugin[]> {
    return (await this.plugins.listResponding(interfaceName)).map((found) => this.driverOf(found))
  }

  private driverOf(found: FoundPlugin): VolumePlugin {
    const known = this.drivers.get(found) ?? new VolumePlugin(found)
    this.drivers.set(found, known)
    return known
  }
}
