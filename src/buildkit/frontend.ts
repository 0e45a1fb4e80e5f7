import { invalid, StatusError } from '#base/errors.js'
import type { BuildOptions } from '#model/engine-api/build.js'
import type { HostConfig } from '#model/engine-api/container.js'
import { readAttestations, type Attestations } from './additions.js'
import { cacheSources, type CacheSource } from './cache-import.js'

/** The location of a build's main context. */
export type ContextSource =
  /** A directory of the client, by its name in the session. */
  | { kind: 'local'; name: string }
  /** A repository or archive that the builder fetches by its address. */
  | { kind: 'remote'; url: string }
  /** An archive that the client uploads. */
  | { kind: 'upload'; path: string }

/** An image in a directory of the client. */
export interface OciLayout {
  /** The client's name for the directory. */
  store: string
  digest: string
}

/** The attributes of the Dockerfile frontend. */
export interface FrontendPlan {
  context: ContextSource
  /** The client's directory with the Dockerfile. Undefined if it is in the context. */
  dockerfileFolder?: string
  /** The path of the Dockerfile in its directory. */
  filename: string
  /** The client's directories by their names in the Dockerfile. */
  namedFolders: ReadonlyMap<string, string>
  /** The client's OCI layouts by their names in the Dockerfile. */
  layouts: ReadonlyMap<string, OciLayout>
  /** Other sessions than the build's own, by the names of their directories. */
  sessions: ReadonlyMap<string, string>
  /** Caches whose steps need not run again. */
  cacheImports: readonly CacheSource[]
  /** The attributes of the attestations that the client wants, by kind. */
  attestations: Attestations
  /** The question that the client asks about the Dockerfile instead of building it: `lint`, `outline`, `targets`. */
  question?: string
  options: Omit<BuildOptions, 'dockerfile' | 'remote' | 'tags' | 'session' | 'namedContextsPrefix'>
}

/** Clients' name for the frontend that reads Dockerfiles. */
export const dockerfileFrontend = 'dockerfile.v0'

const unsupported = (message: string): StatusError => new StatusError('unsupported', message)

/** The prefix of an upload's path (github.com/moby/buildkit, session/upload). */
const uploadPrefix = 'http://buildkit-session/'
const capabilities = new Set([
  'moby.buildkit.frontend.inputs',
  'moby.buildkit.frontend.contexts',
  'moby.buildkit.frontend.gitquerystring',
  'moby.buildkit.frontend.subrequests',
])
const contextName = /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}$/

/**
 * Parses the attributes of BuildKit's Dockerfile frontend (github.com/moby/buildkit, frontend/dockerui/config.go and
 * frontend/dockerfile). `inputs` are contexts by name. Throws `unsupported` for unsupported features, and `invalid` for
 * mistakes.
 */
export function readFrontend(
  frontend: string,
  attributes: Readonly<Record<string, string>>,
  inputs: ReadonlyMap<string, string> = new Map(),
): FrontendPlan {
  const given = new Map(Object.entries(attributes))
  const text = (name: string): string | undefined => given.get(name) || undefined
  requireFrontend(frontend, text('source'))
  requireCapabilities(text('frontend.caps'))
  const platform = text('platform')

  const dockerfileFolder = text('dockerfilekey')
  const input = inputs.get('context')
  if (input?.startsWith('docker-image:') === true)
    throw unsupported('the result of a build as the main context is not supported: make it a named one')
  const context = parseContextSource(text('context') ?? input, text('contextkey'))
  if (context.kind !== 'local' && dockerfileFolder !== undefined)
    throw unsupported(
      'a Dockerfile from the client with a context from an address is not supported: have both in one place',
    )
  const { namedFolders, namedContexts, layouts } = readContexts(given, inputs)
  const target = text('target')
  const question = text('requestid')?.replace(/^frontend\./, '')
  // The value names the stages of `--no-cache-filter`. Without one, it means all.
  const noCacheStages = text('no-cache')?.split(',')
  return {
    context,
    ...(context.kind === 'local' && { dockerfileFolder: dockerfileFolder ?? 'dockerfile' }),
    filename: text('filename') ?? 'Dockerfile',
    namedFolders,
    layouts,
    sessions: byPrefix(given, 'local-sessionid:'),
    attestations: readAttestations(byPrefix(given, 'attest:')),
    ...(question !== undefined && { question }),
    cacheImports: cacheSources(text('cache-imports'), text('cache-from')),
    options: {
      ...(target !== undefined && { target }),
      ...(platform !== undefined && { platform }),
      args: Object.fromEntries(byPrefix(given, 'build-arg:')),
      // Clients send them in any order. Without sorting, the step would be new each time.
      labels: Object.fromEntries([...byPrefix(given, 'label:')].sort(([a], [b]) => (a < b ? -1 : 1))),
      noCache: given.has('no-cache') && !noCacheStages,
      ...(noCacheStages && { noCacheStages }),
      cacheFrom: [],
      pull: text('image-resolve-mode') === 'pull',
      quiet: false,
      squash: false,
      remove: true,
      removeAlways: true,
      hostConfig: hostConfigOf(text),
      namedContexts,
    },
  }
}

/** Throws `unsupported` if a Dockerfile needs another frontend: `# syntax=` in its first lines. */
export function requireSyntax(dockerfile: string): void {
  for (const line of dockerfile.replace(/^#!.*\r?\n/, '').split(/\r?\n/)) {
    const directive = /^#\s*([A-Za-z][A-Za-z0-9]*)\s*=\s*(.+?)\s*$/.exec(line)
    if (!directive) return
    const [, name = '', value = ''] = directive
    if (name.toLowerCase() === 'syntax') requireFrontend('gateway.v0', value.split(/\s/)[0])
  }
}

function requireFrontend(frontend: string, source: string | undefined): void {
  if (frontend === dockerfileFrontend) return
  if (frontend !== 'gateway.v0')
    throw unsupported(
      `the frontend ${frontend} is not supported: this daemon builds Dockerfiles (${dockerfileFrontend})`,
    )
  // Frontends are programs in images. Docker's own are built in here.
  const own =
    /^(docker\.io\/)?(docker\/dockerfile|docker\/dockerfile-upstream|docker\/dockerfile-experimental)(:[\w.-]+)?(@sha256:[0-9a-f]{64})?$/
  if (source === undefined || !own.test(source))
    throw unsupported(
      `the frontend of the image ${source ?? ''} is not supported: this daemon builds Dockerfiles (docker/dockerfile) alone`,
    )
}

function requireCapabilities(wanted: string | undefined): void {
  for (const capability of wanted?.split(',') ?? []) {
    const name = capability.replace(/\+forward$/, '')
    if (!capabilities.has(name)) throw unsupported(`the frontend's capability ${name} is not supported by this daemon`)
  }
}

function parseContextSource(context: string | undefined, key: string | undefined): ContextSource {
  if (context === undefined) return { kind: 'local', name: key ?? 'context' }
  if (context.startsWith(uploadPrefix)) return { kind: 'upload', path: context.slice(uploadPrefix.length - 1) }
  if (context.startsWith('local:')) return { kind: 'local', name: context.slice('local:'.length) }
  return { kind: 'remote', url: context }
}

function readContexts(
  given: ReadonlyMap<string, string>,
  inputs: ReadonlyMap<string, string>,
): { namedFolders: Map<string, string>; namedContexts: Record<string, string>; layouts: Map<string, OciLayout> } {
  const layouts = new Map<string, OciLayout>()
  const namedFolders = new Map<string, string>()
  const namedContexts: Record<string, string> = {}
  for (const [key, value] of byPrefix(given, 'context:')) {
    // A name for one platform: `name::linux/amd64`.
    const name = key.replace(/::.*$/, '')
    if (value.startsWith('target:'))
      throw unsupported(
        `the context ${name} is the result of another target, which this client does not hand over: build with a newer one`,
      )
    if (value.startsWith('input:')) {
      const input = inputs.get(value.slice('input:'.length))
      if (input === undefined) throw invalid(`the context ${name} is an input that is not there`)
      namedContexts[name] = input
      continue
    }
    if (value.startsWith('oci-layout:')) {
      const [, store = '', digest = ''] =
        /^oci-layout:(?:\/\/)?([\w.-]{1,128})(?::[\w.-]*)?@(sha256:[0-9a-f]{64})$/.exec(value) ?? []
      if (store === '') throw invalid(`invalid context ${name}=${value}: a digest is expected`)
      layouts.set(name, { store, digest })
      continue
    }
    if (!value.startsWith('local:')) {
      namedContexts[name] = value
      continue
    }
    if (!contextName.test(name)) throw invalid(`invalid name of a context with a directory: ${JSON.stringify(name)}`)
    namedFolders.set(name, value.slice('local:'.length))
    namedContexts[name] = 'context'
  }
  return { namedFolders, namedContexts, layouts }
}

/** Limits and network for the containers of RUN. */
function hostConfigOf(text: (name: string) => string | undefined): HostConfig {
  const parseWholeNumber = (name: string, field: keyof HostConfig): HostConfig => {
    const value = text(name)
    if (value === undefined) return {}
    const number = Number(value)
    if (!Number.isSafeInteger(number)) throw invalid(`invalid ${name}: ${JSON.stringify(value)} is not a whole number`)
    return number === 0 ? {} : { [field]: number }
  }
  const word = (name: string, field: keyof HostConfig): HostConfig => {
    const value = text(name)
    return value === undefined ? {} : { [field]: value }
  }
  const network = text('force-network-mode')
  if (network !== undefined && network !== 'host' && network !== 'none' && network !== 'sandbox')
    throw invalid(`invalid network mode ${JSON.stringify(network)}: host, none or default is expected`)
  const hosts = text('add-hosts')?.split(',') ?? []
  const limits = text('ulimit')?.split(',').map(ulimitOf) ?? []
  return {
    ...parseWholeNumber('memory', 'Memory'),
    ...parseWholeNumber('memswap', 'MemorySwap'),
    ...parseWholeNumber('cpushares', 'CpuShares'),
    ...parseWholeNumber('cpuperiod', 'CpuPeriod'),
    ...parseWholeNumber('cpuquota', 'CpuQuota'),
    ...parseWholeNumber('shm-size', 'ShmSize'),
    ...word('cpusetcpus', 'CpusetCpus'),
    ...word('cpusetmems', 'CpusetMems'),
    ...word('cgroup-parent', 'CgroupParent'),
    ...(network !== undefined && network !== 'sandbox' && { NetworkMode: network }),
    ...(hosts.length > 0 && { ExtraHosts: hosts }),
    ...(limits.length > 0 && { Ulimits: limits }),
  }
}

/** `nofile=1024:2048` */
function ulimitOf(limit: string): { Name: string; Soft: number; Hard: number } {
  const [, name = '', soft = '', hard = soft] = /^([a-z]+)=(-?\d{1,15})(?::(-?\d{1,15}))?$/.exec(limit) ?? []
  if (name === '') throw invalid(`invalid ulimit ${JSON.stringify(limit)}`)
  return { Name: name, Soft: Number(soft), Hard: Number(hard) }
}

function byPrefix(given: ReadonlyMap<string, string>, prefix: string): Map<string, string> {
  return new Map(
    [...given].flatMap(([name, value]) =>
      name.startsWith(prefix) && name.length > prefix.length ? [[name.slice(prefix.length), value] as const] : [],
    ),
  )
}
