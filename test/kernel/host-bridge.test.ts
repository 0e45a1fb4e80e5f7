import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { inNetns } from '#engine/kernel/netns.js'
import type { TableRow } from '#agent/network/tables/cluster-tables.js'
import type { Network } from '#model/network.js'
import { withBridged } from '#model/networks/bridged.js'
import { eventually } from '../support/eventually.js'
import { ClusterNode } from '../support/networks/cluster-node.js'
import { NetworkHost } from '../support/networks/network-host.js'
import { ingress, port } from '../support/networks/mesh.js'
import { clusterNetwork, endpointRow, serviceRow } from '../support/networks/network-rows.js'

const [gateway, gateway6] = ['172.19.199.1', 'fd19::1']

function mailNetwork(over: Partial<Network['spec']> = {}, isWanted = true): Network {
  const network = clusterNetwork('mail', over, '172.19.199.0/24')
  if (over.ipv6Enabled)
    network.ipam?.configs.push({ subnet: 'fd19::/64', range: '', gateway: gateway6, auxAddresses: {} })
  return { ...network, spec: withBridged(network.spec, isWanted) }
}

describe("the host's bridge of an overlay network with a fixed subnet", function () {
  this.timeout(60_000)
  let hosts: NetworkHost
  let one: ClusterNode
  let two: ClusterNode

  const ip = (netns: string, line: string): string =>
    inNetns(netns, () => execFileSync('ip', line.split(' '), { encoding: 'utf8' }))
  const listDevices = (): string[] => ip(one.hostNetns, '-o link').match(/\b(?:br|sk)-mail\b(?=[:@] ?\S)/g) ?? []
  const place = (
    network: string,
    task: string,
    address: string,
    { id, address: nodeAddress }: ClusterNode,
  ): TableRow => ({
    action: 'update',
    endpoint: endpointRow(network, task, address, { nodeId: id as never, nodeAddress }),
  })
  const rowsOf = (network: Network): TableRow[] => [
    ...[one, two].map(
      ({ id, address }): TableRow => ({ action: 'update', peer: { nodeId: id as never, hostname: id, address } }),
    ),
    { action: 'update', network },
    place('mail', 'core', '172.19.199.2', one),
    place('mail', 'web', '172.19.199.3', two),
  ]

  /** Starts Mailman on the first node, which takes mail at port 8024. */
  async function startCore(network = mailNetwork()): Promise<string> {
    await one.apply('complete', rowsOf(network))
    await one.controller?.createSandbox('core')
    const core = await one.attach('core', network, '172.19.199.2', network.spec.ipv6Enabled ? 'fd19::2' : undefined)
    await hosts.serve(core, 8024, 'core')
    return core
  }
  const startPostfix = (): Promise<void> => hosts.serve(one.hostNetns, 25, 'postfix', gateway)
  async function assertTheyMeet(core: string): Promise<void> {
    assert.equal(await hosts.ask(core, gateway, 25), 'postfix 172.19.199.2')
    assert.equal(await hosts.ask(one.hostNetns, '172.19.199.2', 8024), `core ${gateway}`)
  }

  beforeEach(async () => {
    hosts = new NetworkHost()
    one = new ClusterNode('n1', '192.0.2.1', hosts.host, hosts.folder)
    two = new ClusterNode('n2', '192.0.2.2', hosts.client, hosts.folder)
    await one.start()
  })
  afterEach(() => {
    one.clean()
    two.clean()
    hosts[Symbol.dispose]()
  })

  it('lets a program of the host and a container meet at their addresses, in both families', async () => {
    const core = await startCore(mailNetwork({ ipv6Enabled: true }))
    await startPostfix()
    await assertTheyMeet(core)
    await hosts.serve(one.hostNetns, 26, 'postfix', gateway6)
    await hosts.serve(core, 8026, 'core', '::')
    assert.equal(await hosts.ask(core, gateway6, 26), 'postfix fd19::2')
    assert.equal(await hosts.ask(one.hostNetns, 'fd19::2', 8026), `core ${gateway6}`)
  })

  it('is the default route of a container, which every address of the host sees as itself', async () => {
    const core = await startCore()
    assert.match(ip(core, 'route'), /^default via 172\.19\.199\.1 /)
    await hosts.serve(one.hostNetns, 25, 'postfix')
    await hosts.serve(hosts.client, 80, 'outside')
    assert.equal(await hosts.ask(core, '192.0.2.1', 25), 'postfix 172.19.199.2')
    assert.equal(await hosts.ask(core, '192.0.2.2', 80), 'outside 192.0.2.1')
  })

  it('lets a container call out over IPv6 on a host without IPv4 routes', async () => {
    ip(one.hostNetns, '-6 route add default via 2001:db8::2')
    const core = await startCore()
    await hosts.serve(hosts.client, 80, 'outside', '::')
    assert.equal(await hosts.ask(core, '2001:db8::2', 80), 'outside 2001:db8::1')
  })

  it('lets no other machine in, except by a published port', async () => {
    const core = await startCore()
    ip(hosts.client, 'route add 172.19.199.0/24 via 192.0.2.1')
    assert.equal(await hosts.ask(hosts.client, '172.19.199.2', 8024, 500), undefined)
    await one.controller?.publish('core', [
      { containerPort: 8024, protocol: 'tcp', hostIp: '0.0.0.0', hostPort: '2424' },
    ])
    assert.equal(await hosts.ask(hosts.client, '192.0.2.1', 2424), 'core 192.0.2.2')
    assert.equal(await hosts.ask(core, gateway, 2424), `core ${gateway}`)
  })

  it('works with the routing mesh, for outsiders, the host and the task itself', async () => {
    const core = await startCore()
    await one.apply('incremental', [
      { action: 'update', network: ingress },
      { action: 'update', service: serviceRow('ingress', 'web', '10.0.0.2', { ports: [port('tcp', 2424, 8024)] }) },
      place('ingress', 'core', '10.0.0.10', one),
    ])
    await one.attach('core', ingress, '10.0.0.10', 'fd00:1::10')
    assert.equal(await hosts.ask(hosts.client, '192.0.2.1', 2424), 'core 192.0.2.2')
    for (const [from, address] of [
      [one.hostNetns, '127.0.0.1'],
      [one.hostNetns, gateway],
      [core, gateway],
      [core, '192.0.2.1'],
    ] as const)
      assert.match((await hosts.ask(from, address, 2424)) ?? '', /^core /, address)
  })

  it('leads an internal network to the host and no further', async () => {
    const core = await startCore(mailNetwork({ internal: true }))
    await startPostfix()
    await assertTheyMeet(core)
    assert.doesNotMatch(ip(core, 'route'), /default/)
    await one.controller?.firewall.forwarding.allow([4])
    ip(core, `route add default via ${gateway}`)
    ip(hosts.client, 'route add 172.19.199.0/24 via 192.0.2.1')
    await hosts.serve(hosts.client, 80, 'outside')
    assert.equal(await hosts.ask(core, '192.0.2.2', 80, 500), undefined)
  })

  it('is on each host for its own containers, which still reach each other', async () => {
    const core = await startCore()
    await two.start()
    await two.apply('complete', rowsOf(mailNetwork()))
    const web = await two.container('web', '172.19.199.3', mailNetwork())
    await startPostfix()
    await hosts.serve(two.hostNetns, 25, 'second', gateway)
    await assertTheyMeet(core)
    assert.equal(await hosts.ask(web, gateway, 25), 'second 172.19.199.3')
    assert.equal(await hosts.ask(web, '172.19.199.2', 8024), 'core 172.19.199.3')
  })

  it('is added to a running network, and an older copy of the network does not take it away', async () => {
    const before = mailNetwork({}, false)
    const core = await startCore(before)
    assert.deepEqual(listDevices(), [])
    await one.apply('incremental', [{ action: 'update', network: mailNetwork() }])
    await one.cluster?.ensure(before)
    await startPostfix()
    await assertTheyMeet(core)
  })

  it('outlasts a restart of the daemon and of the container, and is back after a boot without a manager', async () => {
    const core = await startCore()
    await startPostfix()
    one.stop()
    await one.start(['core'])
    await assertTheyMeet(core)
    await one.controller?.removeSandbox('core')
    assert.deepEqual([listDevices(), one.segmentDevices()], [['br-mail'], []])
    await assertTheyMeet(await startCore())
    one.clean()
    ip(one.hostNetns, 'link delete br-mail')
    await one.start()
    await hosts.serve(one.hostNetns, 587, 'postfix', gateway)
    await assertTheyMeet(await startCore())
  })

  it("is repaired, and follows the network's MTU", async () => {
    const core = await startCore()
    await startPostfix()
    for (const device of ['br-mail', 'sk-mail']) {
      ip(one.hostNetns, `link delete ${device}`)
      await one.controller?.reconcileDevices()
      await assertTheyMeet(core)
    }
    await one.apply('incremental', [], 1400)
    assert.match(ip(one.hostNetns, 'link show br-mail'), / mtu 1350 /)
    assert.deepEqual(one.controller?.repairs.troubles, [])
  })

  it('is not taken for a network of the host', async () => {
    await startCore()
    const surroundings = one.controller?.networks.surroundings
    assert.deepEqual(surroundings?.listSubnets(9), ['192.0.2.0/24', '2001:db8::/64'])
    assert.deepEqual(surroundings?.listCollisions(), [])
  })

  it('takes no addresses from a route of the host, says so, and comes when the route has gone', async () => {
    ip(one.hostNetns, 'route add 172.19.0.0/16 via 192.0.2.2')
    const core = await startCore()
    await hosts.serve(hosts.client, 80, 'outside')
    assert.equal(await hosts.ask(core, '192.0.2.2', 80), 'outside 192.0.2.1')
    await eventually('the node reports it', () => one.tables.troublesOf('mail').length > 0)
    assert.deepEqual(listDevices(), [])
    assert.match(one.tables.troublesOf('mail').join(), /overlaps the route to 172\.19\.0\.0\/16 on uplink0/)
    ip(one.hostNetns, 'route delete 172.19.0.0/16')
    await one.controller?.reconcileDevices()
    await startPostfix()
    await assertTheyMeet(core)
    assert.deepEqual(one.tables.troublesOf('mail'), [])
  })

  for (const wasAway of [false, true])
    it(`leaves nothing when its network is removed${wasAway ? ' while the daemon is away' : ''}`, async () => {
      await startCore()
      assert.deepEqual(listDevices(), ['br-mail', 'sk-mail'])
      if (wasAway) {
        one.stop()
        await one.start()
      }
      await one.apply('complete', [])
      if (!wasAway) {
        await one.controller?.removeSandbox('core')
        await one.cluster?.release(mailNetwork())
      }
      assert.deepEqual([listDevices(), one.segmentDevices()], [[], []])
      const rules = inNetns(one.hostNetns, () => execFileSync('nft', ['list', 'ruleset'], { encoding: 'utf8' }))
      assert.doesNotMatch(rules + ip(one.hostNetns, 'route show table all'), /br-mail|172\.19\.199/)
    })
})
