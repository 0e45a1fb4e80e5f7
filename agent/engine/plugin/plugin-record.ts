import { join } from 'node:path'
import type { Plugin, PluginConfig, PluginSettings } from '#model/engine-api/plugin.js'
import { chainIds } from '../image/descriptor.js'
import type { PluginContent } from '../image/registry/plugins.js'

/** The stored data of a plugin. */
export interface PluginRecord {
  /** 64 hexadecimal characters. */
  id: string
  /** The name for users, with its tag: `vieux/sshfs:latest`. */
  name: string
  /** Its source: `docker.io/vieux/sshfs:latest`. For a local plugin, its own name. */
  reference: string
  /** The tag that stood beside the digest of its source. The signature policy may have rules for it. */
  sourceTag?: string | undefined
  enabled: boolean
  /** The time limit for its calls in seconds. 0 leaves it to the caller. */
  timeoutSeconds: number
  config: PluginConfig
  settings: PluginSettings
  content: PluginContent
  /** The key of its writable layer. */
  rootfs: string
}

/** The plugin for the Engine API. */
export function toApiPlugin({ id, name, reference, enabled, config, settings }: PluginRecord): Plugin {
  return { Id: id, Name: name, Enabled: enabled, Settings: settings, PluginReference: reference, Config: config }
}

/** The content that must be kept while the plugin is installed: blobs, and layers by their chain ids. */
export function contentKeys({ manifest, config, layers }: PluginContent): string[] {
  return [
    manifest.digest,
    config,
    ...layers.map(({ digest }) => digest),
    ...chainIds(layers.map(({ diffId }) => diffId)),
  ]
}

/** Paths of unix sockets are short. This prefix of an id is unique enough on one host. */
const shortIdLength = 16

/** The directories of plugins: lasting data below the data root, and the rest below the exec root. */
export class PluginPaths {
  constructor(
    private readonly execRoot: string,
    private readonly dataRoot: string,
  ) {}

  /** The state of the OCI runtime. */
  get runtimeRoot(): string {
    return join(this.execRoot, 'plugin-oci')
  }
  /** The directory where conmon writes exit codes. */
  get exitDir(): string {
    return join(this.execRoot, 'plugin-exits')
  }
  /** One directory for each running plugin, named by the start of its id. */
  get runDir(): string {
    return join(this.execRoot, 'plugins')
  }
  /** The OCI bundle of a running plugin. */
  bundle(id: string): string {
    return join(this.runDir, id.slice(0, shortIdLength), 'b')
  }
  /** The directory that the plugin sees as `/run/docker/plugins`. */
  sockets(id: string): string {
    return join(this.runDir, id.slice(0, shortIdLength), 's')
  }
  /** The directory that a log driver sees as `/run/docker/logging`. */
  streams(id: string): string {
    return join(this.runDir, id.slice(0, shortIdLength), 'l')
  }
  get dataDir(): string {
    return join(this.dataRoot, 'plugins')
  }
  /** Mounts of the plugin in this directory appear on the host. */
  propagatedMount(id: string): string {
    return join(this.dataDir, id, 'propagated-mount')
  }
}
