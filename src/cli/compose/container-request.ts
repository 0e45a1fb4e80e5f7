import { invalid } from '#base/errors.js'
import type { VolumeMount } from '#compose/mounts.js'
import type { Project } from '#compose/project.js'
import type { Service } from '#compose/specification.js'
import type { HostConfig, Mount, PortMap, Resources, RestartPolicy } from '#model/engine-api/container.js'
import type { CreateRequest } from '#model/engine-api/create.js'
import type { EndpointSettings } from '#model/engine-api/network.js'
import { portRange } from '#model/networks/publication.js'
import { securityOption } from '../options/security.js'
import { defined, nonEmpty } from './defined.js'
import { blockLimitsOf, devicesOf, healthcheckOf, ulimitsOf } from './common-fields.js'
import { containerName, imageName } from './names.js'

export interface ContainerWanted {
  project: Project
  name: string
  service: Service
  number: number
  labels: Record<string, string>
  /** Volumes that the container takes over from the one it replaces. */
  inherited: readonly Mount[]
  /** The container of another service, for namespaces and volumes that are shared. */
  containerOf: (service: string) => string
  /** False for `run`: the container has only its own name in the networks. */
  useAliases?: boolean
}

/** The container of a service, as docker compose asks for it. Throws `invalid`. */
export function containerRequest(wanted: ContainerWanted): CreateRequest {
  const { project, name, service, labels } = wanted
  const { networks, mode } = endpoints(wanted)
  return {
    Image: imageName(project, name, service),
    Labels: { ...service.labels, ...labels },
    AttachStdout: true,
    AttachStderr: true,
    ...defined({
      Hostname: service.hostname,
      Domainname: service.domainname,
      User: service.user,
      ExposedPorts: exposedPorts(service),
      Tty: service.tty,
      OpenStdin: service.stdin_open,
      Cmd: service.command ?? undefined,
      Entrypoint: service.entrypoint ?? undefined,
      WorkingDir: service.working_dir,
      StopSignal: service.stop_signal,
      StopTimeout: service.stop_grace_period === undefined ? undefined : Math.ceil(service.stop_grace_period / 1e9),
      Env: nonEmpty(
        Object.entries(service.environment ?? {}).map(([key, value]) => (value === null ? key : `${key}=${value}`)),
      ),
      Healthcheck: checkOf(service),
    }),
    HostConfig: {
      ...hostConfig(wanted),
      NetworkMode: mode,
      // Docker's own bridge knows other containers only by links.
      ...(!networks && defined({ Links: linksOf(project, service) })),
    },
    ...(networks && { NetworkingConfig: { EndpointsConfig: networks } }),
  }
}

function checkOf({ healthcheck: check }: Service): ReturnType<typeof healthcheckOf> {
  if (check?.start_interval !== undefined && check.start_period === undefined)
    throw invalid('healthcheck.start_interval requires healthcheck.start_period to be set')
  return healthcheckOf(check)
}

/** The networks of a container. The one with the highest priority comes first: it has the default route. */
function endpoints(wanted: ContainerWanted): { mode: string; networks?: Record<string, EndpointSettings> } {
  const { project, name, service, number, containerOf, useAliases = true } = wanted
  const { network_mode: mode, networks = {} } = service
  if (mode !== undefined) return { mode: sharedWith(mode, containerOf) }
  const byPriority = Object.entries(networks).sort(
    ([a, one], [b, other]) => (other?.priority ?? 0) - (one?.priority ?? 0) || (a < b ? -1 : 1),
  )
  const [first] = byPriority
  if (!first) return { mode: 'none' }
  const nameOf = (key: string): string => project.networks[key]?.name ?? key
  const settings = byPriority.map(([key, attachment], index): [string, EndpointSettings] => {
    const address = defined({
      IPv4Address: attachment?.ipv4_address,
      IPv6Address: attachment?.ipv6_address,
      LinkLocalIPs: attachment?.link_local_ips,
    })
    const interfaceName = attachment?.interface_name
    const macAddress = attachment?.mac_address ?? (index === 0 ? service.mac_address : undefined)
    return [
      nameOf(key),
      {
        Aliases: [
          containerName(project, name, service, number),
          ...(useAliases ? [name, ...(attachment?.aliases ?? [])] : []),
        ],
        ...defined({ Links: linksOf(project, service) }),
        ...(Object.keys(address).length > 0 && { IPAMConfig: address }),
        ...defined({ MacAddress: macAddress, GwPriority: attachment?.gw_priority }),
        ...((attachment?.driver_opts ?? interfaceName) !== undefined && {
          DriverOpts: {
            ...(interfaceName !== undefined && { 'com.docker.network.endpoint.ifname': interfaceName }),
            ...attachment?.driver_opts,
          },
        }),
      },
    ]
  })
  return { mode: nameOf(first[0]), networks: Object.fromEntries(settings) }
}

/** `service:web` is the container of that service. */
function sharedWith(mode: string, containerOf: (service: string) => string): string {
  return mode.startsWith('service:') ? `container:${containerOf(mode.slice('service:'.length))}` : mode
}

/** `links` and `external_links`, by the names of containers. */
function linksOf(project: Project, { links = [], external_links: others = [] }: Service): string[] | undefined {
  const withAlias = (link: string): [string, string] => {
    const [name = '', alias = name] = link.split(':')
    return [name, alias]
  }
  return nonEmpty([
    ...links.map(withAlias).map(([name, alias]) => {
      const service = project.services[name] ?? project.disabled[name] ?? {}
      return `${containerName(project, name, service, 1)}:${alias}`
    }),
    ...others.map(withAlias).map(([name, alias]) => `${name}:${alias}`),
  ])
}

function exposedPorts({ ports = [], expose = [] }: Service): Record<string, Record<string, never>> | undefined {
  const keys = [
    ...ports.map(({ target = 0, protocol = 'tcp' }) => `${target}/${protocol}`),
    ...expose.flatMap((text) => {
      const [range = '', protocol = 'tcp'] = text.split('/')
      return portRange(range, `invalid port in expose: ${text}`).map((port) => `${port}/${protocol}`)
    }),
  ]
  return keys.length === 0 ? undefined : Object.fromEntries(keys.map((key) => [key, {}]))
}

function portBindings({ ports = [] }: Service): PortMap | undefined {
  const restricted = ports.find(({ allow }) => allow)
  if (restricted)
    throw invalid(
      `"allow" of port ${restricted.target ?? 0} works only in a stack: use "skep stack deploy", or bind the port with host_ip`,
    )
  const bindings: PortMap = {}
  for (const { target = 0, protocol = 'tcp', host_ip: hostIp = '', published = '' } of ports)
    (bindings[`${target}/${protocol}`] ??= []).push({ HostIp: hostIp, HostPort: published })
  return ports.length === 0 ? undefined : bindings
}

function hostConfig({ project, service, inherited, containerOf }: ContainerWanted): HostConfig {
  const { logging, security_opt: security = [] } = service
  const resolveSharedMode = (mode: string | undefined): string | undefined =>
    mode === undefined ? undefined : sharedWith(mode, containerOf)
  return {
    ...resources(service),
    RestartPolicy: restartPolicy(service),
    ...defined({
      Annotations: service.annotations,
      Mounts: nonEmpty([
        ...inherited,
        ...(service.volumes ?? [])
          .filter(({ target }) => !inherited.some((one) => one.Target === target))
          .map((mount) => mountOf(mount, project)),
        ...fileMounts(service, project),
      ]),
      Tmpfs:
        service.tmpfs &&
        Object.fromEntries(service.tmpfs.map((text) => [text.split(':')[0] ?? '', text.split(':')[1] ?? ''])),
      CapAdd: service.cap_add,
      CapDrop: service.cap_drop,
      Init: service.init,
      IpcMode: resolveSharedMode(service.ipc),
      PidMode: resolveSharedMode(service.pid),
      UTSMode: resolveSharedMode(service.uts),
      UsernsMode: service.userns_mode,
      CgroupnsMode: service.cgroup,
      ReadonlyRootfs: service.read_only,
      ShmSize: service.shm_size,
      Sysctls: service.sysctls,
      PortBindings: portBindings(service),
      VolumeDriver: service.volume_driver,
      VolumesFrom: service.volumes_from?.map((from) => {
        const [other = '', ...access] = from.replace(/^container:/, '').split(':')
        return [from.startsWith('container:') ? other : containerOf(other), ...access].join(':')
      }),
      Dns: service.dns,
      DnsSearch: service.dns_search,
      DnsOptions: service.dns_opt,
      ExtraHosts: nonEmpty(
        Object.entries(service.extra_hosts ?? {}).flatMap(([host, all]) => all.map((one) => `${host}:${one}`)),
      ),
      SecurityOpt: nonEmpty(
        security
          .filter((option) => option !== 'systempaths=unconfined')
          .map((option) => securityOption(option, project.folder)),
      ),
      StorageOpt: service.storage_opt,
      Privileged: service.privileged,
      Isolation: service.isolation as HostConfig['Isolation'],
      Runtime: service.runtime,
      LogConfig: logging && (defined({ Type: logging.driver, Config: logging.options }) as HostConfig['LogConfig']),
      GroupAdd: service.group_add,
      OomScoreAdj: service.oom_score_adj,
    }),
    ...(security.includes('systempaths=unconfined') && { MaskedPaths: [], ReadonlyPaths: [] }),
  }
}

function restartPolicy({ restart = '', deploy }: Service): RestartPolicy {
  const policy = deploy?.restart_policy
  const [word = '', attempts] = policy
    ? [policy.condition ?? '', policy.max_attempts]
    : [restart.split(':')[0], restart.split(':')[1]]
  const names: Readonly<Record<string, RestartPolicy['Name']>> = { none: 'no', any: 'always' }
  return {
    Name: names[word] ?? (word as NonNullable<RestartPolicy['Name']>),
    ...(attempts !== undefined && { MaximumRetryCount: Number(attempts) }),
  }
}

function resources(service: Service): Resources {
  const { deploy } = service
  const { limits, reservations } = deploy?.resources ?? {}
  const cpus = limits?.cpus ?? service.cpus
  return defined({
    CgroupParent: service.cgroup_parent,
    Memory: limits?.memory ?? service.mem_limit,
    MemorySwap: service.memswap_limit,
    MemorySwappiness: service.mem_swappiness,
    MemoryReservation: reservations?.memory ?? service.mem_reservation,
    OomKillDisable: service.oom_kill_disable,
    CpuCount: service.cpu_count,
    CpuPercent: service.cpu_percent,
    CpuPeriod: service.cpu_period,
    CpuQuota: service.cpu_quota,
    CpuRealtimePeriod: service.cpu_rt_period,
    CpuRealtimeRuntime: service.cpu_rt_runtime,
    CpuShares: service.cpu_shares,
    CpusetCpus: service.cpuset,
    NanoCpus: cpus === undefined ? undefined : Math.round(cpus * 1e9),
    PidsLimit: limits?.pids ?? service.pids_limit,
    ...blockLimitsOf(service.blkio_config),
    DeviceCgroupRules: service.device_cgroup_rules,
    ...devicesOf(service),
    Ulimits: ulimitsOf(service),
  })
}

function mountOf(mount: VolumeMount, { volumes }: Pick<Project, 'volumes'>): Mount {
  const { type = 'volume', source, target = '', bind, volume, tmpfs, image } = mount
  const common = {
    Type: type,
    Target: target,
    ...defined({ ReadOnly: mount.read_only, Consistency: mount.consistency }),
  }
  switch (type) {
    case 'bind':
      return {
        ...common,
        Source: source ?? '',
        BindOptions: {
          CreateMountpoint: bind?.create_host_path ?? true,
          ...defined({ Propagation: bind?.propagation as NonNullable<Mount['BindOptions']>['Propagation'] }),
          ...(bind?.recursive === 'disabled' && { NonRecursive: true }),
          ...(bind?.recursive === 'writable' && { ReadOnlyNonRecursive: true }),
          ...(bind?.recursive === 'readonly' && { ReadOnlyForceRecursive: true }),
        },
      }
    case 'tmpfs':
      return { ...common, ...(tmpfs && { TmpfsOptions: defined({ SizeBytes: tmpfs.size, Mode: tmpfs.mode }) }) }
    case 'image':
      return { ...common, Source: source ?? '', ...(image && { ImageOptions: defined({ Subpath: image.subpath }) }) }
    default:
      return {
        ...common,
        ...(source !== undefined && { Source: volumes[source]?.name ?? source }),
        ...(volume && {
          VolumeOptions: defined({ NoCopy: volume.nocopy, Subpath: volume.subpath, Labels: volume.labels }),
        }),
      }
  }
}

/** Secrets and configs that are files of this host. The others are copied into the container. */
function fileMounts(service: Service, project: Project): Mount[] {
  const all = [
    ...(service.secrets ?? []).map((reference) => ({
      reference,
      data: project.secrets[reference.source ?? ''],
      kind: 'secret' as const,
    })),
    ...(service.configs ?? []).map((reference) => ({
      reference,
      data: project.configs[reference.source ?? ''],
      kind: 'config' as const,
    })),
  ]
  return all.flatMap(({ reference, data, kind }) => {
    if (data?.external === true) throw invalid(`unsupported external ${kind} ${data.name ?? ''}: it is in a swarm`)
    if (data?.driver !== undefined || data?.template_driver !== undefined)
      throw invalid(`${kind} ${reference.source ?? ''}: drivers work in a swarm only`)
    if (data?.file === undefined) return []
    return [
      {
        Type: 'bind' as const,
        Source: data.file,
        Target: fileTarget(kind, reference),
        ReadOnly: true,
        BindOptions: { CreateMountpoint: false },
      },
    ]
  })
}

/** Where a secret or config is in the container. */
export function fileTarget(
  kind: 'secret' | 'config',
  { source = '', target = source }: { source?: string; target?: string },
): string {
  return target.startsWith('/') ? target : `${kind === 'secret' ? '/run/secrets' : ''}/${target}`
}
