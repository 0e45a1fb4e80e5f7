import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect, createServer, type AddressInfo } from 'node:net'
import { Readable, type Duplex } from 'node:stream'
import { buffer, text } from 'node:stream/consumers'
import WebSocket from 'ws'
import type { RemoteBackend } from '#api/remote/backend.js'
import type { ReviewedRequest } from '#api/review.js'
import { apiRoutes } from '#api/routes.js'
import { ApiServer } from '#api/server.js'
import { StatusError } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { Scope } from '#base/scope.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import type { Task } from '#model/task.js'
import { systemClock } from '#sys/system-clock.js'
import { GrpcServer } from '#wire/grpc/grpc-server.js'
import { TunnelClient } from '#wire/tunnel/tunnel-client.js'
import { TunnelServer, type TunnelServices } from '#wire/tunnel/tunnel-server.js'
import { eventually } from '../../support/eventually.js'
import { fakeDeps } from '../../support/api/fake-backends.js'
import { issueCertificate } from '../../support/http/issue-certificate.js'
import { ManualClock } from '../../support/clocks/manual-clock.js'
import { task } from '../../support/cluster/objects.js'
import { testCluster, type TestCluster } from './test-cluster.js'

describe('a tunnel from a manager to a node', () => {
  let cluster: TestCluster
  let scope: Scope
  let clock: ManualClock
  let manager: TunnelClient
  let node: TunnelServer
  let managers: Map<string, number>
  let serve: TunnelServices['api']
  let askToDial: () => Promise<unknown>
  let dials: number
  let lastSocket: Duplex | undefined

  const open = (user = {}): Promise<Duplex> => manager.open({ nodeId: 'w1', nodeName: 'one', service: 'api', user })
  /** Both ends of a new stream. */
  async function openPair(): Promise<[Duplex, Duplex]> {
    const served = new Promise<Duplex>((resolve) => (serve = resolve))
    return [await open(), await served]
  }
  async function listen(nodeId: string, role: 'manager' | 'worker'): Promise<number> {
    const server = await GrpcServer.listen({
      address: '127.0.0.1:0',
      clock: systemClock,
      log: nullLogger,
      isRevoked: () => false,
      identity: await cluster.identity(nodeId, role),
      onTunnel: (id, socket) => manager.accept(id, (lastSocket = socket)),
    })
    return scope.use(server).port
  }

  before(async () => {
    cluster = await testCluster()
  })
  beforeEach(async () => {
    scope = new Scope()
    clock = new ManualClock()
    managers = new Map([['m1', await listen('m1', 'manager')]])
    dials = 0
    lastSocket = undefined
    serve = (stream) => stream.pipe(stream)
    askToDial = () => node.dial('m1').then(() => dials++)
    manager = scope.use(new TunnelClient({ askToDial: () => askToDial(), clock }))
    node = scope.use(
      new TunnelServer({
        identity: await cluster.identity('w1', 'worker'),
        findManager: (id) => (managers.has(id) ? { host: '127.0.0.1', port: managers.get(id) ?? 0 } : undefined),
        services: () => ({ api: (stream, user) => serve(stream, user) }),
        clock: new ManualClock(),
      }),
    )
  })
  afterEach(() => scope[Symbol.asyncDispose]())

  it('carries many streams on one connection, each with its own end of input', async () => {
    const sent = Array.from({ length: 5 }, () => randomBytes(3_000_000))
    const echoed = await Promise.all(sent.map(async (bytes) => buffer((await open()).end(bytes))))
    assert.ok(echoed.every((bytes, at) => bytes.equals(sent[at] as Buffer)))
    assert.equal(dials, 1)
  })

  it('takes input after the output has ended', async () => {
    const [near, far] = await openPair()
    far.end()
    await once(near.resume(), 'end')
    near.end('late')
    assert.equal(await text(far), 'late')
  })

  it('holds up the writer of an unread stream, and no other stream', async () => {
    const [near, far] = await openPair()
    let chunks = 0
    Readable.from(
      (function* () {
        for (; chunks < 100; chunks++) yield Buffer.alloc(65_536)
      })(),
    ).pipe(far)
    serve = (stream) => stream.pipe(stream)
    assert.equal((await buffer((await open()).end(Buffer.alloc(8_000_000)))).length, 8_000_000)
    assert.ok(chunks < 50, `${chunks} chunks were taken`)
    assert.equal((await buffer(near)).length, 100 * 65_536)
  })

  it('keeps complete output for a slow reader after the node has closed the stream', async () => {
    const [near, far] = await openPair()
    await once(far.end(Buffer.alloc(500_000)), 'finish')
    far.destroy()
    serve = (stream) => stream.pipe(stream)
    for (let trips = 0; trips < 3; trips++) await text((await open()).end('x'))
    near.write('more input')
    assert.equal((await buffer(near)).length, 500_000)
  })

  it('fails a stream that is cut, instead of ending it', async () => {
    const [near, far] = await openPair()
    far.destroy()
    await assert.rejects(text(near), /the connection to node one was lost/)
    const [, left] = await openPair()
    manager[Symbol.dispose]()
    await assert.rejects(text(left), /the connection to the manager was lost/)
  })

  it('fails within 3 s if the node does not connect, and breaks when it falls silent', async () => {
    const working = askToDial
    askToDial = () => new Promise(() => undefined)
    const failed = assert.rejects(open(), /node one did not answer/)
    await clock.advance(2_999)
    await failed

    askToDial = working
    let isSilent = false
    const port = managers.get('m1') ?? 0
    const relay = createServer((fromNode) => {
      const toManager = connect(port, '127.0.0.1').on('error', () => undefined)
      fromNode.on('error', () => undefined).on('data', (chunk) => isSilent || toManager.write(chunk))
      toManager.pipe(fromNode)
    })
    await once(relay.listen(0, '127.0.0.1'), 'listening')
    scope.defer(() => void relay.close())
    managers.set('m1', (relay.address() as AddressInfo).port)
    const [near] = await openPair()
    const lost = assert.rejects(text(near), /was lost/)
    isSilent = true
    await clock.advance(20_000)
    await lost
    isSilent = false
    await openPair()
    assert.equal(dials, 2)
  })

  it('is closed if a node connects without being asked', async () => {
    await node.dial('m1')
    await eventually('the manager has closed it', () => lastSocket?.destroyed === true)
  })

  it('is closed and refused to a manager that was demoted', async () => {
    const [near] = await openPair()
    managers.clear()
    node.closeFormerManagers()
    await assert.rejects(text(near), /was lost/)
    await assert.rejects(open(), /node m1 is not one of the reachable managers/)
  })

  it('is refused to a worker or another manager at the address of a manager', async () => {
    for (const port of [await listen('m1', 'worker'), await listen('m2', 'manager')]) {
      managers.set('m1', port)
      await assert.rejects(open(), /another node answers there/)
    }
  })

  describe('with the Engine API at both ends', () => {
    let reviewed: ReviewedRequest[]
    let refuses: boolean
    let front: ApiServer
    let nodeDeps: ReturnType<typeof fakeDeps>
    let container: string

    beforeEach(async () => {
      reviewed = []
      refuses = false
      const options = { logger: nullLogger, clock: systemClock, productVersion: '0.2.0' }
      const request = async (asked: ReviewedRequest): Promise<void> => {
        reviewed.push(asked)
        if (refuses) throw new StatusError('forbidden', 'denied by the node')
      }
      nodeDeps = fakeDeps()
      container = (await nodeDeps.containers.create('far', { Image: 'busybox' })).Id
      const reviewer = { isActive: true, request, answer: async () => undefined }
      const back = new ApiServer({ ...options, routes: apiRoutes(nodeDeps), reviewer })
      serve = (stream, user) => back.serveManager(stream, user)
      const deps = fakeDeps()
      const remote: RemoteBackend = {
        ...deps.remote,
        locateTask: async () => ({ task: task('t1') as Task, container, isLocal: false, describe: () => '' }),
        connectNode: (_ref, user) => open(user),
      }
      front = new ApiServer({ ...options, routes: apiRoutes({ ...deps, remote }) })
      scope.defer(() => Promise.all([front.close(), back.close()]))
    })

    it("has the node's reviewer decide, who is told the user of the manager's client", async () => {
      const ca = await issueCertificate('ca')
      const [own, client] = [await issueCertificate('127.0.0.1', ca), await issueCertificate('alice', ca)]
      const port = await front.listen(
        { kind: 'tcp', host: '127.0.0.1', port: 0 },
        { cert: own.pem, key: own.keyPem, clientCa: ca.pem },
      )
      const tls = { ca: ca.pem, cert: client.pem, key: client.keyPem, verify: true }
      const options = { host: `tcp://127.0.0.1:${port}`, apiVersion: '1.51', tls }
      const [api, onNode] = [new EngineApi(new Client(options)), new EngineApi(new Client({ ...options, node: 'one' }))]
      assert.equal((await api.containers.inspect('web.1')).Id, container)
      await onNode.system.version()
      assert.deepEqual(
        reviewed.map(({ uri, user, certificates }) => [uri, user, certificates?.[0]?.trim()]),
        [`/v1.51/containers/${container}/json`, '/v1.51/version'].map((uri) => [uri, 'alice', client.pem.trim()]),
      )
      refuses = true
      await assert.rejects(api.containers.inspect('web.1'), { kind: 'forbidden', message: 'denied by the node' })
    })

    it('passes a WebSocket on', async () => {
      const port = await front.listen({ kind: 'tcp', host: '127.0.0.1', port: 0 })
      const socket = new WebSocket(`ws://127.0.0.1:${port}/containers/web.1/attach/ws?stream=1&stdout=1`)
      await once(socket, 'open')
      socket.terminate()
      await eventually('the node was asked', () => reviewed[0]?.uri.includes(`${container}/attach/ws?stream=1`))
    })

    it('ends requests without a reset, of which HTTP/2 allows only few', async () => {
      const port = await front.listen({ kind: 'tcp', host: '127.0.0.1', port: 0 })
      const api = new EngineApi(new Client({ host: `tcp://127.0.0.1:${port}`, apiVersion: '1.51' }))
      const serveApi = serve
      const closed = new Promise<Duplex>((resolve) => {
        serve = (stream, user) =>
          serveApi(
            stream.once('close', () => resolve(stream)),
            user,
          )
      })
      await api.containers.inspect('web.1')
      assert.equal((await closed).errored, null)
    })
  })
})
