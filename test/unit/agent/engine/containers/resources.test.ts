import { strict as assert } from 'node:assert'
import type { HostConfig, Resources } from '#model/engine-api/container.js'
import { changedResources, liftedLimits, mergeResources, withSwapLimit } from '#engine/containers/resource-changes.js'
import { discardUnsupported, validateResources } from '#engine/containers/resources.js'
import { ociResources } from '#engine/runtime/bundle/resources.js'
import { liftingWrites } from '#engine/runtime/cgroup/lift-limits.js'

const host = {
  arch: 'x64',
  kernel: '6.1.0',
  cpus: 2,
  memoryBytes: 4e9,
  seccomp: true,
  capabilities: [],
  thermalFolders: [],
}
const everything = {
  swap: true,
  memory: true,
  pids: true,
  cpu: true,
  cpuset: true,
  swappiness: true,
  oomKillDisable: true,
  kernelMemoryTcp: true,
  cpuRealtime: true,
  blockWeight: true,
  blockThrottle: true,
  cpus: '0-1',
  memoryNodes: '0',
}
const disk = (path: string): { major: number; minor: number } => {
  if (path !== '/dev/sda') throw new Error(`${path} is not a device`)
  return { major: 8, minor: 0 }
}

describe('limits of containers', () => {
  it('are refused with Docker’s messages', () => {
    const cases: [Resources, string][] = [
      [{ Memory: 6 * 1024 * 1024 - 1 }, 'Minimum memory limit allowed is 6MB'],
      [{ NanoCpus: 2.5e9 }, 'range of CPUs is from 0.01 to 2.00, as there are only 2 CPUs available'],
      [{ NanoCpus: 1e9, CpuPeriod: 1e5 }, 'Conflicting options: Nano CPUs and CPU Period cannot both be set'],
      [{ CpusetCpus: '0-2' }, 'Requested CPUs are not available - requested 0-2, available: 0-1'],
      [{ CpusetCpus: '1-42,,' }, 'Invalid value 1-42,, for cpuset cpus'],
      [{ CpusetCpus: '0-99999999' }, 'Invalid value 0-99999999 for cpuset cpus'],
      [{ CpusetMems: '1' }, 'Requested memory nodes are not available - requested 1, available: 0'],
      [{ CpusetMems: '42-3,1--' }, 'Invalid value 42-3,1-- for cpuset mems'],
      [
        { CpuRealtimePeriod: 5, CpuRealtimeRuntime: 6 },
        'cpu real-time runtime cannot be higher than cpu real-time period',
      ],
      [{ IOMaximumIOps: 5 }, 'invalid option: QoS maximum IOPs configuration is not supported on linux'],
      [{ IOMaximumBandwidth: 5 }, 'invalid option: QoS maximum bandwidth configuration is not supported on linux'],
      [{ BlkioWeight: 5 }, 'Range of blkio weight is from 10 to 1000'],
    ]
    for (const [asked, message] of cases) {
      assert.throws(() => validateResources(asked, host, everything), { kind: 'invalid', message })
    }
    assert.throws(() => validateResources({ CpuRealtimePeriod: 5 }, host, { ...everything, cpuRealtime: false }), {
      message: 'kernel does not support CPU real-time scheduler',
    })
    validateResources({ CpusetCpus: '1,0-1', CpusetMems: '0' }, host, everything)
    validateResources({ CpusetCpus: '5' }, host, { ...everything, cpus: '0,4-7' })
  })

  it('are discarded with a warning if the kernel does not support them', () => {
    const asked = (): HostConfig => ({
      Memory: 1e8,
      MemorySwappiness: 10,
      OomKillDisable: true,
      KernelMemoryTCP: 1e6,
      BlkioWeight: 300,
      BlkioWeightDevice: [{ Path: '/dev/sda', Weight: 20 }],
      BlkioDeviceReadBps: [{ Path: '/dev/sda', Rate: 20 }],
    })
    const kept = asked()
    assert.deepEqual([discardUnsupported(kept, everything), kept], [[], asked()])
    const dropped = { ...asked(), CpuPercent: 5 }
    const nothing = {
      ...(Object.fromEntries(Object.keys(everything).map((key) => [key, false])) as unknown as typeof everything),
      memory: true,
      pids: true,
      cpu: true,
      cpuset: true,
    }
    assert.deepEqual(
      discardUnsupported(dropped, nothing).map((warning) => warning.split('. ').at(-1)),
      [
        'Memory limited without swap.',
        'Memory swappiness discarded.',
        'OomKillDisable discarded.',
        'Limitation discarded.',
        'Percent discarded.',
        'Weight discarded.',
        'Weight-device discarded.',
        'Block I/O BPS read limit discarded.',
      ],
    )
    assert.deepEqual(dropped, {
      Memory: 1e8,
      MemorySwap: -1,
      MemorySwappiness: -1,
      OomKillDisable: false,
      KernelMemoryTCP: 0,
      CpuPercent: 0,
      BlkioWeight: 0,
      BlkioWeightDevice: [],
      BlkioDeviceReadBps: [],
    })
    assert.deepEqual(discardUnsupported({ MemorySwappiness: -1, OomKillDisable: false }, nothing), [])
  })

  it('are discarded without cgroups, which a daemon without root may not have', () => {
    const none = { ...everything, memory: false, pids: false, cpu: false, cpuset: false }
    const asked = { Memory: 1e8, MemoryReservation: 1e7, PidsLimit: 5, CpuShares: 2, CpuQuota: 5000, CpusetCpus: '0' }
    assert.deepEqual(
      discardUnsupported(asked, none).map((warning) => /support (.*?)(?: capabilities| or the|\.)/.exec(warning)?.[1]),
      ['memory limit', 'memory soft limit', 'PIDs limit', 'CPU shares', 'CPU CFS scheduler', 'cpuset'],
    )
    assert.deepEqual(ociResources(asked, disk), {})
    assert.throws(() => validateResources({ NanoCpus: 1e9 }, host, none), /^StatusError: NanoCPUs can not be set/)
  })

  it('are not passed to the runtime if they are negative, which means no limit', () => {
    const unlimited = { PidsLimit: -1, CpuQuota: -1, MemorySwap: -5, Memory: 1e8 }
    assert.deepEqual(ociResources(unlimited, disk), { memory: { limit: 1e8 } })
  })

  it('limits of memory allow the same amount of swap, and an update above the total must set both', () => {
    const container = withSwapLimit<Resources>({ Memory: 1e8 })
    assert.equal(container.MemorySwap, 2e8)
    assert.equal(withSwapLimit<Resources>({ Memory: 1e8, MemorySwap: -1 }).MemorySwap, -1)
    assert.throws(() => mergeResources(container, { Memory: 3e8 }), {
      kind: 'conflict',
      message:
        'Memory limit should be smaller than already set memoryswap limit, update the memoryswap at the same time',
    })
    assert.deepEqual(mergeResources(container, { Memory: 3e8, MemorySwap: 4e8 }), { Memory: 3e8, MemorySwap: 4e8 })
    assert.deepEqual(mergeResources({}, { Memory: 3e8 }), { Memory: 3e8, MemorySwap: 6e8 })
  })

  it('limits of CPUs can only be updated in the form in which they were set', () => {
    const refused: [Resources, Resources, string][] = [
      [{ NanoCpus: 5e8 }, { CpuQuota: 8e4 }, 'CPU Quota cannot be updated as NanoCPUs has already been set'],
      [{ NanoCpus: 5e8 }, { CpuPeriod: 1e5 }, 'CPU Period cannot be updated as NanoCPUs has already been set'],
      [{ CpuQuota: 8e4 }, { NanoCpus: 5e8 }, 'Nano CPUs cannot be updated as CPU Quota has already been set'],
      [{ CpuPeriod: 1e5 }, { NanoCpus: 5e8 }, 'Nano CPUs cannot be updated as CPU Period has already been set'],
    ]
    for (const [before, changes, reason] of refused) {
      const message = `Conflicting options: ${reason}`
      assert.throws(() => mergeResources(before, changes), { kind: 'conflict', message })
    }
    assert.equal(mergeResources({ NanoCpus: 5e8 }, { NanoCpus: 8e8 }).NanoCpus, 8e8)
  })

  it('are removed through the cgroup files, because runtimes can only replace them', () => {
    const throttle = [{ Path: '/dev/sda', Rate: 1000 }]
    const before = { PidsLimit: 32, CpuQuota: 1e4, Memory: 1e8, MemorySwap: 2e8, BlkioDeviceReadBps: throttle }
    const changes = changedResources({
      PidsLimit: -2,
      CpuQuota: -1,
      MemorySwap: -1,
      Memory: 0,
      CpusetCpus: '',
      BlkioDeviceReadBps: [],
    })
    assert.deepEqual(changes, { CpuQuota: -1, MemorySwap: -1, PidsLimit: 0, BlkioDeviceReadBps: [] })
    const lifted = liftedLimits(before, mergeResources(before, changes), disk)
    const written = (version: 1 | 2): string[] =>
      liftingWrites(version, lifted).map(({ file, value }) => `${file}: ${value}`)
    assert.deepEqual(written(1), [
      'pids.max: max',
      'cpu.cfs_quota_us: -1',
      'memory.memsw.limit_in_bytes: -1',
      'blkio.throttle.read_bps_device: 8:0 0',
    ])
    assert.deepEqual(written(2), ['pids.max: max', 'cpu.max: max', 'memory.swap.max: max', 'io.max: 8:0 rbps=max'])
    const gone = { BlkioDeviceWriteIOps: [{ Path: '/dev/gone', Rate: 5 }] }
    assert.deepEqual(liftingWrites(2, liftedLimits(gone, {}, disk)), [])
    assert.deepEqual(liftingWrites(2, liftedLimits(before, before, disk)), [])
  })
})
