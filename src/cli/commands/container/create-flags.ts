import { homedir } from 'node:os'
import { resolve } from 'node:path'
import { invalid } from '#base/errors.js'
import type { ContainerConfig, HostConfig, NetworkingConfig, RestartPolicy } from '#model/engine-api/container.js'
import { flag, type FlagValues } from '#base/flags.js'
import { parseBytes } from '#base/values.js'
import { deviceMappings, deviceRate, deviceRequests, deviceWeight } from '../../options/device.js'
import { csvFields } from '../../options/csv.js'
import { environmentOf, labelsOf, linesOfFiles, optionsOf, pairsOf } from '../../options/key-value.js'
import { parseMount } from '../../options/mount.js'
import { parsePublish } from '#model/networks/publication.js'
import { portBindings } from '../../options/port.js'
import { securityOption } from '../../options/security.js'
import { parseCpus, extraHost } from '../../options/formats.js'
import { parseUlimit } from '#model/containers/ulimit.js'

/** The flags that `run` and `create` share. */
export const createFlags = {
  'add-host': flag.list('Put NAME:IP into /etc/hosts'),
  annotation: flag.list('Hand the annotation KEY=VALUE to crun or runc', { valueName: 'map' }),
  attach: flag.list('Connect only this stream ("stdin", "stdout", "stderr")', { short: 'a' }),
  'blkio-weight': flag.int('Weight against other containers when disks are busy, from 10 to 1000 (default 0, none)', {
    valueName: 'uint16',
  }),
  'cap-add': flag.list('Grant a kernel capability, such as NET_ADMIN'),
  'cap-drop': flag.list('Take away a kernel capability, or ALL'),
  'cgroup-parent': flag.string("Put the container's cgroup below this one"),
  cgroupns: flag.string(
    `Share the host's cgroup namespace ("host"), or get a new one ("private") (default: skepd's --default-cgroupns-mode)`,
  ),
  cidfile: flag.string("File that receives the new container's ID"),
  'blkio-weight-device': flag.list('Like --blkio-weight for one disk, as DEVICE:WEIGHT'),
  'cpu-period': flag.int('Length of the period that --cpu-quota refers to, in microseconds'),
  'cpu-quota': flag.int('Microseconds of CPU time allowed in each --cpu-period'),
  'cpu-shares': flag.int('Weight against other containers when the CPUs are busy', { short: 'c' }),
  'cpu-rt-period': flag.int('Length of the period that --cpu-rt-runtime refers to, in microseconds'),
  'cpu-rt-runtime': flag.int('Microseconds of real-time scheduling allowed in each --cpu-rt-period'),
  cpus: flag.string('Most CPUs that the container may use, such as 0.5', { valueName: 'decimal' }),
  'cpuset-cpus': flag.string('Run only on these CPUs, such as 0-2 or 1,3'),
  'cpuset-mems': flag.string('Use only the memory of these NUMA nodes, such as 0-2 or 1,3'),
  device: flag.list('Let the container use this device, as PATH[:TARGET][:PERMISSIONS]'),
  'device-cgroup-rule': flag.list('Permit devices by type and number, such as "c 188:* rw"'),
  'device-read-bps': flag.list('Most bytes read in a second, as DEVICE:SIZE'),
  'device-read-iops': flag.list('Most reads in a second, as DEVICE:NUMBER'),
  'device-write-bps': flag.list('Most bytes written in a second, as DEVICE:SIZE'),
  'device-write-iops': flag.list('Most writes in a second, as DEVICE:NUMBER'),
  'disable-content-trust': flag.bool('Skip image verification', { default: true }),
  dns: flag.list("Name server to ask in place of the host's"),
  'dns-opt': flag.list('Option for resolv.conf, such as ndots:2', { hidden: true }),
  'dns-option': flag.list('Option for resolv.conf, such as ndots:2'),
  'dns-search': flag.list('Domain to try for short names'),
  domainname: flag.string('Domain name that the kernel reports inside the container'),
  entrypoint: flag.string("Program to start in place of the image's ENTRYPOINT"),
  env: flag.list('Pass the variable NAME=VALUE to the process', { short: 'e' }),
  'env-file': flag.list('Take variables from this file, one NAME=VALUE a line'),
  expose: flag.list('Declare PORT or FIRST-LAST as listened on, without publishing it'),
  gpus: flag.string('Which GPUs the container may use, such as "all"', { valueName: 'gpu-request' }),
  'group-add': flag.list('Make the process a member of this group too'),
  'health-cmd': flag.string('Shell command that exits with 0 while the container is healthy'),
  'health-interval': flag.duration('How often the health check runs, such as 30s'),
  'health-retries': flag.int('How many checks in a row must fail before the container is unhealthy'),
  'health-start-interval': flag.duration('How often the health check runs within --health-start-period'),
  'health-start-period': flag.duration('How long after the start failed checks do not count, such as 1m'),
  'health-timeout': flag.duration('A health check fails if it takes longer than this, such as 5s'),
  hostname: flag.string('Name that the container sees as its hostname', { short: 'h' }),
  init: flag.bool('Start a small init as PID 1, which passes signals on and collects zombies'),
  interactive: flag.bool('Let the process read standard input', { short: 'i' }),
  ip: flag.string('Fixed IPv4 address for the container on the network'),
  ip6: flag.string('Fixed IPv6 address for the container on the network'),
  ipc: flag.string('Whose shared memory and semaphores the container sees, such as "private" or "host"'),
  isolation: flag.string('Linux has only "default"; accepted for compatibility'),
  label: flag.list('Put the label KEY=VALUE on the container', { short: 'l' }),
  'label-file': flag.list('Take labels from this file, one KEY=VALUE a line'),
  link: flag.list('Reach another container by name, as CONTAINER[:ALIAS]'),
  'link-local-ip': flag.list('Extra address that is not routed, from 169.254.0.0/16 or fe80::/10'),
  'log-driver': flag.string("Where the container's output goes, such as json-file or syslog"),
  'log-opt': flag.list('Setting of the log driver, as KEY=VALUE'),
  'mac-address': flag.string("Fixed hardware address for the container's interface"),
  memory: flag.bytes('Most memory that a container may use, such as 512M', { short: 'm' }),
  'memory-reservation': flag.bytes('Memory that the container may keep when the host runs short'),
  'memory-swap': flag.string('Most memory and swap together; -1 allows any amount of swap', {
    valueName: 'bytes',
  }),
  'memory-swappiness': flag.int(
    'How readily the kernel swaps the container out, from 0 to 100 (default -1, as the host)',
  ),
  mount: flag.list('Volume, host path or tmpfs to mount, such as source=data,target=/data', { valueName: 'mount' }),
  name: flag.string('What to call the container'),
  net: flag.list('Put a container on a network', { valueName: 'network', hidden: true }),
  'net-alias': flag.list('Another name under which the network knows the container', { hidden: true }),
  network: flag.list('Put a container on a network', { valueName: 'network' }),
  'network-alias': flag.list('Another name under which the network knows the container'),
  'no-healthcheck': flag.bool('Run no health check, even if the image has one'),
  'oom-kill-disable': flag.bool('Do not let the kernel kill processes at the memory limit'),
  'oom-score-adj': flag.int('How likely the kernel is to kill it when memory runs out, from -1000 (never) to 1000'),
  pid: flag.string('Whose processes the container sees, such as "host"'),
  'pids-limit': flag.int('Most processes and threads that the container may have (-1 for no limit)'),
  platform: flag.string('Platform of the image, such as "linux/arm64"'),
  privileged: flag.bool('Allow all capabilities and devices, which amounts to root on the host'),
  publish: flag.list("Open a port on the host, such as 8080:80 for the container's port 80", { short: 'p' }),
  'publish-all': flag.bool('Open a free port on the host for each port that the container declares', { short: 'P' }),
  'read-only': flag.bool('Let the container write only to its mounts'),
  restart: flag.string('When to start it again ("no", "on-failure[:TRIES]", "unless-stopped", "always")', {
    default: 'no',
  }),
  rm: flag.bool('Delete the container once it has ended, with the data in its anonymous volumes'),
  runtime: flag.string('Name of the OCI runtime that starts the container'),
  'security-opt': flag.list('Confinement setting, such as no-new-privileges or seccomp=unconfined'),
  'shm-size': flag.bytes('How much shared memory fits in /dev/shm'),
  'stop-signal': flag.string('Signal that asks the main process to exit'),
  'stop-timeout': flag.int('Seconds that a container has to exit before it is killed'),
  'storage-opt': flag.list('Not supported: skepd refuses a container that sets it'),
  sysctl: flag.list('Kernel parameter for the container, as NAME=VALUE', { valueName: 'map' }),
  tmpfs: flag.list('Keep this directory in memory, as PATH[:OPTIONS]'),
  tty: flag.bool('Give the process a terminal', { short: 't' }),
  ulimit: flag.list('Limit for each process, as NAME=SOFT[:HARD], such as nofile=4096', { valueName: 'ulimit' }),
  user: flag.string('Run as USER or USER:GROUP, by name or number', { short: 'u' }),
  userns: flag.string(`Use the host's user IDs ("host"), or a range of its own ("auto")`),
  uts: flag.string(`With "host", share the host's name and domain name`),
  volume: flag.list('Mount a volume or host path, as SOURCE:TARGET[:OPTIONS]', { short: 'v' }),
  'volume-driver': flag.string('Driver that creates the volumes named by --volume'),
  'volumes-from': flag.list('Share all volumes of another container, as CONTAINER[:ro]'),
  workdir: flag.string('Directory in which the command starts', { short: 'w' }),
} as const

export type CreateFlagValues = FlagValues<typeof createFlags>

/** The body of a container create call. */
export type CreateBody = ContainerConfig & { HostConfig: HostConfig; NetworkingConfig: NetworkingConfig }

/**
 * Translates flags, image and command into the body of a create call. `detached` means that nobody attaches. Throws
 * `invalid` with the name of the flag.
 */
export function createBody(
  flags: CreateFlagValues,
  given: ReadonlySet<string>,
  image: string,
  command: readonly string[],
  { detached, environment }: { detached: boolean; environment: NodeJS.ProcessEnv },
): CreateBody {
  const { exposed, bindings } = portBindings(flags.publish)
  for (const text of flags.expose) {
    if (text.includes(':')) throw invalid(`invalid port format for --expose: ${text}`)
    for (const { containerPort, protocol } of parsePublish(text)) exposed[`${containerPort}/${protocol}`] = {}
  }
  const attach = flags.attach.map((stream) => stream.toLowerCase())
  for (const stream of attach) {
    if (!['stdin', 'stdout', 'stderr'].includes(stream))
      throw invalid('invalid argument for "-a, --attach" flag: valid streams are STDIN, STDOUT and STDERR')
  }
  const attachAll = !detached && attach.length === 0
  const volumes = flags.volume.filter((volume) => !volume.includes(':'))
  const healthcheck = healthOf(flags)
  const networks = [...flags.network, ...flags.net].map(networkOption)
  const first = networks[0]
  const aliases = [...flags['network-alias'], ...flags['net-alias']]
  const addresses = {
    ...(flags.ip && { IPv4Address: flags.ip }),
    ...(flags.ip6 && { IPv6Address: flags.ip6 }),
    ...(flags['link-local-ip'].length > 0 && { LinkLocalIPs: flags['link-local-ip'] }),
  }
  const endpoint = {
    ...(aliases.length > 0 && { Aliases: aliases }),
    ...(Object.keys(addresses).length > 0 && { IPAMConfig: addresses }),
    ...(flags['mac-address'] && { MacAddress: flags['mac-address'] }),
    ...(flags.link.length > 0 && first !== undefined && first.name !== 'bridge' && { Links: flags.link }),
  }
  const endpoints = Object.fromEntries(
    networks.map(({ name, settings }, index) => [name, index === 0 ? { ...settings, ...endpoint } : settings]),
  )
  if (first === undefined && Object.keys(endpoint).length > 0) endpoints['default'] = endpoint

  return {
    Hostname: flags.hostname ?? '',
    Domainname: flags.domainname ?? '',
    User: flags.user ?? '',
    AttachStdin: attach.includes('stdin') || (attachAll && flags.interactive),
    AttachStdout: attach.includes('stdout') || attachAll,
    AttachStderr: attach.includes('stderr') || attachAll,
    Tty: flags.tty,
    OpenStdin: flags.interactive,
    StdinOnce: flags.interactive && !detached,
    Env: environmentOf(flags['env-file'], flags.env, environment),
    Image: image,
    Labels: labelsOf([...linesOfFiles(flags['label-file']), ...flags.label]),
    ...(command.length > 0 && { Cmd: [...command] }),
    ...(flags.entrypoint !== undefined && { Entrypoint: flags.entrypoint === '' ? [''] : [flags.entrypoint] }),
    ...(Object.keys(exposed).length > 0 && { ExposedPorts: exposed }),
    ...(volumes.length > 0 && { Volumes: Object.fromEntries(volumes.map((path) => [path, {}])) }),
    ...(flags.workdir !== undefined && { WorkingDir: flags.workdir }),
    ...(flags['stop-signal'] !== undefined && { StopSignal: flags['stop-signal'] }),
    ...(flags['stop-timeout'] !== undefined && { StopTimeout: flags['stop-timeout'] }),
    ...(healthcheck && { Healthcheck: healthcheck }),
    HostConfig: hostConfig(flags, given, bindings, first?.name ?? 'default'),
    NetworkingConfig: { EndpointsConfig: endpoints },
  }
}

function hostConfig(
  flags: CreateFlagValues,
  given: ReadonlySet<string>,
  bindings: HostConfig['PortBindings'],
  network: string,
): HostConfig {
  const swap = flags['memory-swap']
  const swapBytes = swap === undefined ? undefined : swap === '-1' ? -1 : parseBytes(swap)
  if (swap !== undefined && swapBytes === undefined)
    throw invalid(`invalid argument "${swap}" for "--memory-swap" flag: a size such as 512m or -1 expected`)
  for (const [name, what, valid] of modes) {
    if (!valid.test(flags[name] ?? '')) throw invalid(`--${name}: invalid ${what} mode`)
  }
  const requests = deviceRequests(flags.device, flags.gpus)
  const restart = restartPolicy(flags.restart)
  if (flags.rm && !['', 'no'].includes(restart.Name ?? ''))
    throw invalid('conflicting options: cannot specify both --restart and --rm')
  return {
    Binds: flags.volume.filter((volume) => volume.includes(':')).map(absoluteBind),
    NetworkMode: network,
    PortBindings: bindings ?? {},
    RestartPolicy: restart,
    AutoRemove: flags.rm,
    PublishAllPorts: flags['publish-all'],
    Privileged: flags.privileged,
    ReadonlyRootfs: flags['read-only'],
    CapAdd: flags['cap-add'],
    CapDrop: flags['cap-drop'],
    Dns: flags.dns,
    DnsOptions: [...flags['dns-option'], ...flags['dns-opt']],
    DnsSearch: flags['dns-search'],
    ExtraHosts: flags['add-host'].map(extraHost),
    GroupAdd: flags['group-add'],
    SecurityOpt: flags['security-opt'].map((option) => securityOption(option)),
    VolumesFrom: flags['volumes-from'],
    Devices: deviceMappings(flags.device),
    ...(requests.length > 0 && { DeviceRequests: requests }),
    DeviceCgroupRules: flags['device-cgroup-rule'],
    Ulimits: flags.ulimit.map(parseUlimit),
    Mounts: flags.mount.map(parseMount),
    ...(flags.link.length > 0 && (network === 'default' || network === 'bridge') && { Links: flags.link }),
    ...(flags.tmpfs.length > 0 && { Tmpfs: Object.fromEntries(flags.tmpfs.map((item) => splitOnce(item, ':'))) }),
    ...(flags.sysctl.length > 0 && { Sysctls: pairsOf(flags.sysctl, 'sysctl') }),
    ...(flags.annotation.length > 0 && { Annotations: pairsOf(flags.annotation, 'annotation') }),
    ...(flags['storage-opt'].length > 0 && { StorageOpt: pairsOf(flags['storage-opt'], 'storage option') }),
    ...((flags['log-driver'] !== undefined || flags['log-opt'].length > 0) && {
      LogConfig: {
        Type: (flags['log-driver'] ?? '') as 'json-file',
        Config: optionsOf(flags['log-opt'], 'log option'),
      },
    }),
    ...(flags.memory !== undefined && { Memory: flags.memory }),
    ...(flags['memory-reservation'] !== undefined && { MemoryReservation: flags['memory-reservation'] }),
    ...(swapBytes !== undefined && { MemorySwap: swapBytes }),
    ...(flags['memory-swappiness'] !== undefined && { MemorySwappiness: flags['memory-swappiness'] }),
    ...(flags.cpus !== undefined && { NanoCpus: parseCpus(flags.cpus) }),
    ...(flags['cpu-period'] !== undefined && { CpuPeriod: flags['cpu-period'] }),
    ...(flags['cpu-quota'] !== undefined && { CpuQuota: flags['cpu-quota'] }),
    ...(flags['cpu-shares'] !== undefined && { CpuShares: flags['cpu-shares'] }),
    ...(flags['cpuset-cpus'] !== undefined && { CpusetCpus: flags['cpuset-cpus'] }),
    ...(flags['cpuset-mems'] !== undefined && { CpusetMems: flags['cpuset-mems'] }),
    ...(flags['blkio-weight'] !== undefined && { BlkioWeight: flags['blkio-weight'] }),
    ...(flags['blkio-weight-device'].length > 0 && {
      BlkioWeightDevice: flags['blkio-weight-device'].map(deviceWeight),
    }),
    ...(flags['cpu-rt-period'] !== undefined && { CpuRealtimePeriod: flags['cpu-rt-period'] }),
    ...(flags['cpu-rt-runtime'] !== undefined && { CpuRealtimeRuntime: flags['cpu-rt-runtime'] }),
    ...(flags['device-read-bps'].length > 0 && {
      BlkioDeviceReadBps: flags['device-read-bps'].map((text) => deviceRate(text, true)),
    }),
    ...(flags['device-read-iops'].length > 0 && {
      BlkioDeviceReadIOps: flags['device-read-iops'].map((text) => deviceRate(text, false)),
    }),
    ...(flags['device-write-bps'].length > 0 && {
      BlkioDeviceWriteBps: flags['device-write-bps'].map((text) => deviceRate(text, true)),
    }),
    ...(flags['device-write-iops'].length > 0 && {
      BlkioDeviceWriteIOps: flags['device-write-iops'].map((text) => deviceRate(text, false)),
    }),
    ...(flags.isolation !== undefined && { Isolation: flags.isolation as 'default' }),
    ...(flags['pids-limit'] !== undefined && { PidsLimit: flags['pids-limit'] }),
    ...(flags['shm-size'] !== undefined && { ShmSize: flags['shm-size'] }),
    ...(flags['oom-score-adj'] !== undefined && { OomScoreAdj: flags['oom-score-adj'] }),
    ...(flags['oom-kill-disable'] && { OomKillDisable: true }),
    ...(flags['cgroup-parent'] !== undefined && { CgroupParent: flags['cgroup-parent'] }),
    ...(flags.cgroupns !== undefined && { CgroupnsMode: flags.cgroupns as 'private' }),
    ...(flags.ipc !== undefined && { IpcMode: flags.ipc }),
    ...(flags.pid !== undefined && { PidMode: flags.pid }),
    ...(flags.uts !== undefined && { UTSMode: flags.uts }),
    ...(flags.userns !== undefined && { UsernsMode: flags.userns }),
    ...(flags.runtime !== undefined && { Runtime: flags.runtime }),
    ...(flags['volume-driver'] !== undefined && { VolumeDriver: flags['volume-driver'] }),
    ...(given.has('init') && { Init: flags.init }),
  }
}

/** Values that docker's command line refuses itself. The daemon checks `--ipc`. */
const modes = [
  ['pid', 'PID', /^(host|container:.+)?$/],
  ['uts', 'UTS', /^(host)?$/],
  ['userns', 'USER', /^(host|auto)?$/],
  ['cgroupns', 'CGROUP', /^(host|private)?$/],
] as const

function splitOnce(text: string, separator: string): [string, string] {
  const at = text.indexOf(separator)
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + 1)]
}

function absoluteBind(bind: string): string {
  const [source, rest] = splitOnce(bind, ':')
  // Resolve `./data:/data` here. A plain word is the name of a volume.
  return source.startsWith('.') || source.startsWith('~')
    ? `${resolve(source.replace(/^~(?=\/|$)/, homedir()))}:${rest}`
    : bind
}

/** `no`, `always`, `unless-stopped`, `on-failure[:max]`. */
export function restartPolicy(text: string): RestartPolicy {
  const [name, count] = splitOnce(text, ':')
  if (count !== '' && !/^\d+$/.test(count))
    throw invalid('invalid restart policy format: maximum retry count must be an integer')
  if (!['', 'no', 'always', 'unless-stopped', 'on-failure'].includes(name)) {
    throw invalid(
      `invalid restart policy: unknown policy '${name}'; use one of 'no', 'always', 'on-failure', or 'unless-stopped'`,
    )
  }
  return { Name: name as 'no', MaximumRetryCount: Number(count || 0) }
}

function healthOf(flags: CreateFlagValues): ContainerConfig['Healthcheck'] {
  const any =
    flags['health-cmd'] !== undefined ||
    [
      flags['health-interval'],
      flags['health-timeout'],
      flags['health-retries'],
      flags['health-start-period'],
      flags['health-start-interval'],
    ].some((value) => value !== undefined)
  if (flags['no-healthcheck']) {
    if (any) throw invalid('--no-healthcheck conflicts with --health-* options')
    return { Test: ['NONE'] }
  }
  if (!any) return undefined
  for (const name of [
    'health-interval',
    'health-timeout',
    'health-retries',
    'health-start-period',
    'health-start-interval',
  ] as const) {
    if ((flags[name] ?? 0) < 0) throw invalid(`--${name} cannot be negative`)
  }
  return {
    ...(flags['health-cmd'] !== undefined && { Test: ['CMD-SHELL', flags['health-cmd']] }),
    ...(flags['health-interval'] !== undefined && { Interval: flags['health-interval'] }),
    ...(flags['health-timeout'] !== undefined && { Timeout: flags['health-timeout'] }),
    ...(flags['health-retries'] !== undefined && { Retries: flags['health-retries'] }),
    ...(flags['health-start-period'] !== undefined && { StartPeriod: flags['health-start-period'] }),
    ...(flags['health-start-interval'] !== undefined && { StartInterval: flags['health-start-interval'] }),
  }
}

function networkOption(text: string): {
  name: string
  settings: NonNullable<NetworkingConfig['EndpointsConfig']>[string]
} {
  if (!text.includes('=')) return { name: text, settings: {} }
  let name = ''
  const settings: NonNullable<NetworkingConfig['EndpointsConfig']>[string] = {}
  for (const { key, value = '' } of csvFields(text)) {
    if (key === 'name') name = value
    else if (key === 'alias') settings.Aliases = [...(settings.Aliases ?? []), value]
    else if (key === 'ip') settings.IPAMConfig = { ...settings.IPAMConfig, IPv4Address: value }
    else if (key === 'ip6') settings.IPAMConfig = { ...settings.IPAMConfig, IPv6Address: value }
    else if (key === 'mac-address') settings.MacAddress = value
    else if (key === 'driver-opt')
      settings.DriverOpts = { ...settings.DriverOpts, ...pairsOf([value], 'driver option') }
    else throw invalid(`invalid field key ${key}`)
  }
  if (name === '') throw invalid('network name/id is not specified')
  return { name, settings }
}
