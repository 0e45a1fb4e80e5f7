import { posix } from 'node:path'
import { invalid } from '#base/errors.js'
import type { HostFacts } from '../containers/context.js'
import { hostDevices } from '../containers/host-devices.js'
import { buildBundle } from '../runtime/bundle/build.js'
import { refuseInProc } from '../runtime/bundle/proc-mounts.js'
import type { OciMount, OciSpec } from '../runtime/bundle/spec.js'
import { interfaceType } from './plugin-config.js'
import type { PluginRecord } from './plugin-record.js'

const defaultPath = 'PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
/** The directory for the plugin's socket, as the plugin sees it. */
const socketsInPlugin = '/run/docker/plugins'

/** The directory for the streams of logs, as a log driver sees it. */
export const streamsInPlugin = '/run/docker/logging'

const metricsInPlugin = '/run/docker/metrics.sock'

/** Paths of the host in a plugin's bundle. */
export interface PluginFolders {
  /** The mounted root filesystem. */
  rootfs: string
  /** Appears as `/run/docker/plugins`. */
  sockets: string
  /** Appears as `/run/docker/logging` for log drivers. */
  streams: string
  /** The socket that appears as `/run/docker/metrics.sock` for metrics collectors. */
  metrics?: string
  /** Appears as the directory of `PropagatedMount`. */
  propagated: string
  cgroupPath: string | undefined
  host: HostFacts
}

/**
 * The OCI bundle of a plugin: a container that runs as root with an ordinary root filesystem, with the capabilities,
 * devices and mounts that its user granted. As in Docker, plugins have no seccomp filter. Throws `invalid` for
 * impossible settings.
 */
export function pluginBundle({ id, config, settings }: PluginRecord, folders: PluginFolders): OciSpec {
  const { Network, Linux, PropagatedMount } = config
  const spec = buildBundle({
    config: { Entrypoint: config.Entrypoint, Cmd: settings.Args, WorkingDir: config.WorkDir },
    hostConfig: {
      CapAdd: Linux.Capabilities,
      SecurityOpt: ['seccomp=unconfined'],
      ...(Linux.AllowAllDevices && { DeviceCgroupRules: ['a *:* rwm'] }),
    },
    user: { uid: 0, gid: 0, additionalGids: [], home: '/root' },
    rootfs: folders.rootfs,
    hostname: id.slice(0, 12),
    cgroupPath: folders.cgroupPath,
    namespaces: {
      network: Network.Type === 'host' ? 'host' : 'own',
      pid: config.PidHost ? 'host' : 'own',
      ipc: config.IpcHost ? 'host' : 'own',
      uts: 'own',
      cgroup: 'own',
    },
    shm: 'own',
    mounts: [],
    devices: hostDevices({
      Devices: settings.Devices.map(({ Path, Name }) => ({ PathOnHost: requireValue(Path, `device ${Name}`) })),
    }),
    initProgram: undefined,
    host: folders.host,
    deviceNumbers: () => ({ major: 0, minor: 0 }),
  })
  const bind = (source: string, destination: string, ...options: string[]): OciMount => ({
    type: 'bind',
    source,
    destination,
    options: ['rbind', ...options],
  })
  const added: OciMount[] = [
    ...(PropagatedMount === '' ? [] : [bind(folders.propagated, PropagatedMount, 'rw', 'rshared')]),
    ...settings.Mounts.map(({ Name, Source, Destination, Type, Options }) => ({
      destination: requireValue(Destination, `mount ${Name}: the destination`),
      source: requireValue(Source, `mount ${Name}: the source`),
      ...(Type !== '' && { type: Type }),
      options: Options,
    })),
    // A private mount, because what appeared on the host would be deleted with the directory.
    bind(folders.sockets, socketsInPlugin, 'rw', 'rprivate'),
    ...(folders.metrics === undefined ? [] : [bind(folders.metrics, metricsInPlugin, 'ro')]),
    ...(config.Interface.Types.some(isLogDriver) ? [bind(folders.streams, streamsInPlugin, 'rw', 'rprivate')] : []),
    ...(Network.Type === ''
      ? []
      : [bind('/etc/hosts', '/etc/hosts', 'ro'), bind('/etc/resolv.conf', '/etc/resolv.conf', 'ro')]),
  ]
  for (const { type = 'bind', destination } of added) refuseInProc(type, posix.normalize(destination))
  const taken = new Set(added.map(({ destination }) => destination))
  return {
    ...spec,
    process: { ...spec.process, env: [defaultPath, ...settings.Env] },
    mounts: [...spec.mounts.filter(({ destination }) => !taken.has(destination)), ...added],
    linux: { ...spec.linux, ...(PropagatedMount !== '' && { rootfsPropagation: 'rshared' }) },
  }
}

const isLogDriver = (type: string): boolean => interfaceType(type).capability.toLowerCase() === 'logdriver'

function requireValue(value: string | undefined, what: string): string {
  if (value === undefined || value === '')
    throw invalid(`${what} of the plugin is not set: set it by "skep plugin set"`)
  return value
}
