import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { Agent, createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer as createHttp2Server, connect } from 'node:http2'
import { Agent as TlsAgent } from 'node:https'
import { createServer as createTcpServer, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import * as grpc from '@grpc/grpc-js'
import { WebSocket, WebSocketServer } from 'ws'
import { eventually } from '#test/support/eventually.js'
import { issueCertificate } from '#test/support/http/issue-certificate.js'
import { LoopbackProxy, type Echo } from '#test/support/http/loopback-proxy.js'
import { withPrograms } from '#test/support/skip.js'

withPrograms(describe, 'haproxy')('traffic through the proxy', () => {
  let proxy: LoopbackProxy
  const route = 'a.test=PORT https=optional'
  const post = { method: 'POST', body: 'abc' }

  beforeEach(async () => {
    proxy = await LoopbackProxy.create()
  })
  afterEach(() => proxy.close())

  const reload = () => proxy.apply({ acmeThumbprint: `${proxy.state.acmeThumbprint}x` })

  it('keeps a WebSocket open through changes and reloads', async () => {
    const server = createServer()
    new WebSocketServer({ server }).on('connection', (socket) => socket.on('message', (data) => socket.send(data)))
    const task = await proxy.listen('one', server)
    await proxy.serve(route, [task])
    const { httpsPort } = proxy.state.settings
    const socket = new WebSocket(`wss://127.0.0.1:${httpsPort}`, {
      headers: { host: 'a.test' },
      rejectUnauthorized: false,
    })
    await once(socket, 'open')
    await proxy.serve(`${route}, b.test=1`, [task])
    await reload()
    await reload()
    socket.send('still here')
    assert.equal(String((await once(socket, 'message'))[0]), 'still here')
    socket.terminate()
  })

  it('speaks HTTP/2 to clients', async () => {
    await proxy.serve(route, [await proxy.startTask('one')])
    const session = connect(`https://127.0.0.1:${proxy.state.settings.httpsPort}`, { rejectUnauthorized: false })
    const echo = JSON.parse(await text(session.request({ ':authority': 'a.test', ':path': '/x?y' }))) as Echo
    // An upload moves one window in each round trip.
    assert.equal(session.remoteSettings.initialWindowSize, 512 * 1024)
    session.destroy()
    assert.deepEqual([echo.url, echo.headers.host], ['/x?y', 'a.test'])
  })

  describe('with gRPC', () => {
    const codec = (data: Buffer): Buffer => data
    const withDeadline = (): grpc.CallOptions => ({ deadline: Date.now() + 15_000 })
    let server: grpc.Server
    let client: grpc.Client

    beforeEach(async () => {
      server = new grpc.Server()
      const injector = server.createConnectionInjector(grpc.ServerCredentials.createInsecure())
      proxy.scope.defer(() => injector.destroy())
      const listener = createTcpServer((socket) => injector.injectConnection(socket))
      const task = await proxy.listen('one', listener)
      const authority = await issueCertificate('authority')
      const { pem, keyPem } = await issueCertificate('a.test', authority)
      await proxy.apply({ certificates: [{ names: ['a.test'], chainPem: pem, keyPem }] })
      await proxy.serve('a.test=PORT grpc', [task])
      client = new grpc.Client(
        `ipv4:127.0.0.1:${proxy.state.settings.httpsPort}`,
        grpc.credentials.createSsl(Buffer.from(authority.pem)),
        { 'grpc.ssl_target_name_override': 'a.test', 'grpc.default_authority': 'a.test', 'grpc.enable_http_proxy': 0 },
      )
      proxy.scope.defer(() => client.close())
    })

    it('carries streams in both directions, with their status', async () => {
      const chat = (call: grpc.ServerDuplexStream<Buffer, Buffer>): void => {
        call.on('data', (data: Buffer) => call.write(data))
        call.on('end', () => call.emit('error', { code: grpc.status.NOT_FOUND, details: 'the end' }))
      }
      server.register('/test.Chat/Talk', chat, codec, codec, 'bidi')
      const call = client.makeBidiStreamRequest('/test.Chat/Talk', codec, codec, withDeadline())
      for (const word of ['first', 'second']) {
        call.write(Buffer.from(word))
        assert.equal(String(await once(call, 'data')), word)
      }
      call.end()
      const [{ code, details }] = (await once(call, 'error')) as [grpc.ServiceError]
      assert.deepEqual([code, details], [grpc.status.NOT_FOUND, 'the end'])
    })

    it("answers one client's concurrent calls with large messages", async () => {
      const peers = new Set<string>()
      const echo: grpc.handleUnaryCall<Buffer, Buffer> = (call, answer) => {
        peers.add(call.getPeer())
        answer(null, call.request)
      }
      server.register('/test.Chat/Echo', echo, codec, codec, 'unary')
      const stay = (call: grpc.ServerDuplexStream<Buffer, Buffer>): void => void call.write(Buffer.from('x'))
      server.register('/test.Chat/Stay', stay, codec, codec, 'bidi')
      // A server from the files would let the calls share the connection of this stream.
      await reload()
      const open = client.makeBidiStreamRequest('/test.Chat/Stay', codec, codec).on('error', () => undefined)
      await once(open, 'data')
      const send = (bytes: number): Promise<number | string | undefined> =>
        new Promise((resolve) =>
          client.makeUnaryRequest('/test.Chat/Echo', codec, codec, Buffer.alloc(bytes), withDeadline(), (err, data) =>
            resolve(err?.message ?? data?.length),
          ),
        )
      const sendTwice = async (bytes: number) => [await send(bytes), await send(bytes)]
      const sizes = [100_000, 200_000, 600_000]
      assert.deepEqual(
        await Promise.all(sizes.map(sendTwice)),
        sizes.map((bytes) => [bytes, bytes]),
      )
      assert.deepEqual([peers.size, proxy.loads], [2 * sizes.length, 2])
      open.cancel()
    })
  })

  it('does not let a client upgrade to HTTP/2 at the task', async () => {
    await proxy.serve(route, [await proxy.startTask('one')])
    const headers = { connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c', 'http2-settings': '' }
    for (const tls of [false, true])
      assert.equal((await proxy.echo('a.test', { headers, tls })).headers.upgrade, undefined)
  })

  it('passes each event on at once, and finishes the stream of a task that serves no more', async () => {
    let events: ServerResponse | undefined
    const task = await proxy.startTask('one', (_, response) => {
      events = response.writeHead(200, { 'content-type': 'text/event-stream' })
      events.write('data: 1\n\n')
    })
    await proxy.serve(route, [task])
    const [response] = (await once(proxy.open('a.test').end(), 'response')) as [IncomingMessage]
    assert.equal(String(await once(response, 'data')), 'data: 1\n\n')
    const rest = text(response)
    await proxy.serve(route, [])
    await proxy.clock.advance(60_000)
    await proxy.apply()
    events?.end('data: 2\n\n')
    assert.equal(await rest, 'data: 2\n\n')
  })

  it('limits silence, but not the length of an upload', async () => {
    await proxy.serve(`${route} idle-timeout=1s`, [await proxy.startTask('one')])
    const silent = proxy.open('a.test', { method: 'POST' })
    silent.on('error', () => undefined).write('x')
    const upload = proxy.open('a.test', { method: 'POST' })
    const answered = once(upload, 'response')
    let bytes = 0
    const timer = setInterval(() => {
      upload.write(Buffer.alloc(100_000))
      bytes += 100_000
    }, 20)
    proxy.scope.defer(() => clearInterval(timer))
    const [timedOut] = (await once(silent, 'response')) as [IncomingMessage]
    // HAProxy 2.6 blames the task, later versions the client.
    assert.match(String(timedOut.resume().statusCode), /^(504|400|408)$/)
    await eventually('the upload goes on', () => bytes > 7_000_000)
    clearInterval(timer)
    upload.end()
    assert.equal((JSON.parse(await text((await answered)[0] as IncomingMessage)) as Echo).bytes, bytes)
  })

  it('ends a request whose task is silent', async () => {
    await proxy.serve(`${route} idle-timeout=1s`, [await proxy.startTask('one', () => undefined)])
    assert.match((await proxy.request('a.test')).body, /^504: The service did not answer/)
  })

  it('closes the request at the task when its client leaves', async () => {
    const open = new Set<ServerResponse>()
    const task = await proxy.startTask('one', (request, response) => {
      open.add(response.on('close', () => open.delete(response)))
      if (request.resume().url === '/events') response.write('data: 1\n\n')
    })
    await proxy.serve(route, [task])
    const requests = [proxy.open('a.test'), proxy.open('a.test', { method: 'POST', tls: true })]
    const events = proxy.open('a.test/events').end()
    for (const request of [...requests, events]) request.on('error', () => undefined).end()
    const [response] = (await once(events, 'response')) as [IncomingMessage]
    // Unread data would make the close a reset, which HAProxy always passes on.
    await once(
      response.on('error', () => undefined),
      'data',
    )
    await eventually('the task has all requests', () => open.size === 3)
    for (const request of [...requests, events]) request.destroy()
    await eventually('the task has no request', () => open.size === 0)
  })

  it('lets no client that does not read stall others at a task that speaks HTTP/2', async () => {
    const connections = new Set<Socket>()
    const server = createHttp2Server((request, response) => {
      request.stream.on('error', () => undefined)
      if (request.url === '/large') response.end(Buffer.alloc(50_000_000))
      else response.end()
    }).on('connection', (socket: Socket) => connections.add(socket.on('close', () => connections.delete(socket))))
    await proxy.serve(`${route} http2`, [await proxy.listen('one', server)])
    const stalled = proxy.open('a.test/large').end()
    const [response] = (await once(stalled, 'response')) as [IncomingMessage]
    response.on('error', () => undefined)
    const stalledOnes = [...connections]
    const used = new Set<number | undefined>()
    server.on('request', ({ socket }) => used.add(socket.remotePort))
    const agent = new Agent({ keepAlive: true })
    for (let count = 0; count < 16; count++) assert.equal(await proxy.status('a.test', { agent }), 200)
    assert.ok(stalledOnes.every((socket) => !used.has(socket.remotePort)))
    stalled.destroy()
    // A task that stops waits for its connections, so an idle client must keep none.
    await eventually('the task has no connection', () => connections.size === 0)
    agent.destroy()
  })

  it('finds the only task of several that accepts', async () => {
    const dead = Array.from({ length: 15 }, (_, n) => ({
      id: `dead${n}`,
      address: `127.0.4.${n + 1}`,
      isServing: true,
    }))
    await proxy.serve(route, [...dead, await proxy.startTask('one')])
    for (const options of [post, post]) assert.equal(await proxy.status('a.test', options), 200)
  })

  it('tries another task when a connection is refused, also for a POST or a sticky client', async () => {
    const task = await proxy.startTask('one')
    await proxy.serve(`${route} sticky`, [{ id: 'dead', address: '127.0.3.200', isServing: true }, task])
    for (const options of [{}, {}, post, post, { headers: { cookie: 'skep_task=dead' } }])
      assert.equal((await proxy.echo('a.test', options)).task, 'one')
  })

  it('repeats a GET that a task drops, and never a POST', async () => {
    const dropped: string[] = []
    const dropping = await proxy.startTask('dropping', (request) => {
      dropped.push(request.method ?? '')
      request.socket.destroy()
    })
    await proxy.serve(route, [dropping, await proxy.startTask('one')])
    assert.deepEqual([await proxy.status('a.test'), await proxy.status('a.test')], [200, 200])
    assert.ok(dropped.includes('GET'))
    const answers = [await proxy.request('a.test', post), await proxy.request('a.test', post)]
    assert.deepEqual(answers.map(({ status }) => status).sort(), [200, 502])
    assert.ok(answers.some(({ body }) => body.startsWith('502: The service ended')))
  })

  it('never repeats a POST to a task that speaks HTTP/2', async () => {
    let received = 0
    const server = createHttp2Server().on('stream', (stream) => {
      received++
      stream.on('error', () => undefined).session?.destroy()
    })
    await proxy.serve(`${route} http2`, [await proxy.listen('one', server)])
    assert.deepEqual([await proxy.status('a.test', post), received], [502, 1])
  })

  it('loses no request to a kept connection that the task closes', async () => {
    const used = new WeakSet()
    let closed = 0
    const task = await proxy.startTask('one', ({ socket }, response) => {
      if (used.has(socket)) {
        closed++
        socket.destroy()
      } else response.end()
      used.add(socket)
    })
    await proxy.serve(route, [task])
    const agent = new Agent({ keepAlive: true })
    const statuses = new Set<number>()
    await eventually('kept connections are closed', async () => {
      for (const options of [{}, post, post, {}]) statuses.add(await proxy.status('a.test', { ...options, agent }))
      return closed > 2
    })
    assert.deepEqual([...statuses], [200])
    agent.destroy()
  })

  it('runs each POST once at a task that promises to keep a connection, and closes it at once', async () => {
    const runs: string[] = []
    const task = await proxy.startTask('one', (request, response) => {
      runs.push(request.url ?? '')
      response.setHeader('connection', 'keep-alive').setHeader('keep-alive', 'timeout=5')
      request.resume().on('end', () => response.end(() => request.socket.destroy()))
    })
    await proxy.serve(route, [task])
    const agent = new Agent({ keepAlive: true, maxSockets: 8 })
    proxy.scope.defer(() => agent.destroy())
    const paths = Array.from({ length: 200 }, (_, index) => `/${index}`)
    const statuses = await Promise.all(paths.map((path) => proxy.status(`a.test${path}`, { ...post, agent })))
    assert.deepEqual([[...new Set(statuses)], runs.sort()], [[200], paths.sort()])
  })

  it("serves a connection from before a reload by today's tasks", async () => {
    const [one, two] = [await proxy.startTask('one'), await proxy.startTask('two')]
    const stripping = 'a.test/api=PORT strip-prefix'
    await proxy.serve(stripping, [one])
    const options = { ...post, tls: true, agent: new TlsAgent({ keepAlive: true }), localAddress: '127.0.0.5' }
    const before = await proxy.echo('a.test/api/api', options)
    await reload()
    await proxy.serve(stripping, [two])
    const request = proxy.open('a.test/api/api', options).end(post.body)
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    assert.ok(request.reusedSocket)
    assert.deepEqual(JSON.parse(await text(response)), { ...before, task: 'two' })
    options.agent.destroy()
  })

  describe('between the last task and its successor', () => {
    const awaitHeld = () =>
      eventually('the request is held', async () => /be=f\d/.test(await proxy.command('show sess')))

    it('holds requests until a task serves', async () => {
      const [one, two] = [await proxy.startTask('one'), await proxy.startTask('two')]
      proxy.clock.setWall(Date.now() - proxy.clock.nowMs())
      await proxy.serve(route, [one])
      await proxy.serve(route, [{ ...one, isServing: false }])
      const held = proxy.echo('a.test', { method: 'POST', body: Buffer.alloc(1_000_000) })
      await awaitHeld()
      await proxy.serve(route, [two])
      assert.deepEqual([(await held).task, (await held).bytes], ['two', 1_000_000])
    })

    it('holds requests also while there is no task at all, if the service holds its clients', async () => {
      const [one, two] = [await proxy.startTask('one'), await proxy.startTask('two')]
      const holding = { holdingServices: new Set(['web']) }
      proxy.clock.setWall(Date.now() - proxy.clock.nowMs())
      await proxy.serve(route, [one], holding)
      await proxy.serve(route, [], holding)
      const held = proxy.echo('a.test', post)
      await awaitHeld()
      await proxy.serve(route, [two], holding)
      assert.equal((await held).task, 'two')
    })

    it('holds a request through a reload', async () => {
      const [one, two] = [await proxy.startTask('one'), await proxy.startTask('two')]
      proxy.clock.setWall(Date.now() - proxy.clock.nowMs())
      await proxy.serve(route, [one])
      await proxy.serve(route, [{ ...one, isServing: false }])
      const held = proxy.echo('a.test', post)
      await awaitHeld()
      await reload()
      await proxy.serve(route, [two])
      assert.equal((await held).task, 'two')
    })

    it('holds requests also if the daemon has restarted meanwhile', async () => {
      const [one, two] = [await proxy.startTask('one'), await proxy.startTask('two')]
      proxy.clock.setWall(Date.now() - proxy.clock.nowMs())
      await proxy.serve(route, [one])
      proxy.configurator = proxy.newConfigurator()
      await proxy.serve(route, [{ ...two, isServing: false }])
      const held = proxy.echo('a.test', post)
      await awaitHeld()
      await proxy.serve(route, [two])
      assert.equal((await held).task, 'two')
    })

    it('gives the page when no task is left, none ever served, or the time is over', async () => {
      const one = await proxy.startTask('one')
      const idle = { ...one, isServing: false }
      await proxy.serve(route, [one])
      // The manual clock is years behind HAProxy's.
      await proxy.serve(route, [idle])
      assert.equal(await proxy.status('a.test'), 503)
      proxy.clock.setWall(Date.now() - proxy.clock.nowMs())
      await proxy.serve(`${route}, new.test=1 https=off`, [idle])
      assert.equal(await proxy.status('new.test'), 503)
      await proxy.serve(route, [one])
      await proxy.serve(route, [idle])
      const held = proxy.status('a.test', post)
      await awaitHeld()
      await proxy.serve(route, [])
      assert.equal(await held, 503)
    })
  })
})
