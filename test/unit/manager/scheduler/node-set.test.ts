import { strict as assert } from 'node:assert'
import { NodeSet } from '#manager/scheduler/node-set.js'
import type { NodeId } from '#model/ids.js'
import type { Node } from '#model/node.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { task } from '#test/support/cluster/objects.js'

const meta = { version: 1, createdAtMs: 0, updatedAtMs: 0 }
const node = (id: string): Node => ({ ...testNode(id), meta })
const placed = (id: string, nodeId: string, state: TaskState = TaskState.running): Task => {
  const made = task(id, { nodeId: nodeId as NodeId })
  return { ...made, meta, status: { ...made.status, state } }
}
const on = (nodes: NodeSet, id: string) => [...(nodes.get(id)?.tasks.keys() ?? [])]

describe('the scheduler’s set of nodes', () => {
  it('gives a new node the tasks that were seen before it, except those that have ended', () => {
    const nodes = new NodeSet()
    for (const id of ['a', 'b', 'c']) nodes.setTask(placed(id, 'n1'))
    nodes.setTask(placed('b', 'n1', TaskState.complete))
    nodes.removeTask(placed('c', 'n1'))
    nodes.setNode(node('n1'))
    assert.deepEqual(on(nodes, 'n1'), ['a'])
  })

  it('reports once that a task has freed its resources', () => {
    const nodes = new NodeSet()
    nodes.setNode(node('n1'))
    assert.equal(nodes.setTask(placed('a', 'n1')), false)
    assert.equal(nodes.setTask(placed('a', 'n1', TaskState.failed)), true)
    assert.equal(nodes.setTask(placed('a', 'n1', TaskState.failed)), false)
    assert.deepEqual(on(nodes, 'n1'), [])
  })

  it('forgets the tasks of a removed node', () => {
    const nodes = new NodeSet()
    nodes.setNode(node('n1'))
    nodes.setTask(placed('a', 'n1'))
    nodes.removeNode('n1')
    assert.equal(nodes.get('n1'), undefined)
    nodes.setNode(node('n1'))
    assert.deepEqual(on(nodes, 'n1'), [])
    assert.equal(nodes.removeTask(placed('a', 'n1')), false)
  })
})
