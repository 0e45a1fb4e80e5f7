import { conflict } from '#base/errors.js'
import type { Resources, ThrottleDevice } from '#model/engine-api/container.js'
import type { DeviceNumbers } from '../runtime/bundle/resources.js'
import type { LiftedLimits, Throttle } from '../runtime/cgroup/lift-limits.js'

/** Numbers and texts that can be changed while a container exists. Zero and empty values change nothing. */
const values = [
  'BlkioWeight',
  'CpuPeriod',
  'CpuQuota',
  'CpuRealtimePeriod',
  'CpuRealtimeRuntime',
  'CpusetCpus',
  'CpusetMems',
  'CpuShares',
  'Memory',
  'MemoryReservation',
  'MemorySwap',
  'NanoCpus',
] as const satisfies readonly (keyof Resources)[]

/** Lists that can be changed. An empty list removes the present values. */
const lists = [
  'BlkioWeightDevice',
  'BlkioDeviceReadBps',
  'BlkioDeviceWriteBps',
  'BlkioDeviceReadIOps',
  'BlkioDeviceWriteIOps',
] as const satisfies readonly (keyof Resources)[]

const throttleKeys = {
  readBps: 'BlkioDeviceReadBps',
  writeBps: 'BlkioDeviceWriteBps',
  readIops: 'BlkioDeviceReadIOps',
  writeIops: 'BlkioDeviceWriteIOps',
} as const satisfies Record<Throttle, keyof Resources>

/** The changes in a request. A process limit that is not positive means none. */
export function changedResources({ PidsLimit, ...asked }: Resources): Resources {
  const changed: Resources = {}
  for (const key of values) if (asked[key]) Object.assign(changed, { [key]: asked[key] })
  for (const key of lists) if (asked[key]) Object.assign(changed, { [key]: asked[key] })
  if (PidsLimit !== undefined && PidsLimit !== null) changed.PidsLimit = Math.max(0, PidsLimit)
  return changed
}

/**
 * A container's limits after a change. Throws `conflict` for a change that would silently alter another limit, or be
 * overruled by it.
 */
export function mergeResources<T extends Resources>(before: T, changes: Resources): T {
  const { NanoCpus = 0, CpuPeriod = 0, CpuQuota = 0, Memory = 0, MemorySwap = 0 } = changes
  const refuse = (changed: string, present: string): Error =>
    conflict(`Conflicting options: ${changed} cannot be updated as ${present} has already been set`)
  if (NanoCpus > 0 && (before.CpuPeriod ?? 0) > 0) throw refuse('Nano CPUs', 'CPU Period')
  if (NanoCpus > 0 && (before.CpuQuota ?? 0) > 0) throw refuse('Nano CPUs', 'CPU Quota')
  if (CpuPeriod > 0 && (before.NanoCpus ?? 0) > 0) throw refuse('CPU Period', 'NanoCPUs')
  if (CpuQuota > 0 && (before.NanoCpus ?? 0) > 0) throw refuse('CPU Quota', 'NanoCPUs')
  const swapBefore = before.MemorySwap ?? 0
  if (swapBefore > 0 && MemorySwap === 0 && Memory > swapBefore) {
    throw conflict(
      'Memory limit should be smaller than already set memoryswap limit, update the memoryswap at the same time',
    )
  }
  return withSwapLimit({ ...before, ...changes })
}

/** As in Docker, a memory limit without a swap limit allows the same amount of swap. */
export function withSwapLimit<T extends Resources>(resources: T): T {
  const { Memory = 0, MemorySwap = 0 } = resources
  return Memory > 0 && MemorySwap === 0 ? { ...resources, MemorySwap: Memory * 2 } : resources
}

/** The limits of a running container that a change removes. */
export function liftedLimits(before: Resources, after: Resources, deviceNumbers: DeviceNumbers): LiftedLimits {
  const isLifted = (limited: (resources: Resources) => boolean): boolean => limited(before) && !limited(after)
  const throttles = (Object.entries(throttleKeys) as [Throttle, (typeof throttleKeys)[Throttle]][]).map(
    ([throttle, key]) => {
      const kept = new Set((after[key] ?? []).map((device) => device.Path))
      const dropped = (before[key] ?? []).filter((device) => !kept.has(device.Path))
      return [throttle, dropped.flatMap((device) => numbersOf(device, deviceNumbers))] as const
    },
  )
  return {
    pids: isLifted(({ PidsLimit }) => (PidsLimit ?? 0) > 0),
    cpuQuota: isLifted(({ NanoCpus = 0, CpuQuota = 0 }) => NanoCpus > 0 || CpuQuota > 0),
    swap: isLifted(({ MemorySwap = 0 }) => MemorySwap > 0),
    throttles: Object.fromEntries(throttles),
  }
}

function numbersOf({ Path = '' }: ThrottleDevice, deviceNumbers: DeviceNumbers): string[] {
  try {
    const { major, minor } = deviceNumbers(Path)
    return [`${major}:${minor}`]
  } catch {
    // The limit of a removed device is gone with it.
    return []
  }
}
