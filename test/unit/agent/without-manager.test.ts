import { strict as assert } from 'node:assert'
import { Dependencies } from '#agent/dependencies.js'
import { ContainerExecutor } from '#agent/executor/container-executor.js'
import { ManagerContact } from '#agent/manager-contact.js'
import { TaskDb } from '#agent/task-db.js'
import { Worker } from '#agent/worker.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { Semaphore } from '#base/semaphore.js'
import type { RestartPolicy } from '#model/service.js'
import { stopOnDisconnectLabel, stoppedOnDisconnect } from '#model/services/stop-on-disconnect.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { taskOf } from '#test/support/cluster/agent-task.js'
import { FakeEngine } from '#test/support/cluster/fake-engine.js'
import { ManualClock, settle } from '#test/support/clocks/manual-clock.js'
import { MemoryKeyValue } from '#test/support/cluster/memory-key-value.js'

const name = 'web.1.t'
/** An answer is overdue this long after the last heartbeat. */
const overdueMs = 10_000

describe('a worker without a manager', () => {
  let clock: ManualClock
  let kv: MemoryKeyValue
  let engine: FakeEngine
  let contact: ManagerContact
  let worker: Worker

  const open = (): void => {
    const dependencies = new Dependencies()
    const nothing = (): Promise<void> => Promise.resolve()
    const executor = new ContainerExecutor(
      {
        engine,
        execs: engine.execs,
        events: engine.events,
        log: nullLogger,
        images: { has: () => true },
        files: { write: () => Promise.resolve([]), remove: nothing, keepOnly: nothing },
        fileSource: dependencies,
        limit: new Semaphore(4),
        node: () => ({ id: 'node-id', hostname: 'h', platform: { os: 'linux', architecture: 'x86_64' } }),
      },
      nullLogger,
    )
    contact = new ManagerContact({ clock, records: kv.bucket('contact'), log: nullLogger })
    worker = new Worker({
      db: new TaskDb(kv),
      executor,
      dependencies,
      contact,
      clock,
      rng: seededRng(1),
      log: nullLogger,
      reporter: { report: () => undefined, forget: () => undefined },
      nodeId: () => 'me',
    })
    worker.start()
  }
  beforeEach(() => {
    clock = new ManualClock()
    kv = new MemoryKeyValue()
    engine = new FakeEngine()
    open()
  })
  afterEach(() => worker.close())

  const pass = async (ms: number): Promise<void> => {
    for (let left = ms; left >= 0; left -= 500) {
      for (let i = 0; i < 3; i++) await settle()
      if (left > 0) await clock.advance(500)
    }
  }
  const answerHeartbeat = async (): Promise<void> => {
    contact.recordHeartbeat(clock.monotonicMs(), overdueMs)
    await pass(0)
  }
  const assign = async (task: Task): Promise<void> => {
    const none = { secrets: [], configs: [], volumes: [], removedSecrets: [], removedConfigs: [], removedVolumes: [] }
    await worker.onAssignments({ ...none, kind: 'complete', tasks: [task], removedTasks: [] })
    await pass(0)
  }
  const taskWith = (restart: Partial<RestartPolicy>, over: Partial<Task> = {}, stopAfter?: string): Task => {
    const task = taskOf('t', over, { labels: stopAfter === undefined ? {} : { [stopOnDisconnectLabel]: stopAfter } })
    const policy = { condition: 'any', delayNs: 3e9, maxAttempts: 0, windowNs: 0, ...restart } as const
    return { ...task, spec: { ...task.spec, restart: policy } }
  }
  /** The task runs, and the last answer of a manager has just come. */
  const run = async (task: Task): Promise<void> => {
    await answerHeartbeat()
    await assign(task)
  }
  const runCutOff = async (task: Task): Promise<void> => {
    await run(task)
    await pass(overdueMs)
  }
  const crash = async (waitMs: number, code = 1): Promise<void> => {
    engine.exit(name, code)
    await pass(waitMs)
  }
  const restartDaemon = async (awayMs = 0): Promise<void> => {
    await worker.close()
    await clock.advance(awayMs)
    open()
    await pass(0)
  }
  const seen = (): string =>
    `${taskStateName(worker.task('t')?.status.state ?? -1)}, container ${engine.find(name).state.Running ? 'up' : 'down'}`

  it('restarts a crashed container after the delay, and the task runs on when the managers return', async () => {
    await runCutOff(taskWith({}))
    await crash(2_500)
    assert.equal(seen(), 'running, container down')
    await pass(500)
    assert.equal(seen(), 'running, container up')
    await answerHeartbeat()
    assert.equal(seen(), 'running, container up')
    await assign(taskWith({}, { desiredState: TaskState.shutdown }))
    assert.equal(seen(), 'shutdown, container down')
  })

  it('restarts one that crashed before the node had noticed the cut', async () => {
    await run(taskWith({}))
    await pass(1_000)
    await crash(overdueMs - 1_500)
    assert.equal(seen(), 'running, container down')
    await pass(500)
    assert.equal(seen(), 'running, container up')
  })

  it('asks for a heartbeat at a crash, and leaves the task to a manager that answers', async () => {
    await runCutOff(taskWith({}))
    let isAsked = false
    void contact.pause(60_000, new AbortController().signal).then(() => (isAsked = true))
    await crash(0, 7)
    assert(isAsked)
    await answerHeartbeat()
    await pass(60_000)
    assert.deepEqual([seen(), worker.task('t')?.status.err], ['failed, container down', 'task: non-zero exit (7)'])
  })

  for (const [what, restart, over, code, end] of [
    ['with the condition none', { condition: 'none' }, {}, 1, 'failed'],
    ['that has succeeded, with on-failure', { condition: 'on-failure' }, {}, 0, 'complete'],
    ['of a job that has succeeded', {}, { jobIteration: 1, desiredState: TaskState.complete }, 0, 'complete'],
  ] as const)
    it(`restarts no container ${what}`, async () => {
      await runCutOff(taskWith(restart, over))
      await crash(5_000, code)
      assert.equal(seen(), `${end}, container down`)
    })

  it('counts the attempts of the slot and its own, also across a restart of the daemon', async () => {
    await runCutOff(taskWith({ maxAttempts: 3 }, { attempts: 1 }))
    await crash(3_000)
    await restartDaemon()
    await crash(10_000)
    assert.equal(seen(), 'running, container up')
    await crash(5_000)
    assert.deepEqual([seen(), worker.task('t')?.status.restarts], ['failed, container down', 2])
  })

  it('counts only the attempts within the window', async () => {
    await runCutOff(taskWith({ maxAttempts: 1, windowNs: 20e9 }))
    await crash(3_000 + 21_000)
    await crash(3_000 + 19_000)
    assert.equal(seen(), 'running, container up')
    await crash(5_000)
    assert.equal(seen(), 'failed, container down')
  })

  it('restarts one that crashed while the daemon was away, but none that ended with its host', async () => {
    await runCutOff(taskWith({}))
    for (const [code, expected] of [
      [1, 'running, container up'],
      [255, 'failed, container down'],
    ] as const) {
      await worker.close()
      engine.exit(name, code)
      await restartDaemon()
      await pass(10_000)
      assert.equal(seen(), expected)
    }
  })

  describe('and a task with --stop-on-disconnect', () => {
    const task = taskWith({}, {}, '30s')
    const isStopped = (): void =>
      assert.deepEqual([seen(), worker.task('t')?.status.err], ['failed, container down', stoppedOnDisconnect])

    it('stops it for good after that time without an answer, and no sooner', async () => {
      await run(task)
      await pass(overdueMs + 29_000)
      await answerHeartbeat()
      await pass(overdueMs + 29_500)
      assert.equal(seen(), 'running, container up')
      await pass(500)
      isStopped()
      await pass(30_000)
      isStopped()
    })

    it('keeps to that time when the daemon restarts meanwhile', async () => {
      await runCutOff(task)
      await restartDaemon(15_000)
      await pass(14_500)
      assert.equal(seen(), 'running, container up')
      await pass(500)
      isStopped()
    })

    it('lets it run if a daemon that was away for longer finds a manager at once', async () => {
      await run(task)
      await restartDaemon(120_000)
      await pass(9_000)
      await answerHeartbeat()
      await pass(30_000)
      assert.equal(seen(), 'running, container up')
    })

    it('does not restart its container once that time is over', async () => {
      await runCutOff(task)
      await worker.close()
      engine.exit(name, 1)
      await restartDaemon(120_000)
      await pass(20_000)
      assert.equal(engine.calls.filter((call) => call.startsWith('start')).length, 1)
    })

    it('does not take it for completed if the daemon restarts while it stops', async () => {
      await runCutOff(taskWith({ condition: 'on-failure' }, {}, '30s'))
      const { retire } = engine
      engine.retire = () => new Promise(() => undefined)
      await pass(30_000)
      void worker.close()
      engine.retire = retire
      engine.exit(name, 0)
      open()
      await answerHeartbeat()
      isStopped()
    })
  })
})
