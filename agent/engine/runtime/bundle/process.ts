import { invalid } from '#base/errors.js'
import { checkUlimit } from '#model/containers/ulimit.js'
import type { ContainerConfig, HostConfig } from '#model/engine-api/container.js'
import type { OciCapabilities, OciProcess } from './spec.js'
import type { ResolvedUser } from './user.js'

/** For images without one. */
export const defaultPath = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'

/** The path of the `--init` program in the container. */
export const initInContainer = '/sbin/docker-init'

/** Program and arguments: the entrypoint, then the command. Throws `invalid` if both are missing. */
export function commandLine(config: ContainerConfig): string[] {
  const args = [...(config.Entrypoint ?? []), ...(config.Cmd ?? [])]
  if (args.length === 0) throw invalid('no command specified')
  return args
}

/**
 * The environment: PATH and HOSTNAME first, TERM with a terminal, then the variables of image and user. The last value
 * of a name replaces earlier ones in place. HOME comes from the user's entry if it is missing or empty. A name without
 * `=` removes the variable.
 */
export function environment(config: ContainerConfig, hostname: string, home: string): string[] {
  const values = new Map<string, string>([
    ['PATH', defaultPath],
    ['HOSTNAME', `HOSTNAME=${hostname}`],
  ])
  if (config.Tty) values.set('TERM', 'TERM=xterm')
  for (const entry of config.Env ?? []) {
    const equals = entry.indexOf('=')
    if (equals < 0) values.delete(entry)
    else values.set(entry.slice(0, equals), entry)
  }
  if ((values.get('HOME') ?? 'HOME=') === 'HOME=') values.set('HOME', `HOME=${home}`)
  return [...values.values()]
}

/**
 * The five capability sets, filled as in Docker. Processes of users other than root get capabilities only from files.
 */
export function capabilitySets(names: readonly string[], user: ResolvedUser): OciCapabilities {
  const all = [...names]
  return user.uid === 0
    ? { bounding: all, effective: all, permitted: all }
    : { bounding: all, effective: [], permitted: [] }
}

/** The limits of `--ulimit`. Throws `invalid` for unknown names. */
export function rlimits(ulimits: NonNullable<HostConfig['Ulimits']>): NonNullable<OciProcess['rlimits']> {
  return ulimits.map(({ Name = '', Soft = 0, Hard = 0 }) => {
    checkUlimit({ Name, Soft, Hard })
    return { type: `RLIMIT_${Name.toUpperCase()}`, soft: toRlimitValue(Soft), hard: toRlimitValue(Hard) }
  })
}

/** JSON numbers cannot represent RLIM_INFINITY exactly. Every runtime accepts the nearest double below 2^64. */
function toRlimitValue(value: number): number {
  return value === -1 ? 18446744073709549568 : value
}

export interface ProcessInput {
  config: ContainerConfig
  hostConfig: HostConfig
  user: ResolvedUser
  hostname: string
  capabilities: readonly string[]
  /** Whether to put the init program before the command. */
  init: boolean
}

/** The first process of a container. */
export function containerProcess(input: ProcessInput): OciProcess {
  const { config, hostConfig, user } = input
  const args = commandLine(config)
  const [height = 0, width = 0] = hostConfig.ConsoleSize ?? []
  return {
    terminal: config.Tty ?? false,
    ...(config.Tty && height > 0 && width > 0 && { consoleSize: { height, width } }),
    user: { uid: user.uid, gid: user.gid, additionalGids: user.additionalGids },
    args: input.init ? [initInContainer, '--', ...args] : args,
    env: environment(config, input.hostname, user.home),
    cwd: config.WorkingDir || '/',
    capabilities: capabilitySets(input.capabilities, user),
    ...processLimits(hostConfig),
  }
}

/** The settings of every process in a container, including execs. */
export function processLimits(hostConfig: HostConfig): Pick<OciProcess, 'rlimits' | 'noNewPrivileges' | 'oomScoreAdj'> {
  return {
    rlimits: rlimits(hostConfig.Ulimits ?? []),
    noNewPrivileges: securityFlag(hostConfig, 'no-new-privileges') ?? false,
    oomScoreAdj: hostConfig.OomScoreAdj ?? 0,
  }
}

/** The value of `--security-opt writable-cgroups`. Undefined if it is not given. Throws like `securityFlag`. */
export function writableCgroups(hostConfig: HostConfig): boolean | undefined {
  return securityFlag(hostConfig, 'writable-cgroups')
}

/** Throws `invalid` for anything but true or false. */
export function securityFlag(hostConfig: HostConfig, key: string): boolean | undefined {
  const value = securityOption(hostConfig, key)
  if (value === undefined) return undefined
  if (/^(1|t|true)$/i.test(value)) return true
  if (/^(0|f|false)$/i.test(value)) return false
  throw invalid(`invalid --security-opt 2: "${key}=${value}"`)
}

/** The last value of `--security-opt key[=value]`: `true` without a value, undefined if it is not given. */
export function securityOption(hostConfig: HostConfig, key: string): string | undefined {
  const given = hostConfig.SecurityOpt?.findLast(
    (option) => option === key || (/^[=:]/.test(option.slice(key.length)) && option.startsWith(key)),
  )
  return given === key ? 'true' : given?.slice(key.length + 1)
}
