import { strict as assert } from 'node:assert'
import { createConnection } from 'node:net'
import { text } from 'node:stream/consumers'
import type { ProxyTask } from '#agent/http/proxy-state.js'
import { LoopbackProxy, type Echo } from '#test/support/http/loopback-proxy.js'
import { withPrograms } from '#test/support/skip.js'

/** Both have the password "secret". */
const users = new Map([
  ['staff', 'ann:$2y$05$abcdefghijklmnopqrstuuOQiyCxlgf/oeuTqixKmWdcYUh4Hjl0a\n'],
  [
    'guests',
    'bob:$6$saltsalt$TVLlQcbpFVof5W3Yz4DTP6gRstiNuHwwTt6GLc1E5n0U0aDehy0S5knV8wiOQSpT0Y77vwPZN.Pq.H91p5hVO1\n',
  ],
])

withPrograms(describe, 'haproxy')('the rules of the proxy', () => {
  let proxy: LoopbackProxy
  let one: ProxyTask
  let two: ProxyTask

  before(async () => {
    proxy = await LoopbackProxy.create()
    one = await proxy.startTask('one')
    two = await proxy.startTask('two')
    await proxy.apply({ users })
  })
  after(() => proxy.close())

  const serveTwo = (first: string, second: string): Promise<void> =>
    proxy.apply({
      routes: [...proxy.routes('first', first), ...proxy.routes('second', second)],
      tasks: new Map([
        ['first', [one]],
        ['second', [two]],
      ]),
    })
  const taskOf = async (address: string): Promise<string> => (await proxy.echo(address, { tls: true })).task
  const sendRaw = (request: string): Promise<string> => {
    const socket = createConnection(proxy.state.settings.httpPort, '127.0.0.1')
    socket.write(`${request}\r\nconnection: close\r\n\r\n`)
    return text(socket)
  }

  it('matches a name in any case, with a port or a final dot, and before a wildcard', async () => {
    await serveTwo('app.example.test=PORT, 192.0.2.1=PORT, [2001:db8::1]=PORT', '*.example.test=PORT')
    for (const name of ['app.example.test', 'APP.Example.test:8443', 'app.example.test.', '192.0.2.1:443'])
      assert.equal(await taskOf(name), 'one', name)
    for (const host of ['[2001:db8::1]', '[2001:DB8::1]:8443'])
      assert.equal((await proxy.echo('x', { tls: true, servername: '', headers: { host } })).task, 'one')
    assert.equal(await taskOf('other.example.test'), 'two')
    for (const name of ['example.test', 'a.b.example.test', 'app.example.test.evil.test'])
      assert.equal(await proxy.status(name), 404, name)
  })

  it('takes the longest prefix of whole segments', async () => {
    await serveTwo('a.test=PORT, a.test/api/v2=PORT', 'a.test/api=PORT')
    const expected = {
      '/': 'one',
      '/api': 'two',
      '/api?x': 'two',
      '/api/v1': 'two',
      '/apiary': 'one',
      '/api/v2/x': 'one',
    }
    for (const [path, task] of Object.entries(expected)) assert.equal(await taskOf(`a.test${path}`), task, path)
  })

  it('strips a prefix on request, and leaves the rest of the path as it is', async () => {
    await proxy.serve('a.test/v1.0+x=PORT strip-prefix, a.test/kept=PORT', [one])
    const expected = {
      '/v1.0+x': '/',
      '/v1.0+x?a=b': '/?a=b',
      '/v1.0+x/a%2Fb//C|?q': '/a%2Fb//C|?q',
      '/kept/%zz': '/kept/%zz',
    }
    for (const [path, url] of Object.entries(expected))
      assert.equal((await proxy.echo(`a.test${path}`, { tls: true })).url, url)
    assert.equal((await proxy.echo('a.test/v1.0+x', { tls: true })).headers['x-forwarded-prefix'], '/v1.0+x')
  })

  it('redirects to https and from www, with a port only for a client that named one', async () => {
    await proxy.serve('a.test=PORT redirect-www, b.test=PORT https=off redirect-www, c.test=PORT https=optional', [one])
    const { httpsPort } = proxy.state.settings
    const locationOf = async (address: string, tls = false) => (await proxy.request(address, { tls })).headers.location
    assert.equal(await proxy.status('a.test', { method: 'POST' }), 308)
    assert.equal(await locationOf('a.test:1/x?y=%20'), `https://a.test:${httpsPort}/x?y=%20`)
    assert.equal(await locationOf('a.test/x'), 'https://a.test/x')
    assert.equal(await locationOf('www.a.test/x'), 'https://a.test/x')
    assert.equal(await locationOf('www.a.test:9443/x', true), 'https://a.test:9443/x')
    assert.equal(await locationOf('www.b.test/x'), 'http://b.test/x')
    assert.equal(await locationOf('www.b.test:81/x'), 'http://b.test:81/x')
    assert.deepEqual([await proxy.status('b.test'), await proxy.status('b.test', { tls: true })], [200, 404])
    assert.deepEqual([await proxy.status('c.test'), await proxy.status('c.test', { tls: true })], [200, 200])
  })

  it('sends HSTS only over https, and only for routes that ask', async () => {
    await proxy.serve('a.test=PORT hsts=1h https=optional, b.test=PORT', [one])
    const headerOf = async (name: string, tls: boolean) =>
      (await proxy.request(name, { tls })).headers['strict-transport-security']
    assert.equal(await headerOf('a.test', true), 'max-age=3600')
    assert.equal(await headerOf('a.test', false), undefined)
    assert.equal(await headerOf('b.test', true), undefined)
  })

  it('keeps a client with its task by a cookie, until that task goes', async () => {
    await proxy.serve('a.test=PORT sticky https=off', [one, two])
    const first = await proxy.request('a.test')
    const { task } = JSON.parse(first.body) as Echo
    assert.deepEqual(first.headers['set-cookie'], [`skep_task=${task}; Path=/; HttpOnly; SameSite=Lax`])
    for (const cookie of [`skep_task=${task}`, `a=b; skep_task=${task}; skep_task=other`]) {
      for (const method of ['GET', 'GET', 'POST', 'POST']) {
        const { headers, body } = await proxy.request('a.test', { method, headers: { cookie } })
        assert.deepEqual([(JSON.parse(body) as Echo).task, headers['set-cookie']], [task, undefined])
      }
    }
    const other = task === 'one' ? two : one
    await proxy.serve('a.test=PORT sticky https=off', [other])
    const moved = await proxy.request('a.test', { headers: { cookie: `skep_task=${task}` } })
    assert.match(String(moved.headers['set-cookie']), new RegExp(`^skep_task=${other.id};`))
  })

  it('admits only the allowed addresses, of both families', async () => {
    await proxy.serve(
      'a.test=PORT https=off allow=127.0.0.4/30 allow=127.0.1.1, b.test=PORT https=off allow=::/127, c.test=PORT https=off allow=0.0.0.0/0',
      [one],
    )
    const expected = { '127.0.0.3': 403, '127.0.0.4': 200, '127.0.0.7': 200, '127.0.0.8': 403, '127.0.1.1': 200 }
    for (const [localAddress, status] of Object.entries(expected))
      assert.equal(await proxy.status('a.test', { localAddress }), status, localAddress)
    assert.equal(await proxy.status('a.test', { headers: { 'x-forwarded-for': '127.0.0.4' } }), 403)
    assert.deepEqual([await proxy.status('b.test'), await proxy.status('b.test', { host: '::1' })], [403, 200])
    assert.deepEqual([await proxy.status('c.test'), await proxy.status('c.test', { host: '::1' })], [200, 403])
  })

  it("admits only the users of the route's secret, and asks for no password before the redirect", async () => {
    await proxy.serve('a.test=PORT basic-auth=staff, b.test=PORT basic-auth=guests, c.test=PORT basic-auth=gone', [one])
    const statusAs = (name: string, auth: string) => proxy.status(name, { tls: true, auth })
    assert.equal(await proxy.status('a.test'), 308)
    assert.match(String((await proxy.request('a.test', { tls: true })).headers['www-authenticate']), /^Basic realm=/)
    // The second round finds the logins of the first in the cache.
    for (let round = 0; round < 2; round++) {
      assert.deepEqual([await statusAs('a.test', 'ann:secret'), await statusAs('b.test', 'bob:secret')], [200, 200])
      assert.deepEqual([await statusAs('a.test', 'ann:wrong'), await statusAs('a.test', 'bob:secret')], [401, 401])
      assert.equal(await statusAs('c.test', 'ann:secret'), 401)
    }
    assert.match(await proxy.command('show table logins'), /used:2\b/)
    await proxy.apply({ users: new Map([...users, ['staff', users.get('guests') ?? '']]) })
    assert.deepEqual([await statusAs('a.test', 'ann:secret'), await statusAs('a.test', 'bob:secret')], [401, 200])
  })

  it('lets no other spelling of a path get around its guard', async () => {
    const routes = ['a.test', 'a.test/admin/public', '*.b.test'].map((address) => `${address}=PORT https=off`)
    const guarded = ['a.test/admin', '*.b.test/admin', 'x.b.test/own'].map(
      (at) => `${at}=PORT https=off allow=192.0.2.1`,
    )
    await proxy.serve([...routes, ...guarded].join(), [one])
    const spellings = [
      '//admin',
      '/%61dmin',
      '/admin%2fx',
      '/ADMIN',
      '/admin;x/y',
      '/admin\\x',
      '/%61dmin/%zz',
      '/admin%00',
    ]
    const dotted = ['/./admin', '/x/../admin', '/x/%2e%2E/admin', '/x/..;/admin', '/admin/public/..%2fx']
    for (const name of ['a.test', 'y.b.test'])
      for (const path of [...spellings, ...dotted])
        assert.match(String(await proxy.status(name + path)), /^40[03]$/, name + path)
    assert.equal(await proxy.status('a.test/%61dmin/PUBLIC'), 400)
    for (const path of [`/%61dmin/${'%'.repeat(7000)}`, '/x;\\..\\admin', '/;%2fx/admin'])
      assert.equal(await proxy.status(`a.test${path}`), 400, path)
    assert.equal(await proxy.status('x.b.test/OWN'), 400)
    assert.equal(await proxy.status('a.test/admin', { headers: { host: 'a.test/admin/public' } }), 400)
    for (const target of ['admin', 'admin/x', '/admin#x', 'http://a.test/admin'])
      assert.match(await sendRaw(`GET ${target} HTTP/1.1\r\nhost: a.test`), /^HTTP\/1.1 40[03]/, target)
    for (const path of ['//x', '/Administration', '/a;to=%2Fb', '/.hidden/..x', '/admin/public/%41'])
      assert.equal((await proxy.echo(`a.test${path}`)).url, path)
  })

  it('answers challenges before redirects and guards, but only for names that the swarm orders', async () => {
    const path = '/.well-known/acme-challenge/to-K_en1'
    const routes = 'a.test=PORT allow=192.0.2.1 basic-auth=staff, [2001:db8::1]=PORT, mail.test=PORT https=off'
    await proxy.serve(routes, [one], { orderedNames: ['a.test', '2001:db8::1'] })
    for (const name of ['a.test', 'A.test.:80', '[2001:db8::1]', '[2001:db8::1]:80'])
      assert.equal((await proxy.request(name + path)).body, 'to-K_en1.thumb-print', name)
    assert.equal((await proxy.echo(`mail.test${path}`)).url, path)
    assert.equal(await proxy.status(`unknown.test${path}`), 404)
    assert.equal(await proxy.status('a.test/.well-known/acme-challenge/<b>'), 308)
    await proxy.apply({ orderedNames: [] })
    assert.equal(await proxy.status(`a.test${path}`), 308)
  })

  it('says in a short page that there is no route or no task', async () => {
    await proxy.serve('a.test=PORT https=off', [])
    assert.match((await proxy.request('b.test')).body, /^404: No service has a route/)
    assert.match((await proxy.request('a.test')).body, /^503: The service has no task/)
  })

  describe('with trusted proxies', () => {
    const claims = {
      'x-forwarded-for': '198.51.100.1, 192.0.2.7, 127.0.0.9',
      'x-forwarded-proto': 'https',
      'x-forwarded-host': 'outer.test',
      'x-forwarded-port': '443',
      'x-forwarded-prefix': '/outer',
      'x-real-ip': '192.0.2.7',
      forwarded: 'for=192.0.2.7',
    }
    const forwardingOf = ({ headers }: Echo) =>
      Object.fromEntries(Object.keys(claims).map((name) => [name, headers[name]]))
    const trust = (...trustedProxies: string[]) =>
      proxy.apply({ settings: { ...proxy.state.settings, trustedProxies } })
    after(() => trust())

    for (const trusted of [[], ['127.0.0.8/29']]) {
      it(`replaces the forwarding headers of a client that is not among ${trusted.length} trusted subnets`, async () => {
        await trust(...trusted)
        await proxy.serve('a.test=PORT https=optional', [one])
        assert.deepEqual(forwardingOf(await proxy.echo('a.test', { headers: claims })), {
          'x-forwarded-for': '127.0.0.1',
          'x-forwarded-proto': 'http',
          'x-forwarded-host': 'a.test',
          'x-forwarded-port': '80',
          'x-forwarded-prefix': undefined,
          'x-real-ip': '127.0.0.1',
          forwarded: 'for=127.0.0.1;proto=http',
        })
        const { headers } = await proxy.echo('a.test', { host: '::1', tls: true })
        assert.deepEqual([headers['x-forwarded-for'], headers.forwarded], ['::1', 'for="[::1]";proto=https'])
      })
    }

    it('removes the spellings with underscores, which CGI, PHP and WSGI read as forwarding headers', async () => {
      await proxy.serve('a.test=PORT https=off', [one])
      const sent = { X_Forwarded_For: '192.0.2.7', 'x-forwarded_proto': 'https', x_real_ip: '192.0.2.7', x_own: '1' }
      const { headers } = await proxy.echo('a.test', { headers: sent })
      assert.deepEqual(
        Object.keys(headers).filter((name) => name.includes('_')),
        ['x_own'],
      )
    })

    it('believes a trusted proxy about the scheme and the client, but not about addresses before the client', async () => {
      await trust('127.0.0.8/29')
      await proxy.serve('a.test=PORT allow=192.0.2.7, b.test=PORT allow=198.51.100.1', [one])
      const options = { localAddress: '127.0.0.10', headers: claims }
      assert.deepEqual(forwardingOf(await proxy.echo('a.test', options)), {
        ...claims,
        forwarded: 'for=192.0.2.7;proto=https;host="outer.test"',
        'x-forwarded-for': `${claims['x-forwarded-for']}, 127.0.0.10`,
      })
      assert.equal(await proxy.status('b.test', options), 403)
      const withChain = (chain: string) => ({ ...options, headers: { ...claims, 'x-forwarded-for': chain } })
      assert.equal(await proxy.status('b.test', withChain('198.51.100.1, unknown')), 403)
      assert.equal(await proxy.status('a.test', withChain('::ffff:192.0.2.7')), 200)
    })
  })
})
