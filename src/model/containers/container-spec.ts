import { invalid } from '#base/errors.js'
import { blockLimits, containerHook, deviceRequest } from './container-extensions.js'
import { sharedNamespaces } from './shared-namespaces.js'
import { address, anyObject, hostLine, shape } from '../schema/json-check.js'
import { pinnedImage } from '../images/pinned-image.js'
import {
  bytes,
  count32,
  flag,
  int64,
  labels,
  listOf,
  options,
  size,
  text,
  textOf,
  texts,
  wordOf,
  type Kind,
} from '../schema/kinds.js'
import { field, message, optional, part, stored, type JsonOf, type ModelOf } from '../schema/message.js'

/** `test`: [], ["NONE"], ["CMD", ...] or ["CMD-SHELL", line]. For each of the others, 0 inherits the image's value. */
const healthCheck = message('HealthCheck', {
  test: field(1, 'Test', texts),
  intervalNs: field(2, 'Interval', int64),
  timeoutNs: field(3, 'Timeout', int64),
  startPeriodNs: field(4, 'StartPeriod', int64),
  startIntervalNs: field(5, 'StartInterval', int64),
  retries: field(6, 'Retries', int64),
})

export const fileTarget = message('FileTarget', {
  name: field(1, 'Name', text, { always: true }),
  uid: field(2, 'UID', text, { always: true }),
  gid: field(3, 'GID', text, { always: true }),
  mode: field(4, 'Mode', count32, { always: true }),
})

const secretFields = message('FileReference', {
  file: optional(3, 'File', fileTarget),
  id: field(1, 'SecretID', text, { always: true }),
  name: field(2, 'SecretName', text, { always: true }),
})

const secretReference: typeof secretFields = {
  ...secretFields,
  fromJson(value, path) {
    const secret = secretFields.fromJson(value, path)
    if (!secret.file) throw invalid(`the reference to secret ${secret.name || secret.id} needs a file target`)
    return secret
  },
}

const configFields = message('FileReference', {
  /** Absent for a config used as `runtime` (a credential spec). */
  file: optional(3, 'File', fileTarget),
  id: field(1, 'ConfigID', text, { always: true }),
  name: field(2, 'ConfigName', text, { always: true }),
})

const runtimeTarget = shape<{ Runtime?: Record<string, unknown> }>({ Runtime: anyObject })

/** In JSON, a config without a file has `"Runtime": {}`. */
const configReference: Kind<FileReference, JsonOf<typeof configFields.fields> & ReturnType<typeof runtimeTarget>> = {
  ...configFields,
  fromJson(value, path) {
    const config = configFields.fromJson(value, path)
    const isRuntime = runtimeTarget(value, path).Runtime !== undefined
    const reference = `the reference to config ${config.name}`
    if (config.file && isRuntime) throw invalid(`${reference} has both a file and a runtime target`)
    if (!config.file && !isRuntime) throw invalid(`${reference} needs a file or a runtime target`)
    return config
  },
  toJson: (config) => ({ ...(!config.file && { Runtime: {} }), ...configFields.toJson(config) }),
}

const privileges = message('Privileges', {
  credentialSpec: part(
    1,
    'CredentialSpec',
    message('CredentialSpec', {
      config: field(1, 'Config', text, { always: true }),
      file: field(2, 'File', text, { always: true }),
      registry: field(3, 'Registry', text, { always: true }),
    }),
  ),
  seLinux: part(
    2,
    'SELinuxContext',
    message('SeLinuxOptions', {
      disable: field(1, 'Disable', flag, { always: true }),
      user: field(2, 'User', text, { always: true }),
      role: field(3, 'Role', text, { always: true }),
      type: field(4, 'Type', text, { always: true }),
      level: field(5, 'Level', text, { always: true }),
    }),
  ),
  seccomp: optional(
    3,
    'Seccomp',
    message('SeccompOptions', {
      mode: field(1, 'Mode', wordOf('default', 'unconfined', 'custom'), { always: true, missing: 'default' }),
      /** The profile's JSON, for the mode `custom`. */
      profile: field(2, 'Profile', bytes),
    }),
  ),
  appArmor: optional(
    4,
    'AppArmor',
    message('AppArmorOptions', {
      mode: field(1, 'Mode', wordOf('default', 'disabled'), { always: true, missing: 'default' }),
    }),
  ),
  noNewPrivileges: field(5, 'NoNewPrivileges', flag, { always: true }),
})

/** `uid=1000` is a pair in JSON, `noexec` a single word. */
const tmpfsOptions: Kind<string[], string[][]> = {
  ...texts,
  fromJson: (value, path) =>
    listOf(texts)
      .fromJson(value, path)
      .map((option) => option.join('=')),
  toJson: (given) => given.map((option) => option.split(/=(.*)/s).slice(0, 2)),
}

export const mountSpec = message('MountSpec', {
  type: field(1, 'Type', wordOf('bind', 'cluster', 'image', 'npipe', 'tmpfs', 'volume'), {
    always: true,
    missing: 'volume',
  }),
  source: field(2, 'Source', text),
  target: field(3, 'Target', text),
  readOnly: field(4, 'ReadOnly', flag),
  consistency: field(5, 'Consistency', text),
  bind: part(
    6,
    'BindOptions',
    message('BindOptions', {
      propagation: field(1, 'Propagation', wordOf('private', 'rprivate', 'shared', 'rshared', 'slave', 'rslave')),
      nonRecursive: field(2, 'NonRecursive', flag),
      createMountpoint: field(3, 'CreateMountpoint', flag),
      readOnlyNonRecursive: field(4, 'ReadOnlyNonRecursive', flag),
      readOnlyForceRecursive: field(5, 'ReadOnlyForceRecursive', flag),
    }),
  ),
  volume: part(
    7,
    'VolumeOptions',
    message('VolumeOptions', {
      noCopy: field(1, 'NoCopy', flag),
      labels: field(2, 'Labels', labels),
      subpath: field(4, 'Subpath', text),
      driver: part(
        3,
        'DriverConfig',
        message('Driver', { name: field(1, 'Name', text), options: field(2, 'Options', options) }),
      ),
    }),
  ),
  tmpfs: part(
    8,
    'TmpfsOptions',
    message('TmpfsOptions', {
      sizeBytes: field(1, 'SizeBytes', int64),
      mode: field(2, 'Mode', count32),
      options: field(3, 'Options', tmpfsOptions),
    }),
  ),
  image: part(
    9,
    'ImageOptions',
    message('ImageOptions', {
      subpath: field(1, 'Subpath', text),
      /** Set if the service's stack has built or shipped the image. */
      fixedImage: optional(2, 'Skep.FixedImage', pinnedImage),
      /** For a shipped path, its name in the project, such as `./nginx.conf`. */
      projectPath: optional(3, 'Skep.ProjectPath', text),
      /** The Compose file mounts the shipped path without `:ro`, so the program may expect to write there. */
      wasWritable: optional(4, 'Skep.WasWritable', flag),
    }),
  ),
})

const dnsConfig = message('DnsConfig', {
  nameservers: field(1, 'Nameservers', listOf(textOf(address))),
  search: field(2, 'Search', texts),
  options: field(3, 'Options', texts),
})

const ulimit = message('Ulimit', {
  name: field(1, 'Name', text, { always: true }),
  soft: field(2, 'Soft', int64, { always: true }),
  hard: field(3, 'Hard', int64, { always: true }),
})

const deviceMapping = message('DeviceMapping', {
  pathOnHost: field(1, 'PathOnHost', text, { always: true }),
  pathInContainer: field(2, 'PathInContainer', text, { always: true }),
  permissions: field(3, 'CgroupPermissions', text, { always: true }),
})

/** A mode of one of the container's namespaces. Throws nothing: managers refuse the service with the text. */
const modeOf = (what: string, valid: RegExp) => ({
  fault: (mode: string) => (valid.test(mode) ? undefined : `ContainerSpec: invalid ${what} mode: ${mode}`),
})

/** The container part of a task's spec. `docs/internals/contributing.md` lists what else a new field needs. */
export const containerSpec = message('ContainerSpec', {
  image: field(1, 'Image', text, { always: true }),
  labels: field(2, 'Labels', labels),
  /** Replaces the image's entrypoint. */
  command: field(3, 'Command', texts),
  /** Replaces the image's command, or the arguments of `command`. */
  args: field(4, 'Args', texts),
  hostname: field(5, 'Hostname', text),
  /** NAME=value */
  env: field(6, 'Env', texts, {
    fault: (lines) =>
      lines
        .filter((line) => line === '' || line.startsWith('='))
        .map((line) => `ContainerSpec: invalid environment variable: "${line}": write NAME=value`)[0],
  }),
  dir: field(7, 'Dir', text),
  user: field(8, 'User', text),
  groups: field(9, 'Groups', texts),
  privileges: part(26, 'Privileges', privileges),
  /** Absent: the daemon's default. */
  init: optional(20, 'Init', flag),
  /** `SIGTERM`. Empty for the image's. */
  stopSignal: field(13, 'StopSignal', text),
  tty: field(10, 'TTY', flag),
  openStdin: field(11, 'OpenStdin', flag),
  readOnly: field(12, 'ReadOnly', flag),
  mounts: field(27, 'Mounts', listOf(mountSpec)),
  /** Absent: 10 s. */
  stopGracePeriodNs: optional(14, 'StopGracePeriod', int64, {
    fault: (duration) => (!(duration >= 0) ? 'ContainerSpec: stop-grace-period cannot be negative' : undefined),
  }),
  healthCheck: part(15, 'Healthcheck', healthCheck),
  /** Lines of /etc/hosts: `IP name [alias...]`. */
  hosts: field(16, 'Hosts', listOf(textOf(hostLine))),
  /** Shown even if it is empty: Docker's client always sends it, so templates read it. */
  dns: part(17, 'DNSConfig', dnsConfig, { always: true }),
  secrets: field(18, 'Secrets', listOf(secretReference)),
  configs: field(19, 'Configs', listOf(configReference)),
  isolation: field(28, 'Isolation', wordOf('default', 'process', 'hyperv', '')),
  sysctls: field(21, 'Sysctls', options),
  capabilityAdd: field(22, 'CapabilityAdd', texts),
  capabilityDrop: field(23, 'CapabilityDrop', texts),
  ulimits: field(24, 'Ulimits', listOf(ulimit)),
  oomScoreAdj: field(25, 'OomScoreAdj', int64, {
    fault: (score) =>
      Math.abs(score) > 1000 ? `Invalid value ${score}, range for oom score adj is [-1000, 1000]` : undefined,
  }),
  // Docker lacks these fields, for which users of services have long asked.
  devices: field(33, 'Skep.Devices', listOf(deviceMapping)),
  privileged: optional(29, 'Skep.Privileged', flag),
  shmBytes: optional(30, 'Skep.ShmSize', size, {
    fault: (bytes) => (bytes < 0 ? 'SHM size can not be less than 0' : undefined),
  }),
  pidMode: optional(31, 'Skep.PidMode', text),
  ipcMode: optional(32, 'Skep.IpcMode', text),
  /** The credentials to pull the image, as an `X-Registry-Auth` header. Never shown, and never stored by agents. */
  registryAuth: stored(34, text),
  cgroupParent: optional(35, 'Skep.CgroupParent', text),
  /** As on `docker run`: `seccomp=` with the profile's JSON, `apparmor=`, `label=`, `no-new-privileges`. */
  securityOptions: field(36, 'Skep.SecurityOpt', texts, {
    fault: (options) =>
      options
        .filter((option) => !securityOption.test(option))
        .map((option) => `ContainerSpec: invalid --security-opt: ${JSON.stringify(option.slice(0, 100))}`)[0],
  }),
  usernsMode: optional(37, 'Skep.UsernsMode', text, modeOf('user namespace', /^(host|auto)?$/)),
  runtime: optional(38, 'Skep.Runtime', text),
  cpusetCpus: optional(39, 'Skep.CpusetCpus', text, modeOf('cpuset', /^[\d,-]*$/)),
  cpuShares: optional(40, 'Skep.CpuShares', size),
  cpuPeriod: optional(41, 'Skep.CpuPeriod', size),
  cpuQuota: optional(42, 'Skep.CpuQuota', int64),
  utsMode: optional(43, 'Skep.UTSMode', text, modeOf('UTS', /^(host)?$/)),
  cgroupnsMode: optional(44, 'Skep.CgroupnsMode', text, modeOf('cgroup namespace', /^(host|private)?$/)),
  domainname: optional(45, 'Skep.Domainname', text),
  oomKillDisable: optional(46, 'Skep.OomKillDisable', flag),
  annotations: field(47, 'Skep.Annotations', options),
  deviceCgroupRules: field(48, 'Skep.DeviceCgroupRules', texts),
  deviceRequests: field(49, 'Skep.DeviceRequests', listOf(deviceRequest)),
  blockLimits: part(50, 'Skep.BlockLimits', blockLimits),
  /** Empty: pull the image if it is missing. */
  pullPolicy: optional(51, 'Skep.PullPolicy', wordOf('always', 'missing', 'never', '')),
  /** Run in the container, one after the other. If one fails, so does the task. */
  postStart: field(52, 'Skep.PostStart', listOf(containerHook)),
  /** Run before the container is stopped, within its grace period. */
  preStop: field(53, 'Skep.PreStop', listOf(containerHook)),
  /** Set by the daemon that takes the spec. */
  fixedImage: optional(54, 'Skep.FixedImage', pinnedImage),
  sharedNamespaces: part(55, 'Skep.SharedNamespaces', sharedNamespaces),
})

const securityOption =
  /^(no-new-privileges([=:](true|false))?|writable-cgroups([=:](true|false))?|disable|(seccomp|apparmor|label|systempaths)[=:][^]+)$/

/** The number of the newest field of containers that this release knows. Nodes report it. */
export const newestContainerField = Math.max(...Object.values(containerSpec.fields).map(({ id }) => id))

export interface ContainerSpec extends ModelOf<typeof containerSpec.fields> {}
export interface HealthCheck extends ModelOf<typeof healthCheck.fields> {}
/** A secret or config that the container gets as a file. */
export interface FileReference extends ModelOf<typeof configFields.fields> {}
export interface Privileges extends ModelOf<typeof privileges.fields> {}
export interface MountSpec extends ModelOf<typeof mountSpec.fields> {}
