import { strict as assert } from 'node:assert'
import { unlessAborted } from '#base/abort.js'
import { must } from '#base/assert.js'
import { swarmReport } from '#daemon/doctor/swarm-report.js'
import { messageFields } from '#model/monitoring/failure-message.js'
import { isCrashLoop } from '#model/monitoring/crash-loop.js'
import { listProblems } from '#manager/monitoring/problems/list.js'
import { StoreLoop } from '#manager/store/store-loop.js'
import { defaultClusterSpec } from '#model/defaults.js'
import { findingsOf, type Finding } from '#model/monitoring/doctor-report.js'
import { withoutEffects } from '#model/monitoring/incidents.js'
import type { ProblemCode } from '#model/monitoring/problem-codes.js'
import type { Reachability } from '#model/node.js'
import type { ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import type { TestManager } from '#test/support/cluster/manager-loops.js'
import { taskSpec } from '#test/support/cluster/objects.js'
import { WatchedSwarm } from './fixture.js'

const replicas = (count: number): Partial<ServiceSpec> => ({ mode: { kind: 'replicated', replicas: count } })
const forced = (spec: ServiceSpec): ServiceSpec => ({
  ...spec,
  task: { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 },
})
const disk = (free: string, Level: Finding['Level'] = 'warning'): Finding[] => [
  { Check: 'disk', Code: 'disk-filling', Level, Message: `/data has ${free} GB free` },
]

describe('the set of problems', function () {
  this.timeout(60_000)
  let swarm: WatchedSwarm
  let manager: TestManager
  const setManager = (id: string, reachability: Reachability): Promise<void> =>
    manager.setNode(id, (node) => ({
      ...node,
      managerStatus: { raftId: 1, address: 'h:2377', leader: false, reachability },
    }))

  beforeEach(async () => {
    swarm = await WatchedSwarm.start()
    ;({ manager } = swarm)
  })
  afterEach(() => swarm[Symbol.asyncDispose]())

  it('offers the cleanup with a warning, until somebody has chosen', async () => {
    for (const cleanup of [undefined, 'auto', 'off'] as const) {
      const spec = { ...defaultClusterSpec(), ...(cleanup && { cleanup }) }
      await manager.store.update((tx) => tx.list('cluster').forEach((one) => tx.update('cluster', { ...one, spec })))
      await swarm.pass(30)
      assert.deepEqual(swarm.open(), cleanup ? [] : ['cleanup-off'])
    }
    assert.equal(swarm.row('cleanup-off').level, 'warning')
    assert.match(swarm.row('cleanup-off').remedy, /skep swarm update --cleanup auto/)
  })

  it('has the start and the end of what a node reports, and forgets it later', async () => {
    swarm.findings.set('n2', disk('5.0'))
    await swarm.pass(7)
    const { message, remedy, sinceMs } = swarm.row('disk-filling/n2')
    assert.equal(message, 'n2: /data has 5.0 GB free')
    assert.match(remedy, /skep system df/)
    swarm.findings.set('n2', disk('0.1', 'problem'))
    await swarm.pass(7)
    assert.deepEqual(
      swarm.rows().map((row) => [row.level, row.sinceMs]),
      [['problem', sinceMs]],
    )
    swarm.findings.clear()
    await swarm.pass(7)
    assert.deepEqual([swarm.open(), swarm.rows().length], [[], 1])
    await swarm.pass(16 * 60)
    assert.deepEqual(swarm.rows(), [])
  })

  it('is not written at rest, by a new leader, or for a measurement that changes', async () => {
    await manager.create('web', replicas(3))
    swarm.findings.set('n2', disk('5.0'))
    swarm.aheadMs.set('n3', 9_000)
    await swarm.pass(60)
    assert.deepEqual(swarm.open(), ['clocks-differ', 'disk-filling/n2'])
    const { index } = manager.store.view()
    swarm.findings.set('n2', disk('4.9'))
    swarm.aheadMs.set('n3', 9_500).set('n2', -3)
    await swarm.beginTerm()
    await swarm.pass(120)
    assert.equal(manager.store.view().index, index)
  })

  it('keeps the problem of a node that cannot be asked, until the node is removed', async () => {
    swarm.findings.set('n2', disk('5.0'))
    await swarm.pass(7)
    await swarm.setState('n2', 'down')
    await swarm.pass(20)
    assert.deepEqual(swarm.open(), ['disk-filling/n2', 'node-down/n2'])
    await manager.store.update((tx) => tx.remove('node', 'n2'))
    await swarm.pass(7)
    assert.deepEqual(swarm.open(), [])
  })

  it('warns of a stopped daemon, and has it as a problem once that is no mere restart', async () => {
    await swarm.setState('n2', 'disconnected')
    await swarm.pass(30)
    assert.equal(swarm.row('node-away/n2').level, 'warning')
    await swarm.pass(25)
    assert.equal(swarm.row('node-away/n2').level, 'problem')
  })

  it('names the drained node for which a service waits', async () => {
    const placement = { constraints: ['node.id==n2'], preferences: [], platforms: [], maxReplicas: 0 }
    await manager.setNode('n2', (node) => ({ ...node, spec: { ...node.spec, availability: 'drain' } }))
    await manager.create('db', { task: taskSpec({ placement }) })
    await swarm.pass(10)
    assert.equal(swarm.row('service-down/db').nodeId, 'n2')
  })

  it('costs a few questions a round in a large swarm, and still has the news of any node', async () => {
    await using large = await WatchedSwarm.start(500)
    large.findings.set('n499', disk('1.0'))
    await large.pass(7)
    assert.deepEqual(large.open(), ['disk-filling/n499'])
    assert.equal(large.examinations, 21)
  })

  it('asks the only node of a swarm just while it has news or faults', async () => {
    await using small = await WatchedSwarm.start(1)
    await small.pass(60)
    assert.equal(small.examinations, 1)
    small.findings.set('n1', disk('1.0'))
    await small.pass(7)
    assert.deepEqual(small.open(), ['disk-filling/n1'])
    await small.pass(60)
    assert.equal(small.examinations, 5)
  })

  it('takes no more warnings when it is full, but every problem', async () => {
    await using large = await WatchedSwarm.start(31)
    for (let n = 1; n <= 30; n++) large.findings.set(`n${n}`, Array.from({ length: 40 }, () => disk('9.0')).flat())
    await large.pass(12)
    large.findings.set('n31', disk('0.1', 'problem'))
    await large.pass(12)
    assert.deepEqual([large.open().length, large.row('disk-filling/n31').level], [1_001, 'problem'])
  })

  it("limits a node's findings, and gives those without a code of hosts a general one", async () => {
    const old: Finding = { Check: 'disk', Level: 'problem', Message: 'x'.repeat(2_000) }
    swarm.findings.set('n1', [{ ...old, Code: 'node-down' }, ...Array<Finding>(99).fill(old)])
    await swarm.pass(7)
    assert.deepEqual(
      swarm.rows().map(({ code, message }) => `${code} ${message.length}`),
      Array(50).fill('host-fault 1000'),
    )
  })

  it('raises a missing program to a problem on a node that will need it', async () => {
    const missing: Finding = {
      Check: 'programs',
      Code: 'program-missing',
      Key: 'restic',
      Level: 'warning',
      Message: 'no restic',
    }
    swarm.findings.set('n1', [missing]).set('n2', [missing])
    const last = { repository: '/backups', secret: 'skep.backup', series: 's', id: 'b', timeMs: manager.clock.nowMs() }
    const nodeId = must(manager.store.view().get('node', 'n2'), 'n2 is a node').id
    await manager.store.update((tx) =>
      tx.create('volumeBackup', { id: 'b', volume: 'data', nodeId, nodeName: 'n2', last, problem: '' }),
    )
    await swarm.pass(7)
    assert.deepEqual(
      swarm.rows().map(({ level }) => level),
      ['warning', 'problem'],
    )
  })

  it('has one problem for a service that crashes every 75 s, counts its restarts, and ends it with an update', async () => {
    await manager.create('web', replicas(1))
    const seen = new Set<string>()
    for (let crashes = 1; crashes <= 7; crashes++) {
      await swarm.crash('web')
      await swarm.pass(75)
      assert.deepEqual(swarm.open(), crashes > 1 ? ['service-restarting/web'] : [])
      for (const { id, sinceMs } of swarm.rows()) seen.add(`${id} ${sinceMs}`)
    }
    assert.equal(seen.size, 1)
    await manager.updateSpec('web', forced)
    await swarm.pass(10)
    assert.deepEqual(swarm.open(), [])
    assert.equal(listProblems(manager.store.view(), true).Restarts[0]?.Total, 7)
    await manager.store.update((tx) => tx.remove('service', 'web'))
    await swarm.pass(7)
    assert.equal(manager.store.view().count('serviceRestarts'), 0)
  })

  it('keeps a service that never becomes healthy down over its attempts, without the output of its check', async () => {
    manager.agent.behave = () => 'hang'
    await manager.create('web', replicas(1))
    await swarm.pass(55)
    const { sinceMs } = swarm.row('service-down/web')
    await swarm.crash('web', { kind: 'unhealthy', output: 'password hunter2 refused' })
    await swarm.pass(20)
    const row = swarm.row('service-down/web')
    assert.deepEqual([row.level, row.sinceMs, row.endedMs], ['problem', sinceMs, undefined])
    assert.match(row.message, /failed its health check\.$/)
  })

  it('puts down to a dead host its services, those that wait for them, and the quorum', async () => {
    for (const id of ['n1', 'n2', 'n3']) await setManager(id, 'reachable')
    const on = (id: string): Partial<ServiceSpec> => ({
      task: taskSpec({
        placement: { constraints: [`node.id==${id}`], preferences: [], platforms: [], maxReplicas: 0 },
      }),
    })
    await manager.create('db', on('n2'))
    await manager.create('agent', { ...on('n2'), mode: { kind: 'global' } })
    await manager.create('misplaced', on('n9'))
    await swarm.pass(1)
    await swarm.setState('n2', 'down')
    await setManager('n2', 'unreachable')
    await manager.create('late', on('n2'))
    const dependsOn = [{ service: 'db', condition: 'service_started', restart: false, optional: false } as const]
    await manager.create('api', { before: { dependsOn, preStart: [] } })
    await swarm.pass(60)
    assert.deepEqual(swarm.open(), [
      'node-down/n2',
      'quorum-at-risk < node-down/n2',
      ...['agent', 'api', 'db', 'late'].map((name) => `service-down/${name} < node-down/n2`),
      'service-down/misplaced',
    ])
    const faults = swarm.rows().map((row) => ({ ...row, code: row.code as ProblemCode }))
    const shown = findingsOf(swarmReport(manager.store.view(), faults, new Map(), [])).filter(({ Code }) => Code)
    assert.deepEqual(
      withoutEffects(shown).map(({ Subject }) => Subject?.Name),
      ['n2', 'misplaced'],
    )
    // A user who cannot see the cause has each effect as a problem.
    assert.equal(withoutEffects(shown.filter(({ Code }) => Code !== 'node-down')).length, 6)
    manager.agent.behave = () => 'hang'
    await swarm.setState('n2', 'ready')
    await swarm.pass(20)
    assert.ok(swarm.open().includes('service-down/db < node-down/n2'))
    await swarm.pass(60)
    assert.ok(swarm.open().includes('service-down/db'))
  })

  it('stays empty during a slow update, scaling, a drain and an election', async () => {
    await manager.create('web', replicas(3))
    await manager.create('agent', { mode: { kind: 'global' } })
    await swarm.pass(10)
    const slowly = async (change: () => Promise<void>): Promise<void> => {
      manager.agent.behave = ({ desiredState }) => (desiredState === TaskState.running ? 'hang' : 'run')
      await change()
      await swarm.pass(150)
      manager.agent.behave = () => 'run'
      await manager.agent.poke()
      await swarm.pass(30)
    }
    await slowly(() => manager.updateSpec('web', forced))
    await slowly(() => manager.updateSpec('web', (spec) => ({ ...spec, ...replicas(6) })))
    await slowly(() => manager.setNode('n1', (node) => ({ ...node, spec: { ...node.spec, availability: 'drain' } })))
    await swarm.setState('n2', 'unknown')
    await manager.updateSpec('web', (spec) => ({ ...spec, ...replicas(0) }))
    await swarm.pass(20)
    assert.deepEqual([swarm.rows(), manager.store.view().list('serviceRestarts')], [[], []])
  })

  async function rollBackDeployment(): Promise<void> {
    const update = {
      parallelism: 1,
      delayNs: 0,
      failureAction: 'rollback',
      monitorNs: 5e9,
      maxFailureRatio: 0,
      order: 'stop-first',
    } as const
    await manager.create('web', { ...replicas(1), update, labels: { [stackLabel]: 'shop' } })
    await swarm.pass(10)
    manager.agent.behave = ({ spec }) => (spec.forceUpdate > 0 ? 'fail' : 'run')
    await manager.updateSpec('web', forced)
    const timeMs = manager.clock.nowMs()
    const revision = {
      number: 2,
      timeMs,
      endedAtMs: timeMs,
      actor: { kind: 'unknown' },
      cause: 'deploy',
      outcome: 'rolled_back',
      message: 'web: its update was rolled back: task: non-zero exit (3)',
      failure: { kind: 'rolled-back', service: 'web', cause: { kind: 'exited', exitCode: 3 } },
    } as const
    await manager.store.update((tx) => tx.create('stack', { id: 'shop', revisions: [revision], openUntilMs: 0 }))
    await swarm.pass(120)
    assert.deepEqual(swarm.open(), ['deployment-failed/shop < update-failed/web', 'update-failed/web'])
  }

  it('ends a deployment that was rolled back when the earlier version is deployed again', async () => {
    await rollBackDeployment()
    const { message, remedy } = swarm.row('deployment-failed/shop')
    assert.equal(
      message,
      'The deployment of shop was rolled back: web exited with code 3. After the rollback, shop has started; it has no site.',
    )
    assert.equal(remedy, 'See "skep service logs web".')
    // A deployment that changes nothing adds no revision, and only clears this status.
    const { updateStatus: _, ...cleared } = manager.service('web')
    await manager.store.update((tx) => tx.update('service', cleared))
    await swarm.pass(7)
    assert.deepEqual(swarm.open(), [])
  })

  it("advises a deployment, and no update by hand, for a stack's service", async () => {
    const hook = { command: ['migrate'], user: '', privileged: false, dir: '', env: [], image: '', perReplica: false }
    const labels = { 'com.docker.stack.namespace': 'shop' }
    manager.agent.behave = () => 'fail'
    await manager.create('shop_web', { ...replicas(1), labels, before: { dependsOn: [], preStart: [hook] } })
    await swarm.pass(20)
    assert.match(swarm.row('update-failed/shop_web').remedy, /After a fix, deploy the stack again\.$/)
  })

  it('takes a failed pre_start for a part of its update, and advises no rollback of a first version', async () => {
    const hook = { command: ['migrate'], user: '', privileged: false, dir: '', env: [], image: '', perReplica: false }
    manager.agent.behave = () => 'fail'
    await manager.create('web', { ...replicas(1), before: { dependsOn: [], preStart: [hook] } })
    await swarm.pass(20)
    const job = must(manager.store.view().byName('service', 'web_pre-start'), 'the job stays')
    assert.deepEqual(swarm.open(), [`job-failed/${job.id} < update-failed/web`, 'update-failed/web'])
    assert.equal(
      swarm.row('update-failed/web').remedy,
      'See "skep service logs web_pre-start". After a fix, "skep service update web" tries again.',
    )
  })

  it('does not refer to the log of a task that has never run', async () => {
    await manager.create('web', replicas(1))
    const causes = [
      [{ kind: 'unscheduled', cause: { kind: 'unschedulable' } }, /^Compare "skep node ls" with the constraints/],
      [{ kind: 'no-image', name: 'web:typo' }, /^Check the name of the image/],
      [{ kind: 'no-program', name: 'slepe' }, /^Check the command and the entrypoint of web\./],
    ] as const
    for (const [cause, remedy] of causes) {
      const updateStatus = { state: 'paused', ...messageFields({ kind: 'update-paused', cause }) } as const
      await manager.store.update((tx) => tx.update('service', { ...manager.service('web'), updateStatus }))
      await swarm.pass(20)
      assert.match(swarm.row('update-failed/web').remedy, remedy)
    }
  })

  it('has an automatic rollback and its deployment for an hour', async () => {
    await rollBackDeployment()
    manager.clock.jump(3600_000)
    await swarm.pass(7)
    assert.deepEqual(swarm.open(), [])
  })

  it("names a leader's loop that hangs or keeps failing, until it works again", async () => {
    const mended = new AbortController()
    const startLoop = (name: string, run: () => Promise<void>): StoreLoop => {
      const loop = new StoreLoop(
        manager.deps,
        class {
          name = name
          run = run
          reset(): void {}
          observe(): void {}
        },
      )
      loop.start()
      return loop
    }
    await using hanging = startLoop('a', () =>
      unlessAborted(new Promise<void>(() => undefined), mended.signal).catch(() => undefined),
    )
    await using failing = startLoop('b', async () => assert.ok(mended.signal.aborted, 'broken'))
    swarm.loops = [hanging, failing]
    await swarm.pass(60)
    mended.abort()
    assert.deepEqual(
      swarm.rows().map(({ message }) => message),
      [`The leader's "a" loop hangs.`, `The leader's "b" loop keeps failing. Broken.`],
    )
    await swarm.pass(15)
    assert.deepEqual(swarm.open(), [])
  })

  it("is in doctor's report, except for what doctor's own check shows to be over", async () => {
    await using swarm = await WatchedSwarm.start()
    const subject = { kind: 'service', id: 'web', name: 'web' } as const
    const codes = ['expiry-unfinished', 'image-available', 'image-unreadable'] as const
    const listFaults = () => codes.map((code) => ({ code, subject, level: 'warning' as const, message: code }))
    swarm.loops = [{ name: 'images', listFaults }]
    await swarm.setState('n1', 'down')
    await swarm.pass(15)
    assert.ok(swarm.open().includes('node-down/n1'))
    await swarm.setState('n1', 'ready')
    const { Between, Services = [] } = swarmReport(swarm.manager.store.view(), [], new Map(), [])
    assert.deepEqual([...Between, ...Services].flatMap(({ Code }) => Code ?? []).sort(), codes)
  })
})

describe('a crash loop', () => {
  const isLoop = (minutes: number[], upForMinutes: number): boolean =>
    isCrashLoop(
      minutes.map((one) => one * 60_000),
      upForMinutes * 60_000,
    )

  it('begins with the third crash however slowly they come, and lasts until the next one is long overdue', () => {
    assert.deepEqual([isLoop([0, 60], 0), isLoop([0, 60, 120], 149), isLoop([0, 60, 120], 151)], [false, true, false])
    assert.equal(isLoop([0, 1440, 2880], 1440), true)
  })

  it('is over within a minute after a stumble at the start, which does not count for a later crash', () => {
    assert.deepEqual([isLoop([0, 0.1], 0.1), isLoop([0, 0.1], 0.6), isLoop([0, 0.1, 600], 0)], [true, false, false])
  })
})
