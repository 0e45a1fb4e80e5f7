import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { inNetns } from '#engine/kernel/netns.js'
import { findSourceAddress } from '#engine/kernel/source-address.js'
import type { NetworkController } from '#engine/network/controller.js'
import type { NetworkOptions } from '#engine/network/options.js'
import type { EndpointSettings } from '#engine/network/types.js'
import { ask, askUdp } from '../e2e/networks/network-support.js'
import { eventually } from '../support/eventually.js'
import { ingress, Mesh } from '../support/networks/mesh.js'
import { NetworkHost } from '../support/networks/network-host.js'

const run = (netns: string, script: string): string =>
  execFileSync('nsenter', [`--net=${netns}`, 'sh', '-ec', script], { encoding: 'utf8' }).trim()
const defaultRoute6 = (netns: string): string => run(netns, 'ip -6 route show default')

describe('a container on an IPv4 bridge of a host with IPv6 alone', () => {
  let host: NetworkHost
  let networks: NetworkController

  beforeEach(async () => {
    host = new NetworkHost()
    run(host.host, 'sysctl -qw net.ipv6.conf.all.forwarding=0; ip -6 route add default via 2001:db8::2')
    await host.serve(host.client, 80, 'asked by', '::')
  })
  afterEach(() => host[Symbol.dispose]())

  async function startDaemon(live: readonly string[] = [], options: NetworkOptions = {}): Promise<void> {
    networks = await host.controller(options)
    await networks.recover(new Set(live))
  }

  async function startContainer(name: string, network: string, settings?: Partial<EndpointSettings>): Promise<string> {
    await networks.createSandbox(name)
    await networks.connect(name, network, { containerName: name, ...settings })
    return join(host.netnsDir, name)
  }

  const callOut = (netns: string): Promise<string | undefined> => host.ask(netns, '2001:db8::2', 80)
  const afterChecks = (what: string, isDone: () => boolean): Promise<unknown> =>
    eventually(what, async () => {
      await host.clock.advance(5_000)
      return isDone()
    })

  it("calls out from the host's address, also after a restart of the daemon", async () => {
    await startDaemon()
    const web = await startContainer('web', 'bridge')
    assert.equal(await callOut(web), 'asked by 2001:db8::1')
    // A unique local address would make programs try IPv4 first.
    assert.match(inNetns(web, () => findSourceAddress('2001:db8::2')) ?? '', /^2001:db8:736b:/)
    networks[Symbol.dispose]()
    await startDaemon(['web'])
    assert.equal(await callOut(web), 'asked by 2001:db8::1')
  })

  it('is reached only at its published ports, even if its program listens on IPv4 alone', async () => {
    await startDaemon()
    await networks.createNetwork({ name: 'other' })
    const [web, stranger] = [await startContainer('web', 'bridge'), await startContainer('stranger', 'other')]
    await host.serve(web, 80, 'web')
    await host.serve(web, 81, 'private', '::')
    await networks.publish('web', [{ containerPort: 80, protocol: 'tcp', hostPort: '8080' }])
    assert.match((await host.ask(host.client, '2001:db8::1', 8080)) ?? '', /^web /)
    const address = networks.endpointsOf('web')[0]?.outboundIpv6Address ?? ''
    run(host.client, `ip -6 route add ${address} via 2001:db8::1`)
    assert.match((await host.ask(host.host, address, 81)) ?? '', /^private /)
    const answers = await Promise.all([host.client, stranger].map((from) => host.ask(from, address, 81, 500)))
    assert.deepEqual(answers, [undefined, undefined])
  })

  it('leaves the host its router advertisements, and gives containers no say in its routes', async () => {
    await startDaemon()
    await startContainer('web', 'bridge')
    run(host.host, 'ip link add later0 type veth peer name later1')
    const read = (name: string): string => run(host.host, `sysctl -n net.ipv6.conf.${name}`)
    const names = ['all.forwarding', 'uplink0.accept_ra', 'later0.accept_ra', 'skep0.accept_ra']
    assert.deepEqual(names.map(read), ['1', '2', '2', '0'])
  })

  it('follows the default routes of all tables while it runs', async () => {
    run(host.host, 'ip -6 route del default')
    await startDaemon()
    const web = await startContainer('web', 'bridge')
    assert.equal(defaultRoute6(web), '')
    run(host.host, 'ip -6 route add default via 2001:db8::2')
    await afterChecks('it has a route', () => defaultRoute6(web) !== '')
    assert.equal(await callOut(web), 'asked by 2001:db8::1')
    run(host.host, 'ip address flush skep0; ip -6 route flush dev skep0')
    await afterChecks('the bridge is repaired', () => run(host.host, 'ip -6 route').includes('2001:db8:736b'))
    assert.equal(await callOut(web), 'asked by 2001:db8::1')
    run(host.host, 'ip route add default via 192.0.2.2 table 52')
    await afterChecks('it has no route', () => defaultRoute6(web) === '')
  })

  it('gets no IPv6 where it must not reach the outside, or has turned it off', async () => {
    await startDaemon()
    await networks.createNetwork({ name: 'closed', internal: true })
    const options = { 'com.docker.network.bridge.enable_ip_masquerade': 'false' }
    await networks.createNetwork({ name: 'routed', options })
    const containers = [
      await startContainer('one', 'closed'),
      await startContainer('two', 'routed'),
      await startContainer('three', 'bridge', { ipv6Disabled: true }),
    ]
    networks[Symbol.dispose]()
    await startDaemon(['one', 'two', 'three'], { unruled: [6] })
    containers.push(await startContainer('four', 'bridge'))
    assert.deepEqual(containers.map(defaultRoute6), ['', '', '', ''])
  })

  it('uses a network with IPv6 for as long as it is on one', async () => {
    await startDaemon()
    await networks.createNetwork({ name: 'both', enableIpv6: true })
    const web = await startContainer('web', 'bridge')
    await networks.connect('web', 'both', { containerName: 'web' })
    assert.match(defaultRoute6(web), /^default via fd\S+ dev eth1 [^\n]*$/)
    await networks.disconnect('web', 'both')
    assert.equal(await callOut(web), 'asked by 2001:db8::1')
  })
})

describe('a task on a host with both families', () => {
  let mesh: Mesh
  beforeEach(async () => {
    mesh = new Mesh()
    await mesh.start()
    await mesh.serve(mesh.outside, 80, 6, 'outside')
  })
  afterEach(() => mesh.close())

  it('calls out over IPv6 if its network has it, and still answers at its published ports', async () => {
    const web = await mesh.task()
    assert.equal(await ask(web, 'fd77::c8', 80), 'outside asked by fd77::2')
    assert.equal(await ask(mesh.outside, 'fd77::1', 8080), 'web asked by fd77::c8')
    assert.equal(await askUdp(mesh.outside, 'fd77::1', 5300), 'web asked by fd77::c8 from fd77::1')
    for (const node of ['fd77::1', 'fd77::2']) assert.match(await ask(web, node, 8080), /^web asked by /)
  })

  it('does not if only the ingress network has it', async () => {
    const [node] = mesh.nodes
    await node.controller?.createSandbox('plain')
    assert.equal(defaultRoute6(await node.attach('plain', ingress, '10.0.0.11', 'fd00:1::11')), '')
  })
})

describe('the address from which a host reaches another', () => {
  it('follows the rules and all tables', () => {
    using host = new NetworkHost()
    run(
      host.host,
      `ip link add vpn0 type veth peer name vpn1; ip link set vpn0 up; ip link set vpn1 up
      ip address add 100.64.0.2/32 dev vpn0; ip route add 100.64.0.1 dev vpn0 table 52; ip rule add table 52
      ip route add blackhole 198.51.100.0/24`,
    )
    const sources = ['100.64.0.1', '192.0.2.2', '2001:db8::2', '203.0.113.1', '198.51.100.1'].map((address) =>
      inNetns(host.host, () => findSourceAddress(address)),
    )
    assert.deepEqual(sources, ['100.64.0.2', '192.0.2.1', '2001:db8::1', undefined, undefined])
  })
})
