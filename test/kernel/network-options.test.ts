import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import type { NetworkController } from '#engine/network/controller.js'
import type { NetworkSpec, PortBinding } from '#engine/network/types.js'
import type { NetworkOptions } from '#engine/network/options.js'
import { NetworkHost } from '../support/networks/network-host.js'

const ids = { one: '1'.repeat(64), two: '2'.repeat(64) }
const tool = (netns: string, ...command: string[]): string =>
  execFileSync('nsenter', [`--net=${netns}`, ...command], { encoding: 'utf8' })
const port = (containerPort: number, hostPort: string): PortBinding => ({ containerPort, protocol: 'tcp', hostPort })

describe("the daemon's options for networks", () => {
  let host: NetworkHost
  let networks: NetworkController
  beforeEach(() => (host = new NetworkHost()))
  afterEach(() => host[Symbol.dispose]())

  async function open(options: NetworkOptions): Promise<void> {
    networks = await host.controller(options)
    await networks.recover(new Set())
    tool(host.client, 'ip', 'route', 'add', '172.16.0.0/12', 'via', '192.0.2.1')
  }
  async function start(id: string, ports: PortBinding[] = []): Promise<{ path: string; address: string }> {
    const { path = '' } = await networks.createSandbox(id)
    const { ipv4Address } = await networks.connect(id, 'bridge', { containerName: id.slice(0, 3) })
    await networks.publish(id, ports)
    return { path, address: ipv4Address }
  }

  it('--iptables=false leaves packets alone, and publishes ports by a relay', async () => {
    await open({ unruled: [4] })
    const one = await start(ids.one, [port(80, '8080')])
    await host.serve(one.path, 80, 'one')
    assert.match((await host.ask(host.client, '192.0.2.1', 8080)) ?? '', /^one 172\.17\.0\.1$/)
    assert.equal(await host.ask(host.client, one.address, 80), 'one 192.0.2.2', 'nothing is closed')
    await host.serve(host.client, 80, 'outside')
    assert.equal(await host.ask(one.path, '192.0.2.2', 80), `outside ${one.address}`, 'nothing is translated')
  })

  it('--ip-masq=false lets containers appear with their own addresses, and --ip6tables=false concerns IPv6 alone', async () => {
    await open({ ipMasquerade: false, unruled: [6] })
    const one = await start(ids.one)
    await host.serve(host.client, 80, 'outside')
    assert.equal(await host.ask(one.path, '192.0.2.2', 80), `outside ${one.address}`)
    await host.serve(one.path, 80, 'one')
    assert.equal(await host.ask(host.client, one.address, 80, 400), undefined)
  })

  it('--allow-direct-routing opens published ports at the addresses of containers, as long as they are published', async () => {
    await open({ directRouting: true })
    const one = await start(ids.one, [port(80, '8080'), port(80, '8081')])
    for (const served of [80, 81]) await host.serve(one.path, served, 'one')
    assert.equal(await host.ask(host.client, one.address, 80), 'one 192.0.2.2')
    assert.equal(await host.ask(host.client, one.address, 81, 400), undefined)
    await networks.removeSandbox(ids.one)
    assert.doesNotMatch(tool(host.host, 'nft', 'list', 'set', 'inet', 'skep', 'direct4'), /elements/)
  })

  it('--bridge refuses a bridge that is missing, unless the daemon has created it before', async () => {
    await assert.rejects(open({ bridge: 'mine' }), /bridge device with non default name mine must be created manually/)
    assert.doesNotMatch(tool(host.host, 'ip', 'link'), /mine/)
    tool(host.host, 'ip', 'link', 'add', 'mine', 'type', 'bridge')
    await open({ bridge: 'mine' })
    const key = `network/${networks.find('bridge').id}`
    networks[Symbol.dispose]()
    tool(host.host, 'ip', 'link', 'delete', 'mine')
    await assert.rejects(host.controller({ bridge: 'mine' }), /must be created manually/)
    await host.store.put(key, { ...(host.store.get(key) as object), adoptedDevice: undefined })
    await host.controller({ bridge: 'mine' })
    assert.match(tool(host.host, 'ip', 'link'), /mine/)
  })

  it('--default-network-opt and --opt choose the IP families, unless the request has a field for one', async () => {
    const [ipv4, ipv6] = ['com.docker.network.enable_ipv4', 'com.docker.network.enable_ipv6']
    await open({ defaultDriverOptions: { bridge: { [ipv6]: 'true' } } })
    const create = async (spec: NetworkSpec): Promise<unknown[]> => {
      const { ipam, options } = await networks.createNetwork(spec)
      return [ipam.config.map(({ subnet }) => (subnet.includes(':') ? 6 : 4)), Object.keys(options)]
    }
    assert.deepEqual(await create({ name: 'both' }), [[4, 6], [ipv6]])
    assert.deepEqual(await create({ name: 'field', enableIpv6: false }), [[4], []])
    assert.deepEqual(await create({ name: 'four', options: { [ipv6]: 'false' } }), [[4], [ipv6]])
    assert.deepEqual(await create({ name: 'six', options: { [ipv4]: 'false' } }), [[6], [ipv6, ipv4]])
    await networks.createNetwork({ name: 'settings', configOnly: true })
    assert.deepEqual(await create({ name: 'taken', configFrom: 'settings' }), [[4, 6], []])
    await assert.rejects(create({ name: 'bad', options: { [ipv6]: 'please' } }), /is not a valid bool/)
  })

  it('--ip-forward=false leaves the switch of the kernel as it is', async () => {
    const forwards = (): string => tool(host.host, 'sysctl', '-n', 'net.ipv4.ip_forward').trim()
    tool(host.host, 'sysctl', '-q', '-w', 'net.ipv4.ip_forward=0')
    await open({ forwarding: false })
    await start(ids.one)
    assert.equal(forwards(), '0')
    await networks.removeSandbox(ids.one)
    networks[Symbol.dispose]()
    networks = await host.controller()
    assert.equal(forwards(), '1')
  })

  it('--default-gateway, --bip6 and their like give the bridge its address, and containers another gateway', async () => {
    const gateways = { defaultGateway: '10.9.0.9', defaultGateway6: 'fd00:9::9' }
    await open({ ipv6: true, bip: '10.9.0.1/24', bip6: 'fd00:9::1/64', ...gateways })
    assert.match(tool(host.host, 'ip', 'address', 'show', 'skep0'), /inet 10.9.0.1\/24[^]*inet6 fd00:9::1\/64/)
    const { path, address } = await start(ids.one)
    assert.equal(address, '10.9.0.2')
    assert.match(tool(path, 'ip', 'route'), /^default via 10.9.0.9 /)
    assert.match(tool(path, 'ip', '-6', 'route'), /default via fd00:9::9 /)
    await networks.removeSandbox(ids.one)
    networks[Symbol.dispose]()
    networks = await host.controller({ ipv6: true, bip: '10.9.0.1/24', bip6: 'fd00:9::1/64' })
    await networks.recover(new Set())
    assert.match(tool((await start(ids.two)).path, 'ip', 'route'), /^default via 10.9.0.1 /, 'the option is gone')
  })
})
