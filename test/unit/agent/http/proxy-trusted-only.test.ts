import { strict as assert } from 'node:assert'
import type { ProxyTask } from '#agent/http/proxy-state.js'
import { LoopbackProxy, type RequestOptions } from '#test/support/http/loopback-proxy.js'
import { withPrograms } from '#test/support/skip.js'

const cdn = '127.0.0.10'

withPrograms(describe, 'haproxy')('an origin behind a CDN', () => {
  let proxy: LoopbackProxy
  let task: ProxyTask

  const serve = (label: string, trustedProxies: string[]): Promise<void> =>
    proxy.serve(label, [task], { settings: { ...proxy.state.settings, trustedProxies }, orderedNames: ['a.test'] })
  const told = (visitor: string): RequestOptions => ({
    headers: { 'x-forwarded-for': visitor, 'x-forwarded-proto': 'https' },
  })
  const statusesFrom = (options: RequestOptions, address = 'a.test'): Promise<number[]> =>
    Promise.all([false, true].map((tls) => proxy.status(address, { ...options, tls })))

  before(async () => {
    proxy = await LoopbackProxy.create()
    task = await proxy.startTask('one')
  })
  after(() => proxy.close())

  it('admits only trusted proxies, on both ports and in both families, and allow= judges their visitors', async () => {
    const label = 'a.test=PORT trusted-proxy-only allow=192.0.2.0/24 allow=127.0.0.1 allow=::1'
    await serve(label, [`${cdn}/32`])
    assert.deepEqual(await statusesFrom({ ...told('192.0.2.7'), localAddress: cdn }), [200, 200])
    assert.deepEqual(await statusesFrom({ ...told('198.51.100.7'), localAddress: cdn }), [403, 403])
    for (const host of ['127.0.0.1', '::1']) assert.deepEqual(await statusesFrom({ ...told(cdn), host }), [403, 403])
    await serve(label, ['::1/128'])
    assert.deepEqual(await statusesFrom({ ...told('192.0.2.7'), host: '::1' }), [200, 200])
  })

  it('admits nobody while no proxy is trusted, but answers challenges and health checks', async () => {
    await serve('a.test=PORT trusted-proxy-only redirect-www', [])
    for (const name of ['a.test', 'www.a.test'])
      assert.deepEqual(await statusesFrom({ ...told('192.0.2.7'), localAddress: cdn }, name), [403, 403])
    for (const path of ['acme-challenge/token', 'skep/health'])
      assert.deepEqual(await statusesFrom({}, `a.test/.well-known/${path}`), [200, 200])
  })

  it('lets no other spelling of a closed path through an open route', async () => {
    await serve('a.test=PORT https=optional, a.test/admin=PORT trusted-proxy-only', [`${cdn}/32`])
    const statuses = await Promise.all(
      ['/', '/admin', '//admin', '/%61dmin', '/ADMIN'].map((path) => proxy.status(`a.test${path}`)),
    )
    assert.deepEqual(statuses, [200, 403, 400, 400, 400])
  })

  it("removes a direct client's CDN headers, once the swarm can tell it from its CDN", async () => {
    const names = ['cf-connecting-ip', 'cf_connecting_ip', 'true-client-ip', 'fastly-client-ip', 'cf-ipcountry']
    const headers = Object.fromEntries([...names, 'x-client-ip-hint'].map((name) => [name.toUpperCase(), '192.0.2.7']))
    const passed = async (localAddress: string): Promise<string[]> => {
      const echo = await proxy.echo('a.test', { headers, localAddress })
      assert.ok('x-client-ip-hint' in echo.headers)
      return names.filter((name) => name in echo.headers)
    }
    await serve('a.test=PORT https=off', [])
    assert.deepEqual(await passed(cdn), names)
    await serve('a.test=PORT https=off', [`${cdn}/32`])
    assert.deepEqual([await passed(cdn), await passed('127.0.0.1')], [names, []])
  })

  it('serves https=off to the HTTPS visitors of a trusted proxy', async () => {
    await serve('a.test=PORT https=off', [`${cdn}/32`])
    assert.deepEqual(await statusesFrom({ ...told('192.0.2.7'), localAddress: cdn }), [200, 404])
  })
})
