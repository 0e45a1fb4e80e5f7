import { mkdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { errnoOf, invalid, messageOf } from '#base/errors.js'
import { requireShallow } from '#base/json-depth.js'
import { writeFileAtomic } from '#sys/atomic-file.js'

type Json = Record<string, unknown>

const fileBytesMax = 16 * 1024 * 1024

/** The keys of proxies in the file, and the variables for programs in containers. */
const proxyVariables = {
  httpProxy: 'HTTP_PROXY',
  httpsProxy: 'HTTPS_PROXY',
  noProxy: 'NO_PROXY',
  ftpProxy: 'FTP_PROXY',
  allProxy: 'ALL_PROXY',
} as const

/** The keys that stand in for `--format` (docker(1), "Configuration files"). */
export type FormatKey =
  | `${'ps' | 'images' | 'networks' | 'plugins' | 'volumes' | 'stats'}Format`
  | `${'services' | 'serviceInspect' | 'tasks' | 'nodes' | 'secret' | 'config'}Format`
export type DefaultKey = FormatKey | 'detachKeys'

/** An entry of `auths`. */
export interface StoredAuth {
  /** `name:password` in base 64. */
  auth?: string
  identitytoken?: string
  registrytoken?: string
}

/**
 * Docker's `config.json`: credentials of registries, credential helpers, proxies and defaults of flags. Unknown keys are kept. Throws
 * `invalid` for a file that cannot be read.
 */
export class DockerConfigFile {
  private constructor(
    readonly path: string,
    private readonly content: Json,
  ) {}

  static read(environment: NodeJS.ProcessEnv): DockerConfigFile {
    const path = join(environment['DOCKER_CONFIG'] || join(environment['HOME'] || homedir(), '.docker'), 'config.json')
    try {
      if (statSync(path).size > fileBytesMax) throw invalid(`${path} has more than ${fileBytesMax} bytes`)
      return new DockerConfigFile(path, objectOf(readFileSync(path, 'utf8'), path))
    } catch (thrown) {
      if (errnoOf(thrown) === 'ENOENT') return new DockerConfigFile(path, {})
      throw invalid(`cannot read docker's configuration: ${messageOf(thrown)}`, thrown)
    }
  }

  get auths(): Readonly<Record<string, StoredAuth>> {
    return authsOf(this.content['auths'])
  }

  /** The default of a flag. Undefined if it is not set. */
  defaultOf(key: DefaultKey): string | undefined {
    const value = this.content[key]
    return typeof value === 'string' && value !== '' ? value : undefined
  }

  /** Filters for every `prune`, as `name=value`. */
  get pruneFilters(): string[] {
    const { pruneFilters: filters } = this.content
    return Array.isArray(filters) ? filters.filter((one) => typeof one === 'string') : []
  }

  /** The registries that have a credential helper of their own. */
  get helped(): readonly string[] {
    return isObject(this.content['credHelpers']) ? Object.keys(this.content['credHelpers']) : []
  }

  /** The credential helper for all registries without their own: `pass` for `docker-credential-pass`. */
  get generalHelper(): string | undefined {
    const name = this.content['credsStore']
    return typeof name === 'string' && name !== '' ? name : undefined
  }

  /** The credential helper of this registry: `pass` for `docker-credential-pass`. */
  helperOf(registry: string): string | undefined {
    const helpers = isObject(this.content['credHelpers']) ? this.content['credHelpers'] : {}
    const own = helpers[hostOf(registry)] ?? helpers[registry]
    if (typeof own === 'string' && own !== '') return own
    return this.generalHelper
  }

  /** The proxy variables for builds and containers of the daemon at `host()`, by their names in capitals. */
  proxiesOf(host: () => string): Readonly<Record<string, string>> {
    const { proxies } = this.content
    if (!isObject(proxies)) return {}
    const own = proxies[host()] ?? proxies['default']
    if (!isObject(own)) return {}
    const value = (key: string): string => (typeof own[key] === 'string' ? own[key] : '')
    return Object.fromEntries(
      Object.entries(proxyVariables).flatMap(([key, name]) => (value(key) === '' ? [] : [[name, value(key)]])),
    )
  }

  /** Sets an entry, or removes it if undefined, and writes the file. */
  async setAuth(registry: string, entry: StoredAuth | undefined): Promise<void> {
    const auths: Json = isObject(this.content['auths']) ? { ...this.content['auths'] } : {}
    if (entry === undefined) delete auths[registry]
    else auths[registry] = entry
    if (Object.keys(auths).length === 0) delete this.content['auths']
    else this.content['auths'] = auths
    mkdirSync(dirname(this.path), { recursive: true, mode: 0o700 })
    await writeFileAtomic(linkTarget(this.path), `${JSON.stringify(this.content, undefined, '\t')}\n`, 0o600)
  }
}

/** `auths` as JSON in the environment (`DOCKER_AUTH_CONFIG`), which has priority over the file. Throws `invalid`. */
export function environmentAuths(environment: NodeJS.ProcessEnv): Readonly<Record<string, StoredAuth>> {
  const text = environment['DOCKER_AUTH_CONFIG']
  return text === undefined || text === '' ? {} : authsOf(objectOf(text, 'DOCKER_AUTH_CONFIG')['auths'])
}

/** Removes scheme and path from a registry's key, because old files contain URLs. */
export function hostOf(registry: string): string {
  return registry.replace(/^https?:\/\//, '').split('/', 1)[0] ?? ''
}

function authsOf(value: unknown): Record<string, StoredAuth> {
  if (!isObject(value)) return {}
  return Object.fromEntries(
    Object.entries(value).map(([registry, entry]) => {
      const text = (key: keyof StoredAuth): StoredAuth => {
        const found = isObject(entry) ? entry[key] : undefined
        return typeof found === 'string' && found !== '' ? { [key]: found } : {}
      }
      return [registry, { ...text('auth'), ...text('identitytoken'), ...text('registrytoken') }]
    }),
  )
}

function objectOf(text: string, what: string): Json {
  let parsed: unknown
  try {
    parsed = text.trim() === '' ? {} : JSON.parse(text)
  } catch (cause) {
    throw invalid(`${what} is not JSON: ${messageOf(cause)}`, cause)
  }
  if (!isObject(parsed)) throw invalid(`${what} is not a JSON object`)
  requireShallow(parsed, what)
  return parsed
}

function isObject(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** Keeps a link if the configuration is one. */
function linkTarget(path: string): string {
  try {
    return realpathSync(path)
  } catch {
    return path
  }
}
