import { existsSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import { errnoOf, invalid, messageOf } from '#base/errors.js'
import { flag, type FlagValues } from '#base/flags.js'
import { defaultHost, parseHost, userSocketName } from '#client/host.js'
import type { ClientTls, ManagerChoice, SshDialer } from '#client/http.js'
import type { ManagerDialer } from '#client/manager-dialer.js'
import { formatSwarmAddress, parseSwarmAddress } from '#model/access/swarm-address.js'
import { systemClock } from '#sys/system-clock.js'
import type { JobSwarm } from './job-key.js'
import { keyVariable, parseKey, type PortableKey } from './portable-key.js'
import { tlsParts, type TlsMaterial } from './tls-material.js'
import { ContextStore, defaultContextName, type StoredContext } from './store.js'

/** With it, a CI job signs in with its ID token. */
const swarmVariable = 'SKEP_SWARM'

/** The variables that choose a daemon, or how to reach it. A script for one certain daemon unsets them. */
export const endpointVariables = [
  'DOCKER_HOST',
  'DOCKER_TLS_VERIFY',
  'SKEP_CONTEXT',
  'SKEP_HOST',
  keyVariable,
  swarmVariable,
] as const

/** Flags that stand before the command. */
export const globalFlags = {
  config: flag.string('Directory with your contexts, logins and settings (default "~/.skep")'),
  context: flag.string('Send this command to that context, whatever DOCKER_HOST and "skep context use" say', {
    short: 'c',
  }),
  debug: flag.bool('Print the stack trace of an error', { short: 'D' }),
  host: flag.list('Address of the daemon, with unix://, tcp:// or ssh://', { short: 'H' }),
  'log-level': flag.string('No effect; accepted for compatibility', {
    short: 'l',
    default: 'info',
  }),
  node: flag.string('Run the command on this swarm node, through a manager'),
  tls: flag.bool('Encrypt TCP connections; --tlsverify also checks who is at the other end'),
  tlscacert: flag.string(`CA that must have signed the daemon's certificate (default "~/.skep/ca.pem")`),
  tlscert: flag.string('Certificate that you present to the daemon (default "~/.skep/cert.pem")'),
  tlskey: flag.string('Private key for --tlscert (default "~/.skep/key.pem")'),
  tlsverify: flag.bool("Encrypt TCP connections, and check the other side's certificate"),
  version: flag.bool('Show which release this is', { short: 'v' }),
} as const

export type GlobalFlagValues = FlagValues<typeof globalFlags>

/** The address of a daemon, and its TLS settings. */
export interface Endpoint {
  host: string
  tls: ClientTls | undefined
  /** Connects to one of the managers. */
  dial?: () => Promise<Duplex>
  /** These two are set once a command has chosen its way through a context over ssh. */
  managers?: ManagerChoice
  dialSsh?: SshDialer
  /** Set for a stored context over ssh, which can learn the other managers. */
  overSsh?: { context: StoredContext; store: ContextStore }
}

type UserEndpoint = Endpoint & Required<Pick<Endpoint, 'dial'>>

/** The directory of contexts and certificates. */
export function configFolder(flags: GlobalFlagValues, environment: NodeJS.ProcessEnv): string {
  return flags.config ?? environment['SKEP_CONFIG'] ?? join(homedir(), '.skep')
}

/** The name of the context from the flags, the environment or `context use`, in that order. */
function contextName(flags: GlobalFlagValues, environment: NodeJS.ProcessEnv, store: ContextStore): string {
  if (flags.context !== undefined) {
    if (flags.host.length > 0) throw invalid('conflicting options: cannot specify both --host and --context')
    return flags.context
  }
  const hasCredential = (environment[keyVariable] ?? environment[swarmVariable]) !== undefined
  if (flags.host.length > 0 || environmentHost(environment) !== undefined || hasCredential) return defaultContextName
  return environment['SKEP_CONTEXT'] || store.current()
}

/** The name of the context to use, read with the default context store. */
export function contextNameOf(flags: GlobalFlagValues, environment: NodeJS.ProcessEnv): string {
  return contextName(flags, environment, new ContextStore(configFolder(flags, environment)))
}

export function environmentHost(environment: NodeJS.ProcessEnv): string | undefined {
  return environment['SKEP_HOST'] || environment['DOCKER_HOST'] || undefined
}

/** Whether the socket of a `unix://` address exists. */
export const hasSocket = (host: string): boolean => existsSync(host.slice('unix://'.length))

/** The host's daemon, or the daemon of an ordinary user on a host without one. */
export function localHost(environment: NodeJS.ProcessEnv, usual = defaultHost): string {
  const own = join(environment['XDG_RUNTIME_DIR'] || '/nonexistent', userSocketName)
  return !hasSocket(usual) && existsSync(own) ? `unix://${own}` : usual
}

/** The daemon to use. Throws `notFound` for an unknown context, and `invalid` for unreadable certificates. */
export function endpointOf(flags: GlobalFlagValues, environment: NodeJS.ProcessEnv): Endpoint {
  const store = new ContextStore(configFolder(flags, environment))
  const name = contextName(flags, environment, store)
  if (name !== defaultContextName) return storedEndpoint(store.get(name), store)
  if (flags.host.length > 1) throw invalid('specify only one -H')
  const key = environmentKey(flags, environment)
  if (key) return userEndpoint(key.managers, key)
  const swarm = environmentSwarm(flags, environment)
  if (swarm) return jobEndpoint(swarm, flags, environment)
  return {
    host: flags.host[0] ?? environmentHost(environment) ?? localHost(environment),
    tls: flagTls(flags, environment),
  }
}

/** The key in `SKEP_KEY`, or else that of the job's sign-in at `SKEP_SWARM`. Undefined without either variable. */
export async function obtainEnvironmentKey(
  flags: GlobalFlagValues,
  environment: NodeJS.ProcessEnv,
): Promise<PortableKey | undefined> {
  const key = environmentKey(flags, environment)
  if (key) return key
  const swarm = environmentSwarm(flags, environment)
  return swarm && jobKey(swarm, flags, environment)
}

function environmentKey(flags: GlobalFlagValues, environment: NodeJS.ProcessEnv): PortableKey | undefined {
  const text = environment[keyVariable]
  // An empty variable is an error, because CI systems expand a missing one to nothing.
  if (text === undefined) return undefined
  const chosen = chosenManager(flags, environment, keyVariable)
  return { ...parseKey(text), ...chosen }
}

function environmentSwarm(flags: GlobalFlagValues, environment: NodeJS.ProcessEnv): JobSwarm | undefined {
  const text = environment[swarmVariable]
  if (text === undefined) return undefined
  const address = parseSwarmAddress(text, swarmVariable)
  return { ...address, audience: formatSwarmAddress(address), ...chosenManager(flags, environment, swarmVariable) }
}

/** `-H` or `SKEP_HOST` may name the manager. `DOCKER_HOST` does not count, because CI systems set it for their own daemon. */
function chosenManager(
  flags: GlobalFlagValues,
  environment: NodeJS.ProcessEnv,
  variable: string,
): { managers: string[] } | undefined {
  const host = flags.host[0] ?? environment['SKEP_HOST']
  if (!host) return undefined
  // Ignoring the variable would run the command with other rights than its user expects.
  if (parseHost(host, true).kind !== 'tcp')
    throw invalid(`${variable} cannot be used with ${host}: name a manager as tcp://HOST:PORT, or unset the variable`)
  return { managers: managersOf({ host }) }
}

async function jobKey(swarm: JobSwarm, flags: GlobalFlagValues, environment: NodeJS.ProcessEnv): Promise<PortableKey> {
  const { ensureJobKey } = await import('./job-key.js')
  return ensureJobKey(swarm, environment, join(configFolder(flags, environment), 'job-keys'), systemClock)
}

/** The job signs in at its first connection. */
function jobEndpoint(swarm: JobSwarm, flags: GlobalFlagValues, environment: NodeJS.ProcessEnv): Endpoint {
  let signedIn: Promise<UserEndpoint> | undefined
  const dial = async (): Promise<Duplex> => {
    signedIn ??= jobKey(swarm, flags, environment).then((key) => userEndpoint(key.managers, key))
    return (await signedIn).dial()
  }
  return { host: `tcp://${swarm.managers[0]}`, tls: { verify: true }, dial }
}

/** The addresses of a user's context, in the order in which they are tried. */
export function managersOf({ host, managers = [] }: Pick<StoredContext, 'host' | 'managers'>): string[] {
  return [...new Set([host.replace(/^\w+:\/\//, ''), ...managers])]
}

function userEndpoint(
  managers: readonly string[],
  { ca, cert, key }: TlsMaterial,
  onChange?: (managers: readonly string[]) => void,
): UserEndpoint {
  const tls = { ca, cert, key, verify: true }
  let dialer: ManagerDialer | undefined
  const dial = async (): Promise<Duplex> => {
    // It is loaded on demand, so that commands without a key start sooner.
    const loaded = await import('#client/manager-dialer.js')
    dialer ??= loaded.createApiPortDialer(managers, tls, systemClock, onChange)
    return dialer.connect()
  }
  return { host: `tcp://${managers[0]}`, tls, dial }
}

function saveManagers(store: ContextStore, name: string, cert: string | undefined, managers: readonly string[]): void {
  try {
    const present = store.get(name)
    // The name may belong to another swarm by now.
    if (readTls(present).cert === cert) store.save({ ...present, host: `tcp://${managers[0]}`, managers })
  } catch {
    // A context that is read-only, or was removed, still serves this command.
  }
}

function storedEndpoint(context: StoredContext, store: ContextStore): Endpoint {
  const { host, tls } = context
  if (host.startsWith('ssh://')) return { host, tls: undefined, overSsh: { context, store } }
  if (!tls) return { host, tls: undefined }
  const material = readTls(context)
  const { ca, cert, key } = material
  if (context.managers)
    return userEndpoint(managersOf(context), material, (managers) => saveManagers(store, context.name, cert, managers))
  return { host, tls: { ca, cert, key, verify: tls.skipVerify !== true } }
}

/** The certificates and key of a context. Throws `invalid` if they cannot be read. */
export function readTls({ tls = {} }: StoredContext): TlsMaterial {
  const material: TlsMaterial = {}
  for (const part of tlsParts) {
    const text = pem(tls[part])
    if (text !== undefined) material[part] = text
  }
  return material
}

function flagTls(flags: GlobalFlagValues, environment: NodeJS.ProcessEnv): ClientTls | undefined {
  const verify = flags.tlsverify || (environment['DOCKER_TLS_VERIFY'] ?? '') !== ''
  if (!verify && !flags.tls) return undefined
  const folder = environment['DOCKER_CERT_PATH'] || configFolder(flags, environment)
  const read = (given: string | undefined, file: string): string | undefined =>
    given === undefined ? pemIfThere(join(folder, file)) : pem(given)
  return {
    ca: read(flags.tlscacert, 'ca.pem'),
    cert: read(flags.tlscert, 'cert.pem'),
    key: read(flags.tlskey, 'key.pem'),
    verify,
  }
}

function pem(path: string | undefined): string | undefined {
  if (path === undefined) return undefined
  try {
    return readFileSync(path, 'utf8')
  } catch (thrown) {
    throw invalid(`could not read ${path}: ${messageOf(thrown)}`, thrown)
  }
}

function pemIfThere(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8')
  } catch (thrown) {
    if (errnoOf(thrown) === 'ENOENT') return undefined
    throw invalid(`could not read ${path}: ${messageOf(thrown)}`, thrown)
  }
}
