import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import { connect, type AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { PassThrough } from 'node:stream'
import { CopyProxy } from '#dashboard/server/copy-proxy.js'
import { listCopySites } from '#dashboard/server/copy-sites.js'

const serviceOf = (ID: string, routes: string, ports = '') => ({
  ID,
  Spec: { Labels: { 'skep.sealed.http': routes, 'skep.sealed.ports': ports } },
})
const sites = listCopySites([
  serviceOf('web', 'shop.example.com=8000', '81:8000, 5432:5432, 8080:80'),
  serviceOf('api', 'shop.example.com/api=3001 strip-prefix, grpc.example.com=50051 http2'),
])

describe("the dashboard's view of a sealed copy", () => {
  let task: Server
  let proxy: CopyProxy
  let origin: string
  let cookie: string
  let asked: string | undefined

  const get = (path: string, init: RequestInit = {}): Promise<Response> =>
    fetch(`${origin}${path}`, { redirect: 'manual', headers: { cookie }, ...init })

  before(async () => {
    task = createServer((request, response) => {
      const { url, headers } = request
      response.setHeader('Location', 'https://shop.example.com/login?next=1')
      response.setHeader('Set-Cookie', ['session=1; Domain=shop.example.com; Path=/', 'skep-dashboard-1=other'])
      void text(request).then((body) =>
        response.end([url, headers.host, headers.origin, headers.cookie, body].join('|')),
      )
    })
    await once(task.listen(0, '127.0.0.1'), 'listening')
    proxy = await CopyProxy.start(sites[0] ?? assert.fail(), async ({ serviceId }) => {
      asked = serviceId
      const input = connect((task.address() as AddressInfo).port, '127.0.0.1')
      return { input, output: input.pipe(new PassThrough()) }
    })
    origin = new URL(proxy.url).origin
    cookie = (await fetch(proxy.url, { redirect: 'manual' })).headers.get('set-cookie')?.split(';')[0] ?? ''
  })
  after(async () => {
    await proxy[Symbol.asyncDispose]()
    task.close()
  })

  it('offers the names and ports that speak HTTP', () => {
    assert.deepEqual(
      sites.map(({ name }) => name),
      ['shop.example.com', 'port 8080'],
    )
  })

  it('admits only the browser that has opened its address first', async () => {
    assert.equal((await fetch(proxy.url)).status, 401)
    assert.equal((await get('/', { headers: {} })).status, 401)
    assert.equal((await get('/', { headers: { cookie, origin: 'http://other.example' } })).status, 403)
  })

  it("asks the task under the original's name, and keeps redirects and cookies in the copy", async () => {
    const answer = await get('/cart', { method: 'POST', body: 'a=1', headers: { cookie: `${cookie}; own=2`, origin } })
    assert.equal(await answer.text(), '/cart|shop.example.com|https://shop.example.com|own=2|a=1')
    assert.equal(answer.headers.get('location'), `${origin}/login?next=1`)
    assert.equal(answer.headers.get('set-cookie'), 'session=1; Path=/')
  })

  it('routes by whole segments of the path', async () => {
    assert.deepEqual([await (await get('/api/rows')).text(), asked], ['/rows|shop.example.com|||', 'api'])
    assert.deepEqual([await (await get('/apiary')).text(), asked], ['/apiary|shop.example.com|||', 'web'])
  })
})
