import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import type { NetworkController } from '#engine/network/controller.js'
import { LinkBatch, Links } from '#engine/kernel/link.js'
import { ClusterNetworking } from '#agent/network/cluster-networking.js'
import { ClusterNetworkCalls } from '#agent/network/plugin-calls.js'
import { inNetns } from '#engine/kernel/netns.js'
import type { Clock } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import { nullLogger } from '#base/log.js'
import { eventually } from '../support/eventually.js'
import { clusterNetwork, endpointRow } from '../support/networks/network-rows.js'
import { NetworkHost } from '../support/networks/network-host.js'
import { PluginServer } from '../support/engine/plugin-server.js'
import { systemClock } from '#sys/system-clock.js'
import { ManualClock } from '../support/clocks/manual-clock.js'

const ids = { one: '1'.repeat(64), two: '2'.repeat(64) }
type Fields = Record<string, unknown>

/** Has no answer to some methods, or another one. `silence` times out at once, and `held` leaves that to the test. */
type Faults = Record<string, 'silence' | 'held' | Fields>

const answerTimeoutMs = 30_000
/** A call to a plugin times out only when a test says so. */
const answerClock = new ManualClock()
/** Other waits take a twentieth of the usual time. */
const hastyClock: Clock = {
  nowMs: () => systemClock.nowMs(),
  monotonicMs: () => systemClock.monotonicMs(),
  setTimer: (delayMs, callback) =>
    delayMs === answerTimeoutMs
      ? answerClock.setTimer(delayMs, callback)
      : systemClock.setTimer(delayMs / 20, callback),
}

const tool = (netns: string, ...command: string[]): string =>
  execFileSync('nsenter', [`--net=${netns}`, ...command], { encoding: 'utf8' })

/** A driver as its makers write it: a bridge for each network, and a veth pair for each endpoint. */
class VethPlugin {
  faults: Faults = {}
  /** The devices on the host when the plugin was asked to delete an endpoint. */
  readonly seenAtDelete: boolean[] = []
  readonly server: PluginServer
  private nextAddress = 10

  constructor(private readonly host: NetworkHost) {
    this.server = new PluginServer(
      ['NetworkDriver', 'IpamDriver'],
      (method, body) => {
        const fault = this.faults[method]
        if (fault === 'silence') void answerClock.advance(answerTimeoutMs)
        if (fault === 'silence' || fault === 'held') return undefined
        try {
          return fault ?? this.answer(method, body)
        } catch (thrown) {
          return { Err: messageOf(thrown) }
        }
      },
      'veths',
      hastyClock,
    )
  }

  methods(): string[] {
    return this.server.calls.map(({ method }) => method.replace(/^.*\./, ''))
  }
  body(method: string): Fields | undefined {
    return this.server.calls.findLast((call) => call.method.endsWith(`.${method}`))?.body
  }

  private answer(method: string, body: Fields): Fields {
    using links = inNetns(this.host.host, () => Links.open())
    const bridge = `pl-${String(body['NetworkID']).slice(0, 8)}`
    const device = `ve-${String(body['EndpointID']).slice(0, 8)}`
    const index = (name: string): number => links.find(name)?.index ?? assert.fail(`no device ${name}`)
    switch (method) {
      case 'NetworkDriver.GetCapabilities':
        return { Scope: 'local', ConnectivityScope: 'global' }
      case 'NetworkDriver.CreateNetwork':
        links.apply(new LinkBatch().addLink({ name: bridge }, { kind: 'bridge' }))
        links.apply(
          new LinkBatch()
            .addAddress({ index: index(bridge), address: '198.51.100.1', prefixLength: 24 })
            .setLink(index(bridge), { up: true }),
        )
        return {}
      case 'NetworkDriver.DeleteNetwork':
        links.apply(new LinkBatch().deleteLink(index(bridge)))
        return {}
      case 'NetworkDriver.Join': {
        const peer = { name: `${device}c` }
        links.apply(new LinkBatch().addLink({ name: device, master: index(bridge) }, { kind: 'veth', peer }))
        links.apply(new LinkBatch().setLink(index(device), { up: true }))
        return {
          InterfaceName: { SrcName: `${device}c`, DstPrefix: 'net' },
          Gateway: '198.51.100.1',
          StaticRoutes: [{ Destination: '203.0.113.0/24', RouteType: 0, NextHop: '198.51.100.1' }],
        }
      }
      case 'NetworkDriver.DeleteEndpoint':
        this.seenAtDelete.push(links.find(`${device}c`) !== undefined)
        if (links.find(device)) links.apply(new LinkBatch().deleteLink(index(device)))
        return {}
      case 'IpamDriver.GetDefaultAddressSpaces':
        return { LocalDefaultAddressSpace: 'here', GlobalDefaultAddressSpace: 'there' }
      case 'IpamDriver.GetCapabilities':
        return { RequiresMACAddress: true, RequiresRequestReplay: true }
      case 'IpamDriver.RequestPool':
        return { PoolID: 'pool7', Pool: body['Pool'] || '198.51.100.0/24', Data: {} }
      case 'IpamDriver.RequestAddress':
        return { Address: `${String(body['Address'] || `198.51.100.${this.nextAddress++}`)}/24` }
      default:
        return {}
    }
  }
}

describe('network and IPAM plugins', () => {
  let host: NetworkHost
  let plugin: VethPlugin
  let networks: NetworkController

  beforeEach(async () => {
    host = new NetworkHost()
    plugin = new VethPlugin(host)
    await plugin.server.listen()
    host.plugins = plugin.server.plugins
    networks = await host.controller()
    await networks.recover(new Set())
  })
  afterEach(() => {
    host[Symbol.dispose]()
    plugin.server[Symbol.dispose]()
  })

  const subnet = { config: [{ subnet: '198.51.100.0/24', gateway: '198.51.100.1' }] }
  const make = (ipam: Fields = subnet, driver = 'veths') =>
    networks.createNetwork({ name: 'lan', driver, options: { colour: 'red' }, ipam })
  async function start(id: string, name: string): Promise<string> {
    const { path } = await networks.createSandbox(id)
    await networks.connect(id, 'lan', { containerName: name, exposedPorts: [{ containerPort: 80, protocol: 'tcp' }] })
    return path ?? assert.fail('no namespace')
  }

  it('connect containers by devices that the plugin makes, and give them back to it', async () => {
    const network = await make()
    assert.deepEqual([network.driver, network.scope], ['veths', 'local'])
    assert.deepEqual(plugin.body('CreateNetwork'), {
      NetworkID: network.id,
      Options: {
        'com.docker.network.generic': { colour: 'red' },
        'com.docker.network.enable_ipv4': true,
        'com.docker.network.enable_ipv6': false,
      },
      IPv4Data: [{ AddressSpace: 'LocalDefault', Pool: '198.51.100.0/24', Gateway: '198.51.100.1/24' }],
      IPv6Data: [],
    })
    const one = await start(ids.one, 'one')
    const two = await start(ids.two, 'two')
    assert.equal(plugin.body('Join')?.['SandboxKey'], two)
    const [endpoint] = networks.endpointsOf(ids.one)
    assert.deepEqual(
      [endpoint?.interfaceName, endpoint?.ipv4Address, endpoint?.ipv4Gateway],
      ['net0', '198.51.100.2', '198.51.100.1'],
    )
    assert.match(tool(one, 'ip', 'link', 'show', 'net0'), new RegExp(endpoint?.macAddress ?? 'none'))
    assert.match(tool(one, 'ip', 'route'), /default via 198.51.100.1 dev net0[^]*203.0.113.0\/24 via 198.51.100.1/)
    await host.serve(one, 80, 'one')
    assert.equal(await host.ask(two, '198.51.100.2', 80), 'one 198.51.100.3')
    await networks.publish(ids.one, [{ containerPort: 80, protocol: 'tcp', hostPort: '8080' }])
    assert.deepEqual(plugin.body('ProgramExternalConnectivity')?.['Options'], {
      'com.docker.network.endpoint.exposedports': [{ Proto: 6, Port: 80 }],
      'com.docker.network.portmap': [{ Proto: 6, IP: '', Port: 80, HostIP: '', HostPort: 8080, HostPortEnd: 8080 }],
    })
    await assert.rejects(networks.removeNetwork('lan'), /has active endpoints/)

    plugin.server.calls.length = 0
    await networks.disconnect(ids.two, 'lan')
    assert.deepEqual(plugin.methods(), ['RevokeExternalConnectivity', 'Leave', 'DeleteEndpoint'])
    await networks.removeSandbox(ids.one)
    assert.deepEqual(plugin.seenAtDelete, [true, true], 'the device is on the host again')
    await networks.removeNetwork('lan')
    assert.doesNotMatch(tool(host.host, 'ip', 'link'), /pl-|ve-|skp/)
    assert.equal(host.store.list('endpoint/').length, 0)
  })

  it('allocate the addresses of networks of every driver', async () => {
    for (const driver of ['bridge', 'veths']) {
      plugin.server.calls.length = 0
      const network = await make({ driver: 'veths', options: { site: 'north' } }, driver)
      assert.deepEqual(network.ipam.config, [
        {
          subnet: '198.51.100.0/24',
          gateway: driver === 'bridge' ? '198.51.100.10' : '198.51.100.12',
          auxiliaryAddresses: {},
        },
      ])
      const { AddressSpace, Options } = plugin.body('RequestPool') ?? {}
      assert.deepEqual([AddressSpace, Options], ['here', { site: 'north' }])
      await start(ids.one, 'one')
      const address = networks.endpointsOf(ids.one)[0]?.ipv4Address
      assert.equal(address, driver === 'bridge' ? '198.51.100.11' : '198.51.100.13')
      assert.match(JSON.stringify(plugin.body('RequestAddress')), /"com.docker.network.endpoint.macaddress":"02:42:/)
      await networks.removeSandbox(ids.one)
      assert.deepEqual(plugin.body('ReleaseAddress'), { PoolID: 'pool7', Address: address })
      await networks.removeNetwork('lan')
      assert.deepEqual(plugin.body('ReleasePool'), { PoolID: 'pool7' })
    }
  })

  it('keep their containers over a restart, and hear then what they missed', async () => {
    await make({ driver: 'veths' })
    const one = await start(ids.one, 'one')
    await start(ids.two, 'two')
    const before = tool(one, 'ip', '-o', 'addr', 'show', 'net0')
    plugin.faults = { 'NetworkDriver.Leave': 'silence' }
    await networks.removeSandbox(ids.two)
    assert.equal(networks.inspect('lan').containers[ids.two], undefined, 'the container is gone all the same')
    networks[Symbol.dispose]()
    plugin.faults = {}
    plugin.server.calls.length = 0
    networks = await host.controller()
    await networks.recover(new Set([ids.one]))
    await eventually('the plugin hears of the endpoint', () => host.store.list('endpoint/').length === 1)
    assert.equal(plugin.methods().includes('DeleteEndpoint'), true)
    assert.equal(plugin.methods().includes('CreateNetwork'), false)
    assert.equal(tool(one, 'ip', '-o', 'addr', 'show', 'net0'), before)
    const address = networks.endpointsOf(ids.one)[0]?.ipv4Address
    await eventually(
      'the IPAM plugin has the address again',
      () => plugin.body('RequestAddress')?.['Address'] === address,
    )
  })

  it('have a network of the swarm on each of its nodes, with the addresses of the managers', async () => {
    plugin.faults = { 'NetworkDriver.GetCapabilities': { Scope: 'global' } }
    const spec = { name: 'lan', driver: { name: 'veths', options: { colour: 'red' } } }
    const calls = new ClusterNetworkCalls(plugin.server.plugins, nullLogger)
    assert.equal(await calls.scopeOf('veths'), 'global')
    const planned = clusterNetwork('lan', spec, '198.51.100.0/24')
    plugin.faults['NetworkDriver.AllocateNetwork'] = { Options: { tunnel: '7' } }
    const options = await calls.allocate(planned)
    assert.deepEqual(options, { colour: 'red', tunnel: '7' })
    assert.deepEqual(plugin.body('AllocateNetwork'), {
      NetworkID: 'lan',
      Options: { colour: 'red' },
      IPv4Data: [{ AddressSpace: 'LocalDefault', Pool: '198.51.100.0/24', Gateway: '198.51.100.1/24' }],
      IPv6Data: [],
    })

    const network = { ...planned, driverState: { name: 'veths', options } }
    using cluster = new ClusterNetworking({
      controller: networks,
      tables: host.tables,
      clock: systemClock,
      log: nullLogger,
    })
    await cluster.begin('n1', '192.0.2.1')
    await cluster.apply(
      'complete',
      [
        { action: 'update', network },
        { action: 'update', endpoint: endpointRow('lan', 'task1', '198.51.100.9') },
      ],
      4789,
    )
    assert.deepEqual(await Promise.all([cluster.ensure(network), cluster.ensure(network)]), ['lan', 'lan'])
    assert.equal(plugin.methods().filter((method) => method === 'CreateNetwork').length, 1)
    assert.deepEqual(
      (plugin.body('CreateNetwork')?.['Options'] as Fields | undefined)?.['com.docker.network.generic'],
      options,
    )
    const { path = '' } = await networks.createSandbox(ids.one)
    await networks.connect(ids.one, 'lan', { containerName: 'one', ipv4Address: '198.51.100.9' })
    assert.match(tool(path, 'ip', '-br', 'address'), /net0@\S+ +UP +198\.51\.100\.9\/24/)
    assert.equal(networks.inspect('lan').scope, 'swarm')
    await networks.removeSandbox(ids.one)
    await cluster.apply('complete', [], 4789)
    assert.equal(plugin.methods().at(-1), 'DeleteNetwork')
    await calls.free(network)
    assert.equal(plugin.methods().at(-1), 'FreeNetwork')
  })

  it('plugins that hang, refuse or answer nonsense get a clear error, and leave nothing', async () => {
    const refused = async (faults: Faults, act: () => Promise<unknown>, reason: RegExp): Promise<void> => {
      plugin.faults = faults
      await assert.rejects(act, reason)
      plugin.faults = {}
    }
    const create = (): Promise<unknown> => make()
    await refused({ 'NetworkDriver.GetCapabilities': { Scope: 'moon' } }, create, /veths has the scope "moon"/)
    await refused({ 'NetworkDriver.CreateNetwork': { Err: 'no more VLANs' } }, create, /CreateNetwork: no more VLANs/)
    await refused({ 'NetworkDriver.CreateNetwork': 'silence' }, create, /veths did not answer \S+ in 30 seconds/)
    const pool = { 'IpamDriver.RequestPool': { PoolID: 'a', Pool: 'all' } }
    await refused(pool, () => make({ driver: 'veths' }), /veths answered with an address pool .*"all"/)
    await assert.rejects(
      make(subnet, 'none9'),
      /plugin "none9" not found: the network drivers here are bridge, overlay/,
    )
    await assert.rejects(make({ driver: 'none9' }, 'bridge'), /plugin "none9" not found/)
    assert.equal(
      networks.list().some(({ name }) => name === 'lan'),
      false,
    )

    await make()
    await networks.createSandbox(ids.one)
    const connect = (): Promise<unknown> => networks.connect(ids.one, 'lan', { containerName: 'one' })
    const join = (answer: Fields): Faults => ({ 'NetworkDriver.Join': answer })
    await refused(
      join({ InterfaceName: { SrcName: 'gone0' } }),
      connect,
      /names the device gone0, which this host does/,
    )
    await refused(join({ Gateway: 'north' }), connect, /veths answered with a gateway that cannot be used: "north"/)
    const other = { Interface: { Address: '198.51.100.77/24' } }
    await refused({ 'NetworkDriver.CreateEndpoint': other }, connect, /changed the Address that it was given/)
    plugin.faults = { 'NetworkDriver.CreateEndpoint': 'held' }
    plugin.server.calls.length = 0
    const waiting = assert.rejects(connect(), /did not answer \/NetworkDriver.CreateEndpoint/)
    await eventually('the plugin is asked', () => plugin.methods().includes('CreateEndpoint'))
    await networks.createSandbox(ids.two)
    await networks.connect(ids.two, 'bridge', { containerName: 'two' })
    await answerClock.advance(answerTimeoutMs)
    await waiting
    plugin.faults = {}
    assert.deepEqual(networks.endpointsOf(ids.one), [])
    await connect()
    assert.equal(networks.endpointsOf(ids.one)[0]?.ipv4Address, '198.51.100.6', 'addresses rest before their next use')
  })
})
