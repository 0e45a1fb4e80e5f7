import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { must } from '#base/assert.js'
import { checkNames } from '#daemon/doctor/name-findings.js'
import { swarmReport } from '#daemon/doctor/swarm-report.js'
import { withIds } from '#manager/monitoring/problems/judge.js'
import { routeFaults } from '#manager/monitoring/problems/route-faults.js'
import { traceRoute } from '#daemon/http/route-trace.js'
import type { VisitDeps } from '#daemon/http/visit.js'
import { httpSettingsIn } from '#manager/http/rules/http-settings.js'
import { certificateMetrics } from '#daemon/metrics/certificate-metrics.js'
import { watchCluster } from '#manager/control/watch.js'
import { certificateStatuses, routeStatuses } from '#manager/http/status.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { httpSettingsOf, letsEncryptStagingUrl } from '#model/http/http-settings.js'
import type { NodeDescription } from '#model/node.js'
import { freePort } from '#test/support/free-port.js'
import { issueCertificate } from '#test/support/http/issue-certificate.js'
import { testNode } from '#test/support/cluster/manager-loops.js'
import { followAdvice } from '#test/support/advice.js'
import { terminalOf } from '#test/support/api/control-terminal.js'
import { acmeAccount, CertificateFixture, fromAcme, ownPem } from './fixture.js'

const never = new AbortController().signal
const linesOf = (findings: readonly Finding[]): string[] =>
  findings.map(({ Level, Check, Message }) => `${Level} ${Check}: ${Message}`)

/** A stand-in for a proxy on loopback. It answers 503 below `/down`. */
async function serve({
  chainPem,
  keyPem,
}: {
  chainPem: string
  keyPem: string
}): Promise<Disposable & { port: number }> {
  const server = createServer({ cert: chainPem, key: keyPem }, ({ url }, response) =>
    response.writeHead(url?.startsWith('/down') ? 503 : 204).end(),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return { port: (server.address() as AddressInfo).port, [Symbol.dispose]: () => void server.close() }
}

describe('the state of routes and certificates', () => {
  let swarm: CertificateFixture
  let records: Record<string, string[]>
  const lookUp = async (name: string): Promise<string[]> => records[name] ?? []
  /** Visitors use the swarm's own ports. */
  const visitDeps = (): VisitDeps => {
    const { httpPort: http, httpsPort: https } = httpSettingsIn(swarm.store.view())
    return { lookUp, clock: swarm.clock, ids: swarm.manager.ids, usualPorts: { http, https } }
  }
  const statuses = () => routeStatuses(swarm.store.view(), swarm.clock.nowMs())
  const examine = async () => {
    const view = swarm.store.view()
    const { findings: ofNames } = await checkNames(visitDeps(), view, never)
    const { Services = [] } = swarmReport(view, withIds(routeFaults(view, swarm.clock.nowMs())), new Map(), ofNames)
    return linesOf(Services.filter(({ Check }) => Check !== 'tasks'))
  }
  const trace = async (url: string, healthy = 1): Promise<string[]> => {
    const all = statuses().map((route) => ({ ...route, HealthyTasks: healthy, DesiredTasks: 1 }))
    const deps = { ...visitDeps(), view: swarm.store.view(), statuses: all, signal: never }
    return linesOf((await traceRoute(deps, url)).Steps)
  }
  const addNode = (id: string, over: Partial<NodeDescription>): Promise<void> =>
    swarm.write((tx) =>
      tx.create('node', testNode(id, { description: { ...must(testNode(id).description, id), ...over } })),
    )

  beforeEach(async () => {
    swarm = await CertificateFixture.start()
    records = {}
  })
  afterEach(() => swarm[Symbol.asyncDispose]())

  it('shows each source, end and error, and no key', async () => {
    await swarm.setSecret('own', await ownPem('own.com'))
    await swarm.route(
      'web',
      'b.com=80 redirect-www, own.com=80 cert=own, a.internal/x=81 basic-auth=gone, c.com=80 https=off',
    )
    await swarm.changeRecord('b.com', { issued: fromAcme(swarm.clock.nowMs(), 90) })
    await swarm.changeRecord('www.b.com', { error: 'no DNS record', failures: 1 })
    const summary = statuses().map(({ URL, Certificates, Error: error }) =>
      [URL, ...Certificates.flatMap((one) => [one.Source, one.State, one.Error ?? []].flat()), error ?? []]
        .flat()
        .join(' '),
    )
    assert.deepEqual(summary, [
      'https://a.internal/x swarm valid nobody is admitted, because the secret gone does not exist',
      'https://b.com acme valid acme pending no DNS record',
      'http://c.com',
      'https://own.com secret valid',
    ])
    assert.doesNotMatch(JSON.stringify(statuses()), /key|BEGIN/i)
    const metrics = certificateMetrics(certificateStatuses(swarm.store.view(), swarm.clock.nowMs()))
    const endSeconds = must(swarm.record('a.internal')?.issued, 'it has one').notAfterMs / 1000
    assert.ok(metrics.includes(`expiry_timestamp_seconds{name="a.internal",source="swarm"} ${endSeconds}\n`))
    assert.ok(metrics.includes('skep_http_certificate_failed{name="www.b.com",source="acme"} 1\n'))
  })

  it('says that trusted-proxy-only admits nobody until a proxy is trusted', async () => {
    await swarm.route('web', 'a.internal=80 trusted-proxy-only')
    assert.match(statuses()[0]?.Error ?? '', /admits nobody.*--http-trusted-proxy/)
    await swarm.setConfig({ trustedProxies: ['192.0.2.0/24'] })
    assert.equal(statuses()[0]?.Error, undefined)
  })

  it('names the staging switch for a test certificate, and for a real one that is not renewed', async () => {
    await swarm.setConfig({ acmeStaging: true })
    await swarm.route('web', 'real.com=80, test.com=80')
    const issued = fromAcme(swarm.clock.nowMs(), 8)
    await swarm.changeRecord('real.com', { issued })
    await swarm.changeRecord('test.com', { issued: { ...issued, origin: letsEncryptStagingUrl } })
    const errors = () => statuses().map(({ Certificates }) => Certificates[0]?.Error ?? '')
    assert.match(errors().join('|'), /^\|browsers do not trust test certificates: .*--acme-staging=false/)
    await swarm.passDays(7)
    assert.match(errors()[0] ?? '', /^it is not renewed .*--acme-staging=false/)
    const { store, raft: cluster, clock, ids } = swarm.manager
    await followAdvice(
      terminalOf({ store, cluster, clock, ids }),
      errors().join('\n'),
      'http/status.ts: swarm update --acme-staging',
    )
    assert.deepEqual(errors(), ['', ''])
  })

  it('has one event for each certificate, failure and coming end', async () => {
    const ended = new AbortController()
    const events = watchCluster(swarm.store, swarm.clock, ended.signal)
    await swarm.route('web', 'b.com=80')
    await swarm.write((tx) => tx.create('acmeAccount', { ...acmeAccount('https://acme.test/'), error: 'away' }))
    await swarm.changeRecord('b.com', { error: 'refused', failures: 1 })
    await swarm.changeRecord('b.com', { nextAttemptAtMs: 5 })
    await swarm.changeRecord('b.com', { issued: fromAcme(swarm.clock.nowMs(), 8), error: '', failures: 0 })
    await swarm.passDays(7)
    await swarm.passDays(2)
    await swarm.write((tx) => tx.remove('service', 'web'))
    const seen: string[] = []
    for await (const { action, name, attributes } of events) {
      if (action === 'remove') break
      if (action === 'certificate') seen.push([name, attributes['result'], attributes['error'] ?? []].flat().join(' '))
      assert.doesNotMatch(JSON.stringify(attributes), /key|BEGIN/i)
    }
    assert.deepEqual(seen, ['https://acme.test/ failed away', 'b.com failed refused', 'b.com issued', 'b.com expiring'])
  })

  it('has doctor name proxies that do not run, and certificates that fail or end', async () => {
    assert.deepEqual(await examine(), [])
    await swarm.route('web', 'a.localhost=80')
    assert.deepEqual(await examine(), ['ok routes: proxies, names and certificates work'])
    await addNode('n2', { proxyProblem: 'HAProxy is not installed' })
    await addNode('n3', { proxyProblem: 'HAProxy is not installed' })
    records = { 'a.com': ['127.0.0.1'], 'b.com': ['127.0.0.1'], 'c.com': ['127.0.0.1'] }
    await swarm.route('web', 'a.com=80, b.com=80, c.com=80')
    await swarm.changeRecord('c.com', { issued: fromAcme(swarm.clock.nowMs(), 8) })
    const directory = httpSettingsOf(undefined).acmeDirectoryUrl
    await swarm.write((tx) => tx.create('acmeAccount', { ...acmeAccount(directory), error: 'away' }))
    await swarm.passDays(7)
    const lines = await examine()
    assert.deepEqual(lines.slice(0, 4), [
      'problem proxy: The reverse proxy on n2 does not serve all routes. HAProxy is not installed.',
      'problem proxy: The reverse proxy on n3 does not serve all routes. HAProxy is not installed.',
      'problem certificate: a.com has no certificate from ACME yet. Away.',
      'problem certificate: b.com has no certificate from ACME yet. Away.',
    ])
    assert.match(
      lines.slice(4).join('\n'),
      /^problem certificate: The certificate of c.com from ACME expires on [\d-]+\. Away\.$/,
    )
    await swarm.passDays(2)
    assert.match((await examine())[4] ?? '', /^problem certificate: The certificate of c.com from ACME expired/)
  })

  it('has doctor name the names that do not lead to the swarm, but not those behind NAT', async () => {
    await swarm.route('web', 'nat.internal=80, none.internal=80, *.wild.internal=80')
    using proxy = await serve(await swarm.issued('nat.internal'))
    // No node or interface has this form of the loopback address.
    records = { 'nat.internal': ['::ffff:127.0.0.1'] }
    await swarm.setConfig({ httpsPort: proxy.port })
    assert.deepEqual(await examine(), ['warning name: none.internal cannot be found in DNS from this host.'])
    const { pem, keyPem } = await issueCertificate('other')
    using stranger = await serve({ chainPem: pem, keyPem })
    await swarm.setConfig({ httpsPort: stranger.port })
    assert.match((await examine())[0] ?? '', /nat.internal resolved to .*\. On port \d+, another server answers/)
  })

  it('takes no other program on the port of plain HTTP for the proxy', async () => {
    await swarm.route('web', 'a.internal=80')
    using stranger = await serve(await swarm.issued('a.internal'))
    await swarm.setConfig({ httpPort: stranger.port })
    const proxyProblem = `port ${stranger.port} is in use: stop it`
    const proxyFault = { cause: `port ${stranger.port} is in use`, remedy: 'stop it', takenPort: stranger.port }
    await addNode('n2', { dataPathAddress: '127.0.0.1', proxyProblem, proxyFault })
    records = { 'a.internal': ['127.0.0.1'] }
    assert.deepEqual(
      (await trace('http://a.internal')).filter((line) => /^\w+ (port|answer):/.test(line)),
      [`problem port: 127.0.0.1 port ${stranger.port} belongs to another program`],
    )
  })

  it('traces a URL through name, port, certificate, route and tasks', async () => {
    await swarm.route('web', '*.app.internal=80, a.app.internal/down=81')
    using proxy = await serve(await swarm.issued('*.app.internal'))
    await swarm.setConfig({ httpsPort: proxy.port })
    records = { 'b.app.internal': ['127.0.0.1'] }
    const lines = await trace('B.app.internal/downhill?q=1')
    assert.deepEqual(
      lines.map((line) => line.replace(/until .*/, 'until')),
      [
        'ok name: b.app.internal leads to 127.0.0.1 (this host)',
        `ok port: 127.0.0.1 port ${proxy.port} is the swarm's proxy`,
        "ok certificate: the certificate from the swarm's authority is valid until",
        'ok route: *.app.internal leads to port 80 of service web',
        'ok tasks: 1 of 1 take requests',
        'problem answer: HEAD /downhill at 127.0.0.1: status 503',
      ],
    )
    const problems = async (url: string, healthy?: number) =>
      (await trace(url, healthy)).filter((line) => !line.startsWith('ok'))
    assert.deepEqual(await problems('https://b.app.internal/'), [])
    assert.deepEqual(await problems('https://a.app.internal/down/x', 0), [
      'problem name: a.app.internal has no address',
      `problem port: 127.0.0.1 port ${proxy.port}: the proxy lacks the certificate of a.app.internal`,
      'problem tasks: 0 of 1 take requests',
      'problem answer: HEAD /down/x at 127.0.0.1: status 503',
    ])
    const closed = await freePort()
    assert.deepEqual(await problems(`b.app.internal:${closed}`), [
      `problem port: 127.0.0.1 port ${closed}: connection refused`,
    ])
    const { pem, keyPem } = await issueCertificate('other')
    using stranger = await serve({ chainPem: pem, keyPem })
    assert.match((await problems(`b.app.internal:${stranger.port}`)).join(), /another server answers \(status 204\)$/)
    assert.deepEqual(await trace('app.internal'), ['problem route: no route has app.internal/'])
    await assert.rejects(trace('ftp://b.app.internal'), { kind: 'invalid' })
  })
})
