import { strict as assert } from 'node:assert'
import { unavailable } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { TaskState } from '#model/task-state.js'
import type { TaskUsage } from '#model/monitoring/usage.js'
import { createHostMeter } from '#agent/usage/host-meter.js'
import { UsageReporter, type MeasurableTask } from '#agent/usage/usage-reporter.js'
import type { UsageCounters } from '#engine/containers/view/usage-counters.js'
import { readUsage } from '#engine/runtime/cgroup/usage.js'
import type { UsageReport } from '#wire/services/usage-service.js'
import { ManualClock } from '../../../support/clocks/manual-clock.js'
import { task } from '../../../support/cluster/objects.js'

const host = {
  cpuShare: 0.5,
  load: 20,
  memoryBytes: 1e9,
  memoryTotalBytes: 8e9,
  diskFreeBytes: 3e9,
  diskTotalBytes: 9e9,
}

describe('the usage reports of a node', () => {
  function start() {
    const clock = new ManualClock()
    const container = { containerId: 'c', pid: 1, exitCode: 0 }
    const status = { ...task('t').status, state: TaskState.running, container }
    const state = {
      tasks: [task('t', { serviceId: 's' as never, nodeId: 'n' as never, status })] as MeasurableTask[],
      counters: undefined as UsageCounters | undefined,
      periodMs: 2_000,
      isConnected: true,
      hasDisk: true,
    }
    const reports: UsageReport[] = []
    const reporter = new UsageReporter({
      tasks: () => state.tasks,
      readCounters: (_id, before) =>
        before && before.cpuSeconds === state.counters?.cpuSeconds ? before : state.counters,
      measureHost: () => (state.hasDisk ? Promise.resolve(host) : Promise.reject(new Error('EIO'))),
      send: async (report) => {
        if (!state.isConnected) throw unavailable('no session')
        reports.push(report)
        return { periodMs: state.periodMs }
      },
      clock,
      log: nullLogger,
    })
    reporter.start()
    /** Lets one period pass, and returns the figures of the task. */
    const sample = async (counters: Partial<UsageCounters>, afterMs = 2_000): Promise<TaskUsage | undefined> => {
      state.counters = { startedMs: 1, cpuSeconds: 0, memoryBytes: 7, ...counters }
      await clock.advance(afterMs)
      return reports.at(-1)?.tasks[0]
    }
    return { clock, state, reports, reporter, sample }
  }

  it('have rates from the second sample on, also if the time of day is set', async () => {
    const { clock, sample } = start()
    assert.equal(await sample({ cpuSeconds: 10, receivedBytes: 100, sentBytes: 0 }), undefined)
    clock.setWall(-3_600_000)
    assert.deepEqual(await sample({ cpuSeconds: 13, receivedBytes: 300, sentBytes: 0 }), {
      taskId: 't',
      cpus: 1.5,
      memoryBytes: 7,
      receivedBytesPerSecond: 100,
      sentBytesPerSecond: 0,
    })
  })

  it('read only the CPU time of a task at rest, until it runs or its turn for a full sample comes', async () => {
    const { sample } = start()
    const quiet = { receivedBytes: 0, memoryBytes: 7 }
    for (let period = 0; period < 2; period++) await sample(quiet)
    const seen = []
    for (let period = 0; period < 8; period++) seen.push((await sample({ ...quiet, memoryBytes: 5 }))?.memoryBytes)
    assert.deepEqual(seen, [7, 7, 7, 7, 7, 7, 7, 5])
    assert.equal((await sample({ ...quiet, cpuSeconds: 1, memoryBytes: 9 }))?.memoryBytes, 9)
  })

  it('follow the traffic of a task for which only the kernel works', async () => {
    const { sample } = start()
    await sample({ receivedBytes: 0 })
    for (const receivedBytes of [200, 400, 600])
      assert.equal((await sample({ receivedBytes }))?.receivedBytesPerSecond, 100)
  })

  it('compare no counters of two runs of a container', async () => {
    const { sample } = start()
    await sample({ cpuSeconds: 1 })
    assert.equal(await sample({ cpuSeconds: 2, startedMs: 2 }), undefined)
    assert.equal((await sample({ cpuSeconds: 3, startedMs: 2 }))?.cpus, 0.5)
  })

  it('leave out a counter that fell or does not exist', async () => {
    const { sample } = start()
    await sample({ receivedBytes: 500 })
    const usage = await sample({ receivedBytes: 100 })
    assert.deepEqual([usage?.cpus, usage?.receivedBytesPerSecond, usage?.sentBytesPerSecond], [0, undefined, undefined])
  })

  it('go on after a failure, with the period that the manager asks for', async () => {
    const { state, reports, sample } = start()
    state.isConnected = false
    await sample({})
    Object.assign(state, { isConnected: true, periodMs: 5_000 })
    await sample({})
    await sample({}, 4_999)
    assert.equal(reports.length, 1)
    assert.equal((await sample({ cpuSeconds: 5 }, 1))?.cpus, 1)
  })

  it('have the tasks even if the host cannot be measured', async () => {
    const { state, sample } = start()
    state.hasDisk = false
    await sample({})
    assert.equal((await sample({}))?.memoryBytes, 7)
  })

  it('are rare and have only the host without tasks, until the next task comes', async () => {
    const { clock, state, reports, reporter, sample } = start()
    const { tasks } = state
    state.tasks = []
    for (let period = 0; period < 7; period++) await sample({})
    assert.deepEqual(reports, [{ tasks: [], host, isIdle: true }])
    state.tasks = tasks
    await sample({})
    assert.deepEqual(reports[1], { tasks: [], host, isIdle: false })
    reporter[Symbol.dispose]()
    assert.equal(clock.pendingTimers, 0)
  })
})

describe('the usage of a host', () => {
  it('has the busy share of the CPUs since the previous sample, the memory and the disk', async () => {
    let ticks = { user: 900, system: 100, idle: 50, ioWait: 0 }
    const measure = createHostMeter(import.meta.dirname, () => ticks)
    ticks = { user: 920, system: 105, idle: 125, ioWait: 0 }
    const usage = await measure()
    assert.equal(usage.cpuShare, 0.25)
    assert.ok(usage.memoryBytes > 0 && usage.memoryBytes < usage.memoryTotalBytes)
    assert.ok(usage.diskFreeBytes > 0 && usage.diskFreeBytes < usage.diskTotalBytes)
    assert.equal((await measure()).cpuShare, 0)
  })
})

describe('the usage of a cgroup', () => {
  const read = (version: 1 | 2, files: Record<string, string>) =>
    readUsage(
      version,
      (controller) => controller,
      (folder, file) => files[`${folder}/${file}`] ?? '',
    )

  it('leaves out the inactive file cache with both versions', () => {
    const first = {
      'cpuacct/cpuacct.usage': '2500000000\n',
      'memory/memory.usage_in_bytes': '1000\n',
      'memory/memory.stat': 'inactive_file 1\ntotal_inactive_file 300\n',
    }
    const second = {
      'cpu/cpu.stat': 'usage_usec 2500000\nuser_usec 1\n',
      'memory/memory.current': '1000\n',
      'memory/memory.stat': 'active_file 1\ninactive_file 300\n',
    }
    for (const usage of [read(1, first), read(2, second)])
      assert.deepEqual(usage, { cpuSeconds: 2.5, memoryBytes: 700 })
  })

  it('is missing, not 0, without the group or its memory controller', () => {
    assert.equal(read(2, {}), undefined)
    assert.deepEqual(read(2, { 'cpu/cpu.stat': 'usage_usec 0\n' }), { cpuSeconds: 0, memoryBytes: undefined })
  })
})
