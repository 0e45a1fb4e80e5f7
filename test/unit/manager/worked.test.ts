import { strict as assert } from 'node:assert'
import { sleepLoop } from '#manager/activities/sleep/sleep-loop.js'
import { wakeService } from '#manager/specs/sleep-phase.js'
import type { StoreLoop } from '#manager/store/store-loop.js'
import { upgradeService } from '#model/upgrade/service-row.js'
import type { Control } from '#model/control.js'
import { defaultUpdateConfig } from '#model/defaults.js'
import { questions } from '#model/questions/questions.js'
import { currentRelease } from '#model/release.js'
import type { Service, ServiceSpec, UpdateConfig } from '#model/service.js'
import { isAsleep } from '#model/services/sleep.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { nodesAnswering } from '#test/support/cluster/asked-nodes.js'
import type { Behaviour } from '#test/support/cluster/fake-agent.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { containerSpec, serviceSpec, taskSpec } from '#test/support/cluster/objects.js'
import { controlFixture } from './control/fixture.js'

const imageOf = ({ spec }: Pick<Task, 'spec'>): string => spec.container?.image ?? ''
const withImage = (image: string) => ({ task: taskSpec({ container: containerSpec({ image }) }) })
const onFailure = (failureAction: UpdateConfig['failureAction']) => ({
  update: { ...defaultUpdateConfig, failureAction },
})
const replicas = (count: number) => ({ mode: { kind: 'replicated', replicas: count } }) as const
const sleeps = { labels: { 'skep.autoscale': 'min=0,idle=10s', 'skep.http': 'web.test=80' } }
const scheduled = {
  labels: { 'skep.schedule': '@every 10s' },
  mode: { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 },
} as const
const afterApi = {
  before: {
    dependsOn: [{ service: 'api', condition: 'service_started', restart: false, optional: false } as const],
    preStart: [],
  },
}
const hook = { command: ['migrate'], user: '', privileged: false, dir: '', env: [], image: '', perReplica: false }
const migrates = { before: { dependsOn: [], preStart: [hook] } }

/** A leader whose services get no requests. The tasks of images whose names begin with `bad` fail. */
class Swarm implements AsyncDisposable {
  readonly control: Control
  /** The image of each task of a job that has run, in order. */
  readonly jobs = new Map<string, string>()
  private loop: StoreLoop

  private constructor(readonly manager: TestManager) {
    manager.leaveOut('sleep')
    const { store, clock, ids, raft: cluster } = manager
    this.control = controlFixture({ store, clock, ids, cluster }).control
    this.loop = this.startLoop()
    manager.agent.behave = (task): Behaviour => {
      if (task.jobIteration !== undefined) this.jobs.set(task.id, imageOf(task))
      if (imageOf(task).startsWith('bad')) return 'fail'
      return task.jobIteration === undefined ? 'run' : 'complete'
    }
  }

  /** With the service `web` in version `v1`, and `api`. */
  static async with(over: Partial<ServiceSpec> = {}): Promise<Swarm> {
    const swarm = new Swarm(await TestManager.lead(0))
    const node = testNode('n1')
    const description = { ...node.description!, engineVersion: currentRelease }
    await swarm.manager.store.update((tx) => tx.create('node', { ...node, description }))
    await swarm.control.createService(serviceSpec('api', onFailure('rollback')))
    await swarm.control.createService(serviceSpec('web', { ...withImage('v1'), ...over }))
    await swarm.pass(15)
    return swarm
  }

  get web(): Service {
    return this.service('web')
  }

  get running(): string[] {
    return this.manager.running(this.web.id).map(imageOf).sort()
  }

  async update(over: Partial<ServiceSpec>, seconds = 15, name = 'web'): Promise<void> {
    const { meta, spec } = this.service(name)
    await this.control.updateService(name, meta.version, { ...spec, ...over }, false)
    await this.pass(seconds)
  }

  /** A deployment in which `api` fails and is rolled back. */
  async deployWithBadApi(over: Partial<ServiceSpec>): Promise<void> {
    await this.update(withImage('bad'), 0, 'api')
    await this.update(over, 20)
    assert.equal(this.service('api').updateStatus?.state, 'rollback_completed')
  }

  async rollBack(): Promise<void> {
    await this.control.updateService('web', this.web.meta.version, this.web.spec, true)
    await this.pass(15)
  }

  /** Returns the images that serve after a moment. */
  async wake(): Promise<string[]> {
    const { store, clock } = this.manager
    assert(isAsleep(this.web.spec), 'the service sleeps')
    await store.update((tx) => wakeService(tx, this.web.id, 'a test', clock.nowMs()))
    await this.pass(7)
    return this.running
  }

  async pass(seconds: number): Promise<void> {
    await this.manager.quiet()
    await this.manager.pass(seconds * 1_000, 1_000)
  }

  async changeLeader(): Promise<void> {
    await this.loop[Symbol.asyncDispose]()
    await this.manager.stop()
    this.manager.start()
    this.loop = this.startLoop()
    await this.pass(10)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.loop[Symbol.asyncDispose]()
    await this.manager[Symbol.asyncDispose]()
  }

  private service(name: string): Service {
    return this.manager.store.view().byName('service', name)!
  }

  private startLoop(): StoreLoop {
    const loop = sleepLoop({
      ...this.manager.deps,
      waitForNodes: async () => undefined,
      askNode: nodesAnswering(questions.taskIdle, () => 1e9),
    })
    loop.start()
    return loop
  }
}

describe('the last version that worked', () => {
  it('is not one that no node can run, to which a second rollback has returned', async () => {
    await using swarm = await Swarm.with()
    const { task } = swarm.web.spec
    const placement = { constraints: ['node.labels.zone==none'], preferences: [], platforms: [], maxReplicas: 0 }
    await swarm.update({ task: { ...task, placement } })
    await swarm.rollBack()
    await swarm.rollBack()
    assert.deepEqual([swarm.running, swarm.web.updateStatus?.state], [['v1'], 'rollback_started'])
    await swarm.update(withImage('bad'))
    assert.deepEqual(swarm.web.previousSpec?.task, task)
  })

  for (const [when, first] of [
    ['that it always had', afterApi],
    ['that the new version brings', {}],
  ] as const)
    it(`wakes and sleeps while a newer one waits for a dependency ${when}`, async () => {
      await using swarm = await Swarm.with({ ...sleeps, ...first })
      await swarm.deployWithBadApi({ ...withImage('v2'), ...afterApi })
      assert.deepEqual(await swarm.wake(), ['v1'])
      await swarm.pass(10)
      await swarm.changeLeader()
      assert.notEqual(swarm.web.updateStatus?.state, 'completed')
      assert.deepEqual(await swarm.wake(), ['v1'])
      await swarm.pass(10)
      await swarm.update({}, 15, 'api')
      assert.deepEqual(await swarm.wake(), ['v2'])
    })

  it('wakes after the `pre_start` of a newer one has failed, with its own route port', async () => {
    await using swarm = await Swarm.with({ ...sleeps, ...migrates })
    await swarm.update({ ...withImage('bad'), labels: { ...sleeps.labels, 'skep.http': 'web.test=8080' } })
    assert.deepEqual([swarm.web.updateStatus?.state, await swarm.wake()], ['paused', ['v1']])
    assert.equal(swarm.manager.running(swarm.web.id)[0]?.serviceAnnotations.labels['skep.http'], 'web.test=80')
  })

  for (const [action, state] of [
    ['pause', 'paused'],
    ['rollback', 'rollback_completed'],
  ] as const)
    it(`answers the wake at which a newer one fails, and the update is ${state}`, async () => {
      await using swarm = await Swarm.with({ ...sleeps, ...onFailure(action) })
      await swarm.update(withImage('v2'))
      assert.deepEqual(await swarm.wake(), ['v2'])
      await swarm.pass(10)
      await swarm.update(withImage('bad'))
      await swarm.update(withImage('bad-too'))
      assert.deepEqual(await swarm.wake(), ['v2'])
      await swarm.pass(15)
      assert.deepEqual([swarm.web.updateStatus?.state, await swarm.wake()], [state, ['v2']])
    })

  it('does not run `pre_start` again for a sleeping service whose tasks stay the same', async () => {
    await using swarm = await Swarm.with({ ...sleeps, ...migrates })
    await swarm.update({})
    await swarm.update(withImage('v2'))
    await swarm.update({})
    assert.deepEqual([[...swarm.jobs.values()], await swarm.wake()], [['v1', 'v2'], ['v2']])
  })

  it('runs on its schedule while a newer one is held', async () => {
    await using swarm = await Swarm.with({ ...scheduled, ...afterApi })
    await swarm.deployWithBadApi(withImage('v2'))
    swarm.jobs.clear()
    await swarm.pass(20)
    assert.deepEqual([...swarm.jobs.values()], ['v1', 'v1'])
    await swarm.update({}, 20, 'api')
    assert.equal([...swarm.jobs.values()].at(-1), 'v2')
  })

  it('starts no run on a node that a held version excludes', async () => {
    await using swarm = await Swarm.with({ ...scheduled, ...afterApi, mode: { kind: 'globalJob' } })
    const { task } = withImage('v2')
    const placement = { constraints: ['node.id!=n1'], preferences: [], platforms: [], maxReplicas: 0 }
    await swarm.deployWithBadApi({ task: { ...task, placement } })
    await swarm.pass(20)
    assert.match(swarm.web.runs?.recent.at(-1)?.error ?? '', /^no node .* meets its constraints/)
  })

  it('does not run again in place of a job without a schedule', async () => {
    await using swarm = await Swarm.with({ mode: scheduled.mode, ...afterApi })
    await swarm.deployWithBadApi(withImage('v2'))
    assert.deepEqual([...swarm.jobs.values()], ['v1'])
  })

  it('fills new slots while a newer one is held, unless a user had stopped it', async () => {
    await using swarm = await Swarm.with(afterApi)
    await swarm.deployWithBadApi(withImage('v2'))
    await swarm.update(replicas(3))
    assert.deepEqual(swarm.running, ['v1', 'v1', 'v1'])
    await using stopped = await Swarm.with(afterApi)
    await stopped.update(replicas(0))
    await stopped.deployWithBadApi({ ...withImage('v2'), ...replicas(2) })
    assert.deepEqual(stopped.running, [])
  })

  it('takes over the slot in which a paused update fails, unless that has data', async () => {
    await using swarm = await Swarm.with()
    await swarm.update(withImage('bad'), 20)
    assert.deepEqual([swarm.web.updateStatus?.state, swarm.running], ['paused', ['v1']])
    const mounts = [{ type: 'bind', source: '/data', target: '/data', readOnly: false, consistency: '' } as const]
    await swarm.update({ task: taskSpec({ container: containerSpec({ image: 'bad', mounts }) }) }, 30)
    assert.deepEqual([swarm.web.updateStatus?.state, swarm.running], ['paused', []])
  })

  for (const [what, first] of Object.entries({
    'were never woken': sleeps,
    'completed although all tasks failed': onFailure('continue'),
    'had only failed runs': scheduled,
  }))
    it(`is what a rollback restores after versions that ${what}`, async () => {
      await using swarm = await Swarm.with(first)
      for (const image of ['bad', 'bad-too', 'bad-again']) await swarm.update(withImage(image), 25)
      await swarm.rollBack()
      assert.equal(swarm.web.spec.task.container?.image, 'v1')
    })

  it('is not one that runs between its crashes, and stays when its tasks fail long after its update', async () => {
    await using swarm = await Swarm.with(onFailure('continue'))
    await swarm.update(withImage('v2'), 1)
    await swarm.manager.agent.end(swarm.manager.running(swarm.web.id)[0]!.id, TaskState.failed)
    await swarm.pass(6)
    assert.deepEqual(swarm.running, ['v2'])
    await swarm.update(withImage('v3'))
    assert.equal(swarm.web.previousSpec?.task.container?.image, 'v1')
    await swarm.manager.agent.end(swarm.manager.running(swarm.web.id)[0]!.id, TaskState.failed)
    await swarm.update(withImage('v4'))
    assert.equal(swarm.web.previousSpec?.task.container?.image, 'v3')
  })

  for (const [what, between] of Object.entries({ replaced: undefined, 'scaled and replaced': replicas(2) }))
    it(`is not one that was ${what} within its monitor time`, async () => {
      await using swarm = await Swarm.with()
      await swarm.update(withImage('v2'), 1)
      assert.deepEqual(swarm.running, ['v2'])
      if (between) await swarm.update(between, 1)
      await swarm.update(withImage('v3'))
      await swarm.rollBack()
      assert.equal(swarm.web.spec.task.container?.image, 'v1')
    })

  it('is a first version as soon as that runs, for want of a better one', async () => {
    await using swarm = await Swarm.with({ update: { ...defaultUpdateConfig, monitorNs: 3_600e9 } })
    await swarm.update(withImage('bad'), 20)
    assert.deepEqual([swarm.web.updateStatus?.state, swarm.running], ['paused', ['v1']])
  })

  it('is one that runs after a bad start, rather than one that never ran', async () => {
    await using swarm = await Swarm.with(withImage('bad'))
    const { agent } = swarm.manager
    const { behave } = agent
    agent.behave = () => 'fail'
    await swarm.update({ ...withImage('v2'), ...onFailure('continue') })
    agent.behave = behave
    await swarm.pass(20)
    await swarm.update(withImage('bad-too'))
    await swarm.rollBack()
    assert.deepEqual(swarm.running, ['v2'])
  })

  it('is taken from the previous spec for a service that was stored without the record', async () => {
    await using swarm = await Swarm.with({ ...sleeps, ...afterApi })
    await swarm.deployWithBadApi(withImage('v2'))
    const { worked: _, ...older } = swarm.web
    await swarm.manager.store.update((tx) => tx.update('service', upgradeService(older)))
    await swarm.update(withImage('v3'))
    assert.deepEqual(await swarm.wake(), ['v1'])
  })
})
