import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import * as http from 'node:http'
import * as https from 'node:https'
import { must } from '#base/assert.js'
import { checkNames } from '#daemon/doctor/name-findings.js'
import { traceRoute } from '#daemon/http/route-trace.js'
import type { VisitDeps } from '#daemon/http/visit.js'
import type { ProxyTask } from '#agent/http/proxy-state.js'
import { routeStatuses } from '#manager/http/status.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { freePort } from '#test/support/free-port.js'
import { issueCertificate, type Issued } from '#test/support/http/issue-certificate.js'
import { LoopbackProxy } from '#test/support/http/loopback-proxy.js'
import { withPrograms } from '#test/support/skip.js'
import { CertificateFixture } from '../../manager/http/fixture.js'

const never = new AbortController().signal
const name = 'shop.internal'
const [frontAddress, frontPeer] = ['127.0.0.5', '127.0.0.6']
/** No node or interface has this form of a loopback address. */
const foreign = (address: string): string => `::ffff:${address}`
const textOf = (findings: readonly Finding[]): string =>
  findings.map(({ Level, Check, Message, Remedy }) => `${Level} ${Check}: ${Message} -> ${Remedy ?? ''}`).join('\n')

withPrograms(describe, 'haproxy')('a site as its visitors see it', () => {
  let swarm: CertificateFixture
  let proxy: LoopbackProxy
  let task: ProxyTask
  let edge: Issued
  let front: https.Server
  let usualPorts: VisitDeps['usualPorts']
  let addresses: string[]
  let taskRequests: string[]
  let answerAsTask: http.RequestListener
  let answerAsFront: http.RequestListener

  const forward =
    (scheme: 'http' | 'https', headers: http.OutgoingHttpHeaders = {}): http.RequestListener =>
    (request, response) => {
      const options = { tls: scheme === 'https', method: request.method, localAddress: frontPeer, servername: name }
      const told = { 'x-forwarded-for': '198.51.100.7', 'x-forwarded-proto': 'https', ...headers }
      proxy
        .open(`${request.headers.host}${request.url}`, { ...options, headers: told })
        .once('response', (answer) => answer.pipe(response.writeHead(answer.statusCode ?? 0, answer.headers)))
        .end()
    }
  const answer =
    (status: number, headers: http.OutgoingHttpHeaders = {}, body = ''): http.RequestListener =>
    (_, response) =>
      void response.writeHead(status, headers).end(body)
  const listen = async (server: http.Server, port: number, address: string): Promise<void> => {
    await once(server.listen(port, address), 'listening')
    proxy.scope.defer(() => server.close().closeAllConnections())
  }
  const startFront = async (port: number, address: string): Promise<https.Server> => {
    const server = https.createServer({ cert: edge.pem, key: edge.keyPem }, (...args) => answerAsFront(...args))
    await listen(server, port, address)
    return server
  }
  /** Gives the store and the proxy the same routes and settings. */
  const serve = async (label: string, trustedProxies: string[] = []): Promise<void> => {
    const settings = { ...proxy.state.settings, trustedProxies }
    await swarm.setConfig({ httpPort: settings.httpPort, httpsPort: settings.httpsPort, trustedProxies })
    await swarm.route('web', label.replaceAll('PORT', '80'))
    const certificates = label.includes('https=off') ? [] : [{ ...(await swarm.issued(name)), names: [name] }]
    await proxy.serve(label, [task], { settings, certificates })
  }
  const trusted = [`${frontPeer}/32`]
  const deps = (): VisitDeps => ({
    lookUp: async () => addresses,
    clock: swarm.clock,
    ids: swarm.manager.ids,
    usualPorts,
  })
  const doctor = async (): Promise<string> => textOf((await checkNames(deps(), swarm.store.view(), never)).findings)
  const trace = async (url = name): Promise<Finding[]> => {
    const view = swarm.store.view()
    const statuses = routeStatuses(view, swarm.clock.nowMs()).map((one) => ({
      ...one,
      HealthyTasks: 1,
      DesiredTasks: 1,
    }))
    return (await traceRoute({ ...deps(), view, statuses, signal: never }, url)).Steps
  }
  const traceFaults = async (url?: string): Promise<string> =>
    textOf((await trace(url)).filter(({ Level }) => Level !== 'ok'))
  const expectWorking = async (url?: string): Promise<void> =>
    assert.deepEqual([await doctor(), await traceFaults(url)], ['', ''])
  /** Doctor only warns of names, and the trace has the level. */
  const expectFault = async (level: Finding['Level'], pattern: RegExp): Promise<void> => {
    const [ofDoctor, ofTrace] = [await doctor(), await traceFaults()]
    assert.match(ofDoctor, new RegExp(`^warning name: ${name} .*${pattern.source}[^\n]*$`, 'i'))
    assert.match(ofTrace, new RegExp(`^${level} port: .*${pattern.source}[^\n]*$`, 'i'))
  }

  before(async () => {
    proxy = await LoopbackProxy.create()
    task = await proxy.startTask('one', (request, response) => {
      taskRequests.push(`${request.method} ${request.url}`)
      answerAsTask(request, response)
    })
    edge = await issueCertificate(name, await issueCertificate('edge'))
    front = await startFront(proxy.state.settings.httpsPort, frontAddress)
  })
  after(() => proxy.close())
  beforeEach(async () => {
    swarm = await CertificateFixture.start()
    usualPorts = { http: proxy.state.settings.httpPort, https: proxy.state.settings.httpsPort }
    addresses = [foreign(frontAddress)]
    taskRequests = []
    answerAsTask = answer(204)
    answerAsFront = forward('https')
  })
  afterEach(() => swarm[Symbol.asyncDispose]())

  it('finds the swarm behind a CDN, trusted or not, without a request to a task', async () => {
    await serve(`${name}=PORT`)
    assert.deepEqual([await doctor(), taskRequests], ['', []])
    assert.match(
      textOf(await trace()),
      /ok port: .* through an untrusted proxy, with a certificate from "CN=edge"[^]*status 204/,
    )
    await serve(`${name}=PORT`, trusted)
    answerAsFront = forward('http')
    await expectWorking()
  })

  it('names a redirect loop, with the address to trust or the header to send', async () => {
    await serve(`${name}=PORT`)
    answerAsFront = forward('http')
    assert.equal(await proxy.status(name, { localAddress: frontPeer, headers: { 'x-forwarded-proto': 'https' } }), 308)
    await expectFault('problem', /redirect loop.*connect by HTTPS.*add 127.0.0.6,.*--http-trusted-proxy/)
    await serve(`${name}=PORT`, trusted)
    answerAsFront = forward('http', { 'x-forwarded-proto': 'http' })
    await expectFault('problem', /redirect loop.*send X-Forwarded-Proto: https/)
    answerAsFront = (request, response) => answer(301, { location: request.url })(request, response)
    await expectFault('problem', /in front of the swarm redirects in a loop/)
  })

  it("names the program's own loop, but not one that a cookie ends", async () => {
    await serve(`${name}=PORT`)
    answerAsTask = answer(301, { location: '/' })
    assert.match(await traceFaults(), /^problem answer: .*status 301, in a redirect loop/)
    answerAsTask = answer(302, { location: '/', 'set-cookie': 'seen=1' })
    await expectWorking()
  })

  it('takes no parked page, stored answer or other swarm for this one', async () => {
    await serve(`${name}=PORT`)
    answerAsFront = answer(200, { server: 'parking' }, 'ok\n')
    await expectFault('problem', /another server answers \(status 200 from parking\).*correct the name's record/)
    let stored: Promise<{ body: string }> | undefined
    answerAsFront = ({ url }, response) => {
      stored ??= proxy.request(`${name}${url}`, { tls: true })
      void stored.then(({ body }) => response.writeHead(200, { 'cf-ray': '1' }).end(body))
    }
    assert.equal(await doctor(), '')
    await expectFault('problem', /a CDN or proxy answers, but not from this swarm/)
    answerAsFront = forward('https')
    await proxy.apply({ routes: proxy.routes('of-others', `${name}=PORT`) })
    await expectFault('problem', /another skep swarm answers/)
  })

  it('tells a stranger nothing about the proxy in front', async () => {
    await serve(`${name}=PORT`)
    const token = `${'0'.repeat(16)}-${'0'.repeat(32)}`
    assert.equal((await proxy.request(`${name}/.well-known/skep/health/${token}`)).body, `visit=${token}&host=${name}`)
  })

  it('says why a CDN gets no answer from its origin', async () => {
    await serve(`${name}=PORT`)
    const causes = {
      502: /cannot reach or verify/,
      521: /is refused/,
      522: /times out/,
      526: /certificate.*cert=SECRET/,
      530: /start the tunnel/,
    }
    for (const [status, cause] of Object.entries(causes)) {
      answerAsFront = answer(Number(status))
      await expectFault('problem', cause)
    }
    answerAsFront = () => void swarm.clock.advance(3_000)
    await expectFault('problem', /accepts the connection, but fails \(no answer within 3 s\).*firewalls/)
    answerAsFront = forward('https', { host: 'upstream' })
    await expectFault('problem', /under another name.*Host header/)
  })

  it('cannot tell what is behind a login or a check for robots, and follows no redirect to another name or port', async () => {
    await serve(`${name}=PORT`)
    const [otherPort, asked] = [await freePort(), [] as unknown[]]
    await listen(
      http.createServer((request, response) => response.end(String(asked.push(request.url)))),
      otherPort,
      frontAddress,
    )
    let hops = 0
    const hiding: http.RequestListener[] = [
      answer(401),
      answer(403),
      answer(503, { 'cf-mitigated': 'challenge' }),
      answer(302, { location: `https://login.internal:${usualPorts.https}/` }),
      answer(302, { location: `http://${name}:${otherPort}/` }),
      (request, response) =>
        (request.url === '/login' ? answer(200) : answer(302, { location: '/login' }))(request, response),
      (request, response) => answer(302, { location: `/${hops++}` })(request, response),
    ]
    for (const listener of hiding) {
      answerAsFront = (request, response) => {
        if (!request.headers.host?.startsWith(name)) asked.push(request.headers.host)
        listener(request, response)
      }
      await expectFault('warning', /skep cannot tell/)
    }
    assert.deepEqual([asked, hops], [[], 10])
  })

  it('stops reading an endless page', async () => {
    await serve(`${name}=PORT`)
    answerAsFront = (_, response) => void response.write(Buffer.alloc(100_000))
    await expectFault('problem', /another server answers/)
  })

  it('names the record that differs from a working one', async () => {
    await serve(`${name}=PORT`)
    addresses = ['127.0.0.1', foreign(frontAddress)]
    answerAsFront = answer(404)
    await expectFault('problem', /correct or remove the AAAA record ::ffff:127.0.0.5,.* such as 127.0.0.1/)
  })

  it("names a CDN's certificate that is for another name", async () => {
    await serve(`${name}=PORT`)
    const other = await issueCertificate('other.internal', edge)
    front.setSecureContext({ cert: other.pem, key: other.keyPem })
    try {
      await expectFault('problem', /certificate for another name/)
    } finally {
      front.setSecureContext({ cert: edge.pem, key: edge.keyPem })
    }
  })

  it("asks the user's own proxy on the usual port of a node", async () => {
    usualPorts = { http: await freePort(), https: await freePort() }
    addresses = ['127.0.0.1']
    await serve(`${name}=PORT`)
    await expectWorking()
    await serve(`${name}=PORT`, trusted)
    await expectFault('problem', /connection refused.*let the proxy on port \d+ of this host forward/)
    await startFront(usualPorts.https, '127.0.0.1')
    answerAsFront = answer(200)
    await expectFault('problem', /another server answers.*let the proxy on port/)
    assert.equal(await traceFaults(`${name}:${proxy.state.settings.httpsPort}`), '')
    answerAsFront = forward('http')
    await expectWorking()
    await serve(`${name}=PORT`)
    await expectFault('problem', /redirect loop/)
  })

  it('raises no alarm for a path that alone is forwarded, a password or allowed addresses', async () => {
    await serve(`${name}/api=PORT basic-auth=staff allow=192.0.2.0/24 trusted-proxy-only`, trusted)
    await swarm.setSecret('staff', `ann:$2y$05$${'a'.repeat(53)}`)
    answerAsFront = (request, response) =>
      (request.url?.startsWith('/api') ? forward('http') : answer(200))(request, response)
    await expectWorking(`${name}/api`)
  })

  it('raises no alarm for a route without a certificate behind a tunnel', async () => {
    await serve(`${name}=PORT https=off`, trusted)
    const toHttps: http.RequestListener = ({ url }, response) =>
      response.writeHead(301, { location: `https://${name}:${usualPorts.https}${url}` }).end()
    await listen(http.createServer(toHttps), usualPorts.http, frontAddress)
    answerAsFront = forward('http')
    await expectWorking()
    await expectWorking(`https://${name}`)
    assert.deepEqual(taskRequests, ['HEAD /', 'HEAD /'])
    answerAsFront = forward('https')
    await expectFault('problem', /https=off answers 404/)
  })

  it('takes the maintenance page for no fault, also without a task', async () => {
    await serve(`${name}=PORT`)
    answerAsTask = answer(503)
    assert.match(await traceFaults(), /^problem answer: .*status 503/)
    const view = swarm.store.view()
    const Maintenance = { Allow: ['192.0.2.0/24'], RetryAfterSeconds: 300, By: 'root', Since: '' }
    const statuses = routeStatuses(view, 0).map((one) => ({ ...one, HealthyTasks: 0, DesiredTasks: 1, Maintenance }))
    const text = textOf((await traceRoute({ ...deps(), view, statuses, signal: never }, name)).Steps)
    assert.match(text, /ok maintenance: .* to all visitors except 192.0.2.0\/24[^]*ok answer: .*status 503/)
    assert.doesNotMatch(text, /^(problem|warning)/m)
  })

  it('wakes no sleeping service', async () => {
    await serve(`${name}=PORT`)
    await swarm.write((tx) => {
      const web = must(tx.get('service', 'web'), 'it has a route')
      const labels = { ...web.spec.labels, 'skep.autoscale': 'min=0,max=1,idle=10m' }
      tx.update('service', { ...web, spec: { ...web.spec, labels, mode: { kind: 'replicated', replicas: 0 } } })
    })
    await expectWorking()
    assert.match(textOf(await trace()), /the service sleeps/)
    assert.deepEqual(taskRequests, [])
  })

  it('warns where allow= sees only a tunnel that is not trusted', async () => {
    await serve(`${name}=PORT, ${name}/admin=PORT allow=127.0.0.0/24`)
    await expectFault('warning', /allow= of shop.internal\/admin admits every visitor.*add 127.0.0.6/)
    await serve(`${name}=PORT allow=192.0.2.0/24`)
    await expectFault('warning', /refuses every visitor/)
    addresses = [foreign('127.0.0.1')]
    await expectWorking()
  })

  it('says when trusted-proxy-only refuses the visitors of a name', async () => {
    await serve(`${name}=PORT trusted-proxy-only`, ['192.0.2.0/24'])
    await expectFault('problem', /the proxy in front is not trusted.*add 127.0.0.6/)
    addresses = ['127.0.0.1']
    await expectFault('problem', /reach the swarm directly/)
  })
})
