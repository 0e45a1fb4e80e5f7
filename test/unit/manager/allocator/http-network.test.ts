import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { isEncrypted } from '#model/networks/encrypted-option.js'
import { httpAddressOf } from '#model/http/http-network.js'
import type { Node, NodeDescription } from '#model/node.js'
import type { ServiceSpec } from '#model/service.js'
import { testNode, TestManager } from '#test/support/cluster/manager-loops.js'
import { network, networkSpec, taskSpec } from '#test/support/cluster/objects.js'

const routed = (name = 'app.test'): Partial<ServiceSpec> => ({ labels: { 'skep.http': `${name}=80` } })
const on = (target: string) => taskSpec({ networks: [{ target, aliases: [], addresses: [], driverOptions: {} }] })
const httpNetworkOf = (manager: TestManager) => manager.store.view().byName('network', 'skep-http')
const nodeAddresses = (manager: TestManager) =>
  manager.store
    .view()
    .list('node')
    .map(({ httpAddress }) => httpAddress)
const runningIds = (manager: TestManager) => manager.running('web').map(({ id }) => id)
const describedAs =
  (over: Partial<NodeDescription>) =>
  (node: Node): Node => ({ ...node, description: { ...must(node.description, 'test nodes have one'), ...over } })
const setLabels = (manager: TestManager, labels: Record<string, string> = {}) =>
  manager.updateSpec('web', (spec) => ({ ...spec, labels }))

describe('the network of the HTTP proxies in the allocator', () => {
  it('comes with the first route, and has an address for each node and each routed task', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('db')
    assert.equal(httpNetworkOf(manager), undefined)
    await manager.create('web', { ...routed(), mode: { kind: 'replicated', replicas: 300 } })
    await manager.create('agent', {
      ...routed('agent.test'),
      mode: { kind: 'global' },
      endpoint: { mode: 'dnsrr', ports: [] },
    })
    assert.equal(httpNetworkOf(manager)?.ipam?.configs[0]?.subnet, '10.255.0.0/16')
    const addresses = [
      ...[...manager.running('web'), ...manager.running('agent')].map(httpAddressOf),
      ...nodeAddresses(manager),
    ]
    assert.equal(new Set(addresses.filter((one) => one?.startsWith('10.255.'))).size, 304)
    assert.deepEqual(manager.running('db')[0]?.networks, [])
    assert.deepEqual(manager.service('web').endpoint?.virtualIps ?? [], [])
  })

  it('replaces tasks for the first route only', async () => {
    await using manager = await TestManager.lead(1)
    await manager.create('web')
    const before = runningIds(manager)
    await setLabels(manager, routed().labels)
    await manager.pass(10_000, 500)
    const attached = runningIds(manager)
    assert.equal(attached.length, 1)
    assert.notDeepEqual(attached, before)
    assert.ok(manager.running('web').every(httpAddressOf))
    for (const labels of [routed('other.test').labels, {}, routed().labels]) {
      await setLabels(manager, labels)
      await manager.pass(10_000, 500)
      assert.deepEqual(runningIds(manager), attached)
    }
  })

  it('goes after the last route and the last task on it, and frees its subnet', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('web', routed())
    await setLabels(manager)
    assert.ok(httpNetworkOf(manager), 'a task is still on it')
    await manager.updateSpec('web', (spec) => ({ ...spec, task: { ...spec.task, forceUpdate: 1 } }))
    await manager.pass(10_000, 500)
    assert.equal(httpNetworkOf(manager), undefined)
    assert.deepEqual(nodeAddresses(manager), [undefined, undefined])
    await manager.create('next', routed())
    assert.equal(httpNetworkOf(manager)?.ipam?.configs[0]?.subnet, '10.255.0.0/16')
    assert.ok(nodeAddresses(manager).every(Boolean))
  })

  it('keeps the addresses of nodes under a new leader, and gives one to a node that joins', async () => {
    await using manager = await TestManager.lead(2)
    await manager.create('web', { ...routed(), mode: { kind: 'replicated', replicas: 0 } })
    const before = nodeAddresses(manager)
    await manager.stop()
    manager.start()
    await manager.store.update((tx) => tx.create('node', testNode('n3')))
    await manager.create('other', routed('other.test'))
    const all = [...nodeAddresses(manager), ...manager.running('other').map(httpAddressOf)]
    assert.deepEqual(all.slice(0, 2), before)
    assert.equal(new Set(all.filter(Boolean)).size, 4)
  })

  it('is plain only beside a plain ingress network and a node that cannot encrypt at the first route', async () => {
    const unable = describedAs({ encryptionProblem: 'no WireGuard' })
    const encrypts = (manager: TestManager) =>
      isEncrypted(must(httpNetworkOf(manager), 'it exists').spec.driver.options)
    await using mixed = await TestManager.lead(2)
    await mixed.setNode('n2', unable)
    await mixed.store.update((tx) =>
      tx.create('network', network('mesh', { spec: networkSpec('mesh', { ingress: true }) })),
    )
    await mixed.create('web', routed())
    assert.equal(encrypts(mixed), false)
    await using able = await TestManager.lead(2)
    await able.create('web', routed())
    await able.setNode('n2', unable)
    await able.create('more', { ...routed('more.test'), mode: { kind: 'replicated', replicas: 4 } })
    assert.equal(encrypts(able), true)
    assert.deepEqual(
      able.running('more').map(({ nodeId }) => nodeId),
      ['n1', 'n1', 'n1', 'n1'],
    )
  })

  it("neither attaches nor replaces a task on its host's network", async () => {
    await using manager = await TestManager.lead(1)
    const spec = networkSpec('host', { driver: { name: 'host', options: {} } })
    await manager.store.update((tx) => tx.create('network', network('host', { spec })))
    await manager.create('web', { ...routed(), task: on('host') })
    await manager.pass(10_000, 500)
    assert.deepEqual(
      manager.tasks('web').map(({ networks }) => networks.map((one) => one.network.id)),
      [['host']],
    )
  })

  it('says so while a network from an earlier release has its name', async () => {
    await using manager = await TestManager.lead(1)
    await manager.store.update((tx) => tx.create('network', network('skep-http')))
    await manager.create('web', routed())
    assert.match(manager.tasks('web')[0]?.status.err ?? '', /need the name skep-http .*: remove that network/)
    await manager.store.update((tx) => tx.remove('network', 'skep-http'))
    await manager.quiet()
    assert.equal(manager.running('web').filter(httpAddressOf).length, 1)
  })
})
