import { strict as assert } from 'node:assert'
import { Availability } from '#model/node.js'
import { TaskState } from '#model/task-state.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, taskSpec } from '#test/support/cluster/objects.js'

const image = (name: string) => taskSpec({ container: containerSpec({ image: name }) })

describe('a replicated service', () => {
  it('spreads its tasks over the nodes', async () => {
    await using manager = await TestManager.lead(3)
    await manager.create('web', { mode: { kind: 'replicated', replicas: 6 } })
    assert.equal(manager.running('web').length, 6)
    const perNode = ['n1', 'n2', 'n3'].map((id) => manager.running('web').filter((task) => task.nodeId === id).length)
    assert.deepEqual(perNode, [2, 2, 2])
    assert.deepEqual(
      manager
        .running('web')
        .map((task) => task.slot)
        .sort(),
      [1, 2, 3, 4, 5, 6],
    )
  })

  it('scales down on the fullest nodes first, and deletes the stopped tasks', async () => {
    await using manager = await TestManager.lead(3)
    await manager.create('web', { mode: { kind: 'replicated', replicas: 6 } })
    await manager.updateSpec('web', (spec) => ({ ...spec, mode: { kind: 'replicated', replicas: 3 } }))
    await manager.pass(300)
    assert.deepEqual(
      manager
        .running('web')
        .map((task) => task.nodeId)
        .sort(),
      ['n1', 'n2', 'n3'],
    )
    assert.equal(manager.tasks('web').length, 3)
    await manager.updateSpec('web', (spec) => ({ ...spec, mode: { kind: 'replicated', replicas: 0 } }))
    await manager.pass(300)
    assert.equal(manager.tasks('web').length, 0)
  })

  it('replaces a failed task in its slot after the delay', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web', {
      task: taskSpec({ restart: { condition: 'any', delayNs: 2e9, maxAttempts: 0, windowNs: 0 } }),
    })
    const [first] = manager.running('web')
    await manager.agent.end(first!.id, TaskState.failed)
    await manager.quiet()
    assert.deepEqual(manager.table('web'), ['1@n1 busybox:latest failed>shutdown', '1@n1 busybox:latest ready>ready'])
    await manager.pass(1900)
    assert.equal(manager.running('web').length, 0)
    await manager.pass(200)
    assert.deepEqual(manager.table('web'), [
      '1@n1 busybox:latest failed>shutdown',
      '1@n1 busybox:latest running>running',
    ])
  })

  it('ends a crash loop when the restart attempts are used up', async () => {
    await using manager = await TestManager.lead(1)
    manager.agent.behave = () => 'fail'
    await manager.create('web', {
      task: taskSpec({ restart: { condition: 'any', delayNs: 1e9, maxAttempts: 3, windowNs: 0 } }),
    })
    await manager.pass(10_000)
    assert.equal(manager.tasks('web').length, 4)
    assert.ok(
      manager
        .tasks('web')
        .every((task) => task.status.state === TaskState.failed && task.desiredState === TaskState.shutdown),
    )
  })

  for (const [direction, byMs] of [
    ['back', -3_600_000],
    ['forward', 3_600_000],
  ] as const) {
    it(`ends a crash loop within the restart window, although the clock is set ${direction}`, async () => {
      await using manager = await TestManager.lead(1)
      manager.agent.behave = () => 'fail'
      await manager.create('web', {
        task: taskSpec({ restart: { condition: 'any', delayNs: 1e9, maxAttempts: 3, windowNs: 60e9 } }),
      })
      await manager.pass(2500)
      manager.clock.setWall(byMs)
      await manager.pass(10_000)
      assert.equal(manager.tasks('web').length, 4)
      // A new leader reads the history from the tasks, and does not restart them either.
      await manager.stop()
      manager.start()
      await manager.pass(10_000)
      assert.equal(manager.tasks('web').length, 4)
      assert.equal(manager.tasks('web').filter(({ desiredState }) => desiredState < TaskState.shutdown).length, 0)
    })
  }

  describe('with a restart window that is shorter than the delay', () => {
    const restart = { condition: 'any', delayNs: 5e9, maxAttempts: 3, windowNs: 2e9 } as const

    it('ends a crash loop, also under a new leader', async () => {
      await using manager = await TestManager.lead(1)
      manager.agent.behave = () => 'fail'
      await manager.create('web', { task: taskSpec({ restart }) })
      await manager.pass(11_000, 500)
      await manager.stop()
      manager.start()
      await manager.pass(60_000, 500)
      assert.equal(manager.tasks('web').length, 4)
      assert.equal(manager.tasks('web').filter(({ desiredState }) => desiredState < TaskState.shutdown).length, 0)
    })

    it('stops restarting tasks that fail before they run', async () => {
      await using manager = await TestManager.lead(1)
      manager.agent.behave = () => 'hang'
      await manager.create('web', { task: taskSpec({ restart }) })
      for (let attempt = 1; attempt <= 6; attempt++) {
        await manager.pass(20_000, 1000)
        const [last] = manager.tasks('web').filter(({ desiredState }) => desiredState === TaskState.running)
        if (last) await manager.agent.end(last.id, TaskState.failed)
        await manager.quiet()
      }
      assert.equal(manager.tasks('web').length, 4)
    })

    it('keeps restarting tasks that run for longer than the window', async () => {
      await using manager = await TestManager.lead(1)
      await manager.create('web', { task: taskSpec({ restart }) })
      for (let attempt = 1; attempt <= 6; attempt++) {
        await manager.pass(8000, 1000)
        await manager.agent.end(manager.running('web')[0]!.id, TaskState.failed)
        await manager.quiet()
      }
      await manager.pass(8000, 1000)
      assert.equal(manager.running('web').length, 1)
    })
  })

  it('keeps a limited task history during an endless crash loop', async () => {
    await using manager = await TestManager.lead(1)
    manager.agent.behave = () => 'fail'
    await manager.create('web', {
      task: taskSpec({ restart: { condition: 'any', delayNs: 1e8, maxAttempts: 0, windowNs: 0 } }),
    })
    await manager.pass(5_000)
    assert.ok(manager.tasks('web').length <= 8, `${manager.tasks('web').length} tasks`)
  })

  it('does not restart a completed task with condition on-failure', async () => {
    await using manager = await TestManager.lead(1)
    manager.agent.behave = () => 'complete'
    await manager.create('web', {
      task: taskSpec({ restart: { condition: 'on-failure', maxAttempts: 0, windowNs: 0 } }),
    })
    await manager.pass(10_000)
    assert.deepEqual(manager.table('web'), ['1@n1 busybox:latest complete>shutdown'])
  })

  it('replaces the tasks of a node that goes down at once', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('web', { mode: { kind: 'replicated', replicas: 2 } })
    manager.agent.silent.add('n1')
    await manager.setNode('n1', (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    assert.deepEqual(manager.running('web').filter((task) => task.nodeId === 'n2').length, 2)
  })

  it('replaces the tasks of a removed node, which become orphaned', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('web', { mode: { kind: 'replicated', replicas: 2 } })
    manager.agent.silent.add('n1')
    await manager.store.update((tx) => tx.remove('node', 'n1'))
    await manager.quiet()
    assert.deepEqual(
      manager
        .table('web')
        .map((line) => line.slice(1))
        .sort(),
      [
        '@n1 busybox:latest orphaned>shutdown',
        '@n2 busybox:latest running>running',
        '@n2 busybox:latest running>running',
      ],
    )
  })

  it('does not count the loss of a node as a restart attempt', async () => {
    await using manager = await TestManager.lead(3)
    const restart = { condition: 'any', delayNs: 1e9, maxAttempts: 1, windowNs: 0 } as const
    await manager.create('web', { task: taskSpec({ restart }) })
    const [first] = manager.running('web')
    manager.agent.silent.add(first!.nodeId)
    await manager.setNode(first!.nodeId, (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    await manager.agent.end(manager.running('web').find(({ nodeId }) => nodeId !== first!.nodeId)!.id, TaskState.failed)
    await manager.pass(1200)
    assert.equal(manager.running('web').filter(({ nodeId }) => nodeId !== first!.nodeId).length, 1)
  })

  it('starts replacements for the tasks of a drained node only after these have stopped', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('web', { mode: { kind: 'replicated', replicas: 4 } })
    manager.agent.behave = () => 'stubborn'
    await manager.setNode('n1', (node) => ({ ...node, spec: { ...node.spec, availability: Availability.drain } }))
    assert.equal(manager.table('web').filter((line) => line === `${line[0]}@n2 busybox:latest ready>ready`).length, 2)
    manager.agent.behave = () => 'run'
    await manager.agent.poke()
    await manager.quiet()
    assert.equal(manager.running('web').filter((task) => task.nodeId === 'n2').length, 4)
  })

  it('with start-first keeps each task of a drained node until its replacement runs', async () => {
    await using manager = await TestManager.lead(2)
    const update = {
      parallelism: 1,
      delayNs: 0,
      failureAction: 'pause',
      maxFailureRatio: 0,
      order: 'start-first',
    } as const
    await manager.create('web', { mode: { kind: 'replicated', replicas: 2 }, update })
    const before = new Set(manager.tasks('web').map((task) => task.id))
    manager.agent.behave = (task) => (before.has(task.id) ? 'run' : 'hang')
    await manager.setNode('n1', (node) => ({ ...node, spec: { ...node.spec, availability: Availability.drain } }))
    assert.equal(manager.running('web').length, 2)
    manager.agent.behave = () => 'run'
    await manager.agent.poke()
    await manager.quiet()
    assert.deepEqual(
      manager.running('web').map((task) => task.nodeId),
      ['n2', 'n2'],
    )
    assert.equal(manager.service('web').updateStatus, undefined)
  })

  it('deletes its tasks when it is removed', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web', { mode: { kind: 'replicated', replicas: 3 } })
    await manager.store.update((tx) => tx.remove('service', 'web'))
    await manager.quiet()
    assert.equal(manager.tasks('web').length, 0)
  })

  it('finishes its restart delay under a new leader', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web', {
      task: taskSpec({ restart: { condition: 'any', delayNs: 5e9, maxAttempts: 0, windowNs: 0 } }),
    })
    await manager.agent.end(manager.running('web')[0]!.id, TaskState.failed)
    await manager.quiet()
    await manager.pass(2000)
    await manager.stop()
    manager.start()
    await manager.pass(2800)
    assert.equal(manager.running('web').length, 0)
    await manager.pass(400)
    assert.equal(manager.running('web').length, 1)
  })

  it('starts 2,000 replicas on 20 nodes', async () => {
    await using manager = await TestManager.lead(20)
    await manager.create('web', { mode: { kind: 'replicated', replicas: 2000 } })
    assert.equal(manager.running('web').length, 2000)
  }).timeout(30_000)

  it('starts 50 replicas on one node at once', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web', { mode: { kind: 'replicated', replicas: 50 }, task: image('a') })
    assert.equal(manager.running('web').length, 50)
  })
})
