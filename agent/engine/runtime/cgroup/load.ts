import { readFileSync, writeFileSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Cgroups } from './cgroup.js'
import { GroupFiles } from './group-files.js'
import { parseLimit } from './stats.js'

/**
 * The usage of a cgroup with all its children, and the limits of the cgroup itself. If the kernel lacks a controller, the
 * usage is 0. A limit that is not set is infinite.
 */
export interface GroupLoad {
  cpuSeconds: number
  cpusMax: number
  /** Without the inactive file cache. */
  memoryBytes: number
  memoryBytesMax: number
  pids: number
  pidsMax: number
}

/** Undefined if the cgroup does not exist. The kernel describes the files in admin-guide/cgroup-v2.rst and cgroup-v1/. */
export function readLoad(cgroups: Cgroups, path: string): GroupLoad | undefined {
  const usage = cgroups.usage(path)
  if (!usage) return undefined
  using files = new GroupFiles()
  const read = (file: string): string => files.read(cgroups.folderOf(file.split('.')[0] ?? '', path), file)
  const isV2 = cgroups.mode.version === 2
  const [quota, period] = isV2 ? read('cpu.max').split(' ') : [read('cpu.cfs_quota_us')]
  return {
    cpuSeconds: usage.cpuSeconds,
    cpusMax: Number(quota) > 0 ? Number(quota) / Number(period ?? read('cpu.cfs_period_us')) : Infinity,
    memoryBytes: usage.memoryBytes ?? 0,
    memoryBytesMax: parseLimit(read(isV2 ? 'memory.max' : 'memory.limit_in_bytes')) ?? Infinity,
    pids: Number(read('pids.current')),
    pidsMax: parseLimit(read('pids.max')) ?? Infinity,
  }
}

/** Containers get this share of the host's process ids. The rest lets skepd, the proxy and sshd start programs. */
const pidsShare = 0.9

/**
 * Keeps process ids for the host, by a limit on the parent cgroup of all containers. A limit that is set already stays.
 * Throws if the kernel refuses.
 */
export function reservePids(cgroups: Cgroups, parent: string): void {
  const folder = cgroups.support.pids ? cgroups.folderOf('pids', parent) : undefined
  if (folder === undefined) return
  const limits = ['pid_max', 'threads-max'].map((name) => Number(readFileSync(`/proc/sys/kernel/${name}`, 'utf8')))
  mkdirSync(folder, { recursive: true })
  const file = join(folder, 'pids.max')
  if (parseLimit(readFileSync(file, 'utf8')) === undefined)
    writeFileSync(file, String(Math.floor(pidsShare * Math.min(...limits))))
}
