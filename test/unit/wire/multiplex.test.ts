import { strict as assert } from 'node:assert'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { credentials, Server, ServerCredentials, type ServerWritableStream } from '@grpc/grpc-js'
import { onAbort } from '#base/abort.js'
import { notFound } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { Scope } from '#base/scope.js'
import { systemClock } from '#sys/system-clock.js'
import { codec } from '#wire/encoding/codec.js'
import { asBuffer } from '#wire/encoding/encoded-message.js'
import { NotAppliedError } from '#wire/grpc/error-status.js'
import { skep } from '#wire/gen/skep.js'
import { agentLimits, ConnectionPool, GrpcConnection } from '#wire/grpc/grpc-client.js'
import { GrpcServer } from '#wire/grpc/grpc-server.js'
import { LeaderRouter, type Leader } from '#wire/forwarding/leader-proxy.js'
import { carryPath, streamRequestsCodec, type StreamRequests } from '#wire/multiplex/multiplex-messages.js'
import { serverStream, service, type CallContext, type Handlers } from '#wire/service-table.js'
import { clientOf, once, only, servedMethods, type ServedMethod } from '#wire/transport.js'
import { eventually } from '../../support/eventually.js'
import { freePort } from '../../support/free-port.js'
import { testCluster, type TestCluster } from './test-cluster.js'

const text = codec<{ ref: string }>(skep.v1.RefRequest)
const table = service('Test', {
  follow: serverStream(text, text, ['worker', 'manager'], { frequent: true }),
  rare: serverStream(text, text, ['worker', 'manager']),
})

async function all(stream: AsyncIterable<{ ref: string }>, refs: string[] = []): Promise<string[]> {
  for await (const { ref } of stream) refs.push(ref)
  return refs
}

/** Resolves with the first message, and the promise of the others. */
async function begun(stream: AsyncIterable<{ ref: string }>): Promise<{ rest: () => Promise<string[]> }> {
  const iterator = stream[Symbol.asyncIterator]()
  await iterator.next()
  return { rest: () => all({ [Symbol.asyncIterator]: () => iterator }) }
}

describe('multiplexed streams', () => {
  let scope: Scope
  let cluster: TestCluster
  let revoked: Set<string>
  let calls: CallContext[]
  let held: (() => void)[]
  let flooded: number

  /** Sends each word of the request. Some words make it do something else. */
  const follow: Handlers<typeof table.methods>['follow'] = async function* ({ ref }, call) {
    calls.push(call)
    for (const word of ref.split(' ')) {
      if (word === 'fail') throw notFound('ünusual')
      if (word === 'hold')
        await new Promise<void>((resolve) => {
          held.push(resolve)
          onAbort(call.signal, resolve)
        })
      else if (word === 'flood') for (; flooded < 2_000; flooded++) yield { ref: 'x'.repeat(10_000) }
      else yield { ref: word }
    }
  }
  const handlers = { follow, rare: follow }

  beforeEach(async () => {
    scope = new Scope()
    cluster = await testCluster()
    ;[revoked, calls, held, flooded] = [new Set(), [], [], 0]
  })
  afterEach(() => scope[Symbol.asyncDispose]())

  async function listen(methods: ServedMethod[] = servedMethods(table, handlers), port = 0) {
    const identity = await cluster.identity('server', 'manager')
    const isRevoked = (id: string): boolean => revoked.has(id)
    const options = { address: `127.0.0.1:${port}`, identity, isRevoked, clock: systemClock, log: nullLogger }
    const server = scope.use(await GrpcServer.listen(options, methods))
    return { server, address: `127.0.0.1:${server.port}` }
  }

  async function client(address: string, nodeId = 'w1', role: 'worker' | 'manager' = 'worker', limits = agentLimits) {
    const pool = scope.use(new ConnectionPool(await cluster.identity(nodeId, role), systemClock, limits))
    return { pool, ...clientOf(table, pool.to(address)) }
  }

  it('each get their own messages in order, and their own end', async () => {
    const { follow } = await client((await listen()).address, 'm1', 'manager')
    // More streams and bytes than one message of the carrier holds.
    const words = Array.from({ length: 2_500 }, (_, at) => [String(at), '', 'x'.repeat(at % 100 === 0 ? 900_000 : 9)])
    const before: string[] = []
    const failed = assert.rejects(all(follow({ ref: 'a b fail' }), before), { kind: 'notFound', message: 'ünusual' })
    assert.deepEqual(await Promise.all(words.map((some) => all(follow({ ref: some.join(' ') })))), words)
    await failed
    assert.deepEqual(before, ['a', 'b'])
  })

  it('stop the sender of one that is not read, and no other', async () => {
    const { follow } = await client((await listen()).address)
    const slow = await begun(follow({ ref: 'flood' }))
    for (let round = 0; round < 5; round++) assert.deepEqual(await all(follow({ ref: 'a' })), ['a'])
    assert.equal(flooded, 6, 'the seventh message fills the window')
    assert.equal((await slow.rest()).length, 1_999)
  })

  it('end at the manager when the reader cancels, stops early or goes away', async () => {
    const { follow, pool } = await client((await listen()).address)
    const cancel = new AbortController()
    const cancelled = await begun(follow({ ref: 'a b hold' }, { signal: cancel.signal }))
    await begun(follow({ ref: 'a hold' }))
    cancel.abort()
    await assert.rejects(cancelled.rest(), { kind: 'cancelled' })
    for await (const _ of follow({ ref: 'flood' })) break
    await eventually('two have ended', () => calls.map(({ signal }) => signal.aborted).join() === 'true,false,true')
    pool[Symbol.dispose]()
    await scope[Symbol.asyncDispose]()
    assert.ok(calls[1]?.signal.aborted)
  })

  it('are checked one by one: for a node that was removed since, for forwarding, and for the method', async () => {
    const { address } = await listen()
    const { follow, pool } = await client(address)
    await all(follow({ ref: 'a' }))
    const caller = { nodeId: 'w2', role: 'worker', clusterId: cluster.clusterId } as const
    const forwarding = clientOf(table, pool.to(address), { caller, remoteAddress: '10.0.0.2' })
    await assert.rejects(all(forwarding.follow({ ref: 'a' })), /only managers may forward/)
    const rare = pool.to(address).call('/skep.v1.Test/Rare', once(new Uint8Array(0)), { multiplexed: true })
    await assert.rejects(only(rare), /cannot be multiplexed/)
    revoked.add('w1')
    await assert.rejects(all(follow({ ref: 'a' })), /node w1 was removed/)
    assert.equal(calls.length, 1)
  })

  it('are refused past the limits, and with an id twice', async () => {
    const { address } = await listen()
    const { follow, pool } = await client(address)
    const open = await Promise.all(Array.from({ length: 64 }, () => begun(follow({ ref: 'a hold' }))))
    await assert.rejects(all(follow({ ref: 'a' })), { kind: 'exhausted', message: /has 64 open streams/ })
    for (const release of held) release()
    await Promise.all(open.map(({ rest }) => rest()))
    assert.deepEqual(await all(follow({ ref: 'a' })), ['a'])
    const send = (requests: Partial<StreamRequests>) => {
      const bytes = streamRequestsCodec.encode({ opened: [], read: [], cancelled: [], ...requests })
      return only(pool.to(address).call(carryPath, once(bytes), {}))
    }
    await assert.rejects(send({ cancelled: Array<number>(1_001).fill(1) }), /has 1001 requests/)
    const call = { id: 1, path: '/skep.v1.Test/Follow', request: text.encode({ ref: 'hold' }) }
    await assert.rejects(send({ opened: [call, call] }), /stream 1 is open already/)
  })

  it('fail while no server listens and when it closes, and work again when it is back', async () => {
    const port = await freePort()
    const { follow } = await client(`127.0.0.1:${port}`)
    await assert.rejects(all(follow({ ref: 'a' })), NotAppliedError)
    const { server } = await listen(undefined, port)
    const open = await eventually('an answer', () => begun(follow({ ref: 'a hold' })).catch(() => undefined))
    const refused = assert.rejects(open.rest(), { kind: 'unavailable', message: /shutting down/ })
    await server[Symbol.asyncDispose]()
    await refused
  })

  it('go on over the old connection after a new certificate', async () => {
    const { address } = await listen()
    const { follow, pool } = await client(address)
    const open = await begun(follow({ ref: 'a hold b' }))
    pool.forget(address)
    assert.deepEqual(await all(follow({ ref: 'c' })), ['c'])
    held.pop()?.()
    assert.deepEqual(await open.rest(), ['b'])
  })

  it('fail when a check finds that their connection leads nowhere, and stay if it is good', async () => {
    const { server } = await listen()
    const sockets: Socket[] = []
    const relay = createServer((near) => {
      const far = connect(server.port, '127.0.0.1')
      for (const socket of [near, far]) sockets.push(socket.on('error', () => undefined))
      near.pipe(far).pipe(near)
    })
    scope.defer(() => new Promise((resolve) => relay.close(resolve)))
    scope.defer(() => sockets.forEach((socket) => socket.destroy()))
    await new Promise<void>((resolve) => relay.listen(0, '127.0.0.1', resolve))
    const address = `127.0.0.1:${(relay.address() as AddressInfo).port}`
    const patient = await client(address)
    const kept = await begun(patient.follow({ ref: 'a hold b' }))
    patient.pool.check(address)
    await all(patient.rare({ ref: 'a' }))
    held.pop()?.()
    assert.deepEqual(await kept.rest(), ['b'])

    const { follow, pool } = await client(address, 'w2', 'worker', { ...agentLimits, answerMs: 20 })
    const lost = await begun(follow({ ref: 'a hold' }))
    for (const socket of sockets) socket.unpipe()
    pool.check(address)
    await assert.rejects(lost.rest(), { kind: 'unavailable' })
    assert.deepEqual(await eventually('a new connection', () => all(follow({ ref: 'a' })).catch(() => false)), ['a'])
  })

  it('are opened one by one at a manager of a release that does not multiplex', async () => {
    const old = new Server()
    scope.defer(() => old.forceShutdown())
    const echoed = (call: ServerWritableStream<Buffer, Buffer>): void => void call.write(call.request, () => call.end())
    old.register('/skep.v1.Test/Follow', echoed, asBuffer, asBuffer, 'serverStream')
    const port = await new Promise<number>((resolve) =>
      old.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (_, bound) => resolve(bound)),
    )
    const connection = scope.use(new GrpcConnection(`127.0.0.1:${port}`, credentials.createInsecure(), systemClock))
    const { follow } = clientOf(table, connection)
    assert.deepEqual(await Promise.all([all(follow({ ref: 'a' })), all(follow({ ref: 'b' }))]), [['a'], ['b']])
    assert.deepEqual(await all(follow({ ref: 'c' })), ['c'])
  })

  it('reach the leader through another manager in the name of their node, and end with it', async () => {
    const routerOf = async (nodeId: string, leader: Leader): Promise<ServedMethod[]> => {
      const { pool } = await client('', nodeId, 'manager')
      const leadership = { current: () => leader, term: () => 1, onChange: () => () => undefined }
      const router = new LeaderRouter({ leadership, connections: pool, clock: systemClock, rng: seededRng(1) })
      return router.serveOrForward(table, handlers)
    }
    const leader = await listen(await routerOf('m1', { self: true }))
    const follower = await listen(await routerOf('m2', { self: false, nodeId: 'm1', address: leader.address }))
    const [one, two] = [await client(follower.address, 'w1'), await client(follower.address, 'w2')]
    const cancel = new AbortController()
    await begun(one.follow({ ref: 'a hold' }, { signal: cancel.signal }))
    const open = await begun(two.follow({ ref: 'a hold' }))
    assert.deepEqual(
      calls.map(({ caller, forwardedBy }) => `${String(caller?.nodeId)} by ${String(forwardedBy)}`),
      ['w1 by m2', 'w2 by m2'],
    )
    cancel.abort()
    await eventually('the leader hears of it', () => calls[0]?.signal.aborted)
    const refused = assert.rejects(open.rest(), { kind: 'unavailable' })
    await leader.server[Symbol.asyncDispose]()
    await refused
  })
})
