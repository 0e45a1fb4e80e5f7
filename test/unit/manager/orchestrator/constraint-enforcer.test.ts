import { strict as assert } from 'node:assert'
import type { Node } from '#model/node.js'
import type { Resources } from '#model/services/resources.js'
import type { TaskSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { taskSpec } from '#test/support/cluster/objects.js'

const onLabel = taskSpec({
  placement: { constraints: ['node.labels.zone==east'], preferences: [], maxReplicas: 0, platforms: [] },
})
const reserving = (some: Partial<Resources>): TaskSpec =>
  taskSpec({ resources: { reservations: { nanoCpus: 0, memoryBytes: 0, generic: [], ...some } } })
const having =
  (zone: string, resources: Resources) =>
  (node: Node): Node => ({
    ...node,
    spec: { ...node.spec, labels: { zone } },
    description: { ...node.description!, resources },
  })

describe('the constraint enforcer', () => {
  it('moves tasks off a node that lost its label', async () => {
    await using manager = await TestManager.lead(2)
    for (const id of ['n1', 'n2'])
      await manager.setNode(id, (node) => ({ ...node, spec: { ...node.spec, labels: { zone: 'east' } } }))
    await manager.create('web', { mode: { kind: 'replicated', replicas: 2 }, task: onLabel })
    await manager.setNode('n1', (node) => ({ ...node, spec: { ...node.spec, labels: { zone: 'west' } } }))
    const rejected = manager.tasks('web').find((task) => task.status.state === TaskState.rejected)
    assert.equal(rejected?.status.message, 'task rejected by constraint enforcer')
    assert.equal(rejected?.status.err, 'assigned node no longer meets constraints')
    await manager.pass(5100, 500)
    assert.deepEqual(
      manager.running('web').map((task) => task.nodeId),
      ['n2', 'n2'],
    )
  })

  it('checks the constraints of the service, which may be newer than the task’s', async () => {
    await using manager = await TestManager.lead(2)
    for (const id of ['n1', 'n2'])
      await manager.setNode(id, (node) => ({ ...node, spec: { ...node.spec, labels: { zone: 'east' } } }))
    await manager.create('web', { mode: { kind: 'replicated', replicas: 2 } })
    const before = manager.running('web').map((task) => task.id)
    await manager.updateSpec('web', (spec) => ({ ...spec, task: onLabel }))
    assert.deepEqual(
      manager.running('web').map((task) => task.id),
      before,
    )
    await manager.setNode('n1', (node) => ({ ...node, spec: { ...node.spec, labels: {} } }))
    await manager.pass(5100, 500)
    assert.deepEqual(
      manager.running('web').map((task) => task.nodeId),
      ['n2', 'n2'],
    )
  })

  it('removes the newest tasks from a node that has become too small', async () => {
    await using manager = await TestManager.lead(1)
    const task = taskSpec({ resources: { reservations: { nanoCpus: 1e9, memoryBytes: 0, generic: [] } } })
    await manager.create('web', { mode: { kind: 'replicated', replicas: 4 }, task })
    assert.equal(manager.running('web').length, 4)
    await manager.setNode('n1', (node) => ({
      ...node,
      description: { ...node.description!, resources: { nanoCpus: 2.5e9, memoryBytes: 1e9, generic: [] } },
    }))
    assert.equal(manager.running('web').length, 2)
  })

  const gpu = [{ kind: 'gpu', count: 1 }]
  for (const { what, task, later } of [
    { what: 'a constraint', task: onLabel },
    { what: 'a constraint that only their service has', task: taskSpec(), later: onLabel },
    { what: 'processors', task: reserving({ nanoCpus: 1e9 }) },
    { what: 'memory', task: reserving({ memoryBytes: 1e9 }) },
    { what: 'a device', task: reserving({ generic: gpu }) },
  ])
    it(`rejects tasks that need ${what}, if their node changed while no manager led`, async () => {
      await using manager = await TestManager.lead(1)
      await manager.setNode('n1', having('east', { nanoCpus: 2e9, memoryBytes: 2e9, generic: gpu }))
      await manager.create('web', { mode: { kind: 'replicated', replicas: 1 }, task })
      if (later) await manager.updateSpec('web', (spec) => ({ ...spec, task: later }))
      await manager.stop()
      await manager.setNode('n1', having('west', { nanoCpus: 1, memoryBytes: 1, generic: [] }))
      const [running] = manager.running('web')
      assert.ok(running)
      manager.start()
      await manager.quiet()
      assert.equal(manager.store.view().get('task', running.id)?.status.message, 'task rejected by constraint enforcer')
    })
})
