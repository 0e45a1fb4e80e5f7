import { strict as assert } from 'node:assert'
import type { Assignments } from '#agent/assignments.js'
import { Dependencies } from '#agent/dependencies.js'
import { ExitError, TaskError, TemporaryError } from '#agent/executor/controller.js'
import { TaskDb } from '#agent/task-db.js'
import { Worker } from '#agent/worker.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import type { ServiceId } from '#model/ids.js'
import type { Secret } from '#model/secret.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import type { Task, TaskStatus } from '#model/task.js'
import { taskOf } from '../../support/cluster/agent-task.js'
import { ManualClock, settle } from '../../support/clocks/manual-clock.js'
import { MemoryKeyValue } from '../../support/cluster/memory-key-value.js'
import { ScriptedExecutor, type ScriptedController } from '../../support/cluster/scripted-controller.js'

const none = {
  tasks: [],
  secrets: [],
  configs: [],
  removedTasks: [],
  removedSecrets: [],
  removedConfigs: [],
  volumes: [],
  removedVolumes: [],
}
const complete = (...tasks: Task[]): Assignments => ({ ...none, kind: 'complete', tasks })
const change = (given: Partial<Assignments>): Assignments => ({ ...none, kind: 'incremental', ...given })

describe('the worker', () => {
  let kv: MemoryKeyValue
  let clock: ManualClock
  let executor: ScriptedExecutor
  let dependencies: Dependencies
  let reports: Map<string, TaskStatus[]>
  let forgotten: string[]
  let worker: Worker

  const open = (): void => {
    executor = new ScriptedExecutor()
    dependencies = new Dependencies()
    reports = new Map()
    forgotten = []
    worker = new Worker({
      db: new TaskDb(kv),
      executor,
      dependencies,
      reporter: {
        report: (id, status) => void reports.set(id, [...(reports.get(id) ?? []), status]),
        forget: (id) => void forgotten.push(id),
      },
      nodeId: () => 'me',
      clock,
      rng: seededRng(1),
      log: nullLogger,
    })
  }
  beforeEach(() => {
    kv = new MemoryKeyValue()
    clock = new ManualClock()
    open()
  })
  afterEach(() => worker.close())

  const seen = (id: string): string[] => (reports.get(id) ?? []).map((status) => taskStateName(status.state))
  const last = (id: string): TaskStatus => (reports.get(id) ?? []).at(-1) as TaskStatus
  const controller = (id: string): ScriptedController => executor.controllers.get(id) as ScriptedController
  const give = async (assignments: Assignments): Promise<void> => {
    await worker.onAssignments(assignments)
    for (let i = 0; i < 5; i++) await settle()
  }

  it('brings a task to running, and reports each state', async () => {
    executor.prepareController = (one) =>
      (one.observed = { container: { containerId: 'c', pid: 7, exitCode: 0 }, ports: [] })
    await give(complete(taskOf('t')))
    assert.deepEqual(seen('t'), ['accepted', 'preparing', 'ready', 'starting', 'running'])
    assert.deepEqual([last('t').container?.pid, last('t').appliedBy], [7, 'me'])
    assert.deepEqual(
      worker.tasks().map((task) => task.status.state),
      [TaskState.running],
    )
    assert.deepEqual([worker.task('t')?.status.state, worker.task('other')], [TaskState.running, undefined])
  })

  it('names the container of a task that starts, but not of one that ends before its container has run', async () => {
    executor.prepareController = (one) => {
      one.containerId = 'c'
      one.scripts.start = ['hang']
    }
    await give(complete(taskOf('t')))
    assert.deepEqual([seen('t').at(-1), last('t').container], ['starting', { containerId: 'c', pid: 0, exitCode: 0 }])
    await give(change({ tasks: [taskOf('t', { desiredState: TaskState.shutdown })] }))
    assert.deepEqual([seen('t').at(-1), last('t').container], ['shutdown', undefined])
  })

  it('reports a container before it is healthy, and again when a user restarts it', async () => {
    executor.prepareController = (one) => (one.scripts.start = ['hang'])
    await give(complete(taskOf('t')))
    const show = async (pid: number): Promise<unknown> => {
      controller('t').observed = { container: { containerId: 'c', pid, exitCode: 0 } }
      controller('t').changed()
      await settle()
      return [seen('t').at(-1), last('t').container?.pid]
    }
    assert.equal(last('t').container, undefined)
    assert.deepEqual(await show(7), ['starting', 7])
    controller('t').settle('start')
    await settle()
    assert.deepEqual(await show(8), ['running', 8])
    controller('t').settle('wait')
    await settle()
    assert.deepEqual(await show(9), ['complete', 8])
  })

  it('reads the private ports of a task that 0.6.0 has stored', async () => {
    const ports = [{ targetPort: 80, publishedPort: 5432 }]
    const endpoint = { virtualIps: [], ports: [], whole: { ports } }
    await kv.bucket('tasks').put('t', { ...taskOf('t'), endpoint })
    const db = new TaskDb(kv)
    for (const task of [db.get('t'), ...db.list()]) assert.deepEqual(task?.endpoint, { virtualIps: [], ports })
  })

  it('reports a failure as data', async () => {
    const failure = { kind: 'unhealthy', output: 'no schema' } as const
    executor.prepareController = (one) => (one.scripts.start = [new TaskError(failure)])
    await give(complete(taskOf('t')))
    assert.deepEqual([last('t').err, last('t').failure], ['unhealthy container: no schema', failure])
    const db = new TaskDb(kv)
    assert.deepEqual(db.status('t')?.failure, failure)
  })

  it('rejects new tasks while the disk refuses them, and still stops and removes old ones', async () => {
    executor.prepareController = (one) => (one.scripts.wait = ['hang'])
    await give(complete(taskOf('stopped'), taskOf('removed', { slot: 2 })))
    kv.refusal = new Error('no space left on device')
    const tasks = [taskOf('stopped', { desiredState: TaskState.shutdown }), taskOf('new', { slot: 3 })]
    await give(change({ tasks, removedTasks: ['removed'] }))
    assert.deepEqual([seen('new'), last('new').err], [['rejected'], 'no space left on device'])
    assert.deepEqual([seen('stopped').at(-1), forgotten], ['shutdown', ['removed']])
    kv.refusal = undefined
    await give(change({ tasks: [taskOf('later', { slot: 3 })] }))
    assert.equal(seen('later').at(-1), 'running')
  })

  it('works on fifty tasks at the same time', async () => {
    executor.prepareController = (one) => (one.scripts.prepare = ['hang'])
    await give(complete(...Array.from({ length: 50 }, (_, i) => taskOf(`t${i}`))))
    assert.equal([...executor.controllers.values()].filter((one) => one.isHanging('prepare')).length, 50)
    assert.equal(clock.pendingTimers, 0)
  })

  it('reports how a task ended', async () => {
    await give(complete(taskOf('good'), taskOf('bad')))
    controller('good').settle('wait')
    controller('bad').settle('wait', new ExitError(2))
    await settle()
    assert.deepEqual(
      [seen('good').at(-1), seen('bad').at(-1), last('bad').err],
      ['complete', 'failed', 'task: non-zero exit (2)'],
    )
  })

  it('rejects a task whose container cannot be created', async () => {
    executor.prepareController = (one) => (one.scripts.prepare = [new TaskError('No such image: nothing:latest')])
    await give(complete(taskOf('t')))
    assert.deepEqual([seen('t').at(-1), last('t').err], ['rejected', 'No such image: nothing:latest'])
    assert(!executor.calls.includes('t:start'))
  })

  it('interrupts every action for a task that must shut down', async () => {
    for (const action of ['prepare', 'start', 'wait'] as const) {
      executor.prepareController = (one) => (one.scripts[action] = ['hang'])
      await give(change({ tasks: [taskOf(action)] }))
      assert(controller(action).isHanging(action))
      await give(change({ tasks: [taskOf(action, { desiredState: TaskState.shutdown })] }))
      assert.equal(seen(action).at(-1), 'shutdown')
      assert(!executor.calls.includes(`${action}:remove`))
    }
  })

  it('does not start a task before the manager wants it to', async () => {
    await give(complete(taskOf('t', { desiredState: TaskState.ready })))
    assert.equal(seen('t').at(-1), 'ready')
    await give(change({ tasks: [taskOf('t', { desiredState: TaskState.running })] }))
    assert.equal(seen('t').at(-1), 'running')
    await give(change({ tasks: [taskOf('t', { desiredState: TaskState.shutdown })] }))
    await give(change({ tasks: [taskOf('t', { desiredState: TaskState.running })] }))
    assert.equal(seen('t').at(-1), 'shutdown')
  })

  it('retries after temporary errors, and at once when a secret arrives', async () => {
    executor.prepareController = (one) =>
      (one.scripts.prepare = Array.from({ length: 99 }, () => new TemporaryError('waiting for secret a')))
    const tries = (): number => executor.calls.filter((call) => call === 't:prepare').length
    await give(complete(taskOf('t')))
    assert.deepEqual([seen('t').at(-1), last('t').err], ['preparing', 'waiting for secret a'])
    const before = { tries: tries(), reports: reports.get('t')?.length }
    await clock.advance(10_000)
    assert(tries() > before.tries + 2 && tries() < before.tries + 20, `${tries()} tries`)
    assert.equal(reports.get('t')?.length, before.reports)
    controller('t').scripts.prepare = []
    await give(change({ secrets: [{ id: 'a' } as Secret] }))
    assert.deepEqual([dependencies.secret('a')?.id, seen('t').at(-1), last('t').err], ['a', 'running', ''])
  })

  it('keeps trying to end a container that does not stop', async () => {
    executor.prepareController = (one) => (one.scripts.shutdown = [new Error('stuck')])
    await give(complete(taskOf('t')))
    await give(change({ tasks: [taskOf('t', { desiredState: TaskState.shutdown })] }))
    assert.deepEqual([seen('t').at(-1), last('t').err], ['running', 'stuck'])
    await clock.advance(1_000)
    assert.equal(seen('t').at(-1), 'shutdown')
  })

  it('removes tasks that are no longer assigned, and containers of unknown tasks', async () => {
    await give(complete(taskOf('a'), taskOf('b'), taskOf('c')))
    await give(change({ removedTasks: ['a'] }))
    assert.deepEqual(executor.calls.filter((call) => call.startsWith('a:')).slice(-2), ['a:shutdown', 'a:remove'])
    assert.deepEqual(forgotten, ['a'])
    await give(complete(taskOf('c')))
    assert.deepEqual(forgotten, ['a', 'b'])
    assert.deepEqual(
      new TaskDb(kv).list().map((task) => task.id),
      ['c'],
    )
    const isKnown = executor.strays.at(-1) as (id: string) => boolean
    assert.deepEqual(['a', 'b', 'c', 'x'].filter(isKnown), ['c'])
  })

  it('continues with its tasks after a restart', async () => {
    await give(complete(taskOf('runs'), taskOf('ended'), taskOf('starts', { desiredState: TaskState.ready })))
    controller('ended').settle('wait', new ExitError(1))
    await settle()
    await worker.close()
    open()
    worker.start()
    await settle()
    assert.deepEqual(executor.calls, ['runs:wait'])
    assert.deepEqual([seen('runs'), seen('ended'), seen('starts')], [['running'], ['failed'], ['ready']])
    // The manager has not received the new states yet, and sends the old ones again.
    await give(complete(taskOf('runs'), taskOf('ended'), taskOf('starts')))
    assert.deepEqual(executor.calls.sort(), ['runs:wait', 'starts:start', 'starts:wait'])
  })

  it('closes while containers stop slowly, and goes on stopping them after a restart without a manager', async () => {
    // Like the engine's, this stop cannot be interrupted.
    executor.prepareController = (one) => (one.shutdown = () => new Promise(() => undefined))
    await give(complete(taskOf('removed'), taskOf('replaced'), taskOf('stays')))
    await give(change({ removedTasks: ['removed'], tasks: [taskOf('replaced', { desiredState: TaskState.shutdown })] }))
    let isClosed = false
    void worker.close().then(() => (isClosed = true))
    await clock.advance(1_000)
    assert(isClosed)
    open()
    worker.start()
    await settle()
    assert.deepEqual(executor.calls.sort(), ['removed:shutdown', 'replaced:shutdown', 'stays:wait'])
    await give(complete(taskOf('stays'), taskOf('replaced', { desiredState: TaskState.shutdown })))
    assert.deepEqual([controller('removed').removed, forgotten], [1, ['removed']])
  })

  describe('while a task stops slowly', () => {
    const stopped = { desiredState: TaskState.shutdown }
    const mounting = (id: string, service: string, slot: number, source = 'data', mount = {}): Task =>
      taskOf(
        id,
        { serviceId: service as ServiceId, slot },
        { mounts: [{ type: 'volume', source, target: '/data', readOnly: false, consistency: '', ...mount }] },
      )
    const finish = async (id: string): Promise<void> => {
      controller(id).settle('shutdown')
      await settle()
    }
    const stopSlowly = (): void => void (executor.prepareController = (one) => (one.scripts.shutdown = ['hang']))
    beforeEach(stopSlowly)

    it('starts no other in its slot, when a node returns and gets both orders at once', async () => {
      await give(complete(taskOf('old')))
      await give(complete(taskOf('new'), taskOf('old', stopped), taskOf('other', { slot: 2 })))
      assert.deepEqual(
        [seen('new').at(-1), last('new').err, seen('other').at(-1)],
        ['ready', 'waiting for task web.1.old to stop, which still has its slot', 'running'],
      )
      await finish('old')
      assert.deepEqual([seen('new').at(-1), last('new').err], ['running', ''])
    })

    it('starts no other on its volume, also of a service that was created again', async () => {
      await give(complete(mounting('old', 'first', 1, 'data-{{.Task.Slot}}')))
      const tasks = [
        mounting('new', 'second', 1, 'data-1'),
        mounting('reader', 'third', 1, 'data-1', { readOnly: true }),
        mounting('apart', 'fourth', 2, 'data-{{.Task.Slot}}'),
      ]
      // The remains of a stopped container delay nothing.
      controller('old').remove = () => Promise.reject(new Error('busy'))
      await give(change({ removedTasks: ['old'], tasks }))
      assert.deepEqual(
        tasks.map(({ id }) => seen(id).at(-1)),
        ['ready', 'running', 'running'],
      )
      assert.match(last('new').err, /web\.1\.old to stop, which still has the volume data-1$/)
      await finish('old')
      assert.equal(seen('new').at(-1), 'running')
    })

    it('starts no other on its directory of the host, if their services have the same name', async () => {
      const binding = (id: string, name: string): Task => ({
        ...mounting(id, id, 1, '/srv/db', { type: 'bind' }),
        serviceAnnotations: { name, labels: {} },
      })
      await give(complete(binding('old', 'db')))
      await give(complete(binding('again', 'db'), binding('unrelated', 'backup')))
      assert.deepEqual([seen('again').at(-1), seen('unrelated').at(-1)], ['ready', 'running'])
    })

    it('waits for it although a third service shares the volume, and after a restart of the daemon', async () => {
      const backup = mounting('backup', 'backup', 1)
      await give(complete(mounting('z-old', 'first', 1), backup))
      await give(complete(mounting('a-new', 'second', 1), backup))
      await worker.close()
      open()
      stopSlowly()
      worker.start()
      await settle()
      assert.equal(seen('a-new').at(-1), 'ready')
      await finish('z-old')
      assert.equal(seen('a-new').at(-1), 'running')
    })

    it('holds up no replica or service that shares the volume on purpose', async () => {
      await give(complete(mounting('a1', 'a', 1), mounting('a2', 'a', 2)))
      const tasks = [mounting('a3', 'a', 3), mounting('b1', 'b', 1)]
      await give(change({ tasks: [...tasks, { ...mounting('a1', 'a', 1), ...stopped }, mounting('next', 'a', 1)] }))
      assert.deepEqual(
        ['a3', 'b1', 'next'].map((id) => seen(id).at(-1)),
        ['running', 'running', 'ready'],
      )
    })

    it('holds up no task that starts first', async () => {
      await give(complete(mounting('first', 'a', 1)))
      await give(change({ tasks: [mounting('second', 'a', 1)] }))
      await give(change({ tasks: [{ ...mounting('first', 'a', 1), ...stopped }, mounting('third', 'a', 1)] }))
      assert.deepEqual([seen('second').at(-1), seen('third').at(-1)], ['running', 'running'])
    })
  })

  it('keeps containers when it closes, and removes them when the node leaves the cluster', async () => {
    await give(complete(taskOf('t')))
    await worker.close()
    assert(!executor.calls.some((call) => /shutdown|remove/.test(call)))
    open()
    worker.start()
    await settle()
    await worker.leave()
    assert.deepEqual(executor.calls.slice(-2), ['t:shutdown', 't:remove'])
    assert.deepEqual(new TaskDb(kv).list(), [])
  })
})
