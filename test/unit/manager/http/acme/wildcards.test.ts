import { strict as assert } from 'node:assert'
import { X509Certificate } from 'node:crypto'
import { routeWarnings } from '#manager/specs/http-routes.js'
import { eventually } from '#test/support/eventually.js'
import { NameServer } from '#test/support/networks/name-server.js'
import { service, serviceSpec } from '#test/support/cluster/objects.js'
import { AcmeSwarm, nodeAddress } from './acme-swarm.js'
import { withPrograms } from '#test/support/skip.js'

const wildcard = '*.shop.test'
const zone = '_acme-challenge.shop.test'
const server = 'skep-ns.shop.test'
const deadAddress = '127.0.0.3'

withPrograms(describe, 'pebble')('the order of a wildcard from pebble', () => {
  let swarm: AcmeSwarm
  const delegate = (...addresses: string[]): void => {
    swarm.names.records = [{ type: 'NS', name: zone, data: server }]
    swarm.addresses.set(server, addresses)
  }
  beforeEach(async () => void (swarm = await AcmeSwarm.start({}, 'dns-01')))
  afterEach(() => swarm[Symbol.asyncDispose]())

  it('says what the delegation lacks without contacting the authority, and needs only one server that answers', async () => {
    await swarm.addName(wildcard)
    await swarm.waitForError(wildcard, /add the DNS record "_acme-challenge.shop.test. NS skep-ns.shop.test."/)
    delegate()
    assert.equal((await swarm.waitForError(wildcard, /which has no address/)).delegation, undefined)
    delegate(deadAddress)
    await swarm.waitForError(wildcard, /no node answers at 127.0.0.3: open port 53/)
    assert.deepEqual([swarm.calls.length, swarm.store.view().count('acmeAccount')], [0, 0])
    await swarm.changeLeader()
    delegate(deadAddress, nodeAddress)
    const { chainPem } = await swarm.waitForCertificate(wildcard)
    assert.equal(new X509Certificate(chainPem).subjectAltName, `DNS:${wildcard}`)

    await eventually('the renewal is planned', () => swarm.record(wildcard).renewal)
    swarm.names.records = []
    await swarm.skip(70 * 86_400_000)
    const { delegation, issued } = await swarm.waitForError(wildcard, /add the DNS record/)
    assert.deepEqual([delegation, issued?.chainPem, swarm.orders.length], [undefined, chainPem, 1])
  })

  it('reports a deleted delegation within a day, and its return', async () => {
    delegate(nodeAddress)
    await swarm.obtain(wildcard)
    await eventually('the renewal is planned', () => swarm.record(wildcard).renewal)
    swarm.names.records = []
    await swarm.skip(86_400_000)
    await swarm.waitForError(wildcard, /^it cannot be renewed: .*add the DNS record/)
    delegate(nodeAddress)
    assert.equal((await swarm.waitForError(wildcard, /^$/)).delegation?.zone, zone)
    assert.equal(swarm.orders.length, 1)
  })

  it('names a service that publishes port 53, and warns its owner', async () => {
    const port = { name: '', protocol: 'udp', targetPort: 53, publishedPort: 53, publishMode: 'ingress' } as const
    const spec = serviceSpec('dns', { endpoint: { mode: 'vip', ports: [port] } })
    assert.deepEqual(routeWarnings(swarm.store.view(), spec), [])
    await swarm.store.update((tx) => tx.create('service', service('dns', { spec })))
    delegate(deadAddress)
    await swarm.addName(wildcard)
    await swarm.waitForError(wildcard, /no node answers .*Service dns publishes port 53/)
    assert.match(routeWarnings(swarm.store.view(), spec).join(), /port 53, .* challenge of \*.shop.test/)
  })

  it("starts no name server for another server's zone, a loop of aliases, or an alias of the domain", async () => {
    using other = new NameServer(() => [])
    await other.bindUdp('127.0.0.4', swarm.dnsPort)
    delegate('127.0.0.4')
    swarm.names.records.push(
      { type: 'CNAME', name: '_acme-challenge.loop.test', data: '_acme-challenge.loop.test' },
      { type: 'CNAME', name: '_acme-challenge.alias.test', data: 'alias.test' },
      { type: 'NS', name: 'alias.test', data: 'ns.test' },
    )
    const errors = {
      [wildcard]: /127.0.0.4 is no name server of this swarm/,
      '*.loop.test': /^for a/,
      '*.alias.test': /^for a/,
    }
    for (const [name, error] of Object.entries(errors)) {
      await swarm.addName(name)
      assert.equal((await swarm.waitForError(name, error)).delegation, undefined)
    }
  })

  it('starts the challenge only when the node has its value, also under the next leader', async () => {
    delegate(nodeAddress)
    swarm.intercept = () => void (swarm.isNodeConnected = false)
    await swarm.addName(wildcard)
    await swarm.waitForError(wildcard, /127.0.0.2 does not have the challenge yet/)
    assert.ok(!swarm.calls.some(({ url }) => url.pathname.startsWith('/chalZ/')))
    swarm.intercept = () => undefined
    await swarm.changeLeader()
    swarm.isNodeConnected = true
    await swarm.waitForCertificate(wildcard)
    assert.equal(swarm.orders.length, 1)
  })

  it('orders without the check if the leader cannot ask the domain, but not if the record is missing', async () => {
    swarm.domainServers = []
    swarm.addresses.set(server, [deadAddress])
    await swarm.addName(wildcard)
    await swarm.waitForError(wildcard, /reaches no name server of the domain.*--acme-skip-check/)
    await swarm.configure({ acmeSkipCheck: true })
    await swarm.waitForCertificate(wildcard)
    swarm.domainServers = ['ns.test']
    await swarm.addName('*.other.test')
    await swarm.waitForError('*.other.test', /add the DNS record/)
    assert.equal(swarm.orders.length, 1)
  })
})
