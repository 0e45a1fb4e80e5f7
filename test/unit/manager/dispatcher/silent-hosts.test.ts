import { strict as assert } from 'node:assert'
import { answerProbeHost } from '#agent/network/probe/host-probe.js'
import { delay } from '#base/clock.js'
import { nullLogger } from '#base/log.js'
import { seededRng, type Rng } from '#base/rng.js'
import { Dispatcher } from '#manager/dispatcher/dispatcher.js'
import type { Node } from '#model/node.js'
import { questions } from '#model/questions/questions.js'
import { isUnreachable, type ProbeHost } from '#model/hosts/unreachable-host.js'
import { noAnswers } from '#test/support/cluster/asked-nodes.js'
import { createTestStore } from '#test/support/cluster/memory-cluster.js'
import { cluster, node, task } from '#test/support/cluster/objects.js'
import { description, FakeAgent } from './fixture.js'

const tenMinutesMs = 600_000

/** A leader on `n1`, and agents that send heartbeats and answer its questions. */
class Swarm implements AsyncDisposable {
  private readonly test = createTestStore()
  readonly clock = this.test.clock
  /** Hosts that neither send nor answer anything. */
  readonly dead = new Set<string>()
  /** Hosts on which only the kernel answers. */
  readonly stalled = new Set<string>()
  /** Hosts whose firewall drops TCP. */
  readonly firewalled = new Set<string>()
  /** Hosts that only the leader does not reach. */
  readonly hiddenFromLeader = new Set<string>()
  /** Hosts that do not connect to a new leader. */
  readonly sessionless = new Set<string>()
  probeDelayMs = 0
  isUdpBlocked = false
  lossPercent = 0
  /** The ids of all nodes that were ever found unreachable. */
  readonly found = new Set<string>()
  private readonly rng: Rng
  private leader: Dispatcher | undefined
  private term = new AbortController()

  constructor(seed = 1) {
    this.rng = seededRng(seed)
    const events = this.test.store.watch((event) => event.table === 'node')
    void (async () => {
      for (let batch = await events.takeAll(); batch; batch = await events.takeAll())
        for (const event of batch)
          if (event.table === 'node' && isUnreachable(event.object)) this.found.add(event.object.id)
    })()
  }

  async start(count = 3, periodMs = 5_000): Promise<this> {
    await this.test.store.update((tx) => {
      const made = cluster()
      tx.create('cluster', { ...made, spec: { ...made.spec, dispatcher: { heartbeatPeriodNs: periodMs * 1e6 } } })
      for (let n = 1; n <= count; n++) tx.create('node', node(`n${n}`))
      tx.create('task', task('t'))
    })
    await this.elect()
    await this.clock.advance(10_000 + this.rng.below(5_000))
    return this
  }

  async elect(): Promise<void> {
    await this[Symbol.asyncDispose]()
    this.term = new AbortController()
    const leader = (this.leader = new Dispatcher({
      ...this.test,
      rng: this.rng,
      log: nullLogger,
      nodeId: 'n1',
      probeNode: async ({ nodeId }) => !this.isUdpBlocked && !this.stalled.has(nodeId) && this.reaches('n1', nodeId),
      probeHost: this.probeFrom('n1'),
    }))
    await leader.start()
    for (const { id } of this.test.store.view().list('node'))
      if (!this.dead.has(id) && !this.sessionless.has(id)) void this.runAgent(leader, id)
  }

  node(id: string): Node | undefined {
    return this.test.store.view().get('node', id)
  }

  async makeManager(id: string): Promise<void> {
    const managerStatus = { raftId: 2, address: `${id}:2377`, leader: false, reachability: 'reachable' } as const
    await this.test.store.update((tx) => tx.update('node', { ...(tx.get('node', id) as Node), managerStatus }))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.term.abort()
    await this.leader?.stop()
  }

  private isLost(): boolean {
    return this.rng.below(100) < this.lossPercent
  }

  private reaches(from: string, to: string): boolean {
    if (this.dead.has(from) || this.dead.has(to) || (from === 'n1' && this.hiddenFromLeader.has(to))) return false
    return !this.isLost() && !this.isLost()
  }

  private probeFrom(from: string): ProbeHost {
    return async ([port]) => {
      if (this.probeDelayMs > 0) await delay(this.clock, this.probeDelayMs)
      return port !== undefined && !this.firewalled.has(port.host) && this.reaches(from, port.host)
    }
  }

  private async runAgent(leader: Dispatcher, id: string): Promise<void> {
    const { signal } = this.term
    const call = new FakeAgent(leader, id).call()
    const isAway = (): boolean => this.dead.has(id) || this.stalled.has(id)
    const beat = async (sessionId: string): Promise<void> => {
      if (signal.aborted) return
      let waitMs = 200
      if (!isAway()) {
        const { periodMs } = await leader.handlers.heartbeat({ sessionId }, call)
        waitMs = periodMs * 0.85 * (0.9 + this.rng.below(200) / 1_000)
        // TCP doubles its pause with each retransmission.
        for (let pauseMs = 200; pauseMs < 4_000 && this.isLost(); pauseMs *= 2) waitMs += pauseMs
      }
      this.clock.setTimer(waitMs, () => void beat(sessionId).catch(() => undefined))
    }
    const own = { ...description, hostname: id, dataPathProbePort: 7946, peerPort: 2377 }
    const messages = leader.handlers.session({ description: own, sessionId: '', advertiseAddress: id }, call)
    let isFirst = true
    try {
      for await (const { sessionId, questions: asked } of messages) {
        if (isFirst) await beat(sessionId)
        isFirst = false
        for (const question of isAway() ? [] : asked)
          noAnswers()
            .set(questions.probeHost, (ports) => answerProbeHost(ports, this.probeFrom(id), this.clock))
            .answer(question.kind, question.body)
            .then((body) =>
              leader.handlers.answerQuestion({ sessionId, id: question.id, body, errorKind: '', error: '' }, call),
            )
            .catch(() => undefined)
      }
    } catch {
      // The node is down, or the leader has changed.
    }
  }
}

describe('a host that falls silent', () => {
  it('is unreachable within 5.5 s, wherever between two heartbeats it dies, and down no sooner than before', async () => {
    for (let seed = 1; seed <= 15; seed++) {
      await using swarm = await new Swarm(seed).start()
      swarm.dead.add('n3')
      await swarm.clock.advance(5_500)
      assert.equal(
        swarm.node('n3')?.status.message,
        'its host is unreachable: it missed a heartbeat, and answers no probes of the leader or of n2',
        `seed ${seed}`,
      )
      await swarm.clock.advance(2_500)
      assert.equal(swarm.node('n3')?.status.state, 'unknown')
      await swarm.clock.advance(10_000)
      assert.equal(swarm.node('n3')?.status.state, 'down')
    }
  })

  it('is ready again with its next heartbeat', async () => {
    await using swarm = await new Swarm().start()
    swarm.dead.add('n3')
    await swarm.clock.advance(6_000)
    swarm.dead.clear()
    await swarm.clock.advance(500)
    assert.deepEqual([...swarm.found], ['n3'])
    assert.deepEqual(swarm.node('n3')?.status, { state: 'ready', message: '', address: 'n3' })
  })

  it('is unreachable 3 s after an election if it was a manager', async () => {
    await using swarm = await new Swarm().start()
    await swarm.makeManager('n3')
    swarm.dead.add('n3')
    await swarm.elect()
    await swarm.clock.advance(3_100)
    assert.deepEqual([...swarm.found], ['n3'])
  })

  it('is the only one unreachable after an election, while workers still look for a manager', async () => {
    await using swarm = await new Swarm().start(5)
    await swarm.makeManager('n3')
    swarm.dead.add('n3')
    swarm.stalled.add('n4').add('n5')
    swarm.sessionless.add('n4').add('n5')
    swarm.probeDelayMs = 1
    await swarm.elect()
    await swarm.clock.advance(3_100)
    assert.deepEqual([...swarm.found], ['n3'])
  })

  it('gets a whole heartbeat period if that is longer', async () => {
    await using swarm = await new Swarm().start(3, 30_000)
    swarm.dead.add('n3')
    await swarm.clock.advance(15_000)
    assert.equal(swarm.found.size, 0)
    await swarm.clock.advance(40_000)
    assert.deepEqual([...swarm.found], ['n3'])
  })

  it('is not unreachable for being the last of many to come back', async () => {
    await using swarm = await new Swarm().start(4)
    swarm.dead.add('n3').add('n4')
    await swarm.clock.advance(6_000)
    swarm.dead.delete('n3')
    await swarm.clock.advance(2_000)
    assert.equal(swarm.found.size, 0)
  })

  const doubts: Record<
    string,
    { nodes?: number; before?: (swarm: Swarm) => unknown; silence: (swarm: Swarm) => unknown }
  > = {
    'there is no third host': { nodes: 2, silence: ({ dead }) => dead.add('n2') },
    'the leader is cut off': { silence: ({ dead }) => dead.add('n2').add('n3') },
    'half of the hosts are silent': { nodes: 4, silence: ({ dead }) => dead.add('n3').add('n4') },
    'the swarm is large': { nodes: 101, silence: ({ dead }) => dead.add('n3') },
    'only its daemon is silent': { silence: ({ stalled }) => stalled.add('n3') },
    'another node reaches it': { silence: (swarm) => [swarm.stalled.add('n3'), swarm.hiddenFromLeader.add('n3')] },
    'its kernel has never answered': {
      before: ({ firewalled }) => firewalled.add('n3'),
      silence: ({ stalled }) => stalled.add('n3'),
    },
  }
  for (const [name, { nodes = 3, before, silence }] of Object.entries(doubts))
    it(`is left to the heartbeats if ${name}`, async () => {
      await using swarm = new Swarm()
      before?.(swarm)
      await swarm.start(nodes)
      silence(swarm)
      await swarm.clock.advance(20_000)
      assert.equal(swarm.found.size, 0)
      for (const id of [...swarm.dead, ...swarm.stalled]) assert.equal(swarm.node(id)?.status.state, 'down')
    })

  it('is never unreachable in ten minutes of 20 % loss, stalls, restarts and elections', async function () {
    const seeds = Number(process.env['SILENT_HOST_SEEDS'] ?? 6)
    this.timeout(20_000 + seeds * 5_000)
    for (let seed = 1; seed <= seeds; seed++) {
      const rng = seededRng(seed)
      await using swarm = new Swarm(seed)
      swarm.lossPercent = 20
      swarm.isUdpBlocked = seed % 2 === 0
      await swarm.start(3 + rng.below(3))
      const untilMs = swarm.clock.monotonicMs() + tenMinutesMs
      while (swarm.clock.monotonicMs() < untilMs) {
        swarm.stalled.add(`n${2 + rng.below(2)}`)
        await swarm.clock.advance(rng.below(4_000))
        // The leader stalls too.
        if (rng.below(4) === 0) swarm.clock.jump(rng.below(10_000))
        await swarm.clock.advance(rng.below(4_000))
        swarm.stalled.clear()
        if (rng.below(5) === 0) await swarm.elect()
        await swarm.clock.advance(rng.below(15_000))
      }
      assert.deepEqual([...swarm.found], [], `seed ${seed}`)
    }
  })
})
