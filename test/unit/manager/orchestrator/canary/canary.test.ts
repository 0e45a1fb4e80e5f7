import { strict as assert } from 'node:assert'
import { canaryRows } from '#manager/dispatcher/http-canary-rows.js'
import { canaryLoop, type TaskTotals } from '#manager/orchestrator/canary/loop.js'
import type { StoreLoop } from '#manager/store/store-loop.js'
import type { Control } from '#model/control.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import { currentRelease } from '#model/release.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { setTestMaintenance } from '#test/support/cluster/maintenance.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { containerSpec, secret, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture, refused } from '../../control/fixture.js'

const route = { 'skep.http': 'web.internal=80 https=off' }
const judged = '1,time=1m,max-failures=2%'
const restart = { condition: 'any', delayNs: 1e9, maxAttempts: 0, windowNs: 0 } as const
const taskOf = (image: string) => taskSpec({ container: containerSpec({ image }), restart })
const replicas = (count: number) => ({ mode: { kind: 'replicated', replicas: count } }) as const
const imageOf = (task: Task): string => task.spec.container?.image ?? ''

/** A leader with three nodes and the service `web`, which runs `v1`. */
class Swarm implements AsyncDisposable {
  readonly control: Control
  /** The nodes whose proxies do not report. */
  missingNodes: string[] = []
  private readonly totals = new Map<string, TaskTotals>()
  private loop: StoreLoop

  private constructor(readonly manager: TestManager) {
    manager.leaveOut('canaries')
    const { store, clock, ids, raft: cluster } = manager
    this.control = controlFixture({ store, clock, ids, cluster }).control
    this.loop = this.startLoop()
  }

  static async start(canary: string, over: Partial<ServiceSpec> = {}): Promise<Swarm> {
    const swarm = new Swarm(await TestManager.lead(0))
    for (const id of ['n1', 'n2', 'n3']) await swarm.addNode(id)
    const labels = { 'skep.canary': canary, ...(canary.includes(',') && route) }
    await swarm.control.createService(serviceSpec('web', { ...replicas(3), task: taskOf('v1'), labels, ...over }))
    await swarm.pass(1)
    return swarm
  }

  /** Updates to `v2`, and waits until the canary has started. */
  static async atCanary(canary: string, over: Partial<ServiceSpec> = {}): Promise<Swarm> {
    const swarm = await Swarm.start(canary, over)
    await swarm.update({ task: taskOf('v2') })
    return swarm
  }

  get web(): Service {
    return this.manager.store.view().byName('service', 'web')!
  }

  /** The images of the tasks that run, and the state of the update. */
  get state(): string {
    const { canary, updateStatus } = this.web
    const images = this.manager.running(this.web.id).map(imageOf).sort()
    return [...images, canary?.isWaiting ? 'waiting' : (updateStatus?.state ?? 'idle')].join(' ')
  }

  get decisions(): string[] {
    return (this.web.decisions?.recent ?? []).filter(({ kind }) => kind !== 'canary').map(({ reason }) => reason)
  }

  task(image: string): Task {
    return this.manager.running(this.web.id).find((task) => imageOf(task) === image)!
  }

  async addNode(id: string): Promise<void> {
    const node = testNode(id)
    const description = { ...node.description!, engineVersion: currentRelease }
    await this.manager.store.update((tx) => tx.create('node', { ...node, description }))
  }

  async drain(id: string): Promise<void> {
    await this.manager.setNode(id, (node) => ({ ...node, spec: { ...node.spec, availability: 'drain' } }))
    await this.pass(8)
  }

  async update(over: Partial<ServiceSpec>, seconds = 8): Promise<void> {
    await this.control.updateService('web', this.web.meta.version, { ...this.web.spec, ...over }, false)
    await this.pass(seconds)
  }

  async rollBack(): Promise<void> {
    await this.control.updateService('web', this.web.meta.version, this.web.spec, true)
    await this.pass(8)
  }

  async promote(): Promise<void> {
    await this.control.promoteService('web')
    await this.pass(8)
  }

  async pass(seconds: number): Promise<void> {
    await this.manager.quiet()
    await this.manager.pass(seconds * 1_000, 1_000)
  }

  answer(image: string, requests: number, failures = 0, abandoned = 0): void {
    const { id } = this.task(image)
    const { total = 0, failedTotal = 0, abandonedTotal = 0 } = this.totals.get(id) ?? {}
    this.totals.set(id, {
      total: total + requests,
      failedTotal: failedTotal + failures,
      abandonedTotal: abandonedTotal + abandoned,
    })
  }

  async changeLeader(): Promise<void> {
    await this.loop[Symbol.asyncDispose]()
    await this.manager.stop()
    this.manager.start()
    this.loop = this.startLoop()
    await this.manager.quiet()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.loop[Symbol.asyncDispose]()
    await this.manager[Symbol.asyncDispose]()
  }

  private startLoop(): StoreLoop {
    const ofTask = (id: string) => this.totals.get(id) ?? { total: 0, failedTotal: 0, abandonedTotal: 0 }
    const read = () => ({ hasReports: true, missingNodes: this.missingNodes, ofTask })
    const loop = canaryLoop({ ...this.manager.deps, requests: { read } })
    loop.start()
    return loop
  }
}

describe('an update with a canary', () => {
  for (const order of ['stop-first', 'start-first'] as const) {
    const update = { ...defaultUpdateConfig, order, parallelism: 0 }

    it(`stops after its tasks until it is promoted, and its rollback has none (${order})`, async () => {
      await using swarm = await Swarm.atCanary('1', { update })
      await swarm.changeLeader()
      await swarm.pass(30)
      assert.equal(swarm.state, 'v1 v1 v2 waiting')
      assert.equal(swarm.web.updateStatus?.state, 'paused')
      assert.match(swarm.web.updateStatus.message, /skep service promote web/)
      await swarm.promote()
      assert.equal(swarm.state, 'v2 v2 v2 completed')
      await refused('invalid', 'service web has no canary to promote', swarm.promote())
      await swarm.rollBack()
      assert.equal(swarm.state, 'v1 v1 v1 rollback_completed')
    })

    it(`replaces a task that dies or is moved by its own version (${order})`, async () => {
      await using swarm = await Swarm.atCanary('1', { update })
      const { slot } = swarm.task('v2')
      for (const image of ['v1', 'v2']) {
        await swarm.manager.agent.end(swarm.task(image).id, TaskState.failed)
        await swarm.pass(3)
        await swarm.drain(swarm.task(image).nodeId)
        assert.deepEqual([swarm.state, swarm.task('v2').slot], ['v1 v1 v2 waiting', slot])
      }
    })
  }

  it('starts although the node of its first task goes away before that is ready', async () => {
    await using swarm = await Swarm.start('1')
    await swarm.addNode('n4')
    swarm.manager.agent.behave = ({ nodeId }) => (nodeId === 'n4' ? 'hang' : 'run')
    const constraints = ['n1', 'n2', 'n3'].map((id) => `node.id!=${id}`)
    const placement = { constraints, preferences: [], maxReplicas: 0, platforms: [] }
    await swarm.update({ task: { ...taskOf('v2'), placement } })
    assert.equal(swarm.state, 'v1 v1 v1 updating')
    await swarm.addNode('n5')
    await swarm.drain('n4')
    await swarm.pass(8)
    assert.equal(swarm.state, 'v1 v1 v2 waiting')
  })

  it('keeps its number through changes of leader while it starts', async () => {
    const update = { ...defaultUpdateConfig, delayNs: 3e9 }
    await using swarm = await Swarm.start('2', { ...replicas(4), update })
    await swarm.update({ task: taskOf('v2') }, 0)
    for (let turn = 0; turn < 3; turn++) {
      await swarm.changeLeader()
      await swarm.pass(2)
    }
    await swarm.pass(10)
    assert.equal(swarm.state, 'v1 v1 v2 v2 waiting')
  })

  it('scales with the stable version, keeps the canary, and rolls back to the new number', async () => {
    await using swarm = await Swarm.atCanary('1')
    const { id } = swarm.task('v2')
    await swarm.update(replicas(5))
    assert.equal(swarm.state, 'v1 v1 v1 v1 v2 waiting')
    await swarm.update(replicas(2))
    assert.deepEqual([swarm.state, swarm.task('v2').id], ['v1 v2 waiting', id])
    await swarm.update(replicas(0))
    await swarm.update(replicas(4))
    assert.equal(swarm.state, 'v1 v1 v1 v2 waiting')
    await swarm.rollBack()
    assert.equal(swarm.state, 'v1 v1 v1 v1 rollback_completed')
  })

  it('is replaced by the next update, and no rollback leads to a version that was not promoted', async () => {
    await using swarm = await Swarm.atCanary('1')
    await swarm.update({ task: taskOf('v3') }, 1)
    await swarm.update({ task: taskOf('v4') }, 1)
    assert.equal(swarm.state, 'v1 v1 v4 updating')
    await swarm.rollBack()
    assert.equal(swarm.state, 'v1 v1 v1 rollback_completed')
    await refused('invalid', 'does not have a previous spec', swarm.rollBack())
  })

  it('grows with its number, and ends without its label or with the stable version', async () => {
    await using swarm = await Swarm.atCanary('1')
    await swarm.update({ labels: { 'skep.canary': '2' } })
    assert.equal(swarm.state, 'v1 v2 v2 waiting')
    await swarm.update({ task: taskOf('v1') })
    assert.equal(swarm.state, 'v1 v1 v1 completed')
    await swarm.update({ task: taskOf('v3') })
    await swarm.update({ labels: {} })
    assert.equal(swarm.state, 'v3 v3 v3 completed')
  })

  it('has none if it replaces no task, or repeats a promoted update', async () => {
    await using swarm = await Swarm.start('1', { update: { ...defaultUpdateConfig, delayNs: 3e9 } })
    await swarm.update(replicas(0))
    await swarm.update({ task: taskOf('v2'), ...replicas(4) })
    assert.equal(swarm.state, 'v2 v2 v2 v2 idle')
    await swarm.update({ task: taskOf('v3') })
    await swarm.control.promoteService('web')
    await swarm.update({ labels: { 'skep.canary': '1', team: 'shop' } }, 20)
    assert.equal(swarm.state, 'v3 v3 v3 v3 completed')
  })

  it('waits also if the canary is all tasks', async () => {
    await using swarm = await Swarm.atCanary('2', replicas(1))
    assert.equal(swarm.state, 'v2 waiting')
    await swarm.promote()
    assert.equal(swarm.state, 'v2 completed')
  })

  it('gives a new node of a global service the stable version, and replaces a lost canary elsewhere', async () => {
    await using swarm = await Swarm.atCanary('1', { mode: { kind: 'global' } })
    await swarm.addNode('n4')
    await swarm.pass(2)
    assert.equal(swarm.state, 'v1 v1 v1 v2 waiting')
    await swarm.drain(swarm.task('v2').nodeId)
    assert.equal(swarm.state, 'v1 v1 v2 waiting')
  })

  it('gets no second slot from a node that returns with a task that does not restart', async () => {
    const once = (image: string) =>
      ({ task: { ...taskOf(image), restart: { ...restart, condition: 'none' } } }) as const
    await using swarm = await Swarm.start('1', { mode: { kind: 'global' }, ...once('v1') })
    await swarm.update(once('v2'))
    const { nodeId } = swarm.task('v2')
    await swarm.drain(nodeId)
    await swarm.manager.setNode(nodeId, (node) => ({ ...node, spec: { ...node.spec, availability: 'active' } }))
    await swarm.update(once('v3'))
    assert.equal(swarm.state, 'v1 v3 waiting')
  })

  for (const [failureAction, state] of [
    ['pause', 'paused'],
    ['continue', 'paused'],
    ['rollback', 'rollback_completed'],
  ] as const) {
    it(`is ${state} if the canary does not start, with the failure action ${failureAction}`, async () => {
      await using swarm = await Swarm.start('1', { update: { ...defaultUpdateConfig, failureAction } })
      swarm.manager.agent.behave = (task) => (imageOf(task) === 'v2' ? 'reject' : 'run')
      await swarm.update({ task: taskOf('v2') }, 12)
      assert.equal(swarm.state, `v1 v1 v1 ${state}`)
      if (state !== 'paused') return
      await refused('invalid', 'the canary of service web has failed', swarm.promote())
      swarm.manager.agent.behave = () => 'run'
      await swarm.update({})
      assert.equal(swarm.state, 'v1 v1 v2 waiting')
    })
  }

  it('keeps the secrets of the stable version until the promotion', async () => {
    await using swarm = await Swarm.start('1', replicas(0))
    await swarm.manager.store.update((tx) => tx.create('secret', secret('old')))
    const secrets = [{ id: 'old', name: 'old', file: { name: 'old', uid: '0', gid: '0', mode: 0o444 } }]
    await swarm.update({ ...replicas(2), task: taskSpec({ container: containerSpec({ image: 'v1', secrets }) }) })
    await swarm.update({ task: taskOf('v2') })
    await refused('invalid', 'is in use by the following service: web', swarm.control.removeSecret('old'))
    await swarm.promote()
    await swarm.control.removeSecret('old')
  })

  it('is planned up to where it stops', async () => {
    await using swarm = await Swarm.start('1')
    const plan = async (over: Partial<ServiceSpec>) => {
      const services = [{ ...swarm.web.spec, ...over }]
      const request = { secrets: [], configs: [], networks: [], removedServices: [], services }
      const [change] = (await swarm.control.plan(request)).changes
      return [change?.replaced, change?.started, change?.afterCanary]
    }
    assert.deepEqual(await plan({ task: taskOf('v2') }), [1, 0, 2])
    assert.deepEqual(await plan(replicas(4)), [0, 1, undefined])
    await swarm.update({ task: taskOf('v2') })
    assert.deepEqual(await plan(replicas(4)), [0, 1, 3])
  })

  it('tells the proxies its weight and tasks until it ends', async () => {
    await using swarm = await Swarm.atCanary('1,weight=10%')
    const rows = () => [...canaryRows.all(swarm.manager.store.view())].map(([, row]) => JSON.parse(row) as unknown)
    assert.deepEqual(rows(), [{ weight: 10, taskIds: [swarm.task('v2').id] }])
    await swarm.promote()
    assert.deepEqual(rows(), [])
  })

  it('is refused with the right form', async () => {
    const { control } = controlFixture()
    const create = (text: string, over: Partial<ServiceSpec> = {}) =>
      control.createService(serviceSpec('web', { labels: { 'skep.canary': text }, ...over }))
    for (const [text, message] of Object.entries({
      '': 'begin with the number of tasks',
      '0': 'at least 1',
      '1,weight=100%': 'from 1% to 99%, with the sign %, as in 1,weight=10%',
      '1,weight=10': 'from 1% to 99%',
      '1,weight=5%,weight=6%': 'weight is given twice',
      '1,wait=5m': 'unknown option "wait=5m"',
      '1,time=5m': 'needs both time and max-failures',
      '1,time=5,max-failures=1%': 'time needs a duration',
      '1,time=5m,max-failures=100%': 'a percentage below 100%',
      '1,time=5m,max-failures=1%,min-requests=0': 'min-requests needs a number',
      '1,weight=10%': 'needs an HTTP route for weight',
      [judged]: 'needs an HTTP route for max-failures',
    }))
      await refused('invalid', message, create(text))
    await refused('invalid', 'job web cannot have a canary', create('1', { mode: { kind: 'globalJob' } }))
  })
})

describe('a canary with a time and a limit', () => {
  it('is rolled back at once for its own failures, even before it waits', async () => {
    await using swarm = await Swarm.start(judged)
    await swarm.update({ task: taskOf('v2') }, 1)
    swarm.answer('v1', 500, 500)
    swarm.answer('v2', 1, 1)
    await swarm.pass(1)
    assert.equal(swarm.state, 'v1 v1 v2 updating')
    swarm.answer('v2', 9, 4)
    await swarm.pass(1)
    assert.equal(swarm.state, 'v1 v1 v1 rollback_started')
    assert.deepEqual(swarm.decisions, ['rolled back the canary: 5 of its 10 requests failed, more than 2%'])
  })

  for (const [what, stable, abandoned, decision] of [
    ['is promoted if clients leave the stable version about as often', [200, 40], 26, /^promoted.* 0 of its 100/],
    ['is promoted if a few clients leave by chance', [200, 0], 3, /^promoted.* 0 of its 100/],
    ['is rolled back if clients leave it far more often', [200, 10], 30, /^rolled back.* 25 of its 100/],
    ['is rolled back if clients leave and the stable version has none', [0, 0], 30, /^rolled back.* 30 of its 100/],
  ] as const)
    it(what, async () => {
      await using swarm = await Swarm.atCanary(judged)
      swarm.answer('v1', stable[0], 0, stable[1])
      swarm.answer('v2', 100, 0, abandoned)
      await swarm.pass(70)
      assert.match(swarm.decisions.join(), decision)
    })

  it('is promoted once after its time, with each request counted once, while leaders change', async () => {
    await using swarm = await Swarm.atCanary(judged)
    for (let turn = 0; turn < 4; turn++) {
      swarm.answer('v2', 25, turn === 0 ? 1 : 0)
      await swarm.pass(12)
      await swarm.changeLeader()
    }
    assert.equal(swarm.state, 'v1 v1 v2 waiting')
    await swarm.pass(30)
    await swarm.changeLeader()
    await swarm.pass(10)
    assert.equal(swarm.state, 'v2 v2 v2 completed')
    assert.deepEqual(swarm.decisions, ['promoted the canary: 1 of its 100 requests failed in 1m0s'])
  })

  it('does not count the time in which a maintenance page keeps visitors away', async () => {
    await using swarm = await Swarm.atCanary(judged, {
      labels: { 'skep.canary': judged, ...route, [stackLabel]: 'shop' },
    })
    swarm.answer('v2', 100)
    await setTestMaintenance(swarm.manager.store, 'shop', true)
    await swarm.pass(90)
    assert.deepEqual(swarm.decisions, ['cannot decide about the canary yet: its stack is in maintenance'])
    await setTestMaintenance(swarm.manager.store, 'shop', false)
    await swarm.pass(30)
    assert.equal(swarm.state, 'v1 v1 v2 waiting')
    await swarm.pass(45)
    assert.equal(swarm.state, 'v2 v2 v2 completed')
  })

  it('says why it waits without figures or requests, and writes nothing more', async () => {
    await using swarm = await Swarm.atCanary(judged)
    swarm.missingNodes = ['n2']
    await swarm.pass(70)
    swarm.missingNodes = []
    await swarm.pass(70)
    const { version } = swarm.web.meta
    await swarm.pass(20)
    assert.equal(swarm.web.meta.version, version)
    swarm.answer('v2', 20)
    await swarm.pass(2)
    assert.deepEqual(swarm.decisions, [
      'cannot decide about the canary yet: the proxy of a node has not reported its requests',
      'cannot decide about the canary yet: it has had fewer than 20 requests',
      'promoted the canary: 0 of its 20 requests failed in 1m0s',
    ])
  })

  it('begins its time again after a crash, and its figures with a new version', async () => {
    await using swarm = await Swarm.atCanary(judged)
    swarm.answer('v2', 100)
    await swarm.pass(40)
    await swarm.manager.agent.end(swarm.task('v2').id, TaskState.failed)
    await swarm.pass(40)
    assert.equal(swarm.state, 'v1 v1 v2 waiting')
    await swarm.update({ task: taskOf('v3') }, 80)
    assert.deepEqual([swarm.state, swarm.web.canary?.requests], ['v1 v1 v3 waiting', 0])
  })
})
