import { strict as assert } from 'node:assert'
import { TaskState } from '#model/task-state.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { config, image, images, placement, status, toImage, web } from './fixture.js'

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
