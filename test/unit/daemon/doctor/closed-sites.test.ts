import { strict as assert } from 'node:assert'
import { withClosedSites } from '#daemon/doctor/closed-sites.js'
import { httpLabel } from '#model/http/http-route.js'
import { httpConfig } from '#model/http/http-settings.js'
import type { ClosedPort, HostReport } from '#model/monitoring/doctor-report.js'
import { TestManager, testNode } from '#test/support/cluster/manager-loops.js'
import { cluster, service, serviceSpec } from '#test/support/cluster/objects.js'

const [first, firstIpv6, second] = ['192.0.2.1', '2001:db8::1', '192.0.2.2']

interface Scene {
  route?: string
  /** The addresses at which port 443 is closed. */
  closed: string[]
  /** Those of the site's name. */
  addresses?: string[]
  trustedProxies?: string[]
}

async function examine({ route = '', closed, addresses = [], trustedProxies = [] }: Scene): Promise<string[]> {
  const { store } = new TestManager()
  await store.update((tx) => {
    const swarm = cluster()
    tx.create('cluster', { ...swarm, spec: { ...swarm.spec, http: { ...httpConfig.zero(), trustedProxies } } })
    for (const address of [first, second]) {
      const node = testNode(address)
      tx.create('node', { ...node, status: { ...node.status, address } })
    }
    tx.create(
      'service',
      service('web', { spec: serviceSpec('web', { labels: { [httpLabel]: `shop.example.com=80 ${route}` } }) }),
    )
  })
  const closedAt = (address: string): ClosedPort => ({
    Port: 443,
    Addresses: [address],
    IsMainFamily: address !== firstIpv6,
    Firewall: 'ufw',
    Command: 'ufw allow 443/tcp',
  })
  const hostOf = (Hostname: string, own: string[]): HostReport => ({
    Hostname,
    NodeID: Hostname,
    DataPathMtu: 0,
    ClosedPorts: closed.filter((address) => own.includes(address)).map(closedAt),
    Findings: [],
  })
  const report = { Hosts: [hostOf('h1', [first, firstIpv6]), hostOf('h2', [second])], Between: [], Services: [] }
  const names = new Map([['shop.example.com', addresses]])
  const { Services = [] } = withClosedSites(report, store.view(), names, () => true)
  return Services.map(({ Level, Message, Remedy }) => `${Level}: ${Message} ${Remedy}`)
}

describe("doctor's findings about a firewall that closes a site's port", () => {
  it("are a problem where the site's name leads", async () => {
    assert.deepEqual(await examine({ closed: [first, firstIpv6, second], addresses: [first, firstIpv6] }), [
      'problem: Visitors cannot reach https://shop.example.com. The firewall of h1 (ufw) closes port 443/tcp. Run "ufw allow 443/tcp" on h1.',
    ])
  })

  it('are a warning if the name has an open address too', async () => {
    assert.deepEqual(await examine({ closed: [firstIpv6], addresses: [first, firstIpv6] }), [
      'warning: Some visitors cannot reach https://shop.example.com. The firewall of h1 (ufw) closes port 443/tcp over IPv6. Run "ufw allow 443/tcp" on h1.',
    ])
  })

  it('are a warning if the name leads elsewhere, as behind NAT, and all hosts close the port', async () => {
    assert.deepEqual(await examine({ closed: [first, second], addresses: ['198.51.100.1'] }), [
      'warning: Visitors cannot reach https://shop.example.com. The firewall of h1, h2 (ufw) closes port 443/tcp. Run "ufw allow 443/tcp" on h1, h2.',
    ])
  })

  it('spare a host or a family that visitors do not need', async () => {
    assert.deepEqual(await examine({ closed: [firstIpv6, second], addresses: [first] }), [])
    assert.deepEqual(await examine({ closed: [firstIpv6, second] }), [])
  })

  it('spare a site that is private, needs another port, or comes through a tunnel', async () => {
    const shut = { closed: [first, second], addresses: [first] }
    for (const route of ['allow=10.0.0.0/8', 'trusted-proxy-only', 'https=off'])
      assert.deepEqual(await examine({ ...shut, route }), [], route)
    assert.deepEqual(await examine({ ...shut, trustedProxies: ['127.0.0.1'] }), [])
    assert.equal((await examine({ ...shut, trustedProxies: ['198.51.100.0/24'] })).length, 1)
  })
})
