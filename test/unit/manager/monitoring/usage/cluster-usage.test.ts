import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { unavailable } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { ClusterUsage } from '#manager/monitoring/usage/cluster-usage.js'
import type { Node, NodeDescription } from '#model/node.js'
import type { ProxyReport } from '#model/monitoring/request-figures.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import {
  reportedTasksMax,
  type HostUsage,
  type TaskUsage,
  type UsageQuery,
  type UsageScope,
} from '#model/monitoring/usage.js'
import type { CallContext } from '#wire/service-table.js'
import { usageService } from '#wire/services/usage-service.js'
import { clientOf, servedMethods, type Transport } from '#wire/transport.js'
import { requestMetrics } from '../../../../../src/daemon/metrics/request-metrics.js'
import { usageMetrics } from '../../../../../src/daemon/metrics/usage-metrics.js'
import { createTestStore } from '../../../../support/cluster/memory-cluster.js'
import { node, service, task, taskSpec } from '../../../../support/cluster/objects.js'

const figures = (taskId: string, cpus: number): TaskUsage => ({
  taskId,
  cpus,
  memoryBytes: 1_000,
  receivedBytesPerSecond: 10,
  sentBytesPerSecond: 20,
})

function describeNode(hostname: string): NodeDescription {
  const resources = { nanoCpus: 4e9, memoryBytes: 8e9, generic: [] }
  const platform = { architecture: 'x86_64', os: 'linux' }
  return { hostname, platform, resources, engineVersion: '', engineLabels: {}, plugins: [] }
}

function runningTask(id: string, slot: number, nodeId: string): Omit<Task, 'meta'> {
  const reservations = { nanoCpus: 0.25e9, memoryBytes: 500, generic: [] }
  return task(id, {
    serviceId: 'web' as never,
    slot,
    nodeId: nodeId as never,
    spec: taskSpec({ resources: { reservations, limits: { nanoCpus: 0, memoryBytes: 4_000, pids: 0 } } }),
    status: { ...task(id).status, state: TaskState.running },
  })
}

/** The managers m1 and m2, which talk through the real codecs, and a task of `web` on each of w1 and w2. */
async function startSwarm() {
  const { store, clock, cluster } = createTestStore()
  await store.update((tx) => {
    for (const id of ['m1', 'm2']) {
      const managerStatus = { raftId: 1, address: id, leader: false, reachability: 'reachable' } as const
      tx.create('node', node(id, { description: describeNode(id), managerStatus }))
    }
    for (const id of ['w1', 'w2']) tx.create('node', node(id, { description: describeNode(id) }))
    tx.create('service', service('web'))
    tx.create('task', runningTask('t1', 1, 'w1'))
    tx.create('task', runningTask('t2', 2, 'w2'))
  })
  const managers = new Map<string, ClusterUsage>()
  const connect = (from: string, address: string): Transport => ({
    async *call(path, requests) {
      const manager = managers.get(address)
      if (!manager) throw unavailable(`${address} is away`)
      const served = servedMethods(usageService, manager.handlers).find((method) => method.path === path)
      const bytes = async function* (): AsyncGenerator<Uint8Array> {
        for await (const message of requests) yield Buffer.concat([message].flat())
      }
      yield* must(served, 'the method exists').handle(bytes(), { caller: { nodeId: from } } as CallContext)
    },
  })
  const startManager = (nodeId: string): void => {
    void managers.get(nodeId)?.[Symbol.asyncDispose]()
    const connections = { to: (address: string) => connect(nodeId, address) }
    managers.set(nodeId, new ClusterUsage({ store, clock, log: nullLogger, nodeId, connections }))
  }
  for (const id of ['m1', 'm2']) startManager(id)
  const manager = (id: string): ClusterUsage => must(managers.get(id), 'the manager runs')
  return {
    store,
    clock,
    cluster,
    managers,
    manager,
    startManager,
    report: (nodeId: string, tasks: TaskUsage[], to = 'm1') =>
      clientOf(usageService, connect(nodeId, to)).report({ tasks }),
    reportProxy: (nodeId: string, proxy: ProxyReport, to = 'm1') =>
      clientOf(usageService, connect(nodeId, to)).report({ tasks: [], proxy }),
    reportIdle: (nodeId: string, host: HostUsage) =>
      clientOf(usageService, connect(nodeId, 'm1')).report({ tasks: [], host, isIdle: true }),
    setRoutes: (label: string) =>
      store.update((tx) => {
        const web = must(tx.get('service', 'web'), 'the service exists')
        tx.update('service', { ...web, spec: { ...web.spec, labels: { 'skep.http': label } } })
      }),
    read: (scope: UsageScope, over: Partial<UsageQuery> = {}, from = 'm1') =>
      manager(from).describe({ scope, services: [], nodes: [], history: false, ...over }),
    changeNode: (id: string, over: Partial<Node>) =>
      store.update((tx) => tx.update('node', { ...must(tx.get('node', id), 'the node exists'), ...over })),
  }
}

describe('the usage of whole hosts', () => {
  const host = {
    cpuShare: 0.5,
    load: 20,
    memoryBytes: 1e9,
    memoryTotalBytes: 8e9,
    diskFreeBytes: 3e9,
    diskTotalBytes: 9e9,
  }

  it("reaches every manager without a write, and lasts until an idle node's next report is late", async () => {
    const { clock, cluster, reportIdle, read } = await startSwarm()
    const entries = cluster.log.length
    const readHost = async () => (await read('nodes', { nodes: ['w1'] }, 'm2')).Items[0]?.Host
    const timers = clock.pendingTimers
    await reportIdle('w1', host)
    await clock.advance(20_000)
    assert.deepEqual(await readHost(), {
      CPUShare: 0.5,
      Load: 20,
      MemoryBytes: 1e9,
      MemoryTotalBytes: 8e9,
      DiskFreeBytes: 3e9,
      DiskTotalBytes: 9e9,
    })
    assert.deepEqual([cluster.log.length, clock.pendingTimers], [entries, timers])
    await clock.advance(10_000)
    assert.equal(await readHost(), undefined)
  })

  it('is missing for impossible numbers, and for a node that is down', async () => {
    const { reportIdle, read, changeNode } = await startSwarm()
    await reportIdle('w1', { ...host, load: Number.NaN })
    await reportIdle('w2', host)
    await changeNode('w2', { status: { ...node('w2').status, state: 'down' } })
    assert.deepEqual(
      (await read('nodes')).Items.filter(({ Host }) => Host),
      [],
    )
  })
})

describe('the usage of a swarm', () => {
  it('is added up beside the reservations on every manager, without a write to the log', async () => {
    const { clock, cluster, report, read } = await startSwarm()
    const entries = cluster.log.length
    await report('w1', [figures('t1', 0.5)], 'm1')
    await report('w2', [figures('t2', 1)], 'm2')
    await clock.advance(5_000)
    for (const from of ['m1', 'm2']) {
      const { Items, MissingNodes } = await read('services', {}, from)
      assert.deepEqual(MissingNodes, [])
      assert.deepEqual(Items, [
        {
          ID: 'web',
          Name: 'web',
          Tasks: 2,
          MeasuredTasks: 2,
          Usage: { CPUs: 1.5, MemoryBytes: 2_000, ReceivedBytesPerSecond: 20, SentBytesPerSecond: 40 },
          Reserved: { CPUs: 0.5, MemoryBytes: 1_000 },
          Limit: { CPUs: 0, MemoryBytes: 8_000 },
        },
      ])
    }
    const { Items: tasks } = await read('tasks', { nodes: ['w2'] })
    assert.deepEqual(
      tasks.map(({ Name, NodeName, Usage }) => [Name, NodeName, Usage.CPUs]),
      [['web.2', 'w2', 1]],
    )
    assert.equal(cluster.log.length, entries)
    await assert.rejects(read('services', { services: ['nope'] }), /service nope not found/)
  })

  it('is missing for nodes that are silent, down or old, and 0 for an idle node', async () => {
    const { clock, report, read, changeNode, manager } = await startSwarm()
    await report('w1', [figures('t1', 1)])
    await clock.advance(7_001)
    await report('w2', [figures('t2', 1)])
    const [web] = (await read('services')).Items
    assert.deepEqual([web?.Tasks, web?.MeasuredTasks, web?.Usage.CPUs], [2, 1, 1])

    await changeNode('w2', { status: { state: 'down', message: '', address: '' } })
    await changeNode('m2', { status: { state: 'unknown', message: '', address: '' } })
    const { Items, MissingNodes } = await read('nodes')
    assert.deepEqual(
      Items.map(({ Usage }) => Usage.CPUs),
      [0, null, null, null],
    )
    assert.deepEqual(
      MissingNodes.map(({ Name, Reason }) => `${Name} ${Reason}`),
      ['m2 is not connected', 'w1 has sent no recent metrics', 'w2 is down'],
    )
    const metrics = await usageMetrics(manager('m1'))
    assert.deepEqual(metrics.match(/^swarm_\w+_cpu_usage_cores.*/gm), [
      'swarm_node_cpu_usage_cores{node_id="m1",node_name="m1"} 0',
    ])
    assert.match(metrics, /^swarm_service_cpu_reserved_cores\{service_id="web",service_name="web"\} 0.5$/m)
  })

  it('counts no task that was replaced on a lost node', async () => {
    const { store, report, read } = await startSwarm()
    await store.update((tx) =>
      tx.update('task', { ...must(tx.get('task', 't2'), 'the task exists'), desiredState: TaskState.shutdown }),
    )
    await report('w1', [figures('t1', 1)])
    const { Items, MissingNodes } = await read('services')
    assert.deepEqual([Items[0]?.Tasks, Items[0]?.Reserved.CPUs, MissingNodes], [1, 0.25, []])
  })

  it('takes no foreign tasks, impossible numbers, unknown nodes or oversized reports', async () => {
    const { report, read, manager } = await startSwarm()
    for (const cpus of [-1, Number.NaN, Infinity]) {
      await report('w1', [figures('t1', cpus)])
      assert.equal((await read('services')).Items[0]?.MeasuredTasks, 0)
    }
    await report('w1', [figures('t2', 1), figures('unknown', 1)])
    assert.equal(manager('m1').current.freshUsageOn('w1')?.size, 0)
    await assert.rejects(report('stranger', []), /node stranger not found/)
    const many = (count: number): TaskUsage[] => Array.from({ length: count }, () => figures('t'.repeat(25), 1))
    await report('w1', many(reportedTasksMax))
    await assert.rejects(report('w1', many(3 * reportedTasksMax)), /over the limit/)
  })

  it('keeps its history while the managers restart one after the other', async () => {
    const { clock, managers, startManager, report, read } = await startSwarm()
    const run = async (seconds: number, cpus: number, to: string): Promise<void> => {
      for (let left = seconds; left > 0; left -= 2) {
        await report('w1', [figures('t1', cpus)], to)
        await clock.advance(2_000)
      }
    }
    await run(60, 3, 'm1')
    startManager('m1')
    await run(60, 1, 'm2')
    managers.delete('m2')
    const history = (await read('services', { history: true })).Items[0]?.History
    const known = history?.CPUs.filter((cpus) => cpus !== null) ?? []
    assert.deepEqual([history?.StepSeconds, history?.CPUs.length, known[0], known.at(-1)], [15, 240, 3, 1])
    assert.ok(known.length >= 8, `${known.length} points`)
    assert.ok(Math.abs(Date.parse(history?.Start ?? '') - (clock.nowMs() - 3_600_000)) <= 15_000)
  })

  it('continues the history of a slot with its next task', async () => {
    const { store, clock, report, read } = await startSwarm()
    await report('w1', [figures('t1', 2)])
    await clock.advance(5_000)
    await store.update((tx) => {
      tx.remove('task', 't1')
      tx.create('task', runningTask('t3', 1, 'w1'))
    })
    const [next] = (await read('tasks', { nodes: ['w1'], history: true })).Items
    assert.deepEqual([next?.ID, next?.Usage.CPUs, next?.History?.CPUs.includes(2)], ['t3', null, true])
  })

  it('asks for rarer reports the more nodes there are', async () => {
    const { store, report } = await startSwarm()
    const periods: number[] = []
    for (const count of [50, 500, 2_000]) {
      await store.update((tx) => {
        for (let n = tx.count('node'); n < count; n++) tx.create('node', node(`n${n}`))
      })
      periods.push((await report('w1', [])).periodMs)
    }
    assert.deepEqual(periods, [2_000, 20_000, 60_000])
  })

  it('reads many tasks more rarely for the history, and leaves no gaps in it', async () => {
    const { store, clock, report, read } = await startSwarm()
    for (let at = 0; at < 15_000; at += 1_000)
      await store.update((tx) => {
        for (let n = at; n < at + 1_000; n++) tx.create('task', task(`ended${n}`))
      })
    const pointsAfter = async (seconds: number): Promise<number> => {
      for (let left = seconds; left > 0; left -= 2) {
        await report('w1', [figures('t1', 1)])
        await clock.advance(2_000)
      }
      const history = (await read('services', { history: true })).Items[0]?.History
      return history?.CPUs.filter((cpus) => cpus !== null).length ?? 0
    }
    assert.deepEqual([await pointsAfter(28), await pointsAfter(10), await pointsAfter(30)], [0, 1, 3])
  })

  it('has no timer before the first report, and neither timer nor history an hour after the last', async () => {
    const { clock, report, read } = await startSwarm()
    assert.equal(clock.pendingTimers, 0)
    await report('w1', [figures('t1', 1)])
    await clock.advance(3_700_000)
    assert.equal(clock.pendingTimers, 0)
    assert.equal((await read('services', { history: true })).Items[0]?.History, null)
  })
})

describe('the requests of a swarm', () => {
  const idle: ProxyReport = { batchId: 'idle', counts: [], loads: [] }
  const busy = (batchId: string, taskId: string, route = 'a.test'): ProxyReport => ({
    batchId,
    counts: [{ route, serviceId: 'web', taskId, byStatusClass: [0, 6, 0, 0, 2], latencyMs: 80 }],
    loads: [{ serviceId: 'web', taskId, open: 3, perSecond: 4, failedPerSecond: 1, latencyMsPerSecond: 40 }],
  })

  it('are added up over the proxies on every manager, and a repeated batch counts once', async () => {
    const { clock, cluster, manager, reportProxy, setRoutes, read } = await startSwarm()
    assert.equal((await read('services')).Items[0]?.Requests, undefined)
    await setRoutes('a.test=80')
    assert.equal((await read('services')).Items[0]?.Requests, null)
    const entries = cluster.log.length
    await reportProxy('w1', busy('1', 't1'))
    await reportProxy('w1', busy('2', 't1'))
    await reportProxy('w1', busy('2', 't1'))
    await reportProxy('w2', busy('1', ''), 'm2')
    await clock.advance(2_000)
    for (const id of ['m1', 'm2']) {
      const sums = { PerSecond: 8, FailedPerSecond: 2, LatencySeconds: 0.01, Open: 6, Total: 24, FailedTotal: 6 }
      assert.deepEqual((await read('services', {}, id)).Items[0]?.Requests, sums)
      const view = manager(id).requests.read()
      assert.deepEqual([view.ofTask('t1').total, view.ofTask('t1').open, view.ofTask('t2').total], [16, 3, 0])
    }
    assert.equal(cluster.log.length, entries)
  })

  it('are in the history of a service with a route', async () => {
    const { clock, reportProxy, setRoutes, read } = await startSwarm()
    await setRoutes('a.test=80')
    for (let round = 0; round < 5; round++) {
      await reportProxy('w1', busy(String(round), 't1'))
      await clock.advance(2_000)
    }
    const history = (await read('services', { history: true })).Items[0]?.History
    assert.deepEqual(
      [history?.RequestsPerSecond?.find(Boolean), history?.FailedRequestsPerSecond?.find(Boolean)],
      [4, 1],
    )
  })

  it('count attempts without an answer as failures of the task alone', async () => {
    const { manager, reportProxy, setRoutes } = await startSwarm()
    await setRoutes('a.test=80')
    const row = { route: 'a.test', serviceId: 'web', taskId: 't1', byStatusClass: [0, 6, 0, 3, 0], latencyMs: 0 }
    await reportProxy('w1', { ...idle, counts: [{ ...row, passedOn: 4, abandoned: 1 }] })
    const view = manager('m1').requests.read()
    const [task, service] = [view.ofTask('t1'), view.ofService('web')]
    assert.deepEqual([task.total, task.failedTotal, service.total, service.failedTotal], [13, 4, 9, 0])
    assert.equal(task.abandonedTotal, 1)
  })

  it('name the proxies without a fresh report, whose loads are left out while the totals stay', async () => {
    const { clock, manager, reportProxy, setRoutes, read } = await startSwarm()
    await setRoutes('a.test=80')
    await reportProxy('w1', busy('1', 't1'))
    await clock.advance(8_000)
    for (const id of ['m1', 'w2']) await reportProxy(id, idle)
    const view = manager('m1').requests.read()
    assert.deepEqual(view.missingNodes.map(({ id }) => id).sort(), ['m2', 'w1'])
    assert.deepEqual([view.ofService('web').open, view.ofService('web').total, view.idleMs('web')], [0, 8, 8_000])
    assert.match((await read('services')).MissingNodes.find(({ ID }) => ID === 'm2')?.Reason ?? '', /its HTTP proxy/)
  })

  it('have metrics only for the routes that exist', async () => {
    const { manager, reportProxy, setRoutes } = await startSwarm()
    const metrics = (): Promise<string> => requestMetrics(manager('m1').requests)
    assert.equal(await metrics(), '')
    await setRoutes('a.test=80, b.test=80')
    await reportProxy('w1', busy('1', 't1'))
    await reportProxy('w1', busy('2', 't1', 'unknown.test'))
    const text = await metrics()
    assert.match(text, /^skep_http_requests_total\{route="a.test",.*code="2xx"\} 6$/m)
    assert.match(text, /^skep_http_request_errors_total\{route="b.test",.*\} 0$/m)
    assert.match(text, /summary\nskep_http_request_latency_seconds_sum\{route="a.test",.*\} 0.08\n.*_count.* 8\n/)
    assert.doesNotMatch(text, /unknown/)
    await setRoutes('b.test=80')
    assert.doesNotMatch(await metrics(), /a\.test/)
  })
})
