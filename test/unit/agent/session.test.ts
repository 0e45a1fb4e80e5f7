import { strict as assert } from 'node:assert'
import { unlessAborted } from '#base/abort.js'
import { must } from '#base/assert.js'
import type { Assignments, AssignmentConsumer } from '#agent/assignments.js'
import { ManagerList } from '#agent/managers.js'
import { Reporter } from '#agent/reporter.js'
import { Session, type SessionDeps, type SessionIdentity } from '#agent/session.js'
import { delay } from '#base/clock.js'
import { notFound, unavailable } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import type { NodeDescription, NodeRole } from '#model/node.js'
import type { Task, TaskStatus } from '#model/task.js'
import type { AssignmentChange, AssignmentsMessage, WeightedPeer } from '#wire/services/dispatcher-service.js'
import { eventually } from '../../support/eventually.js'
import { ManualClock, settle } from '../../support/clocks/manual-clock.js'
import { task as someTask } from '../../support/cluster/objects.js'
import { FakeDispatcher, meta, nodeObject, transportTo } from './fake-dispatcher.js'

const task = (id: string): Task => ({ ...someTask(id), meta })
const status = (state: number, message = ''): TaskStatus => ({
  state: state as TaskStatus['state'],
  timestampMs: state,
  message,
  err: '',
  ports: [],
  appliedBy: 'n1',
})
const update = (one: Task): AssignmentChange => ({ action: 'update', assignment: { task: one } })
const complete = (resultsIn: string, changes: AssignmentChange[], more = false): AssignmentsMessage => ({
  type: 'complete',
  appliesTo: '',
  resultsIn,
  changes,
  more,
})
const incremental = (appliesTo: string, resultsIn: string, changes: AssignmentChange[]): AssignmentsMessage => ({
  type: 'incremental',
  appliesTo,
  resultsIn,
  changes,
  more: false,
})

const describeAs = (hostname: string): NodeDescription => ({
  hostname,
  platform: { architecture: 'x86_64', os: 'linux' },
  resources: { nanoCpus: 1, memoryBytes: 1, generic: [] },
  engineVersion: '',
  engineLabels: {},
  plugins: [],
})

class FakeIdentity implements SessionIdentity {
  renewals = 0
  roots: string[] = []
  role: NodeRole = 'worker'
  renewing = false
  private listener: ((role: NodeRole) => void) | undefined
  onRole(listener: (role: NodeRole) => void): () => void {
    this.listener = listener
    return () => (this.listener = undefined)
  }
  renewSoon(): void {
    this.renewals++
  }
  trustRoots = async (pem: string) => void this.roots.push(pem)
  change(role: NodeRole): void {
    this.role = role
    this.listener?.(role)
  }
}

describe('the session of a node', () => {
  const clock = new ManualClock()
  let dispatchers: Record<string, FakeDispatcher>
  let identity: FakeIdentity
  let managers: ManagerList
  let remembered: (readonly WeightedPeer[])[]
  let taken: Assignments[]
  let consume: AssignmentConsumer['onAssignments']
  let reporter: Reporter
  let checked: string[]
  let forgotten: string[]
  let handshakeExtraMs: number
  let session: Session
  let ended: AbortController
  let running: Promise<void>

  beforeEach(() => {
    dispatchers = { 'm1:2377': new FakeDispatcher() }
    identity = new FakeIdentity()
    managers = new ManagerList(seededRng(1), [{ nodeId: 'm1', address: 'm1:2377', weight: 1 }])
    remembered = []
    taken = []
    checked = []
    forgotten = []
    consume = async (assignments) => void taken.push(assignments)
    reporter = new Reporter()
    ended = new AbortController()
  })
  afterEach(async () => {
    ended.abort()
    await clock.advance(1)
    await running
  })

  async function start(over: Partial<SessionDeps> = {}): Promise<FakeDispatcher> {
    session = new Session({
      identity,
      managers,
      connections: {
        stopConnecting: () => undefined,
        allowSlowHandshakes: (extraMs) => void (handshakeExtraMs = extraMs),
        check: (address) => void checked.push(address),
        isConnected: (address) => address in dispatchers,
        forget: (address) => void forgotten.push(address),
        to: (address) => {
          const dispatcher = dispatchers[address]
          if (dispatcher) return transportTo(dispatcher.handlers(), clock)
          return {
            call: () => {
              throw unavailable(`cannot connect to ${address}`)
            },
          }
        },
      },
      consumer: { onAssignments: (assignments) => consume(assignments) },
      reporter,
      clock,
      rng: seededRng(1),
      log: nullLogger,
      describe: () => describeAs('h1'),
      advertiseAddress: '10.0.0.1',
      onManagers: (peers) => remembered.push(peers),
      ...over,
    })
    running = session.run(ended.signal)
    await settle()
    return dispatchers['m1:2377'] as FakeDispatcher
  }

  const eventuallyTaken = (count: number) => eventually(`${count} assignments`, () => taken.length === count)

  it('takes nothing from an outdated manager, and keeps saying goodbye until that is upgraded', async () => {
    must(dispatchers['m1:2377'], 'it is there').release = '0.5.0'
    const dispatcher = await start()
    await clock.advance(30_000)
    assert.match(session.state.connected ? '' : session.state.error, /runs a release before skep 0\.6\.0/)
    assert.deepEqual([dispatcher.sessions.length, dispatcher.assignmentCalls], [1, 0])
    assert.ok(dispatcher.goodbyes >= 30 && dispatcher.goodbyes === dispatcher.heartbeats)
    dispatcher.release = '0.6.0'
    dispatcher.heartbeatFailure = unavailable('the manager restarts')
    await clock.advance(1_000)
    dispatcher.heartbeatFailure = undefined
    await clock.advance(10_000)
    assert.equal(session.state.connected, true)
  })

  it('registers, sends heartbeats within the given period, and passes on assignments', async () => {
    const dispatcher = await start()
    assert.equal(dispatcher.sessions[0]?.description.hostname, 'h1')
    assert.equal(dispatcher.sessions[0]?.advertiseAddress, '10.0.0.1')
    assert.deepEqual(session.state, { connected: true, manager: 'm1:2377' })
    await clock.advance(5_000)
    assert.ok(dispatcher.heartbeats >= 5 && dispatcher.heartbeats <= 8, `${dispatcher.heartbeats}`)
    dispatcher.assignments.push(complete('1', [update(task('t1'))], true))
    dispatcher.assignments.push(
      complete('1', [
        update(task('t2')),
        {
          action: 'update',
          assignment: {
            secret: {
              id: 'x' as never,
              meta,
              spec: { name: 's', labels: {}, data: Uint8Array.of(1) },
              internal: false,
            },
          },
        },
      ]),
    )
    dispatcher.assignments.push(incremental('1', '2', [{ action: 'remove', assignment: { task: task('t1') } }]))
    await eventuallyTaken(2)
    assert.deepEqual(
      [taken[0]?.kind, taken[0]?.tasks.map(({ id }) => id), taken[0]?.secrets.length],
      ['complete', ['t1', 't2'], 1],
    )
    assert.deepEqual([taken[1]?.kind, taken[1]?.tasks, taken[1]?.removedTasks], ['incremental', [], ['t1']])
  })

  it('fails for waiting callers when it is ended', async () => {
    dispatchers = {}
    await start()
    const waiting = assert.rejects(session.waitUntilConnected(new AbortController().signal), /the session was ended/)
    await settle()
    ended.abort()
    await clock.advance(1)
    await waiting
  })

  it('requests all assignments again if changes are missing or could not be applied', async () => {
    const dispatcher = await start()
    dispatcher.assignments.push(complete('1', []))
    dispatcher.assignments.push(incremental('2', '3', [update(task('t1'))]))
    await eventuallyTaken(1)
    await clock.advance(1_000)
    assert.equal(dispatcher.assignmentCalls, 2)
    consume = async () => {
      throw new Error('disk full')
    }
    dispatcher.assignments.push(complete('3', []))
    await settle()
    await clock.advance(1_000)
    assert.equal(dispatcher.assignmentCalls, 3)
    assert.equal(dispatcher.sessions.length, 1)
  })

  it('sends heartbeats while assignments are applied, and keeps those in order', async () => {
    const release: (() => void)[] = []
    consume = (assignments) =>
      new Promise((resolve) =>
        release.push(() => {
          taken.push(assignments)
          resolve()
        }),
      )
    const dispatcher = await start()
    dispatcher.assignments.push(complete('1', []))
    await settle()
    await clock.advance(10_000)
    assert.ok(dispatcher.heartbeats > 9)
    dispatcher.heartbeatFailure = unavailable('gone')
    await clock.advance(1_500)
    dispatcher.heartbeatFailure = undefined
    await clock.advance(5_000)
    assert.ok(dispatcher.sessions.length >= 2)
    dispatcher.assignments.push(complete('2', []))
    await settle()
    assert.equal(release.length, 1)
    release[0]?.()
    await eventually('the second set', () => release.length === 2)
    release[1]?.()
    await eventuallyTaken(2)
  })

  it('switches to another manager when one fails, and resumes there', async () => {
    const dispatcher = await start()
    const other = (dispatchers['m2:2377'] = new FakeDispatcher())
    dispatcher.session.push({
      sessionId: 's1',
      managers: [
        { nodeId: 'm1', address: 'm1:2377', weight: 1 },
        { nodeId: 'm2', address: 'm2:2377', weight: 1 },
      ],
      questions: [],
    })
    await settle()
    assert.equal(remembered.length, 1)
    delete dispatchers['m1:2377']
    dispatcher.session.close(unavailable('the manager is shutting down'))
    await clock.advance(3_000)
    assert.equal(other.sessions[0]?.sessionId, 's1')
    assert.deepEqual(session.state, { connected: true, manager: 'm2:2377' })
  })

  it('leaves a manager that does not answer heartbeats', async () => {
    const dispatcher = await start()
    await clock.advance(1_000)
    dispatcher.hang = true
    await clock.advance(2_500)
    assert.ok(dispatcher.sessions.length >= 2)
  })

  it('finds out that its manager is silent while it still looks connected', async () => {
    const dispatcher = await start()
    assert.equal(await session.isAnswered(100), true)
    dispatcher.hang = true
    const isAnswered = session.isAnswered(100)
    await clock.advance(100)
    assert.deepEqual([await isAnswered, session.state.connected], [false, true])
  })

  describe('through a manager whose host may be dead', () => {
    /** Starts a session with `m1`, which names `m2` and `m3`. */
    async function startWithThree(): Promise<FakeDispatcher> {
      const first = await start()
      for (const id of ['m2', 'm3']) dispatchers[`${id}:2377`] = new FakeDispatcher()
      managers.update(['m1', 'm2', 'm3'].map((nodeId) => ({ nodeId, address: `${nodeId}:2377`, weight: 1 })))
      return first
    }
    async function lose(...nodeIds: string[]): Promise<void> {
      void session.avoidManagers(new Set(nodeIds))
      await settle()
      await clock.advance(1_000)
    }

    it("moves to the node's own manager when that finds a leader, once in each term", async () => {
      await startWithThree()
      const onLeadership = session.followOwnManager('m2:2377')
      const counts: (number | undefined)[] = []
      for (const [term, leader] of [[2], [2, {}], [2], [2, {}], [3, {}]] as const) {
        onLeadership({ term, leader })
        await settle()
        counts.push(dispatchers['m2:2377']?.sessions.length)
      }
      assert.deepEqual(counts, [0, 1, 1, 1, 2])
      assert.deepEqual(session.state, { connected: true, manager: 'm2:2377' })
    })

    it('moves to one that is not lost, a second after its probes have failed', async () => {
      const first = await startWithThree()
      // The regular heartbeat is far away.
      first.waitMs = 30_000
      await clock.advance(1_000)
      first.hang = true
      await lose('m1', 'm2')
      assert.deepEqual(session.state, { connected: true, manager: 'm3:2377' })
      assert.deepEqual(checked, ['m1:2377'])
    })

    it('stays if the manager still answers a heartbeat', async () => {
      const first = await startWithThree()
      await lose('m1')
      assert.deepEqual([session.state, first.sessions.length], [{ connected: true, manager: 'm1:2377' }, 1])
    })

    it('leaves a silent manager of a large swarm within the whole spread, and does not choose it again', async () => {
      const first = Object.assign(await startWithThree(), { reconnectSpreadMs: 40_000, firstSpreadMs: 100 })
      await clock.advance(1_000)
      first.hang = true
      await clock.advance(12_500)
      assert.deepEqual([checked, first.sessions.length, 'manager' in session.state], [['m1:2377'], 1, false])
      await clock.advance(40_000)
      assert(session.state.connected && session.state.manager !== 'm1:2377')
      assert(!Array.from({ length: 200 }, () => managers.choose()).includes('m1:2377'))
    })

    it('leaves a dead manager of a large swarm without another attempt, and drops its connection', async () => {
      const first = Object.assign(await startWithThree(), { reconnectSpreadMs: 40_000, firstSpreadMs: 10_000 })
      await clock.advance(1_000)
      delete dispatchers['m1:2377']
      first.session.close(unavailable('the connection was lost'))
      await settle()
      await clock.advance(50)
      assert.deepEqual(forgotten, ['m1:2377'])
      assert(!Array.from({ length: 200 }, () => managers.choose()).includes('m1:2377'))
      await clock.advance(10_200)
      assert(session.state.connected)
    })

    it('keeps a manager of a large swarm whose connection has outlasted the leader', async () => {
      const first = Object.assign(await startWithThree(), { reconnectSpreadMs: 40_000, firstSpreadMs: 10_000 })
      await clock.advance(1_000)
      first.session.close(unavailable('the leader changed'))
      await settle()
      await clock.advance(2_600)
      assert.deepEqual([forgotten, first.sessions.length], [[], 2])
    })

    const staying: Record<string, { lost: string[]; reconnectSpreadMs: number }> = {
      'only another manager is lost': { lost: ['m2'], reconnectSpreadMs: 0 },
      'all managers are lost': { lost: ['m1', 'm2', 'm3'], reconnectSpreadMs: 0 },
      'the swarm is large': { lost: ['m1'], reconnectSpreadMs: 10_000 },
    }
    for (const [name, { lost, reconnectSpreadMs }] of Object.entries(staying))
      it(`waits for its next heartbeat if ${name}`, async () => {
        const first = Object.assign(await startWithThree(), { reconnectSpreadMs, waitMs: 30_000 })
        await clock.advance(1_000)
        first.hang = true
        await lose(...lost)
        assert.deepEqual([session.state, first.sessions.length], [{ connected: true, manager: 'm1:2377' }, 1])
      })
  })

  it('starts again if the manager does not know it', async () => {
    const dispatcher = await start()
    dispatcher.heartbeatFailure = notFound('session s1 not found')
    await clock.advance(1_100)
    dispatcher.heartbeatFailure = undefined
    await clock.advance(5_000)
    assert.equal(dispatcher.sessions[1]?.sessionId, 's1')
  })

  it('waits before its next session as long as the managers of a large swarm ask for', async () => {
    const dispatcher = await start()
    dispatcher.reconnectSpreadMs = 1_000_000
    await clock.advance(1_100)
    dispatcher.heartbeatFailure = unavailable('gone')
    await clock.advance(1_100)
    dispatcher.heartbeatFailure = undefined
    dispatcher.reconnectSpreadMs = 0
    await clock.advance(5_000)
    assert.equal(dispatcher.sessions.length, 1)
    for (let step = 0; step < 100 && dispatcher.sessions.length === 1; step++) await clock.advance(10_000)
    assert.equal(dispatcher.sessions.length, 2)
  })

  it('comes back within the first spread if its session has ended without a timeout', async () => {
    const dispatcher = Object.assign(await start(), { reconnectSpreadMs: 1_000_000, firstSpreadMs: 100 })
    await clock.advance(1_100)
    dispatcher.session.close(unavailable('the leader changed'))
    await settle()
    await clock.advance(300)
    assert.equal(dispatcher.sessions.length, 2)
  })

  it('keeps its place in line for a session as long as the spread of a large swarm lasts', async () => {
    const dispatcher = Object.assign(await start(), { reconnectSpreadMs: 50_000, firstSpreadMs: 100 })
    await clock.advance(1_100)
    dispatcher.isBusy = true
    dispatcher.session.close(unavailable('the leader changed'))
    await settle()
    await clock.advance(64_000)
    assert.deepEqual(session.state, { connected: false, error: 'the leader changed' })
    await clock.advance(2_000)
    assert.deepEqual(session.state, { connected: false, error: 'the manager did not start the session in time' })
  })

  it('gives handshakes a quarter of the spread more time', async () => {
    const dispatcher = await start()
    assert.equal(handshakeExtraMs, 0)
    dispatcher.reconnectSpreadMs = 40_000
    await clock.advance(1_100)
    assert.equal(handshakeExtraMs, 10_000)
  })

  it('waits for its next heartbeat as long as the managers of a large swarm ask for', async () => {
    const dispatcher = await start()
    dispatcher.waitMs = 30_000
    await clock.advance(1_000)
    const before = dispatcher.heartbeats
    await clock.advance(29_000)
    assert.equal(dispatcher.heartbeats, before)
    await clock.advance(1_000)
    assert.equal(dispatcher.heartbeats, before + 1)
  })

  it('has the connection checked when a heartbeat gets no answer, and not when it is refused', async () => {
    const dispatcher = await start()
    dispatcher.heartbeatFailure = unavailable('gone')
    await clock.advance(1_000)
    assert.deepEqual(checked, [])
    dispatcher.hang = true
    await clock.advance(7_000)
    assert.deepEqual(checked, ['m1:2377'])
  })

  it('reports changed descriptions within the session, also one that changes while it is read', async () => {
    const names = ['h1', 'h2', 'h3', 'h4']
    let stored = 0
    const dispatcher = await start({
      describe() {
        if (names.length > 2) session.describeAgain()
        return describeAs(must(names.shift(), 'a name is left'))
      },
      onDescribed: () => stored++,
    })
    await clock.advance(20_000)
    const sent = dispatcher.descriptions.map(({ version, description }) => `${version} ${description.hostname}`)
    assert.deepEqual([sent, stored, dispatcher.sessions.length], [['2 h2', '3 h3'], 2, 1])
  })

  it('reports a changed description in a new session if the call fails', async () => {
    let hostname = 'h1'
    must(dispatchers['m1:2377'], 'it exists').descriptionFailure = unavailable('the connection was lost')
    const dispatcher = await start({ describe: () => describeAs(hostname) })
    hostname = 'h2'
    session.describeAgain()
    await clock.advance(20_000)
    const sent = dispatcher.sessions.map(({ description }) => description.hostname)
    assert.deepEqual([sent, dispatcher.descriptions], [['h1', 'h2'], []])
  })

  for (const [how, describeDisk] of Object.entries({
    fails: () => Promise.reject(unavailable('the disk of this node hangs')),
    hangs: () => new Promise<never>(() => undefined),
  }))
    it(`stops its heartbeats if reading the description ${how}, so that a node with a dead disk goes down`, async () => {
      let isDead = false
      const dispatcher = await start({
        describe: () => (isDead ? unlessAborted(describeDisk(), ended.signal) : describeAs('h1')),
      })
      isDead = true
      session.describeAgain()
      await clock.advance(16_000)
      const { heartbeats } = dispatcher
      await clock.advance(10_000)
      assert.equal(dispatcher.heartbeats, heartbeats)
    })

  it('sends an answer before it describes the node in a new session, unless that takes long', async () => {
    must(dispatchers['m1:2377'], 'it exists').descriptionFailure = unavailable('the connection was lost')
    const dispatcher = await start({
      async onQuestion(_kind, body) {
        session.describeAgain()
        await delay(clock, Number(Buffer.from(body).toString()))
        return body
      },
    })
    const askFor = async (workMs: number): Promise<void> => {
      const questions = [{ id: 'q', kind: 'work', body: Buffer.from(String(workMs)) }]
      dispatcher.session.push({ sessionId: 's1', managers: [], questions })
      await settle()
    }
    const countAfter = async (ms: number): Promise<object> => {
      await clock.advance(ms)
      return { sessions: dispatcher.sessions.length, answers: dispatcher.answers.length }
    }
    await askFor(500)
    assert.deepEqual(await countAfter(400), { sessions: 1, answers: 0 })
    assert.deepEqual(await countAfter(200), { sessions: 2, answers: 1 })
    await askFor(3_000)
    assert.deepEqual(await countAfter(2_100), { sessions: 3, answers: 1 })
    assert.deepEqual(await countAfter(1_000), { sessions: 3, answers: 2 })
  })

  it('lends its connection to other streams until a session begins with another manager', async () => {
    await start()
    const { left } = await session.connection(ended.signal)
    dispatchers['m2:2377'] = new FakeDispatcher()
    managers.update([{ nodeId: 'm2', address: 'm2:2377', weight: 1 }])
    session.refresh()
    await clock.advance(1_000)
    assert.equal(left.aborted, false)
    delete dispatchers['m1:2377']
    session.refresh()
    await clock.advance(1_000)
    assert.equal(left.aborted, true)
    assert.equal((await session.connection(ended.signal)).left.aborted, false)
  })

  it('sends the latest status of each task, and again after a failure', async () => {
    const dispatcher = await start()
    reporter.report('t1', status(320))
    reporter.report('t1', status(512))
    reporter.report('t2', status(256))
    await eventually('a report', () => dispatcher.updates.length === 1)
    assert.deepEqual(
      dispatcher.updates[0]?.map(({ taskId, status: { state } }) => [taskId, state]),
      [
        ['t1', 512],
        ['t2', 256],
      ],
    )
    reporter.report('t1', status(512))
    await settle()
    assert.equal(reporter.pending, 0)
    dispatcher.updateFailure = unavailable('no leader')
    reporter.report('t2', status(512))
    await settle()
    assert.equal(reporter.pending, 1)
    dispatcher.updateFailure = undefined
    reporter.forget('t1')
    await clock.advance(5_000)
    assert.deepEqual(dispatcher.updates.at(-1), [{ taskId: 't2', status: status(512) }])
    assert.equal(reporter.pending, 0)
  })

  it('reports a task again if a complete set shows that the managers lack its status', async () => {
    const dispatcher = await start()
    for (const id of ['t1', 't2']) reporter.report(id, status(512))
    await eventually('a report', () => dispatcher.updates.length === 1)
    const changes = [512, 192].map((state, at) => update({ ...task(`t${at + 1}`), status: status(state) }))
    dispatcher.assignments.push({ type: 'complete', appliesTo: '', resultsIn: '1', changes, more: false })
    await eventually('another report', () => dispatcher.updates.length === 2)
    assert.deepEqual(dispatcher.updates[1], [{ taskId: 't2', status: status(512) }])
  })

  it('renews the certificate on request, and connects again after a change of role', async () => {
    const dispatcher = await start()
    assert.equal(identity.renewals, 0)
    dispatcher.session.push({
      sessionId: 's1',
      managers: [],
      questions: [],
      node: nodeObject({ state: 'renew', role: 'manager' }),
      rootCaPem: 'PEM',
    })
    await settle()
    assert.equal(identity.renewals, 1)
    assert.deepEqual(identity.roots, ['PEM'])
    dispatcher.session.push({
      sessionId: 's1',
      managers: [],
      questions: [],
      node: nodeObject({ state: 'pending', role: 'manager' }),
    })
    await settle()
    assert.equal(identity.renewals, 1)
    identity.change('manager')
    await eventually('a new session', () => dispatcher.sessions.length === 2)
    assert.equal(dispatcher.sessions[1]?.sessionId, 's1')
  })

  it('requests a certificate whose issue it missed, but not during a renewal', async () => {
    const dispatcher = await start()
    const pushSession = async () => {
      dispatcher.session.push({
        sessionId: 's1',
        managers: [],
        questions: [],
        node: nodeObject({ state: 'issued', role: 'manager' }),
      })
      await settle()
    }
    identity.renewing = true
    await pushSession()
    assert.equal(identity.renewals, 0)
    identity.renewing = false
    await pushSession()
    assert.equal(identity.renewals, 1)
  })

  it('reports the error while no manager can be reached', async () => {
    dispatchers = {}
    await start()
    assert.deepEqual(session.state, { connected: false, error: 'cannot connect to m1:2377' })
    dispatchers['m1:2377'] = new FakeDispatcher()
    await clock.advance(10_000)
    assert.deepEqual(session.state, { connected: true, manager: 'm1:2377' })
  })

  it('prefers managers with a higher weight and fewer failures', () => {
    const list = new ManagerList(seededRng(3), [
      { nodeId: 'a', address: 'a', weight: 1 },
      { nodeId: 'b', address: 'b', weight: 3 },
    ])
    const count = () => Array.from({ length: 1000 }, () => list.choose()).filter((one) => one === 'b').length
    const before = count()
    assert.ok(before > 680 && before < 820, `${before}`)
    list.recordFailure('b')
    list.recordFailure('b')
    assert.ok(count() < 100)
    list.recordSuccess('b')
    assert.ok(count() > 680)
    list.update([])
    assert.equal(list.known.length, 2)
    assert.equal(new ManagerList(seededRng(1), []).choose(), undefined)
  })

  it('asks the manager that answered last first, and a dead one last', () => {
    const list = new ManagerList(
      seededRng(3),
      ['a', 'b', 'c'].map((address) => ({ nodeId: address, address, weight: 1 })),
    )
    assert.deepEqual(list.bestFirst, ['a', 'b', 'c'])
    list.recordFailure('a')
    list.recordSuccess('c')
    assert.deepEqual(list.bestFirst, ['c', 'b', 'a'])
    list.recordFailure('c')
    list.recordSuccess('a')
    assert.deepEqual(list.bestFirst, ['a', 'b', 'c'])
  })
})
