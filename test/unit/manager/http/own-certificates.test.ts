import { strict as assert } from 'node:assert'
import { certificateStatuses, routeStatuses } from '#manager/http/status.js'
import { routeWarnings } from '#manager/specs/http-routes.js'
import { httpLabel } from '#model/http/http-route.js'
import { certificateFinding, type HttpCertificateStatus } from '#model/http/http-status.js'
import { eventually } from '#test/support/eventually.js'
import { issueCertificate } from '#test/support/http/issue-certificate.js'
import { serviceSpec } from '#test/support/cluster/objects.js'
import { x509 } from '#pki/x509.js'
import { CertificateFixture, dayMs, fromAcme, ownPem } from './fixture.js'

const statusOf = ({ store, clock }: CertificateFixture, name: string): HttpCertificateStatus =>
  certificateStatuses(store.view(), clock.nowMs()).find(({ Name }) => Name === name) ?? assert.fail(name)

describe("the state of a user's own certificate", () => {
  it('stands for a name below its wildcard, until that name has its own', async () => {
    await using swarm = await CertificateFixture.start()
    await swarm.setSecret('own', await ownPem('*.a.com'))
    await swarm.route('web', '*.a.com=80 cert=own, x.a.com=80, *.b.com=80, x.b.com=80')
    assert.deepEqual(statusOf(swarm, 'x.a.com'), {
      ...statusOf(swarm, '*.a.com'),
      Name: 'x.a.com',
      Wildcard: '*.a.com',
    })
    assert.equal(statusOf(swarm, 'x.b.com').State, 'pending')
    await swarm.changeRecord('x.a.com', { error: 'no DNS record' })
    const { Level, Message, Remedy } = certificateFinding(statusOf(swarm, 'x.a.com'))
    assert.match(`${Level} ${Message} ${Remedy}`, /^warning .*cannot get its own: no DNS record\. .*same cert=SECRET/)
    await swarm.changeRecord('x.a.com', { issued: fromAcme(swarm.clock.nowMs(), 90) })
    assert.equal(statusOf(swarm, 'x.a.com').Source, 'acme')
  })

  it("lets a route take a name's challenges, and says so if the proxy answers them instead", async () => {
    await using swarm = await CertificateFixture.start()
    const errors = (): string =>
      routeStatuses(swarm.store.view(), swarm.clock.nowMs())
        .map((one) => one.Error)
        .join('')
    await swarm.setSecret('own', await ownPem('a.com'))
    await swarm.route('certbot', 'a.com/.well-known/acme-challenge=80 https=off')
    await swarm.route('web', 'a.com=80 cert=own')
    assert.equal(errors(), '')
    await swarm.route('web', 'a.com=80')
    await eventually('the route has an error', () => errors().startsWith('the proxy answers these challenges itself'))
  })

  it('ends with its intermediate or root, and warns of that months ahead', async () => {
    await using swarm = await CertificateFixture.start()
    const chainOf = async (rootDays: number, intermediateDays: number): Promise<string> => {
      const root = await issueCertificate('root', undefined, rootDays * dayMs)
      const intermediate = await issueCertificate('middle', root, intermediateDays * dayMs, [], true)
      const { pem, keyPem } = await issueCertificate('a.com', intermediate, 365 * dayMs)
      return [pem, keyPem, intermediate.pem, root.pem].join('\n')
    }
    const daysLeft = (): number =>
      Math.round((Date.parse(statusOf(swarm, 'a.com').NotAfter ?? '') - Date.now()) / dayMs)
    await swarm.setSecret('own', await chainOf(900, 200))
    await swarm.route('web', 'a.com=80 cert=own')
    assert.deepEqual([statusOf(swarm, 'a.com').State, daysLeft()], ['valid', 200])
    await swarm.passDays(30)
    const { Level, Message, Remedy } = certificateFinding(statusOf(swarm, 'a.com'))
    assert.match(
      `${Level} ${Message} ${Remedy}`,
      /^warning .*depends on the CA middle, which expires on .*secret update/,
    )
    await swarm.passDays(171)
    assert.equal(statusOf(swarm, 'a.com').State, 'expired')
    await swarm.setSecret('own', await chainOf(300, 900))
    assert.match(statusOf(swarm, 'a.com').Error ?? '', /the CA root, which expires/)
    await swarm.setSecret('own', await chainOf(900, 900))
    assert.deepEqual([certificateFinding(statusOf(swarm, 'a.com')).Level, daysLeft()], ['ok', 365])
  })

  it('warns of a missing intermediate', async () => {
    await using swarm = await CertificateFixture.start()
    const { AuthorityInfoAccessExtension } = await x509()
    const issuer = await issueCertificate('intermediate')
    const link = new AuthorityInfoAccessExtension({ caIssuers: 'http://ca.invalid/' })
    const { pem, keyPem } = await issueCertificate('a.com', issuer, undefined, [link])
    const label = 'a.com=80 cert=own'
    const warnings = (): string[] =>
      routeWarnings(swarm.store.view(), serviceSpec('web', { labels: { [httpLabel]: label } }))
    await swarm.setSecret('own', pem + keyPem)
    await swarm.route('web', label)
    assert.match(warnings().join(), /^secret own lacks the issuer/)
    assert.deepEqual([statusOf(swarm, 'a.com').Error], warnings())
    await swarm.setSecret('own', pem + keyPem + issuer.pem)
    assert.deepEqual([statusOf(swarm, 'a.com').Error, warnings()], [undefined, []])
  })
})
