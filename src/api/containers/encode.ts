import type {
  ContainerConfig,
  ContainerInspectResponse,
  ContainerSummary,
  HostConfig,
  NetworkSettings,
} from '#model/engine-api/container.js'
import type { EndpointSettings } from '#model/engine-api/network.js'
import { atLeast, type ApiVersion } from '../versions.js'

/**
 * Fields that Docker always shows, even if they are not set, because programs read them without a check. Lists are
 * empty, as the API's definition requires.
 */
const hostDefaults: Record<string, unknown> = {
  Binds: [],
  ContainerIDFile: '',
  VolumesFrom: [],
  CapAdd: [],
  CapDrop: [],
  Dns: [],
  DnsOptions: [],
  DnsSearch: [],
  ExtraHosts: [],
  GroupAdd: [],
  Cgroup: '',
  OomScoreAdj: 0,
  PidMode: '',
  Privileged: false,
  PublishAllPorts: false,
  ReadonlyRootfs: false,
  SecurityOpt: [],
  UTSMode: '',
  UsernsMode: '',
  VolumeDriver: '',
  AutoRemove: false,
  ConsoleSize: [0, 0],
  Isolation: '',
  CpuShares: 0,
  Memory: 0,
  NanoCpus: 0,
  CgroupParent: '',
  BlkioWeight: 0,
  BlkioWeightDevice: [],
  BlkioDeviceReadBps: [],
  BlkioDeviceWriteBps: [],
  BlkioDeviceReadIOps: [],
  BlkioDeviceWriteIOps: [],
  CpuPeriod: 0,
  CpuQuota: 0,
  CpuRealtimePeriod: 0,
  CpuRealtimeRuntime: 0,
  CpusetCpus: '',
  CpusetMems: '',
  Devices: [],
  DeviceCgroupRules: [],
  DeviceRequests: [],
  MemoryReservation: 0,
  MemorySwap: 0,
  OomKillDisable: false,
  PidsLimit: null,
  Ulimits: [],
  CpuCount: 0,
  CpuPercent: 0,
  IOMaximumIOps: 0,
  IOMaximumBandwidth: 0,
}

/** The defaults of an image's settings. */
export const imageConfigDefaults: Record<string, unknown> = {
  User: '',
  Env: [],
  Cmd: null,
  Volumes: {},
  WorkingDir: '',
  Entrypoint: [],
  OnBuild: null,
  Labels: {},
}

/** The defaults of a container's own settings. */
export const configDefaults: Record<string, unknown> = {
  Hostname: '',
  Domainname: '',
  AttachStdin: false,
  AttachStdout: false,
  AttachStderr: false,
  Tty: false,
  OpenStdin: false,
  StdinOnce: false,
  Image: '',
  ...imageConfigDefaults,
}

/**
 * The fields of old API versions: until 1.44, network aliases included the short id. Until 1.41, limits of kernel
 * memory were shown even if not set. `writtenFor` decides about the fields that 1.52 removed.
 */
export function encodeInspect(
  container: ContainerInspectResponse,
  version: ApiVersion,
  writtenFor = version,
): ContainerInspectResponse {
  const { Id = '', HostConfig: host } = container
  const isCurrent = atLeast(writtenFor, '1.52')
  const settings = isCurrent ? currentSettings(container.NetworkSettings) : container.NetworkSettings
  const whole = {
    ...container,
    ...(settings && { NetworkSettings: settings }),
    Config: isCurrent ? currentConfig(container.Config) : { ...configDefaults, ...container.Config },
    HostConfig: {
      ...hostDefaults,
      ...(!atLeast(version, '1.42') && { KernelMemory: 0, KernelMemoryTCP: 0 }),
      ...withoutUnset(isCurrent ? withoutTcpMemory(host) : host),
    },
  }
  if (atLeast(version, '1.45') || !settings?.Networks) return whole
  return { ...whole, NetworkSettings: { ...settings, Networks: withShortId(settings.Networks, Id) } }
}

/**
 * The settings without the default network's values, which are in `Networks` too, and fields that were never
 * set.
 */
function currentSettings(settings: NetworkSettings | undefined): NetworkSettings | undefined {
  if (!settings) return undefined
  const { SandboxID, SandboxKey, Ports, Networks } = settings
  return {
    ...(SandboxID !== undefined && { SandboxID }),
    ...(SandboxKey !== undefined && { SandboxKey }),
    ...(Ports && { Ports }),
    ...(Networks && { Networks }),
  }
}

/** Since 1.52, the limit of kernel memory for TCP is gone. */
function withoutTcpMemory({ KernelMemoryTCP: _, ...host }: HostConfig = {}): HostConfig {
  return host
}

/** Networks have the MAC address, and only images have triggers. */
function currentConfig({ MacAddress: _, OnBuild, ...config }: ContainerConfig = {}): ContainerConfig {
  const { OnBuild: _none, ...defaults } = configDefaults
  return { ...defaults, ...config, ...(OnBuild?.length && { OnBuild }) }
}

/**
 * Clients send special values for limits that are not set, which are not shown. Ports without an address are shown with
 * the wildcard address.
 */
function withoutUnset(host: HostConfig = {}): HostConfig {
  const { MemorySwappiness, PidsLimit, PortBindings, ...others } = host
  // No binding for a port is one to any port of the host.
  const bindings = Object.entries(PortBindings ?? {}).map(([port, list]) => {
    const shown = (list?.length ? list : [{}]).map((one) => ({ HostIp: '', HostPort: '', ...one }))
    return [port, shown] as const
  })
  return {
    ...others,
    PortBindings: Object.fromEntries(bindings),
    ...(MemorySwappiness !== undefined && MemorySwappiness !== null && MemorySwappiness >= 0 && { MemorySwappiness }),
    PidsLimit: PidsLimit !== undefined && PidsLimit !== null && PidsLimit >= 0 ? PidsLimit : null,
  }
}

export function encodeSummary(container: ContainerSummary, version: ApiVersion): ContainerSummary {
  const { Health, ...withoutHealth } = container
  const shown = atLeast(version, '1.52') ? container : withoutHealth
  const { NetworkSettings: settings, Id = '' } = container
  if (atLeast(version, '1.45') || !settings?.Networks) return shown
  return { ...shown, NetworkSettings: { ...settings, Networks: withShortId(settings.Networks, Id) } }
}

function withShortId(networks: Record<string, EndpointSettings>, id: string): Record<string, EndpointSettings> {
  const shortId = id.slice(0, 12)
  return Object.fromEntries(
    Object.entries(networks).map(([name, endpoint]) => {
      const named = !['bridge', 'host', 'none'].includes(name) && endpoint.EndpointID !== ''
      return [name, named ? { ...endpoint, Aliases: [...new Set([...(endpoint.Aliases ?? []), shortId])] } : endpoint]
    }),
  )
}
