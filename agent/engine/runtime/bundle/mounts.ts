import type { HostConfig } from '#model/engine-api/container.js'
import { writableCgroups } from './process.js'
import type { OciMount } from './spec.js'

/** A mount of a host path in the container. The source already exists. */
export type BundleMount =
  | {
      kind: 'bind'
      source: string
      target: string
      readOnly: boolean
      propagation: string
      recursive: boolean
      recursiveReadOnly: boolean
    }
  | { kind: 'tmpfs'; target: string; options: string[] }

/** The source of /dev/shm: a new one, none, or a directory of the host. */
export type SharedMemory = 'own' | 'none' | { path: string }

export interface MountInput {
  hostConfig: HostConfig
  mounts: readonly BundleMount[]
  shm: SharedMemory
  /**
   * Leaves out the directory of the host's message queues, which a user namespace cannot mount. They work without it.
   */
  withoutQueues?: boolean
}

/** Docker's default for /dev/shm, in bytes. */
export const defaultShmBytes = 64 * 1024 * 1024

const queues: OciMount = {
  destination: '/dev/mqueue',
  type: 'mqueue',
  source: 'mqueue',
  options: ['nosuid', 'noexec', 'nodev'],
}

/** The file systems of every container, then the requested ones, with parents before their contents. */
export function mounts(input: MountInput): OciMount[] {
  const privileged = input.hostConfig.Privileged ?? false
  const readOnlySys = privileged ? 'rw' : 'ro'
  const cgroupAccess = (writableCgroups(input.hostConfig) ?? privileged) ? 'rw' : 'ro'
  const wanted = [...input.mounts].sort((a, b) => depth(a.target) - depth(b.target))
  const taken = new Set(wanted.map((mount) => mount.target))
  const system: OciMount[] = [
    { destination: '/proc', type: 'proc', source: 'proc', options: ['nosuid', 'noexec', 'nodev'] },
    {
      destination: '/dev',
      type: 'tmpfs',
      source: 'tmpfs',
      options: ['nosuid', 'strictatime', 'mode=755', 'size=65536k'],
    },
    {
      destination: '/dev/pts',
      type: 'devpts',
      source: 'devpts',
      options: ['nosuid', 'noexec', 'newinstance', 'ptmxmode=0666', 'mode=0620', 'gid=5'],
    },
    // Never use the host's own, which has other mounts below it, such as debugfs.
    { destination: '/sys', type: 'sysfs', source: 'sysfs', options: ['nosuid', 'noexec', 'nodev', readOnlySys] },
    {
      destination: '/sys/fs/cgroup',
      type: 'cgroup',
      source: 'cgroup',
      options: [cgroupAccess, 'nosuid', 'noexec', 'nodev', 'relatime'],
    },
    ...(input.withoutQueues ? [] : [queues]),
    ...shm(input.hostConfig, input.shm),
  ]
  return [...system.filter((mount) => !taken.has(mount.destination)), ...wanted.map(ociMount)]
}

function shm(hostConfig: HostConfig, choice: SharedMemory): OciMount[] {
  const options = ['nosuid', 'noexec', 'nodev']
  if (choice === 'none') return []
  if (choice !== 'own') {
    // With `--ipc host`, programs share the host's directory as it is, and some map code from it.
    const flags = choice.path === '/dev/shm' ? [] : options
    return [{ destination: '/dev/shm', type: 'bind', source: choice.path, options: ['rbind', 'rprivate', ...flags] }]
  }
  const bytes = hostConfig.ShmSize || defaultShmBytes
  return [
    { destination: '/dev/shm', type: 'tmpfs', source: 'shm', options: [...options, 'mode=1777', `size=${bytes}`] },
  ]
}

function ociMount(mount: BundleMount): OciMount {
  if (mount.kind === 'tmpfs') {
    // crun cannot remove a flag that another word has set.
    const cautious = ['exec', 'suid', 'dev'].filter((flag) => !mount.options.includes(flag)).map((flag) => `no${flag}`)
    return { destination: mount.target, type: 'tmpfs', source: 'tmpfs', options: [...cautious, ...mount.options] }
  }
  // A runtime that does not know "rro" ignores it, so "ro" is always there.
  const readOnly = mount.readOnly ? ['ro', ...(mount.recursiveReadOnly ? ['rro'] : [])] : ['rw']
  return {
    destination: mount.target,
    type: 'bind',
    source: mount.source,
    // The "r" of a propagation mode would make crun also bind the mounts below.
    options: mount.recursive
      ? ['rbind', mount.propagation, ...readOnly]
      : ['bind', mount.propagation.replace(/^r/, ''), ...readOnly],
  }
}

function depth(path: string): number {
  return path.split('/').filter((part) => part !== '').length
}
