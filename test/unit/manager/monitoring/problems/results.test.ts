import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { recordDecision } from '#manager/activities/rules/decisions.js'
import { isSilenced, setSilence } from '#manager/monitoring/alerts/silences.js'
import { withSchedule } from '#manager/specs/schedule.js'
import { noCounts, statusClasses } from '#model/monitoring/request-figures.js'
import type { ServiceSpec } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { service, serviceSpec } from '#test/support/cluster/objects.js'
import { WatchedSwarm } from './fixture.js'
import type { Failure } from '#model/monitoring/failure.js'

describe('the problems of work that is not done', function () {
  this.timeout(60_000)
  let swarm: WatchedSwarm
  beforeEach(async () => (swarm = await WatchedSwarm.start(1)))
  afterEach(() => swarm[Symbol.asyncDispose]())

  describe('for a route', () => {
    const id = 'route-failing/shop/shop.test'
    let batches = 0
    /** `redirected` requests are answered by the proxy, and the clients of `abandoned` ones give up. */
    type Traffic = Partial<Record<'ok' | 'failed' | 'abandoned' | 'redirected', number>>

    const create = (labels: Record<string, string> = {}, replicas = 1): Promise<void> =>
      swarm.manager.create('shop', {
        labels: { 'skep.http': 'shop.test=80', ...labels },
        mode: { kind: 'replicated', replicas },
      })

    async function send(times: number, traffic: Traffic, everySeconds = 5): Promise<void> {
      const { ok = 0, failed = 0, abandoned = 0, redirected = 0 } = traffic
      const entry = (taskId: string, byClass: Record<string, number>) => ({
        ...noCounts(),
        route: 'shop.test',
        serviceId: 'shop',
        taskId,
        byStatusClass: statusClasses.map((name) => byClass[name] ?? 0),
      })
      const counts = [
        { ...entry('task', { '2xx': ok, '4xx': abandoned, '5xx': failed }), abandoned },
        entry('', { '3xx': redirected }),
      ]
      for (let n = 0; n < times; n++) {
        swarm.requests.accept('n1', { batchId: String(batches++), counts, loads: [] })
        await swarm.pass(everySeconds)
      }
    }

    for (const traffic of [{ failed: 19, ok: 1 }, { abandoned: 5 }, { failed: 5, redirected: 5 }])
      it(`begin after a minute of ${JSON.stringify(traffic)}, and end once it answers`, async () => {
        await create()
        await send(10, { ok: 1_000 })
        await send(11, traffic)
        assert.deepEqual(swarm.open(), [])
        await send(4, traffic)
        assert.deepEqual(swarm.open(), [id])
        const { index } = swarm.manager.store.view()
        await send(10, traffic)
        assert.equal(swarm.manager.store.view().index, index)
        await send(4, { ok: 1 })
        assert.deepEqual(swarm.open(), [])
      })

    it('need 20 failed requests, however slowly they come', async () => {
      await create()
      await send(19, { failed: 1 }, 20)
      assert.deepEqual(swarm.open(), [])
      await send(1, { failed: 1 }, 20)
      assert.deepEqual(swarm.open(), [id])
    })

    it('do not begin while a fair share is answered, and end when most are', async () => {
      await create()
      await send(30, { failed: 80, ok: 20 })
      assert.deepEqual(swarm.open(), [])
      await send(30, { failed: 100 })
      await send(20, { failed: 80, ok: 20 })
      assert.deepEqual(swarm.open(), [id])
      await send(20, { failed: 10, ok: 90 })
      assert.deepEqual(swarm.open(), [])
    })

    it('outlast silence and a manager without figures, but not the label for intended errors', async () => {
      await create()
      await send(16, { failed: 5 })
      await swarm.beginTerm()
      await swarm.pass(200)
      assert.deepEqual(swarm.open(), [id])
      await swarm.manager.updateSpec('shop', (spec) => ({
        ...spec,
        labels: { ...spec.labels, 'skep.http.expect-errors': 'true' },
      }))
      await send(16, { failed: 5 })
      assert.deepEqual(swarm.open(), [])
    })

    it("are covered by the route's silence", async () => {
      const { store, clock } = swarm.manager
      await create()
      await send(16, { failed: 5 })
      for (const route of ['other.test', 'shop.test']) {
        await store.update((tx) => setSilence(tx, `route/${route}`, 60_000, clock.nowMs()))
        assert.equal(isSilenced(store.view(), swarm.row(id), clock.nowMs()), route === 'shop.test')
      }
    })

    it('leave out a service that was scaled to 0', async () => {
      await create({}, 0)
      await send(16, { failed: 5 })
      assert.deepEqual(swarm.open(), [])
    })

    it('are put down to a service without any task, but not to a missing replica', async () => {
      swarm.manager.agent.behave = ({ slot }) => (slot === 1 ? 'run' : 'hang')
      await create({}, 2)
      await swarm.pass(600)
      await send(16, { failed: 5 })
      assert.deepEqual(swarm.open(), [id, 'service-down/shop'])
      await swarm.setState('n1', 'down')
      await send(4, { failed: 5 })
      assert.equal(swarm.row(id).causeId, 'node-down/n1')
    })
  })

  describe('for a schedule', () => {
    async function create(labels: Record<string, string> = {}): Promise<void> {
      const { store, clock } = swarm.manager
      const spec = serviceSpec('report', {
        labels: { 'skep.schedule': '@every 1m', ...labels },
        mode: { kind: 'replicatedJob', maxConcurrent: 1, totalCompletions: 1 },
      })
      const made = service('report', { spec, specVersion: 1, jobStatus: { jobIteration: 0, lastExecutionMs: 0 } })
      await store.update((tx) => tx.create('service', withSchedule(tx, made, undefined, clock.nowMs())))
      await swarm.manager.quiet()
    }

    async function completeRun(): Promise<void> {
      await swarm.manager.store.update((tx) => {
        const task = must(swarm.manager.running('report')[0], 'a run is under way')
        tx.update('task', { ...task, status: { ...task.status, state: TaskState.complete } })
      })
      await swarm.pass(10)
    }

    for (const overlap of ['skip', 'queue'])
      it(`begin when a run hangs with the overlap ${overlap}, and allow for the usual duration`, async () => {
        await create({ 'skep.schedule.overlap': overlap })
        await swarm.pass(110)
        assert.deepEqual(swarm.open(), [])
        await swarm.pass(110)
        assert.match(swarm.row('job-late/report').message, /was due at .* has not started\. Run \d+ has not ended\.$/)
        await completeRun()
        await swarm.pass(300)
        assert.deepEqual(swarm.open(), [])
      })

    it('leave a long run to its timeout, which stays a failure while the next runs', async () => {
      await create({ 'skep.schedule.timeout': '5m' })
      await swarm.pass(280)
      assert.deepEqual(swarm.open(), [])
      await swarm.pass(220)
      assert.equal(swarm.manager.service('report').runs?.recent.at(-1)?.state, 'running')
      assert.deepEqual(swarm.open(), ['job-failed/report'])
    })

    it('begin when each run is replaced before its end', async () => {
      await create({ 'skep.schedule.overlap': 'replace' })
      await swarm.pass(170)
      assert.deepEqual(swarm.open(), [])
      await swarm.pass(110)
      assert.deepEqual(swarm.open(), ['job-late/report'])
      await completeRun()
      assert.deepEqual(swarm.open(), [])
    })

    it('last from a missed run to the next one', async () => {
      const { clock } = swarm.manager
      const untilNextRunMs = (): number =>
        must(swarm.manager.service('report').runs, 'runs').cursor.nextMs - clock.nowMs()
      await create({ 'skep.schedule': '@daily' })
      clock.jump(untilNextRunMs() + 2 * 3_600_000)
      await swarm.pass(30)
      assert.match(swarm.row('job-late/report').message, /^report missed the runs from .*\. The swarm had no leader/)
      clock.jump(untilNextRunMs())
      await swarm.pass(30)
      assert.deepEqual(swarm.open(), [])
    })
  })

  it('have a service that cannot wake as down, until it has slept again', async () => {
    const { manager } = swarm
    const spec: Partial<ServiceSpec> = {
      labels: { 'skep.http': 'wiki.test=80', 'skep.autoscale': 'min=0,max=1,idle=10m' },
      mode: { kind: 'replicated', replicas: 0 },
    }
    const decide = async (kind: string, reason: string, more: { failure?: Failure } = {}): Promise<void> => {
      await manager.store.update((tx) =>
        recordDecision(tx, 'wiki', { timeMs: manager.clock.nowMs(), kind, reason, ...more }),
      )
      await swarm.pass(60)
    }
    await manager.create('wiki', spec)
    const failure = {
      kind: 'wake-failed',
      detail: '3 tasks have ended',
      cause: { kind: 'exited', exitCode: 1 },
    } as const
    await decide('wake-failed', 'cannot wake: 3 tasks have ended: task: non-zero exit (1)', { failure })
    assert.match(swarm.row('service-down/wiki').message, /^wiki cannot wake\. 3 tasks have ended\. /)
    await decide('sleep', 'went to sleep')
    assert.deepEqual(swarm.open(), [])
  })
})
