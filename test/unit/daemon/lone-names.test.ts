import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { findLoneNames } from '#daemon/status/lone-names.js'
import { scratchOf } from '#manager/store/transaction.js'
import { ForecastSwarm } from '../manager/forecast/fixture.js'

describe('the names that lead to one host only', () => {
  it("are those with only one node's own addresses in a family, and not those with a floating address", async () => {
    await using swarm = await ForecastSwarm.start()
    const logins = { n1: 'ssh://root@203.0.113.1', n2: 'ssh://root@203.0.113.9:22', n3: 'ssh://root@203.0.113.9:23' }
    for (const [id, url] of Object.entries(logins))
      await swarm.manager.setNode(id, (node) => ({
        ...node,
        spec: { ...node.spec, labels: { 'skep.ssh': url } },
        status: { ...node.status, address: `10.0.0.${id.slice(1)}` },
        description: node.description && {
          ...node.description,
          hostAddresses: { addresses: id === 'n1' ? ['10.0.0.100'] : [] },
        },
      }))
    const records: Record<string, string[]> = {
      'one.test': ['10.0.0.2'],
      'public.test': ['203.0.113.1', '2001:db8::1'],
      'two.test': ['10.0.0.1', '10.0.0.2'],
      'floating.test': ['10.0.0.100'],
      'gateway.test': ['203.0.113.9'],
      'missing.test': [],
    }
    const routes = [...Object.keys(records), 'broken.test', '*.wild.test'].map((name) => `${name}=80 https=off`)
    await swarm.add('shop_web', { labels: { 'skep.http': routes.join(', ') } })
    await swarm.add('blog_web', { labels: { 'skep.http': 'one.test/blog=80 https=off' } })
    const lookUp = async (name: string): Promise<string[]> =>
      records[name] ?? Promise.reject(new Error('no name server'))
    assert.deepEqual(await findLoneNames({ lookUp, clock: swarm.manager.clock }, swarm.view, new Set(['shop'])), [
      { name: 'one.test', serviceId: 'shop_web', nodeId: 'n2' },
      { name: 'public.test', serviceId: 'shop_web', nodeId: 'n1' },
    ])
  })

  it("are the ports of a stack without routes, if all are bound to one node's address", async () => {
    await using swarm = await ForecastSwarm.start()
    await swarm.manager.setNode('n1', (node) => ({ ...node, status: { ...node.status, address: '10.0.0.1' } }))
    const addresses = { shop_web: '10.0.0.1', shop_db: '127.0.0.1', blog_web: '', blog_db: '10.0.0.1' }
    for (const name of Object.keys(addresses)) await swarm.add(name)
    const tx = scratchOf(swarm.view, swarm.manager.clock.nowMs())
    for (const [at, [name, address]] of Object.entries(addresses).entries()) {
      const port = {
        name: '',
        protocol: 'tcp',
        targetPort: 80,
        publishedPort: 8080 + at,
        publishMode: 'ingress',
      } as const
      const ports = [{ ...port, ...(address !== '' && { access: { address, allowedSubnets: [] } }) }]
      const endpoint = { spec: { mode: 'vip' as const, ports }, ports, virtualIps: [] }
      tx.update('service', { ...must(tx.get('service', name), name), endpoint })
    }
    const deps = { lookUp: async () => [], clock: swarm.manager.clock }
    assert.deepEqual(await findLoneNames(deps, tx, new Set(['shop', 'blog'])), [
      { name: '10.0.0.1:8080', serviceId: 'shop_web', nodeId: 'n1' },
    ])
  })
})
