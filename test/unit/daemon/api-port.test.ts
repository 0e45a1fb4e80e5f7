import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { connect as connectHttp2, createServer as createHttp2Server } from 'node:http2'
import { connect, type Socket } from 'node:net'
import { PassThrough } from 'node:stream'
import { apiRoutes } from '#api/routes.js'
import { ApiServer } from '#api/server.js'
import type { UsersBackend } from '#api/users/backend.js'
import { strangerLimits } from '#api/users/strangers.js'
import { nullLogger } from '#base/log.js'
import { Client } from '#client/client.js'
import { formatKey, parseKey, type PortableKey } from '#client/config/contexts/portable-key.js'
import { redeemInvitation } from '#client/config/contexts/redeem.js'
import type { TlsMaterial } from '#client/config/contexts/tls-material.js'
import { parseHost } from '#client/host.js'
import { HttpClient } from '#client/http.js'
import { createApiPortDialer } from '#client/manager-dialer.js'
import { UsersClient } from '#client/users.js'
import { ApiPort, closeGraceMs } from '#daemon/users/api-port.js'
import { UserSessions } from '#manager/users/user-sessions.js'
import { parseInvitation } from '#model/access/invitation.js'
import { connectionUserPath, redeemPath, whoamiPath, type WhoamiJson } from '#model/access/user-json.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '#test/support/eventually.js'
import { fakeDeps } from '#test/support/api/fake-backends.js'
import { freePort } from '#test/support/free-port.js'
import { issueCertificate } from '#test/support/http/issue-certificate.js'
import { socket, usersFixture, type UsersFixture } from '../manager/users/fixture.js'

describe('the API port', function () {
  this.timeout(60_000)
  let swarm: UsersFixture
  let server: ApiServer
  let apiPorts: ApiPort[]
  let port: number
  let key: PortableKey
  let grpcConnections: number
  /** Each stands for a manager. */
  const hosts = ['127.0.0.1', '127.0.0.2']

  const clientWith = (tls: TlsMaterial, host = '127.0.0.1'): HttpClient =>
    new HttpClient(parseHost(`${host}:${port}`, true), { ca: key.ca, ...tls, verify: true })

  function startHttp2(tls: TlsMaterial): Promise<unknown> {
    const session = connectHttp2(`https://127.0.0.1:${port}`, { ca: key.ca, ...tls }).on('error', () => undefined)
    return new Promise((resolve) => session.once('close', resolve))
  }

  beforeEach(async () => {
    port = await eventually('a port is free', () => freePort().then((one) => (one < 30_000 || one > 32_767) && one))
    swarm = await usersFixture(port)
    await swarm.setPort(port, hosts)
    const { store, clock, control } = swarm
    const sessions = new UserSessions({ store, clock, noteKeyUse: control.noteKeyUse, barrier: async () => undefined })
    const deps = fakeDeps()
    const users: UsersBackend = {
      ...deps.users,
      openSession: (credential, close) => sessions.open(credential, close),
      listAddresses: () => hosts.map((host) => `${host}:${port}`),
    }
    Object.assign(deps.swarm, { control: () => control })
    grpcConnections = 0
    const grpc = async (connection: NodeJS.EventEmitter): Promise<void> => {
      grpcConnections++
      createHttp2Server().emit('connection', connection)
      await once(connection, 'close')
    }
    server = new ApiServer({
      routes: apiRoutes({ ...deps, users }),
      logger: nullLogger,
      clock,
      productVersion: '1',
      grpc,
    })
    let listening = 0
    apiPorts = hosts.map(
      (host) =>
        new ApiPort({
          store,
          clock,
          log: nullLogger,
          listen: (_, tls) => server.listenForUsers({ host, port }, tls, users).finally(() => listening++),
        }),
    )
    await clock.advance(0)
    await eventually('the port is open', () => listening === hosts.length)
    key = await redeemInvitation(parseInvitation(await swarm.create({ role: 'admin', stacks: [] })), systemClock)
  })
  afterEach(async () => {
    for (const one of apiPorts) one[Symbol.dispose]()
    await server.close()
  })

  it("refuses every kind of request without a key, and with another certificate of a user's name", async () => {
    const other = await issueCertificate('ci')
    for (const tls of [{}, { cert: other.pem, key: other.keyPem }]) {
      const [client, refusal] = [clientWith(tls), { kind: 'unauthorized' }]
      for (const path of ['/_ping', '/v1.44/info', whoamiPath, redeemPath, '/none'])
        await assert.rejects(client.json('GET', path), refusal)
      await assert.rejects(client.json('POST', `${connectionUserPath}?name=ci`), refusal)
      await assert.rejects(client.json('POST', '/build', { stream: new PassThrough(), whenAsked: true }), refusal)
      await assert.rejects(client.hijack('POST', '/session'), refusal)
      await startHttp2(tls)
    }
    assert.equal(grpcConnections, 0)
  })

  it("does not let a user's connection name another user", () =>
    assert.rejects(clientWith(key).json('POST', `${connectionUserPath}?name=ada`), { kind: 'forbidden' }))

  it('keeps the user of a forced command when the connection turns to gRPC', async () => {
    const host = `tcp://127.0.0.1:${await server.listen({ kind: 'tcp', host: '127.0.0.1', port: 0 })}`
    const users = new UsersClient(new Client({ host }))
    await assert.rejects(users.connectAs(''), /cannot connect as user ""/)
    const startAs = async (name: string): Promise<unknown> => {
      const connection = await users.connectAs(name)
      connection
        .on('error', () => undefined)
        .resume()
        .write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
      return new Promise((resolve) => connection.once('end', () => connection.destroy()).once('close', resolve))
    }
    await startAs('nobody')
    assert.equal(grpcConnections, 0)
    const ended = startAs('ci')
    await eventually('gRPC is served', () => grpcConnections === 1)
    await swarm.update({ role: 'viewer' })
    await ended
  })

  it('limits the size and rate of requests without a key, and serves users of the same address', async () => {
    const redeem = (Secret: string) =>
      clientWith({}).json('POST', redeemPath, { body: { Name: 'ci', Secret, PublicKey: '' } })
    await assert.rejects(redeem('x'.repeat(strangerLimits.bodyBytes)), /at most 4096 bytes/)
    await Promise.allSettled(Array.from({ length: 60 }, () => redeem('wrong')))
    await assert.rejects(redeem('wrong'), { kind: 'exhausted' })
    await assert.rejects(clientWith({}).json('GET', '/_ping'), { kind: 'exhausted' })
    assert.equal((await clientWith(key).json<WhoamiJson>('GET', whoamiPath)).Name, 'ci')
    await swarm.clock.advance(1_000)
    await assert.rejects(redeem('wrong'), { kind: 'unauthorized' })
  })

  it("limits the number and age of connections without a key, and ends a user's only with the user", async () => {
    let isUserConnected = true
    const ended = startHttp2(key).then(() => (isUserConnected = false))
    await eventually('gRPC is served', () => grpcConnections === 1)
    const { connectionsPerAddress, lifetimeMs } = strangerLimits
    const idle = Array.from({ length: connectionsPerAddress + 5 }, () =>
      connect(port, '127.0.0.1')
        .on('error', () => undefined)
        .resume(),
    )
    const countOpen = (): number => idle.filter(({ destroyed }) => !destroyed).length
    await eventually('the oldest are closed', () => countOpen() === connectionsPerAddress)
    await clientWith(key).json('GET', whoamiPath)
    await swarm.clock.advance(lifetimeMs)
    await eventually('all are closed', () => countOpen() === 0)
    assert.ok(isUserConnected)
    await swarm.control.removeUser('ci', socket)
    await ended
  })

  it('ends open gRPC connections when it is closed', async () => {
    const ended = startHttp2(key)
    await eventually('gRPC is served', () => grpcConnections === 1)
    await swarm.setPort(0)
    await swarm.clock.advance(0)
    await assert.rejects(clientWith(key).json('GET', whoamiPath), /Cannot connect/)
    await swarm.clock.advance(closeGraceMs)
    await ended
  })

  it('still answers a request during which it is closed', async () => {
    const { listUsers } = swarm.control
    swarm.control.listUsers = async () => {
      await swarm.setPort(0)
      await swarm.clock.advance(0)
      return listUsers()
    }
    assert.equal((await clientWith(key).json<unknown[]>('GET', '/skep/v1/users')).length, 1)
  })

  it('renews its certificate when the addresses change', async () => {
    await clientWith(key, '127.0.0.2').json('GET', whoamiPath)
    await swarm.setPort(port, ['swarm.example.com'])
    await swarm.clock.advance(0)
    const isRenewed = () =>
      assert.rejects(clientWith(key, '127.0.0.2').json('GET', whoamiPath), /altnames/).then(() => true)
    await eventually('the old address is gone', isRenewed)
    const dialer = createApiPortDialer([`127.0.0.2:${port}`], { ...key, verify: true }, systemClock)
    await assert.rejects(dialer.connect(), /no certificate for this address: .*--api-address/)
    await clientWith(key).json('GET', whoamiPath)
  })

  it('is reached at another manager when the one in use stops', async () => {
    const dialer = createApiPortDialer([`127.0.0.1:${port}`], { ...key, verify: true }, systemClock)
    for (const [index, host] of hosts.entries()) {
      assert.equal(((await dialer.connect()) as Socket).on('error', () => undefined).remoteAddress, host)
      apiPorts[index]?.[Symbol.dispose]()
    }
    await assert.rejects(dialer.connect(), /cannot use any manager of the swarm:\n {2}127.0.0.1:.*\n {2}127.0.0.2:/)
  })

  it('has a read repeated at another manager if its own dies, but never a write', async () => {
    const dialer = createApiPortDialer([`127.0.0.1:${port}`], { ...key, verify: true }, systemClock)
    const users = new UsersClient(new Client({ host: `tcp://127.0.0.1:${port}`, dial: () => dialer.connect() }))
    const { listUsers } = swarm.control
    swarm.control.listUsers = () => {
      apiPorts[0]?.[Symbol.dispose]()
      return listUsers()
    }
    assert.equal((await users.list())[0]?.Name, 'ci')
    swarm.control.removeUser = async () => apiPorts[1]?.[Symbol.dispose]()
    await assert.rejects(users.remove('ci'), /socket hang up|ECONNRESET/)
    await assert.rejects(users.list(), /stopped, locked or demoted/)
  })

  it('takes invitations and keys with the quotes and line breaks of a paste', async () => {
    const invitation = await swarm.create({ name: 'ada' })
    for (const quotes of ['""', "''", '``', '“”']) {
      const paste = (word: string): string => `\ufeff${quotes[0]}${word.replace(/.{60}/g, '$&\r\n  ')}${quotes[1]}\r\n`
      assert.deepEqual(parseInvitation(paste(invitation)), parseInvitation(invitation))
      assert.deepEqual(parseKey(paste(formatKey(key))), key)
    }
    assert.throws(() => parseKey(invitation), /contains an invitation: run "skep context join/)
  })

  it('has keys that fit into one word, and does not quote a damaged one', () => {
    assert.match(formatKey(key), /^[\w-]+$/)
    assert.deepEqual(parseKey(`${formatKey(key)}\n`), key)
    assert.throws(() => parseKey(formatKey(key).slice(0, -9)), /: SKEP_KEY contains no key: .{0,100}$/)
  })
})
