import { strict as assert } from 'node:assert'
import type { Availability } from '#model/node.js'
import { TaskState } from '#model/task-state.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { containerSpec, taskSpec } from '#test/support/cluster/objects.js'

const nodesOf = (manager: TestManager) =>
  manager
    .running('agent')
    .map((task) => task.nodeId)
    .sort()
    .join(' ')
const setAvailability = (manager: TestManager, id: string, availability: Availability) =>
  manager.setNode(id, (node) => ({ ...node, spec: { ...node.spec, availability } }))
const onLabel = taskSpec({
  placement: { constraints: ['node.labels.zone==east'], preferences: [], maxReplicas: 0, platforms: [] },
})

describe('a global service', () => {
  it('runs one task on every node, also on new ones', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('agent', { mode: { kind: 'global' } })
    assert.equal(nodesOf(manager), 'n1 n2')
    await manager.store.update((tx) => tx.create('node', testNode('n3')))
    await manager.quiet()
    assert.equal(nodesOf(manager), 'n1 n2 n3')
  })

  it('leaves a drained node, and returns when it is active', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('agent', { mode: { kind: 'global' } })
    await setAvailability(manager, 'n1', 'drain')
    assert.equal(nodesOf(manager), 'n2')
    await setAvailability(manager, 'n1', 'active')
    assert.equal(nodesOf(manager), 'n1 n2')
  })

  it('updates the task of a paused node only when the node is active again', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('agent', { mode: { kind: 'global' } })
    await setAvailability(manager, 'n1', 'pause')
    await manager.updateSpec('agent', (spec) => ({
      ...spec,
      task: taskSpec({ container: containerSpec({ image: 'b' }) }),
    }))
    await manager.pass(6000, 500)
    const images = () =>
      manager
        .running('agent')
        .map((task) => `${task.nodeId} ${task.spec.container?.image}`)
        .sort()
    assert.deepEqual(images(), ['n1 busybox:latest', 'n2 b'])
    await setAvailability(manager, 'n1', 'active')
    await manager.pass(6000, 500)
    assert.deepEqual(images(), ['n1 b', 'n2 b'])
  })

  it('updates a node that becomes active while an update is monitored', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('agent', { mode: { kind: 'global' } })
    await setAvailability(manager, 'n1', 'pause')
    await manager.updateSpec('agent', (spec) => ({
      ...spec,
      task: taskSpec({ container: containerSpec({ image: 'b' }) }),
    }))
    await setAvailability(manager, 'n1', 'active')
    assert.deepEqual(
      manager.running('agent').map((task) => task.spec.container?.image),
      ['b', 'b'],
    )
    await manager.pass(5100, 500)
    assert.equal(manager.service('agent').updateStatus?.state, 'completed')
  })

  it('shuts down its task on a node that is down, and starts one when the node is back', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('agent', { mode: { kind: 'global' } })
    await manager.setNode('n1', (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    assert.equal(nodesOf(manager), 'n2')
    await manager.setNode('n1', (node) => ({ ...node, status: { ...node.status, state: 'ready' } }))
    assert.equal(nodesOf(manager), 'n1 n2')
  })

  it('follows the node labels in its constraints', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('agent', { mode: { kind: 'global' }, task: onLabel })
    assert.equal(nodesOf(manager), '')
    await manager.setNode('n2', (node) => ({ ...node, spec: { ...node.spec, labels: { zone: 'east' } } }))
    assert.equal(nodesOf(manager), 'n2')
    await manager.setNode('n2', (node) => ({ ...node, spec: { ...node.spec, labels: {} } }))
    assert.equal(nodesOf(manager), '')
  })

  it('restarts a failed task on the same node after the delay', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('agent', { mode: { kind: 'global' } })
    const task = manager.running('agent').find(({ nodeId }) => nodeId === 'n1')
    await manager.agent.end(task!.id, TaskState.failed)
    await manager.quiet()
    assert.equal(nodesOf(manager), 'n2')
    await manager.pass(5100, 500)
    assert.equal(nodesOf(manager), 'n1 n2')
  })

  it('reports why a task does not fit its node', async () => {
    await using manager = await TestManager.lead(1)
    const task = taskSpec({ resources: { reservations: { nanoCpus: 9e9, memoryBytes: 0, generic: [] } } })
    await manager.create('agent', { mode: { kind: 'global' }, task })
    assert.equal(manager.tasks('agent')[0]?.status.err, 'no suitable node (insufficient CPU on 1 node)')
  })
})
