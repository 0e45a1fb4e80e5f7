import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { networksBackend } from '#daemon/backends/networks.js'
import type { NetworkController } from '#engine/network/controller.js'
import type { EndpointSettings } from '#engine/network/types.js'
import { NetworkHost } from '../support/networks/network-host.js'

const ids = { one: '1'.repeat(64), two: '2'.repeat(64) }
const ip = (netns: string, command: string): string =>
  execFileSync('nsenter', [`--net=${netns}`, 'ip', ...command.split(' ')], { encoding: 'utf8' })

describe("a container's addresses and routes", () => {
  let host: NetworkHost
  let networks: NetworkController
  beforeEach(async () => {
    host = new NetworkHost()
    networks = await host.controller()
    await networks.recover(new Set())
  })
  afterEach(() => host[Symbol.dispose]())

  const connect = (id: string, network: string, settings: Partial<EndpointSettings> = {}) =>
    networks.connect(id, network, { containerName: id.slice(0, 3), ...settings })
  const createSandbox = async (id: string): Promise<string> => (await networks.createSandbox(id)).path ?? ''
  async function restartDaemon(): Promise<void> {
    networks[Symbol.dispose]()
    networks = await host.controller()
    await networks.recover(new Set(Object.values(ids)))
  }

  for (const [how, settings] of Object.entries({
    container: { ipv6Disabled: true },
    endpoint: { driverOptions: { 'com.docker.network.endpoint.sysctls': 'net.ipv6.conf.IFNAME.disable_ipv6=1' } },
  }))
    it(`include none of IPv6 if the ${how} turns it off, also after a restart of the daemon`, async () => {
      await networks.createNetwork({ name: 'both', enableIpv6: true })
      const path = await createSandbox(ids.one)
      const { ipv6Address, ipv6Gateway } = await connect(ids.one, 'both', settings)
      assert.deepEqual([ipv6Address, ipv6Gateway], ['', ''])
      await restartDaemon()
      assert.doesNotMatch(ip(path, 'address show eth0'), /inet6/)
    })

  it('include the link-local addresses that were asked for, at which others reach it', async () => {
    const [one, two] = [await createSandbox(ids.one), await createSandbox(ids.two)]
    await connect(ids.one, 'bridge', { linkLocalAddresses: ['169.254.7.7', 'fe80::254:77'] })
    await connect(ids.two, 'bridge', { linkLocalAddresses: ['169.254.8.8'] })
    await restartDaemon()
    assert.match(ip(one, 'address show eth0'), /inet 169.254.7.7\/16[^]*inet6 fe80::254:77\/64/)
    await host.serve(one, 80, 'one')
    assert.equal(await host.ask(two, '169.254.7.7', 80), 'one 169.254.8.8')
  })

  it('let it leave and join networks while another of its interfaces is down or has no address', async () => {
    for (const name of ['n1', 'n2', 'n3']) await networks.createNetwork({ name })
    const path = await createSandbox(ids.one)
    for (const name of ['n1', 'n2', 'n3']) await connect(ids.one, name)
    const attached = (): string[] => networks.endpointsOf(ids.one).map(({ networkName }) => networkName)
    ip(path, 'link set eth1 down')
    await networks.disconnect(ids.one, 'n1')
    assert.deepEqual(attached(), ['n2', 'n3'])
    assert.match(ip(path, 'route'), /^default via \S+ dev eth2/)

    ip(path, 'link set eth1 up')
    ip(path, 'address flush eth1')
    await networks.disconnect(ids.one, 'n3')
    await connect(ids.one, 'n3')
    await connect(ids.one, 'n1')
    assert.match(ip(path, 'route'), /^default via \S+ dev eth2/)
    assert.deepEqual(attached(), ['n2', 'n3', 'n1'])
  })

  it("avoid the auxiliary addresses of a swarm's network that each node has for itself", async () => {
    const config = [{ subnet: '10.7.0.0/24', auxiliaryAddresses: { printer: '10.7.0.2' } }]
    await networks.networks.ensureOnNode({ name: 'own', ipam: { config } }, { id: 'a'.repeat(25), createdMs: 0 })
    await createSandbox(ids.one)
    assert.equal((await connect(ids.one, 'own')).ipv4Address, '10.7.0.3')
  })

  it('come from subnets that are shown with IPv4 first, or as all addresses with the IPAM driver null', async () => {
    const backend = networksBackend(networks, undefined as never, undefined as never)
    const subnetsOf = async (name: string): Promise<unknown> => (await backend.inspect(name)).IPAM?.Config
    const config = [{ subnet: 'fd00:7::/64' }, { subnet: '10.7.0.0/24' }]
    await networks.createNetwork({ name: 'both', enableIpv6: true, ipam: { config } })
    assert.deepEqual(await subnetsOf('both'), [
      { Subnet: '10.7.0.0/24', Gateway: '10.7.0.1' },
      { Subnet: 'fd00:7::/64', Gateway: 'fd00:7::1' },
    ])
    const unaddressed = { name: 'lan', driver: 'macvlan', options: { parent: 'uplink0' } }
    await assert.rejects(
      networks.createNetwork({ ...unaddressed, ipam: { driver: 'null', config } }),
      /null ipam driver/,
    )
    await networks.createNetwork({ ...unaddressed, ipam: { driver: 'null' } })
    assert.deepEqual(await subnetsOf('lan'), [{ Subnet: '0.0.0.0/0' }])
  })
})
