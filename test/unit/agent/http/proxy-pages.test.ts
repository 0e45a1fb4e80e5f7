import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { AccessLog } from '#agent/http/access-log.js'
import type { ProxyState, ProxyTask } from '#agent/http/proxy-state.js'
import { RequestMeter } from '#agent/http/request-meter.js'
import { WakeSocket } from '#agent/http/wake-socket.js'
import { nullLogger } from '#base/log.js'
import { requestsOf } from '#model/monitoring/request-figures.js'
import { pageBytesMax, type MaintenanceRules } from '#model/stacks/stack-maintenance.js'
import { systemClock } from '#sys/system-clock.js'
import { eventually } from '#test/support/eventually.js'
import { LoopbackProxy } from '#test/support/http/loopback-proxy.js'
import { withPrograms } from '#test/support/skip.js'

withPrograms(describe, 'haproxy')('the maintenance page in HAProxy', () => {
  const label = [
    'a.test=PORT https=optional',
    '*.wild.test=PORT https=off header="Cache-Control: max-age=600"',
    'closed.test=PORT https=off allow=192.0.2.0/24',
  ].join()
  const nobody: MaintenanceRules = { allowedSubnets: [], retryAfterSeconds: 600 }
  const pageOf = (page: string | Buffer): Partial<ProxyState> => ({ pages: new Map([['web', Buffer.from(page)]]) })
  let proxy: LoopbackProxy
  let task: ProxyTask

  const stateOf = (maintenance: MaintenanceRules | undefined, change: Partial<ProxyState>): ProxyState => ({
    ...proxy.state,
    routes: [
      ...proxy.routes('web', label).map((route) => ({ ...route, maySleep: true, ...(maintenance && { maintenance }) })),
      ...proxy.routes('other', 'other.test=PORT https=off'),
    ],
    tasks: new Map(['web', 'other'].map((id) => [id, [task]])),
    ...change,
  })
  const apply = (maintenance?: MaintenanceRules, change: Partial<ProxyState> = {}): Promise<void> =>
    proxy.apply(stateOf(maintenance, change))

  beforeEach(async () => {
    proxy = await LoopbackProxy.create()
    task = await proxy.startTask('one')
  })
  afterEach(() => proxy.close())

  it('answers for the routes of its stack, without a reload, and is not counted', async () => {
    await apply()
    await apply(nobody)
    for (const [address, options] of [
      ['a.test', {}],
      ['a.test/x', { tls: true, method: 'POST', body: 'x' }],
      ['b.wild.test/%41', {}],
    ] as const) {
      const { status, headers, body } = await proxy.request(address, options)
      assert.deepEqual([status, headers['retry-after'], headers['cache-control']], [503, '600', 'no-store'])
      assert.equal(headers['content-type'], 'text/html; charset=utf-8')
      assert.match(body, /<h1>Down for maintenance<\/h1>/)
    }
    assert.equal(await proxy.status('closed.test'), 403)
    assert.equal(await proxy.status('other.test'), 200)
    assert.equal(await proxy.status('a.test/.well-known/skep/health'), 200)
    await apply()
    assert.equal(await proxy.status('a.test'), 200)
    assert.equal(proxy.loads, 1)

    const accessLog = new AccessLog(proxy.directory)
    const entries = await eventually('all requests are logged', async () => {
      const { Entries } = await accessLog.readPage({})
      return Entries.length === 6 ? Entries : undefined
    })
    const marked = entries.filter(({ Maintenance }) => Maintenance)
    assert.deepEqual(
      marked.map(({ Status, ServiceID, TaskID }) => [Status, ServiceID, TaskID].join()),
      Array(3).fill('503,web,'),
    )
    const deps = { isProxyRunning: () => false, findService: () => undefined, newId: () => 'id', clock: systemClock }
    const { counts } = await new RequestMeter({ ...deps, directory: proxy.directory, accessLog }).measure()
    assert.equal(
      counts.reduce((sum, one) => sum + requestsOf(one), 0),
      3,
    )
  })

  it('lets the listed visitors pass, in both families and behind a trusted proxy', async () => {
    const settings = { ...proxy.state.settings, trustedProxies: ['127.0.0.9/32'] }
    await apply({ ...nobody, allowedSubnets: ['127.0.0.2/31', '::1/128', '2001:db8::/33'] }, { settings })
    const from = (localAddress: string, told = '127.0.0.2'): Promise<number> =>
      proxy.status('a.test', { localAddress, headers: { 'x-forwarded-for': told } })
    assert.deepEqual([await from('127.0.0.3'), await from('127.0.0.4')], [200, 503])
    assert.equal(await proxy.status('a.test', { host: '::1' }), 200)
    for (const [told, status] of [
      ['2001:db8:7fff::1', 200],
      ['2001:db8:8000::1', 503],
      ['nonsense', 503],
    ] as const)
      assert.equal(await from('127.0.0.9', told), status, told)
    assert.equal(await proxy.status('closed.test', { localAddress: '127.0.0.3' }), 403)
  })

  it('answers the challenges of the swarm, and passes on only those of a service', async () => {
    await apply(nobody, { orderedNames: ['a.test'] })
    const path = '/.well-known/acme-challenge/token'
    assert.equal((await proxy.request(`a.test${path}`)).body, 'token.thumb-print')
    assert.equal((await proxy.echo(`b.wild.test${path}`)).url, path)
    for (const rest of ['?page=admin', '/more', '.php'])
      assert.equal(await proxy.status(`b.wild.test${path}${rest}`), 503)
    assert.equal(await proxy.status(`b.wild.test${path}`, { method: 'POST' }), 503)
  })

  it("sends any bytes of the user's page, up to the limit, even with the smallest buffers", async () => {
    const page = Buffer.alloc(pageBytesMax, Buffer.from([...Array(256).keys()]))
    page.write('%[src] ${HOME} \\" \'\r\n\r\nHTTP/1.1 200 OK\n#')
    const settings = { ...proxy.state.settings, headerBytesMax: 16 * 1024 }
    for (const maintenance of [nobody, undefined]) {
      await apply(maintenance, { ...pageOf(page), settings, tasks: new Map() })
      const [response] = (await once(proxy.open('b.wild.test').end(), 'response')) as [IncomingMessage]
      assert.deepEqual([response.statusCode, response.headers['content-type']], [503, 'text/html'])
      assert.ok(page.equals(await buffer(response)))
    }
    await apply(nobody, pageOf('<p>Zurück um 9</p>'))
    const { headers, body } = await proxy.request('a.test')
    assert.deepEqual([headers['content-type'], body], ['text/html; charset=utf-8', '<p>Zurück um 9</p>'])
    assert.equal(readdirSync(join(proxy.directory, 'pages')).length, 1)
  })

  it("gives the user's page in place of the plain 503 while no task is ready", async () => {
    await apply(undefined, { ...pageOf('soon'), tasks: new Map() })
    for (const method of ['GET', 'POST']) {
      const { status, headers, body } = await proxy.request('a.test', { method })
      assert.deepEqual(
        [status, headers['retry-after'], headers['cache-control'], body],
        [503, '30', 'no-store', 'soon'],
      )
    }
    assert.match((await proxy.request('other.test')).body, /^503: The service has no task/)
    await apply()
    assert.equal(await proxy.status('a.test'), 200)
  })

  it('wakes no sleeping service, and answers for one that cannot wake', async () => {
    const woken: string[] = []
    const wake = async (id: string): Promise<void> => void woken.push(id)
    const socket = new WakeSocket({ directory: proxy.directory, wake, clock: proxy.clock, log: nullLogger })
    proxy.scope.defer(() => socket.close())
    const follow = (maintenance: MaintenanceRules | undefined, sleep: 'asleep' | 'failed'): Promise<void> => {
      const state = stateOf(maintenance, { ...pageOf('soon'), tasks: new Map(), sleepers: new Map([['web', sleep]]) })
      return socket.follow(state, () => proxy.apply(state))
    }
    await follow(nobody, 'asleep')
    for (const path of ['/', '/.well-known/acme-challenge/token'])
      assert.equal((await proxy.request(`a.test${path}`)).body, 'soon')
    assert.deepEqual(woken, [])
    await follow(undefined, 'failed')
    assert.equal((await proxy.request('a.test')).body, 'soon')
  })
})
