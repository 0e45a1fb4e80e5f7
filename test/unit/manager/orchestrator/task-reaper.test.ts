import { strict as assert } from 'node:assert'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { defaultClusterSpec } from '#model/defaults.js'
import type { NodeId, ServiceId } from '#model/ids.js'
import { TaskState } from '#model/task-state.js'
import { pendingScheduling, waitsForStartOrder } from '#model/task.js'
import { taskReaperLoop } from '#manager/orchestrator/task-reaper.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { cluster, node, service, task } from '#test/support/cluster/objects.js'
import type { Failure } from '#model/monitoring/failure.js'
import { errorFields } from '#model/monitoring/failure-message.js'

describe('task reaper', () => {
  it('leaves no task pending that was given up, and keeps one that says why it had no node', async () => {
    const { store, clock, ids } = createTestStore()
    const givenUp = (id: string, message: string, failure?: Failure) =>
      task(id, {
        serviceId: 'web' as ServiceId,
        desiredState: TaskState.shutdown,
        status: {
          state: TaskState.pending,
          timestampMs: 0,
          message,
          err: '',
          ports: [],
          appliedBy: '',
          ...(failure && errorFields(failure)),
        },
      })
    await store.update((tx) => {
      tx.create('service', service('web'))
      tx.create('task', givenUp('early', pendingScheduling))
      tx.create(
        'task',
        givenUp('held', waitsForStartOrder, {
          kind: 'dependencies',
          detail: 'waits until db is healthy',
          awaits: 'turn',
        }),
      )
      tx.create('task', givenUp('large', pendingScheduling, { kind: 'unschedulable' }))
    })
    await using loop = taskReaperLoop({ store, clock, ids, rng: seededRng(1), log: nullLogger })
    loop.start()
    await clock.advance(1_000)
    const left = store.view().list('task')
    assert.deepEqual(
      left.map(({ id, status }) => [id, status.state, status.err]),
      [['large', TaskState.shutdown, 'no suitable node']],
    )
  })

  it('cuts the history of a slot later if several of its tasks still run', async () => {
    const { store, clock, ids } = createTestStore()
    const spec = defaultClusterSpec()
    spec.orchestration.taskHistoryRetentionLimit = 1
    const inSlot = (id: string) =>
      task(id, {
        serviceId: 'web' as ServiceId,
        nodeId: 'n1' as NodeId,
        status: { state: TaskState.running, timestampMs: 0, message: '', err: '', ports: [], appliedBy: '' },
      })
    await store.update((tx) => {
      tx.create('cluster', cluster('cluster', { spec }))
      tx.create('node', node('n1'))
      tx.create('service', service('web'))
      tx.create('task', inSlot('old'))
      tx.create('task', inSlot('young'))
    })
    await using loop = taskReaperLoop({ store, clock, ids, rng: seededRng(1), log: nullLogger })
    loop.start()
    await clock.advance(1_000)
    assert.equal(store.view().count('task'), 2)
    await store.update((tx) => {
      const old = tx.get('task', 'old')
      assert.ok(old)
      const status = { ...old.status, state: TaskState.shutdown }
      tx.update('task', { ...old, desiredState: TaskState.shutdown, status })
    })
    for (let i = 0; i < 10 && store.view().count('task') > 1; i++) await clock.advance(500)
    assert.deepEqual(
      store
        .view()
        .list('task')
        .map(({ id }) => id as string),
      ['young'],
    )
  })

  it('looks only at tasks that changed while many others are still stopping', async () => {
    const { store, clock, ids } = createTestStore()
    let reads = 0
    const counting = Object.create(store, {
      view: {
        value: () => {
          const view = store.view()
          return Object.create(view, {
            get: { value: (...args: Parameters<typeof view.get>) => (reads++, view.get(...args)) },
          })
        },
      },
    }) as typeof store
    const status = { state: TaskState.running, timestampMs: 0, message: '', err: '', ports: [], appliedBy: '' }
    await store.update((tx) => {
      tx.create('cluster', cluster())
      tx.create('node', node('n1'))
      for (let i = 0; i < 1_000; i++)
        tx.create('task', task(`t${i}`, { nodeId: 'n1' as NodeId, status, desiredState: TaskState.remove }))
    })
    await using loop = taskReaperLoop({ store: counting, clock, ids, rng: seededRng(1), log: nullLogger })
    loop.start()
    await clock.advance(1_000)
    assert.equal(store.view().count('task'), 1_000)
    reads = 0
    await store.update((tx) => {
      const one = tx.get('task', 't7')
      if (one) tx.update('task', { ...one, status: { ...status, state: TaskState.shutdown } })
    })
    for (let i = 0; i < 10 && store.view().count('task') === 1_000; i++) await clock.advance(500)
    assert.equal(store.view().get('task', 't7'), undefined)
    assert.ok(reads < 50, `${reads} reads`)
  })
})
