import { readFileSync } from 'node:fs'
import { totalmem } from 'node:os'
import { dirname, join } from 'node:path'
import { readAvailableBytes } from '../../kernel/available-memory.js'
import { cgroupRoot } from './root.js'
import { parseLimit } from './stats.js'

/** A resource of the host, or of a cgroup with a limit. */
export interface Supply {
  capacity: number
  free: number
}

/** Twice the shortage at which `PressureWatch` reports a problem, so that no build causes one. */
const reserveShare = 0.1
const reserveBytesMax = 1024 ** 3

/**
 * The memory that builds may have if they hold `heldBytes`: what is not in other use, less a reserve into which tasks can
 * grow. On a crowded host they get half of what is left, or it could not even build the commit that relieves it.
 */
export function memoryLimitOf(heldBytes: number, supplies: readonly Supply[]): number {
  const limits = supplies.map(({ capacity, free }) => {
    const roomBytes = Math.min(capacity, Math.max(0, heldBytes + free))
    return roomBytes - Math.min(reserveShare * capacity, reserveBytesMax, roomBytes / 2)
  })
  return Math.floor(Math.min(...limits))
}

/** The processes and threads that builds may have if they hold `held`: half of those that are not in other use. */
export function pidsLimitOf(held: number, supplies: readonly Supply[]): number {
  return Math.floor(Math.max(0, held + Math.min(...supplies.map(({ free }) => free))) / 2)
}

/**
 * Reads what builds hold, and the supplies of the same moment. What a build takes between the two readings would count as
 * the tasks' use, and lower its own limit. If it keeps changing by more than `tolerance`, the error is in the build's favour.
 */
export function readTogether(
  readHeld: () => number,
  readSupplies: () => Supply[],
  tolerance: number,
): [held: number, supplies: Supply[]] {
  for (let attemptsLeft = 4, before = readHeld(); ; attemptsLeft--) {
    const supplies = readSupplies()
    const after = readHeld()
    if (Math.abs(after - before) <= tolerance || attemptsLeft === 0) return [Math.max(before, after), supplies]
    before = after
  }
}

/** Empty if the cgroup or its controller does not exist. */
export function readGroupFile(folder: string | undefined, file: string): string {
  try {
    return folder === undefined ? '' : readFileSync(join(folder, file), 'latin1')
  } catch {
    return ''
  }
}

/** The value of a line `NAME VALUE`, or 0. */
export function counterIn(text: string, name: string): number {
  return Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(text)?.[1] ?? 0)
}

/** The memory of a cgroup and its children that the kernel cannot drop. It includes the files of a tmpfs. */
export function readHeldBytes(version: 1 | 2, folder: string | undefined): number {
  const stat = readGroupFile(folder, 'memory.stat')
  const lists = ['active_anon', 'inactive_anon', 'unevictable']
  const held = lists.reduce((sum, name) => sum + counterIn(stat, version === 1 ? `total_${name}` : name), 0)
  // The statistics of a parent can be 2 s old (FLUSH_TIME in mm/memcontrol.c), and still count a build that has ended.
  const used = readGroupFile(folder, version === 1 ? 'memory.usage_in_bytes' : 'memory.current')
  return used === '' ? held : Math.min(held, Number(used))
}

export const readPids = (folder: string | undefined): number => Number(readGroupFile(folder, 'pids.current'))

export const memoryLimitFiles = { 1: 'memory.limit_in_bytes', 2: 'memory.max' }

/** The host's memory, and that of each limited cgroup above `folder`. */
export function readMemorySupplies(version: 1 | 2, folder: string): Supply[] {
  const above = suppliesAbove(folder, memoryLimitFiles[version], (one) => readHeldBytes(version, one))
  return [{ capacity: totalmem(), free: readAvailableBytes() }, ...above]
}

/** The host's process ids, and those of each limited cgroup above `folder`. */
export function readPidsSupplies(folder: string): Supply[] {
  const capacity = Math.min(
    ...['pid_max', 'threads-max'].map((name) => Number(readFileSync(`/proc/sys/kernel/${name}`, 'utf8'))),
  )
  // The number of all threads follows the slash: see proc_loadavg(5).
  const used = Number(/\/(\d+)/.exec(readFileSync('/proc/loadavg', 'utf8'))?.[1] ?? 0)
  return [{ capacity, free: capacity - used }, ...suppliesAbove(folder, 'pids.max', readPids)]
}

function suppliesAbove(folder: string, limitFile: string, readUsed: (folder: string) => number): Supply[] {
  const supplies: Supply[] = []
  for (let at = dirname(folder); at.startsWith(cgroupRoot); at = dirname(at)) {
    const capacity = parseLimit(readGroupFile(at, limitFile))
    if (capacity !== undefined) supplies.push({ capacity, free: capacity - readUsed(at) })
  }
  return supplies
}
