import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { once, setMaxListeners } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { Readable, type Duplex } from 'node:stream'
import { buffer, text } from 'node:stream/consumers'
import { finished } from 'node:stream/promises'
import { notFound } from '#base/errors.js'
import { idSource } from '#base/id.js'
import { nullLogger } from '#base/log.js'
import { Scope } from '#base/scope.js'
import { systemClock } from '#sys/system-clock.js'
import { systemRng } from '#sys/system-rng.js'
import { GrpcServer } from '#wire/grpc/grpc-server.js'
import { PeerNode } from '#wire/peer/peer-node.js'
import type { Member } from '#wire/peer/peer-protocol.js'
import type { PeerManager } from '#wire/peer/peer-relay.js'
import { streamsOfPeerMax } from '#wire/peer/peer-server.js'
import { PeerStream } from '#wire/peer/peer-stream.js'
import type { PeerCall, PeerHandler } from '#wire/peer/peers.js'
import { eventually } from '../../support/eventually.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'
import { testCluster, type ChangingIdentity, TestCluster } from './test-cluster.js'
import { freePort } from '../../support/free-port.js'

interface TestNode {
  peers: PeerNode
  clock: ManualClock
  identity: ChangingIdentity
  member: Member
}

describe('a stream between nodes', () => {
  const never = new AbortController().signal
  setMaxListeners(0, never)
  const lost = { kind: 'unavailable', message: /^the connection to node \w+ was lost/ }
  let cluster: TestCluster
  let scope: Scope
  let nodes: Map<string, TestNode>
  let members: Map<string, Member>
  let managerIds: string[]
  let handler: PeerHandler
  let callbacks: number
  let m1: TestNode
  let w1: TestNode
  let w2: TestNode

  const manager: PeerManager = {
    findMember: (nodeId) => members.get(nodeId),
    askToCallBack: async (nodeId, request) => {
      callbacks++
      await nodes.get(nodeId)?.peers.server.callBack(request)
    },
  }
  async function listen(onConnection: (socket: Socket) => void): Promise<{ port: number; close(): void }> {
    const server = createServer({ allowHalfOpen: true }, (socket) => {
      scope.defer(() => socket.destroy())
      onConnection(socket.on('error', () => undefined))
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    scope.defer(() => server.close())
    return { port: (server.address() as AddressInfo).port, close: () => server.close() }
  }
  /** Nodes whose id begins with `m` are managers. */
  async function addNode(nodeId: string, { of = cluster, port = 0 } = {}): Promise<TestNode> {
    const isManager = nodeId.startsWith('m')
    const identity = await of.identity(nodeId, isManager ? 'manager' : 'worker')
    const member = { nodeId, name: nodeId, host: '127.0.0.1', port: port || (await freePort()), isDown: false }
    const clock = new ManualClock()
    const peers = new PeerNode({
      identity,
      clock,
      ids: idSource(systemRng),
      log: nullLogger,
      listenAddress: { host: member.host, port: member.port },
      manager: () => (isManager ? manager : undefined),
      listManagers: () => managerIds.map((id) => (nodes.get(id) as TestNode).member),
      findHandler: (service) =>
        service === 'other'
          ? undefined
          : Object.assign((call: PeerCall) => handler(call), { checksCaller: service === 'own' }),
    })
    if (isManager) {
      const options = { address: `127.0.0.1:${member.port}`, identity, clock: systemClock, log: nullLogger }
      const onPeer = peers.server.accept.bind(peers.server)
      scope.use(await GrpcServer.listen({ ...options, isRevoked: () => false, onPeer }))
    } else peers.workerPort.open()
    const node = { peers: scope.use(peers), clock, identity, member }
    nodes.set(nodeId, node)
    members.set(nodeId, member)
    return node
  }
  const open = (from = w1, nodeId = 'w2', signal = never, request: unknown = {}): Promise<Duplex> =>
    from.peers.client.open({ nodeId, service: 'test', request }, signal)
  const echo = async (from = w1, nodeId = 'w2'): Promise<void> =>
    assert.equal(await text((await open(from, nodeId)).end('hello')), 'hello')
  /** Both ends of a new stream from w1 to w2. */
  async function openPair(signal = never): Promise<[Duplex, Duplex, PeerCall]> {
    const served = new Promise<[Duplex, PeerCall]>((resolve) => (handler = (call) => resolve([call.accept(), call])))
    return [await open(w1, 'w2', signal), ...(await served)]
  }

  before(async () => {
    cluster = await testCluster()
  })
  beforeEach(async () => {
    scope = new Scope()
    nodes = new Map()
    members = new Map()
    managerIds = ['m1']
    callbacks = 0
    handler = ({ accept }) => void accept().pipe(accept())
    m1 = await addNode('m1')
    w1 = await addNode('w1')
    w2 = await addNode('w2')
  })
  afterEach(() => scope[Symbol.asyncDispose]())

  for (const isRelayed of [false, true]) {
    describe(isRelayed ? 'through a manager, with both ends behind NAT' : 'without a manager in between', () => {
      beforeEach(() => {
        if (isRelayed) for (const node of [w1, w2]) node.peers.workerPort.close()
      })

      it('carries bytes both ways, also a write that is longer than a frame', async () => {
        const sent = [randomBytes(17_000_000), randomBytes(1), Buffer.alloc(0)]
        const echoed = await Promise.all(sent.map(async (bytes) => buffer((await open()).end(bytes))))
        assert.ok(echoed.every((bytes, at) => bytes.equals(sent[at] as Buffer)))
        assert.equal(callbacks, isRelayed ? 3 : 0)
      })

      it('tells the service the caller and its request, and the caller a refusal', async () => {
        handler = ({ nodeId, request }) => Promise.reject(notFound(`${nodeId} asks for ${JSON.stringify(request)}`))
        await assert.rejects(open(w1, 'w2', never, { a: 1 }), { kind: 'notFound', message: 'w1 asks for {"a":1}' })
        await assert.rejects(open(m1), { message: 'm1 asks for {}' })
        await assert.rejects(open(w1, 'w2', never, 'x'.repeat(70_000)), { kind: 'invalid' })
        const unknown = w1.peers.client.open({ nodeId: 'w2', service: 'other', request: {} }, never)
        await assert.rejects(unknown, { kind: 'unsupported' })
      })

      it('takes input after the output has ended', async () => {
        const [near, far] = await openPair()
        far.end()
        await once(near.resume(), 'end')
        near.end('late')
        assert.equal(await text(far), 'late')
      })

      it('keeps complete output for a slow reader after the service has closed the stream', async () => {
        const [near, far] = await openPair()
        await once(far.end(Buffer.alloc(300_000)), 'finish')
        far.destroy()
        assert.equal((await buffer(near)).length, 300_000)
      })

      it('holds up the writer of an unread stream, and no other stream', async () => {
        const [near, far] = await openPair()
        const chunk = Buffer.alloc(1_000_000)
        let chunks = 0
        const source = function* (): Generator<Buffer> {
          for (; chunks < 1_000; chunks++) yield chunk
        }
        Readable.from(source(), { objectMode: false }).pipe(far)
        handler = ({ accept }) => void accept().pipe(accept())
        assert.equal((await buffer((await open()).end(Buffer.alloc(50_000_000)))).length, 50_000_000)
        assert.ok(chunks < 40, `${chunks} MB were taken`)
        near.destroy()
      })

      it('fails when the service fails, its node stops, or the caller gives up', async () => {
        handler = async ({ accept }) => {
          await once(accept(), 'data')
          throw new Error('broken disk')
        }
        await assert.rejects(text((await open()).end('x')), lost)

        const wanted = new AbortController()
        const [, abandoned] = await openPair(wanted.signal)
        wanted.abort()
        await assert.rejects(text(abandoned), lost)

        const [near, far] = await openPair()
        far.write('a part')
        await once(near, 'readable')
        w2.peers[Symbol.dispose]()
        await assert.rejects(text(near), lost)
      })

      it('tells the service when a caller leaves that has ended its direction', async () => {
        const [near, far, call] = await openPair()
        await once(near.end(), 'finish')
        near.destroy()
        await eventually('the signal is aborted', () => call.signal.aborted)
        await assert.rejects(finished(far.end('unwanted')), lost)
      })

      it('is refused to a node that was removed', async () => {
        await echo()
        members.delete('w1')
        await w2.clock.advance(2_000)
        await assert.rejects(open(), { kind: 'unauthorized', message: 'node w1 is not a member of the swarm' })
      })

      it('is refused beyond the limit of one caller, until one of its streams closes', async () => {
        const streams = await Promise.all(Array.from({ length: streamsOfPeerMax }, () => open()))
        await assert.rejects(open(), { kind: 'exhausted' })
        await echo(m1)
        streams[0]?.destroy()
        await eventually('a stream opens', () => open().then(Boolean, () => false))
      })
    })
  }

  it('reaches a manager', async () => {
    await echo(w1, 'm1')
    assert.equal(callbacks, 0)
  })

  it('waits once for a port that drops packets, and uses the port again when it answers', async () => {
    const { port } = w2.member
    let attempts = 0
    let isDropping = true
    const filter = await listen((socket) => {
      attempts++
      if (!isDropping) socket.pipe(connect(port, '127.0.0.1').on('error', () => undefined)).pipe(socket)
    })
    w2.member.port = filter.port
    const first = echo()
    await eventually('the port is tried', () => attempts === 1)
    await w1.clock.advance(1_000)
    await first
    await echo()
    assert.deepEqual({ attempts, callbacks }, { attempts: 1, callbacks: 2 })
    isDropping = false
    await w1.clock.advance(60_000)
    await eventually('a stream needs no manager', async () => {
      const before = callbacks
      await echo()
      return callbacks === before
    })
  })

  it('reaches a worker whose port is taken, and directly once the port is free', async () => {
    const other = await listen((socket) => socket.destroy())
    const w3 = await addNode('w3', { port: other.port })
    await echo(w1, 'w3')
    other.close()
    await w3.clock.advance(30_000)
    await echo(w1, 'w3')
    assert.equal(callbacks, 1)
  })

  it('continues while its worker gives the port to a manager', async () => {
    const stream = await open()
    w2.peers.workerPort.close()
    await addNode('m2', { port: w2.member.port })
    assert.equal(await text(stream.end('still')), 'still')
  })

  it('does not go to another node that has the address', async () => {
    w2.member.port = (await addNode('w3')).member.port
    await echo()
    assert.equal(callbacks, 1)
  })

  it('uses the next manager if one cannot be reached', async () => {
    ;(await addNode('m2')).member.port = await freePort()
    managerIds = ['m2', 'm1']
    w2.peers.workerPort.close()
    await echo()
  })

  it('reports why a node does not connect to the manager', async () => {
    w2.peers.workerPort.close()
    w2.peers.server.callBack = () => Promise.reject(new Error('no route'))
    await assert.rejects(open(), { message: 'node w2 does not connect to the manager: no route' })
    assert.equal(callbacks, 1)
  })

  it('is refused while no manager can say who is a member', async () => {
    m1.member.port = await freePort()
    await assert.rejects(open(m1), { kind: 'unavailable', message: /^no manager answers/ })
  })

  it('asks a manager again that was too busy for the first limit, and waits longer', async () => {
    const { port } = m1.member
    const waiting: Socket[] = []
    m1.member.port = (await listen((socket) => void waiting.push(socket))).port
    const found = w1.peers.client.findMember('w2')
    await eventually('the manager is asked', () => waiting.length === 1)
    await w1.clock.advance(2_500)
    const second = await Promise.race([found.then(() => undefined), eventually('it is asked again', () => waiting[1])])
    await w1.clock.advance(5_000)
    second?.pipe(connect(port, '127.0.0.1').on('error', () => undefined)).pipe(second)
    assert.equal((await found)?.name, 'w2')
  })

  it('names a node that is down, unknown or silent', async () => {
    members.set('down', { ...w2.member, name: 'down', isDown: true })
    members.set('away', { ...w2.member, nodeId: 'away', name: 'away' })
    await assert.rejects(open(w1, 'down'), { message: 'node down is down' })
    await assert.rejects(open(w1, 'other'), { message: 'node other is not a member of the swarm' })
    const failed = assert.rejects(open(w1, 'away'), { message: 'node away did not answer in 10000 ms' })
    await eventually('the node is asked', () => callbacks === 1)
    await m1.clock.advance(10_000)
    await failed
  })

  it('reaches a node that is down and has no manager, but only a service that checks its caller', async () => {
    members.set('w2', { ...w2.member, isDown: true })
    managerIds = []
    const openCutOff = (service: string): Promise<Duplex> =>
      m1.peers.client.open({ nodeId: 'w2', service, request: {}, isCutOff: true }, never)
    assert.equal(await text((await openCutOff('own')).end('hello')), 'hello')
    await assert.rejects(openCutOff('test'), { message: 'this node knows no manager yet' })
  })

  it('is refused to a node of another swarm, even with the same root', async () => {
    const { certPem, keyPem } = await new TestCluster(cluster.root, 'other').issue('m1', 'manager')
    m1.identity.change({ ...m1.identity.current(), certPem, keyPem })
    handler = () => assert.fail('the service was called')
    await assert.rejects(open(m1), lost)
  })

  it('uses renewed certificates, and continues across the renewal', async () => {
    const stream = await open()
    const next = await testCluster()
    for (const [id, node] of nodes) node.identity.change(await next.issue(id, node === m1 ? 'manager' : 'worker'))
    await w1.clock.advance(2_000)
    await echo()
    assert.equal(callbacks, 0)
    assert.equal(await text(stream.end('still')), 'still')
  })

  it('is relayed only by a manager that the leader has named', async () => {
    await assert.rejects(w2.peers.server.callBack({ managerId: 'w1', ticket: 'a' }), { kind: 'forbidden' })
  })

  describe('on its socket', () => {
    let clock: ManualClock
    let stream: PeerStream
    let near: Socket
    let far: Socket
    const message = Buffer.from('\x01\0\0\x02{}')

    beforeEach(async () => {
      clock = new ManualClock()
      const accepted = new Promise<Socket>((resolve) => {
        void listen(resolve).then(({ port }) => (near = connect(port, '127.0.0.1')))
      })
      far = await accepted
      stream = new PeerStream(near, 'node far', clock)
    })

    it('sends pings, lives on pings, and fails after silence', async () => {
      for (let period = 0; period < 10; period++) {
        const [ping] = await Promise.all([once(far, 'data'), clock.advance(2_000)])
        assert.deepEqual(ping, [Buffer.from([4, 0, 0, 0])])
        far.write(Buffer.from([4, 0, 0, 0]))
        await once(near, 'data')
      }
      await clock.advance(12_000)
      await assert.rejects(text(stream), { message: /it shows no sign of life/ })
    })

    it('does not take its own slow reader for silence', async () => {
      far.write(Buffer.concat([message, Buffer.from([2, 16, 0, 0]), Buffer.alloc(2 ** 20), Buffer.from([3, 0, 0, 0])]))
      await eventually('the socket is paused', () => near.isPaused())
      await clock.advance(60_000)
      assert.equal((await buffer(stream)).length, 2 ** 20)
    })

    it('reads frames that arrive byte by byte', async () => {
      for (const byte of Buffer.concat([message, Buffer.from('\x02\0\0\x02hi\x03\0\0\0')])) {
        far.write(Buffer.from([byte]))
        await once(near, 'data')
      }
      assert.deepEqual([await stream.receiveMessage(), await text(stream)], [{}, 'hi'])
    })

    for (const [what, bytes] of Object.entries({
      'a closed socket without the end': Buffer.concat([message, Buffer.from('\x02\0\0\x02hi')]),
      'data before the message': Buffer.from('\x02\0\0\x01x\x03\0\0\0'),
      'a message that is not JSON': Buffer.from('\x01\0\0\x01{\x03\0\0\0'),
      'an unknown frame': Buffer.concat([message, Buffer.from('\x09\0\0\0\x03\0\0\0')]),
    }))
      it(`fails on ${what}`, async () => {
        far.end(bytes)
        await assert.rejects(text(stream), lost)
      })
  })
})
