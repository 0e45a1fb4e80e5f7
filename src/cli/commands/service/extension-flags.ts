import { invalid } from '#base/errors.js'
import { flag, type FlagValues } from '#base/flags.js'
import { parseBytes } from '#base/values.js'
import { parseCdiDeviceName } from '#model/containers/cdi-device-name.js'
import type { ContainerSpec, GenericResources, ServiceSpec, TaskSpec } from '#model/engine-api/swarm.js'
import { platformConstraints } from '#model/images/platform.js'
import { gpuResource } from '#model/services/resources.js'
import { deviceMapping, deviceMappings, deviceRequests, reservedDevices } from '../../options/device.js'
import { securityOption } from '../../options/security.js'
import { createFlags as runFlags } from '../container/create-flags.js'

/** Settings that Docker's services lack. `run` has the same flags. */

type Extension = NonNullable<ContainerSpec['Skep']>

/** The flags that set one field. */
const fields = {
  'cgroup-parent': 'CgroupParent',
  cgroupns: 'CgroupnsMode',
  'cpu-period': 'CpuPeriod',
  'cpu-quota': 'CpuQuota',
  'cpu-shares': 'CpuShares',
  'cpuset-cpus': 'CpusetCpus',
  domainname: 'Domainname',
  ipc: 'IpcMode',
  'oom-kill-disable': 'OomKillDisable',
  pid: 'PidMode',
  privileged: 'Privileged',
  pull: 'PullPolicy',
  runtime: 'Runtime',
  'shm-size': 'ShmSize',
  userns: 'UsernsMode',
  uts: 'UTSMode',
} as const satisfies Record<string, keyof Extension>

/** Flags that `create` and `update` share. */
export const extensionFlags = {
  'cgroup-parent': runFlags['cgroup-parent'],
  cgroupns: flag.string(`Share the host's cgroup namespace ("host"), or get a new one ("private")`),
  'cpu-period': runFlags['cpu-period'],
  'cpu-quota': runFlags['cpu-quota'],
  'cpu-shares': flag.int('Weight against other containers when the CPUs are busy'),
  'cpuset-cpus': runFlags['cpuset-cpus'],
  domainname: runFlags.domainname,
  gpus: flag.string("GPUs for each task ('all' for all GPUs of its node, 0 for none)", { valueName: 'gpu-request' }),
  ip: flag.string('IPv4 address on the first network, for a service with one task'),
  ip6: flag.string('IPv6 address on the first network, for a service with one task'),
  ipc: runFlags.ipc,
  'mac-address': flag.string('MAC address on the first network'),
  'memory-swap': flag.string('Most memory and swap together; -1 allows any amount of swap', { valueName: 'bytes' }),
  'memory-swappiness': flag.int('How readily the kernel swaps the container out, from 0 to 100'),
  'oom-kill-disable': runFlags['oom-kill-disable'],
  pid: runFlags.pid,
  platform: flag.string('Run tasks on nodes of this platform only (linux/arm64)'),
  privileged: runFlags.privileged,
  pull: flag.string('When nodes pull the image ("always", "missing", "never")'),
  runtime: runFlags.runtime,
  'shm-size': runFlags['shm-size'],
  userns: runFlags.userns,
  uts: runFlags.uts,
} as const

/** The flags that fill lists. `update` has them with `-add` and `-rm`. */
export const extensionCreateFlags = {
  'depends-on': flag.list('Wait for another service before starting tasks (name[:started|healthy|completed])', {
    check: dependencyOf,
  }),
  device: flag.list('Let each task use this device of its host'),
  'security-opt': flag.list('Confinement setting, such as no-new-privileges or seccomp=unconfined'),
} as const
export const extensionUpdateFlags = {
  'depends-on-add': extensionCreateFlags['depends-on'],
  'depends-on-rm': flag.list('Remove a dependency on another service'),
  'device-add': flag.list('Add or update a host device'),
  'device-rm': flag.list('Remove a host device by its path'),
  'security-opt-add': flag.list('Apply a confinement setting, such as no-new-privileges'),
  'security-opt-rm': flag.list('Drop this confinement setting'),
} as const

/** Values that were given for a list, and those to remove from it. */
type Edits = Record<keyof typeof extensionCreateFlags, { added: readonly string[]; removed: readonly string[] }>

export function createEdits(flags: FlagValues<typeof extensionCreateFlags>): Edits {
  const of = (name: keyof Edits) => ({ added: flags[name], removed: [] })
  return { 'depends-on': of('depends-on'), device: of('device'), 'security-opt': of('security-opt') }
}

export function updateEdits(flags: FlagValues<typeof extensionUpdateFlags>): Edits {
  const of = (name: keyof Edits) => ({ added: flags[`${name}-add`], removed: flags[`${name}-rm`] })
  return { 'depends-on': of('depends-on'), device: of('device'), 'security-opt': of('security-opt') }
}

/** Applies the flags to a spec. The rest stays. Throws `invalid`. */
export function applyExtension(
  spec: ServiceSpec,
  flags: FlagValues<typeof extensionFlags>,
  given: ReadonlySet<string>,
  edits: Edits,
): void {
  const task = (spec.TaskTemplate ??= {})
  const container = (task.ContainerSpec ??= {})
  const extension: Extension = { ...container.Skep }
  for (const [name, field] of Object.entries(fields))
    if (given.has(name)) Object.assign(extension, { [field]: flags[name as keyof typeof fields] })
  const { device, 'security-opt': security, 'depends-on': dependencies } = edits
  const paths = new Set([...device.removed, ...deviceMappings(device.added).map(({ PathOnHost: path }) => path)])
  if (paths.size + device.added.length > 0)
    extension.Devices = [
      ...(extension.Devices ?? []).filter(({ PathOnHost: path = '' }) => !paths.has(path)),
      ...device.added.filter((text) => !parseCdiDeviceName(text)).map(deviceMapping),
    ]
  if (security.added.length + security.removed.length > 0) {
    const added = security.added.map((option) => securityOption(option))
    const gone = new Set([...security.removed, ...added])
    extension.SecurityOpt = [...(extension.SecurityOpt ?? []).filter((option) => !gone.has(option)), ...added]
  }
  applyDevices(task, extension, flags.gpus, device)
  if (Object.keys(extension).length > 0) container.Skep = extension

  if (dependencies.added.length + dependencies.removed.length > 0) {
    const added = dependencies.added.map(dependencyOf)
    const gone = new Set([...dependencies.removed, ...added.map(({ Service: name }) => name)])
    const kept = (spec.Skep?.DependsOn ?? []).filter(({ Service: name = '' }) => !gone.has(name))
    spec.Skep = { ...spec.Skep, DependsOn: [...kept, ...added] }
  }
  applyPlatform(task, flags.platform)
  applyAddresses(task, flags)
  applySwap(task, flags)
}

/** Devices with a vendor's name, and GPUs with what they reserve. */
function applyDevices(task: TaskSpec, extension: Extension, gpus: string | undefined, device: Edits['device']): void {
  const names = device.added.filter((text) => parseCdiDeviceName(text))
  if (gpus === undefined && names.length + device.removed.length === 0) return
  const isGpu = ({ Driver: driver }: { Driver?: string }): boolean => driver !== 'cdi'
  const had = extension.DeviceRequests ?? []
  const hadNames = had.flatMap((one) => (isGpu(one) ? [] : (one.DeviceIDs ?? [])))
  const kept = [...new Set([...hadNames.filter((name) => !device.removed.includes(name)), ...names])]
  const wanted =
    gpus === undefined
      ? had.filter(isGpu)
      : deviceRequests([], gpus).filter(({ Count: count, DeviceIDs: ids = [] }) => count !== 0 || ids.length > 0)
  extension.DeviceRequests = [...wanted, ...deviceRequests(kept, undefined)]
  reserveDevices(task, gpus === undefined ? undefined : reservedDevices(wanted), device.removed)
}

/** Replaces the reserved number of GPUs if there are new ones. Removed devices are no longer reserved by name. */
function reserveDevices(task: TaskSpec, gpus: GenericResources | undefined, removed: readonly string[]): void {
  const reservations = { ...task.Resources?.Reservations }
  const before = reservations.GenericResources ?? []
  const gone = new Set([...removed, ...(gpus ?? []).map(({ NamedResourceSpec: named }) => named?.Value)])
  const kept = before.filter(({ NamedResourceSpec: named, DiscreteResourceSpec: counted }) =>
    named ? !gone.has(named.Value) : !gpus || counted?.Kind !== gpuResource,
  )
  if (!gpus && kept.length === before.length) return
  reservations.GenericResources = [...kept, ...(gpus ?? [])]
  task.Resources = { ...task.Resources, Reservations: reservations }
}

/** `db`, or `db:healthy`. */
function dependencyOf(text: string) {
  const [, service = '', condition = 'started'] = /^([^:]+)(?::(.*))?$/.exec(text) ?? []
  const conditions = {
    started: 'service_started',
    healthy: 'service_healthy',
    completed: 'service_completed_successfully',
  } as const
  if (service === '' || !Object.hasOwn(conditions, condition))
    throw invalid(`invalid dependency "${text}": write NAME, NAME:healthy or NAME:completed`)
  return { Service: service, Condition: conditions[condition as keyof typeof conditions] }
}

function applyPlatform(task: TaskSpec, platform: string | undefined): void {
  if (platform === undefined) return
  const others = (task.Placement?.Constraints ?? []).filter((one) => !/^node\.platform\.(os|arch)\s*==/i.test(one))
  const wanted = platform === '' ? [] : platformConstraints(platform)
  task.Placement = { ...task.Placement, Constraints: [...others, ...wanted] }
}

function applyAddresses(task: TaskSpec, flags: FlagValues<typeof extensionFlags>): void {
  const { ip, ip6, 'mac-address': mac } = flags
  if (ip === undefined && ip6 === undefined && mac === undefined) return
  const [first, ...others] = task.Networks ?? []
  if (!first) throw invalid('--ip, --ip6 and --mac-address need a network: give one with --network')
  const had = first.Skep?.Addresses ?? []
  const addresses = [
    ip ?? had.find((address) => !address.includes(':')),
    ip6 ?? had.find((address) => address.includes(':')),
  ]
  const extension = {
    ...first.Skep,
    Addresses: addresses.filter((address): address is string => address !== undefined && address !== ''),
    ...(mac !== undefined && { MacAddress: mac }),
  }
  task.Networks = [{ ...first, Skep: extension }, ...others]
}

function applySwap(task: TaskSpec, flags: FlagValues<typeof extensionFlags>): void {
  const { 'memory-swap': text, 'memory-swappiness': swappiness } = flags
  if (swappiness !== undefined) task.Resources = { ...task.Resources, MemorySwappiness: swappiness }
  if (text === undefined) return
  const total = text === '-1' ? -1 : parseBytes(text)
  if (total === undefined)
    throw invalid(`invalid argument "${text}" for "--memory-swap" flag: a size such as 512m or -1 expected`)
  const memory = task.Resources?.Limits?.MemoryBytes ?? 0
  if (total > 0 && total < memory)
    throw invalid('Minimum memoryswap limit should be larger than memory limit. It limits memory plus swap')
  task.Resources = { ...task.Resources, SwapBytes: total < 0 ? -1 : total - memory }
}
