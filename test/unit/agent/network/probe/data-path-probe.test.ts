import { strict as assert } from 'node:assert'
import { createSocket } from 'node:dgram'
import type { Socket } from 'node:dgram'
import { DataPathProbe, type ProbeResult } from '#agent/network/probe/data-path-probe.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import type { NodeId } from '#model/ids.js'
import type { NetworkPeer } from '#model/networks/network-table.js'
import { eventually } from '#test/support/eventually.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'

/** The nodes have loopback addresses. Each has its own clock, which the test advances. */
describe('the probe of the data path', () => {
  const peers: NetworkPeer[] = []
  const open: { probe: DataPathProbe; clock: ManualClock; results: ProbeResult[]; lost: string[] }[] = []
  const strangers: Socket[] = []
  afterEach(() => {
    for (const { probe, clock } of open.splice(0)) {
      probe[Symbol.dispose]()
      assert.equal(clock.pendingTimers, 0)
    }
    for (const socket of strangers.splice(0)) socket.close()
    peers.length = 0
  })

  let isBusy = true
  beforeEach(() => (isBusy = true))

  const start = async (name: string, address: string, announced = address) => {
    const clock = new ManualClock()
    const results: ProbeResult[] = []
    const lost: string[] = []
    const probe = await DataPathProbe.open({
      nodeId: name,
      address,
      onHost: (act) => act(),
      peers: () => peers,
      isBusy: () => isBusy,
      clock,
      rng: seededRng(name.length),
      log: nullLogger,
      onResult: (result) => results.push(result),
      onLost: (ids) => lost.push([...ids].join()),
    })
    peers.push({ nodeId: name as NodeId, hostname: name, address: announced, probePort: probe.port })
    open.push({ probe, clock, results, lost })
    return { probe, clock, results, lost }
  }
  /** Takes the address of a node that ended, so that probes are neither answered nor refused. */
  const occupy = async (place: NetworkPeer | undefined): Promise<Socket> => {
    const socket = createSocket('udp4')
    await new Promise<void>((resolve) => socket.bind(place?.probePort, place?.address, resolve))
    strangers.push(socket)
    return socket
  }
  /** Advances the clock by half a second at a time until `done`. Returns how long that took. */
  const timeUntil = async ({ clock }: { clock: ManualClock }, done: () => boolean, maxMs: number): Promise<number> => {
    const fromMs = clock.monotonicMs()
    while (!done()) {
      assert(clock.monotonicMs() - fromMs < maxMs, `not within ${maxMs} ms`)
      await clock.advance(500)
    }
    return clock.monotonicMs() - fromMs
  }
  /** Advances the clock, and lets datagrams arrive, until the probe has this result. */
  const resultBecomes = (node: { probe: DataPathProbe; clock: ManualClock }, wanted: ProbeResult): Promise<unknown> =>
    eventually(
      `the result is ${JSON.stringify(wanted)}`,
      async () => {
        await node.clock.advance(1_000)
        assert.deepEqual(node.probe.result, wanted)
        return true
      },
      { everyMs: 2 },
    )

  it('finds nodes that do not answer at their advertised address, and notices when they do', async () => {
    const one = await start('one', '127.0.11.1')
    await start('two', '127.0.11.2')
    // No node answers at the address that this one advertises.
    await start('astray', '127.0.11.3', '127.0.11.4')
    await resultBecomes(one, { silent: ['astray'], answering: 1 })
    await eventually('the silent node is reported', async () => {
      await one.clock.advance(1_000)
      return one.results.at(-1)?.silent.join() === 'astray'
    })
    const astray = peers.find(({ hostname }) => hostname === 'astray')
    if (astray) astray.address = '127.0.11.3'
    await resultBecomes(one, { silent: [], answering: 2 })
    await eventually('its answer is reported', async () => {
      await one.clock.advance(1_000)
      return one.results.at(-1)?.answering === 2
    })
  })

  it('probes new nodes soon, and known ones rarely while no service depends on them', async () => {
    isBusy = false
    const one = await start('one', '127.0.11.1')
    await one.clock.advance(1_000)
    const asked: Buffer[] = []
    const place: NetworkPeer = { nodeId: 'two' as NodeId, hostname: 'two', address: '127.0.11.2' }
    const two = await occupy(place)
    two.on('message', (question, from) => {
      asked.push(question)
      const answer = Buffer.from(question)
      answer[8] = 2
      two.send(answer, from.port, from.address)
    })
    peers.push({ ...place, probePort: two.address().port })
    await one.clock.advance(2_000)
    await eventually('it has answered', () => one.probe.result.answering === 1)
    await one.clock.advance(8_000)
    await one.clock.advance(500)
    assert.equal(asked.length, 1)
    await one.clock.advance(1_500)
    await eventually('it is probed again', () => asked.length === 2)
    isBusy = true
    await one.clock.advance(2_000)
    await eventually('it is probed at once', () => asked.length === 3)
  })

  it('does not accept the answer of another node at the same address', async () => {
    const one = await start('one', '127.0.11.1')
    await start('two', '127.0.11.2')
    // The address belongs to `two`.
    peers.push({
      nodeId: 'three' as NodeId,
      hostname: 'three',
      address: '127.0.11.2',
      probePort: peers.at(-1)?.probePort ?? 0,
    })
    await resultBecomes(one, { silent: ['three'], answering: 1 })
  })

  it('reports at once that a node is lost, and that it is back', async () => {
    const one = await start('one', '127.0.11.1')
    const two = await start('two', '127.0.11.2')
    await resultBecomes(one, { silent: [], answering: 1 })
    two.probe[Symbol.dispose]()
    const silence = await occupy(peers[1])
    await timeUntil(one, () => one.lost.length > 0, 5_000)
    assert.deepEqual([...one.probe.lost], ['two'])
    assert.deepEqual(one.probe.result.silent, [], 'users are warned only if it lasts')
    assert.equal(one.results.at(-1)?.answering, 0)
    await timeUntil(one, () => one.probe.result.silent.join() === 'two', 15_000)
    strangers.splice(strangers.indexOf(silence), 1)
    silence.close()
    peers.splice(1)
    await start('two', '127.0.11.2')
    await timeUntil(one, () => one.lost.at(-1) === '', 2_500)
  })

  it('reports no node as lost whose host refuses probes, or that never answered', async () => {
    const one = await start('one', '127.0.11.1')
    const two = await start('two', '127.0.11.2')
    const three = await start('three', '127.0.11.3')
    three.probe[Symbol.dispose]()
    await occupy(peers[2])
    await resultBecomes(one, { silent: ['three'], answering: 1 })
    two.probe[Symbol.dispose]()
    for (let i = 0; i < 40; i++) await one.clock.advance(500)
    assert.deepEqual(one.probe.result, { silent: ['three'], answering: 1 })
    assert.deepEqual(one.lost, [])
  })

  it('does not count missing answers while its own host is overloaded', async () => {
    const one = await start('one', '127.0.11.1')
    const two = await start('two', '127.0.11.2')
    await resultBecomes(one, { silent: [], answering: 1 })
    two.probe[Symbol.dispose]()
    await occupy(peers[1])
    for (let i = 0; i < 20; i++) {
      one.clock.jump(2_500)
      await one.clock.advance(0)
    }
    assert.deepEqual(one.lost, [])
    await timeUntil(one, () => one.lost.length > 0, 5_000)
  })

  it('probes a limited number of nodes in a period, and forgets removed ones', async () => {
    const one = await start('one', '127.0.11.1')
    for (let i = 0; i < 100; i++)
      peers.push({ nodeId: `n${i}` as NodeId, hostname: '', address: '127.0.11.9', probePort: 9 })
    await one.clock.advance(1_000)
    for (let i = 0; i < 24; i++) await one.clock.advance(500)
    const first = one.probe.result.silent.length
    assert(first > 0 && first <= 40, String(first))
    await resultBecomes(one, {
      silent: peers
        .slice(1)
        .map(({ nodeId }) => nodeId as string)
        .sort(),
      answering: 0,
    })
    peers.splice(1)
    await resultBecomes(one, { silent: [], answering: 0 })
  })

  it('answers only valid probes for its own node, with as many bytes', async () => {
    const one = await start('one', '127.0.11.1')
    const socket = createSocket('udp4')
    const answers: Buffer[] = []
    socket.on('message', (bytes) => answers.push(bytes))
    await new Promise<void>((resolve) => socket.bind(0, '127.0.11.5', resolve))
    try {
      const asked = Buffer.alloc(57)
      asked.write('skep-dp1', 0)
      asked[8] = 1
      asked.write('one', 17)
      for (const bytes of [Buffer.alloc(0), Buffer.from('hello'), Buffer.concat([asked, asked]), asked.subarray(0, 40)])
        socket.send(bytes, one.probe.port, '127.0.11.1')
      const stranger = Buffer.from(asked)
      stranger.write('two', 17)
      socket.send(stranger, one.probe.port, '127.0.11.1')
      socket.send(asked, one.probe.port, '127.0.11.1')
      await eventually('it answers', () => answers.length > 0)
      assert.equal(answers.length, 1)
      assert.equal(answers[0]?.length, asked.length)
      assert.equal(answers[0]?.[8], 2)
    } finally {
      socket.close()
    }
  })
})
