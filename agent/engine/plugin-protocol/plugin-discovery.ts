import { existsSync } from 'node:fs'
import { readdir, readFile, stat } from 'node:fs/promises'
import { basename, extname, join } from 'node:path'
import { invalid, messageOf } from '#base/errors.js'

/** The address of a plugin. */
export type PluginAddress =
  /** `foreign` means that others can write to its directory, so links are not followed. */
  | { kind: 'unix'; path: string; foreign?: boolean }
  | { kind: 'tcp'; host: string; port: number; tls?: { insecure: boolean; ca?: string; cert?: string; key?: string } }

/** Directories in which plugins register (docs.docker.com, "Docker Plugin API", "Plugin discovery"). */
export interface PluginFolders {
  /** Sockets: `name.sock`, or `name/name.sock`. */
  sockets: readonly string[]
  /** `name.spec` with an address, or `name.json`. */
  specs: readonly string[]
}

/** Docker's directories come after skep's own, so that its plugins work unchanged. */
export const pluginFolders: PluginFolders = {
  sockets: ['/run/skep/plugins', '/run/docker/plugins'],
  specs: ['/etc/skep/plugins', '/usr/lib/skep/plugins', '/etc/docker/plugins', '/usr/lib/docker/plugins'],
}

const specBytesMax = 64 * 1024
const namePattern = /^[a-zA-Z0-9][a-zA-Z0-9_.-]*$/

/** Finds a plugin by name. Undefined if it is not registered. Throws `invalid` for an unreadable description. */
export async function findPlugin(name: string, folders: PluginFolders): Promise<PluginAddress | undefined> {
  if (!namePattern.test(name)) return undefined
  for (const folder of folders.sockets) {
    for (const path of [join(folder, `${name}.sock`), join(folder, name, `${name}.sock`)]) {
      if ((await stat(path).catch(() => undefined))?.isSocket()) return { kind: 'unix', path }
    }
  }
  for (const folder of folders.specs) {
    for (const path of [
      join(folder, `${name}.spec`),
      join(folder, `${name}.json`),
      join(folder, name, `${name}.spec`),
      join(folder, name, `${name}.json`),
    ]) {
      const text = await readSmall(path)
      if (text === undefined) continue
      try {
        return extname(path) === '.spec' ? parseAddress(text.trim()) : parseDescription(text)
      } catch (thrown) {
        throw invalid(`the description of plugin ${name} in ${path} cannot be used: ${messageOf(thrown)}`, thrown)
      }
    }
  }
  return undefined
}

/** The names of all registered plugins, sorted. */
export async function pluginNames(folders: PluginFolders): Promise<string[]> {
  const names = new Set<string>()
  for (const [kind, list] of [
    ['.sock', folders.sockets],
    ['.spec', folders.specs],
    ['.json', folders.specs],
  ] as const) {
    // Nodes ask every few seconds, most directories do not exist, and a failed `readdir` costs far more than this.
    for (const folder of list.filter((one) => existsSync(one))) {
      for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
        if (entry.isDirectory()) {
          if (await stat(join(folder, entry.name, `${entry.name}${kind}`)).catch(() => undefined)) names.add(entry.name)
        } else if (extname(entry.name) === kind) names.add(basename(entry.name, kind))
      }
    }
  }
  return [...names].filter((name) => namePattern.test(name)).sort()
}

async function readSmall(path: string): Promise<string | undefined> {
  const found = await stat(path).catch(() => undefined)
  if (!found?.isFile()) return undefined
  if (found.size > specBytesMax) throw invalid(`${path} is over ${specBytesMax} bytes`)
  return readFile(path, 'utf8')
}

function parseAddress(text: string): PluginAddress {
  if (!URL.canParse(text))
    throw new Error(`${JSON.stringify(text.slice(0, 100))} is not an address such as unix:///path or tcp://host:port`)
  const url = new URL(text)
  if (url.protocol === 'unix:') return { kind: 'unix', path: decodeURIComponent(url.pathname) }
  if (url.protocol !== 'tcp:' && url.protocol !== 'http:' && url.protocol !== 'https:')
    throw new Error(`${text} is neither unix:// nor tcp://`)
  const port = Number(url.port || (url.protocol === 'https:' ? '443' : '80'))
  return {
    kind: 'tcp',
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port,
    ...(url.protocol === 'https:' && { tls: { insecure: false } }),
  }
}

/** Keys may be written in any case, as Go reads them. */
function fieldsOf(value: unknown): Record<string, unknown> {
  return Object.fromEntries(Object.entries(value ?? {}).map(([key, one]) => [key.toLowerCase(), one]))
}

function parseDescription(text: string): PluginAddress {
  const { addr, tlsconfig } = fieldsOf(JSON.parse(text))
  if (typeof addr !== 'string') throw new Error('"Addr" must be a string')
  const address = parseAddress(addr)
  const { insecureskipverify, cafile, certfile, keyfile } = fieldsOf(tlsconfig)
  const file = (value: unknown): string | undefined => (typeof value === 'string' && value !== '' ? value : undefined)
  const [ca, cert, key] = [file(cafile), file(certfile), file(keyfile)]
  const insecure = insecureskipverify === true
  // Empty settings do not turn a `tcp://` address into one with TLS.
  if (address.kind !== 'tcp' || !(ca || cert || key || insecure)) return address
  return { ...address, tls: { insecure, ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) } }
}
