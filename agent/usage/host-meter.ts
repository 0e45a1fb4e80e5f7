import { statfs } from 'node:fs/promises'
import { freemem, loadavg, totalmem } from 'node:os'
import type { HostUsage } from '#model/monitoring/usage.js'
import { readCpuTicks, type CpuTicks } from '#sys/cpu-ticks.js'

/** Returns a function that measures the whole host. Its CPU figure is the mean since the previous call. */
export function createHostMeter(dataRoot: string, readTicks: () => CpuTicks = readCpuTicks): () => Promise<HostUsage> {
  let previous = readTicks()
  return async () => {
    const ticks = readTicks()
    const busy = Math.max(0, ticks.user + ticks.system - previous.user - previous.system)
    // The kernel's count of the time spent waiting for I/O can fall.
    const idle = Math.max(0, ticks.idle - previous.idle)
    previous = ticks
    const { bsize, bavail, blocks } = await statfs(dataRoot)
    const memoryTotalBytes = totalmem()
    return {
      cpuShare: busy / Math.max(1, busy + idle),
      load: loadavg()[0] ?? 0,
      memoryBytes: memoryTotalBytes - freemem(),
      memoryTotalBytes,
      diskFreeBytes: bavail * bsize,
      diskTotalBytes: blocks * bsize,
    }
  }
}
