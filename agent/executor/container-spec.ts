import { parseCdiDeviceName } from '#model/containers/cdi-device-name.js'
import {
  blockLimits as blockLimitsKind,
  deviceRequest as deviceRequestKind,
} from '#model/containers/container-extensions.js'
import type { ContainerSpec, HealthCheck, MountSpec } from '#model/containers/container-spec.js'
import { withoutBackupLabels } from '#model/data/backup-labels.js'
import { withoutCopyLabels } from '#model/data/copy-labels.js'
import { deviceResource, isPartOf } from '#model/containers/device-resource.js'
import type {
  ContainerConfig,
  HealthConfig,
  HostConfig,
  Mount,
  MountType,
  NetworkingConfig,
  PortMap,
} from '#model/engine-api/container.js'
import type { Driver } from '#model/object.js'
import { isOneOff } from '#model/jobs/one-off.js'
import { gpuResource, type GenericResource, type ResourceRequirements } from '#model/services/resources.js'
import { readinessOf } from '#model/services/readiness.js'
import { hostnameLabel } from '#model/settings/own-labels.js'
import { awaitedLabel, mayBeAwaited } from '#model/services/sleep.js'
import { serviceSettings } from '#model/settings/service-settings.js'
import { valueOf } from '#model/settings/setting.js'
import { taskName, type Task } from '#model/task.js'
import type { TaskTemplateValues } from '#model/services/task-template.js'
import type { MountedSource } from './cluster-volumes.js'
import { TaskError } from './controller.js'
import type { AttachmentPlan } from './network-attachment.js'
import { assignedHostname } from './replica-hostname.js'
import { fillIn, taskTemplateValues, type TemplateNode } from '#model/services/task-template-values.js'

/** The body of a container's creation. */
export type ContainerRequest = ContainerConfig & { HostConfig: HostConfig; NetworkingConfig: NetworkingConfig }

/** Labels that identify a task's container. */
export const TaskLabel = {
  nodeId: 'com.docker.swarm.node.id',
  serviceId: 'com.docker.swarm.service.id',
  serviceName: 'com.docker.swarm.service.name',
  task: 'com.docker.swarm.task',
  taskId: 'com.docker.swarm.task.id',
  taskName: 'com.docker.swarm.task.name',
} as const

const nsPerSecond = 1e9

/** The name of a task's container: `web.1.<task id>`. */
export function containerName(task: Task): string {
  const name = taskName(task)
  return name.endsWith(task.id) ? name : `${name}.${task.id}`
}

/** The container part of a task's spec. Throws `TaskError` for a task without one. */
export function containerSpec(task: Task): ContainerSpec {
  const { container } = task.spec
  if (!container) throw new TaskError('the task has no container to run')
  return container
}

/**
 * The request to create a task's container. `files` are its secrets and configs, with their paths on the host, and
 * `volumes` its cluster volumes. Throws `invalid` for a template that does not fit.
 */
export function containerRequest(
  task: Task,
  node: TemplateNode,
  network: AttachmentPlan,
  files: readonly { source: string; target: string }[],
  volumes: readonly MountedSource[] = [],
): ContainerRequest {
  const spec = containerSpec(task)
  const values = taskTemplateValues(task, node)
  const hostname = spec.hostname === '' ? assignedHostname(task, network.mode) : fillIn(spec.hostname, values)
  const binds = files.map(
    ({ source, target }): Mount => ({
      Type: 'bind',
      Source: source,
      Target: target,
      ReadOnly: true,
    }),
  )
  return {
    Image: spec.image,
    ...(spec.command.length > 0 && { Entrypoint: spec.command }),
    ...(spec.args.length > 0 && { Cmd: spec.args }),
    ...(hostname && { Hostname: hostname }),
    ...(spec.domainname && { Domainname: spec.domainname }),
    Env: [...spec.env.map((line) => fillIn(line, values)), ...genericResourceEnv(task.assignedGenericResources)],
    ...(spec.dir !== '' && { WorkingDir: spec.dir }),
    ...(spec.user !== '' && { User: spec.user }),
    Tty: spec.tty,
    OpenStdin: spec.openStdin,
    // The command's input ends with that of its only client.
    ...(spec.openStdin && isOneOff(task.serviceAnnotations) && { StdinOnce: true }),
    ...(spec.stopSignal !== '' && { StopSignal: spec.stopSignal }),
    ...(spec.stopGracePeriodNs !== undefined && { StopTimeout: Math.ceil(spec.stopGracePeriodNs / nsPerSecond) }),
    ...(spec.healthCheck && { Healthcheck: healthConfig(spec.healthCheck) }),
    ExposedPorts: exposedPorts(task),
    Labels: { ...spec.labels, ...taskLabels(task, node), ...(checksEarly(task) && { [awaitedLabel]: 'true' }) },
    HostConfig: hostConfig(task, spec, values, network, binds, volumes),
    NetworkingConfig: { EndpointsConfig: network.endpoints },
  }
}

function taskLabels(task: Task, node: TemplateNode): Record<string, string> {
  const { sharesVolumes } = serviceSettings
  return {
    // The engine knows no services, and would keep the container off the data of a project or of Docker.
    ...(valueOf(sharesVolumes, task.serviceAnnotations.labels) === true && { [sharesVolumes.label]: 'true' }),
    // A sealed copy has the host names of its original.
    ...(task.hostname && !task.confinement?.isSealed && { [hostnameLabel]: task.hostname }),
    [TaskLabel.nodeId]: node.id,
    [TaskLabel.serviceId]: task.serviceId,
    // Tools that find a service's containers by its name must not send traffic to a one-off.
    [TaskLabel.serviceName]: (isOneOff(task.serviceAnnotations) ? task.annotations : task.serviceAnnotations).name,
    [TaskLabel.task]: '',
    [TaskLabel.taskId]: task.id,
    [TaskLabel.taskName]: containerName(task),
  }
}

function hostConfig(
  task: Task,
  spec: ContainerSpec,
  values: TaskTemplateValues,
  network: AttachmentPlan,
  binds: Mount[],
  volumes: readonly MountedSource[],
): HostConfig {
  const security = securityOptions(spec)
  const logDriver = task.logDriver ?? task.spec.logDriver
  const volumeOf = ({ source, target }: MountSpec) =>
    volumes.find((volume) => volume.source === source && volume.target === target)
  const isDevice = (mount: MountSpec): boolean => mount.type === 'cluster' && volumeOf(mount)?.isDevice === true
  const requests = deviceRequests(task, spec)
  return {
    NetworkMode: network.mode,
    PortBindings: hostPorts(task),
    Mounts: [
      ...spec.mounts.filter((mount) => !isDevice(mount)).map((mount) => mountOf(mount, values, volumeOf(mount))),
      ...binds,
    ],
    ReadonlyRootfs: spec.readOnly,
    GroupAdd: spec.groups,
    ExtraHosts: extraHosts(spec.hosts),
    ...(spec.dns && {
      Dns: spec.dns.nameservers,
      DnsSearch: spec.dns.search,
      DnsOptions: spec.dns.options,
    }),
    ...(spec.init !== undefined && { Init: spec.init }),
    Sysctls: spec.sysctls,
    CapAdd: spec.capabilityAdd,
    CapDrop: spec.capabilityDrop,
    Ulimits: spec.ulimits.map(({ name, soft, hard }) => ({ Name: name, Soft: soft, Hard: hard })),
    OomScoreAdj: spec.oomScoreAdj,
    ...(security.length > 0 && { SecurityOpt: security }),
    ...(spec.privileged && { Privileged: true }),
    ...(spec.shmBytes && { ShmSize: spec.shmBytes }),
    ...(spec.pidMode && { PidMode: spec.pidMode }),
    ...(spec.ipcMode && { IpcMode: spec.ipcMode }),
    ...(spec.utsMode && { UTSMode: spec.utsMode }),
    ...(spec.usernsMode && { UsernsMode: spec.usernsMode }),
    ...(spec.cgroupnsMode && { CgroupnsMode: spec.cgroupnsMode as NonNullable<HostConfig['CgroupnsMode']> }),
    ...(spec.runtime && { Runtime: spec.runtime }),
    ...(Object.keys(spec.annotations).length > 0 && { Annotations: spec.annotations }),
    Devices: [
      ...spec.devices.map((one) => ({
        PathOnHost: one.pathOnHost,
        PathInContainer: one.pathInContainer,
        CgroupPermissions: one.permissions,
      })),
      ...spec.mounts.filter(isDevice).map((mount) => ({
        PathOnHost: volumeOf(mount)?.path ?? '',
        PathInContainer: fillIn(mount.target, values),
        CgroupPermissions: mount.readOnly ? 'r' : 'rw',
      })),
    ],
    ...resources(task.spec.resources),
    ...cgroupSettings(spec),
    ...(requests.length > 0 && { DeviceRequests: requests }),
    ...(logDriver && { LogConfig: logConfig(logDriver) }),
    // The swarm decides how to replace a task that ended.
    RestartPolicy: { Name: 'no' },
  }
}

function logConfig(driver: Driver): NonNullable<HostConfig['LogConfig']> {
  return { Type: driver.name as NonNullable<NonNullable<HostConfig['LogConfig']>['Type']>, Config: driver.options }
}

function resources(requirements: ResourceRequirements | undefined): HostConfig {
  const config: HostConfig = {}
  const { limits, reservations, swapBytes, memorySwappiness } = requirements ?? {}
  if (limits && limits.nanoCpus > 0) config.NanoCpus = limits.nanoCpus
  if (limits && limits.memoryBytes > 0) config.Memory = limits.memoryBytes
  if (limits && limits.pids > 0) config.PidsLimit = limits.pids
  if (reservations && reservations.memoryBytes > 0) config.MemoryReservation = reservations.memoryBytes
  // The engine's limit includes memory and swap.
  if (swapBytes !== undefined) config.MemorySwap = swapBytes < 0 ? -1 : swapBytes + (limits?.memoryBytes ?? 0)
  if (memorySwappiness !== undefined) config.MemorySwappiness = memorySwappiness
  return config
}

function cgroupSettings(spec: ContainerSpec): HostConfig {
  const { blockLimits } = spec
  return {
    ...(spec.cgroupParent && { CgroupParent: spec.cgroupParent }),
    ...(spec.cpusetCpus && { CpusetCpus: spec.cpusetCpus }),
    ...(spec.cpuShares && { CpuShares: spec.cpuShares }),
    ...(spec.cpuPeriod && { CpuPeriod: spec.cpuPeriod }),
    ...(spec.cpuQuota && { CpuQuota: spec.cpuQuota }),
    ...(spec.oomKillDisable && { OomKillDisable: true }),
    ...(spec.deviceCgroupRules.length > 0 && { DeviceCgroupRules: spec.deviceCgroupRules }),
    ...(blockLimits && blockLimitsKind.toJson(blockLimits)),
  }
}

/**
 * Requests for GPUs get the ones that the managers reserved, so that no two tasks share one by accident. Without a
 * reservation, the engine takes the first ones. Devices that are only reserved (`--generic-resource`) are added.
 */
function deviceRequests(
  { assignedGenericResources }: Task,
  spec: ContainerSpec,
): NonNullable<HostConfig['DeviceRequests']> {
  const names = spec.deviceRequests.flatMap(({ deviceIds }) => deviceIds.flatMap((id) => deviceResource(id) ?? []))
  // The container gets these by their names already.
  const isNamed = (unit: GenericResource): boolean => names.some((name) => isPartOf(unit, name))
  const reserved = assignedGenericResources.flatMap((unit) =>
    unit.kind === gpuResource && unit.value !== undefined && !isNamed(unit) ? [unit.value] : [],
  )
  const asksForGpu = ({ capabilities }: (typeof spec.deviceRequests)[number]): boolean =>
    capabilities.some((all) => all.split(',').includes('gpu'))
  const requests = spec.deviceRequests.map((request) => {
    const asked = deviceRequestKind.toJson(request)
    if (!(request.count > 0) || !asksForGpu(request)) return asked
    const ids = reserved.splice(0, request.count)
    return ids.length === 0 ? asked : { ...asked, Count: 0, DeviceIDs: ids }
  })
  const others = assignedGenericResources.flatMap((unit) => {
    const { kind, value = '' } = unit
    // Resources that are not devices may have names too, which the node's administrator chose.
    const isLeftOut =
      !parseCdiDeviceName(value) || isNamed(unit) || (kind === gpuResource && spec.deviceRequests.some(asksForGpu))
    return isLeftOut ? [] : [value]
  })
  return others.length === 0 ? requests : [...requests, { Driver: 'cdi', DeviceIDs: others }]
}

function securityOptions(spec: ContainerSpec): string[] {
  const { privileges } = spec
  const options = [...spec.securityOptions]
  if (!privileges) return options
  if (privileges.noNewPrivileges) options.push('no-new-privileges=true')
  if (privileges.seccomp?.mode === 'unconfined') options.push('seccomp=unconfined')
  if (privileges.seccomp?.mode === 'custom')
    options.push(`seccomp=${Buffer.from(privileges.seccomp.profile).toString('utf8')}`)
  if (privileges.appArmor?.mode === 'disabled') options.push('apparmor=unconfined')
  const { seLinux } = privileges
  if (seLinux?.disable) options.push('label=disable')
  else if (seLinux) {
    for (const key of ['user', 'role', 'type', 'level'] as const)
      if (seLinux[key] !== '') options.push(`label=${key}:${seLinux[key]}`)
  }
  return options
}

function healthConfig(check: HealthCheck): HealthConfig {
  return {
    Test: check.test,
    Interval: check.intervalNs,
    Timeout: check.timeoutNs,
    StartPeriod: check.startPeriodNs,
    StartInterval: check.startIntervalNs,
    Retries: check.retries,
  }
}

function mountOf(mount: MountSpec, values: TaskTemplateValues, mounted: MountedSource | undefined): Mount {
  if (mount.type === 'cluster' && mounted)
    return { Type: 'bind', Source: mounted.path, Target: fillIn(mount.target, values), ReadOnly: mount.readOnly }
  const expandAll = (record: Record<string, string>): Record<string, string> =>
    Object.fromEntries(Object.entries(record).map(([key, value]) => [key, fillIn(value, values)]))
  const { bind, volume, tmpfs, image } = mount
  return {
    Type: mount.type as MountType,
    Source: fillIn(mount.source, values),
    Target: fillIn(mount.target, values),
    ReadOnly: mount.readOnly,
    ...(mount.consistency !== '' && { Consistency: mount.consistency }),
    // Services may have options of another type, which the engine refuses.
    ...(bind &&
      mount.type === 'bind' && {
        BindOptions: {
          ...(bind.propagation !== '' && {
            Propagation: bind.propagation as NonNullable<NonNullable<Mount['BindOptions']>['Propagation']>,
          }),
          NonRecursive: bind.nonRecursive,
          CreateMountpoint: bind.createMountpoint,
          ReadOnlyNonRecursive: bind.readOnlyNonRecursive,
          ReadOnlyForceRecursive: bind.readOnlyForceRecursive,
        },
      }),
    ...(volume &&
      mount.type === 'volume' && {
        VolumeOptions: {
          NoCopy: volume.noCopy,
          // The managers order a service's backups and copies. Labels on the volume would outlast a change of the service.
          Labels: expandAll(withoutCopyLabels(withoutBackupLabels(volume.labels))),
          ...(volume.driver && {
            DriverConfig: { Name: volume.driver.name, Options: expandAll(volume.driver.options) },
          }),
          ...(volume.subpath !== '' && { Subpath: volume.subpath }),
        },
      }),
    ...(tmpfs &&
      mount.type === 'tmpfs' && {
        TmpfsOptions: {
          SizeBytes: tmpfs.sizeBytes,
          Mode: tmpfs.mode,
          ...(tmpfs.options.length > 0 && {
            Options: tmpfs.options.map((option) => option.split(/=(.*)/s).slice(0, 2)),
          }),
        },
      }),
    ...(image && mount.type === 'image' && image.subpath !== '' && { ImageOptions: { Subpath: image.subpath } }),
  }
}

/** Converts lines of /etc/hosts (`IP name [alias...]`) to the engine's format `name:IP`. */
function extraHosts(lines: readonly string[]): string[] {
  return lines.flatMap((line) => {
    const [ip, ...names] = line.trim().split(/\s+/)
    return ip === undefined ? [] : names.map((name) => `${name}:${ip}`)
  })
}

function exposedPorts(task: Task): Record<string, Record<string, unknown>> {
  return Object.fromEntries((task.endpoint?.ports ?? []).map((port) => [`${port.targetPort}/${port.protocol}`, {}]))
}

/** Ports published in host mode. The node chooses a number for port 0. */
function hostPorts(task: Task): PortMap {
  const map: PortMap = {}
  for (const port of task.endpoint?.ports ?? []) {
    if (port.publishMode !== 'host') continue
    const key = `${port.targetPort}/${port.protocol}`
    const { access } = port
    const binding = {
      HostPort: port.publishedPort > 0 ? String(port.publishedPort) : '',
      ...(access && { HostIp: access.address, Skep: { Allow: access.allowedSubnets } }),
    }
    map[key] = [...(map[key] ?? []), binding]
  }
  return map
}

/** `DOCKER_RESOURCE_GPU=GPU-0,GPU-1`: tells a task its generic resources, as in Swarm mode. */
function genericResourceEnv(assigned: readonly GenericResource[]): string[] {
  const values = new Map<string, string[]>()
  for (const { kind, value, count } of assigned) {
    const known = values.get(kind) ?? []
    known.push(value ?? String(count ?? 0))
    values.set(kind, known)
  }
  return [...values].map(([kind, list]) => `DOCKER_RESOURCE_${kind.toUpperCase()}=${list.join(',')}`)
}

/** Requests or a deployment may be waiting for such a task, so its health check does not wait for the first interval. */
function checksEarly(task: Task): boolean {
  return mayBeAwaited(task) || readinessOf(task.serviceAnnotations) !== undefined
}
