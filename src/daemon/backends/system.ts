import { readdirSync, readFileSync } from 'node:fs'
import { hostname, release } from 'node:os'
import { examinePaths } from '#agent/data/path-states.js'
import type { SystemBackend } from '#api/system/backend.js'
import { apiVersionMax, apiVersionMin } from '#api/versions.js'
import { rfc3339, type Clock } from '#base/clock.js'
import type { CdiDevices } from '#engine/containers/cdi/registry.js'
import { chainIds } from '#engine/image/descriptor.js'
import { scheduleHoldRemedy, scheduleHoldText } from '#manager/activities/rules/schedule-hold.js'
import type { KeptDataUsage } from '#model/backups/kept-set.js'
import { showSource } from '#model/backups/layer-source.js'
import { isSubnet } from '#model/networks/address-text.js'
import type { FirewallInfo, SystemInfo, SystemVersion } from '#model/engine-api/system.js'
import { redactProxy } from '#registry/proxies.js'
import { remoteApiWarnings } from '../api-sockets/served-addresses.js'
import type { AuthorizationPlugins } from '../authorization.js'
import { proxySettings, type DaemonConfig } from '../config.js'
import type { Doctor } from '../doctor/doctor.js'
import type { HostTools } from '../host-check.js'
import type { HostParts } from '../host-parts.js'
import type { MetricsText } from '../metrics/server.js'
import type { Sites } from '../sites/sites.js'
import { usableLogDrivers } from '#engine/log-drivers/options.js'
import type { CgroupMode } from '#engine/runtime/cgroup/mode.js'
import type { CgroupSupport } from '#engine/runtime/cgroup/support.js'
import type { KeptSource } from '#engine/volume/kept/kept-record.js'
import { countAddedBytes } from '#engine/volume/kept/packed-sizes.js'
import { bridgeWarnings } from '#model/networks/bridge-warnings.js'
import { credentialsOf } from '#registry/credentials.js'
import { machineName } from '#sys/machine-name.js'
import { commit, version } from '#sys/version.js'

export interface SystemDeps {
  parts: HostParts
  tools: HostTools
  config: DaemonConfig
  /** Whether an ordinary user started the daemon. */
  isRootless: boolean
  /** This daemon's own id, which stays over restarts. */
  engineId: string
  clock: Clock
  doctor: Doctor
  sites: Sites
  readStatus: SystemBackend['readStatus']
  listOpenPorts: SystemBackend['listOpenPorts']
  areSchedulesHeld: () => boolean
  authorization: AuthorizationPlugins
  metrics: () => Promise<MetricsText>
}

/** The CPU's architecture in Go's words. */
const goArch = process.arch === 'x64' ? 'amd64' : process.arch

/** The data of this host and daemon. */
export function systemBackend(deps: SystemDeps): SystemBackend {
  return {
    // As in Docker, plugins that the daemon runs have their own list.
    info: async () => {
      const { volumes, networks, engine } = deps.parts
      const [volume, network, cdi] = await Promise.all([
        volumes.driverNames({ own: false }),
        networks.pluginNames({ own: false }),
        engine.context.cdi.read(),
        deps.parts.programs.find(),
      ])
      return systemInfo(deps, { volume, network }, cdi)
    },
    version: async () => systemVersion(deps.tools, deps.config['min-api-version'] ?? apiVersionMin),
    metrics: deps.metrics,
    examine: (signal, selection) => deps.doctor.examineAll(signal, selection),
    checkSites: (signal, selection) => deps.sites.check(signal, selection),
    followSites: (signal, selection) => deps.sites.follow(signal, selection),
    readStatus: deps.readStatus,
    listOpenPorts: deps.listOpenPorts,
    listProblems: () => deps.doctor.listProblems(),
    examinePath: async (path) => {
      const [state = 'unknown'] = await examinePaths({ files: deps.parts.engine.context.files, clock: deps.clock }, [
        path,
      ])
      return state
    },
    layersBytes: async () => layersBytes(deps.parts),
    listKeptData: () => listKeptData(deps.parts),
    authenticate: async (auth, signal) => {
      const { identityToken } = await deps.parts.registries.logIn(auth.serveraddress ?? '', credentialsOf(auth), signal)
      return { status: 'Login Succeeded', identityToken }
    },
  }
}

function systemInfo(
  { parts, tools, config, isRootless, engineId, clock, authorization, areSchedulesHeld }: SystemDeps,
  drivers: { volume: string[]; network: string[] },
  cdi: CdiDevices,
): Omit<SystemInfo, 'Swarm'> {
  const containers = parts.engine.all()
  const count = (status: string): number => containers.filter((container) => container.status === status).length
  const runtime = tools.runtimes[0]
  const v2 = tools.cgroupMode.version === 2
  const facts = parts.engine.context.host
  const proxies = proxySettings(config, process.env)
  const limits = parts.engine.context.cgroups.support
  return {
    ID: engineId,
    Containers: containers.length,
    ContainersRunning: count('running') + count('restarting'),
    ContainersPaused: count('paused'),
    ContainersStopped: containers.length - count('running') - count('paused') - count('restarting'),
    Images: parts.images.store.list().length,
    Driver: parts.snapshots.driver,
    DriverStatus: [['Backing Filesystem', backingFileSystem(config['data-root'])]],
    DockerRootDir: config['data-root'],
    Plugins: {
      Volume: drivers.volume,
      Network: ['bridge', 'host', 'ipvlan', 'macvlan', 'none', 'overlay', ...drivers.network],
      Authorization: authorization.isActive ? [...authorization.names] : (null as never),
      Log: usableLogDrivers(),
    },
    MemoryLimit: limits.memory,
    SwapLimit: limits.memory,
    CpuCfsPeriod: limits.cpu,
    CpuCfsQuota: limits.cpu,
    CPUShares: limits.cpu,
    CPUSet: limits.cpuset,
    PidsLimit: limits.pids,
    OomKillDisable: limits.memory && !v2,
    IPv4Forwarding: readText('/proc/sys/net/ipv4/ip_forward') === '1',
    Debug: config.debug,
    NFd: openFiles(),
    NGoroutines: 0,
    SystemTime: rfc3339(clock.nowMs()),
    LoggingDriver: config['log-driver'],
    CgroupDriver: tools.cgroupMode.isForbidden ? 'none' : 'cgroupfs',
    CgroupVersion: v2 ? '2' : '1',
    NEventsListener: parts.events.subscriberCount,
    KernelVersion: release(),
    OperatingSystem: operatingSystem(),
    OSVersion: osRelease('VERSION_ID'),
    OSType: 'linux',
    Architecture: machineName,
    NCPU: facts.cpus,
    MemTotal: facts.memoryBytes,
    IndexServerAddress: 'https://index.docker.io/v1/',
    RegistryConfig: {
      InsecureRegistryCIDRs: ['127.0.0.0/8', '::1/128', ...config['insecure-registry'].filter(isSubnet)],
      IndexConfigs: indexConfigs(config),
      Mirrors: formatMirrors(config['registry-mirror']),
    },
    GenericResources: [],
    HttpProxy: redactProxy(proxies.httpProxy),
    HttpsProxy: redactProxy(proxies.httpsProxy),
    NoProxy: proxies.noProxy,
    Name: hostname(),
    Labels: config.label,
    ExperimentalBuild: false,
    ServerVersion: version,
    Runtimes: Object.fromEntries(
      tools.runtimes.map(({ name, path, args = [] }) => [
        name,
        { path, ...(args.length > 0 && { runtimeArgs: [...args] }) },
      ]),
    ),
    DefaultRuntime: runtime?.name ?? '',
    LiveRestoreEnabled: true,
    Isolation: '',
    InitBinary: parts.engine.context.settings.initPath ?? '',
    ContainerdCommit: { ID: '' },
    RuncCommit: { ID: runtime?.version ?? '' },
    InitCommit: { ID: '' },
    SecurityOptions: [
      ...(tools.appArmor.isUsed ? ['name=apparmor'] : []),
      ...(facts.seccomp ? [`name=seccomp,profile=${config['seccomp-profile']}`] : []),
      ...(parts.engine.context.settings.idMapping ? ['name=userns'] : []),
      ...(isRootless ? ['name=rootless'] : []),
      ...(v2 ? ['name=cgroupns'] : []),
    ],
    FirewallBackend: firewallBackend(parts.networks.firewall.others.names),
    ...(tools.encryptionProblem !== undefined && { Skep: { EncryptionProblem: tools.encryptionProblem } }),
    CDISpecDirs: [...parts.engine.context.cdi.folders],
    DiscoveredDevices: [...cdi.devices.keys()].sort().map((id) => ({ Source: 'cdi', ID: id })),
    Warnings: [
      ...tools.warnings.map((warning) => `WARNING: ${warning}`),
      ...(isRootless ? missingLimits(tools.cgroupMode, limits) : []),
      ...remoteApiWarnings(config),
      ...(config.warnings ?? []),
      ...parts.networks
        .list()
        .flatMap(bridgeWarnings)
        .map((warning) => `WARNING: ${warning}`),
      ...(areSchedulesHeld() ? [`WARNING: ${scheduleHoldText}: ${scheduleHoldRemedy}`] : []),
      ...cdi.problems.map(({ path, reason }) => `CDI: Error associated with spec file ${path}: ${reason}`),
    ],
  }
}

/** Docker's warnings for limits that containers of a daemon without root do not have. */
function missingLimits(mode: CgroupMode, { memory, cpu, cpuset }: CgroupSupport): string[] {
  const remedy =
    mode.version === 2
      ? 'Systemd is required to enable cgroups in rootless-mode.'
      : 'To enable cgroups in rootless-mode, you need to boot the system in cgroup v2 mode.'
  if (mode.isForbidden) return [`WARNING: Running in rootless-mode without cgroups. ${remedy}`]
  return [
    ...(memory ? [] : ['WARNING: No memory limit support', 'WARNING: No swap limit support']),
    ...(cpu
      ? []
      : ['WARNING: No cpu cfs quota support', 'WARNING: No cpu cfs period support', 'WARNING: No cpu shares support']),
    ...(cpuset ? [] : ['WARNING: No cpuset support']),
  ]
}

/** As `docker info` shows it, with the firewalls that let packets of containers pass. */
function firewallBackend(others: readonly string[]): FirewallInfo {
  const iptables = others.filter((name) => name !== 'firewalld')
  return {
    Driver: others.includes('firewalld') ? 'nftables+firewalld' : 'nftables',
    ...(iptables.length > 0 && { Info: [['Also accepts in', iptables.join(', ')]] }),
  }
}

/** With the slash at the end that dockerd puts there. */
export function formatMirrors(mirrors: readonly string[]): string[] {
  return mirrors.map((mirror) => mirror.replace(/\/*$/, '/'))
}

/** The registry settings by name, in the format of `docker info`. */
function indexConfigs(config: DaemonConfig): NonNullable<NonNullable<SystemInfo['RegistryConfig']>['IndexConfigs']> {
  const hosts = config['insecure-registry'].filter((one) => !one.includes('/'))
  return {
    'docker.io': { Name: 'docker.io', Mirrors: formatMirrors(config['registry-mirror']), Secure: true, Official: true },
    ...Object.fromEntries(hosts.map((host) => [host, { Name: host, Mirrors: [], Secure: false, Official: false }])),
  }
}

function systemVersion(tools: HostTools, oldest: string): SystemVersion {
  const details = {
    ApiVersion: apiVersionMax,
    MinAPIVersion: oldest,
    Arch: goArch,
    BuildTime: '',
    Experimental: 'false',
    GitCommit: commit,
    GoVersion: '',
    KernelVersion: release(),
    NodeVersion: process.version,
    Os: 'linux',
  }
  return {
    Platform: { Name: 'skep' },
    Components: [
      { Name: 'Engine', Version: version, Details: details },
      ...tools.runtimes
        .slice(0, 1)
        .map((runtime) => ({ Name: runtime.name, Version: runtime.version, Details: { Path: runtime.path } })),
      { Name: 'conmon', Version: tools.conmonVersion, Details: { Path: tools.conmon } },
    ],
    Version: version,
    GitCommit: commit,
    GoVersion: '',
    Os: 'linux',
    Arch: goArch,
    KernelVersion: release(),
    BuildTime: '',
  }
}

function listKeptData({ volumes: { kept } }: HostParts): KeptDataUsage[] {
  const countAdded = countAddedBytes()
  const sizeOf = (id: string, source: KeptSource): number => {
    const packed = kept.findPacked(id, source)
    return packed === undefined ? source.bytes : countAdded(packed)
  }
  return kept.list().map(({ id, stack, kind, sources, expiresAtMs }) => ({
    Stack: stack,
    Kind: kind,
    Names: sources.map(showSource),
    ...(sources[0]?.origin !== undefined && { Origin: sources[0].origin }),
    Size: sources.reduce((sum, source) => sum + sizeOf(id, source), 0),
    InUse: kept.isHeld(id),
    ExpiresAt: new Date(expiresAtMs).toISOString(),
  }))
}

/** The size of all images. As in Docker, layers that only plugins or the build cache have do not count. */
function layersBytes({ snapshots, images: { store }, managedPlugins }: HostParts): number {
  const steps = store.cacheSteps()
  const [ofSteps, ofImages] = [true, false].map(
    (isStep) =>
      new Set(
        store
          .list()
          .filter(({ id }) => steps.has(id) === isStep)
          .flatMap(({ config }) => chainIds(config.rootfs.diff_ids)),
      ),
  )
  const others = new Set([...managedPlugins.layers(), ...(ofSteps ?? [])])
  const counted = snapshots.layers().filter(({ chainId }) => !others.has(chainId) || ofImages?.has(chainId))
  return counted.reduce((total, layer) => total + layer.sizeBytes, 0)
}

function backingFileSystem(folder: string): string {
  let best = { target: '', type: 'unknown' }
  for (const line of readText('/proc/self/mounts').split('\n')) {
    const [, target = '', type = ''] = line.split(' ')
    if (
      (folder === target || folder.startsWith(target === '/' ? '/' : `${target}/`)) &&
      target.length >= best.target.length
    )
      best = { target, type }
  }
  return best.type
}

function operatingSystem(): string {
  return osRelease('PRETTY_NAME') || 'Linux'
}

function osRelease(key: string): string {
  const match = new RegExp(`^${key}="?([^"\\n]*)"?$`, 'm').exec(readText('/etc/os-release'))
  return match?.[1] ?? ''
}

function openFiles(): number {
  try {
    return readdirSync('/proc/self/fd').length
  } catch {
    return 0
  }
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8').trim()
  } catch {
    return ''
  }
}
