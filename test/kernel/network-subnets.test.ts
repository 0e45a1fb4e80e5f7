import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { subnetFindings } from '#daemon/doctor/subnet-findings.js'
import { NetworkHost } from '#test/support/networks/network-host.js'

describe("a host with a VPN's routes in a table of their own", () => {
  let host: NetworkHost
  beforeEach(() => (host = new NetworkHost()))
  afterEach(() => host[Symbol.dispose]())

  const route = (...routes: string[]): unknown =>
    execFileSync('nsenter', [`--net=${host.host}`, 'ip', '-batch', '-'], {
      input: routes.map((one) => `route add ${one} table 52\n`).join(''),
    })

  it('chooses subnets beside them, also behind an exit node, and reports them without its own', async () => {
    route('0.0.0.0/1 dev uplink0', '128.0.0.0/1 dev uplink0', 'default dev uplink0', 'throw 172.19.0.0/16')
    route('172.18.5.0/24 via 192.0.2.2', '10.0.1.0/24 dev uplink0')
    const networks = await host.controller()
    const { ipam } = await networks.createNetwork({ name: 'first' })
    assert.equal(ipam.config[0]?.subnet, '172.19.0.0/16')
    route('10.255.192.7/32 dev skep0')
    const { surroundings } = networks.networks
    assert.deepEqual(surroundings.listRouted(10), ['10.0.1.0/24', '172.18.5.0/24'])
    assert.deepEqual(surroundings.listSubnets(10), ['192.0.2.0/24', '2001:db8::/64'])
    assert.deepEqual(surroundings.listCollisions(), [])

    route('172.16.0.0/12 dev uplink0', '192.168.0.0/16 dev uplink0')
    const second = await networks.createNetwork({ name: 'second' })
    assert.equal(second.ipam.config[0]?.subnet, '172.20.0.0/16')
    assert.deepEqual(surroundings.listCollisions(), [])
  })

  it('warns of a route that comes later', async () => {
    const networks = await host.controller()
    await networks.createNetwork({ name: 'shop' })
    const findings = () => subnetFindings(networks.networks.surroundings.listCollisions())
    assert.deepEqual(findings(), [])
    route('172.18.5.0/24 via 192.0.2.2')
    assert.deepEqual(
      findings().map(({ Level, Code }) => [Level, Code]),
      [['warning', 'subnet-collides']],
    )
    assert.match(findings()[0]?.Message ?? '', /172.18.0.0\/16 of .*shop.* to 172.18.5.0\/24 on uplink0 in table 52\./)
  })
})
