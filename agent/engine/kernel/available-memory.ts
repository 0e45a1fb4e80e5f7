import { readFileSync } from 'node:fs'
import { freemem } from 'node:os'

/** The memory that programs can still get. `freemem` is `MemAvailable` of proc_meminfo(5), which leaves out ZFS's cache. */
export function readAvailableBytes(): number {
  try {
    return freemem() + reclaimableArcBytes(readFileSync('/proc/spl/kstat/zfs/arcstats', 'utf8'))
  } catch {
    // The host has no ZFS.
    return freemem()
  }
}

/** The cache shrinks down to `c_min` when memory is short: see `zfs_arc_min` in zfs(4). A line is a name, a type and a value. */
export function reclaimableArcBytes(arcstats: string): number {
  const read = (name: string): number => Number(new RegExp(`^${name} +\\d+ +(\\d+)$`, 'm').exec(arcstats)?.[1] ?? 0)
  return Math.max(0, read('size') - read('c_min'))
}
