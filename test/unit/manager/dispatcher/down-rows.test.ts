import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { NetworkTables } from '#manager/dispatcher/network-tables.js'
import { finishSteps } from '#manager/store/steps.js'
import type { NodeId, ServiceId } from '#model/ids.js'
import type { NodeState } from '#model/node.js'
import { TaskState } from '#model/task-state.js'
import { networkSpec, node, task } from '#test/support/cluster/objects.js'
import { eventually } from '#test/support/eventually.js'
import { controlFixture } from '../control/fixture.js'

describe('the row of a task whose node is down', () => {
  it('says so, until the node returns, and says when another task has taken its place', async () => {
    const { control, store } = controlFixture()
    const stored = await control.createNetwork(networkSpec('data'))
    const network = { ...stored, driverState: { name: 'overlay', options: {} } }
    const inSlot = (id: string, nodeId: string, state: TaskState, last: number) =>
      task(id, {
        serviceId: 'db' as ServiceId,
        nodeId: nodeId as NodeId,
        status: { ...task(id).status, state },
        networks: [{ aliases: [], driverOptions: {}, network, addresses: [`10.0.1.${last}/24`] }],
      })
    await store.update((tx) => {
      tx.update('network', network)
      tx.create('node', node('far'))
      tx.create('task', { ...inSlot('t1', 'far', TaskState.running, 3), desiredState: TaskState.shutdown })
    })
    const tables = new NetworkTables()
    finishSteps(tables.read(store.view()))
    const sent: (string | undefined)[] = []
    using _watch = store.watch((event) => {
      for (const { change } of tables.observe(store.view(), event))
        if (change.endpoint?.taskId === 't1') sent.push(change.endpoint.nodeDown)
      return false
    })
    const setState = (state: NodeState) =>
      store.update((tx) => {
        const far = must(tx.get('node', 'far'), 'the node exists')
        tx.update('node', { ...far, status: { ...far.status, state } })
      })
    for (const state of ['disconnected', 'unknown', 'down', 'ready', 'down'] as const) await setState(state)
    await store.update((tx) => tx.create('task', inSlot('t2', '', TaskState.pending, 4)))
    assert.deepEqual(sent, ['waiting', undefined, 'waiting'])
    await store.update((tx) => {
      const { meta } = must(tx.get('task', 't2'), 'the task exists')
      tx.update('task', { ...inSlot('t2', 'near', TaskState.assigned, 4), meta })
    })
    await eventually('the row is sent again', () => sent.length > 3)
    assert.deepEqual(sent.slice(3), ['replaced'])
  })
})
