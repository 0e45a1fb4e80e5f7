import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { MemoryStore } from '#manager/store/memory-store.js'
import { storeChangeCodec, wireChangeCodec } from '#manager/store/wire-codec.js'
import type { NodeId } from '#model/ids.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { cluster, task } from '#test/support/cluster/objects.js'

/** A leader and a follower with the task t1. */
async function startSwarm() {
  const { store, cluster: group, clock } = createTestStore({ codec: wireChangeCodec })
  const follower = new MemoryStore(group, wireChangeCodec, clock)
  group.add(follower)
  await store.update((tx) => {
    tx.create('cluster', cluster('c'))
    tx.create('task', task('t1', { jobIteration: 2 }))
  })
  return {
    store,
    group,
    clock,
    change: (edit: (old: Task) => Task) =>
      store.update((tx) => tx.update('task', edit(must(tx.get('task', 't1'), 'the task is there')))),
    lastActions: () =>
      storeChangeCodec.decode(must(group.log.at(-1), 'it has entries')).actions.map((one) => one.action),
    /** The task, which has to be the same on both managers. */
    agreed(): Task | undefined {
      assert.deepEqual(follower.view().list('task'), store.view().list('task'))
      return follower.view().get('task', 't1')
    },
  }
}

const running = (old: Task): Task => ({
  ...old,
  status: { ...old.status, state: TaskState.running, message: 'started' },
})

describe('the steps of a task in the log', () => {
  const steps: Record<string, (old: Task) => Task> = {
    'a node': (old) => ({ ...old, nodeId: 'n1' as NodeId }),
    'a status': running,
    'a desired state': (old) => ({ ...old, desiredState: TaskState.shutdown }),
  }
  for (const [name, step] of Object.entries(steps))
    it(`have only what changed: ${name}`, async () => {
      const swarm = await startSwarm()
      const before = must(swarm.agreed(), 'the task is there')
      await swarm.clock.advance(5)
      await swarm.change(step)
      assert.deepEqual(swarm.lastActions(), ['progress'])
      const meta = { version: 2, createdAtMs: before.meta.createdAtMs, updatedAtMs: before.meta.createdAtMs + 5 }
      assert.deepEqual(swarm.agreed(), { ...step(before), meta })
    })

  it('get the failure that they have only as a text, when they are read', () => {
    const old = { ...task('t1'), meta: { version: 1, createdAtMs: 1, updatedAtMs: 1 } }
    const status = { ...old.status, state: TaskState.failed, err: 'the host was shut down' }
    const before = new Map([[old.id, old]])
    const step = wireChangeCodec.encode(
      { actions: [{ table: 'task', action: 'update', object: { ...old, status } }] },
      before,
    )
    assert.equal(storeChangeCodec.decode(step).actions[0]?.action, 'progress')
    const object = {
      ...old,
      meta: { ...old.meta, version: 0 },
      status: { ...status, failure: { kind: 'host-shut-down' } },
    }
    assert.deepEqual(wireChangeCodec.decode(step, before).actions, [{ table: 'task', action: 'update', object }])
  })

  const others: Record<string, (old: Task) => Task> = {
    changes: (old) => ({ ...running(old), slot: 7 }),
    'is added': (old) => ({ ...running(old), logDriver: { name: 'none', options: {} } }),
    'is taken away': ({ jobIteration: _, ...old }) => running(old),
  }
  for (const [name, edit] of Object.entries(others))
    it(`have the whole task if another field ${name}`, async () => {
      const swarm = await startSwarm()
      await swarm.change(edit)
      assert.deepEqual([swarm.lastActions(), swarm.agreed()?.status.state], [['update'], TaskState.running])
    })

  it('have the whole task if it was removed and created again', async () => {
    const swarm = await startSwarm()
    await swarm.clock.advance(5)
    await swarm.store.update((tx) => {
      const old = must(tx.get('task', 't1'), 'the task is there')
      tx.remove('task', 't1')
      tx.create('task', old)
    })
    assert.deepEqual([swarm.lastActions(), swarm.agreed()?.meta.createdAtMs], [['update'], swarm.clock.nowMs()])
  })

  it("keep a task's attempts and its node's restarts", async () => {
    const swarm = await startSwarm()
    await swarm.change((old) => ({ ...old, attempts: 1 }))
    await swarm.change((old) => ({ ...old, status: { ...old.status, restarts: 2 } }))
    await swarm.change((old) => ({ ...old, desiredState: TaskState.shutdown }))
    const { attempts, status } = must(swarm.agreed(), 'the task is there')
    assert.deepEqual([swarm.lastActions(), attempts, status.restarts], [['progress'], 1, 2])
  })

  it('are converted if their status has an old form', async () => {
    const swarm = await startSwarm()
    const before = swarm.store.view().get('task', 't1')
    await swarm.change((old) => ({ ...old, status: { ...old.status, state: TaskState.failed, err: 'it broke' } }))
    assert.deepEqual(swarm.lastActions(), ['progress'])
    const [step] = wireChangeCodec.decode(must(swarm.group.log.at(-1), 'it has entries'), { get: () => before }).actions
    assert(step?.table === 'task' && step.action === 'update')
    assert.deepEqual(step.object.status.failure, { kind: 'error', detail: 'it broke' })
  })

  it('build on steps that are not committed yet', async () => {
    const swarm = await startSwarm()
    swarm.group.hold()
    const writes = Object.values(steps).map(swarm.change)
    swarm.group.release()
    await Promise.all(writes)
    const { nodeId, status, desiredState } = must(swarm.agreed(), 'the task is there')
    assert.deepEqual([nodeId, status.state, desiredState], ['n1', TaskState.running, TaskState.shutdown])
  })

  for (const action of ['update', 'remove'] as const)
    it(`give all managers the same task if another leader's ${action} comes before them`, async () => {
      const swarm = await startSwarm()
      const object = { ...must(swarm.agreed(), 'the task is there'), slot: 7 }
      swarm.group.hold()
      const own = swarm.change(running)
      swarm.group.commitForeign(wireChangeCodec.encode({ actions: [{ table: 'task', action, id: 't1', object }] }))
      swarm.group.release()
      await own
      assert.equal(swarm.agreed()?.slot, action === 'update' ? 7 : undefined)
    })

  it('are refused in a snapshot, where there is no task before them', async () => {
    const swarm = await startSwarm()
    await swarm.change(running)
    assert.throws(() => wireChangeCodec.decode(must(swarm.group.log.at(-1), 'it has entries')), /t1 has no object/)
  })
})
