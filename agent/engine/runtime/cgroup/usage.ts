import type { ReadGroupFile } from './stats.js'

export interface CgroupUsage {
  cpuSeconds: number
  /** Without the inactive file cache, as in `docker stats`. Undefined without the memory controller. */
  memoryBytes: number | undefined
}

/**
 * Reads only CPU time and memory, from three files. `folderOf` gives the group's directory for a controller. Undefined
 * if the group does not exist. Returns `before` itself, after one file, if the group has used no CPU time since then.
 */
export function readUsage(
  version: 1 | 2,
  folderOf: (controller: string) => string | undefined,
  read: ReadGroupFile,
  before?: CgroupUsage,
): CgroupUsage | undefined {
  const find = (controller: string, file: string, pattern = /^(\d+)/): number =>
    Number(pattern.exec(read(folderOf(controller), file))?.[1])
  const cpuSeconds =
    version === 2 ? find('cpu', 'cpu.stat', /^usage_usec (\d+)/m) / 1e6 : find('cpuacct', 'cpuacct.usage') / 1e9
  if (Number.isNaN(cpuSeconds)) return undefined
  if (cpuSeconds === before?.cpuSeconds) return before
  const [used, cache] =
    version === 2
      ? [find('memory', 'memory.current'), find('memory', 'memory.stat', /^inactive_file (\d+)/m)]
      : [find('memory', 'memory.usage_in_bytes'), find('memory', 'memory.stat', /^total_inactive_file (\d+)/m)]
  return { cpuSeconds, memoryBytes: Number.isNaN(used) ? undefined : cache < used ? used - cache : used }
}
