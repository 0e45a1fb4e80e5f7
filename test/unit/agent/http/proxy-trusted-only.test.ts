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

  it('removes the forwarding headers of CDNs and balancers, unless a trusted proxy sends them', async () => {
    const names =
      `cf-connecting-ip cf_connecting_ip cf-connecting-ipv6 true-client-ip fastly-client-ip client-ip cf-ipcountry
      cf-visitor x-azure-clientip cloudfront-viewer-address cloudfront-forwarded-proto x-forwarded forwarded-for
      x-original-forwarded-for x-envoy-external-address x-remote-addr x-original-url front-end-https x-host proxy`.split(
        /\s+/,
      )
    const others = ['x-client-ip-hint', 'x-user-address', 'x-client-id', 'cf-ray', 'cf-access-jwt-assertion']
    const headers = Object.fromEntries([...names, ...others].map((name) => [name.toUpperCase(), '192.0.2.7']))
    const passed = async (localAddress: string): Promise<string[]> => {
      const echo = await proxy.echo('a.test', { headers, localAddress })
      for (const name of others) assert.ok(name in echo.headers, name)
      return names.filter((name) => name in echo.headers)
    }
    await serve('a.test=PORT https=off', [])
    assert.deepEqual(await passed(cdn), [])
    await serve('a.test=PORT https=off', [`${cdn}/32`])
    assert.deepEqual([await passed(cdn), await passed('127.0.0.1')], [names, []])
  })

  it('serves https=off to the HTTPS visitors of a trusted proxy', async () => {
    await serve('a.test=PORT https=off', [`${cdn}/32`])
    assert.deepEqual(await statusesFrom({ ...told('192.0.2.7'), localAddress: cdn }), [200, 404])
  })
})
