import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { createConnection, createServer, type AddressInfo, type Socket } from 'node:net'
import { connect, TLSSocket } from 'node:tls'
import { Client, credentials } from '@grpc/grpc-js'
import { ErrorKind, StatusError } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { Scope } from '#base/scope.js'
import { systemClock } from '#sys/system-clock.js'
import { codec } from '#wire/encoding/codec.js'
import { NotAManagerError, NotAppliedError } from '#wire/grpc/error-status.js'
import { skep } from '#wire/gen/skep.js'
import {
  ConnectionPool,
  GrpcConnection,
  joiningConnection,
  unverifiedConnection,
  type ConnectLimits,
} from '#wire/grpc/grpc-client.js'
import { GrpcServer, hostOf } from '#wire/grpc/grpc-server.js'
import {
  bidi,
  clientStream,
  serverStream,
  service,
  unary,
  type CallContext,
  type Handlers,
} from '#wire/service-table.js'
import { clientOf, only, servedMethods } from '#wire/transport.js'
import { eventually } from '../../support/eventually.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'
import { testCluster, type ChangingIdentity, type TestCluster } from './test-cluster.js'

const text = codec<{ ref: string }>(skep.v1.RefRequest)
const table = service('Test', {
  echo: unary(text, text, ['worker', 'manager']),
  managersOnly: unary(text, text, ['manager']),
  open: unary(text, text, ['anyone']),
  count: serverStream(text, text, ['manager']),
  join: clientStream(text, text, ['manager']),
  upper: bidi(text, text, ['manager']),
})

async function* texts(...items: string[]): AsyncGenerator<{ ref: string }> {
  for (const ref of items) yield { ref }
}

describe('the gRPC server and client', () => {
  let scope: Scope
  let cluster: TestCluster
  let serverIdentity: ChangingIdentity
  let server: GrpcServer
  let address: string
  let revoked: Set<string>
  let calls: CallContext[]
  let produced: number

  const handlers: Handlers<typeof table.methods> = {
    echo: async ({ ref }, call) => {
      calls.push(call)
      if (ref === 'hang') await new Promise((resolve) => call.signal.addEventListener('abort', resolve, { once: true }))
      if (ref === 'defect') throw new TypeError('a defect')
      if (ref in ErrorKind) throw new StatusError(ref as ErrorKind, `ünusual ${ref}\nsentence`)
      if (ref === 'coded') throw new StatusError('invalid', 'any words', { errorCode: 'secret-kept' })
      if (ref === 'not-applied') throw new NotAppliedError('this manager does not lead')
      return { ref }
    },
    managersOnly: async (request) => request,
    open: async (request, call) => {
      calls.push(call)
      return request
    },
    count: async function* ({ ref }, call) {
      calls.push(call)
      for (let i = 0; i < Number(ref); i++) {
        produced++
        yield { ref: `${i} ${'x'.repeat(10_000)}` }
      }
    },
    join: async (requests) => {
      let joined = ''
      for await (const { ref } of requests) joined += ref
      return { ref: joined }
    },
    upper: async function* (requests) {
      for await (const { ref } of requests) {
        if (ref === 'fail') throw new StatusError('conflict', 'no such letter')
        yield { ref: ref.toUpperCase() }
      }
    },
  }

  beforeEach(async () => {
    scope = new Scope()
    revoked = new Set()
    calls = []
    produced = 0
    cluster = await testCluster()
    serverIdentity = await cluster.identity('server', 'manager')
    server = await listen(0)
    address = `127.0.0.1:${server.port}`
  })
  afterEach(() => scope[Symbol.asyncDispose]())

  async function listen(port: number): Promise<GrpcServer> {
    return scope.use(
      await GrpcServer.listen(
        {
          address: `127.0.0.1:${port}`,
          identity: serverIdentity,
          isRevoked: (id) => revoked.has(id),
          clock: systemClock,
          log: nullLogger,
        },
        servedMethods(table, handlers),
      ),
    )
  }

  async function client(role: 'worker' | 'manager' = 'manager', from = cluster, nodeId = 'caller') {
    const identity = await from.identity(nodeId, role)
    const pool = scope.use(new ConnectionPool(identity, systemClock))
    return { identity, pool, ...clientOf(table, pool.to(address)) }
  }

  it('say that a leader which lacks a method of the control API is too old', async () => {
    const { pool } = await client()
    const { signIn } = clientOf(service('Control', { signIn: unary(text, text, ['manager']) }), pool.to(address))
    const message = `the leader at ${address} runs an older release of skep: upgrade it first`
    await assert.rejects(signIn({ ref: '' }), { kind: 'unsupported', message })
  })

  it('read the certificate of a caller once for each connection', async () => {
    const { echo } = await client()
    await echo({ ref: 'first' })
    const prototype = TLSSocket.prototype as { getPeerCertificate: (...args: unknown[]) => unknown }
    const { getPeerCertificate } = prototype
    let reads = 0
    prototype.getPeerCertificate = function (...args) {
      reads++
      return getPeerCertificate.apply(this, args)
    }
    scope.defer(() => void (prototype.getPeerCertificate = getPeerCertificate))
    for (const ref of ['second', 'third']) await echo({ ref })
    assert.equal(reads, 0)
    assert.deepEqual(
      calls.map(({ caller }) => caller?.nodeId),
      ['caller', 'caller', 'caller'],
    )
  })

  it('carry all four kinds of calls', async () => {
    const { echo, count, join, upper } = await client()
    assert.deepEqual(await echo({ ref: 'hello' }), { ref: 'hello' })
    const counted = []
    for await (const { ref } of count({ ref: '200' })) counted.push(ref.split(' ')[0])
    assert.deepEqual(
      counted,
      Array.from({ length: 200 }, (_, i) => String(i)),
    )
    assert.deepEqual(await join(texts('a', 'b', 'c')), { ref: 'abc' })
    const upperCase = []
    for await (const { ref } of upper(texts('a', 'b'))) upperCase.push(ref)
    assert.deepEqual(upperCase, ['A', 'B'])
    assert.deepEqual(calls[0]?.caller, { nodeId: 'caller', role: 'manager', clusterId: 'cluster1' })
    assert.equal(calls[0]?.remoteAddress, '127.0.0.1')
  })

  it('send the headers of a stream of requests at once, so that the caller keeps no request for a retry', async () => {
    const { rootsPem, keyPem, certPem } = (await cluster.identity('caller', 'manager')).current()
    const tls = credentials.createSsl(Buffer.from(rootsPem), Buffer.from(keyPem), Buffer.from(certPem))
    const raw = new Client(address, tls, {
      'grpc.ssl_target_name_override': 'swarm-manager',
      'grpc.enable_http_proxy': 0,
    })
    scope.defer(() => raw.close())
    const asIs = (bytes: Buffer): Buffer => bytes
    for (const { path } of servedMethods(table, handlers).filter((one) => /join|upper/i.test(one.path))) {
      const call = raw.makeBidiStreamRequest(path, asIs, asIs)
      await once(call, 'metadata')
      await once(call.end().resume(), 'end')
    }
  })

  it('carry a request that is given in parts, as long ones are', async () => {
    const { pool } = await client()
    const request = text.encode({ ref: 'x'.repeat(10_000) })
    async function* inParts(): AsyncGenerator<Uint8Array[]> {
      yield [request.subarray(0, 7), request.subarray(7)]
    }
    const answer = await only(pool.to(address).call('/skep.v1.Test/Join', inParts(), {}))
    assert.deepEqual(text.decode(answer), { ref: 'x'.repeat(10_000) })
  })

  it('carry more than a thousand calls in a row without a reset of the connection', async function () {
    this.timeout(120_000)
    const { echo } = await client()
    for (let i = 0; i < 1200; i++) await echo({ ref: 'x' })
  })

  it('transmit every kind of error with its message', async () => {
    const { echo, upper } = await client()
    for (const kind of Object.values(ErrorKind)) {
      await assert.rejects(
        echo({ ref: kind }),
        (thrown) =>
          thrown instanceof StatusError && thrown.kind === kind && thrown.message === `ünusual ${kind}\nsentence`,
        kind,
      )
    }
    await assert.rejects(echo({ ref: 'not-applied' }), (thrown) => thrown instanceof NotAppliedError)
    await assert.rejects(echo({ ref: 'coded' }), { kind: 'invalid', errorCode: 'secret-kept' })
    await assert.rejects(echo({ ref: 'defect' }), { kind: 'internal', message: 'a defect' })
    await assert.rejects(
      async () => {
        for await (const _ of upper(texts('a', 'fail', 'b')));
      },
      { kind: 'conflict', message: 'no such letter' },
    )
  })

  it('check the role of the caller for each method', async () => {
    const worker = await client('worker')
    assert.deepEqual(await worker.echo({ ref: 'x' }), { ref: 'x' })
    await assert.rejects(
      worker.managersOnly({ ref: 'x' }),
      (thrown) =>
        thrown instanceof NotAManagerError && /is for manager nodes; node caller is a worker$/.test(thrown.message),
    )
    const stranger = scope.use(joiningConnection(address, cluster.root.certPem, systemClock))
    assert.deepEqual(await clientOf(table, stranger).open({ ref: 'x' }), { ref: 'x' })
    assert.equal(calls.at(-1)?.caller, undefined)
    await assert.rejects(clientOf(table, stranger).echo({ ref: 'x' }), {
      kind: 'unauthorized',
      message: /needs a certificate of this swarm/,
    })
  })

  it('refuse callers of another cluster, and removed nodes', async () => {
    const other = await testCluster('cluster1')
    const foreign = await other.identity('caller', 'manager')
    foreign.change({ ...foreign.current(), rootsPem: cluster.root.certPem })
    const pool = scope.use(new ConnectionPool(foreign, systemClock))
    await assert.rejects(clientOf(table, pool.to(address)).echo({ ref: 'x' }), { kind: 'unauthorized' })

    const removed = await client('worker', cluster, 'removed')
    await removed.echo({ ref: 'x' })
    revoked.add('removed')
    await assert.rejects(removed.echo({ ref: 'x' }), {
      kind: 'unauthorized',
      message: /node removed was removed from the swarm/,
    })
    await assert.rejects(removed.open({ ref: 'x' }), { kind: 'unauthorized' })
  })

  it('refuse servers with another root, cluster or role', async () => {
    const other = await testCluster('cluster2')
    const identity = await other.identity('caller', 'manager')
    const pool = scope.use(new ConnectionPool(identity, systemClock))
    await assert.rejects(
      clientOf(table, pool.to(address)).open({ ref: 'x' }),
      (thrown) => thrown instanceof NotAppliedError && /certificate|signature/.test(thrown.message),
    )
    serverIdentity.change(await cluster.issue('server', 'worker'))
    const { open } = await client()
    await assert.rejects(open({ ref: 'x' }), /no certificate of a manager/)
    const anybody = scope.use(unverifiedConnection(address, systemClock))
    assert.deepEqual(await clientOf(table, anybody).open({ ref: 'x' }), { ref: 'x' })
  })

  it('use a renewed certificate for new connections, while old streams continue', async () => {
    const { upper, pool } = await client()
    let more: (() => void) | undefined
    const slow = upper(
      (async function* () {
        yield { ref: 'a' }
        await new Promise<void>((resolve) => (more = resolve))
        yield { ref: 'b' }
      })(),
    )[Symbol.asyncIterator]()
    assert.deepEqual((await slow.next()).value, { ref: 'A' })
    const serialBefore = await presentedSerial(server.port)
    serverIdentity.change(await cluster.issue('server', 'manager'))
    assert.notEqual(await presentedSerial(server.port), serialBefore)
    pool.forget(address)
    assert.deepEqual(await clientOf(table, pool.to(address)).echo({ ref: 'new' }), { ref: 'new' })
    more?.()
    assert.deepEqual((await slow.next()).value, { ref: 'B' })
    assert.equal((await slow.next()).done, true)
  })

  it('use a changed identity of the client for the next calls', async () => {
    const identity = await cluster.identity('caller', 'worker')
    const pool = scope.use(new ConnectionPool(identity, systemClock))
    const kept = clientOf(table, pool.to(address))
    await assert.rejects(kept.managersOnly({ ref: 'x' }), { kind: 'forbidden' })
    identity.change(await cluster.issue('caller', 'manager'))
    assert.deepEqual(await kept.managersOnly({ ref: 'x' }), { ref: 'x' })
  })

  it('continue a call with keepalives after the certificate was renewed', async () => {
    const identity = await cluster.identity('caller', 'manager')
    const pool = scope.use(
      new ConnectionPool(identity, systemClock, {
        handshakeMs: 4_000,
        connectMs: 5_000,
        keepaliveMs: 1,
        answerMs: 8_000,
      }),
    )
    const { upper, echo } = clientOf(table, pool.to(address))
    let more: (() => void) | undefined
    const slow = upper(
      (async function* () {
        yield { ref: 'a' }
        await new Promise<void>((resolve) => (more = resolve))
        yield { ref: 'b' }
      })(),
    )[Symbol.asyncIterator]()
    assert.deepEqual((await slow.next()).value, { ref: 'A' })
    identity.change(await cluster.issue('caller', 'manager'))
    // These calls take long enough for several keepalives.
    for (let i = 0; i < 100; i++) await echo({ ref: 'x' })
    more?.()
    assert.deepEqual((await slow.next()).value, { ref: 'B' })
    assert.equal((await slow.next()).done, true)
  })

  it('end a call on an old connection when the pool is disposed', async () => {
    const identity = await cluster.identity('caller', 'manager')
    const pool = scope.use(
      new ConnectionPool(identity, systemClock, {
        handshakeMs: 4_000,
        connectMs: 5_000,
        keepaliveMs: 1,
        answerMs: 8_000,
      }),
    )
    const hanging = clientOf(table, pool.to(address)).echo({ ref: 'hang' })
    await eventually('the handler runs', () => calls.length === 1)
    identity.change(await cluster.issue('caller', 'manager'))
    pool[Symbol.dispose]()
    await assert.rejects(hanging, { kind: 'unavailable' })
  })

  it('stop the handler after a cancellation, a time limit, or the early end of a reader', async () => {
    const { echo, count } = await client()
    const controller = new AbortController()
    const hanging = echo({ ref: 'hang' }, { signal: controller.signal })
    await eventually('the handler runs', () => calls.length === 1)
    controller.abort()
    await assert.rejects(hanging, { kind: 'cancelled' })
    await eventually('the handler is stopped', () => calls[0]?.signal.aborted)

    const clock = new ManualClock()
    const pool = scope.use(new ConnectionPool(await cluster.identity('caller', 'manager'), clock))
    const limited = clientOf(table, pool.to(address)).echo({ ref: 'hang' }, { timeoutMs: 50 })
    await eventually('the handler runs', () => calls.length === 2)
    await Promise.all([assert.rejects(limited, { kind: 'deadline', message: /within 50 ms/ }), clock.advance(50)])
    await eventually('the handler is stopped', () => calls[1]?.signal.aborted)

    for await (const { ref } of count({ ref: '100000' })) if (ref.startsWith('3 ')) break
    await eventually('the stream is stopped', () => calls[2]?.signal.aborted)
    assert.ok(produced < 5_000, `${produced} messages were made for a reader that took 4`)
  })

  it('make the handler wait for a reader that does not read', async () => {
    const { count } = await client()
    const iterator = count({ ref: '5000' })[Symbol.asyncIterator]()
    await iterator.next()
    let before = -1
    await eventually('the handler waits', () => (before === produced ? true : ((before = produced), false)), {
      everyMs: 200,
    })
    assert.ok(produced < 2_000, `${produced}`)
    let rest = 0
    for (let next = await iterator.next(); !next.done; next = await iterator.next()) rest++
    assert.equal(rest, 4999)
  })

  it('fail with NotAppliedError while no server listens, and connect again when it is back', async () => {
    const { echo } = await client()
    await echo({ ref: 'x' })
    const { port } = server
    await server[Symbol.asyncDispose]()
    await assert.rejects(echo({ ref: 'x' }), { kind: 'unavailable' })
    await eventually('an error that excludes an effect', () =>
      echo({ ref: 'x' }).then(
        () => false,
        (thrown) => thrown instanceof NotAppliedError,
      ),
    )
    server = await listen(port)
    assert.deepEqual(await eventually('an answer', () => echo({ ref: 'y' })), { ref: 'y' })
  })

  it('give up on a peer that accepts connections but never answers, with NotAppliedError', async () => {
    const sockets = new Set<Socket>()
    const frozen = createServer((socket) => void sockets.add(socket))
    scope.defer(() => new Promise((resolve) => frozen.close(resolve)))
    scope.defer(() => sockets.forEach((socket) => socket.destroy()))
    await new Promise<void>((resolve) => frozen.listen(0, '127.0.0.1', resolve))
    const { port } = frozen.address() as AddressInfo
    const { rootsPem } = (await cluster.identity('x', 'worker')).current()
    const connect = (limits: ConnectLimits) =>
      clientOf(
        table,
        scope.use(
          new GrpcConnection(`127.0.0.1:${port}`, credentials.createSsl(Buffer.from(rootsPem)), systemClock, limits),
        ),
      )
    const isNotApplied = (thrown: unknown) =>
      thrown instanceof NotAppliedError && thrown.message.startsWith(`cannot connect to 127.0.0.1:${port}: `)
    await assert.rejects(
      connect({ handshakeMs: 50, connectMs: 60_000, keepaliveMs: 60_000, answerMs: 8_000 }).open({ ref: 'x' }),
      isNotApplied,
    )
    await eventually(
      'its connection is closed',
      () =>
        [...sockets].every((socket) => socket.destroyed || socket.readableEnded) ||
        (sockets.forEach((socket) => socket.resume()) === undefined && false),
    )
    await assert.rejects(
      connect({ handshakeMs: 60_000, connectMs: 50, keepaliveMs: 60_000, answerMs: 8_000 }).open({ ref: 'x' }),
      isNotApplied,
    )
    await assert.rejects(
      connect({ handshakeMs: 60_000, connectMs: 60_000, keepaliveMs: 60_000, answerMs: 8_000 }).open(
        { ref: 'x' },
        { timeoutMs: 50 },
      ),
      isNotApplied,
    )
    const controller = new AbortController()
    const waiting = connect({ handshakeMs: 60_000, connectMs: 60_000, keepaliveMs: 60_000, answerMs: 8_000 }).open(
      { ref: 'x' },
      { signal: controller.signal },
    )
    setTimeout(() => controller.abort(), 50)
    await assert.rejects(waiting, isNotApplied)
  })

  it('wait longer for a handshake if slow ones are allowed', async () => {
    const sockets: Socket[] = []
    const slow = createServer((socket) => void sockets.push(socket))
    scope.defer(() => new Promise((resolve) => slow.close(resolve)))
    scope.defer(() => sockets.forEach((socket) => socket.destroy()))
    await new Promise<void>((resolve) => slow.listen(0, '127.0.0.1', resolve))
    const clock = new ManualClock()
    const pool = scope.use(new ConnectionPool(await cluster.identity('caller', 'worker'), clock))
    pool.allowSlowHandshakes(10_000)
    const answer = clientOf(table, pool.to(`127.0.0.1:${(slow.address() as AddressInfo).port}`)).echo({ ref: 'x' })
    const first = await eventually('the handshake has begun', () => sockets.find((one) => one.readableLength > 0))
    await clock.advance(13_000)
    const onward = createConnection(server.port, '127.0.0.1')
    sockets.push(onward)
    first.pipe(onward).pipe(first)
    assert.deepEqual(await answer, { ref: 'x' })
  })

  it('end calls with a reason when the server closes', async () => {
    const { echo } = await client()
    const hanging = echo({ ref: 'hang' })
    await eventually('the handler runs', () => calls.length === 1)
    await Promise.all([
      assert.rejects(hanging, { kind: 'unavailable', message: 'this manager is shutting down' }),
      server[Symbol.asyncDispose](),
    ])
  })

  it('report a port that is in use', async () => {
    await assert.rejects(listen(server.port), {
      kind: 'unavailable',
      message:
        /cannot listen on 127\.0\.0\.1:\d+: address already in use \(EADDRINUSE\).*Docker's swarm.*--listen-addr/,
    })
  })

  it('let only managers call on behalf of others', async () => {
    const [worker, manager] = [await client('worker', cluster, 'w1'), await client('manager', cluster, 'm1')]
    const onBehalfOf = {
      caller: { nodeId: 'w2', role: 'worker' as const, clusterId: 'cluster1' },
      remoteAddress: '10.0.0.7',
    }
    await assert.rejects(clientOf(table, worker.pool.to(address), onBehalfOf).echo({ ref: 'x' }), {
      kind: 'unavailable',
      message: /w1 is a worker, and only managers may forward calls/,
    })
    await clientOf(table, manager.pool.to(address), onBehalfOf).echo({ ref: 'x' })
    assert.deepEqual(
      [calls[0]?.caller, calls[0]?.remoteAddress, calls[0]?.forwardedBy],
      [onBehalfOf.caller, '10.0.0.7', 'm1'],
    )
    await assert.rejects(clientOf(table, manager.pool.to(address), onBehalfOf).managersOnly({ ref: 'x' }), {
      kind: 'forbidden',
    })
  })

  it('find the host in the address of a peer', () => {
    assert.deepEqual(['10.0.0.1:123', '[::1]:123', '[::ffff:10.0.0.1]:9', '::ffff:10.0.0.1:99'].map(hostOf), [
      '10.0.0.1',
      '::1',
      '10.0.0.1',
      '10.0.0.1',
    ])
  })
})

function presentedSerial(port: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ port, host: '127.0.0.1', rejectUnauthorized: false, ALPNProtocols: ['h2'] }, () => {
      resolve(socket.getPeerCertificate().serialNumber)
      socket.destroy()
    })
    socket.once('error', reject)
  })
}
