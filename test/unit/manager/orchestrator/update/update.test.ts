import { strict as assert } from 'node:assert'
import type { Placement, ServiceSpec, UpdateConfig } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { waitsForPredecessor } from '#model/task.js'
import { newTask } from '#manager/orchestrator/task-factory.js'
import { schedulerLoop } from '#manager/scheduler/scheduler.js'
import { TestManager } from '#test/support/manager-loops.js'
import { containerSpec, taskSpec } from '#test/support/objects.js'

const config = (over: Partial<UpdateConfig> = {}): UpdateConfig => ({
  parallelism: 1,
  delayNs: 0,
  failureAction: 'pause',
  maxFailureRatio: 0,
  order: 'stop-first',
  monitorNs: 1e9,
  ...over,
})
const image = (name: string) =>
  taskSpec({
    container: containerSpec({ image: name }),
    restart: { condition: 'any', delayNs: 1e9, maxAttempts: 0, windowNs: 0 },
  })
const placement = (over: Partial<Placement>): Placement => ({
  constraints: [],
  preferences: [],
  maxReplicas: 0,
  platforms: [],
  ...over,
})
const reservations = (memoryBytes: number) => ({ nanoCpus: 0, memoryBytes, generic: [] })
const toImage =
  (name: string) =>
  (spec: ServiceSpec): ServiceSpec => ({ ...spec, task: image(name) })
const images = (manager: TestManager) =>
  manager
    .running('web')
    .map((task) => task.spec.container?.image)
    .sort()
    .join(' ')
const status = (manager: TestManager) => {
  const found = manager.service('web').updateStatus
  return found && `${found.state}: ${found.message.replace(/task [a-z0-9]{25}/, 'task X')}`
}

async function web(replicas: number, update: UpdateConfig, rollback?: UpdateConfig, nodes = 2): Promise<TestManager> {
  const manager = await TestManager.lead(nodes)
  await manager.create('web', {
    mode: { kind: 'replicated', replicas },
    task: image('a'),
    update,
    ...(rollback ? { rollback } : {}),
  })
  assert.equal(manager.running('web').length, replicas)
  return manager
}

describe('a rolling update', () => {
  it('replaces all tasks, monitors them, and completes', async () => {
    await using manager = await web(3, config())
    await manager.updateSpec('web', toImage('b'))
    assert.equal(images(manager), 'b b b')
    assert.equal(status(manager), 'updating: update in progress')
    await manager.pass(1100)
    assert.equal(status(manager), 'completed: update completed')
    assert.ok(manager.service('web').updateStatus?.completedAtMs)
  })

  it('replaces as many tasks at once as parallelism says, with the delay in between', async () => {
    await using manager = await web(4, config({ parallelism: 2, delayNs: 3e9 }))
    await manager.updateSpec('web', toImage('b'))
    assert.equal(images(manager), 'a a b b')
    await manager.pass(2900)
    assert.equal(images(manager), 'a a b b')
    await manager.pass(200)
    assert.equal(images(manager), 'b b b b')
    await manager.pass(1100)
    assert.equal(status(manager), 'completed: update completed')
  })

  it('replaces all tasks at once with parallelism 0', async () => {
    await using manager = await web(4, config({ parallelism: 0 }))
    manager.agent.behave = (task) => (task.spec.container?.image === 'b' ? 'hang' : 'run')
    await manager.updateSpec('web', toImage('b'))
    assert.equal(manager.tasks('web').filter((task) => task.spec.container?.image === 'b').length, 4)
  })

  it('with stop-first starts a new task only after the old one has stopped', async () => {
    await using manager = await web(2, config())
    manager.agent.behave = (task) => (task.spec.container?.image === 'a' ? 'stubborn' : 'run')
    await manager.updateSpec('web', toImage('b'))
    const made = manager.tasks('web').filter((task) => task.spec.container?.image === 'b')
    assert.deepEqual(
      made.map((task) => [task.status.state, task.desiredState]),
      [[TaskState.ready, TaskState.ready]],
    )
    manager.agent.behave = () => 'run'
    await manager.agent.poke()
    await manager.quiet()
    assert.equal(images(manager), 'b b')
  })

  it('does not count a task as failed whose node was removed', async () => {
    await using manager = await web(1, config())
    manager.agent.behave = (task) => (task.spec.container?.image === 'b' ? 'hang' : 'run')
    await manager.updateSpec('web', toImage('b'))
    manager.agent.behave = () => 'run'
    await manager.store.update((tx) => {
      for (const task of tx.list('task').filter(({ spec }) => spec.container?.image === 'b'))
        tx.update('task', { ...task, status: { ...task.status, state: TaskState.orphaned } })
    })
    await manager.pass(2200)
    assert.deepEqual([status(manager), images(manager)], ['completed: update completed', 'b'])
  })

  for (const mode of [{ kind: 'replicated', replicas: 1 }, { kind: 'global' }] as const) {
    it(`with start-first leaves one task in a slot of a ${mode.kind} service whose two tasks were both restarted`, async () => {
      await using manager = await TestManager.lead(1)
      await manager.create('web', { mode, task: image('a'), update: config({ order: 'start-first' }) })
      manager.agent.behave = (task) => (task.spec.container?.image === 'b' ? 'hang' : 'run')
      await manager.updateSpec('web', toImage('b'))
      manager.agent.behave = () => 'run'
      // The host has lost power.
      await manager.store.update((tx) => {
        for (const task of tx.list('task'))
          tx.update('task', { ...task, status: { ...task.status, state: TaskState.failed } })
      })
      await manager.pass(3000)
      assert.equal(manager.service('web').updateStatus?.state, 'paused')
      assert.equal(manager.running('web').length, 1)
    })
  }

  it('with start-first makes room for a new task that was waiting for it before the leader changed', async () => {
    await using manager = await TestManager.lead(1)
    const large = (name: string) => ({ ...image(name), resources: { reservations: reservations(5 * 1024 ** 3) } })
    await manager.create('web', {
      mode: { kind: 'replicated', replicas: 1 },
      task: large('a'),
      update: config({ order: 'start-first' }),
    })
    await manager.stop()
    await manager.updateSpec('web', (spec) => ({ ...spec, task: large('b') }))
    const updateStatus = { state: 'updating', startedAtMs: 0, message: 'update in progress' } as const
    await manager.store.update((tx) => tx.update('service', { ...manager.service('web'), updateStatus }))
    const factory = { ids: manager.ids, nowMs: () => manager.clock.nowMs() }
    await manager.store.update((tx) =>
      tx.create('task', newTask(factory, undefined, manager.service('web'), { slot: 1 })),
    )
    {
      await using scheduler = schedulerLoop(manager.deps)
      scheduler.start()
      await manager.quiet()
    }
    assert.ok(manager.tasks('web').some(({ status: { message } }) => message === waitsForPredecessor))
    manager.start()
    await manager.pass(1200)
    assert.deepEqual([status(manager), images(manager)], ['completed: update completed', 'b'])
  })

  it('an update of a global service goes on under a new leader, to whom all nodes are unknown', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('web', { mode: { kind: 'global' }, task: image('a'), update: config({ delayNs: 60e9 }) })
    await manager.updateSpec('web', toImage('b'))
    assert.equal(images(manager), 'a b')
    await manager.stop()
    const setNodes = async (state: 'unknown' | 'ready'): Promise<void> => {
      for (const id of ['n1', 'n2'])
        await manager.setNode(id, (node) => ({ ...node, status: { ...node.status, state } }))
    }
    await setNodes('unknown')
    manager.start()
    await manager.pass(2000)
    assert.equal(status(manager), 'updating: update in progress')
    await setNodes('ready')
    await manager.pass(1200)
    assert.deepEqual([status(manager), images(manager)], ['completed: update completed', 'b b'])
  })

  it('with start-first never runs fewer tasks than desired', async () => {
    await using manager = await web(3, config({ order: 'start-first' }))
    const events = manager.store.watch((event) => event.table === 'task')
    let least = Infinity
    await manager.updateSpec('web', toImage('b'))
    const states = new Map(manager.tasks('web').map((task) => [task.id as string, false]))
    for (const event of (await events.takeAll()) ?? []) {
      if (event.table !== 'task' || event.action === 'remove') continue
      states.set(event.object.id, event.object.status.state === TaskState.running)
    }
    events.close()
    // Each old task stopped only after the new task of its slot ran.
    for (const old of manager.tasks('web').filter((task) => task.spec.container?.image === 'a')) {
      const next = manager.tasks('web').find((task) => task.slot === old.slot && task.spec.container?.image === 'b')
      const stopped = manager.agent.history.indexOf(`${old.id} ${TaskState.shutdown}`)
      const ran = manager.agent.history.indexOf(`${next?.id} ${TaskState.running}`)
      assert.ok(ran >= 0 && stopped > ran)
      least = Math.min(least, stopped - ran)
    }
    assert.ok(least > 0)
    assert.equal(images(manager), 'b b b')
  })

  it('with start-first keeps the old task if its replacement never runs', async () => {
    await using manager = await web(2, config({ order: 'start-first' }))
    manager.agent.behave = (task) => (task.spec.container?.image === 'b' ? 'hang' : 'run')
    await manager.updateSpec('web', toImage('b'))
    await manager.pass(20_000, 1000)
    assert.equal(images(manager), 'a a')
    assert.equal(status(manager), 'updating: update in progress')
  })

  it('with start-first leaves one task in each slot after failed attempts', async () => {
    await using manager = await web(1, config({ order: 'start-first' }))
    manager.agent.behave = (task) => (task.spec.container?.image === 'a' ? 'run' : 'fail')
    for (const name of ['b', 'c', 'd']) {
      await manager.updateSpec('web', toImage(name))
      await manager.pass(3000)
      assert.match(status(manager) ?? '', /^paused/)
    }
    manager.agent.behave = () => 'run'
    await manager.pass(10_000, 1000)
    assert.equal(images(manager), 'a')
    await manager.updateSpec('web', toImage('e'))
    assert.equal(images(manager), 'e')
  })

  it('with start-first replaces attempts that hang', async () => {
    await using manager = await web(1, config({ order: 'start-first' }))
    manager.agent.behave = (task) => (task.spec.container?.image === 'a' ? 'run' : 'hang')
    for (const name of ['b', 'c', 'd']) await manager.updateSpec('web', toImage(name))
    const wanted = manager.tasks('web').filter((task) => task.desiredState <= TaskState.running)
    assert.deepEqual(wanted.map((task) => task.spec.container?.image).sort(), ['a', 'd'])
  })

  const needs: [string, Partial<ServiceSpec>][] = [
    [
      'a host port',
      {
        endpoint: {
          mode: 'vip',
          ports: [{ name: '', protocol: 'tcp', targetPort: 80, publishedPort: 8080, publishMode: 'host' }],
        },
      },
    ],
    ['all replicas that a node may have', { task: { ...image('a'), placement: placement({ maxReplicas: 1 }) } }],
    ['most of the memory', { task: { ...image('a'), resources: { reservations: reservations(5 * 1024 ** 3) } } }],
  ]
  for (const [what, over] of needs) {
    for (const mode of [{ kind: 'replicated', replicas: 2 }, { kind: 'global' }] as const) {
      it(`with start-first stops old tasks first if a ${mode.kind} service needs ${what}`, async () => {
        await using manager = await TestManager.lead(2)
        await manager.create('web', { mode, task: image('a'), update: config({ order: 'start-first' }), ...over })
        assert.equal(images(manager), 'a a')
        await manager.updateSpec('web', (spec) => ({
          ...spec,
          task: { ...spec.task, container: image('b').container! },
        }))
        await manager.pass(1100)
        assert.equal(images(manager), 'b b')
        assert.equal(status(manager), 'completed: update completed')
      })
    }
  }

  it('keeps the old tasks if there is no node for the new ones, and ends with the reason', async () => {
    for (const [failureAction, expected] of [
      ['pause', 'paused: update paused'],
      ['rollback', 'rollback_completed: rollback completed'],
    ] as const) {
      await using manager = await web(2, config({ order: 'start-first', failureAction }))
      const kept = manager.running('web').map((task) => task.id)
      const nowhere = placement({ constraints: ['node.labels.zone==moon'] })
      await manager.updateSpec('web', (spec) => ({ ...spec, task: { ...image('b'), placement: nowhere } }))
      await manager.pass(100_000, 10_000)
      assert.equal(status(manager), 'updating: update in progress')
      if (failureAction === 'pause') {
        await manager.stop()
        manager.start()
        await manager.pass(100_000, 10_000)
        assert.equal(status(manager), 'updating: update in progress', 'a new leader waits for the full time again')
      }
      await manager.pass(30_000, 10_000)
      const because =
        ' because there is no node for task X: no suitable node (scheduling constraints not satisfied on 2 nodes)'
      assert.equal(status(manager), failureAction === 'pause' ? expected + because : expected)
      assert.deepEqual(
        manager.running('web').map((task) => task.id),
        kept,
      )
    }
  })

  it('is not delayed by a replica that had no node before', async () => {
    await using manager = await TestManager.lead(2)
    const task = { ...image('a'), placement: placement({ maxReplicas: 1 }) }
    await manager.create('web', { mode: { kind: 'replicated', replicas: 3 }, task, update: config() })
    assert.equal(images(manager), 'a a')
    await manager.updateSpec('web', (spec) => ({ ...spec, task: { ...task, container: image('b').container! } }))
    await manager.pass(1100)
    assert.equal(images(manager), 'b b')
    assert.equal(status(manager), 'completed: update completed')
  })

  it('pauses on a failure', async () => {
    await using manager = await web(3, config())
    manager.agent.behave = (task) => (task.spec.container?.image === 'b' ? 'reject' : 'run')
    await manager.updateSpec('web', toImage('b'))
    assert.equal(status(manager), 'paused: update paused due to failure or early termination of task X')
    assert.equal(images(manager), 'a a a')
    await manager.pass(5000)
    assert.equal(images(manager), 'a a a')
  })

  for (const order of ['stop-first', 'start-first'] as const) {
    it(`with ${order} does not spread while paused, even if tasks fail or their node is drained`, async () => {
      await using manager = await web(3, config({ order }), undefined, 3)
      manager.agent.behave = (task) => (task.spec.container?.image === 'b' ? 'reject' : 'run')
      await manager.updateSpec('web', toImage('b'))
      assert.match(status(manager) ?? '', /^paused/)
      const before = images(manager)
      await manager.agent.end(manager.running('web')[0]!.id, TaskState.failed)
      await manager.pass(1500)
      assert.equal(images(manager), before)
      await manager.setNode('n1', (node) => ({ ...node, spec: { ...node.spec, availability: 'drain' } }))
      await manager.pass(1500)
      assert.equal(images(manager), before)
      assert.ok(manager.running('web').every((task) => task.nodeId !== 'n1'))
      manager.agent.behave = () => 'run'
      await manager.updateSpec('web', (spec) => spec)
      await manager.pass(3000)
      assert.equal(images(manager), 'b b b')
    })
  }

  it('pauses if a task ends while it is monitored, but not later', async () => {
    await using manager = await web(2, config({ monitorNs: 3e9, delayNs: 5e9 }))
    await manager.updateSpec('web', toImage('b'))
    await manager.pass(2000)
    const [made] = manager.running('web').filter((task) => task.spec.container?.image === 'b')
    await manager.agent.end(made!.id, TaskState.complete)
    await manager.quiet()
    assert.equal(status(manager), 'paused: update paused due to failure or early termination of task X')

    await using other = await web(2, config({ monitorNs: 1e9, delayNs: 5e9 }))
    await other.updateSpec('web', toImage('b'))
    await other.pass(2000)
    const [old] = other.running('web').filter((task) => task.spec.container?.image === 'b')
    await other.agent.end(old!.id, TaskState.failed)
    await other.quiet()
    assert.equal(status(other), 'updating: update in progress')
  })

  it('continues after failures with failure action continue', async () => {
    await using manager = await web(3, config({ failureAction: 'continue' }))
    let failures = 0
    manager.agent.behave = (task) => (task.spec.container?.image === 'b' && failures++ < 1 ? 'fail' : 'run')
    await manager.updateSpec('web', toImage('b'))
    await manager.pass(5000)
    assert.equal(status(manager), 'completed: update completed')
    assert.equal(images(manager), 'b b b')
  })

  it('tolerates failures up to the maximum ratio', async () => {
    await using manager = await web(4, config({ maxFailureRatio: 0.25 }))
    let failures = 0
    manager.agent.behave = (task) => (task.spec.container?.image === 'b' && failures++ < 1 ? 'fail' : 'run')
    await manager.updateSpec('web', toImage('b'))
    await manager.pass(5000)
    assert.equal(status(manager), 'completed: update completed')
  })

  it('with start-first is not undone after its end by a failure that it tolerated', async () => {
    await using manager = await web(
      4,
      config({ maxFailureRatio: 0.25, order: 'start-first', failureAction: 'rollback' }),
    )
    manager.agent.behave = (task) => (task.spec.container?.image === 'b' && task.slot === 2 ? 'reject' : 'run')
    await manager.updateSpec('web', toImage('b'))
    await manager.pass(30_000, 1000)
    assert.equal(status(manager), 'completed: update completed')
    assert.equal(images(manager), 'a b b b')
    manager.agent.behave = () => 'run'
    await manager.pass(3000)
    assert.equal(images(manager), 'b b b b')
  })

  it('rolls back to the previous spec', async () => {
    await using manager = await web(3, config({ failureAction: 'rollback' }), config())
    manager.agent.behave = (task) => (task.spec.container?.image === 'b' ? 'reject' : 'run')
    await manager.updateSpec('web', toImage('b'))
    assert.equal(status(manager), 'rollback_started: update rolled back due to failure or early termination of task X')
    assert.equal(images(manager), 'a a a')
    assert.equal(manager.service('web').previousSpec, undefined)
    // By this version, an update from a client that has seen only the failed spec is refused.
    assert.equal(manager.service('web').previousSpecVersion, 2)
    await manager.pass(1100)
    assert.equal(status(manager), 'rollback_completed: rollback completed')
  })

  it('is paused at a failure although the same spec was sent again since it began', async () => {
    await using manager = await web(3, config({ delayNs: 5e9 }))
    await manager.updateSpec('web', toImage('b'))
    await manager.updateSpec('web', (spec) => spec)
    assert.equal(status(manager), 'updating: update in progress')
    manager.agent.behave = () => 'reject'
    await manager.pass(5_100)
    assert.equal(status(manager), 'paused: update paused due to failure or early termination of task X')
  })

  it('is paused when the previous spec needs a network that was removed', async () => {
    await using manager = await web(3, config({ failureAction: 'rollback' }), config())
    const attachment = { target: 'gone', aliases: [], addresses: [], driverOptions: {} }
    await manager.store.update((tx) => {
      const old = tx.list('service')[0]!
      tx.update('service', { ...old, spec: { ...old.spec, task: { ...old.spec.task, networks: [attachment] } } })
    })
    manager.agent.behave = (task) => (task.spec.container?.image === 'b' ? 'reject' : 'run')
    await manager.updateSpec('web', toImage('b'))
    assert.equal(
      status(manager),
      'paused: update paused due to failure or early termination of task X; it cannot be rolled back: its previous spec needs network gone, which was removed',
    )
  })

  it('is paused when another service has taken the HTTP route of the previous spec', async () => {
    await using manager = await web(3, config({ failureAction: 'rollback' }), config())
    const labels = { 'skep.http': 'a.test=80' }
    await manager.updateSpec('web', (spec) => ({ ...spec, labels }))
    await manager.store.update((tx) => {
      const old = tx.list('service')[0]!
      tx.create('service', {
        ...old,
        id: 'other' as never,
        spec: { ...old.spec, name: 'other', mode: { kind: 'replicated', replicas: 0 } },
      })
    })
    manager.agent.behave = (task) => (task.spec.container?.image === 'b' ? 'reject' : 'run')
    await manager.updateSpec('web', (spec) => ({ ...toImage('b')(spec), labels: {} }))
    assert.match(
      status(manager) ?? '',
      /^paused: .*; it cannot be rolled back: HTTP route a.test is already in use by service 'other'/,
    )
  })

  it('pauses a rollback that fails', async () => {
    await using manager = await web(2, config({ failureAction: 'rollback' }), config())
    const first = new Set(manager.running('web').map(({ id }) => id))
    manager.agent.behave = ({ id }) => (first.has(id) ? 'run' : 'fail')
    await manager.updateSpec('web', toImage('b'))
    await manager.pass(2000)
    assert.equal(status(manager), 'rollback_paused: rollback paused due to failure or early termination of task X')
  })

  it('is replaced by the rollout of a newer spec', async () => {
    await using manager = await web(3, config({ delayNs: 5e9 }))
    await manager.updateSpec('web', toImage('b'))
    assert.equal(images(manager), 'a a b')
    await manager.updateSpec('web', toImage('c'))
    await manager.pass(12_000)
    assert.equal(images(manager), 'c c c')
    await manager.pass(1100)
    assert.equal(status(manager), 'completed: update completed')
  })

  it('keeps its delay and monitoring period when the clock is set back', async () => {
    await using manager = await web(2, config({ delayNs: 2e9 }))
    await manager.updateSpec('web', toImage('b'))
    manager.clock.setWall(-3_600_000)
    await manager.pass(2100)
    assert.equal(images(manager), 'b b')
    manager.clock.setWall(-3_600_000)
    await manager.pass(1100)
    assert.equal(status(manager), 'completed: update completed')
  })

  it('counts a task that fails while it is monitored, although the clock was set forward', async () => {
    await using manager = await web(2, config({ delayNs: 2e9, monitorNs: 3e9 }))
    await manager.updateSpec('web', toImage('b'))
    manager.clock.setWall(3_600_000)
    await manager.pass(1000)
    assert.equal(images(manager), 'a b')
    const first = manager.running('web').find((task) => task.spec.container?.image === 'b')
    await manager.agent.end(first!.id, TaskState.failed)
    await manager.quiet()
    assert.equal(status(manager), 'paused: update paused due to failure or early termination of task X')
  })

  it('continues under a new leader', async () => {
    await using manager = await web(4, config({ delayNs: 2e9 }))
    await manager.updateSpec('web', toImage('b'))
    await manager.stop()
    manager.start()
    await manager.quiet()
    await manager.pass(8000)
    assert.equal(images(manager), 'b b b b')
    assert.equal(status(manager), 'completed: update completed')
  })

  it('does not start when a service is only scaled', async () => {
    await using manager = await web(2, config())
    const before = manager.running('web').map((task) => task.id)
    await manager.updateSpec('web', (spec) => ({ ...spec, mode: { kind: 'replicated', replicas: 4 } }))
    assert.equal(manager.running('web').length, 4)
    assert.ok(before.every((id) => manager.running('web').some((task) => task.id === id)))
    assert.equal(status(manager), undefined)
  })

  it('keeps tasks whose nodes meet new constraints', async () => {
    await using manager = await web(2, config())
    const before = manager.running('web').map((task) => task.id)
    await manager.updateSpec('web', (spec) => ({
      ...spec,
      task: {
        ...spec.task,
        placement: { constraints: ['node.role==worker'], preferences: [], maxReplicas: 0, platforms: [] },
      },
    }))
    assert.deepEqual(
      manager.running('web').map((task) => task.id),
      before,
    )
  })

  it('replaces tasks that wait for resources', async () => {
    await using manager = await TestManager.lead(1)
    const big = (memoryBytes: number) => ({
      ...image('a'),
      resources: { reservations: { nanoCpus: 0, memoryBytes, generic: [] } },
    })
    await manager.create('web', { task: big(1e15), update: config() })
    assert.match(manager.tasks('web')[0]!.status.err, /^no suitable node \(insufficient memory on 1 node\)$/)
    await manager.updateSpec('web', (spec) => ({ ...spec, task: big(1e6) }))
    assert.equal(manager.running('web').length, 1)
  })
})
