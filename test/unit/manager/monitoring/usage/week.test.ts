import { strict as assert } from 'node:assert'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { unavailable } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { beforeCommit } from '#manager/before-commit.js'
import { ClusterUsage } from '#manager/monitoring/usage/cluster-usage.js'
import { Hour, hourMs, hourOf, subjectsMax } from '#manager/monitoring/usage/week/hour.js'
import { createPeriod } from '#manager/monitoring/usage/week/period.js'
import { countRestart } from '#manager/orchestrator/rules/restart-count.js'
import { weekMs, type WeekItemJson, type WeekQuery } from '#model/monitoring/usage-week.js'
import { stackLabel } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import type { CallContext } from '#wire/service-table.js'
import { usageService } from '#wire/services/usage-service.js'
import { servedMethods, type Transport } from '#wire/transport.js'
import { ManualClock } from '../../../../support/clocks/manual-clock.js'
import { createTestStore } from '../../../../support/cluster/memory-cluster.js'
import { containerSpec, node, service, serviceSpec, task, taskSpec } from '../../../../support/cluster/objects.js'
import { storeWeek } from '../../../../support/cluster/stored-week.js'
import { eventually } from '../../../../support/eventually.js'

const minuteMs = 60_000
const startMs = Date.parse('2026-03-02T02:00:00Z')

/** The managers m1 and m2, each with a directory. The service `web` of the stack `shop` has a task on w1 and on w2. */
async function startSwarm() {
  const root = mkdtempSync(join(tmpdir(), 'skep-week-'))
  const { store, clock } = createTestStore({ clock: new ManualClock(startMs), beforeCommit })
  await store.update((tx) => {
    for (const id of ['m1', 'm2'])
      tx.create(
        'node',
        node(id, { managerStatus: { raftId: 1, address: id, leader: false, reachability: 'reachable' } }),
      )
    tx.create('service', service('web', { spec: serviceSpec('web', { labels: { [stackLabel]: 'shop' } }) }))
    for (const slot of [1, 2]) {
      const status = { ...task('t').status, state: TaskState.running }
      tx.create('node', node(`w${slot}`))
      tx.create('task', task(`t${slot}`, { serviceId: 'web' as never, slot, nodeId: `w${slot}` as never, status }))
    }
  })
  const managers = new Map<string, ClusterUsage>()
  const connect = (address: string): Transport => ({
    async *call(path, requests) {
      const manager = managers.get(address)
      if (!manager) throw unavailable(`${address} is away`)
      const served = servedMethods(usageService, manager.handlers).find((method) => method.path === path)
      const bytes = async function* (): AsyncGenerator<Uint8Array> {
        for await (const message of requests) yield Buffer.concat([message].flat())
      }
      yield* must(served, 'the method exists').handle(bytes(), {} as CallContext)
    },
  })
  const manager = (id: string): ClusterUsage => must(managers.get(id), 'the manager runs')
  const swarm = {
    store,
    clock,
    manager,
    directoryOf: (id: string): string => join(root, id),
    start(nodeId: string): void {
      const usageDirectory = join(root, nodeId)
      const deps = { store, clock, log: nullLogger, nodeId, connections: { to: connect }, usageDirectory }
      managers.set(nodeId, new ClusterUsage(deps))
    },
    async stop(id: string): Promise<void> {
      const stopping = manager(id)
      managers.delete(id)
      await stopping[Symbol.asyncDispose]()
    },
    /** Each task uses this memory and half a CPU. */
    async run(durationMs: number, memoryBytes: number, { to = 'm1', slots = [1, 2] } = {}): Promise<void> {
      for (let passedMs = 0; passedMs < durationMs; passedMs += 5_000) {
        for (const slot of slots)
          manager(to).report(`w${slot}`, { tasks: [{ taskId: `t${slot}`, cpus: 0.5, memoryBytes }] })
        await clock.advance(5_000)
      }
    },
    read: (query: Partial<WeekQuery> = {}, from = 'm1') =>
      manager(from).describeWeek({ scope: 'services', names: [], history: false, ...query }),
    readWeb: async (query: Partial<WeekQuery> = {}, from = 'm1'): Promise<WeekItemJson> =>
      must((await swarm.read({ names: ['web'], ...query }, from)).Items[0], 'web has figures'),
    async [Symbol.asyncDispose](): Promise<void> {
      for (const id of managers.keys()) await swarm.stop(id)
      rmSync(root, { recursive: true })
    },
  }
  swarm.start('m1')
  return swarm
}

const assertNear = (actual: number | null, expected: number): void =>
  assert.ok(Math.abs((actual ?? 0) - expected) <= expected * 0.03, `${actual} is not about ${expected}`)

describe('the usage of the last week', function () {
  // Some tests write a week of files.
  this.timeout(120_000)

  it('has the peak of a short burst and its time, after the service is gone, without a write to the store', async () => {
    await using swarm = await startSwarm()
    const { index } = swarm.store.view()
    await swarm.run(6 * minuteMs, 1_000)
    await swarm.run(10_000, 90_000)
    await swarm.run(6 * minuteMs, 1_000)
    assert.equal(swarm.store.view().index, index)
    await swarm.store.update((tx) => tx.remove('service', 'web'))
    const web = await swarm.readWeb()
    assert.deepEqual([web.Stack, web.PeakMemoryBytes, web.PeakCPUs], ['shop', 180_000, 1])
    assert.equal(Date.parse(web.PeakMemoryAt ?? ''), startMs + 5 * minuteMs)
    assertNear(web.MemoryBytes, (720 * 2_000 + 10 * 180_000) / 730)
    assert.equal((await swarm.readWeb({ untilMs: startMs + 5 * minuteMs })).PeakMemoryBytes, 2_000)
    assert.equal((await swarm.read({ scope: 'nodes', names: ['w2'] })).Items[0]?.PeakMemoryBytes, 90_000)
  })

  it('has the last figures of a task that ends between two readings, and counts its kill for memory', async () => {
    await using swarm = await startSwarm()
    swarm.manager('m1').report('w1', { tasks: [{ taskId: 't1', cpus: 2, memoryBytes: 70_000 }] })
    const end = { state: TaskState.failed, err: 'killed', failure: { kind: 'out-of-memory', exitCode: 137 } } as const
    for (const message of ['first', 'again'])
      await swarm.store.update((tx) => {
        const ended = must(tx.get('task', 't1'), 'the task exists')
        tx.update('task', { ...ended, status: { ...ended.status, ...end, message } })
      })
    await swarm.run(minuteMs, 1_000, { slots: [2] })
    for (const item of [await swarm.readWeb(), (await swarm.read({ scope: 'nodes', names: ['w1'] })).Items[0]])
      assert.deepEqual([item?.PeakMemoryBytes, item?.PeakCPUs, item?.OutOfMemoryKills], [70_000, 2, 1])
  })

  it('outlives a restart, and has a gap for the time without a manager', async () => {
    await using swarm = await startSwarm()
    await swarm.run(2 * minuteMs, 1_000)
    await swarm.stop('m1')
    await swarm.clock.advance(9 * minuteMs)
    swarm.start('m1')
    await swarm.run(2 * minuteMs, 3_000)
    const { History = [], MeasuredSeconds } = await swarm.readWeb({ sinceMs: startMs, history: true })
    assert.deepEqual(
      History.map((point) => point && point.MemoryBytes),
      [2_000, null, 6_000],
    )
    assertNear(MeasuredSeconds, 240)
  })

  it('counts half of the time in which half of the tasks were measured', async () => {
    await using swarm = await startSwarm()
    await swarm.run(4 * minuteMs, 1_000, { slots: [1] })
    assertNear((await swarm.readWeb()).MeasuredSeconds, 120)
    assert.deepEqual((await swarm.read({ scope: 'nodes', names: ['w2'] })).Items, [])
  })

  it('counts requests and restarts once for the service and the node, also with two managers', async () => {
    await using swarm = await startSwarm()
    swarm.start('m2')
    const counts = [{ route: '', serviceId: 'web', taskId: 't1', byStatusClass: [0, 7, 0, 0, 2], latencyMs: 1 }]
    const proxy = { batchId: 'a', counts: counts.map((one) => ({ ...one, passedOn: 0, abandoned: 0 })), loads: [] }
    for (let repeat = 0; repeat < 2; repeat++) swarm.manager('m1').report('w1', { tasks: [], proxy })
    await swarm.store.update((tx) => {
      const ended = must(tx.get('task', 't2'), 'the task exists')
      for (let count = 0; count < 3; count++)
        countRestart(tx, { ...ended, status: { ...ended.status, state: TaskState.failed } })
    })
    await swarm.run(minuteMs, 1_000)
    await swarm.clock.advance(hourMs + minuteMs)
    for (const id of ['m1', 'm2']) {
      const { Requests, FailedRequests, Restarts } = await swarm.readWeb({}, id)
      assert.deepEqual([Requests, FailedRequests, Restarts], [9, 2, 3])
    }
    const { Items } = await swarm.read({ scope: 'nodes', names: ['w1', 'w2'] })
    assert.deepEqual(
      Items.map(({ ID, Requests, Restarts }) => [ID, Requests, Restarts]),
      [
        ['w1', 9, 0],
        ['w2', 0, 3],
      ],
    )
  })

  it('marks the creation and a new image as deployments, but not scaling', async () => {
    await using swarm = await startSwarm()
    const changes = [
      { mode: { kind: 'replicated', replicas: 5 } } as const,
      { task: taskSpec({ container: containerSpec({ image: 'web:2' }) }) },
    ]
    for (const change of changes) {
      await swarm.run(minuteMs, 1_000)
      await swarm.store.update((tx) => {
        const web = must(tx.get('service', 'web'), 'the service exists')
        tx.update('service', { ...web, spec: { ...web.spec, ...change } })
      })
    }
    const { Deployments } = await swarm.readWeb()
    assert.deepEqual(
      Deployments.map((time) => Date.parse(time) - startMs),
      [0, 2 * minuteMs],
    )
  })

  it('reaches a new manager, which has it after the first one is gone', async () => {
    await using swarm = await startSwarm()
    await storeWeek(swarm.directoryOf('m1'), [{ scope: 'services', id: 'old', name: 'web', stack: 'shop' }], startMs)
    await swarm.run(5 * minuteMs, 1_000)
    const expected = await swarm.readWeb({ untilMs: startMs + 5 * minuteMs })
    swarm.start('m2')
    await swarm.clock.advance(minuteMs)
    const untilMs = startMs + 5 * minuteMs
    await eventually(
      'm2 has the last step',
      async () => (await swarm.read({ sinceMs: startMs, untilMs }, 'm2')).Items[0],
    )
    await swarm.stop('m1')
    assertNear((await swarm.readWeb({ untilMs }, 'm2')).MeasuredSeconds, expected.MeasuredSeconds)
    assertNear(expected.MeasuredSeconds, weekMs / 1_000)
  })

  it('gives a manager the minutes before its start once their step has ended', async () => {
    await using swarm = await startSwarm()
    await swarm.run(minuteMs, 90_000)
    await swarm.run(minuteMs, 1_000)
    swarm.start('m2')
    await swarm.run(2 * minuteMs, 1_000)
    await eventually('m2 has the peak', async () => {
      if (swarm.clock.nowMs() < startMs + 50 * minuteMs) await swarm.clock.advance(minuteMs)
      return (await swarm.readWeb({}, 'm2')).PeakMemoryBytes === 180_000
    })
  })

  it('keeps 169 files, and loses only one to a clock that is years ahead for a while', async () => {
    await using swarm = await startSwarm()
    const directory = swarm.directoryOf('m1')
    await storeWeek(directory, [{ scope: 'services', id: 'web', name: 'web', stack: 'shop' }], startMs)
    writeFileSync(join(directory, '.left-by-a-crash'), '')
    for (const byMs of [300 * weekMs, -300 * weekMs]) {
      swarm.clock.setWall(byMs)
      await swarm.run(minuteMs, 1_000)
      await swarm.stop('m1')
      swarm.start('m1')
      assert.equal(readdirSync(directory).length, 169)
    }
    assertNear((await swarm.readWeb()).MeasuredSeconds, weekMs / 1_000)
  })

  it('leaves out a file that is cut off or of another hour, and goes on after a disk has failed', async () => {
    await using swarm = await startSwarm()
    const directory = swarm.directoryOf('m1')
    await storeWeek(directory, [{ scope: 'services', id: 'web', name: 'web', stack: 'shop' }], startMs)
    const pathOf = (hoursAgo: number): string => join(directory, `${hourOf(startMs) - hoursAgo}.gz`)
    writeFileSync(pathOf(1), readFileSync(pathOf(1)).subarray(0, 50))
    writeFileSync(pathOf(2), readFileSync(pathOf(3)))
    assert.equal((await swarm.readWeb({ sinceMs: startMs - 3 * hourMs })).MeasuredSeconds, 3_600)

    rmSync(directory, { recursive: true })
    writeFileSync(directory, '')
    await swarm.run(minuteMs + 5_000, 1_000)
    await assert.rejects(swarm.read(), { code: 'ENOTDIR' })
    rmSync(directory)
    mkdirSync(directory)
    await swarm.run(minuteMs, 2_000)
    await swarm.stop('m1')
    assert.equal(readdirSync(directory).length, 1)
  })

  it("does not count the services of other stacks for a user's limit of histories", async () => {
    await using swarm = await startSwarm()
    await swarm.store.update((tx) => {
      for (let count = 0; count < 100; count++)
        tx.create('service', service(`s${count}`, { spec: serviceSpec(`s${count}`) }))
    })
    await swarm.run(10_000, 1_000)
    await assert.rejects(swarm.read({ history: true }), /at most 100 services/)
    const { Items } = await swarm.read({ history: true, seesStack: (stack) => stack === 'shop' })
    assert.deepEqual(
      Items.map(({ Name }) => Name),
      ['web'],
    )
  })

  it('says so when an hour has more services than are kept', () => {
    const hour = new Hour(1)
    for (let count = 0; count <= subjectsMax; count++) {
      assert.equal(hour.isIncomplete, false)
      hour.add({ scope: 'services', id: '', name: `s${count}`, stack: '' }, 0, createPeriod({ Restarts: 1 }))
    }
    const stored = Hour.decode(hour.encode())
    assert.deepEqual([stored.isIncomplete, stored.listRows().length], [true, subjectsMax])
  })

  it('refuses a period that is reversed, too old or in the future', async () => {
    await using swarm = await startSwarm()
    await assert.rejects(swarm.read({ sinceMs: startMs, untilMs: startMs - 1 }), /swap them/)
    await assert.rejects(swarm.read({ untilMs: startMs - weekMs }), /kept for seven days/)
    await assert.rejects(swarm.read({ sinceMs: startMs + hourMs }), /in the future/)
  })
})
