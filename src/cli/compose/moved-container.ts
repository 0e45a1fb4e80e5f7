/**
 * Whether a container that has come from Docker is as the Compose file describes it. Its label cannot tell: each version of
 * Compose has another hash, and the hash covers the ids of other containers. So the settings themselves are compared.
 */
import { posix } from 'node:path'
import type { ContainerConfig, ContainerInspectResponse, HostConfig } from '#model/engine-api/container.js'
import type { CreateRequest } from '#model/engine-api/create.js'
import type { ImageConfig } from '#model/engine-api/image.js'
import { deepEqual } from '#model/schema/equality.js'

/** The file has all of these that the container has. */
const ownSettings = [
  ...['Annotations', 'BlkioDeviceReadBps', 'BlkioDeviceReadIOps', 'BlkioDeviceWriteBps', 'BlkioDeviceWriteIOps'],
  ...['BlkioWeight', 'BlkioWeightDevice', 'CgroupParent', 'CpuPeriod', 'CpuQuota', 'CpuRealtimePeriod'],
  ...['CpuRealtimeRuntime', 'CpuShares', 'CpusetCpus', 'DeviceCgroupRules', 'DeviceRequests', 'Devices', 'Dns'],
  ...['DnsOptions', 'DnsSearch', 'ExtraHosts', 'GroupAdd', 'Init', 'Memory', 'MemoryReservation', 'NanoCpus'],
  ...[
    'OomScoreAdj',
    'PidMode',
    'PidsLimit',
    'Privileged',
    'ReadonlyRootfs',
    'Sysctls',
    'Tmpfs',
    'UTSMode',
    'UsernsMode',
  ],
] as const
/** The engine fills these in, or drops them if the kernel lacks them. So only what the file sets can be compared. */
const defaultedSettings = ['CgroupnsMode', 'IpcMode', 'MemorySwap', 'ShmSize'] as const

/** Names the settings in which the container differs from the request for it. */
export function listDifferences(
  container: ContainerInspectResponse,
  request: CreateRequest,
  image: ImageConfig,
): string[] {
  const { Config: config = {}, HostConfig: host = {} } = container
  const { HostConfig: wantedHost = {} } = request
  const [present, wanted] = [describe(config, host), describe(withImage(request, image), wantedHost)]
  const has = <T>(all: readonly T[] | null | undefined, some: readonly T[] | null | undefined): boolean =>
    (some ?? []).every((one) => all?.some((other) => isSame(one, other)))
  const { Type: driver, Config: options } = wantedHost.LogConfig ?? {}
  const checks: Record<string, boolean> = {
    ...Object.fromEntries(Object.keys(wanted).map((key) => [key, isSame(present[key], wanted[key])])),
    ...Object.fromEntries(defaultedSettings.map((key) => [key, !wantedHost[key] || wantedHost[key] === host[key]])),
    Hostname: request.Hostname ? request.Hostname === config.Hostname : hasChosenHostname(container),
    LogConfig:
      (!driver || driver === host.LogConfig?.Type) &&
      has(Object.entries(host.LogConfig?.Config ?? {}), Object.entries(options ?? {})),
    Runtime: [undefined, 'runc', host.Runtime].includes(wantedHost.Runtime),
    Ulimits: has(host.Ulimits, wantedHost.Ulimits),
    SecurityOpt:
      has(securityOptionsOf(host), securityOptionsOf(wantedHost)) &&
      has([...securityOptionsOf(wantedHost), 'label=disable', 'no-new-privileges'], securityOptionsOf(host)),
    Mounts: hasMounts(container, wantedHost, image),
    // An empty value, as in `tmpfs: /run`, would count as not set.
    TmpfsTargets: isSame(Object.keys(host.Tmpfs ?? {}).sort(), Object.keys(wantedHost.Tmpfs ?? {}).sort()),
    Networks: hasNetworks(container, request),
  }
  return Object.keys(checks).filter((key) => !checks[key])
}

/** Merges the image's defaults into the request, as the engine does. */
function withImage(request: CreateRequest, image: ImageConfig): ContainerConfig {
  const ownEntrypoint = (request.Entrypoint ?? []).length > 0
  return {
    ...request,
    User: request.User || image.User || '',
    WorkingDir: request.WorkingDir || image.WorkingDir || '',
    StopSignal: request.StopSignal || image.StopSignal || '',
    Entrypoint: request.Entrypoint ?? image.Entrypoint ?? [],
    Cmd: request.Cmd?.length || ownEntrypoint ? (request.Cmd ?? []) : (image.Cmd ?? []),
    Env: [...(image.Env ?? []), ...(request.Env ?? [])],
    Labels: { ...image.Labels, ...request.Labels },
    Healthcheck: { ...image.Healthcheck, ...request.Healthcheck },
  }
}

/** Normalizes a container's settings, so that equal settings compare as equal. */
function describe(config: ContainerConfig, host: HostConfig): Record<string, unknown> {
  const { User, Cmd, Domainname, Tty, OpenStdin, StopTimeout, Healthcheck: check } = config
  const capabilities = (list: string[] | undefined): string[] | undefined =>
    list?.map((name) => name.toUpperCase().replace(/^CAP_/, '')).sort()
  const ports = Object.entries(host.PortBindings ?? {}).flatMap(([port, bindings]) =>
    (bindings ?? []).map(({ HostIp, HostPort }) => `${HostIp ?? ''}:${HostPort || 0}:${port}`),
  )
  const { Name: restart, MaximumRetryCount: retries } = host.RestartPolicy ?? {}
  return {
    ...Object.fromEntries(ownSettings.map((key) => [key, host[key]])),
    ...{ User, Cmd, Domainname, Tty, OpenStdin, StopTimeout },
    Entrypoint: config.Entrypoint?.join('') === '' ? [] : config.Entrypoint,
    WorkingDir: posix.resolve('/', config.WorkingDir ?? ''),
    StopSignal: (config.StopSignal || 'TERM').replace(/^SIG/, ''),
    // A variable without a value is not set.
    Env: Object.fromEntries((config.Env ?? []).map((line) => [line.split('=')[0], line.includes('=') && line])),
    Labels: Object.entries(config.Labels ?? {})
      .filter(([key]) => !/^(?:com\.docker\.compose|skep\.migration)\./.test(key))
      .map((label) => label.join('='))
      .sort(),
    Healthcheck: check?.Test?.[0] === 'NONE' ? undefined : check,
    CapAdd: capabilities(host.CapAdd),
    CapDrop: capabilities(host.CapDrop),
    ExtraHosts: host.ExtraHosts?.map((line) => line.replace('=', ':')).sort(),
    PortBindings: [...new Set(ports)].sort(),
    RestartPolicy: [restart || 'no', retries ?? 0],
  }
}

function securityOptionsOf({ SecurityOpt: options }: HostConfig): string[] {
  return (options ?? []).map((option) => option.replace(/[:=]/, '=').replace(/=true$/, ''))
}

function hasChosenHostname({ Config: config, HostConfig: host }: ContainerInspectResponse): boolean {
  const isShared = host?.UTSMode === 'host' || /^(?:host$|container:)/.test(host?.NetworkMode ?? '')
  return isShared || /^[0-9a-f]{12}$/.test(config?.Hostname ?? '')
}

function hasMounts(
  { HostConfig: host = {} }: ContainerInspectResponse,
  wanted: HostConfig,
  image: ImageConfig,
): boolean {
  const [present, asked] = [mountsOf(host), mountsOf(wanted)]
  const declared = Object.keys(image.Volumes ?? {}).map((path) => posix.resolve('/', path))
  const isThere = ([target, mount]: [string, Mounted]): boolean => {
    const found = present.get(target)
    return isSame(found && mount.source === '' ? { ...found, source: '' } : found, mount)
  }
  const isImplied = ([target, { source }]: [string, Mounted]): boolean =>
    wanted.VolumesFrom !== undefined || (declared.includes(target) && /^[0-9a-f]{64}$/.test(source))
  return [...asked].every(isThere) && [...present].every((entry) => asked.has(entry[0]) || isImplied(entry))
}

interface Mounted {
  /** Empty for a tmpfs, and for an anonymous volume in a request. */
  source: string
  target: string
  isReadOnly: boolean | undefined
  subpath?: string | undefined
}

/** Returns the binds and mounts by their target paths. */
function mountsOf({ Binds: binds, Mounts: mounts }: HostConfig): Map<string, Mounted> {
  const all: Mounted[] = [
    ...(binds ?? []).map((bind) => {
      const [source = '', target = '', modes = ''] = bind.split(':')
      return { source, target, isReadOnly: modes.split(',').includes('ro') }
    }),
    ...(mounts ?? []).map(
      ({ Source: source = '', Target: target = '', ReadOnly: isReadOnly, VolumeOptions: options }) => ({
        source,
        target,
        isReadOnly,
        subpath: options?.Subpath,
      }),
    ),
  ]
  const clean = (path: string): string => (path.startsWith('/') ? posix.resolve(path) : path)
  return new Map(
    all.map((one) => [clean(one.target), { ...one, source: clean(one.source), target: clean(one.target) }]),
  )
}

/** The container may be on further networks: `network connect` changes no hash either. */
function hasNetworks(
  { HostConfig: host, NetworkSettings: settings }: ContainerInspectResponse,
  request: CreateRequest,
): boolean {
  const wanted = request.NetworkingConfig?.EndpointsConfig
  if (!wanted) return host?.NetworkMode === request.HostConfig?.NetworkMode
  return Object.entries(wanted).every(([name, { Aliases: aliases, IPAMConfig: addresses }]) => {
    const present = settings?.Networks?.[name]
    // The first alias is the container's name, which Compose 1 has spelled with underscores.
    const hasAliases = (aliases ?? []).slice(1).every((alias) => present?.Aliases?.includes(alias))
    return present && hasAliases && isSame(present.IPAMConfig, addresses)
  })
}

/** Clients write "not set" as null, 0, false, or an empty text, list or object. */
function isSame(a: unknown, b: unknown): boolean {
  return deepEqual(withoutEmpty(a), withoutEmpty(b))
}

function withoutEmpty(value: unknown): unknown {
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map(withoutEmpty)
  if (typeof value !== 'object' || value === null) return value || undefined
  const entries = Object.entries(value)
    .map(([key, one]) => [key, withoutEmpty(one)])
    .filter(([, one]) => one !== undefined)
  return entries.length === 0 ? undefined : Object.fromEntries(entries)
}
