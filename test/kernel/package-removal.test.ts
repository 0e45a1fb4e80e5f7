import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { NetworkHost } from '#test/support/networks/network-host.js'

const steps = join(import.meta.dirname, '../../scripts/package/service.sh')
const id = '1'.repeat(64)

describe('removing the package', () => {
  let host: NetworkHost
  beforeEach(() => (host = new NetworkHost()))
  afterEach(() => host[Symbol.dispose]())

  const shell = (commands: string): string =>
    execFileSync('nsenter', [`--net=${host.host}`, 'sh', '-ec', commands], { encoding: 'utf8' })
  const cleanNetwork = (): string => shell(`. ${steps}; clean_network`)
  const forwarding = (): string => shell('cat /proc/sys/net/ipv4/ip_forward').trim()

  /** A host with a firewall, on which skepd has networks. */
  async function start(): Promise<void> {
    shell('iptables-nft -P FORWARD DROP; sysctl -qw net.ipv4.ip_forward=0')
    const networks = await host.controller()
    await networks.recover(new Set())
    await networks.createNetwork({ name: 'own' })
    await networks.createSandbox(id)
    await networks.connect(id, 'own', { containerName: 'one' })
    assert.equal(forwarding(), '1')
    await networks.removeSandbox(id)
    networks[Symbol.dispose]()
  }

  it('takes networks, rules and forwarding away', async () => {
    await start()
    for (const [priority, mark] of Object.entries({ 89: '0x5000000', 90: '0x1000000' }))
      shell(`ip rule add priority ${priority} fwmark ${mark}/${mark} table 16777216`)
    assert.equal(cleanNetwork(), '')
    assert.doesNotMatch(shell('ip rule'), /fwmark/)
    assert.deepEqual(interfaces(shell('ip -o link')), ['lo', 'uplink0'])
    assert.equal(shell('nft list tables inet'), '')
    assert.equal(shell('iptables-nft -S FORWARD'), '-P FORWARD DROP\n')
    assert.equal(forwarding(), '0')
  })

  it("takes the routing rules of the HTTP proxy away, and leaves the administrator's", () => {
    shell('ip rule add priority 88 from 198.51.100.1 table 7')
    const before = shell('ip rule')
    shell('ip rule add priority 88 uidrange 5-5 table 134217728; ip rule add priority 89 from 10.1.0.2 table 134217728')
    cleanNetwork()
    assert.equal(shell('ip rule'), before)
  })

  it('keeps forwarding on while another program needs it, and says so', async () => {
    await start()
    shell('iptables-nft -t nat -A POSTROUTING -s 198.51.100.0/24 -j MASQUERADE')
    assert.match(cleanNetwork(), /^IP forwarding \(ipv4\) stays on: /)
    assert.equal(forwarding(), '1')
  })
})

/** The names of the interfaces, without those that the kernel makes in each namespace. */
function interfaces(text: string): string[] {
  return [...text.matchAll(/^\d+: ([^:@]+)/gm)]
    .map(([, name = '']) => name)
    .filter((name) => !/^(tunl|gre|erspan|ip_vti|ip6|sit)/.test(name))
    .sort()
}
