import { strict as assert } from 'node:assert'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { connect, createServer } from 'node:tls'
import { must } from '#base/assert.js'
import { errnoOf, messageOf } from '#base/errors.js'
import { wantedCertificates } from '#manager/http/wanted-certificates.js'
import { httpAuthorityId } from '#model/http/http-certificate.js'
import { parseHttpRoutes } from '#model/http/http-route.js'
import { fallbackCertificateName } from '#model/http/http-secret-rows.js'
import { extraDomainsIn, issueHttpCertificate } from '#pki/http-authority.js'
import { eventually } from '#test/support/eventually.js'
import { service } from '#test/support/cluster/objects.js'
import { CertificateFixture, dayMs, fromAcme, ownPem } from './fixture.js'

/** `accepted`, or why a client that trusts only this root refuses the certificate for the name. */
async function verify(root: string, issued: { chainPem: string; keyPem: string }, name?: string): Promise<string> {
  const server = createServer({ cert: issued.chainPem, key: issued.keyPem }, (socket) => socket.end())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const client = connect({ host: '127.0.0.1', port, ca: root, ...(name !== undefined && { servername: name }) })
  try {
    await once(client, 'secureConnect')
    return 'accepted'
  } catch (thrown) {
    return `${errnoOf(thrown)}: ${messageOf(thrown)}`
  } finally {
    client.destroy()
    server.close()
  }
}

describe('the source of a certificate', () => {
  const sourceOf = (name: string, hasOwnDirectory: boolean): string | undefined =>
    wantedCertificates(parseHttpRoutes(`${name}=80`), hasOwnDirectory).get(name)?.source

  it("is never Let's Encrypt for a name that it refuses", () => {
    for (const name of ['a.internal', 'localhost', 'a.test', 'a.lan', 'a.home.arpa', 'nas', '10.1.2.3', 'fd00::1'])
      assert.equal(sourceOf(name, false), 'swarm', name)
    for (const name of ['example.com', 'internal.example.com', 'a.contest', '198.51.100.7', '2001:db8::1'])
      assert.equal(sourceOf(name, false), 'acme', name)
  })

  it("is the user's own directory for all but internal and localhost", () => {
    for (const name of ['a.test', 'nas', '10.1.2.3', '*.a.test']) assert.equal(sourceOf(name, true), 'acme', name)
    for (const name of ['a.internal', 'a.localhost', '*.a.internal']) assert.equal(sourceOf(name, true), 'swarm', name)
  })

  it('is the secret of any route of the name, also for www, and none with https=off', () => {
    const routes = parseHttpRoutes('a.com/x=80, a.com=80 cert=own redirect-www, a.com/y=80, b.com=80 https=off')
    const wanted = wantedCertificates(routes, false)
    assert.deepEqual([...wanted.keys()], ['a.com', 'www.a.com', fallbackCertificateName])
    for (const name of ['a.com', 'www.a.com']) assert.deepEqual(wanted.get(name), { source: 'secret', secret: 'own' })
  })
})

describe('the loop for certificates of routes', () => {
  it('writes nothing and sets no timer in a swarm without routes', async () => {
    await using swarm = await CertificateFixture.start()
    const timers = swarm.clock.pendingTimers
    await swarm.write((tx) => tx.create('service', service('plain')))
    await swarm.changeLeader()
    assert.equal(swarm.store.view().count('httpAuthority') + swarm.store.view().count('httpCertificate'), 0)
    assert.equal(swarm.clock.pendingTimers, timers)
  })

  it('signs certificates that a TLS client accepts for private names, wildcards and addresses', async () => {
    await using swarm = await CertificateFixture.start()
    const long = `${'a'.repeat(63)}.${'b'.repeat(63)}.internal`
    await swarm.route('web', `app.internal=80, *.app.localhost=80, ${long}=80, 127.0.0.1=80, 10.0.0.1=80, fd00::1=80`)
    const { rootPem } = swarm
    assert.equal(await verify(rootPem, await swarm.issued('app.internal'), 'app.internal'), 'accepted')
    assert.equal(await verify(rootPem, await swarm.issued('*.app.localhost'), 'x.app.localhost'), 'accepted')
    assert.equal(await verify(rootPem, await swarm.issued(long), long), 'accepted')
    // A proxy has one certificate for all addresses of its host.
    assert.equal(await verify(rootPem, await swarm.issued('10.0.0.1')), 'accepted')
    assert.match(await verify(rootPem, await swarm.issued('app.internal'), 'other.internal'), /ALTNAME/)
  })

  it('has a root whose key cannot sign for the public web', async () => {
    await using swarm = await CertificateFixture.start()
    await swarm.route('web', 'app.internal=80')
    const root = must(swarm.store.view().get('httpAuthority', httpAuthorityId), 'there is a root')
    for (const name of ['bank.example.com', '198.51.100.7']) {
      const forged = await issueHttpCertificate(root, [name, 'app.internal'], Date.now())
      assert.match(await verify(root.certPem, forged, 'app.internal'), /permitted subtree violation/)
    }
  })

  it('extends the root for a public wildcard, and the earlier root stays good for its names', async () => {
    await using swarm = await CertificateFixture.start()
    await swarm.route('web', 'app.internal=80')
    const earlier = swarm.rootPem
    await swarm.route('more', '*.example.com=80, nas=80, new.internal=80')
    const wildcard = await swarm.issued('*.example.com')
    assert.equal(await verify(swarm.rootPem, wildcard, 'x.example.com'), 'accepted')
    assert.equal(await verify(swarm.rootPem, await swarm.issued('nas'), 'nas'), 'accepted')
    assert.match(await verify(earlier, wildcard, 'x.example.com'), /permitted subtree violation/)
    assert.equal(await verify(earlier, await swarm.issued('new.internal'), 'new.internal'), 'accepted')
    const { index } = swarm.store.view()
    await swarm.changeLeader()
    await swarm.changeLeader()
    assert.equal(swarm.store.view().index, index)
  })

  it("keeps and renews the swarm's certificate for a public wildcard until ACME delivers", async () => {
    await using swarm = await CertificateFixture.start()
    const name = '*.example.com'
    await swarm.route('web', `${name}=80`)
    const [first, root] = [await swarm.issued(name), swarm.rootPem]
    // A leader of 0.2.0 has stored this source.
    await swarm.changeRecord(name, { source: 'swarm' })
    assert.deepEqual([swarm.record(name)?.source, swarm.record(name)?.issued, swarm.rootPem], ['acme', first, root])
    await swarm.passDays(61)
    assert.equal((await swarm.issued(name, first)).source, 'swarm')
    const issued = fromAcme(swarm.clock.nowMs(), 90)
    await swarm.changeRecord(name, { issued })
    await swarm.passDays(70)
    await eventually('its renewal is overdue', () => swarm.record(name)?.isExpiring)
    assert.deepEqual(swarm.record(name)?.issued, issued)
  })

  it('takes a domain out of the root when no route needs it any more', async () => {
    await using swarm = await CertificateFixture.start()
    await swarm.route('web', 'app.internal=80, *.example.com=80')
    assert.deepEqual(extraDomainsIn(swarm.rootPem), ['example.com'])
    await swarm.route('web', 'app.internal=80')
    await eventually('a root without the domain', () => extraDomainsIn(swarm.rootPem).length === 0)
    assert.equal(await verify(swarm.rootPem, await swarm.issued('app.internal'), 'app.internal'), 'accepted')
  })

  it('permits a name without a dot, but not the top-level domain of that name', async () => {
    await using swarm = await CertificateFixture.start()
    await swarm.route('web', 'app=80, dev=80, *.team.dev=80')
    const root = must(swarm.store.view().get('httpAuthority', httpAuthorityId), 'there is a root')
    assert.equal(await verify(root.certPem, await swarm.issued('app'), 'app'), 'accepted')
    assert.equal(await verify(root.certPem, await swarm.issued('*.team.dev'), 'a.team.dev'), 'accepted')
    const forged = await issueHttpCertificate(root, ['bank.app'], Date.now())
    assert.match(await verify(root.certPem, forged, 'bank.app'), /excluded subtree violation/)
    assert.deepEqual(extraDomainsIn(root.certPem), ['app', 'dev', 'team.dev'])
  })

  it('renews after two thirds of the lifetime, and after the clock was set back', async () => {
    await using swarm = await CertificateFixture.start()
    await swarm.route('web', 'app.internal=80')
    const first = await swarm.issued('app.internal')
    await swarm.passDays(59)
    await swarm.changeLeader()
    await swarm.changeLeader()
    assert.deepEqual(swarm.record('app.internal')?.issued, first)
    await swarm.passDays(2)
    const second = await swarm.issued('app.internal', first)
    assert.ok(second.notAfterMs > first.notAfterMs + 60 * dayMs)
    assert.notEqual(second.keyPem, first.keyPem)
    await swarm.passDays(-61)
    assert.equal(await verify(swarm.rootPem, await swarm.issued('app.internal', second), 'app.internal'), 'accepted')
  })

  it('signs for more names than one write takes', async () => {
    await using swarm = await CertificateFixture.start()
    const names = Array.from({ length: 60 }, (_, at) => `app${at}.internal`)
    await swarm.route('web', names.map((name) => `${name}=80`).join(','))
    for (const name of names) await swarm.issued(name)
  })

  it("serves each new version of a route's secret, and keeps the last good one", async () => {
    await using swarm = await CertificateFixture.start()
    await swarm.setSecret('own', await ownPem('example.com'))
    await swarm.route('web', 'example.com=80 cert=own')
    const first = await swarm.issued('example.com')
    assert.equal(first.source, 'secret')
    await swarm.setSecret('own', await ownPem('example.com'))
    const second = await swarm.issued('example.com', first)
    await swarm.setSecret('own', await ownPem('other.com'))
    assert.deepEqual(swarm.record('example.com')?.issued, second)
    assert.match(swarm.record('example.com')?.error ?? '', /secret own: its certificate is for other.com, not for exa/)
  })

  it('keeps serving the old certificate until a new source delivers', async () => {
    await using swarm = await CertificateFixture.start()
    await swarm.route('web', 'app.test=80')
    const issued = await swarm.issued('app.test')
    await swarm.setConfig({ acmeDirectoryUrl: 'https://acme.test/' })
    assert.equal(swarm.record('app.test')?.source, 'acme')
    assert.deepEqual(swarm.record('app.test')?.issued, issued)
  })

  it('marks a certificate whose renewal is overdue, until it is renewed', async () => {
    await using swarm = await CertificateFixture.start()
    await swarm.route('web', 'example.com=80')
    await swarm.changeRecord('example.com', { issued: fromAcme(swarm.clock.nowMs(), 40), error: 'away', failures: 3 })
    await swarm.passDays(29)
    assert.equal(swarm.record('example.com')?.isExpiring, false)
    await swarm.passDays(2)
    assert.equal(swarm.record('example.com')?.isExpiring, true)
    assert.equal(swarm.record('example.com')?.failures, 3)
    await swarm.changeRecord('example.com', { issued: fromAcme(swarm.clock.nowMs(), 40) })
    assert.equal(swarm.record('example.com')?.isExpiring, false)
  })

  it('keeps a certificate from ACME for 30 days after its last route, and no other', async () => {
    await using swarm = await CertificateFixture.start()
    await swarm.setSecret('own', await ownPem('own.com'))
    await swarm.route('web', 'example.com=80, app.internal=80, own.com=80 cert=own')
    const issued = fromAcme(swarm.clock.nowMs(), 90)
    await swarm.changeRecord('example.com', { issued })
    const names = (): string[] =>
      swarm.store
        .view()
        .list('httpCertificate')
        .map(({ id }) => id)
    await swarm.write((tx) => tx.remove('service', 'web'))
    await swarm.passDays(29)
    assert.deepEqual(names(), ['example.com'])
    await swarm.route('web', 'example.com=80')
    assert.deepEqual([swarm.record('example.com')?.issued, swarm.record('example.com')?.unusedSinceMs], [issued, 0])
    await swarm.write((tx) => tx.remove('service', 'web'))
    await swarm.passDays(31)
    assert.deepEqual(names(), [])
  })
})
