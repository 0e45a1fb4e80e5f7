import { strict as assert } from 'node:assert'
import type { ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { waitsForPredecessor } from '#model/task.js'
import { newTask } from '#manager/orchestrator/task-factory.js'
import { schedulerLoop } from '#manager/scheduler/scheduler.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { config, image, images, placement, reservations, status, toImage, web } from './fixture.js'

describe('a rolling update with start-first', () => {
  for (const mode of [{ kind: 'replicated', replicas: 1 }, { kind: 'global' }] as const) {
    it(`leaves one task in a slot of a ${mode.kind} service whose two tasks were both restarted`, async () => {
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

  it('makes room for a new task that was waiting for it before the leader changed', async () => {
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

  it('never runs fewer tasks than desired', async () => {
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

  it('keeps the old task if its replacement never runs', async () => {
    await using manager = await web(2, config({ order: 'start-first' }))
    manager.agent.behave = (task) => (task.spec.container?.image === 'b' ? 'hang' : 'run')
    await manager.updateSpec('web', toImage('b'))
    await manager.pass(20_000, 1000)
    assert.equal(images(manager), 'a a')
    assert.equal(status(manager), 'updating: update in progress')
  })

  it('leaves one task in each slot after failed attempts', async () => {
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

  it('replaces attempts that hang', async () => {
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
      it(`stops old tasks first if a ${mode.kind} service needs ${what}`, async () => {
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

  it('is not undone after its end by a failure that it tolerated', async () => {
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
})
