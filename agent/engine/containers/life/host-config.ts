import { invalid, kindOf, messageOf } from '#base/errors.js'
import type { HostConfig } from '#model/engine-api/container.js'
import { formatPlatform, hostPlatform, parsePlatform, platformPreference } from '../../image/descriptor.js'
import { mergeLogConfig, validateLogConfig } from '../../log-drivers/options.js'
import { defaultShmBytes } from '../../runtime/bundle/mounts.js'
import { securityFlag, writableCgroups } from '../../runtime/bundle/process.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { mainNetwork } from '../net/network-plan.js'
import type { NetworkFinder } from '../net/networks.js'
import { withSwapLimit } from '../resource-changes.js'

/** The client's settings with the daemon's defaults. Throws `invalid`. */
export function hostDefaults(context: EngineContext, asked: HostConfig): HostConfig {
  const ulimits = asked.Ulimits ?? []
  const named = new Set(ulimits.map((limit) => limit.Name))
  return {
    ...withSwapLimit(asked),
    PidsLimit: (asked.PidsLimit ?? 0) > 0 ? (asked.PidsLimit as number) : null,
    NetworkMode: mainNetwork(asked),
    ShmSize: asked.ShmSize || (context.settings.defaultShmBytes ?? chooseShmBytes(context, asked)),
    IpcMode: asked.IpcMode || context.settings.defaultIpcMode,
    CgroupnsMode: asked.CgroupnsMode || defaultCgroupNamespace(context, asked),
    RestartPolicy: {
      Name: asked.RestartPolicy?.Name || 'no',
      MaximumRetryCount: asked.RestartPolicy?.MaximumRetryCount ?? 0,
    },
    LogConfig: logConfig(context, asked),
    // Store the name, so that another default only affects later containers.
    Runtime: runtimeName(context, asked),
    Ulimits: [...ulimits, ...context.settings.defaultUlimits.filter((limit) => !named.has(limit.Name))],
    PortBindings: asked.PortBindings ?? {},
    ...(context.settings.noNewPrivileges &&
      securityFlag(asked, 'no-new-privileges') === undefined && {
        SecurityOpt: [...(asked.SecurityOpt ?? []), 'no-new-privileges'],
      }),
  }
}

/**
 * Half of the memory, as a host gives its own /dev/shm. Docker's 64 MiB are too few for the parallel work of PostgreSQL. Only
 * used pages cost memory. With all of it, a program that asks for too much would be killed instead of getting an error.
 */
function chooseShmBytes({ host }: EngineContext, asked: HostConfig): number {
  const mebibytes = Math.floor(Math.min(asked.Memory || Infinity, host.memoryBytes) / 2 / 2 ** 20)
  return Math.max(defaultShmBytes, mebibytes * 2 ** 20)
}

/**
 * The daemon's setting or Docker's default: the host's namespace with cgroup v1. A container that may write to its
 * cgroups must not see the cgroups of other containers.
 */
function defaultCgroupNamespace({ cgroups, settings }: EngineContext, asked: HostConfig): 'host' | 'private' {
  const isFirstVersion = cgroups.mode.version === 1
  if (asked.Privileged && isFirstVersion) return 'host'
  if (!asked.Privileged && writableCgroups(asked)) return 'private'
  return settings.defaultCgroupNamespace ?? (isFirstVersion ? 'host' : 'private')
}

/** The requested name, as inspection shows it. Throws `invalid` if it does not exist. */
function runtimeName({ runtimes }: EngineContext, { Runtime: asked }: HostConfig): string {
  const found = runtimes.of(asked)
  return asked || found.name
}

/** Throws `invalid` for unknown drivers or options. */
function logConfig({ settings }: EngineContext, asked: HostConfig): NonNullable<HostConfig['LogConfig']> {
  const { driver, options } = mergeLogConfig(asked.LogConfig ?? undefined, {
    driver: settings.logDriver,
    options: settings.logOptions,
  })
  validateLogConfig(driver, options)
  return { Type: driver as NonNullable<NonNullable<HostConfig['LogConfig']>['Type']>, Config: options }
}

/**
 * Replaces names of containers to join by their ids, because they may be renamed, and a network's id prefix by its full
 * name. Throws `invalid` for a missing one, except that a container whose network is shared may be created later.
 */
export function joinByIdentifier(
  context: EngineContext,
  hostConfig: HostConfig,
  ownName: string | undefined,
  findNetwork: NetworkFinder,
): void {
  const { NetworkMode: mode = '' } = hostConfig
  for (const kind of ['PidMode', 'IpcMode'] as const) {
    const ref = joinedContainer(hostConfig[kind])
    if (ref !== undefined) hostConfig[kind] = `container:${findJoinedContainer(context, ref).id}`
  }
  const donor = joinedContainer(mode)
  if (donor === undefined) {
    const known = mode === 'default' ? undefined : findNetwork(mode)
    if (known && mode !== known.name) hostConfig.NetworkMode = known.id
    return
  }
  if (donor === ownName?.replace(/^\//, '')) throw invalid('cannot join own network namespace')
  const found = context.store.findIfThere(donor)
  if (found) hostConfig.NetworkMode = `container:${found.id}`
}

/** The container of `container:REF`. */
const joinedContainer = (mode = ''): string | undefined => /^container:(.*)$/s.exec(mode)?.[1]

/**
 * Another container in the request. Throws `invalid`, because clients take `notFound` for a missing image and pull it.
 */
export function findJoinedContainer(context: EngineContext, ref: string): Container {
  try {
    return context.store.find(ref)
  } catch (thrown) {
    if (kindOf(thrown) === 'notFound') throw invalid(messageOf(thrown), thrown)
    throw thrown
  }
}

/** Warnings about accepted settings. `platform` is the image's if none was requested. */
export function createWarnings(hostConfig: HostConfig, platform: string | undefined): string[] {
  const list: string[] = []
  if (hostConfig.OomKillDisable && !hostConfig.Memory) {
    list.push(
      'OOM killer is disabled for the container, but no memory limit is set, this can result in the system running out of resources.',
    )
  }
  if (hostConfig.NetworkMode === 'host' && Object.keys(hostConfig.PortBindings ?? {}).length > 0) {
    list.push('Published ports are discarded when using host network mode')
  }
  const host = hostPlatform()
  if (platform !== undefined && platformPreference(host, parsePlatform(platform)) === 0) {
    list.push(
      `The requested image's platform (${platform}) does not match the detected host platform (${formatPlatform(host)}) and no specific platform was requested`,
    )
  }
  return list
}
