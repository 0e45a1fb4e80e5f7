import { conflict, internal, messageOf } from '#base/errors.js'
import type { HostConfig } from '#model/engine-api/container.js'
import { creatingFor } from '../../kernel/file-owner.js'
import type { UserNamespace } from '../../kernel/user-namespace.js'
import { buildBundle } from '../../runtime/bundle/build.js'
import type { BundleMount, SharedMemory } from '../../runtime/bundle/mounts.js'
import type { NamespaceChoice } from '../../runtime/bundle/namespaces.js'
import type { OciSpec } from '../../runtime/bundle/spec.js'
import { resolveUser } from '../../runtime/bundle/user.js'
import { withRequestedDevices } from '../cdi/devices.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'
import { readInRoot } from '../files/rootfs-path.js'
import { makeWorkingFolder } from '../files/working-folder.js'
import { blockDeviceNumbers, hostDevice, hostDevices } from '../host-devices.js'
import { initProgramPath } from '../init-program.js'
import { linkEnvironment } from '../net/links.js'

/** The results of the earlier set-up steps. */
export interface SetUpResults {
  /** The absolute path of the mounted root file system. */
  rootfs: string
  mounts: BundleMount[]
  network: NamespaceChoice
  /** The user namespace, unless it is the host's. */
  user?: UserNamespace
  cgroupPath: string | undefined
}

/**
 * The OCI specification of a container that is starting. Errors at this point are not the request's fault, so it
 * rejects with `internal`, as Docker does.
 */
export async function containerSpec(
  context: EngineContext,
  container: Container,
  results: SetUpResults,
): Promise<OciSpec> {
  const { DeviceRequests } = container.record.hostConfig
  try {
    const profile = await context.appArmor.require(container.record.hostConfig)
    const spec = specOf(context, container, results, profile)
    return DeviceRequests?.length ? await withRequestedDevices(spec, DeviceRequests, context.cdi, hostDevice) : spec
  } catch (thrown) {
    throw internal(messageOf(thrown), thrown)
  }
}

function specOf(
  context: EngineContext,
  container: Container,
  results: SetUpResults,
  appArmorProfile: string | undefined,
): OciSpec {
  const { config, hostConfig } = container.record
  const targets = results.mounts.map(({ target }) => target)
  creatingFor(results.user?.root, () => makeWorkingFolder(results.rootfs, targets, config.WorkingDir))
  return buildBundle({
    config: {
      ...config,
      Env: [...linkEnvironment(context, container), ...(config.Env ?? []), ...container.secretEnv],
    },
    hostConfig,
    user: resolveUser(
      config.User ?? '',
      readInRoot(results.rootfs, '/etc/passwd'),
      readInRoot(results.rootfs, '/etc/group'),
      hostConfig.GroupAdd ?? [],
    ),
    rootfs: results.rootfs,
    hostname: config.Hostname ?? '',
    cgroupPath: results.cgroupPath,
    namespaces: {
      network: results.network,
      pid: namespaceOf(context, 'pid', hostConfig.PidMode),
      ipc: namespaceOf(context, 'ipc', hostConfig.IpcMode),
      uts: namespaceOf(context, 'uts', hostConfig.UTSMode),
      cgroup: hostConfig.CgroupnsMode === 'host' ? 'host' : 'own',
      ...(results.user && { user: results.user }),
    },
    shm: sharedMemoryOf(context, container),
    ...(appArmorProfile !== undefined && { appArmorProfile }),
    mounts: results.mounts,
    devices: hostDevices(hostConfig),
    initProgram: wantsInit(context, hostConfig) ? initProgramPath(context.settings.initPath) : undefined,
    seccompProfile: context.settings.seccompProfile,
    host: context.host,
    deviceNumbers: blockDeviceNumbers,
  })
}

/** A container that joins other processes already has an init there. */
export function wantsInit({ settings }: EngineContext, { Init, PidMode }: HostConfig): boolean {
  return !PidMode && (Init ?? settings.init)
}

function namespaceOf(context: EngineContext, kind: 'pid' | 'ipc' | 'uts', mode = ''): NamespaceChoice {
  if (mode === 'host') return 'host'
  if (!mode.startsWith('container:')) return 'own'
  const other = context.store.find(mode.slice('container:'.length))
  const process = other.record.state.process
  if (!other.isUp || !process) {
    throw conflict(`failed to join ${kind.toUpperCase()} namespace: container ${other.id} is not running`)
  }
  return { path: `/proc/${process.pid}/ns/${kind}` }
}

/** Containers that share System V memory also share /dev/shm, which programs use for the same purpose. */
function sharedMemoryOf(context: EngineContext, container: Container): SharedMemory {
  const mode = container.record.hostConfig.IpcMode ?? ''
  if (mode === 'none') return 'none'
  if (mode === 'host') return { path: '/dev/shm' }
  if (mode === 'shareable') return { path: context.paths.sharedMemory(container.id) }
  if (!mode.startsWith('container:')) return 'own'
  const donor = context.store.find(mode.slice('container:'.length))
  const shares = sharedMemoryOf(context, donor)
  if (shares !== 'own' && shares !== 'none') return shares
  throw conflict(
    `failed to join IPC namespace: container ${donor.id}: non-shareable IPC (hint: use IpcMode:shareable for the donor container)`,
  )
}
