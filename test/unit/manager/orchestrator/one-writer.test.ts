import { strict as assert } from 'node:assert'
import { RestartSupervisor } from '#manager/orchestrator/restart/supervisor.js'
import { LoopScope } from '#manager/store/loop-scope.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import type { TaskId } from '#model/ids.js'
import type { ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { TestManager } from '#test/support/cluster/manager-loops.js'
import { containerSpec, service, taskSpec } from '#test/support/cluster/objects.js'

describe('a slot whose old task stops slowly', () => {
  let manager: TestManager
  let old: Task

  const begin = async (over: Partial<ServiceSpec> = {}): Promise<void> => {
    await manager.create('db', over)
    old = manager.running('db')[0] as Task
    manager.agent.behave = ({ id }) => (id === old.id ? 'stubborn' : 'run')
  }
  beforeEach(async () => void (manager = await TestManager.lead(2)))
  afterEach(() => manager[Symbol.asyncDispose]())

  const force = (): Promise<void> =>
    manager.updateSpec('db', (spec) => ({ ...spec, task: { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 } }))
  const scale = (replicas: number): Promise<void> =>
    manager.updateSpec('db', (spec) => ({ ...spec, mode: { kind: 'replicated', replicas } }))
  const started = (): Task[] =>
    manager.tasks('db').filter(({ id, status }) => id !== old.id && status.state === TaskState.running)

  async function startsOnlyAfterIt(): Promise<void> {
    await manager.pass(200_000, 10_000)
    assert.deepEqual(started(), [])
    await manager.agent.end(old.id, TaskState.shutdown)
    await manager.quiet()
    assert.equal(started().length, 1, manager.table('db').join('\n'))
  }

  it('starts nothing after updates in quick succession', async () => {
    await begin()
    for (let i = 0; i < 3; i++) await force()
    await startsOnlyAfterIt()
  })

  it('starts nothing after scaling down and up, also under the next leader', async () => {
    await begin()
    await scale(0)
    await scale(1)
    await manager.stop()
    manager.start()
    await startsOnlyAfterIt()
  })

  it('does not start a prepared task when its service has just been removed', async () => {
    await begin()
    await manager.stop()
    const next = {
      ...old,
      id: 'next' as TaskId,
      desiredState: TaskState.ready,
      status: { ...old.status, state: TaskState.ready },
    }
    const supervisor = new RestartSupervisor(
      manager.clock,
      { ids: manager.ids, nowMs: () => 0 },
      new LoopScope(manager.deps),
    )
    await manager.store.update((tx) => {
      tx.create('task', next)
      supervisor.delayStart(tx, next.id, 0)
      tx.remove('service', 'db')
      supervisor.startDue(tx, 10)
    })
    assert.equal(manager.store.view().get('task', next.id)?.desiredState, TaskState.ready)
  })

  it('starts no further run of a job', async () => {
    await begin({ mode: { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 } })
    await force()
    await startsOnlyAfterIt()
  })

  it('starts nothing after its node has stopped meeting a constraint, and shows that reason in the end', async () => {
    const placement = { constraints: ['node.labels.db!=no'], preferences: [], maxReplicas: 0, platforms: [] }
    await begin({ task: taskSpec({ placement }) })
    await manager.setNode(old.nodeId, (node) => ({ ...node, spec: { ...node.spec, labels: { db: 'no' } } }))
    await manager.pass(200_000, 10_000)
    assert.deepEqual(started(), [])
    manager.agent.behave = () => 'run'
    await manager.agent.poke()
    await manager.quiet()
    const { state, err } = manager.store.view().get('task', old.id)?.status ?? {}
    assert.deepEqual([state, err], [TaskState.rejected, 'assigned node no longer meets constraints'])
    assert.equal(started().length, 1)
  })

  describe('with data on a share', () => {
    const mount = { type: 'bind', source: '/mnt/nfs', target: '/data', readOnly: false, consistency: '' } as const
    const task = taskSpec({ container: containerSpec({ mounts: [mount] }) })
    const createAgain = async (): Promise<void> => {
      const { spec } = manager.service('db')
      await manager.store.update((tx) => {
        tx.remove('service', 'db')
        tx.create('service', service('again', { spec }))
      })
      await manager.quiet()
    }

    it('starts no task of a service that was created again', async () => {
      await begin({ task })
      await createAgain()
      await manager.pass(200_000, 10_000)
      assert.deepEqual(manager.running('again'), [])
      await manager.agent.end(old.id, TaskState.shutdown)
      await manager.quiet()
      assert.equal(manager.running('again').length, 1)
    })

    it('starts no only replica in another slot', async () => {
      await begin({ task, mode: { kind: 'replicated', replicas: 2 } })
      old = manager.running('db').find(({ slot }) => slot === 2) as Task
      await scale(0)
      await scale(1)
      await startsOnlyAfterIt()
    })

    it('holds up no service without data that is created again', async () => {
      await begin()
      await createAgain()
      assert.equal(manager.running('again').length, 1)
    })
  })

  it('starts the next task as soon as the node of the old one is down', async () => {
    await begin()
    await manager.setNode(old.nodeId, (node) => ({ ...node, spec: { ...node.spec, availability: 'pause' } }))
    await scale(0)
    await scale(1)
    await manager.setNode(old.nodeId, (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    assert.equal(started().length, 1)
  })

  it('holds up neither other slots nor a service that starts first', async () => {
    await begin()
    await scale(0)
    await scale(2)
    assert.deepEqual(
      started().map(({ slot }) => slot),
      [2],
    )
    await scale(0)
    await manager.updateSpec('db', (spec) => ({ ...spec, update: { ...defaultUpdateConfig, order: 'start-first' } }))
    await scale(1)
    assert.equal(started().length, 1)
  })
})
