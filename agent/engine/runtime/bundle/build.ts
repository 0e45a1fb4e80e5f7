import type { ContainerConfig, HostConfig } from '#model/engine-api/container.js'
import { idCount } from '#model/containers/id-mapping.js'
import { effectiveCapabilities } from './capabilities.js'
import { deviceMounts, deviceNodes, deviceRules, type ResolvedDevice } from './devices.js'
import { mounts, type BundleMount, type SharedMemory } from './mounts.js'
import { idMappings, namespaces, type NamespaceInput } from './namespaces.js'
import { containerProcess, initInContainer, securityOption } from './process.js'
import { ociResources, type DeviceNumbers } from './resources.js'
import { customSeccomp, defaultSeccomp } from './seccomp.js'
import type { OciLinux, OciSpec } from './spec.js'
import type { ResolvedUser } from './user.js'

/** Everything that a bundle depends on. Nothing else is read. */
export interface BundleInput {
  /** The merged settings of image and client. */
  config: ContainerConfig
  hostConfig: HostConfig
  user: ResolvedUser
  /** Absolute path of the mounted root file system. */
  rootfs: string
  hostname: string
  /** The path from the cgroup mount's root: `/skep-1a2b3c4d/<id>`. Undefined without a cgroup. */
  cgroupPath: string | undefined
  namespaces: NamespaceInput
  shm: SharedMemory
  /** Undefined on a host without AppArmor. */
  appArmorProfile?: string
  /** Binds, volumes, tmpfs and the files in /etc. */
  mounts: readonly BundleMount[]
  devices: readonly ResolvedDevice[]
  /** The profile for unprivileged containers without their own: `builtin` (default), `unconfined` or JSON. */
  seccompProfile?: string
  /** The host's path of the program for `Init`. Undefined if it is not used. */
  initProgram: string | undefined
  host: {
    arch: string
    kernel: string
    seccomp: boolean
    capabilities: readonly string[]
    thermalFolders: readonly string[]
    lastGroup?: number
    lowestOomScoreAdj?: number
  }
  deviceNumbers: DeviceNumbers
}

/** Files of /proc and /sys that reveal or change too much of the host, from Docker's lists. */
const defaultMaskedPaths: readonly string[] = [
  '/proc/acpi',
  '/proc/asound',
  '/proc/interrupts',
  '/proc/kcore',
  '/proc/keys',
  '/proc/latency_stats',
  '/proc/sched_debug',
  '/proc/scsi',
  '/proc/timer_list',
  '/proc/timer_stats',
  '/sys/devices/virtual/powercap',
  '/sys/firmware',
]
const defaultReadonlyPaths: readonly string[] = [
  '/proc/bus',
  '/proc/fs',
  '/proc/irq',
  '/proc/sys',
  '/proc/sysrq-trigger',
]

/** The OCI bundle's `config.json`. Throws `invalid` for invalid settings. */
export function buildBundle(input: BundleInput): OciSpec {
  const { config, hostConfig, user } = input
  const privileged = hostConfig.Privileged ?? false
  const capabilities = effectiveCapabilities({
    add: hostConfig.CapAdd ?? [],
    drop: hostConfig.CapDrop ?? [],
    privileged,
    available: input.host.capabilities,
  })
  const ownUts = input.namespaces.uts === 'own'
  const init: BundleMount[] =
    input.initProgram === undefined
      ? []
      : [
          {
            kind: 'bind',
            source: input.initProgram,
            target: initInContainer,
            readOnly: true,
            propagation: 'rprivate',
            recursive: false,
            recursiveReadOnly: false,
          },
        ]
  const { oomScoreAdj, ...program } = containerProcess({
    config,
    hostConfig,
    user,
    hostname: input.hostname,
    capabilities,
    init: input.initProgram !== undefined,
  })
  return {
    ociVersion: '1.0.2',
    process: {
      ...program,
      // The runtime would set it as the root of the user namespace, who may not lower it.
      ...(!input.namespaces.user &&
        oomScoreAdj !== undefined && { oomScoreAdj: Math.max(oomScoreAdj, input.host.lowestOomScoreAdj ?? -1000) }),
      ...(input.appArmorProfile !== undefined && { apparmorProfile: input.appArmorProfile }),
    },
    root: { path: input.rootfs, readonly: hostConfig.ReadonlyRootfs ?? false },
    ...(ownUts && { hostname: input.hostname }),
    ...(ownUts && config.Domainname && !maySetDomainname(input) && { domainname: config.Domainname }),
    mounts: mounts({
      hostConfig,
      // A user namespace cannot make device files, so it gets the host's.
      mounts: [...init, ...(input.namespaces.user ? deviceMounts(input.devices) : []), ...input.mounts],
      shm: input.shm,
      withoutQueues: input.namespaces.user !== undefined && input.namespaces.ipc === 'host',
    }),
    ...(hostConfig.Annotations && { annotations: hostConfig.Annotations }),
    linux: linux(input, capabilities, privileged),
  }
}

function linux(input: BundleInput, capabilities: readonly string[], privileged: boolean): OciLinux {
  const { hostConfig } = input
  const seccomp = seccompOf(input, capabilities, privileged)
  const { maskedPaths, readonlyPaths } = systemPaths(hostConfig, input.host.thermalFolders)
  return {
    namespaces: namespaces(input.namespaces),
    ...idMappings(input.namespaces),
    // Without a path, runtimes accept that they may not make one.
    ...(input.cgroupPath !== undefined && { cgroupsPath: input.cgroupPath }),
    resources: {
      devices: deviceRules(input.devices, hostConfig.DeviceCgroupRules ?? [], privileged),
      ...ociResources(hostConfig, input.deviceNumbers),
    },
    ...(input.devices.length > 0 && !input.namespaces.user && { devices: deviceNodes(input.devices) }),
    ...(seccomp && { seccomp }),
    sysctl: sysctls(input),
    maskedPaths: maskedPaths ?? [],
    readonlyPaths: readonlyPaths ?? [],
    ...rootfsPropagation(input.mounts),
  }
}

/**
 * The hidden and read-only paths of /proc and /sys. Undefined for a privileged container without its own. The client's
 * lists replace the defaults.
 */
export function systemPaths(
  hostConfig: HostConfig,
  thermalFolders: readonly string[],
): { maskedPaths: string[] | undefined; readonlyPaths: string[] | undefined } {
  const { MaskedPaths: masked, ReadonlyPaths: readOnly, Privileged } = hostConfig
  if (securityOption(hostConfig, 'systempaths') === 'unconfined') return { maskedPaths: [], readonlyPaths: [] }
  return {
    maskedPaths: masked ?? (Privileged ? undefined : [...defaultMaskedPaths, ...thermalFolders]),
    readonlyPaths: readOnly ?? (Privileged ? undefined : [...defaultReadonlyPaths]),
  }
}

function seccompOf(input: BundleInput, capabilities: readonly string[], privileged: boolean): OciLinux['seccomp'] {
  const own = securityOption(input.hostConfig, 'seccomp')
  const wanted = own ?? input.seccompProfile ?? 'builtin'
  if (!input.host.seccomp || wanted === 'unconfined') return undefined
  if (privileged && (own === undefined || own === 'builtin')) return undefined
  return wanted === 'builtin'
    ? defaultSeccomp(capabilities, input.host.arch)
    : customSeccomp(wanted, capabilities, input.host)
}

/** runc ignores the field `domainname`, so the sysctl is better. But only the host's root may write that. */
const maySetDomainname = ({ namespaces: { uts, user }, host }: BundleInput): boolean =>
  uts === 'own' && !user && host.lastGroup === undefined

/** Unprivileged ports and ping only affect the container's own network namespace, so every user may use them. */
function sysctls(input: BundleInput): Record<string, string> {
  const { network, user } = input.namespaces
  const own = network !== 'host' && !input.hostConfig.Privileged
  // The kernel accepts only groups that the user namespace has.
  const lastGroup = user ? idCount(user.mapping.gids) - 1 : (input.host.lastGroup ?? 2_147_483_647)
  const { Domainname: domainname } = input.config
  return {
    ...(domainname && maySetDomainname(input) && { 'kernel.domainname': domainname }),
    ...(own && { 'net.ipv4.ip_unprivileged_port_start': '0', 'net.ipv4.ping_group_range': `0 ${lastGroup}` }),
    ...input.hostConfig.Sysctls,
  }
}

/**
 * The weakest propagation that the mounts need: with only slave mounts, a container's mounts must not appear on the
 * host.
 */
function rootfsPropagation(list: readonly BundleMount[]): Pick<OciLinux, 'rootfsPropagation'> {
  const modes = list.flatMap((mount) => (mount.kind === 'bind' ? [mount.propagation] : mount.options))
  if (modes.some((mode) => /^r?shared$/.test(mode))) return { rootfsPropagation: 'rshared' }
  return modes.some((mode) => /^r?slave$/.test(mode)) ? { rootfsPropagation: 'rslave' } : {}
}
