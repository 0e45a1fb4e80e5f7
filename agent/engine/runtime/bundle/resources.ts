import type { Resources } from '#model/engine-api/container.js'
import type { OciResources, OciThrottle } from './spec.js'

/** Period of CPU limits given as a number of CPUs, in microseconds. */
const cpuPeriodUs = 100_000

/** `stat` of a block device, for weights and throttles. Throws for anything else. */
export type DeviceNumbers = (path: string) => { major: number; minor: number }

/**
 * The limits in the runtime's format, which it converts for both cgroup versions. The values were checked
 * before. -1 in the API means no limit and is omitted: a new cgroup has none, and crun would write the number to
 * files that do not accept it. Devices are handled elsewhere.
 */
export function ociResources(resources: Resources, deviceNumbers: DeviceNumbers): OciResources {
  const memory: NonNullable<OciResources['memory']> = {}
  if (resources.Memory) memory.limit = resources.Memory
  if (resources.MemoryReservation) memory.reservation = resources.MemoryReservation
  const swap = resources.MemorySwap ?? 0
  if (swap > 0) memory.swap = swap
  if (resources.MemorySwappiness !== undefined && resources.MemorySwappiness >= 0)
    memory.swappiness = resources.MemorySwappiness
  if (resources.OomKillDisable) memory.disableOOMKiller = true
  if (resources.KernelMemoryTCP) memory.kernelTCP = resources.KernelMemoryTCP

  const cpu: NonNullable<OciResources['cpu']> = {}
  if (resources.CpuShares) cpu.shares = resources.CpuShares
  if (resources.NanoCpus) {
    cpu.period = cpuPeriodUs
    cpu.quota = Math.round((resources.NanoCpus * cpuPeriodUs) / 1e9)
  }
  if (resources.CpuPeriod) cpu.period = resources.CpuPeriod
  if ((resources.CpuQuota ?? 0) > 0) cpu.quota = resources.CpuQuota
  if (resources.CpusetCpus) cpu.cpus = resources.CpusetCpus
  if (resources.CpusetMems) cpu.mems = resources.CpusetMems
  if (resources.CpuRealtimeRuntime) cpu.realtimeRuntime = resources.CpuRealtimeRuntime
  if (resources.CpuRealtimePeriod) cpu.realtimePeriod = resources.CpuRealtimePeriod

  const blockIO: NonNullable<OciResources['blockIO']> = {}
  if (resources.BlkioWeight) blockIO.weight = resources.BlkioWeight
  if (resources.BlkioWeightDevice?.length) {
    blockIO.weightDevice = resources.BlkioWeightDevice.map(({ Path = '', Weight = 0 }) => ({
      ...deviceNumbers(Path),
      weight: Weight,
    }))
  }
  const throttles = (devices: { Path?: string; Rate?: number }[] | undefined): OciThrottle[] | undefined =>
    devices?.length ? devices.map(({ Path = '', Rate = 0 }) => ({ ...deviceNumbers(Path), rate: Rate })) : undefined
  const throttled = {
    throttleReadBpsDevice: throttles(resources.BlkioDeviceReadBps),
    throttleWriteBpsDevice: throttles(resources.BlkioDeviceWriteBps),
    throttleReadIOPSDevice: throttles(resources.BlkioDeviceReadIOps),
    throttleWriteIOPSDevice: throttles(resources.BlkioDeviceWriteIOps),
  }
  for (const [key, value] of Object.entries(throttled)) if (value) Object.assign(blockIO, { [key]: value })

  return {
    ...(notEmpty(memory) && { memory }),
    ...(notEmpty(cpu) && { cpu }),
    ...((resources.PidsLimit ?? 0) > 0 && { pids: { limit: resources.PidsLimit as number } }),
    ...(notEmpty(blockIO) && { blockIO }),
  }
}

function notEmpty(object: object): boolean {
  return Object.keys(object).length > 0
}
