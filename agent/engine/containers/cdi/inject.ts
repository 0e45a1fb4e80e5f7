import type { OciDevice, OciDeviceRule, OciHooks, OciMount, OciSpec } from '../../runtime/bundle/spec.js'
import type { CdiDeviceNode, CdiMount, ContainerEdits } from './spec-file.js'

/** The host's device file at a path. Undefined for anything else. */
export type HostDevice = (path: string) => Pick<OciDevice, 'type' | 'major' | 'minor' | 'fileMode'> | undefined

/**
 * Adds the needs of devices to a container's specification. Their variables, device files and mounts replace those with
 * the same name or path. Throws an error that names what is not available.
 */
export function withContainerEdits(spec: OciSpec, edits: readonly ContainerEdits[], hostDevice: HostDevice): OciSpec {
  const [moved] = edits.flatMap((one) => one.netDevices ?? [])
  if (moved)
    throw new Error(`this engine cannot move the network interface ${moved.hostInterfaceName} into a container`)
  const { process, linux } = spec
  const nodes = edits
    .flatMap((one) => one.deviceNodes ?? [])
    .map((node) => ({ device: deviceFile(node, process.user, hostDevice), permissions: node.permissions }))
  const mounts = edits.flatMap((one) => one.mounts ?? []).map(ociMount)
  const gids = edits.flatMap((one) => one.additionalGids ?? []).filter((gid) => gid !== 0)
  const intelRdt = edits.findLast((one) => one.intelRdt)?.intelRdt
  return {
    ...spec,
    process: {
      ...process,
      env: lastOfEach([...process.env, ...edits.flatMap((one) => one.env ?? [])], (entry) => entry.split('=', 1)[0]),
      user: { ...process.user, additionalGids: [...new Set([...(process.user.additionalGids ?? []), ...gids])] },
    },
    mounts:
      mounts.length === 0
        ? spec.mounts
        : parentsFirst(lastOfEach([...spec.mounts, ...mounts], (mount) => mount.destination)),
    ...hooksOf(spec.hooks, edits),
    linux: {
      ...linux,
      devices: lastOfEach([...(linux.devices ?? []), ...nodes.map((node) => node.device)], (device) => device.path),
      resources: { ...linux.resources, devices: [...(linux.resources.devices ?? []), ...nodes.flatMap(accessRule)] },
      ...(intelRdt && { intelRdt }),
    },
  }
}

/** The device file in the container. Missing values come from the host's file. */
function deviceFile(node: CdiDeviceNode, owner: { uid: number; gid: number }, hostDevice: HostDevice): OciDevice {
  const { path, hostPath = path, major = 0, minor = 0, uid = owner.uid, gid = owner.gid } = node
  // mknod(1) has an old name for character devices.
  const type = (node.type === 'u' ? 'c' : node.type) as OciDevice['type'] | '' | undefined
  const found = hostDevice(hostPath)
  const fileMode = node.fileMode ?? found?.fileMode ?? 0o666
  // With a full description, the device is created even without a file on the host.
  if (type && (major !== 0 || type === 'p')) return { path, type, major, minor, fileMode, uid, gid }
  if (!found) throw new Error(`failed to stat CDI host device "${hostPath}": there is no such device`)
  if (type && type !== found.type) {
    throw new Error(`CDI device ("${path}", "${hostPath}"), host type mismatch (${type}, ${found.type})`)
  }
  return { path, ...found, fileMode, uid, gid }
}

/** The rule of the device cgroup. A pipe needs none. */
function accessRule({ device, permissions }: { device: OciDevice; permissions: string | undefined }): OciDeviceRule[] {
  const { type, major, minor } = device
  if (type === 'p' || permissions === 'none') return []
  return [{ allow: true, type, major, minor, access: permissions || 'rwm' }]
}

function ociMount({ hostPath, containerPath, type, options = [] }: CdiMount): OciMount {
  const isBind = options.some((one) => one === 'bind' || one === 'rbind')
  // Without a type and such an option, mount(2) would not know what to do with a path of the host, so it is a bind
  // mount.
  const bind = !isBind && !type ? ['rbind'] : []
  return { destination: containerPath, type: type || 'bind', source: hostPath, options: [...bind, ...options] }
}

function hooksOf(present: OciHooks | undefined, edits: readonly ContainerEdits[]): { hooks?: OciHooks } {
  const hooks: OciHooks = { ...present }
  for (const { hookName, ...hook } of edits.flatMap((one) => one.hooks ?? [])) {
    hooks[hookName] = [...(hooks[hookName] ?? []), hook]
  }
  return Object.keys(hooks).length > 0 ? { hooks } : {}
}

/** Keeps the last value for each key, at the position of the first. */
function lastOfEach<T>(list: readonly T[], key: (one: T) => unknown): T[] {
  return [...new Map(list.map((one) => [key(one), one])).values()]
}

function parentsFirst(mounts: OciMount[]): OciMount[] {
  const depth = ({ destination }: OciMount): number => destination.split('/').filter((part) => part !== '').length
  return mounts.sort((a, b) => depth(a) - depth(b))
}
