import { strict as assert } from 'node:assert'
import { setScheduleHold } from '#manager/activities/rules/schedule-hold.js'
import type { Control } from '#model/control.js'
import type { Availability } from '#model/node.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture, refused } from '../../control/fixture.js'

const minuteMs = 60_000
const once = { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 } as const
const noRestart = taskSpec({ restart: { condition: 'none', maxAttempts: 0, windowNs: 0 } })

/** A leader at midnight, with the service `job`. */
class Swarm implements AsyncDisposable {
  readonly control: Control
  private read = 0

  private constructor(readonly manager: TestManager) {
    const { store, clock, ids, raft: cluster } = manager
    this.control = controlFixture({ store, clock, ids, cluster }).control
    manager.clock.setWall(Date.UTC(2027, 0, 1) - manager.clock.nowMs())
  }

  static async start(nodes = 2): Promise<Swarm> {
    return new Swarm(await TestManager.lead(nodes))
  }

  /** `settings` are the labels below `skep.schedule`. */
  static async withJob(
    schedule: string,
    settings: Record<string, string> = {},
    over: Partial<ServiceSpec> = {},
  ): Promise<Swarm> {
    const swarm = await Swarm.start()
    const labels = Object.fromEntries(Object.entries(settings).map(([key, value]) => [`skep.schedule.${key}`, value]))
    await swarm.create({ mode: once, labels: { 'skep.schedule': schedule, ...labels }, ...over })
    return swarm
  }

  async create(over: Partial<ServiceSpec>): Promise<void> {
    await this.control.createService(serviceSpec('job', over))
    await this.manager.quiet()
  }

  async update(over: Partial<ServiceSpec>, rollback = false): Promise<void> {
    await this.control.updateService('job', this.job.meta.version, { ...this.job.spec, ...over }, rollback)
    await this.manager.quiet()
  }

  async readCronjobLabels(readsLabels: boolean, zone = ''): Promise<void> {
    const { meta, spec } = await this.control.getCluster()
    const rotate = { workerToken: false, managerToken: false, managerUnlockKey: false }
    await this.control.updateCluster(meta.version, { ...spec, swarmCronjob: { readsLabels, zone } }, rotate)
    await this.manager.quiet()
  }

  get job(): Service {
    return this.manager.store.view().byName('service', 'job')!
  }

  /** `run.slot` or `run.node` of each task that runs. */
  get running(): string[] {
    return this.manager
      .tasks(this.job.id)
      .filter(({ status }) => status.state === TaskState.running)
      .map(({ jobIteration, slot, nodeId }) => `${jobIteration}.${slot || nodeId}`)
      .sort()
  }

  async finish(state: TaskState = TaskState.complete): Promise<void> {
    for (const { id } of this.manager.running(this.job.id)) await this.manager.agent.end(id, state)
    await this.manager.quiet()
  }

  pass(minutes: number): Promise<void> {
    return this.manager.pass(minutes * minuteMs, 5_000)
  }

  /** The swarm has no leader for this time. */
  async loseLeader(minutes: number): Promise<void> {
    await this.manager.stop()
    await this.manager.clock.advance(minutes * minuteMs)
    this.manager.start()
    await this.manager.quiet()
  }

  /** Compares the decisions since the last call. */
  expect(...lines: string[]): void {
    const { count = 0, recent = [] } = this.job.decisions ?? {}
    const added = recent.slice(recent.length - (count - this.read))
    this.read = count
    const shorten = (text: string): string => text.replace(/2027-01-01T([\d:]+)(\.\d+)?Z/, '$1')
    assert.deepEqual(
      added.map(({ timeMs, reason }) => `${shorten(new Date(timeMs).toISOString())} ${shorten(reason)}`),
      lines,
    )
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.manager[Symbol.asyncDispose]()
  }
}

describe('a job with a schedule', () => {
  it('runs at its times, and neither when it is created, updated nor rolled back', async () => {
    await using swarm = await Swarm.withJob('2 1 * * *', { zone: 'Europe/Berlin' })
    await swarm.update({ task: taskSpec({ forceUpdate: 1 }) })
    await swarm.update({}, true)
    await swarm.pass(1)
    assert.deepEqual(swarm.manager.tasks(swarm.job.id), [])
    await swarm.pass(1)
    await swarm.update({ task: taskSpec({ forceUpdate: 2 }) })
    assert.deepEqual(swarm.running, ['1.1'])
    await swarm.finish()
    swarm.expect('00:02:00 run 1 started on schedule, for 00:02:00', '00:02:00 run 1 completed')
    assert.equal(swarm.job.runs?.cursor.nextMs, Date.UTC(2027, 0, 2, 0, 2))
  })

  it('plans no task for its deployment', async () => {
    await using swarm = await Swarm.withJob('@daily')
    const services = [
      { ...swarm.job.spec, task: taskSpec({ forceUpdate: 1 }) },
      { ...swarm.job.spec, name: 'other' },
    ]
    const plan = await swarm.control.plan({
      networks: [],
      secrets: [],
      configs: [],
      services,
      removedServices: [],
      rolledBackServices: [],
    })
    assert.deepEqual(
      plan.changes.map(({ started, differences }) => [started, differences.includes('runs again')]),
      [
        [0, false],
        [0, false],
      ],
    )
  })

  it('reports its deployment as complete, so that docker does not wait for a run', async () => {
    await using swarm = await Swarm.withJob('@daily')
    assert.equal(swarm.job.updateStatus?.state, 'completed')
    await swarm.update({ task: taskSpec({ forceUpdate: 1 }) })
    assert.equal(swarm.job.updateStatus?.state, 'completed')
  })

  it('runs only on request while it is off, and makes up for no time when its schedule changes', async () => {
    await using swarm = await Swarm.withJob('* * * * *', { zone: 'Europe/Berlin' })
    const setSchedule = (text: string): Promise<void> =>
      swarm.update({ labels: { ...swarm.job.spec.labels, 'skep.schedule': text } })
    await swarm.pass(1)
    await setSchedule('off')
    assert.deepEqual(swarm.running, ['1.1'])
    await swarm.finish()
    await swarm.loseLeader(3)
    await swarm.control.runService('job')
    await swarm.manager.quiet()
    await swarm.finish()
    await setSchedule('3,5 * * * *')
    await swarm.pass(1)
    swarm.expect(
      '00:01:00 run 1 started on schedule, for 00:01:00',
      '00:01:00 run 1 completed',
      '00:04:00 run 2 started on request',
      '00:04:00 run 2 completed',
      '00:05:00 run 3 started on schedule, for 00:05:00',
    )
  })

  it('loses its schedule only by force, because it then runs at once', async () => {
    await using swarm = await Swarm.start()
    await swarm.create({ mode: once })
    await swarm.finish()
    await swarm.update({ labels: { 'skep.schedule': '@daily' } })
    await refused('invalid', 'job job would run at once', swarm.update({ labels: {} }))
    await refused('invalid', '--schedule off', swarm.update({}, true))
    assert.deepEqual(swarm.running, [])
    await swarm.update({ labels: {}, task: taskSpec({ forceUpdate: 1 }) })
    assert.deepEqual([swarm.running, swarm.job.runs], [['1.1'], undefined])
  })

  it('runs its tasks a few at a time', async () => {
    await using swarm = await Swarm.withJob(
      '1 * * * *',
      {},
      { mode: { ...once, maxConcurrent: 2, totalCompletions: 3 } },
    )
    await swarm.pass(1)
    assert.deepEqual(swarm.running, ['1.1', '1.2'])
    await swarm.finish()
    assert.deepEqual(swarm.running, ['1.3'])
  })

  it('skips a time while a run has not ended, and refuses a run on request', async () => {
    await using swarm = await Swarm.withJob('* * * * *')
    await swarm.pass(2)
    await refused('conflict', 'cannot run job: run 1 has not ended', swarm.control.runService('job'))
    await swarm.finish()
    await swarm.control.runService('job')
    swarm.expect(
      '00:01:00 run 1 started on schedule, for 00:01:00',
      '00:02:00 skipped the run of 00:02:00: run 1 has not ended',
      '00:02:00 run 1 completed',
      '00:02:00 run 2 started on request',
    )
  })

  it('queues one run, for longer than the window too', async () => {
    await using swarm = await Swarm.withJob('* * * * *', { overlap: 'queue', window: '10s' })
    await swarm.pass(3.5)
    await swarm.finish()
    swarm.expect(
      '00:01:00 run 1 started on schedule, for 00:01:00',
      '00:03:30 run 1 completed',
      '00:03:30 missed the runs from 00:03:00 on: only one run is queued',
      '00:03:30 run 2 started late, for 00:02:00',
    )
  })

  it('replaces a run only after its task has stopped', async () => {
    await using swarm = await Swarm.withJob('* * * * *', { overlap: 'replace' })
    swarm.manager.agent.behave = () => 'stubborn'
    await swarm.pass(2.5)
    assert.deepEqual(swarm.running, ['1.1'])
    swarm.manager.agent.behave = () => 'run'
    await swarm.manager.agent.poke()
    await swarm.manager.quiet()
    assert.deepEqual(swarm.running, ['2.1'])
    assert.equal(swarm.job.runs?.recent[0]?.error, 'run 2 replaced it')
  })

  it('lets up to ten runs overlap on request', async () => {
    await using swarm = await Swarm.withJob('@every 5s', { overlap: 'allow' })
    await swarm.pass(1)
    assert.equal(swarm.running.length, 10)
    assert.match(swarm.job.decisions?.recent.at(-1)?.reason ?? '', /^skipped .* 10 runs have not ended/)
  })

  it('stops a run at its time limit, through a jump of the clock and a new leader', async () => {
    await using swarm = await Swarm.withJob('1 0 * * *', { timeout: '3m' })
    await swarm.pass(1)
    swarm.manager.clock.setWall(30 * minuteMs)
    await swarm.pass(1)
    swarm.manager.clock.setWall(-30 * minuteMs)
    await swarm.loseLeader(1)
    await swarm.pass(1)
    swarm.expect(
      '00:01:00 run 1 started on schedule, for 00:01:00',
      '00:04:00 run 1 stopped: it reached its time limit of 3m0s',
    )
    assert.deepEqual(swarm.running, [])
  })

  it('tries a failing task three times in each run, also with a new leader after each', async () => {
    await using swarm = await Swarm.withJob('* * * * *')
    swarm.manager.agent.behave = () => 'fail'
    for (let step = 0; step < 30; step++) {
      await swarm.manager.pass(5_000, 5_000)
      await swarm.loseLeader(0)
    }
    swarm.expect(
      '00:01:00 run 1 started on schedule, for 00:01:00',
      '00:01:10 run 1 failed: task 1: failed',
      '00:02:00 run 2 started on schedule, for 00:02:00',
      '00:02:10 run 2 failed: task 1: failed',
    )
    assert.equal(swarm.manager.tasks(swarm.job.id).length, 6)
  })

  it('tries once with the restart condition none', async () => {
    await using swarm = await Swarm.withJob('1 * * * *', {}, { task: noRestart })
    swarm.manager.agent.behave = () => 'fail'
    await swarm.pass(1.5)
    assert.equal(swarm.manager.tasks(swarm.job.id).length, 1)
  })

  it('counts the restarts by a cut-off node as tries', async () => {
    await using swarm = await Swarm.withJob('1 * * * *')
    await swarm.pass(1)
    await swarm.manager.store.update((tx) => {
      const task = tx.tasksByService(swarm.job.id)[0]!
      tx.update('task', { ...task, status: { ...task.status, state: TaskState.failed, restarts: 2 } })
    })
    await swarm.manager.quiet()
    assert.equal(swarm.job.runs?.recent[0]?.state, 'failed')
  })

  it('fails a global run that loses its node, or finds no active one', async () => {
    await using swarm = await Swarm.withJob('* * * * *', {}, { mode: { kind: 'globalJob' } })
    const setAvailability = (id: string, availability: Availability): Promise<void> =>
      swarm.manager.setNode(id, (node) => ({ ...node, spec: { ...node.spec, availability } }))
    await setAvailability('n2', 'pause')
    await swarm.pass(1)
    assert.deepEqual(swarm.running, ['1.n1'])
    await setAvailability('n1', 'drain')
    await swarm.pass(1)
    assert.deepEqual(
      swarm.job.runs?.recent.map(({ state, error }) => `${state}: ${error}`),
      ['failed: the task on n1: it lost its node', 'failed: no node that is ready and active meets its constraints'],
    )
  })

  it('goes on after more than a hundred missed times', async () => {
    await using swarm = await Swarm.withJob('* * * * *')
    swarm.manager.agent.behave = () => 'complete'
    await swarm.loseLeader(600.5)
    await swarm.pass(0.5)
    assert.equal(swarm.job.runs?.recent.length, 2)
  })

  it('remembers ten runs, and the tasks of as many as the history limit says', async () => {
    await using swarm = await Swarm.withJob('@every 5s', {}, { task: noRestart })
    swarm.manager.agent.behave = () => 'complete'
    await swarm.pass(1)
    assert.deepEqual(
      swarm.job.runs?.recent.map(({ number }) => number),
      [3, 4, 5, 6, 7, 8, 9, 10, 11, 12],
    )
    const kept = swarm.manager.tasks(swarm.job.id).map(({ jobIteration = 0 }) => jobIteration)
    assert.deepEqual(
      kept.sort((a, b) => a - b),
      [8, 9, 10, 11, 12],
    )
  })

  it('moves a task away from a node that is down', async () => {
    await using swarm = await Swarm.withJob('1 * * * *')
    await swarm.pass(1)
    const { nodeId } = swarm.manager.running(swarm.job.id)[0]!
    swarm.manager.agent.silent.add(nodeId)
    await swarm.manager.setNode(nodeId, (node) => ({ ...node, status: { ...node.status, state: 'down' } }))
    assert.deepEqual(
      swarm.manager.running(swarm.job.id).map((task) => task.nodeId),
      [nodeId === 'n1' ? 'n2' : 'n1'],
    )
  })

  it('runs late once within its window after a time without a leader, and else not', async () => {
    await using swarm = await Swarm.withJob('*/10 * * * *', { window: '8m' })
    await swarm.loseLeader(15)
    await swarm.finish()
    await swarm.loseLeader(0)
    await swarm.loseLeader(14)
    swarm.expect(
      '00:15:00 run 1 started late, for 00:10:00',
      '00:15:00 run 1 completed',
      '00:29:00 missed the runs from 00:20:00 on: the swarm had no leader, or the clock jumped',
    )
  })

  it('notices within 10 s that the clock was set forward, and repeats nothing when it is set back', async () => {
    await using swarm = await Swarm.withJob('30 * * * *')
    swarm.manager.agent.behave = () => 'complete'
    // The verdict on the new job would wake the loop.
    await swarm.manager.pass(100)
    swarm.manager.clock.setWall(30 * minuteMs)
    await swarm.manager.pass(10_000, 5_000)
    swarm.manager.clock.setWall(-2 * minuteMs)
    await swarm.pass(3)
    swarm.expect('00:30:10 run 1 started late, for 00:30:00', '00:30:10 run 1 completed')
  })

  it('starts nothing while a restored swarm holds its schedules, nor afterwards for that time', async () => {
    await using swarm = await Swarm.withJob('* * * * *')
    await swarm.pass(1)
    await swarm.manager.store.update((tx) => setScheduleHold(tx, true, swarm.manager.clock.nowMs()))
    await swarm.manager.quiet()
    await swarm.pass(1.5)
    await swarm.control.resumeSchedules()
    await swarm.manager.quiet()
    await swarm.pass(0.5)
    swarm.expect(
      '00:01:00 run 1 started on schedule, for 00:01:00',
      '00:01:00 run 1 stopped: the swarm was restored from a backup',
      '00:02:30 missed the runs from 00:02:00 on: the swarm had paused its schedules',
      '00:03:00 run 2 started on schedule, for 00:03:00',
    )
  })

  it('runs on each node if it is global, and waits for nodes that a new leader has not heard from', async () => {
    await using swarm = await Swarm.withJob('1 * * * *', {}, { mode: { kind: 'globalJob' } })
    await swarm.manager.setNode('n2', (node) => ({ ...node, status: { ...node.status, state: 'unknown' } }))
    await swarm.pass(1)
    await swarm.finish()
    await swarm.manager.setNode('n2', (node) => ({ ...node, status: { ...node.status, state: 'ready' } }))
    assert.deepEqual(swarm.running, ['1.n2'])
    await swarm.finish()
    await swarm.manager.store.update((tx) => tx.create('node', testNode('n3')))
    await swarm.pass(1)
    assert.deepEqual([swarm.running, swarm.job.runs?.recent[0]?.state], [[], 'complete'])
  })

  it('shares one timer with all others, and leaves none behind', async () => {
    await using swarm = await Swarm.start()
    const before = swarm.manager.clock.pendingTimers
    const names = Array.from({ length: 20 }, (_, at) => `job-${at}`)
    for (const [at, name] of names.entries())
      await swarm.control.createService(serviceSpec(name, { mode: once, labels: { 'skep.schedule': `${at} 3 * * *` } }))
    await swarm.pass(1)
    assert.equal(swarm.manager.clock.pendingTimers, before + 1)
    for (const name of names) await swarm.control.removeService(name)
    await swarm.pass(1)
    assert.equal(swarm.manager.clock.pendingTimers, before)
  })

  it('is refused with the right form', async () => {
    await using swarm = await Swarm.start()
    const daily = { 'skep.schedule': '@daily' }
    const cases: [Record<string, string>, string][] = [
      [{ 'skep.schedule': '0 0 30 2 *' }, 'no such day ever comes'],
      [{ 'skep.schedule': '0 0 3 * * *' }, 'write it as "30 2 * * *"'],
      [{ 'skep.schedule': '' }, 'write it as "30 2 * * *"'],
      [{ ...daily, 'skep.schedule.zone': 'Berlin' }, 'unknown time zone "Berlin": use a name such as Europe/Berlin'],
      [{ ...daily, 'skep.schedule.overlap': 'no' }, 'use skip, queue, replace, allow'],
      [{ ...daily, 'skep.schedule.timeout': '5' }, 'use a duration of at least 1s'],
      [{ ...daily, 'skep.schedule.tz': 'UTC' }, 'unknown label skep.schedule.tz: use'],
      [{ 'skep.schedule.zone': 'UTC' }, 'needs a schedule'],
    ]
    for (const [labels, message] of cases) await refused('invalid', message, swarm.create({ mode: once, labels }))
    await refused('invalid', 'create it with --mode replicated-job', swarm.create({ labels: daily }))
    await swarm.create({ mode: once })
    await refused('invalid', 'service job has no schedule', swarm.control.runService('job'))
  })
})

describe('a service with the labels of swarm-cronjob', () => {
  const labels = { 'swarm.cronjob.enable': 'true', 'swarm.cronjob.schedule': '30 0/1 1 ? * *' }
  const idle = { kind: 'replicated', replicas: 0 } as const

  it('runs only while the swarm reads them, in its zone, and keeps its spec', async () => {
    await using swarm = await Swarm.start()
    await swarm.create({ mode: idle, task: noRestart, labels: { ...labels, 'swarm.cronjob.replicas': '2' } })
    const { spec } = swarm.job
    await swarm.pass(1)
    swarm.expect()
    await swarm.readCronjobLabels(true, 'Europe/Berlin')
    await swarm.pass(1)
    assert.deepEqual(swarm.running, ['1.1', '1.2'])
    assert.deepEqual(Object.values(await swarm.control.serviceStatuses([swarm.job.id])), [
      { running: 2, desired: 2, completed: 0 },
    ])
    await swarm.pass(1)
    assert.deepEqual(swarm.running, ['2.1', '2.2'])
    await swarm.readCronjobLabels(false)
    await swarm.pass(1)
    assert.deepEqual([swarm.running, swarm.job.spec, swarm.job.runs], [[], spec, undefined])
  })

  it('lets an earlier task finish, and skips meanwhile with skip-running', async () => {
    await using swarm = await Swarm.start(1)
    await swarm.create({
      mode: { kind: 'global' },
      task: noRestart,
      labels: { ...labels, 'swarm.cronjob.skip-running': 'true' },
    })
    await swarm.readCronjobLabels(true, 'Europe/Berlin')
    await swarm.pass(1)
    swarm.expect('00:00:30 skipped the run of 00:00:30: an earlier task has not ended')
    await swarm.finish()
    await swarm.pass(1)
    assert.deepEqual(swarm.running, ['1.n1'])
  })

  it('rests while it is disabled, instead of running at once as an ordinary service', async () => {
    await using swarm = await Swarm.start(1)
    await swarm.readCronjobLabels(true, 'Europe/Berlin')
    await swarm.create({ mode: { kind: 'global' }, task: noRestart, labels })
    const disabled = { ...labels, 'swarm.cronjob.enable': 'false' }
    await swarm.update({ labels: disabled })
    await swarm.pass(1)
    assert.deepEqual(swarm.running, [])
    await swarm.update({ labels })
    await swarm.pass(1)
    assert.deepEqual(swarm.running, ['1.n1'])
    await swarm.update({ labels: disabled, task: taskSpec() })
    assert.equal(swarm.job.runs, undefined)
  })

  it('is left alone if it was never enabled', async () => {
    await using swarm = await Swarm.start()
    await swarm.readCronjobLabels(true)
    await swarm.create({ task: noRestart, labels: { ...labels, 'swarm.cronjob.enable': 'false' } })
    assert.deepEqual([swarm.running.length, swarm.job.runs], [1, undefined])
  })

  it('is refused a route and automatic scaling', async () => {
    await using swarm = await Swarm.start()
    await swarm.readCronjobLabels(true)
    const others = { 'skep.http': 'app.test=80', 'skep.autoscale': 'max=3,requests=10' }
    const message = 'swarm.cronjob.enable does not go with skep.http'
    await refused('invalid', message, swarm.create({ task: noRestart, labels: { ...labels, ...others } }))
    const task = { ...noRestart, resources: { reservations: { nanoCpus: 1e8, memoryBytes: 0, generic: [] } } }
    const scaled = swarm.create({ task, labels: { ...labels, 'skep.autoscale': 'max=3,cpu=70%' } })
    await refused('invalid', 'does not go with skep.autoscale', scaled)
  })

  it('is refused if it is meant to run all the time, and so is the setting while it exists', async () => {
    await using swarm = await Swarm.start()
    await swarm.create({ labels })
    await refused('invalid', /service job: .*restart condition to none/, swarm.readCronjobLabels(true))
    await swarm.control.removeService('job')
    await refused('invalid', 'unknown time zone "Mars"', swarm.readCronjobLabels(true, 'Mars'))
    await swarm.readCronjobLabels(true)
    await refused('invalid', 'restart condition to none', swarm.create({ labels }))
  })
})
