import { invalid } from '#base/errors.js'
import type { Resources } from '#model/engine-api/container.js'
import type { CgroupSupport } from '../runtime/cgroup/support.js'
import type { HostFacts } from './context.js'

const memoryMinBytes = 6 * 1024 * 1024
/** More CPUs than any Linux kernel supports. */
const cpusetMemberMax = 8192

/**
 * Removes from `resources` what this host cannot limit, if a container can run without the limit. Returns Docker's
 * warning for each.
 */
export function discardUnsupported(resources: Resources, support: CgroupSupport): string[] {
  const warnings: string[] = []
  const discard = <K extends keyof Resources>(key: K, replacement: Resources[K], warning: string): void => {
    resources[key] = replacement
    warnings.push(warning)
  }
  const lacks = (what: string): string => `Your kernel does not support ${what} or the cgroup is not mounted.`
  if (resources.Memory && !support.memory) {
    discard('Memory', 0, `${lacks('memory limit capabilities')} Limitation discarded.`)
    resources.MemorySwap = -1
  }
  if (resources.MemoryReservation && !support.memory)
    discard('MemoryReservation', 0, `${lacks('memory soft limit capabilities')} Limitation discarded.`)
  if ((resources.PidsLimit ?? 0) > 0 && !support.pids)
    discard('PidsLimit', 0, `${lacks('PIDs limit capabilities')} PIDs limit discarded.`)
  if (resources.CpuShares && !support.cpu) discard('CpuShares', 0, `${lacks('CPU shares')} Shares discarded.`)
  if ((resources.CpuPeriod || resources.CpuQuota) && !support.cpu) {
    discard('CpuPeriod', 0, 'Your kernel does not support CPU CFS scheduler. CPU period/quota discarded.')
    resources.CpuQuota = 0
  }
  if ((resources.CpusetCpus || resources.CpusetMems) && !support.cpuset) {
    discard('CpusetCpus', '', `${lacks('cpuset')} Cpuset discarded.`)
    resources.CpusetMems = ''
  }
  if (resources.Memory && resources.MemorySwap !== -1 && !support.swap) {
    discard('MemorySwap', -1, `${lacks('swap limit capabilities')} Memory limited without swap.`)
  }
  if ((resources.MemorySwappiness ?? -1) !== -1 && !support.swappiness) {
    discard('MemorySwappiness', -1, `${lacks('memory swappiness capabilities')} Memory swappiness discarded.`)
  }
  if (resources.OomKillDisable && !support.oomKillDisable) {
    discard('OomKillDisable', false, 'Your kernel does not support OomKillDisable. OomKillDisable discarded.')
  }
  if (resources.KernelMemoryTCP && !support.kernelMemoryTcp) {
    discard('KernelMemoryTCP', 0, `${lacks('kernel memory TCP limit capabilities')} Limitation discarded.`)
  }
  if (resources.CpuPercent) discard('CpuPercent', 0, 'linux does not support CPU percent. Percent discarded.')
  if (resources.CpuCount) discard('CpuCount', 0, 'linux does not support CPU count. Count discarded.')
  if (!support.blockWeight) {
    if (resources.BlkioWeight) discard('BlkioWeight', 0, `${lacks('Block I/O weight')} Weight discarded.`)
    if (resources.BlkioWeightDevice?.length) {
      discard('BlkioWeightDevice', [], `${lacks('Block I/O weight_device')} Weight-device discarded.`)
    }
  }
  if (!support.blockThrottle) {
    for (const [key, unit, direction] of throttles) {
      if (!resources[key]?.length) continue
      const limit = unit === 'BPS' ? `BPS Block I/O ${direction}` : `IOPS Block ${direction}`
      discard(key, [], `${lacks(`${limit} limit`)} Block I/O ${unit} ${direction} limit discarded.`)
    }
  }
  return warnings
}

const throttles = [
  ['BlkioDeviceReadBps', 'BPS', 'read'],
  ['BlkioDeviceWriteBps', 'BPS', 'write'],
  ['BlkioDeviceReadIOps', 'IOPS', 'read'],
  ['BlkioDeviceWriteIOps', 'IOPS', 'write'],
] as const

/** Refuses invalid numbers with Docker's texts. Throws `invalid`. */
export function validateResources(resources: Resources, host: HostFacts, support: CgroupSupport): void {
  validateMemory(resources)
  validateCpu(resources, host, support)
  const cpus = support.cpus || `0-${host.cpus - 1}`
  validateCpuset(resources.CpusetCpus ?? '', cpus, 'cpus', 'CPUs')
  validateCpuset(resources.CpusetMems ?? '', support.memoryNodes || '0', 'mems', 'memory nodes')
  if (resources.IOMaximumBandwidth) {
    throw invalid('invalid option: QoS maximum bandwidth configuration is not supported on linux')
  }
  if (resources.IOMaximumIOps) {
    throw invalid('invalid option: QoS maximum IOPs configuration is not supported on linux')
  }
  const weights = [resources.BlkioWeight, ...(resources.BlkioWeightDevice ?? []).map((device) => device.Weight)]
  if (weights.some((weight = 0) => weight !== 0 && (weight < 10 || weight > 1000))) {
    throw invalid('Range of blkio weight is from 10 to 1000')
  }
}

function validateMemory(resources: Resources): void {
  const { Memory = 0, MemorySwap = 0, MemoryReservation = 0, MemorySwappiness = -1 } = resources
  if (Memory < 0 || (Memory > 0 && Memory < memoryMinBytes)) throw invalid('Minimum memory limit allowed is 6MB')
  if (Memory > 0 && MemorySwap > 0 && MemorySwap < Memory) {
    throw invalid('Minimum memoryswap limit should be larger than memory limit, see usage')
  }
  if (Memory === 0 && MemorySwap > 0) {
    throw invalid('You should always set the Memory limit when using Memoryswap limit, see usage')
  }
  if (MemoryReservation < 0 || (MemoryReservation > 0 && MemoryReservation < memoryMinBytes)) {
    throw invalid('Minimum memory reservation allowed is 6MB')
  }
  if (Memory > 0 && MemoryReservation > Memory) {
    throw invalid('Minimum memory limit can not be less than memory reservation limit, see usage')
  }
  if (MemorySwappiness < -1 || MemorySwappiness > 100) {
    throw invalid(`Invalid value: ${MemorySwappiness}, valid memory swappiness range is 0-100`)
  }
}

function validateCpu(resources: Resources, host: HostFacts, support: CgroupSupport): void {
  const { NanoCpus = 0, CpuQuota = 0, CpuPeriod = 0, CpuShares = 0 } = resources
  if (NanoCpus !== 0 && !support.cpu)
    throw invalid(
      'NanoCPUs can not be set, as your kernel does not support CPU CFS scheduler or the cgroup is not mounted',
    )
  if (NanoCpus !== 0) {
    if (CpuPeriod > 0) throw invalid('Conflicting options: Nano CPUs and CPU Period cannot both be set')
    if (CpuQuota > 0) throw invalid('Conflicting options: Nano CPUs and CPU Quota cannot both be set')
    if (NanoCpus < 0.01e9 || NanoCpus > host.cpus * 1e9) {
      throw invalid(`range of CPUs is from 0.01 to ${host.cpus}.00, as there are only ${host.cpus} CPUs available`)
    }
  }
  if (CpuPeriod !== 0 && (CpuPeriod < 1000 || CpuPeriod > 1_000_000)) {
    throw invalid('CPU cfs period can not be less than 1ms (i.e. 1000) or larger than 1s (i.e. 1000000)')
  }
  if (CpuQuota > 0 && CpuQuota < 1000) throw invalid('CPU cfs quota can not be less than 1ms (i.e. 1000)')
  if (CpuShares < 0) throw invalid(`invalid CPU shares (${CpuShares}): value must be a positive integer`)
  const { CpuRealtimePeriod = 0, CpuRealtimeRuntime = 0 } = resources
  if (CpuRealtimePeriod === 0 && CpuRealtimeRuntime === 0) return
  if (!support.cpuRealtime) throw invalid('kernel does not support CPU real-time scheduler')
  if (CpuRealtimePeriod < 0 || CpuRealtimeRuntime < 0) {
    throw invalid('invalid CPU real-time period or runtime: value must be a positive integer')
  }
  if (CpuRealtimePeriod > 0 && CpuRealtimeRuntime > CpuRealtimePeriod) {
    throw invalid('cpu real-time runtime cannot be higher than cpu real-time period')
  }
}

/** Both `available` and `asked` are lists such as `0-3,6`. */
function validateCpuset(asked: string, available: string, file: string, what: string): void {
  if (asked === '') return
  const wanted = cpusetRanges(asked)
  if (!wanted) throw invalid(`Invalid value ${asked.slice(0, 100)} for cpuset ${file}`)
  const present = cpusetRanges(available) ?? []
  const isPresent = (member: number): boolean => present.some(([first, last]) => member >= first && member <= last)
  for (const [first, last] of wanted) {
    for (let member = first; member <= last; member++) {
      if (isPresent(member)) continue
      throw invalid(`Requested ${what} are not available - requested ${asked.slice(0, 100)}, available: ${available}`)
    }
  }
}

/** `0-3,6` as pairs of first and last. Undefined for an invalid list. */
function cpusetRanges(text: string): [first: number, last: number][] | undefined {
  const ranges = text.split(',').map((part): [number, number] => {
    const [, first = NaN, last = first] = /^\s*(\d{1,5})(?:-(\d{1,5}))?\s*$/.exec(part) ?? []
    return [Number(first), Number(last)]
  })
  return ranges.every(([first, last]) => first <= last && last <= cpusetMemberMax) ? ranges : undefined
}
