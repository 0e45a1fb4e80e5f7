import { strict as assert } from 'node:assert'
import { SecretRowReader, type ProxySecrets } from '#agent/http/secret-row-reader.js'
import { AssignmentSequence } from '#manager/dispatcher/assignment-messages.js'
import { httpRowSources } from '#manager/dispatcher/http-rows.js'
import { listRoutes } from '#manager/http/status.js'
import { fallbackCertificateName } from '#model/http/http-secret-rows.js'
import { httpSettingsOf } from '#model/http/http-settings.js'
import { eventually } from '#test/support/eventually.js'
import { acmeAccount, bcrypt, CertificateFixture, fromAcme, ownPem } from './fixture.js'

/** The rows that a node has, kept by their changes alone. */
class FollowedRows {
  readonly rows = new Map<string, string>()
  private readonly reader = new SecretRowReader()

  constructor(private readonly swarm: CertificateFixture) {
    this.rows = this.fresh()
    swarm.store.watch((event) => {
      for (const [key, value] of httpRowSources.flatMap((source) => [...source.changed(swarm.store.view(), event)]))
        if (value === undefined) this.rows.delete(key)
        else this.rows.set(key, value)
      return false
    })
  }

  /** Also asserts that a new leader would send the same rows. */
  read(hostAddresses: string[] = []): ProxySecrets {
    assert.deepEqual(this.rows, this.fresh())
    const routes = listRoutes(this.swarm.store.view()).map(({ service, route }) => ({ serviceId: service.id, route }))
    return this.reader.read(this.rows, routes, () => hostAddresses)
  }

  private fresh(): Map<string, string> {
    return new Map(httpRowSources.flatMap((source) => [...source.all(this.swarm.store.view())]))
  }
}

describe('the keys and hashes that proxies get', () => {
  it("are the routes' certificates, without the keys of the authority, the account and orders", async () => {
    await using swarm = await CertificateFixture.start()
    const node = new FollowedRows(swarm)
    await swarm.setSecret('own', await ownPem('*.own.com'))
    await swarm.route('web', 'example.com=80, a.own.com=80 cert=own, b.own.com=80 cert=own')
    const before = node.read()
    const names = before.certificates.map((one) => one.names.join(' ')).sort()
    assert.deepEqual(names, ['a.own.com b.own.com', fallbackCertificateName])
    assert.deepEqual(
      [before.defaultCertificate?.chainPem, before.acmeThumbprint],
      [(await swarm.issued(fallbackCertificateName)).chainPem, ''],
    )

    await swarm.write((tx) => tx.create('acmeAccount', acmeAccount(httpSettingsOf(undefined).acmeDirectoryUrl)))
    const order = { accountUrl: '', url: '', keyPem: 'key of the order', startedAtMs: 1 }
    await swarm.changeRecord('example.com', { order, error: 'not yet' })
    assert.equal(node.read().acmeThumbprint, 'thumbprint')
    assert.equal(node.read().certificates, before.certificates)
    const sent = [...node.rows.values()].join()
    const rootKey = swarm.store.view().list('httpAuthority')[0]?.keyPem.split('\n')[2] ?? ''
    for (const text of ['key of the order', 'key of the account', rootKey]) assert.ok(!sent.includes(text), text)

    await swarm.changeRecord('example.com', { issued: fromAcme(swarm.clock.nowMs(), 90) })
    assert.equal(node.read().certificates.length, 3)
    await swarm.route('web', 'plain.com=80 https=off')
    assert.deepEqual(
      node.read().certificates.flatMap((one) => one.names),
      [fallbackCertificateName],
    )
  })

  it('say for which names the swarm orders certificates', async () => {
    await using swarm = await CertificateFixture.start()
    const node = new FollowedRows(swarm)
    await swarm.setSecret('own', await ownPem('own.com'))
    await swarm.route(
      'web',
      'a.com=80 redirect-www, *.a.com=80, own.com=80 cert=own, a.internal=80, b.com=80 https=off',
    )
    assert.deepEqual(node.read().orderedNames, ['a.com', 'www.a.com'])
    await swarm.route('web', 'a.com=80 https=off, own.com=80')
    await eventually('own.com is ordered', () => swarm.record('own.com')?.source === 'acme')
    assert.deepEqual(node.read().orderedNames, ['own.com'])
  })

  it("have the certificate of a host's own address as its default", async () => {
    await using swarm = await CertificateFixture.start()
    const node = new FollowedRows(swarm)
    await swarm.route('web', '198.51.100.1=80, 198.51.100.2=80')
    for (const name of ['198.51.100.2', '198.51.100.1'])
      await swarm.changeRecord(name, { issued: { ...fromAcme(swarm.clock.nowMs(), 6), chainPem: name } })
    assert.equal(node.read(['10.0.0.2', '198.51.100.2']).defaultCertificate?.chainPem, '198.51.100.2')
    assert.equal(node.read(['10.0.0.1']).defaultCertificate?.chainPem, '198.51.100.1')
  })

  it('are the users of each version of a secret, and none of a wrong or unused one', async () => {
    await using swarm = await CertificateFixture.start()
    const node = new FollowedRows(swarm)
    await swarm.setSecret('staff', `\ufeffann:${bcrypt}\r\n`)
    await swarm.setSecret('unrelated', `eve:${bcrypt}\n`)
    await swarm.route('web', 'a.com=80 basic-auth=Staff')
    await swarm.route('other', 'b.com=80 basic-auth=staff')
    await swarm.write((tx) => tx.remove('service', 'other'))
    assert.deepEqual([...node.read().users], [['Staff', `ann:${bcrypt}\n`]])
    assert.equal(node.read().users, node.read().users)
    await swarm.setSecret('staff', `bob:${bcrypt}`)
    assert.deepEqual([...node.read().users], [['Staff', `bob:${bcrypt}\n`]])
    await swarm.setSecret('staff', 'bob:plain')
    assert.equal(node.read().users.size, 0)
    await swarm.setSecret('staff', `bob:${bcrypt}`)
    await swarm.route('web', 'a.com=80')
    node.read()
    assert.ok(![...node.rows.values()].join().includes(bcrypt))
  })

  it('travel in messages of at most about 1 MB, also a thousand long chains', () => {
    const changes = Array.from({ length: 1000 }, (_, at) => ({
      action: 'update',
      http: { networkId: 'http', key: `certificate/${at}`, value: 'x'.repeat(64 * 1024) },
    }))
    const messages = new AssignmentSequence<object>().messages('complete', changes)
    assert.ok(messages.every((message) => message.changes.length <= 16))
  })
})
