import { strict as assert } from 'node:assert'
import { credentials, Server, ServerCredentials, type sendUnaryData, type ServerUnaryCall } from '@grpc/grpc-js'
import { ErrorKind, StatusError } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { seededRng } from '#base/rng.js'
import { Scope } from '#base/scope.js'
import { systemClock } from '#sys/system-clock.js'
import { callBatchCodec, exchangePath } from '#wire/batch/batch-messages.js'
import { codec } from '#wire/encoding/codec.js'
import { asBuffer } from '#wire/encoding/encoded-message.js'
import { NotAppliedError } from '#wire/grpc/error-status.js'
import { skep } from '#wire/gen/skep.js'
import { ConnectionPool, GrpcConnection } from '#wire/grpc/grpc-client.js'
import { GrpcServer } from '#wire/grpc/grpc-server.js'
import { LeaderRouter, type Leader } from '#wire/forwarding/leader-proxy.js'
import { service, unary, type CallContext, type Handlers } from '#wire/service-table.js'
import { clientOf, once, only, servedMethods, type ServedMethod } from '#wire/transport.js'
import { eventually } from '../../support/eventually.js'
import { freePort } from '../../support/free-port.js'
import { testCluster, type TestCluster } from './test-cluster.js'

const text = codec<{ ref: string }>(skep.v1.RefRequest)
const table = service('Test', {
  echo: unary(text, text, ['worker', 'manager'], { frequent: true }),
  rare: unary(text, text, ['worker', 'manager']),
})

describe('calls in batches', () => {
  let scope: Scope
  let cluster: TestCluster
  let revoked: Set<string>
  let calls: CallContext[]
  let held: (() => void)[]

  const handlers: Handlers<typeof table.methods> = {
    echo: async ({ ref }, call) => {
      calls.push(call)
      if (ref === 'hold') await new Promise<void>((resolve) => held.push(resolve))
      if (ref === 'not-applied') throw new NotAppliedError('this manager does not lead')
      if (ref in ErrorKind) throw new StatusError(ref as ErrorKind, `ünusual ${ref}`)
      return { ref }
    },
    rare: async (request) => request,
  }

  beforeEach(async () => {
    scope = new Scope()
    cluster = await testCluster()
    ;[revoked, calls, held] = [new Set(), [], []]
  })
  afterEach(() => scope[Symbol.asyncDispose]())

  async function listen(methods: ServedMethod[] = servedMethods(table, handlers), port = 0) {
    const identity = await cluster.identity('server', 'manager')
    const isRevoked = (id: string): boolean => revoked.has(id)
    const options = { address: `127.0.0.1:${port}`, identity, isRevoked, clock: systemClock, log: nullLogger }
    const server = scope.use(await GrpcServer.listen(options, methods))
    return { server, address: `127.0.0.1:${server.port}` }
  }

  async function client(address: string, nodeId = 'w1', role: 'worker' | 'manager' = 'worker') {
    const identity = await cluster.identity(nodeId, role)
    const pool = scope.use(new ConnectionPool(identity, systemClock))
    return { identity, pool, ...clientOf(table, pool.to(address)) }
  }

  it('share one stream, and each gets its own answer, also before earlier ones', async () => {
    const { echo } = await client((await listen()).address)
    const slow = echo({ ref: 'hold' })
    // More bytes than one batch or message holds.
    const refs = Array.from({ length: 3_000 }, (_, at) => (at === 7 ? '' : `${at} ${'x'.repeat(6_000)}`))
    const answers = await Promise.all(refs.map((ref) => echo({ ref })))
    assert.deepEqual(
      answers,
      refs.map((ref) => ({ ref })),
    )
    held.pop()?.()
    assert.deepEqual(await slow, { ref: 'hold' })
    assert.equal(new Set(calls.map(({ signal }) => signal)).size, 1)
    assert.deepEqual([calls[0]?.caller?.nodeId, calls[0]?.remoteAddress], ['w1', '127.0.0.1'])
  })

  it('are split into batches of a thousand, and a longer batch is refused', async () => {
    const { address } = await listen()
    const { echo, pool } = await client(address)
    await Promise.all(Array.from({ length: 2_500 }, () => echo({ ref: 'a' })))
    const call = { id: 1, path: '/skep.v1.Test/Echo', request: new Uint8Array(0) }
    const batch = callBatchCodec.encode({ calls: Array<typeof call>(1_001).fill(call) })
    await assert.rejects(only(pool.to(address).call(exchangePath, once(batch), {})), /a batch has 1001 calls/)
    assert.equal(calls.length, 2_500)
  })

  it('fail by themselves, with the kind and the message of their error', async () => {
    const { echo } = await client((await listen()).address)
    for (const kind of Object.keys(ErrorKind))
      await assert.rejects(echo({ ref: kind }), { kind, message: `ünusual ${kind}` })
    await assert.rejects(echo({ ref: 'not-applied' }), NotAppliedError)
    await assert.rejects(echo({ ref: 'hold' }, { timeoutMs: 10 }), { kind: 'deadline' })
    const cancel = new AbortController()
    const cancelled = echo({ ref: 'hold' }, { signal: cancel.signal })
    cancel.abort()
    await assert.rejects(cancelled, { kind: 'cancelled' })
    assert.deepEqual(await echo({ ref: 'a' }), { ref: 'a' })
  })

  it('are checked one by one: for a node that was removed since, for forwarding, and for the method', async () => {
    const { address } = await listen()
    const { echo, pool } = await client(address)
    await echo({ ref: 'a' })
    const onBehalfOf = {
      caller: { nodeId: 'w2', role: 'worker', clusterId: cluster.clusterId },
      remoteAddress: '10.0.0.2',
    } as const
    await assert.rejects(clientOf(table, pool.to(address), onBehalfOf).echo({ ref: 'a' }), /only managers may forward/)
    await assert.rejects(
      async () => pool.to(address).ask?.('/skep.v1.Test/Rare', new Uint8Array(0), {}),
      /cannot be called in a batch/,
    )
    revoked.add('w1')
    await assert.rejects(echo({ ref: 'a' }), /node w1 was removed/)
    revoked.add('w2')
    const manager = await client(address, 'm2', 'manager')
    await assert.rejects(
      clientOf(table, manager.pool.to(address), onBehalfOf).echo({ ref: 'a' }),
      /node w2 was removed/,
    )
    assert.equal(calls.length, 1)
  })

  it('fail while no server listens and when it closes, and work again when it is back', async () => {
    const port = await freePort()
    const { echo } = await client(`127.0.0.1:${port}`)
    await assert.rejects(echo({ ref: 'a' }), NotAppliedError)
    const { server } = await listen(undefined, port)
    await eventually('an answer', () => echo({ ref: 'a' }).catch(() => undefined))
    const refused = assert.rejects(echo({ ref: 'hold' }), { kind: 'unavailable', message: /shutting down/ })
    await eventually('the call has arrived', () => held.length > 0)
    await server[Symbol.asyncDispose]()
    await refused
  })

  it('finish on the old connection after a new certificate, which is then closed', async () => {
    const { address } = await listen()
    const { echo, pool } = await client(address)
    const slow = echo({ ref: 'hold' })
    await eventually('the call has arrived', () => held.length > 0)
    pool.forget(address)
    await echo({ ref: 'a' })
    held.pop()?.()
    assert.deepEqual(await slow, { ref: 'hold' })
    await eventually('the old stream has ended', () => calls[0]?.signal.aborted)
    assert.equal(calls[1]?.signal.aborted, false)
  })

  it('are made one by one to a manager of a release without batches', async () => {
    const old = new Server()
    scope.defer(() => old.forceShutdown())
    const echoed = (call: ServerUnaryCall<Buffer, Buffer>, answer: sendUnaryData<Buffer>): void =>
      answer(null, call.request)
    old.register('/skep.v1.Test/Echo', echoed, asBuffer, asBuffer, 'unary')
    const port = await new Promise<number>((resolve) =>
      old.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (_, bound) => resolve(bound)),
    )
    const { echo } = clientOf(
      table,
      scope.use(new GrpcConnection(`127.0.0.1:${port}`, credentials.createInsecure(), systemClock)),
    )
    assert.deepEqual(await Promise.all([echo({ ref: 'a' }), echo({ ref: 'b' })]), [{ ref: 'a' }, { ref: 'b' }])
    assert.deepEqual(await echo({ ref: 'c' }), { ref: 'c' })
  })

  it('reach the leader through another manager in the name of their node, also after an election', async () => {
    const routerOf = async (nodeId: string, current: () => Leader | undefined): Promise<ServedMethod[]> => {
      const { pool } = await client('', nodeId, 'manager')
      const leadership = { current, term: () => 1, onChange: () => () => undefined }
      return new LeaderRouter({ leadership, connections: pool, clock: systemClock, rng: seededRng(1) }).serveOrForward(
        table,
        handlers,
      )
    }
    const leader = await listen(await routerOf('m1', () => ({ self: true })))
    const deposed = await listen(await routerOf('m3', () => undefined))
    const leaders = [deposed.address, undefined]
    const follower = await listen(
      await routerOf('m2', () => {
        const address = leaders.length > 0 ? leaders.shift() : leader.address
        return address === undefined ? undefined : { self: false, nodeId: 'm', address }
      }),
    )
    const [one, two] = [await client(follower.address, 'w1'), await client(follower.address, 'w2')]
    for (const { echo } of [one, one, two]) assert.deepEqual(await echo({ ref: 'a' }), { ref: 'a' })
    assert.deepEqual(
      calls.map(({ caller, forwardedBy }) => `${String(caller?.nodeId)} by ${String(forwardedBy)}`),
      ['w1 by m2', 'w1 by m2', 'w2 by m2'],
    )
    assert.equal(calls[1]?.signal, calls[2]?.signal, 'the calls of both nodes share a stream')
  })
})
