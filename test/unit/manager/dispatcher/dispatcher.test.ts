import { strict as assert } from 'node:assert'
import { kindOf } from '#base/errors.js'
import { TaskState } from '#model/task-state.js'
import { ManualClock, settle } from '#test/support/clocks/manual-clock.js'
import { config, containerSpec, node, secret, taskSpec } from '#test/support/cluster/objects.js'
import { Dispatcher } from '#manager/dispatcher/dispatcher.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { description, dispatcherFixture, FakeAgent, summaries } from './fixture.js'

const hourMs = 3600 * 1000
const hasKind = (kind: string) => (thrown: unknown) => kindOf(thrown) === kind
const using = (secrets: string[], configs: string[] = []) => {
  const files = (ids: string[]) =>
    ids.map((id) => ({ id, name: id, file: { name: id, uid: '0', gid: '0', mode: 0o444 } }))
  return { spec: taskSpec({ container: containerSpec({ secrets: files(secrets), configs: files(configs) }) }) }
}

describe('Dispatcher', () => {
  let fixture: Awaited<ReturnType<typeof dispatcherFixture>>
  beforeEach(async () => (fixture = await dispatcherFixture()))
  afterEach(() => fixture.dispatcher.stop())

  const stateOf = (id: string) => fixture.store.view().get('node', id)?.status.state

  describe('sessions', () => {
    it('make the node ready, and send it the managers and the root CA', async () => {
      await fixture.store.update((tx) => {
        const status = { raftId: 1, address: '10.0.0.1:2377', leader: true, reachability: 'reachable' } as const
        tx.create('node', node('m1', { managerStatus: status }))
        const [cluster] = tx.list('cluster')
        if (cluster) tx.update('cluster', { ...cluster, rootCa: { ...cluster.rootCa, certPem: 'ROOT' } })
      })
      const first = await fixture.agent('n1').register()
      assert.deepEqual(first?.managers, [{ nodeId: 'm1', address: '10.0.0.1:2377', weight: 10 }])
      assert.equal(first?.rootCaPem, 'ROOT')
      const { status, description: stored } = fixture.store.view().get('node', 'n1') ?? {}
      assert.deepEqual(status, { state: 'ready', message: '', address: '10.0.0.9' })
      assert.deepEqual(stored, description)
      assert.deepEqual(first?.node?.status, status, 'the message shows the new status of the node')
    })

    it('announce changes of the node, but not of its tasks', async () => {
      const agent = fixture.agent('n1')
      await agent.register()
      await fixture.assign('t1', 'n1')
      assert.deepEqual(await agent.session?.takeAll(), [])
      await fixture.store.update((tx) => {
        const n1 = tx.get('node', 'n1')
        if (n1) tx.update('node', { ...n1, spec: { ...n1.spec, role: 'manager' } })
      })
      const [news] = (await agent.session?.takeAll()) ?? []
      assert.equal(news?.node?.spec.role, 'manager')
      assert.deepEqual([news?.managers, news?.rootCaPem], [[], undefined])
    })

    it('tell whether the automatic cleanup is on', async () => {
      const agent = fixture.agent('n1')
      assert.equal((await agent.register())?.cleanup, false)
      await fixture.store.update((tx) => {
        for (const one of tx.list('cluster')) tx.update('cluster', { ...one, spec: { ...one.spec, cleanup: 'auto' } })
      })
      assert.equal((await agent.session?.takeAll())?.at(-1)?.cleanup, true)
    })

    it('are refused to unknown nodes', async () => {
      const agent = fixture.agent('stranger')
      await agent.register()
      assert.equal(kindOf(agent.session?.failure), 'notFound')
    })

    it('can be resumed by their id, and are replaced by new ones', async () => {
      const agent = fixture.agent('n1')
      const first = await agent.register()
      assert.equal((await agent.register(first?.sessionId))?.sessionId, first?.sessionId)
      const again = new FakeAgent(fixture.dispatcher, 'n1')
      await again.register('of an earlier leader')
      assert.notEqual(again.sessionId, first?.sessionId)
      await settle()
      assert.equal(kindOf(agent.session?.failure), 'notFound')
      await assert.rejects(agent.heartbeat(), hasKind('notFound'))
      await again.heartbeat()
    })

    it("belong to the node in the caller's certificate", async () => {
      const [one, two] = [fixture.agent('n1'), fixture.agent('n2')]
      await one.register()
      await two.register()
      two.sessionId = one.sessionId
      await assert.rejects(two.heartbeat(), hasKind('notFound'))
    })

    it('end when the node is removed', async () => {
      const agent = fixture.agent('n1')
      await agent.register()
      await agent.assignments()
      await fixture.store.update((tx) => tx.remove('node', 'n1'))
      await agent.session?.takeAll()
      assert.equal(kindOf(agent.session?.failure), 'forbidden')
      assert.equal(kindOf(agent.assigned?.failure), 'forbidden')
    })

    it('end when this manager stops leading', async () => {
      const agent = fixture.agent('n1')
      await agent.register()
      await fixture.dispatcher.stop()
      await settle()
      assert.equal(kindOf(agent.session?.failure), 'unavailable')
      await assert.rejects(agent.heartbeat(), hasKind('unavailable'))
    })

    it('end without an error when the agent disconnects, and leave its node ready', async () => {
      const agent = fixture.agent('n1')
      await agent.register()
      agent.controller.abort()
      await settle()
      assert.deepEqual([agent.session?.done, agent.session?.failure, stateOf('n1')], [true, undefined, 'ready'])
    })

    it('carry questions to the node, which answers them', async () => {
      const agent = fixture.agent('n1')
      await agent.register()
      await assert.rejects(
        fixture.dispatcher.ask('n2', 'trace', Buffer.from('?')),
        /n2 cannot be asked: it has no session/,
      )
      const ask = () => fixture.dispatcher.ask('n1', 'trace', Buffer.from('?'))
      const nextQuestion = async (): Promise<{ id: string; kind: string }> => {
        const questions = (await agent.session?.takeAll())?.flatMap((message) => message.questions) ?? []
        assert.equal(questions.length, 1)
        return questions[0] as { id: string; kind: string }
      }
      const answer = (id: string, over: object = {}) =>
        fixture.dispatcher.handlers.answerQuestion(
          { sessionId: agent.sessionId, id, body: Buffer.from('!'), errorKind: '', error: '', ...over },
          agent.call(),
        )
      const first = ask()
      const question = await nextQuestion()
      assert.equal(question.kind, 'trace')
      await answer('another')
      await answer(question.id)
      assert.equal(Buffer.from(await first).toString(), '!')
      const refused = assert.rejects(
        ask(),
        (thrown: Error & { kind?: string }) => thrown.kind === 'notFound' && thrown.message === 'service x not found',
      )
      await answer((await nextQuestion()).id, { errorKind: 'notFound', error: 'service x not found' })
      await refused
      const coded = assert.rejects(ask(), { errorCode: 'pause-limit' })
      await answer((await nextQuestion()).id, { errorKind: 'conflict', error: 'too slow', errorCode: 'pause-limit' })
      await coded
      // A node with a new session does not know earlier questions.
      await agent.register(agent.sessionId)
      const lost = assert.rejects(ask(), { errorCode: 'no-session', message: /node n1 ended before it answered/ })
      await nextQuestion()
      await agent.register(agent.sessionId)
      await lost
    })
  })

  describe('heartbeats', () => {
    it('keep a node ready until three of them are missed', async () => {
      const agent = fixture.agent('n1')
      await agent.register()
      for (let i = 0; i < 10; i++) {
        const { periodMs } = await agent.heartbeat()
        assert.ok(periodMs >= 4500 && periodMs <= 5500, `${periodMs}`)
        await fixture.clock.advance(periodMs)
      }
      assert.equal(stateOf('n1'), 'ready')
      await fixture.clock.advance(17_500)
      assert.equal(stateOf('n1'), 'down')
      assert.equal(
        fixture.store.view().get('node', 'n1')?.status.message,
        'heartbeat failure for node in "ready" state',
      )
      await assert.rejects(agent.heartbeat(), hasKind('notFound'))
      await agent.register()
      assert.equal(stateOf('n1'), 'ready')
    })

    it('are expected of a new node, which is down if its first session never comes', async () => {
      const status = { state: 'unknown' as const, message: '', address: '' }
      await fixture.store.update((tx) => tx.create('node', node('n3', { status })))
      await settle()
      await fixture.clock.advance(100_000)
      assert.equal(stateOf('n3'), 'unknown')
      await fixture.clock.advance(25_000)
      assert.equal(stateOf('n3'), 'down')
    })

    it('follow the period of the cluster', async () => {
      await fixture.store.update((tx) => {
        const [cluster] = tx.list('cluster')
        if (cluster)
          tx.update('cluster', { ...cluster, spec: { ...cluster.spec, dispatcher: { heartbeatPeriodNs: 1e9 } } })
      })
      await settle()
      const agent = fixture.agent('n1')
      await agent.register()
      assert.ok((await agent.heartbeat()).periodMs <= 1100)
      await fixture.clock.advance(4_500)
      assert.equal(stateOf('n1'), 'down')
    })

    it('do not count as missed while this manager was frozen', async () => {
      const agent = fixture.agent('n1')
      await agent.register()
      await fixture.clock.advance(1_000)
      // The process was frozen: time has passed, but no timer has run.
      fixture.clock.jump(60_000)
      await fixture.clock.advance(2_000)
      assert.equal(stateOf('n1'), 'ready')
      await agent.heartbeat()
      await fixture.clock.advance(20_000)
      assert.equal(stateOf('n1'), 'down')
    })

    it('are expected later after a change of leader, so that nodes can reconnect', async () => {
      await fixture.agent('n1').register()
      await fixture.dispatcher.stop()
      const next = new Dispatcher({ ...fixture, rng: seededRng(2), log: nullLogger, nodeId: 'm2' })
      await next.start()
      await fixture.clock.advance(1)
      assert.deepEqual([stateOf('n1'), stateOf('n2')], ['unknown', 'unknown'])
      await fixture.clock.advance(15_000)
      const back = new FakeAgent(next, 'n1')
      await back.register()
      await fixture.clock.advance(6_000)
      assert.deepEqual([stateOf('n1'), stateOf('n2')], ['ready', 'down'])
      await next.stop()
    })
  })

  describe('tasks of a node that stays down', () => {
    it('are orphaned after a day', async () => {
      await fixture.assign('t1', 'n1')
      await fixture.assign('t2', 'n1', {
        status: { state: TaskState.complete, timestampMs: 0, message: '', err: '', ports: [], appliedBy: '' },
      })
      await fixture.clock.advance(hourMs)
      assert.equal(stateOf('n1'), 'down')
      const states = () => ['t1', 't2'].map((id) => fixture.store.view().get('task', id)?.status.state)
      assert.deepEqual(states(), [TaskState.assigned, TaskState.complete])
      await fixture.clock.advance(23 * hourMs + 120_000)
      assert.deepEqual(states(), [TaskState.orphaned, TaskState.complete])
    })
  })

  describe('assignments', () => {
    it('start with all tasks of the node, and continue with changes', async () => {
      await fixture.assign('t1', 'n1')
      await fixture.assign('t2', 'n2')
      const agent = fixture.agent('n1')
      await agent.register()
      const [first] = await agent.assignments()
      assert.deepEqual(summaries(first ? [first] : []), ['complete +t1'])
      await fixture.assign('t3', 'n1')
      await fixture.assign('t4', 'n2')
      await fixture.change('t1', { desiredState: TaskState.shutdown })
      const next = (await agent.assigned?.takeAll()) ?? []
      assert.deepEqual(next.flatMap((message) => message.changes.map((change) => change.assignment.task?.id)).sort(), [
        't1',
        't3',
      ])
      assert.deepEqual([next[0]?.type, next[0]?.appliesTo], ['incremental', first?.resultsIn])
      await fixture.store.update((tx) => tx.remove('task', 't3'))
      assert.deepEqual(summaries((await agent.assigned?.takeAll()) ?? []), ['incremental -t3'])
    })

    it('start with an empty message for a node without tasks', async () => {
      const agent = fixture.agent('n1')
      await agent.register()
      assert.deepEqual(summaries(await agent.assignments()), ['complete'])
    })

    it('exclude tasks that are not assigned yet, and status that the agent reported', async () => {
      const agent = fixture.agent('n1')
      await fixture.assign('t1', 'n1', {
        status: { state: TaskState.pending, timestampMs: 0, message: '', err: '', ports: [], appliedBy: '' },
      })
      await agent.register()
      assert.deepEqual(summaries(await agent.assignments()), ['complete'])
      await fixture.change('t1', {
        status: { state: TaskState.assigned, timestampMs: 0, message: '', err: '', ports: [], appliedBy: '' },
      })
      assert.deepEqual(summaries((await agent.assigned?.takeAll()) ?? []), ['incremental +t1'])
      await agent.report('t1', { state: TaskState.running })
      assert.equal(fixture.store.view().get('task', 't1')?.status.state, TaskState.running)
      assert.deepEqual(summaries((await agent.assigned?.takeAll()) ?? []), [])
    })

    it('keep the failure that a node reports, but only the text of one with causes', async () => {
      const agent = fixture.agent('n1')
      for (const id of ['t1', 't2']) await fixture.assign(id, 'n1')
      await agent.register()
      const failure = { kind: 'error', detail: 'no image' } as const
      await agent.report('t1', { state: TaskState.failed, err: 'no image', failure })
      await agent.report('t2', { state: TaskState.failed, err: 'no image', failure: { ...failure, cause: failure } })
      const stored = ['t1', 't2'].map((id) => fixture.store.view().get('task', id)?.status.failure)
      assert.deepEqual(stored, [failure, failure])
    })

    it('add secrets and configs with the first task that uses them, and remove them with the last', async () => {
      await fixture.store.update((tx) => {
        tx.create('secret', secret('s1'))
        tx.create('secret', secret('s2'))
        tx.create('config', config('c1'))
      })
      const agent = fixture.agent('n1')
      await agent.register()
      await agent.assignments()
      await fixture.assign('t1', 'n1', using(['s1'], ['c1']))
      assert.deepEqual(summaries((await agent.assigned?.takeAll()) ?? []), ['incremental +s1 +c1 +t1'])
      await fixture.assign('t2', 'n1', using(['s1', 's2', 'gone']))
      assert.deepEqual(summaries((await agent.assigned?.takeAll()) ?? []), ['incremental +s2 +t2'])
      await agent.report('t1', { state: TaskState.failed })
      assert.deepEqual(summaries((await agent.assigned?.takeAll()) ?? []), ['incremental -c1'])
      await fixture.store.update((tx) => tx.remove('task', 't2'))
      const last = (await agent.assigned?.takeAll()) ?? []
      assert.deepEqual(summaries(last), ['incremental -t2 -s1 -s2'])
      assert.ok(
        last[0]?.changes.every(({ assignment }) => (assignment.secret?.spec.data.length ?? 0) === 0),
        'a removal contains no data',
      )
    })

    it('are split into several messages', async () => {
      await fixture.store.update((tx) => {
        for (let i = 0; i < 250; i++) tx.create('secret', secret(`s${i}`))
        tx.create('config', { ...config('big'), spec: { ...config('big').spec, data: new Uint8Array(1_000_000) } })
      })
      await fixture.assign(
        't1',
        'n1',
        using(
          Array.from({ length: 250 }, (_, i) => `s${i}`),
          ['big'],
        ),
      )
      const agent = fixture.agent('n1')
      await agent.register()
      const parts = await agent.assignments()
      assert.ok(parts.length >= 3)
      assert.deepEqual(
        parts.map(({ more }) => more),
        parts.map((_, at) => at < parts.length - 1),
      )
      assert.equal(new Set(parts.map(({ resultsIn }) => resultsIn)).size, 1)
      assert.equal(
        parts.reduce((sum, { changes }) => sum + changes.length, 0),
        252,
      )
    })

    it('start over after the store was restored from a snapshot', async () => {
      await fixture.assign('t1', 'n1')
      const agent = fixture.agent('n1')
      await agent.register()
      await agent.assignments()
      const chunks = [...fixture.store.snapshot()]
      await fixture.store.update((tx) => tx.remove('task', 't1'))
      assert.deepEqual(summaries((await agent.assigned?.takeAll()) ?? []), ['incremental -t1'])
      await fixture.store.restore(fixture.store.view().index, chunks)
      assert.deepEqual(summaries((await agent.assigned?.takeAll()) ?? []), ['complete +t1'])
    })

    it('have one stream per session: a second one replaces the first', async () => {
      const agent = fixture.agent('n1')
      await agent.register()
      await agent.assignments()
      const first = agent.assigned
      await agent.assignments()
      assert.equal(kindOf(first?.failure), 'cancelled')
      await fixture.assign('t1', 'n1')
      assert.deepEqual(summaries((await agent.assigned?.takeAll()) ?? []), ['incremental +t1'])
    })
  })

  describe('task status', () => {
    it('only moves forward', async () => {
      await fixture.assign('t1', 'n1')
      const agent = fixture.agent('n1')
      await agent.register()
      await agent.report('t1', { state: TaskState.running, message: 'started' })
      await agent.report('t1', { state: TaskState.preparing, message: 'late' })
      const { status } = fixture.store.view().get('task', 't1') ?? {}
      assert.deepEqual([status?.state, status?.message, status?.appliedBy], [TaskState.running, 'started', 'm1'])
    })

    it('is accepted only from the node that has the task', async () => {
      await fixture.assign('t2', 'n2')
      const agent = fixture.agent('n1')
      await agent.register()
      await agent.report('t2', { state: TaskState.running })
      await agent.report('gone', { state: TaskState.running })
      assert.equal(fixture.store.view().get('task', 't2')?.status.state, TaskState.assigned)
    })

    it('is written for many tasks in one transaction', async () => {
      const agent = fixture.agent('n1')
      await agent.register()
      for (let i = 0; i < 50; i++) await fixture.assign(`t${i}`, 'n1')
      const before = fixture.cluster.log.length
      await Promise.all(Array.from({ length: 50 }, (_, i) => agent.report(`t${i}`, { state: TaskState.running })))
      assert.equal(fixture.cluster.log.length, before + 1)
      await agent.report('t0', { state: TaskState.running })
      assert.equal(fixture.cluster.log.length, before + 1, 'an unchanged status is not written')
    })

    it('is refused if it cannot be committed, so that the agent can retry', async () => {
      await fixture.assign('t1', 'n1')
      const agent = fixture.agent('n1')
      await agent.register()
      fixture.cluster.fail()
      await assert.rejects(agent.report('t1', { state: TaskState.running }), hasKind('unavailable'))
      fixture.cluster.lead()
      await agent.report('t1', { state: TaskState.running })
      assert.equal(fixture.store.view().get('task', 't1')?.status.state, TaskState.running)
    })
  })

  it('does not serve if it is stopped while its start reads the store, and starts again afterwards', async () => {
    await fixture.dispatcher.stop()
    // Time passes at each look, so that the start has to pause.
    let nowMs = 0
    const slow = Object.assign(new ManualClock(), { monotonicMs: () => (nowMs += 100) })
    const dispatcher = new Dispatcher({ ...fixture, clock: slow, rng: seededRng(1), log: nullLogger, nodeId: 'm1' })
    await Promise.all([dispatcher.start(), dispatcher.stop()])
    const agent = new FakeAgent(dispatcher, 'n1')
    assert.deepEqual([await agent.register(), slow.pendingTimers], [undefined, 0])
    await dispatcher.start()
    assert.ok(await agent.register())
    await dispatcher.stop()
  })
})
