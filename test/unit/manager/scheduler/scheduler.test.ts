import { strict as assert } from 'node:assert'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { nullLogger } from '#base/log.js'
import { finishSteps } from '#manager/store/steps.js'
import { seededRng } from '#base/rng.js'
import { Forecast } from '#manager/changes/forecast.js'
import { batch } from '#manager/store/batch.js'
import { Scheduler, schedulerLoop } from '#manager/scheduler/scheduler.js'
import { LoopScope } from '#manager/store/loop-scope.js'
import { settle } from '#test/support/clocks/manual-clock.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { containerSpec, service, serviceSpec, task, taskSpec } from '#test/support/cluster/objects.js'

const reserving = (nanoCpus: number) =>
  taskSpec({ resources: { reservations: { nanoCpus, memoryBytes: 0, generic: [] } } })

const pending = {
  state: TaskState.pending,
  timestampMs: 0,
  message: 'pending task scheduling',
  err: '',
  ports: [],
  appliedBy: '',
}

describe('the scheduler', () => {
  it('gives a waiting task the kind of its failure, if it has only the same text', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web', { task: reserving(6e9) })
    await manager.store.update((tx) => {
      for (const one of manager.tasks('web'))
        tx.update('task', { ...one, status: { ...one.status, failure: { kind: 'obstacle', detail: one.status.err } } })
    })
    await manager.setNode('n1', (node) => ({ ...node, spec: { ...node.spec, labels: { a: 'b' } } }))
    await manager.pass(5_000, 1_000)
    assert.equal(manager.tasks('web')[0]?.status.failure?.kind, 'unschedulable')
  })

  it('reports why a task fits nowhere, and places it when a suitable node joins', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web', { task: reserving(6e9) })
    const [waiting] = manager.tasks('web')
    assert.equal(waiting?.status.message, 'pending task scheduling')
    assert.equal(waiting?.status.err, 'no suitable node (insufficient CPU on 1 node)')
    const big = testNode('big')
    await manager.store.update((tx) =>
      tx.create('node', {
        ...big,
        description: { ...big.description!, resources: { nanoCpus: 8e9, memoryBytes: 1e9, generic: [] } },
      }),
    )
    await manager.quiet()
    assert.equal(manager.running('web')[0]?.nodeId, 'big')
    assert.equal(manager.running('web')[0]?.status.err, '')
  })

  it('foretells in a plan which device is missing', async () => {
    await using manager = await TestManager.lead(2)
    const before = manager.store.view()
    const planned = manager.store.fork()
    const device = { kind: 'vendor.com/nic', value: 'vendor.com/nic=a' }
    const spec = serviceSpec('web', {
      task: taskSpec({ resources: { reservations: { nanoCpus: 0, memoryBytes: 0, generic: [device] } } }),
    })
    await planned.update((tx) => tx.create('service', service('web', { spec, specVersion: 1 })))
    const [change] = finishSteps(new Forecast(before, planned.view(), manager.deps).changes())
    assert.equal(change?.problem, 'no suitable node (missing device vendor.com/nic=a on 2 nodes)')
  })

  it('places tasks that are too large for one transaction together', async () => {
    await using manager = await TestManager.lead(0)
    const large = () => taskSpec({ container: containerSpec({ env: [`TEXT=${'x'.repeat(200_000)}`] }) })
    for (let at = 0; at < 10; at++) await manager.create(`web${at}`, { task: large() })
    await manager.pass(5_000, 1_000)
    await manager.store.update((tx) => tx.create('node', testNode('n1')))
    await manager.pass(5_000, 1_000)
    assert.equal(manager.store.view().tasksByNode('n1').length, 10)
  })

  it('reuses the resources of completed tasks', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('a', {
      task: { ...reserving(3e9), restart: { condition: 'none', maxAttempts: 0, windowNs: 0 } },
    })
    await manager.create('b', { task: reserving(3e9) })
    assert.equal(manager.running('b').length, 0)
    await manager.agent.end(manager.running('a')[0]!.id, TaskState.complete)
    await manager.quiet()
    assert.equal(manager.running('b').length, 1)
  })

  it('reuses the resources of removed tasks', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('a', { task: reserving(3e9) })
    await manager.create('b', { task: reserving(3e9) })
    await manager.store.update((tx) => tx.remove('service', 'a'))
    await manager.quiet()
    assert.equal(manager.running('b').length, 1)
  })

  it('shares nodes that return one by one between the waiting services', async () => {
    await using manager = await TestManager.lead(3)
    const drain = (id: string, availability: 'drain' | 'active') =>
      manager.setNode(id, (node) => ({ ...node, spec: { ...node.spec, availability } }))
    for (const id of ['n1', 'n2', 'n3']) await drain(id, 'drain')
    const [one, two] = [{ kind: 'replicated', replicas: 2 } as const, reserving(2e9)]
    for (const name of ['a', 'b']) await manager.create(name, { mode: one, task: two })
    await drain('n2', 'active')
    assert.equal(manager.running('a').length + manager.running('b').length, 2)
    await drain('n3', 'active')
    for (const name of ['a', 'b']) {
      const nodes = manager.running(name).map((task) => task.nodeId)
      assert.deepEqual(nodes.sort(), ['n2', 'n3'], `service ${name}`)
    }
  })

  it('moves a service away from a node on which it keeps failing', async () => {
    await using manager = await TestManager.lead(2)
    manager.agent.behave = (one) => (one.nodeId === 'n1' ? 'fail' : 'run')
    const restart = { condition: 'any', delayNs: 0, maxAttempts: 0, windowNs: 0 } as const
    await manager.create('web', { mode: { kind: 'replicated', replicas: 4 }, task: taskSpec({ restart }) })
    await manager.pass(3000)
    assert.deepEqual(
      manager.running('web').map((one) => one.nodeId),
      ['n2', 'n2', 'n2', 'n2'],
    )
    // Setting the clock forward does not end the five minutes for which the failures count.
    manager.clock.setWall(3_600_000)
    const chosen = new Set<string>()
    manager.agent.behave = (one) => (chosen.add(one.nodeId), 'run')
    await manager.agent.end(manager.running('web')[0]!.id, TaskState.failed)
    await manager.quiet()
    assert.deepEqual([...chosen], ['n2'])
  })

  it('keeps tasks for the nodes of a large swarm that are still coming back, for a limited time', async () => {
    const { store, clock, ids } = createTestStore()
    const numbers = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, at) => from + at)
    await batch(store, numbers(0, 400), (tx, at) => {
      const node = testNode(`n${at}`)
      tx.create('node', { ...node, status: { ...node.status, state: 'unknown' } })
    })
    await using loop = schedulerLoop({ store, clock, ids, rng: seededRng(1), log: nullLogger })
    loop.start()
    await batch(store, numbers(0, 1_200), (tx, at) => tx.create('task', task(`t${at}`, { status: pending })))
    const reconnectNodes = (from: number, to: number): Promise<void> =>
      batch(store, numbers(from, to), (tx, at) => {
        const node = tx.get('node', `n${at}`)
        if (node) tx.update('node', { ...node, status: { ...node.status, state: 'ready' } })
      })
    const loads = async (count: number): Promise<number[]> => {
      for (let turn = 0; turn < 20; turn++) await settle()
      return [...new Set(numbers(0, count).map((at) => store.view().tasksByNode(`n${at}`).length))]
    }
    await reconnectNodes(0, 10)
    assert.deepEqual(await loads(10), [3])
    await reconnectNodes(10, 200)
    assert.deepEqual(await loads(200), [3])
    await clock.advance(6_000)
    assert.deepEqual(await loads(200), [6])
  })

  /** Places tasks of services in turns. Returns how many of them each transaction placed, and of how many services. */
  async function placeInterleaved(nodes: number, services: number, replicas: number): Promise<[number, number][]> {
    const { store, clock, ids } = createTestStore()
    // With a preference, all nodes are ranked for each service.
    const spec = taskSpec({
      placement: { constraints: [], preferences: [{ spread: 'node.id' }], platforms: [], maxReplicas: 0 },
    })
    const numbers = (length: number): number[] => Array.from({ length }, (_, at) => at)
    await batch(store, numbers(nodes), (tx, at) => tx.create('node', testNode(`n${at}`)))
    await batch(store, numbers(services * replicas), (tx, at) =>
      tx.create('task', task(`t${at}`, { spec, status: pending, serviceId: `s${at % services}` as Task['serviceId'] })),
    )
    const placed = new Map<number, string[]>()
    using _watch = store.watch((event) => {
      if (event.table === 'task') placed.set(event.index, [...(placed.get(event.index) ?? []), event.object.serviceId])
      return false
    })
    const scheduler = new Scheduler(
      { store, clock, ids, rng: seededRng(1), log: nullLogger },
      new LoopScope({ clock, log: nullLogger }),
    )
    scheduler.reset()
    finishSteps(scheduler.read(store.view()))
    await scheduler.run()
    assert.deepEqual(
      store
        .view()
        .list('task')
        .filter(({ nodeId }) => nodeId === ''),
      [],
    )
    return [...placed.values()].map((ofServices) => [ofServices.length, new Set(ofServices).size])
  }

  it('ranks the nodes of a large swarm for a few services at a time', async () => {
    assert.deepEqual(await placeInterleaved(1_000, 25, 1), [
      [10, 10],
      [10, 10],
      [5, 5],
    ])
  })

  it('places several tasks of a service in each turn if very many wait', async () => {
    assert.deepEqual(await placeInterleaved(5, 100, 20), Array(10).fill([200, 10]))
  })

  it('does not place a task on a node that is drained at the same time', async () => {
    const { store, cluster, clock, ids } = createTestStore()
    await store.update((tx) => {
      tx.create('node', testNode('n1'))
      tx.create('task', task('t1', { status: pending }))
    })
    const scheduler = new Scheduler(
      { store, clock, ids, rng: seededRng(1), log: nullLogger },
      new LoopScope({ clock, log: nullLogger }),
    )
    scheduler.reset()
    finishSteps(scheduler.read(store.view()))
    cluster.hold()
    // The change is proposed, but the scheduler has not seen it yet.
    const drained = store.update((tx) => {
      const node = tx.get('node', 'n1')!
      tx.update('node', { ...node, spec: { ...node.spec, availability: 'drain' } })
    })
    const placed = scheduler.run()
    cluster.release()
    await Promise.all([drained, placed])
    assert.equal(store.view().get('task', 't1')?.status.state, TaskState.pending)
  })

  it('notices a node that joins while "no suitable node" is being written', async () => {
    const { store, cluster, clock, ids } = createTestStore()
    await store.update((tx) => tx.create('task', task('t1', { status: pending })))
    const scheduler = new Scheduler(
      { store, clock, ids, rng: seededRng(1), log: nullLogger },
      new LoopScope({ clock, log: nullLogger }),
    )
    scheduler.reset()
    finishSteps(scheduler.read(store.view()))
    cluster.hold()
    const placed = scheduler.run()
    const events = store.watch((event) => event.table === 'node')
    const added = store.update((tx) => tx.create('node', testNode('n1')))
    void events.takeAll().then((batch) => batch?.forEach((event) => event.table === 'node' && scheduler.observe(event)))
    cluster.release()
    await Promise.all([added, placed])
    await scheduler.run()
    assert.equal(store.view().get('task', 't1')?.nodeId, 'n1')
  })

  it('places 10,000 tasks on 100 nodes without blocking the event loop', async () => {
    const { store, clock, ids } = createTestStore()
    await store.update((tx) => {
      for (let i = 0; i < 100; i++) tx.create('node', testNode(`n${i}`))
      tx.create('service', service('web', { specVersion: 1 }))
    })
    const all = Array.from({ length: 10_000 }, (_, i) =>
      task(`t${i}`, {
        serviceId: 'web' as Task['serviceId'],
        slot: i + 1,
        specVersion: 1,
        status: pending,
        spec: reserving(1e6),
      }),
    )
    await batch(store, all, (tx, one) => tx.create('task', one))
    // A time limit would depend on the machine, so count the turns of the event loop instead.
    let turns = 0
    let done = false
    const count = () => {
      turns++
      if (!done) setImmediate(count)
    }
    setImmediate(count)
    await using loop = schedulerLoop({ store, clock, ids, rng: seededRng(1), log: nullLogger })
    loop.start()
    while (
      store
        .view()
        .list('task')
        .some(({ status }) => status.state === TaskState.pending)
    )
      await new Promise((resolve) => setTimeout(resolve, 20))
    done = true
    const counts = new Set(Array.from({ length: 100 }, (_, i) => store.view().tasksByNode(`n${i}`).length))
    assert.deepEqual([...counts], [100])
    assert.ok(turns >= 10_000 / 200, `${turns} turns of the event loop`)
  }).timeout(30_000)
})
