import { strict as assert } from 'node:assert'
import { reconcileGlobal } from '#manager/orchestrator/global/reconcile.js'
import type { NodeId, ServiceId } from '#model/ids.js'
import type { Node } from '#model/node.js'
import type { Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { service, serviceSpec, task } from '#test/support/cluster/objects.js'

const meta = { version: 1, createdAtMs: 0, updatedAtMs: 0 }
const global: Service = { ...service('agent', { spec: serviceSpec('agent', { mode: { kind: 'global' } }) }), meta }
const node = (id: string, change: (node: Node) => Partial<Node> = () => ({})): Node => {
  const made = { ...testNode(id), meta }
  return { ...made, ...change(made) }
}
const on = (nodeId: string, desiredState: TaskState = TaskState.running): Task => {
  const made = task(`on-${nodeId}`, {
    serviceId: 'agent' as ServiceId,
    slot: 0,
    nodeId: nodeId as NodeId,
    desiredState,
  })
  return { ...made, meta, status: { ...made.status, state: TaskState.running } }
}

/** The steps and updates of the plan, one per line, with their causes. */
function steps(nodes: Node[], tasks: Task[]): string[] {
  const plan = reconcileGlobal({
    service: global,
    tasks,
    nodes,
    node: (id) => nodes.find((one) => one.id === id),
    restarts: () => undefined,
    slotWithVolume: () => undefined,
  })
  const lines = plan.steps.map(
    (step) => `${step.kind} ${step.kind === 'create' ? JSON.stringify(step.place) : step.task.id}: ${step.cause}`,
  )
  return [...lines, ...plan.update.map(({ key }) => `update ${key}`)].sort()
}

describe('reconciling a global service', () => {
  it('creates a task on each node that is ready and active', () => {
    const paused = node('n2', ({ spec }) => ({ spec: { ...spec, availability: 'pause' } }))
    const unknown = node('n3', ({ status }) => ({ status: { ...status, state: 'unknown' } }))
    assert.deepEqual(steps([node('n1'), paused, unknown], []), [
      'create {"nodeId":"n1"}: node has no task of the service',
    ])
  })

  it('shuts down tasks on drained, down and removed nodes, once', () => {
    const drained = node('n1', ({ spec }) => ({ spec: { ...spec, availability: 'drain' } }))
    const down = node('n2', ({ status }) => ({ status: { ...status, state: 'down' } }))
    assert.deepEqual(steps([drained, down], [on('n1'), on('n2'), on('gone')]), [
      'shutdown on-gone: node removed',
      'shutdown on-n1: node drained',
      'shutdown on-n2: node down',
    ])
    assert.deepEqual(
      steps(
        [drained, down],
        [on('n1', TaskState.shutdown), on('n2', TaskState.shutdown), on('gone', TaskState.remove)],
      ),
      [],
    )
  })

  it('keeps tasks in their place, and lets an update replace those on active nodes', () => {
    const paused = node('n2', ({ spec }) => ({ spec: { ...spec, availability: 'pause' } }))
    assert.deepEqual(steps([node('n1'), paused], [on('n1'), on('n2')]), ['update n1'])
  })
})
