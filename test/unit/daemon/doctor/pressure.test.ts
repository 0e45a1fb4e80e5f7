import { strict as assert } from 'node:assert'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pressureFindings } from '#daemon/doctor/pressure-findings.js'
import type { Container } from '#engine/containers/container.js'
import { PressureWatch } from '#engine/containers/pressure.js'
import { reclaimableArcBytes } from '#engine/kernel/available-memory.js'
import type { Cgroups } from '#engine/runtime/cgroup/cgroup.js'
import { reservePids, type GroupLoad } from '#engine/runtime/cgroup/load.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

describe('the pressure of containers on their host', () => {
  const idle = { cpuSeconds: 0, cpusMax: Infinity, memoryBytes: 0, memoryBytesMax: Infinity, pids: 1, pidsMax: 1000 }
  const record = { config: { Labels: { 'com.docker.swarm.service.name': 'build' } } }
  const find = (): Container => ({ name: 'build.1.x7k2', record }) as unknown as Container
  let clock: ManualClock
  let watch: PressureWatch
  let load: GroupLoad
  let availableBytes: number

  beforeEach(() => {
    clock = new ManualClock()
    load = idle
    availableBytes = 4e9
    watch = new PressureWatch({
      readAll: () => load,
      readEach: () =>
        new Map([
          ['idle', idle],
          ['hog', load],
        ]),
      host: { cpus: 4, memoryBytes: 8e9 },
      availableMemoryBytes: () => availableBytes,
      clock,
    })
  })

  async function run(seconds: number, cpus = 0): Promise<string[]> {
    for (let left = seconds; left > 0; left -= 10) {
      load = { ...load, cpuSeconds: load.cpuSeconds + 10 * cpus }
      await clock.advance(10_000)
      watch.measure()
    }
    return pressureFindings(watch.measure(), find, 60_000).map(({ Level, Message }) => `${Level}: ${Message}`)
  }

  it('is nothing at a peak of the CPUs, then a warning, and a problem after five minutes', async () => {
    const message = 'Containers use nearly all CPU time of this host. Task build.1 uses the most, 95%.'
    assert.deepEqual([await run(600, 3.4), await run(50, 4)], [[], []])
    assert.deepEqual(await run(60, 3.8), [`warning: ${message}`])
    await run(20, 3.2)
    assert.deepEqual(await run(200, 3.8), [`problem: ${message}`])
    assert.deepEqual(await run(10, 2), [])
  })

  it('gives health checks more time only while it is measured', async () => {
    await run(20, 4)
    assert.equal(watch.has('cpu'), true)
    await clock.advance(600_000)
    assert.equal(watch.has('cpu'), false)
  })

  it("takes ZFS's cache above its minimum for available memory", () => {
    const arcstats = (size: number): string =>
      `name      type data\nc_min     4    200\nhdr_size  4    7\nsize      4    ${size}\n`
    assert.deepEqual([arcstats(900), arcstats(100), ''].map(reclaimableArcBytes), [700, 0, 0])
  })

  it('leaves a tenth of the process ids to the host, and keeps a limit that is set', () => {
    const folder = mkdtempSync(join(tmpdir(), 'skep-pids-'))
    const limitAfter = (before: string): number => {
      writeFileSync(join(folder, 'pids.max'), before)
      reservePids({ support: { pids: true }, folderOf: () => folder } as unknown as Cgroups, '/skep')
      return Number(readFileSync(join(folder, 'pids.max'), 'utf8'))
    }
    try {
      const ofHost = ['pid_max', 'threads-max'].map((name) => Number(readFileSync(`/proc/sys/kernel/${name}`, 'utf8')))
      assert.equal((limitAfter('max\n') / Math.min(...ofHost)).toFixed(2), '0.90')
      assert.equal(limitAfter('500\n'), 500)
    } finally {
      rmSync(folder, { recursive: true })
    }
  })

  it('is a problem if containers have taken the memory, but not if other programs have', async () => {
    availableBytes = 1e8
    load = { ...idle, memoryBytes: 1e9 }
    assert.deepEqual(await run(10), [])
    load = { ...idle, memoryBytes: 7e9 }
    assert.match(String(await run(10)), /^problem: .* memory .* Task build\.1 uses the most, 7GB of 8GB\.$/)
  })
})
