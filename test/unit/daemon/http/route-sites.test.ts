import { strict as assert } from 'node:assert'
import type { IncomingMessage, RequestListener } from 'node:http'
import { join } from 'node:path'
import { answerWithinMs } from '#agent/network/ask-port.js'
import { checkSocket } from '#agent/http/proxy-checks.js'
import type { ProxyTask } from '#agent/http/proxy-state.js'
import { usualPorts } from '#daemon/http/visit.js'
import { listRouteChecks } from '#daemon/sites/route-sites.js'
import type { NodeId, ServiceId } from '#model/ids.js'
import { describeSiteState, type SiteVerdict } from '#model/monitoring/site.js'
import { TaskState } from '#model/task-state.js'
import { task as newTask } from '#test/support/cluster/objects.js'
import { eventually } from '#test/support/eventually.js'
import { issueCertificate } from '#test/support/http/issue-certificate.js'
import { LoopbackProxy } from '#test/support/http/loopback-proxy.js'
import { withPrograms } from '#test/support/skip.js'
import { CertificateFixture } from '../../manager/http/fixture.js'

const name = 'shop.internal'

withPrograms(describe, 'haproxy')('whether a route answers', () => {
  let swarm: CertificateFixture
  let proxy: LoopbackProxy
  let task: ProxyTask
  let requests: IncomingMessage[]
  let answer: RequestListener

  /** Gives the store and the proxy the same route. Without `validMs`, the proxy lacks its certificate. */
  async function serve(label: string, validMs?: number): Promise<void> {
    const { httpPort, httpsPort } = proxy.state.settings
    await swarm.setConfig({ httpPort, httpsPort })
    await swarm.route('web', label.replaceAll('PORT', '80'))
    const issued = validMs === undefined ? [] : [await issueCertificate(name, await issueCertificate('root'), validMs)]
    const certificates = issued.map(({ pem, keyPem }) => ({ names: [name], chainPem: pem, keyPem }))
    await proxy.serve(label, [task], { certificates })
  }

  const check = async (ports?: number[]): Promise<string> => describeSiteState(await judge(ports))

  async function judge(ports = [proxy.state.settings.httpPort, proxy.state.settings.httpsPort]): Promise<SiteVerdict> {
    const deps = {
      view: swarm.store.view(),
      clock: swarm.clock,
      ids: swarm.manager.ids,
      signal: new AbortController().signal,
      usualPorts,
      lookUp: () => assert.fail('no name is looked up'),
      askOnNode: async () => undefined,
      proxy: { ports, checkSocket: join(proxy.directory, checkSocket) },
    }
    const [site = assert.fail('no site')] = listRouteChecks(deps, ({ id }) => id === 'web')
    return site.run()
  }

  before(async () => {
    proxy = await LoopbackProxy.create()
    task = await proxy.startTask('one', (request, response) => {
      requests.push(request)
      answer(request, response)
    })
  })
  after(() => proxy.close())
  beforeEach(async () => {
    swarm = await CertificateFixture.start()
    const running = newTask('one', { serviceId: 'web' as ServiceId, nodeId: 'n1' as NodeId })
    await swarm.write((tx) =>
      tx.create('task', { ...running, status: { ...running.status, state: TaskState.running } }),
    )
    requests = []
    answer = (_, response) => response.end()
  })
  afterEach(() => swarm[Symbol.asyncDispose]())

  it("gets past the route's guards, with the path and scheme of a visitor's request", async () => {
    await serve(`${name}/api=PORT strip-prefix allow=192.0.2.0/24`, 3_600_000)
    assert.equal(await check(), 'answers')
    assert.deepEqual(
      requests.map(({ method, url, headers }) => [method, url, headers.host, headers['x-forwarded-proto']]),
      [['GET', '/', name, 'https']],
    )
    assert.equal(await proxy.status(`${name}/api`, { tls: true }), 403)
  })

  it('fails by an error or a broken connection, but not by a refusal', async () => {
    await serve(`${name}=PORT https=off`)
    const states = { 401: 'answers: status 401', 501: 'answers: status 501', 500: 'does not answer: status 500' }
    for (const [status, state] of Object.entries(states)) {
      answer = (_, response) => response.writeHead(Number(status)).end()
      assert.equal(await check(), state)
    }
    answer = ({ socket }) => socket.destroy()
    assert.equal(await check(), 'does not answer: status 502')
  })

  it('gets a second attempt, as a visitor does', async () => {
    await serve(`${name}=PORT https=off`)
    answer = ({ socket }, response) => (requests.length === 1 ? socket.destroy() : response.end())
    assert.deepEqual([await check(), requests.length], ['answers', 2])
  })

  it('follows no redirect to another name or route', async () => {
    await swarm.route('admin', `${name}/admin=80 https=off`)
    await serve(`${name}=PORT https=off`)
    for (const location of ['/admin/users', 'http://other.internal/']) {
      requests = []
      answer = (_, response) => response.writeHead(302, { location }).end()
      assert.deepEqual([await check(), requests.length], ['answers', 1])
    }
  })

  it('fails by an expired certificate and by a proxy without its port, and waits for a first certificate', async () => {
    await serve(`${name}=PORT`, -60_000)
    assert.equal(await check(), 'does not answer: its certificate has expired')
    assert.match(await check([]), /^does not answer: the proxy on .* does not listen$/)
    await serve(`${name}=PORT`)
    assert.equal(await check(), 'not ready: no certificate yet')
  })

  it('gives up on a program that hangs', async () => {
    await serve(`${name}=PORT https=off`)
    // With this setting only the task is asked, so the clock cannot cut another request short.
    const { httpPort, httpsPort } = proxy.state.settings
    await swarm.setConfig({ httpPort, httpsPort, proxyProtocolSources: ['127.0.0.0/8'] })
    answer = () => undefined
    const verdict = judge()
    await eventually('the task has the request', () => requests.length > 0)
    await swarm.clock.advance(answerWithinMs)
    assert.deepEqual(await verdict, { State: 'fails', Detail: 'timeout after 10 s', IsSilent: true })
  })
})
