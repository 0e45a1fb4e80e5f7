import type { ContainerStatsResponse } from '../engine-api/stats.js'

/** The percentage of one CPU since the last sample. 200 is two whole CPUs. */
export function cpuPercent({ cpu_stats: now = {}, precpu_stats: before = {} }: ContainerStatsResponse): number {
  const used = (now.cpu_usage?.total_usage ?? 0) - (before.cpu_usage?.total_usage ?? 0)
  const all = (now.system_cpu_usage ?? 0) - (before.system_cpu_usage ?? 0)
  const cpus = now.online_cpus || now.cpu_usage?.percpu_usage?.length || 1
  return used > 0 && all > 0 ? (used / all) * cpus * 100 : 0
}

/** Without the file cache, which the kernel frees on demand. */
export function usedMemoryBytes({ memory_stats: memory = {} }: ContainerStatsResponse): number {
  const usage = memory.usage ?? 0
  // The names of cgroup v1 and v2.
  const cache = memory.stats?.['total_inactive_file'] ?? memory.stats?.['inactive_file'] ?? 0
  return cache < usage ? usage - cache : usage
}
