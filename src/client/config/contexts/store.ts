import { accessSync, constants, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { errnoOf, invalid, notFound } from '#base/errors.js'
import { namesIn, readIfPresent } from '#sys/files.js'
import { tlsParts, type TlsMaterial, type TlsPart } from './tls-material.js'

/** A named daemon, with its address and TLS files. */
export interface StoredContext {
  name: string
  description: string
  host: string
  tls?: { ca?: string; cert?: string; key?: string; skipVerify?: boolean }
  /** In the context of a user: each `host:port` that is tried after `host`. */
  managers?: readonly string[] | undefined
  /** Set if its key is from a sign-in at this issuer. */
  issuer?: string
  /** In a context over ssh, if its swarm has other managers. */
  swarm?: KnownSwarm | undefined
}

/** What a context over ssh has learnt from a manager. */
export interface KnownSwarm {
  id: string
  /** The node on the context's host. */
  nodeId: string
  /** Their ssh addresses, in the order in which they are tried. */
  managers: readonly string[]
  /** When the context's host was last tried, while another manager stands in for it. */
  failedAtMs?: number
}

/** The context for flags, the environment and the default socket. It is never stored. */
export const defaultContextName = 'default'

/**
 * Contexts as files in one directory: `contexts/<name>.json`, imported certificates in `contexts/tls/<name>`, and the
 * current context's name in `config.json`.
 */
export class ContextStore {
  constructor(private readonly folder: string) {}

  /** Sorted by name, without the default one. */
  list(): StoredContext[] {
    return namesIn(join(this.folder, 'contexts'))
      .filter((file) => file.endsWith('.json'))
      .map((file) => this.get(file.slice(0, -'.json'.length)))
      .sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  /** Throws `notFound`. */
  get(name: string): StoredContext {
    checkName(name)
    const text = readIfPresent(this.file(name))
    if (text === undefined) throw notFound(`context "${name}" does not exist`)
    try {
      const stored = JSON.parse(text) as StoredContext
      return { ...stored, name, ...(stored.tls && { tls: this.locateOwnFiles(name, stored.tls) }) }
    } catch (cause) {
      throw invalid(`context "${name}": ${this.file(name)} is not JSON`, cause)
    }
  }

  has(name: string): boolean {
    return readIfPresent(this.file(name)) !== undefined
  }

  save(context: StoredContext): void {
    checkName(context.name)
    this.checkWritable()
    const kept = { ...context, ...(context.tls && { tls: this.withOwnFiles(context.name, context.tls) }) }
    // Other commands may read the file meanwhile.
    const draft = `${this.file(context.name)}.${process.pid}`
    writeFileSync(draft, `${JSON.stringify(kept, undefined, 2)}\n`, { mode: 0o600 })
    renameSync(draft, this.file(context.name))
  }

  /** Throws `invalid` if no context can be saved. */
  checkWritable(): void {
    ensureWritable(join(this.folder, 'contexts'))
  }

  remove(name: string): void {
    checkName(name)
    rmSync(this.file(name), { force: true })
    rmSync(this.tlsFolder(name), { recursive: true, force: true })
  }

  /** Stores certificates and a key until the context is removed. Returns their paths. */
  keepTls(name: string, tls: TlsMaterial): NonNullable<StoredContext['tls']> {
    checkName(name)
    this.checkWritable()
    const folder = this.tlsFolder(name)
    rmSync(folder, { recursive: true, force: true })
    const paths: NonNullable<StoredContext['tls']> = {}
    for (const [part, text] of Object.entries(tls) as [TlsPart, string][]) {
      mkdirSync(folder, { recursive: true, mode: 0o700 })
      paths[part] = join(folder, `${part}.pem`)
      writeFileSync(paths[part], text, { mode: 0o600 })
    }
    return paths
  }

  /** The current context. The default one if none was chosen. */
  current(): string {
    const text = readIfPresent(join(this.folder, 'config.json'))
    if (text === undefined) return defaultContextName
    try {
      const { currentContext } = JSON.parse(text) as { currentContext?: unknown }
      return typeof currentContext === 'string' && currentContext !== '' ? currentContext : defaultContextName
    } catch (cause) {
      throw invalid(`${join(this.folder, 'config.json')} is not JSON`, cause)
    }
  }

  use(name: string): void {
    const path = join(this.folder, 'config.json')
    ensureWritable(this.folder, existsSync(path) ? path : this.folder)
    const config = JSON.parse(readIfPresent(path) ?? '{}') as Record<string, unknown>
    if (name === defaultContextName) delete config['currentContext']
    else config['currentContext'] = name
    writeFileSync(path, `${JSON.stringify(config, undefined, 2)}\n`, { mode: 0o600 })
  }

  /** The directory may have another path by now, as on a new laptop or in a container. */
  private locateOwnFiles(name: string, tls: NonNullable<StoredContext['tls']>): NonNullable<StoredContext['tls']> {
    const located = { ...tls }
    for (const part of tlsParts) {
      const own = join(this.tlsFolder(name), `${part}.pem`)
      if (tls[part]?.endsWith(relative(this.folder, own)) && existsSync(own)) located[part] = own
    }
    return located
  }

  /** Copies files of another context, because they are removed with it. */
  private withOwnFiles(name: string, tls: NonNullable<StoredContext['tls']>): NonNullable<StoredContext['tls']> {
    const ofOthers = (path: string | undefined): path is string =>
      path !== undefined &&
      dirname(dirname(path)) === dirname(this.tlsFolder(name)) &&
      dirname(path) !== this.tlsFolder(name)
    const copied = Object.fromEntries(
      tlsParts.flatMap((part) => (ofOthers(tls[part]) ? [[part, readFileSync(tls[part], 'utf8')]] : [])),
    ) as TlsMaterial
    return Object.keys(copied).length === 0 ? tls : { ...tls, ...this.keepTls(name, copied) }
  }

  private tlsFolder(name: string): string {
    return join(this.folder, 'contexts', 'tls', name)
  }

  private file(name: string): string {
    return join(this.folder, 'contexts', `${name}.json`)
  }
}

/** Throws `invalid` for a name that cannot be a file's, and for the name of the default context. */
export function checkName(name: string): void {
  if (name === defaultContextName) throw invalid('"default" is a reserved context name')
  if (!/^[a-zA-Z0-9][a-zA-Z0-9_.+-]+$/.test(name)) {
    throw invalid(
      `context name "${name}" is invalid, names are validated against regexp "^[a-zA-Z0-9][a-zA-Z0-9_.+-]+$"`,
    )
  }
}

/** Creates the directory, and checks it or a file in it. An earlier `sudo skep` may have left them to root. */
export function ensureWritable(folder: string, path = folder): void {
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    accessSync(path, constants.W_OK)
  } catch (cause) {
    throw invalid(
      `cannot write to ${path} (${errnoOf(cause)}): make it yours, or name another directory in SKEP_CONFIG`,
      cause,
    )
  }
}
