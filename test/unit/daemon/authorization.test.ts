import { strict as assert } from 'node:assert'
import { createServer as createHttp2Server } from 'node:http2'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { connect as connectTls } from 'node:tls'
import { gzipSync } from 'node:zlib'
import { apiRoutes } from '#api/routes.js'
import { ApiServer } from '#api/server.js'
import { nullLogger } from '#base/log.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { AuthorizationPlugins } from '#daemon/authorization.js'
import { signInPath } from '#model/access/issuer-json.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '#test/support/eventually.js'
import { FakeDaemon, fakeDeps } from '#test/support/api/fake-backends.js'
import { issueCertificate } from '#test/support/http/issue-certificate.js'
import { PluginServer } from '#test/support/engine/plugin-server.js'
import { currentRelease } from '#model/release.js'

describe('authorization plugins', () => {
  let plugin: PluginServer
  let decide: (method: string, uri: string) => Record<string, unknown>
  let authorization: AuthorizationPlugins
  let daemon: FakeDaemon
  let api: EngineApi
  beforeEach(async () => {
    decide = () => ({ Allow: true })
    plugin = new PluginServer(['authz'], (method, { RequestUri }) => decide(method, String(RequestUri)))
    await plugin.listen()
    authorization = new AuthorizationPlugins({ plugins: plugin.plugins, clock: systemClock, log: nullLogger })
    await authorization.use(['guard', 'guard'])
    daemon = await FakeDaemon.start(fakeDeps(), authorization)
    api = new EngineApi(new Client({ host: daemon.host, apiVersion: '1.51' }))
  })
  afterEach(async () => {
    await daemon[Symbol.asyncDispose]()
    plugin[Symbol.dispose]()
  })
  const refuse = (wanted: string): void => {
    decide = (method) => (method === wanted ? { Allow: false, Msg: 'not on Sundays' } : { Allow: true })
  }
  const startCat = async (): Promise<string> => {
    const body = { Image: 'busybox', Cmd: ['cat'], OpenStdin: true, Tty: true }
    const { Id = assert.fail('it has no id') } = await api.containers.create(body)
    await api.containers.start(Id)
    return Id
  }
  const asked = (): string[] => plugin.calls.map(({ method, body }) => `${method} ${String(body['RequestUri'])}`)

  it('see each request and its answer once, with their JSON and without credentials', async () => {
    await new Client({ host: daemon.host, apiVersion: '1.51' }).json('POST', '/containers/create', {
      query: { name: 'web' },
      headers: { 'X-Registry-Auth': 'secret', 'X-My-Header': 'yes' },
      body: { Image: 'busybox' },
    })
    const uri = '/v1.51/containers/create?name=web'
    assert.deepEqual(asked(), [`AuthZPlugin.AuthZReq ${uri}`, `AuthZPlugin.AuthZRes ${uri}`])
    const decoded = (field: unknown): unknown => JSON.parse(Buffer.from(String(field), 'base64').toString())
    const [request, answer] = plugin.calls.map(({ body }) => body)
    assert.deepEqual([request?.['RequestMethod'], decoded(request?.['RequestBody'])], ['POST', { Image: 'busybox' }])
    const headers = request?.['RequestHeaders'] as Record<string, string>
    assert.deepEqual(
      [headers['X-My-Header'], headers['Content-Type'], headers['X-Registry-Auth']],
      ['yes', 'application/json', undefined],
    )
    assert.equal(answer?.['ResponseStatusCode'], 201)
    assert.deepEqual(Object.keys(decoded(answer?.['ResponseBody']) as object), ['Id', 'Warnings'])
    assert.equal((answer?.['ResponseHeaders'] as Record<string, string> | undefined)?.['Api-Version'], '1.55')
  })

  it('see the repository of a backup, but not its credentials', async () => {
    refuse('AuthZPlugin.AuthZReq')
    const options = { repository: '/backups', credentials: 'RESTIC_PASSWORD=a' }
    await assert.rejects(api.volumes.backups.restore('data', options), { kind: 'forbidden' })
    assert.match(asked()[0] ?? '', /\/skep\/v1\/volumes\/data\/restore\?repository=%2Fbackups$/)
    assert.doesNotMatch(JSON.stringify(plugin.calls), /credentials/i)
  })

  it('see a backup of the swarm, but not its passphrase', async () => {
    refuse('AuthZPlugin.AuthZReq')
    await assert.rejects(api.swarmBackups.backUp('word'), { kind: 'forbidden' })
    assert.match(asked()[0] ?? '', /\/skep\/v1\/swarm\/backup$/)
    assert.doesNotMatch(JSON.stringify(plugin.calls), /passphrase/i)
  })

  it('see a sign-in, but not its token', async () => {
    const body = { IDToken: 'a.b.c', PublicKey: '' }
    await assert.rejects(new Client({ host: daemon.host }).json('POST', signInPath, { body }))
    const asked = plugin.calls.find((call) => String(call.body['RequestUri']).endsWith(signInPath))
    assert.deepEqual([asked?.body['RequestMethod'], asked?.body['RequestBody']], ['POST', undefined])
  })

  it('see that a stack follows a repository, but not its token or variables', async () => {
    refuse('AuthZPlugin.AuthZReq')
    const change = { URL: 'https://git.example.com/shop', Password: 'token', Variables: { KEY: 'value' } }
    await assert.rejects(api.stacks.follow('shop', change), { kind: 'forbidden' })
    assert.match(asked()[0] ?? '', /\/skep\/v1\/stacks\/shop\/source$/)
    assert.equal(plugin.calls.at(-1)?.body['RequestBody'], undefined)
  })

  it('decide about pings too', async () => {
    refuse('AuthZPlugin.AuthZReq')
    const socket = connect(daemon.socketPath)
    socket.write('GET /_ping HTTP/1.1\r\nHost: skep\r\nConnection: close\r\n\r\n')
    assert.match(await text(socket), /^HTTP\/1.1 403 /)
  })

  it('refuse a request before anything happens', async () => {
    refuse('AuthZPlugin.AuthZReq')
    await assert.rejects(api.containers.create({ Image: 'busybox' }), {
      kind: 'forbidden',
      message: 'authorization denied by plugin guard: not on Sundays',
    })
    assert.equal(daemon.deps.containers.containers.size, 0)
    assert.equal(plugin.calls.length, 1)
  })

  it('refuse an answer before any of it is sent, also of streams and connections', async () => {
    const id = await startCat()
    refuse('AuthZPlugin.AuthZRes')
    const refusal = { kind: 'forbidden', message: /denied by plugin guard: not on Sundays/ }
    await assert.rejects(api.system.version(), refusal)
    await assert.rejects(api.containers.logs(id, true, { stdout: true }), refusal)
    await assert.rejects(api.containers.attach(id, true, { stdout: true, stream: true }), refusal)
    await assert.rejects(api.containers.inspect('none'), refusal)
    await assert.rejects(api.containers.start(id), refusal)
  })

  it('leave streams, archives and connections as they are when they allow them', async () => {
    const events = await api.system.events({ since: '0', until: '1' })
    for await (const event of events) assert.fail(`unexpected: ${JSON.stringify(event)}`)
    const id = await startCat()
    assert.equal(await text(await api.containers.export(id)), 'an archive')
    await assert.rejects(api.containers.inspect('none'), { kind: 'notFound' })
    const socket = connect(daemon.socketPath)
    socket.write(
      `POST /containers/${id}/attach?stream=1&stdin=1&stdout=1 HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n`,
    )
    let received = ''
    socket.on('data', (chunk: Buffer) => (received += chunk.toString()))
    await eventually('the upgrade', () => received.includes('\r\n\r\n'))
    socket.end('hello')
    await eventually('the echo', () => received.endsWith('hello'))
  })

  describe('judge the request that the daemon acts on:', () => {
    const json = 'Content-Type: application/json'
    const privileged = '{"Image":"busybox","HostConfig":{"Privileged":true}}'
    const withHostConfig = (fields: string): string => `{"Image":"busybox","HostConfig":{${fields}}}`

    /** Returns the whole answer. */
    const post = (uri: string, headers: string[], content: string | Buffer): Promise<string> => {
      const body = Buffer.from(content)
      const length = headers.some((one) => one.includes('chunked')) ? [] : [`Content-Length: ${body.length}`]
      const head = [`POST ${uri} HTTP/1.1`, 'Host: skep', 'Connection: close', ...length, ...headers, '', '']
      const socket = connect(daemon.socketPath)
      socket.write(Buffer.concat([Buffer.from(head.join('\r\n')), body]))
      return text(socket)
    }
    const lastBody = (): string => Buffer.from(String(plugin.calls.at(-1)?.body['RequestBody']), 'base64').toString()
    const refusedAsAmbiguous = /^HTTP\/1.1 400 .*not allowed while an authorization plugin is active/s

    it('they see the body however it is sent', async () => {
      refuse('AuthZPlugin.AuthZReq')
      const chunked = `1\r\n{\r\n${(privileged.length - 1).toString(16)}\r\n${privileged.slice(1)}\r\n0\r\n\r\n`
      const upgrade = ['Connection: Upgrade', 'Upgrade: tcp']
      const ways: [uri: string, headers: string[], body?: string][] = [
        ['/containers/create', [json, 'Content-Type: text/plain']],
        ['/containers/create', ['content-type: Application/JSON ; charset=utf-16']],
        ['/containers/create', [json, 'Transfer-Encoding: chunked'], chunked],
        ['/containers/create', [json, 'Expect: 100-continue']],
        ['/containers/create', [json, ...upgrade]],
        ['/containers/create?next=/auth', [json]],
        ['/exec/one/start', [json, 'Content-Type: text/plain', ...upgrade]],
      ]
      for (const [uri, headers, body = privileged] of ways) {
        assert.match(await post(uri, headers, body), /HTTP\/1.1 403 /)
        assert.equal(lastBody(), privileged, headers.join())
      }
    })

    it('a body that they cannot read has no effect', async () => {
      const bodies: [headers: string[], body: string | Buffer][] = [
        [['Content-Type: text/plain', json], privileged],
        [[], privileged],
        [['Content-Type: application/x-www-form-urlencoded'], privileged],
        [[json, 'Content-Encoding: gzip'], gzipSync(privileged)],
        [[json], `\ufeff${privileged}`],
        [[json], `{"Image":"busybox"}${privileged}`],
        [[json], privileged.padEnd(5 * 1024 * 1024)],
      ]
      for (const [headers, body] of bodies)
        assert.match(await post('/containers/create', headers, body), /^HTTP\/1.1 400 /)
      assert.equal(daemon.deps.containers.containers.size, 0)
    })

    const ambiguous: [uri: string, body?: string][] = [
      ['/containers/create/'],
      ['/containers/%63reate'],
      ['/containers/create#/json'],
      ['http://skep/containers/create'],
      ['/v01.051/containers/create'],
      ['/containers/create??name=one'],
      ['/containers/create?%6eame=two'],
      ['/containers/create?name=three&name=four'],
      ['/containers/create?name=five&a=b;c'],
      ['/containers/create?name=six&a=%zz'],
      ['/containers/create', withHostConfig('"Privileged":true,"privileged":false')],
      ['/containers/create', withHostConfig('"Privileged":true,"Privil\\u0065ged":null')],
      ['/containers/create', withHostConfig('"Binds":["/srv:/srv"],"Bind\u017f":[]')],
      ['/containers/create', '{"Image":"busybox","HostConfig":{"CapDrop":["ALL"]},"HostConfig":{}}'],
    ]

    it('a request that can be read in two ways is refused', async () => {
      for (const [uri, body = privileged] of ambiguous)
        assert.match(await post(uri, [json], body), refusedAsAmbiguous, `${uri} ${body}`)
      assert.equal(daemon.deps.containers.containers.size, 0)
      for (const uri of ['/containers/%2Fweb/kill', '/images/a//b/tag', '/images/a/../b/tag'])
        assert.match(await post(uri, [], ''), refusedAsAmbiguous, uri)
      assert.match(await post('/volumes/create', [json], '{"Name":"a","name":"b"}'), refusedAsAmbiguous)
      const outputs = encodeURIComponent('[{"Type":"local","type":"image"}]')
      assert.match(await post(`/build?outputs=${outputs}`, [], ''), refusedAsAmbiguous)
    })

    it('the same requests are served without a plugin', async () => {
      authorization.remove('guard')
      for (const [uri, body = privileged] of ambiguous)
        assert.match(await post(uri, [json], body), /^HTTP\/1.1 201 /, `${uri} ${body}`)
    })

    it('the paths that Docker serves to SDKs are served', async () => {
      const get = (uri: string): Promise<string> => {
        const socket = connect(daemon.socketPath)
        socket.write(`GET ${uri} HTTP/1.1\r\nHost: skep\r\nConnection: close\r\n\r\n`)
        return text(socket)
      }
      const id = await startCat()
      assert.match(await get(`/v1.41/containers//${id}/json?a=//`), /^HTTP\/1.1 200 /)
      assert.equal(asked().at(-1), `AuthZPlugin.AuthZRes /v1.41/containers/${id}/json?a=//`)
      assert.match(await get('/v1.41/networks/'), /^HTTP\/1.1 200 /)
      assert.match(await get('/v1.41/volumes/'), refusedAsAmbiguous)
    })

    it('what has one meaning is served', async () => {
      const labels = { a: '":{"a', A: '\\', b: '}' }
      const body = JSON.stringify({ image: 'busybox', Labels: labels, Volumes: { '/a': {}, '/A': {} } })
      assert.match(await post('/v1.41/containers/create?name=%2Fweb&name=%2Fweb', [json], body), /^HTTP\/1.1 201 /)
      assert.deepEqual((await api.containers.inspect('/web')).Config?.Labels, labels)
    })
  })

  it('plugins that fail refuse everything, until they are disabled', async () => {
    decide = () => ({ Allow: true, Err: 'no database' })
    await assert.rejects(api.system.version(), {
      message: 'plugin guard failed with error: AuthZPlugin.AuthZReq: no database',
    })
    plugin[Symbol.dispose]()
    await assert.rejects(api.system.version(), /plugin guard failed with error: /)
    authorization.remove('guard')
    assert.equal(authorization.isActive, false)
    await api.system.version()
  })

  it('must exist, and be authorization plugins', async () => {
    const other = new PluginServer(['VolumeDriver'], () => ({}))
    await other.listen()
    const clock = { ...systemClock, setTimer: (_: number, run: () => void) => systemClock.setTimer(0, run) }
    let nowMs = 0
    const quick = { ...clock, monotonicMs: () => (nowMs += 10_000) }
    const strict = new AuthorizationPlugins({ plugins: other.plugins, clock: quick, log: nullLogger })
    await assert.rejects(strict.use(['guard']), /plugin guard: plugin "guard" is not an authorization plugin/)
    await assert.rejects(strict.use(['none']), /cannot use authorization plugin none: plugin "none" not found/)
    assert.deepEqual(strict.names, [])
    other[Symbol.dispose]()
  })

  it('are told who asks with a certificate, and are asked about connections of BuildKit', async () => {
    const grpc = createHttp2Server()
    const server = new ApiServer({
      routes: apiRoutes(fakeDeps()),
      logger: nullLogger,
      clock: systemClock,
      productVersion: currentRelease,
      reviewer: authorization,
      grpc: async (connection) => void grpc.emit('connection', connection),
    })
    try {
      const ca = await issueCertificate('ca')
      const [own, client] = [await issueCertificate('127.0.0.1', ca), await issueCertificate('client', ca)]
      const port = await server.listen(
        { kind: 'tcp', host: '127.0.0.1', port: 0 },
        { cert: own.pem, key: own.keyPem, clientCa: ca.pem },
      )
      const tls = { ca: ca.pem, cert: client.pem, key: client.keyPem, verify: true }
      await new EngineApi(new Client({ host: `tcp://127.0.0.1:${port}`, apiVersion: '1.51', tls })).system.version()
      const [{ body } = assert.fail('it was not asked')] = plugin.calls
      assert.deepEqual([body['User'], body['UserAuthNMethod']], ['client', 'TLS'])
      const [first] = body['RequestPeerCertificates'] as string[]
      assert.equal(
        Buffer.from(first ?? '', 'base64')
          .toString()
          .trim(),
        client.pem.trim(),
      )

      refuse('AuthZPlugin.AuthZReq')
      const plain = await server.listen({ kind: 'tcp', host: '127.0.0.1', port: 0 })
      const socket = connect(plain, '127.0.0.1')
      socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
      assert.equal(await text(socket), '')
      assert.equal(asked().at(-1), 'AuthZPlugin.AuthZReq /grpc')

      const secure = connectTls({ ...tls, host: '127.0.0.1', port, ALPNProtocols: ['h2'] })
      secure.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
      assert.equal(await text(secure), '')
      const { RequestUri: uri, User: user } = plugin.calls.at(-1)?.body ?? {}
      assert.deepEqual([uri, user], ['/grpc', 'client'])
    } finally {
      await server.close()
      grpc.close()
    }
  })
})
