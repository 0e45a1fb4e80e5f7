import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { WebSocket } from 'ws'
import { socketPath, socketProtocol } from '#dashboard/protocol.js'
import { defineCall, defineStream } from '#dashboard/server/operation.js'
import { encodeRedacted } from '#dashboard/server/redact.js'
import type { DashboardServer } from '#dashboard/server/server.js'
import { PageSocket, signIn, startDashboardServer } from '../../support/dashboard/dashboard-socket.js'
import { eventually } from '../../support/eventually.js'

/** These operations never call the daemon. */
const noDaemon = 'unix:///nonexistent/skep.sock'

async function statusOf(url: string, headers: Record<string, string> = {}): Promise<number | undefined> {
  const [response] = (await once(get(url, { headers, agent: false }), 'response')) as [IncomingMessage]
  return response.resume().statusCode
}

function upgradeStatusOf(server: DashboardServer, key: string, headers: Record<string, string>): Promise<number> {
  return new Promise((resolve) => {
    const socket = new WebSocket(server.origin + socketPath, [socketProtocol, key], { headers })
    socket.on('open', () => resolve(101))
    socket.on('error', ({ message }) => resolve(Number(/\d{3}$/.exec(message)?.[0])))
  })
}

describe("the dashboard's server", () => {
  it('refuses pages and files without the token', async () => {
    await using server = await startDashboardServer(noDaemon)
    for (const path of ['/', '/?token=', '/?token=wrong', '/nodes', '/assets/main.js'])
      assert.equal(await statusOf(server.origin + path), 401, path)
  })

  it('takes a token once, and names the next one', async () => {
    const announced: string[] = []
    await using server = await startDashboardServer(noDaemon, { onSignIn: (url) => announced.push(url) })
    const first = server.signInUrl
    assert.equal(await statusOf(first), 200)
    assert.equal(await statusOf(first), 401)
    assert.equal(await statusOf(announced[0] ?? ''), 200)
  })

  it('serves every page to a second tab, but gives the key only for the token', async () => {
    await using server = await startDashboardServer(noDaemon)
    const { cookie, key } = await signIn(server)
    const response = await fetch(`${server.origin}/services/web`, { headers: { cookie } })
    assert.equal(response.status, 200)
    assert.ok(!(await response.text()).includes(key))
    assert.match(response.headers.get('content-security-policy') ?? '', /^default-src 'none'; script-src 'self';/)
    assert.doesNotMatch(response.headers.get('content-security-policy') ?? '', /unsafe/)
    assert.equal(await statusOf(`${server.origin}/assets/main.js`, { cookie }), 200)
    assert.equal(await statusOf(`${server.origin}/assets/other.js`, { cookie }), 404)
  })

  it('refuses another Host or Origin, without using up the token', async () => {
    await using server = await startDashboardServer(noDaemon)
    const url = server.signInUrl
    const { port } = new URL(url)
    assert.equal(await statusOf(url, { host: `other.test:${port}` }), 403)
    for (const origin of ['http://other.test', 'http://127.0.0.1:1', 'null'])
      assert.equal(await statusOf(url, { origin }), 403, origin)
    assert.equal(await statusOf(url, { host: `localhost:${port}` }), 200)
  })

  it('opens the WebSocket only for the key from its own page, and not for the cookie', async () => {
    await using server = await startDashboardServer(noDaemon)
    const { cookie, key } = await signIn(server)
    const { origin } = server
    assert.equal(await upgradeStatusOf(server, 'none', { origin, cookie }), 401)
    assert.equal(await upgradeStatusOf(server, cookie.split('=')[1] ?? '', { origin }), 401)
    assert.equal(await upgradeStatusOf(server, key, {}), 403)
    assert.equal(await upgradeStatusOf(server, key, { origin: 'http://127.0.0.1:1' }), 403)
    assert.equal(await upgradeStatusOf(server, key, { origin: 'http://other.test', host: 'other.test' }), 403)
    assert.equal(await upgradeStatusOf(server, key, { origin }), 101)
  })

  it('says that a port is in use', async () => {
    await using server = await startDashboardServer(noDaemon)
    const port = Number(new URL(server.origin).port)
    await assert.rejects(startDashboardServer(noDaemon, { port }), /cannot listen on port \d+: it is in use/)
  })

  it('runs only listed operations, and with --read-only only those that read', async () => {
    let changes = 0
    const operations = {
      read: defineCall('read', async () => ({ Env: ['PASSWORD=swordfish'] })),
      change: defineCall('write', async () => changes++),
      terminal: defineStream('write', async function* () {
        yield changes++
      }),
    }
    await using server = await startDashboardServer(noDaemon, { operations, readOnly: true })
    const page = await PageSocket.open(server)
    assert.deepEqual(await page.start(1, 'read'), { type: 'end', id: 1, value: { Env: ['PASSWORD'] } })
    const kinds = []
    for (const name of ['change', 'terminal', 'constructor']) {
      const answer = await page.start(2, name)
      kinds.push(answer.type === 'error' && answer.kind)
    }
    assert.deepEqual(kinds, ['forbidden', 'forbidden', 'notFound'])
    assert.equal(changes, 0)
  })

  it('holds a stream back until the page confirms, and ends it with the socket', async () => {
    let produced = 0
    let hasEnded = false
    const operations = {
      ping: defineCall('read', async () => produced),
      count: defineStream('read', async function* () {
        try {
          while (produced < 1_000) yield ++produced
        } finally {
          hasEnded = true
        }
      }),
    }
    await using server = await startDashboardServer(noDaemon, { operations })
    const page = await PageSocket.open(server)
    await page.start(1, 'count')
    for (let count = 1; count < 16; count++) await page.receive()
    assert.deepEqual(await page.start(2, 'ping'), { type: 'end', id: 2, value: 16 })
    page.send({ type: 'ack', id: 1 })
    assert.deepEqual(await page.receive(), { type: 'item', id: 1, value: 17 })
    page.socket.close()
    await eventually('the end of the stream', () => hasEnded)
    assert.equal(produced, 17)
  })

  it("passes the page's input to a stream, until the page cancels it", async () => {
    const echo = defineStream('write', (_context, _input: undefined, sent: AsyncIterable<string>) => sent)
    await using server = await startDashboardServer(noDaemon, { operations: { echo } })
    const page = await PageSocket.open(server)
    page.send({ type: 'start', id: 1, name: 'echo', input: undefined })
    page.send({ type: 'send', id: 1, value: 'ls' })
    assert.deepEqual(await page.receive(), { type: 'item', id: 1, value: 'ls' })
    page.send({ type: 'cancel', id: 1 })
    assert.deepEqual(await page.receive(), { type: 'end', id: 1 })
  })

  it('closes a socket that sends something else than its messages', async () => {
    await using server = await startDashboardServer(noDaemon)
    for (const text of ['{', 'null', '{"type":"start","id":1}']) {
      const { socket } = await PageSocket.open(server)
      socket.send(text)
      assert.equal((await once(socket, 'close'))[0], 1008, text)
    }
  })

  it('removes secrets and the values of variables at any depth', () => {
    const message = {
      JoinTokens: { Worker: 'swordfish' },
      PreviousSpec: { Hooks: [{ Env: ['A=swordfish=1', 'B'] }] },
      Labels: { to: 'rest:https://backup:swordfish@nas.test/repo', team: 'shop' },
      LogDriver: { Options: { 'splunk-token': 'swordfish', tag: 'web' } },
      Options: { o: 'addr=nas.test,password=sword,,fish,vers=3' },
    }
    const labels = { Labels: { 'traefik.http.middlewares.a.basicauth.users': 'ann:$2y$05$hash', api_token: 'hunter2' } }
    assert.doesNotMatch(encodeRedacted(labels), /hash|hunter2/)
    assert.deepEqual(JSON.parse(encodeRedacted(message)), {
      PreviousSpec: { Hooks: [{ Env: ['A', 'B'] }] },
      Labels: { to: 'rest:https://backup:(hidden)@nas.test/repo', team: 'shop' },
      LogDriver: { Options: { 'splunk-token': '(hidden)', tag: 'web' } },
      Options: { o: 'addr=nas.test,password=(hidden),vers=3' },
    })
  })
})
