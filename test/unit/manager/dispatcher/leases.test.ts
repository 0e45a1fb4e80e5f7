import { strict as assert } from 'node:assert'
import { unavailable } from '#base/errors.js'
import { LeaseGrants } from '#manager/dispatcher/lease-grants.js'
import { TaskState } from '#model/task-state.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { task } from '#test/support/cluster/objects.js'

describe('the leases that a leader grants', () => {
  it('are those of the tasks that the node has, and that were not given up', async () => {
    const { store, clock } = createTestStore()
    const tasks = [
      ['own', 'n1', TaskState.running],
      ['orphaned', 'n1', TaskState.orphaned],
      ['foreign', 'n2', TaskState.running],
    ] as const
    await store.update((tx) => {
      for (const [id, nodeId, state] of tasks)
        tx.create('task', { ...task(id), nodeId: nodeId as never, status: { ...task(id).status, state } })
    })
    const granted = await new LeaseGrants({ store, clock }).grant('n1', ['own', 'orphaned', 'foreign', 'unknown'])
    assert.deepEqual(granted, ['own'])
  })

  it('are none without a quorum', async () => {
    const grants = new LeaseGrants({ ...createTestStore(), confirmLead: () => Promise.reject(unavailable('deposed')) })
    await assert.rejects(grants.grant('n1', []), /deposed/)
  })

  it('count from the last contact, or from the start of its term', async () => {
    const { store, clock } = createTestStore()
    const grants = new LeaseGrants({ store, clock })
    grants.recordContact('n2')
    await clock.advance(60_000)
    grants.start()
    await clock.advance(5_000)
    grants.recordContact('n1')
    await clock.advance(1_000)
    assert.deepEqual([grants.silentForMs('n1'), grants.silentForMs('n2')], [1_000, 6_000])
  })
})
