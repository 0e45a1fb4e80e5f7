import { strict as assert } from 'node:assert'
import { connect, createServer as createHttp2Server } from 'node:http2'
import { createServer } from 'node:net'
import { parseListenAddress } from '#api/listen.js'
import { apiRoutes } from '#api/routes.js'
import { ApiServer, type TlsFiles } from '#api/server.js'
import { nullLogger } from '#base/log.js'
import { Client } from '#client/client.js'
import { EngineApi } from '#client/engine.js'
import { systemClock } from '#sys/system-clock.js'
import { fakeDeps } from '../../support/api/fake-backends.js'
import { issueCertificate } from '../../support/http/issue-certificate.js'

const noSockets = { pid: 1, env: {} }

describe('listen addresses', () => {
  it('are parsed as by dockerd -H', () => {
    const read = (host: string, tls = false) => parseListenAddress(host, tls, noSockets)
    assert.deepEqual(read('unix:///run/skep.sock'), [{ kind: 'unix', path: '/run/skep.sock' }])
    assert.deepEqual(read('/run/skep.sock'), [{ kind: 'unix', path: '/run/skep.sock' }])
    assert.deepEqual(read('tcp://0.0.0.0:4000'), [{ kind: 'tcp', host: '0.0.0.0', port: 4000 }])
    assert.deepEqual(read('tcp://'), [{ kind: 'tcp', host: '127.0.0.1', port: 2375 }])
    assert.deepEqual(read('tcp://[::1]', true), [{ kind: 'tcp', host: '::1', port: 2376 }])
    assert.throws(() => read('unix://run/skep.sock'), /absolute path/)
    assert.throws(() => read('npipe://x'), /use unix:/)
    assert.throws(() => read('tcp://a:99999'), /tcp:\/\/HOST:PORT expected/)
    assert.throws(() => read('fd://'), /no sockets found/)
  })

  it('can be sockets of the service manager', () => {
    const activation = { pid: 42, env: { LISTEN_PID: '42', LISTEN_FDS: '2', LISTEN_FDNAMES: 'api:metrics' } }
    assert.deepEqual(parseListenAddress('fd://', false, activation), [
      { kind: 'fd', fd: 3 },
      { kind: 'fd', fd: 4 },
    ])
    assert.deepEqual(parseListenAddress('fd://metrics', false, activation), [{ kind: 'fd', fd: 4 }])
    assert.deepEqual(parseListenAddress('fd://3', false, activation), [{ kind: 'fd', fd: 3 }])
    assert.throws(() => parseListenAddress('fd://other', false, activation), /gave no socket other/)
    assert.throws(() => parseListenAddress('fd://', false, { ...activation, pid: 43 }), /no sockets found/)
  })
})

describe('a listening API server', () => {
  let server: ApiServer
  beforeEach(() => {
    server = new ApiServer({
      routes: apiRoutes(fakeDeps()),
      logger: nullLogger,
      clock: systemClock,
      productVersion: '0.1.0',
    })
  })
  afterEach(() => server.close())
  const ping = (client: Client) => new EngineApi(client).system.version()

  it('reports a port that is in use', async () => {
    const holder = createServer()
    await new Promise<void>((resolve) => holder.listen(0, '127.0.0.1', resolve))
    const bound = holder.address()
    const port = typeof bound === 'object' && bound ? bound.port : 0
    await assert.rejects(server.listen({ kind: 'tcp', host: '127.0.0.1', port }), /address already in use/)
    await new Promise((resolve) => holder.close(resolve))
  })

  it('serves TLS, and only clients with a certificate of the client CA', async () => {
    const ca = await issueCertificate('ca')
    const [serverCert, clientCert, stranger] = [
      await issueCertificate('127.0.0.1', ca),
      await issueCertificate('client', ca),
      await issueCertificate('client', await issueCertificate('other')),
    ]
    const tls: TlsFiles = { cert: serverCert.pem, key: serverCert.keyPem, clientCa: ca.pem }
    const port = await server.listen({ kind: 'tcp', host: '127.0.0.1', port: 0 }, tls)
    const host = `tcp://127.0.0.1:${port}`
    await ping(new Client({ host, tls: { ca: ca.pem, cert: clientCert.pem, key: clientCert.keyPem, verify: true } }))
    await assert.rejects(
      ping(new Client({ host, tls: { ca: ca.pem, cert: stranger.pem, key: stranger.keyPem, verify: true } })),
    )
    await assert.rejects(ping(new Client({ host, tls: { ca: ca.pem, verify: true } })))
    await assert.rejects(
      ping(new Client({ host, tls: { verify: true, cert: clientCert.pem, key: clientCert.keyPem } })),
    )
    await assert.rejects(ping(new Client({ host })), /Client sent an HTTP request to an HTTPS server\./)
  })

  it('hands connections that begin with HTTP/2 to gRPC, with TLS and without', async () => {
    const grpc = createHttp2Server((incoming, answer) => void incoming.pipe(answer))
    const own = new ApiServer({
      routes: apiRoutes(fakeDeps()),
      logger: nullLogger,
      clock: systemClock,
      productVersion: '0.1.0',
      grpc: (connection) => {
        grpc.emit('connection', connection)
        return new Promise((resolve) => connection.once('close', resolve))
      },
    })
    try {
      const ca = await issueCertificate('ca')
      const certificate = await issueCertificate('127.0.0.1', ca)
      const tls: TlsFiles = { cert: certificate.pem, key: certificate.keyPem }
      for (const [scheme, port] of [
        ['http', await own.listen({ kind: 'tcp', host: '127.0.0.1', port: 0 })],
        ['https', await own.listen({ kind: 'tcp', host: '127.0.0.1', port: 0 }, tls)],
      ] as const) {
        const session = connect(`${scheme}://127.0.0.1:${port}`, { ca: ca.pem })
        for (const text of ['first', 'second']) {
          const call = session.request({ ':method': 'POST', ':path': '/moby.buildkit.v1.Control/Info' })
          call.setEncoding('utf8').end(text)
          assert.equal((await call.toArray()).join(''), text, scheme)
        }
        session.close()
        const api = new Client({
          host: `tcp://127.0.0.1:${port}`,
          ...(scheme === 'https' && { tls: { ca: ca.pem, verify: true } }),
        })
        await ping(api)
      }
    } finally {
      await own.close()
    }
  })
})
