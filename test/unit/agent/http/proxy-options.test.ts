import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { createSecureServer } from 'node:http2'
import { buffer } from 'node:stream/consumers'
import type { TLSSocket } from 'node:tls'
import { gunzipSync } from 'node:zlib'
import type { ProxyTask } from '#agent/http/proxy-state.js'
import { keyPairFor, LoopbackProxy, type RequestOptions } from '#test/support/http/loopback-proxy.js'
import { withPrograms } from '#test/support/skip.js'

/** The password is "secret". */
const users = new Map([['staff', 'ann:$2y$05$abcdefghijklmnopqrstuuOQiyCxlgf/oeuTqixKmWdcYUh4Hjl0a\n']])
const pageText = 'a line of text\n'.repeat(10_000)

withPrograms(describe, 'haproxy')('the options of a route at the proxy', () => {
  let proxy: LoopbackProxy
  let echo: ProxyTask
  /** It answers with the content type that the path names. */
  let site: ProxyTask

  before(async () => {
    proxy = await LoopbackProxy.create()
    echo = await proxy.startTask('echo')
    site = await proxy.startTask('site', ({ url = '' }, response) =>
      response.writeHead(200, { 'content-type': url.slice(1), server: 'own', 'x-a': 'own' }).end(pageText),
    )
    await proxy.apply({ users })
  })
  after(() => proxy.close())

  const locationOf = async (address: string, tls = true) => (await proxy.request(address, { tls })).headers.location

  it('redirects from other names in one step, with path and query', async () => {
    await proxy.serve('www.a.test=PORT redirect-from=a.test redirect-from=*.a.test, a.test/own=PORT', [echo])
    for (const tls of [false, true])
      for (const name of ['a.test', 'old.a.test'])
        assert.equal(await locationOf(`${name}/x?y=%20`, tls), 'https://www.a.test/x?y=%20')
    for (const address of ['www.a.test', 'a.test/own']) assert.equal(await proxy.status(address, { tls: true }), 200)
  })

  it("redirects to a name outside the swarm, without the swarm's ports", async () => {
    await proxy.serve('a.test=PORT redirect-www redirect-to=b.example, c.test=PORT https=off redirect-to=b.example', [
      echo,
    ])
    for (const tls of [false, true])
      for (const name of ['a.test', 'www.a.test', 'a.test:8080'])
        assert.equal(await locationOf(`${name}/x?y=%20`, tls), 'https://b.example/x?y=%20')
    assert.equal(await locationOf('c.test:8080/x', false), 'http://b.example/x')
  })

  it("keeps the route's cache headers off the proxy's own errors and redirects", async () => {
    const options = 'header=Cache-Control:max-age=9 header=CDN-Cache-Control:max-age=8 header=X-A:1'
    await proxy.serve(`a.test=PORT ${options}, b.test=PORT basic-auth=staff ${options}`, [site])
    await proxy.apply({ routes: [...proxy.state.routes, ...proxy.routes('idle', `c.test=PORT ${options}`)] })
    const summaryOf = async (name: string, tls = true): Promise<string> => {
      const { status, headers } = await proxy.request(name, { tls })
      return [status, headers['cache-control'], headers['cdn-cache-control'], headers['x-a']].join()
    }
    assert.equal(await summaryOf('a.test'), '200,max-age=9,max-age=8,1')
    assert.equal(await summaryOf('a.test', false), '308,private,,1')
    assert.equal(await summaryOf('b.test'), '401,no-store,,1')
    assert.equal(await summaryOf('c.test'), '503,no-store,,1')
  })

  it('speaks plain HTTP to the old task of an update that brings task-https', async () => {
    const ownPorts = { byRoutePort: { 443: proxy.taskPort }, tlsByRoutePort: { 443: false } }
    await proxy.serve('a.test=443 task-https', [{ ...echo, ownPorts }])
    assert.equal(await proxy.status('a.test', { tls: true }), 200)
    assert.equal(await proxy.configurator.findDrift(), undefined)
  })

  it('adds a slash to the prefix alone', async () => {
    await proxy.serve('a.test/app=PORT add-slash strip-prefix', [echo])
    assert.deepEqual([await locationOf('a.test/app'), await locationOf('a.test/app?x=/?')], ['/app/', '/app/?x=/?'])
    for (const path of ['/', '/x']) assert.equal((await proxy.echo(`a.test/app${path}`, { tls: true })).url, path)
  })

  it('sets and removes headers of its own route, and changes a value without a reload', async () => {
    const serve = (value: string) =>
      proxy.serve(
        `a.test=PORT hsts=1h header=${JSON.stringify(`X-A: ${value}`)} header=Server: header=A:1, b.test=PORT hsts=2h`,
        [site],
      )
    const headersOf = async (name: string, tls = true) => {
      const { headers } = await proxy.request(name, { tls })
      return [headers['x-a'], headers.server, headers.a, headers['strict-transport-security']]
    }
    await serve('first')
    assert.deepEqual(await headersOf('b.test'), ['own', 'own', undefined, 'max-age=7200'])
    assert.deepEqual(await headersOf('a.test', false), ['first', undefined, '1', undefined])
    const { loads } = proxy
    for (const value of [`'self' "a, b"; %[src] $HOME # \\1 | .a:x << }`, 'x'.repeat(4085)]) {
      await serve(value)
      assert.deepEqual(await headersOf('a.test'), [value, undefined, '1', 'max-age=3600'])
    }
    assert.equal(proxy.loads, loads)
    await proxy.load()
    assert.equal(await proxy.configurator.findDrift(), undefined)
  })

  it('compresses text for clients that accept it, but no event stream and no other route', async () => {
    await proxy.serve('a.test=PORT https=off', [site])
    await proxy.serve('a.test=PORT https=off compress, b.test=PORT https=off', [site])
    const headers = { 'accept-encoding': 'br, gzip' }
    for (const method of ['GET', 'POST']) {
      const [response] = (await once(
        proxy.open('a.test/text/html;charset=utf-8', { method, headers }).end(),
        'response',
      )) as [IncomingMessage]
      assert.deepEqual([response.headers['content-encoding'], response.headers.vary], ['gzip', 'Accept-Encoding'])
      assert.equal(String(gunzipSync(await buffer(response))), pageText)
    }
    for (const address of ['a.test/text/event-stream', 'a.test/image/png', 'b.test/text/html'])
      assert.equal((await proxy.request(address, { headers })).body, pageText, address)
    assert.equal((await proxy.request('a.test/text/html')).body, pageText)
  })

  it('speaks HTTPS to a task, before and after a reload', async () => {
    const { chainPem: cert, keyPem: key } = await keyPairFor('self-signed')
    const server = createSecureServer({ cert, key, allowHTTP1: true }, ({ httpVersion, socket }, response) =>
      response.end(`${httpVersion} ${String((socket as TLSSocket).servername)}`),
    )
    const task = await proxy.listen('tls', server)
    await proxy.serve('a.test=PORT', [task])
    await proxy.serve('a.test=PORT task-https, b.test=PORT task-https http2', [task])
    for (const isReloaded of [false, true]) {
      if (isReloaded) await proxy.load()
      for (const method of ['GET', 'POST']) {
        assert.equal((await proxy.request('a.test.:8443', { method, tls: true })).body, '1.1 a.test')
        assert.equal((await proxy.request('b.test', { method, tls: true })).body, '2.0 b.test')
      }
      assert.equal(await proxy.configurator.findDrift(), undefined)
    }
  })

  it('gives the task the user instead of the password, and lets only preflights pass without one', async () => {
    await proxy.serve(
      'a.test=PORT https=off basic-auth=staff strip-auth pass-preflight, b.test=PORT https=off basic-auth=staff',
      [echo],
    )
    const loginAt = async (name: string, options: RequestOptions) => {
      const { headers } = await proxy.echo(name, options)
      return [headers.authorization, headers['x-forwarded-user']]
    }
    const login = { auth: 'ann:secret', headers: { 'x-forwarded-user': 'root' } }
    assert.deepEqual(await loginAt('a.test', login), [undefined, 'ann'])
    assert.deepEqual(await loginAt('b.test', login), [`Basic ${btoa(login.auth)}`, undefined])
    const preflight = {
      method: 'OPTIONS',
      headers: { origin: 'https://c.test', 'access-control-request-method': 'PUT' },
    }
    assert.deepEqual(await loginAt('a.test', { ...preflight, auth: 'root:guess' }), [undefined, undefined])
    assert.equal(await proxy.status('b.test', preflight), 401)
    assert.equal(await proxy.status('a.test', { ...preflight, method: 'GET' }), 401)
    assert.equal(await proxy.status('a.test', { method: 'OPTIONS' }), 401)
  })
})
