import { strict as assert } from 'node:assert'
import { defaultUpdateConfig } from '#model/defaults.js'
import type { NodeState } from '#model/node.js'
import type { RestartPolicy, ServiceSpec } from '#model/service.js'
import { stopOnDisconnectLabel } from '#model/services/stop-on-disconnect.js'
import { TaskState } from '#model/task-state.js'
import type { Task, TaskStatus } from '#model/task.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, taskSpec } from '#test/support/cluster/objects.js'
import { errorFields } from '#model/monitoring/failure-message.js'

describe('tasks of a node that is cut off', () => {
  let manager: TestManager
  let old: Task

  beforeEach(async () => void (manager = await TestManager.lead(2)))
  afterEach(() => manager[Symbol.asyncDispose]())

  const report = async ({ id }: Task, status: Partial<TaskStatus>): Promise<void> => {
    await manager.store.update((tx) => {
      const task = tx.get('task', id) as Task
      tx.update('task', { ...task, status: { ...task.status, ...status } })
    })
    await manager.quiet()
  }
  const newLeader = async (): Promise<void> => {
    await manager.stop()
    manager.start()
    await manager.quiet()
  }
  const policy = (maxAttempts: number): RestartPolicy => ({ condition: 'any', delayNs: 0, maxAttempts, windowNs: 0 })

  describe('with --stop-on-disconnect', () => {
    /** The duration, the grace period and the margin. */
    const waitMs = 30_000 + 10_000 + 20_000
    const begin = async (over: Partial<ServiceSpec> = {}): Promise<void> => {
      const container = containerSpec({ labels: { [stopOnDisconnectLabel]: '30s' } })
      await manager.create('db', { task: taskSpec({ container, restart: policy(1) }), ...over })
      old = manager.running('db')[0] as Task
    }
    const setState = async (state: NodeState): Promise<void> => {
      manager.agent.silent.add(old.nodeId)
      await manager.setNode(old.nodeId, (node) => ({ ...node, status: { ...node.status, state } }))
    }
    async function isReplacedAfter(ms: number): Promise<void> {
      await manager.pass(ms - 1_000, 10_000)
      assert.deepEqual(manager.running('db'), [])
      await manager.pass(1_000, 1_000)
      assert.equal(manager.running('db').length, 1)
    }

    for (const order of ['stop-first', 'start-first'] as const)
      it(`are replaced only when the node must have stopped them, and say so (${order})`, async () => {
        await begin({ update: { ...defaultUpdateConfig, order } })
        await setState('down')
        assert.match(manager.store.view().get('task', old.id)?.status.err ?? '', /down, and gets 60s to stop it/)
        await isReplacedAfter(waitMs)
      })

    it('get the whole time again from a new leader, and after their node was back for a moment', async () => {
      await begin()
      await setState('down')
      await manager.pass(50_000, 10_000)
      await setState('ready')
      await manager.pass(50_000, 10_000)
      await setState('down')
      await manager.pass(50_000, 10_000)
      await newLeader()
      await isReplacedAfter(waitMs)
    })

    it('are replaced at once when their node is removed', async () => {
      await begin()
      await setState('down')
      await manager.store.update((tx) => tx.remove('node', old.nodeId))
      await manager.quiet()
      assert.equal(manager.running('db').length, 1)
    })

    it('use up no attempt when they were stopped while the managers had no quorum', async () => {
      await begin()
      for (let i = 0; i < 3; i++)
        await report(manager.running('db')[0] as Task, { state: TaskState.failed, ...errorFields({ kind: 'cut-off' }) })
      assert.equal(manager.running('db').length, 1)
    })
  })

  it('share their restart attempts with the node, also under a new leader', async () => {
    await manager.create('db', { task: taskSpec({ restart: policy(4) }) })
    await report(manager.running('db')[0] as Task, { state: TaskState.failed, restarts: 2 })
    assert.equal(manager.running('db')[0]?.attempts, 3)
    await newLeader()
    await report(manager.running('db')[0] as Task, { state: TaskState.failed, restarts: 1 })
    assert.deepEqual(manager.running('db'), [])
  })
})
