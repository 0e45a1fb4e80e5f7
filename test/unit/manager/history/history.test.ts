import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { recordDecision } from '#manager/activities/rules/decisions.js'
import { eventReaperLoop, historyBytesMax } from '#manager/history/retention.js'
import { batch } from '#manager/store/batch.js'
import { MemoryStore } from '#manager/store/memory-store.js'
import type { StoreLoop } from '#manager/store/store-loop.js'
import { wireChangeCodec } from '#manager/store/wire-codec.js'
import type { ClusterEvent } from '#model/control.js'
import { categoryOf } from '#model/monitoring/history.js'
import type { Problem } from '#model/monitoring/problem.js'
import { currentRelease } from '#model/release.js'
import { settle } from '#test/support/clocks/manual-clock.js'
import { serviceSpec, task } from '#test/support/cluster/objects.js'
import { controlFixture } from '../control/fixture.js'
import { member, request } from '../stacks/fixture.js'
import { createHistoryStore, setManagerRelease } from './fixture.js'

const dayMs = 24 * 3_600_000
const ci = { kind: 'tls', name: 'ci' } as const
const numbers = (length: number): number[] => Array.from({ length }, (_, at) => at)
const problemOf = (name: string, message = 'it is down'): Omit<Problem, 'meta'> => ({
  id: name,
  code: 'node-down',
  subject: { kind: 'node', id: name, name },
  level: 'warning',
  message,
  remedy: '',
  sinceMs: 0,
  nodeId: '',
  causeId: '',
})

describe("the swarm's history", () => {
  let swarm: ReturnType<typeof controlFixture>
  let reaper: StoreLoop
  const startReaper = (): void => {
    reaper = eventReaperLoop({ ...swarm, rng: seededRng(1), log: nullLogger })
    reaper.start()
  }
  beforeEach(async () => {
    swarm = controlFixture(await createHistoryStore())
    startReaper()
  })
  afterEach(() => reaper[Symbol.asyncDispose]())

  const events = (store = swarm.store): ClusterEvent[] =>
    store
      .view()
      .list('event')
      .map(({ event }) => event)
  const names = (): string[] => events().map(({ name }) => name)
  const assertFull = async (): Promise<void> => {
    for (let entries = 0; entries < swarm.cluster.log.length; await settle()) entries = swarm.cluster.log.length
    const { length } = Buffer.concat([...swarm.store.snapshot()])
    assert.ok(length > historyBytesMax * 0.7 && length <= historyBytesMax, `${length} bytes`)
  }

  it('leaves out what a health check has printed', async () => {
    const message = 'db: unhealthy container: wrong password hunter2'
    const revision = { number: 1, timeMs: 0, actor: ci, cause: 'deploy', outcome: 'failed', message } as const
    await swarm.store.update((tx) => tx.create('stack', { id: 'shop', revisions: [revision], openUntilMs: 0 }))
    assert.equal(events().at(-1)?.attributes['message'], 'db: unhealthy container')
  })

  it('says who has changed which settings of a service, without their values', async () => {
    const { control } = swarm
    const { spec, meta } = await control.createService(serviceSpec('web'), { kind: 'socket' })
    const container = { ...must(spec.task.container, 'it has one'), env: ['PASSWORD=hunter2'] }
    const next = { ...spec, labels: { a: 'b' }, task: { ...spec.task, container } }
    await control.updateService('web', meta.version, next, false, ci)
    await control.removeService('web')
    assert.deepEqual(
      events().map(({ action, attributes }) => [action, attributes]),
      [
        ['create', { name: 'web', actor: 'socket' }],
        ['update', { name: 'web', actor: 'tls:ci', changed: 'env,labels' }],
        ['remove', { name: 'web' }],
      ],
    )
  })

  it('has the deployments of a stack and their outcomes, in no entry of their own, and no plans or tasks', async () => {
    const { control, cluster, store } = swarm
    await setManagerRelease(store, currentRelease)
    const entries = cluster.log.length
    for (const image of ['web:1', 'web:2'])
      await control.apply(request({ services: [member('web', image)] }), undefined, ci)
    assert.equal(cluster.log.length, entries + 2)
    const recorded = events()
    assert.deepEqual(
      recorded
        .filter(({ action }) => action === 'deploy')
        .map(({ name, attributes: { revision, outcome, actor } }) => `${name} ${revision} ${outcome} ${actor}`),
      ['shop 1 running tls:ci', 'shop 1 superseded tls:ci', 'shop 2 running tls:ci'],
    )
    await control.plan(request({ services: [member('web', 'web:3')] }))
    await store.update((tx) => tx.create('task', task('t1')))
    assert.deepEqual(events(), recorded)
  })

  it('has each start, new level and end of a problem once, with a message of limited length', async () => {
    const { store } = swarm
    const problem = problemOf('h2', 'x'.repeat(100_000))
    await store.update((tx) => tx.create('problem', problem))
    for (const change of [{ message: 'new' }, { level: 'problem' }, { endedMs: 1 }, {}, { endedMs: 2 }] as const)
      await store.update((tx) => {
        tx.update('problem', { ...problem, ...change, meta: must(tx.get('problem', 'h2'), 'it is there').meta })
      })
    await store.update((tx) => tx.remove('problem', 'h2'))
    assert.deepEqual(
      events().map(({ attributes: { state, level } }) => `${state} ${level}`),
      ['started warning', 'changed problem', 'ended problem', 'started warning', 'ended warning'],
    )
    assert.equal(events()[0]?.attributes['message']?.length, 2_001)
  })

  it('has exactly the committed changes after a lost leadership, also on a manager that applies them later', async () => {
    const { control, cluster, clock } = swarm
    await Promise.all(['a', 'b'].map((name) => control.createService(serviceSpec(name))))
    cluster.hold()
    const lost = assert.rejects(control.removeService('a'), { kind: 'unavailable' })
    await clock.advance(1)
    cluster.fail()
    await lost
    cluster.lead()
    cluster.release()
    await control.removeService('a')
    assert.deepEqual(names(), ['a', 'b', 'a'])
    await clock.advance(dayMs)
    const other = new MemoryStore(cluster, wireChangeCodec, clock)
    cluster.log.forEach((data, at) => other.apply(at + 1, data))
    assert.deepEqual(events(other), events())
  })

  it('writes nothing at rest, and drops expired events with the next change', async () => {
    const { control, cluster, clock } = swarm
    await control.createService(serviceSpec('expired'))
    await clock.advance(10 * dayMs)
    await control.createService(serviceSpec('kept'))
    const entries = cluster.log.length
    await clock.advance(29 * dayMs)
    assert.equal(cluster.log.length, entries)
    await control.createService(serviceSpec('new'))
    await clock.advance(1_000)
    assert.deepEqual(names(), ['kept', 'new'])
  })

  it('takes the room from the oldest decisions of a noisy service, and from nothing else', async () => {
    const { control, store } = swarm
    const quiet = await control.createService(serviceSpec('quiet'))
    const noisy = await control.createService(serviceSpec('noisy'))
    await store.update((tx) => recordDecision(tx, quiet.id, { timeMs: 1, kind: 'run', reason: 'once' }))
    const earlier = events()
    for (const round of numbers(500))
      await store.update((tx) => {
        const reason = `${round} ${'→'.repeat(290)}`
        for (const timeMs of numbers(10)) recordDecision(tx, noisy.id, { timeMs, kind: 'run', reason })
      })
    await assertFull()
    assert.deepEqual(events().slice(0, 3), earlier)
    assert.match(events().at(-1)?.attributes['reason'] ?? '', /^499 /)
  })

  it('keeps other categories when a thousand objects have two events each, also under a new leader', async () => {
    const { control, store } = swarm
    await control.createService(serviceSpec('web'))
    await batch(store, numbers(1_200), (tx, at) => tx.create('problem', problemOf(`n${at}`, 'x'.repeat(2_000))))
    await reaper[Symbol.asyncDispose]()
    startReaper()
    await batch(store, numbers(1_200), (tx, at) => tx.remove('problem', `n${at}`))
    await assertFull()
    assert.deepEqual(events().slice(0, 2).map(categoryOf), ['deployment', 'problem'])
    assert.equal(names().at(-1), 'n1199')
  })
})
