import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { inputRulesScript, parseInputRules } from '#cli/hosts/input-rules.js'
import { firewallFindings } from '#daemon/doctor/firewall-findings.js'
import { listProxyPorts } from '#daemon/doctor/served-ports.js'
import type { NetworkController } from '#engine/network/controller.js'
import { findGuardedPorts, type GuardedPort } from '#model/firewall/closed-ports.js'
import { withFirewalld } from '#test/support/networks/firewalld.js'
import { NetworkHost } from '#test/support/networks/network-host.js'

const inNft = (rules: string, rest = '', family = 'inet'): string => `nft -f - <<'END'
table ${family} own {
  ${rest}
  chain incoming {
    type filter hook input priority 0
    icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
    ${rules}
  }
}
END`
const stockRules = (program: string): string =>
  ['-m state --state RELATED,ESTABLISHED -j ACCEPT', '-p icmpv6 -j ACCEPT', '-i lo -j ACCEPT', '-j REJECT']
    .map((rule) => `${program} -A INPUT ${rule}`)
    .join('\n')
const describeGuard = ({ family, command }: GuardedPort): string => `IPv${family} ${command}`
const entrances = ['192.0.2.1', '2001:db8::1'].map((address) => ({ device: 'uplink0', address }))
const own = 'nftables table inet own'

/** The commands that set a firewall up, and whom it admits to port 443 in each family that it guards. The client is no listed one. */
const firewalls: Record<string, [commands: string, ...expected: string[]]> = {
  ...Object.fromEntries(
    ['iptables-nft', 'iptables-legacy', 'ip6tables-nft', 'ip6tables-legacy'].map((name) => [
      `the stock rules in ${name}`,
      [stockRules(name), `${name} IPv${name.includes('6') ? 6 : 4} nobody`],
    ]),
  ),
  'two firewalls in a row': [
    `${stockRules('iptables-legacy')}\n${inNft('meta nfproto ipv4 tcp dport 443 counter drop')}`,
    'iptables-legacy IPv4 nobody',
    `${own} IPv4 nobody`,
  ],
  'a list of clients in a chain of iptables': [
    `iptables-nft -P INPUT DROP; iptables-nft -N web; iptables-nft -A web -j ACCEPT
     iptables-nft -A INPUT -s 10.0.0.0/8 -p tcp --dport 443 -j web`,
    'iptables-nft IPv4 some',
  ],
  'an exception for all but one subnet': [
    'iptables-nft -A INPUT ! -s 10.0.0.0/8 -p tcp --dport 443 -j DROP',
    'iptables-nft IPv4 some',
  ],
  'a ban of one address': ['iptables-nft -A INPUT -s 10.0.0.1 -j DROP'],
  'a policy of nftables that drops': [
    inNft(`ct state vmap { established : accept, related : accept, invalid : drop }
      iif lo accept; ip saddr 127.0.0.0/8 accept; udp dport 443 accept; tcp dport { 22, 80-90 } accept
      ip saddr 10.0.0.0/8 tcp dport 2377 accept; log; policy drop`),
    `${own} IPv4 nobody`,
    `${own} IPv6 nobody`,
  ],
  'a named set of open ports': [
    inNft('tcp dport @open accept; reject', 'set open { type inet_service; flags interval; elements = { 400-500 } }'),
  ],
  'a named set of other ports': [
    inNft('tcp dport @open accept; reject', 'set open { type inet_service; elements = { 22 } }'),
    `${own} IPv4 nobody`,
    `${own} IPv6 nobody`,
  ],
  'a chain for each device, which opens IPv4 alone': [
    inNft(
      'ct state established accept; iifname vmap { lo : accept, uplink0 : jump outer }; policy drop',
      'chain outer { ip protocol tcp th dport 443 ct state new accept; }',
    ),
    `${own} IPv6 nobody`,
  ],
  'a named set of clients': [
    inNft('ip saddr @office accept; iifname "up*" drop', 'set office { type ipv4_addr; elements = { 10.0.0.1 } }'),
    `${own} IPv4 some`,
    `${own} IPv6 nobody`,
  ],
  'a VPN that is trusted': [
    `ip link add vpn0 type veth peer name vpn1; ip address add 100.64.0.1/24 dev vpn0
     ${inNft('iifname vpn0 accept; meta nfproto ipv4 drop')}`,
    `${own} IPv4 some`,
  ],
  'a rate limit': [inNft('tcp dport 443 limit rate 100/second accept; policy drop')],
  'a dormant table': [inNft('policy drop', 'flags dormant')],
}

describe("a host's firewall before the port of the proxy", function () {
  this.timeout(30_000)
  let host: NetworkHost
  let networks: NetworkController

  beforeEach(async () => {
    host = new NetworkHost()
    for (const address of ['0.0.0.0', '::']) await host.serve(host.host, 443, 'proxy', address)
  })
  afterEach(() => host[Symbol.dispose]())

  const shell = (commands: string): string =>
    execFileSync('nsenter', [`--net=${host.host}`, 'sh', '-ec', commands], { encoding: 'utf8' })

  /** Also asserts that a real client is kept out of exactly these ports. */
  async function listGuarded(): Promise<readonly GuardedPort[]> {
    networks.firewall.others.changed()
    await networks.firewall.others.catchUp()
    const { guarded } = networks.examineFirewall(() => listProxyPorts([443]))
    const visit = async (family: number, address: string): Promise<void> => {
      const isGuarded = guarded.some((one) => one.family === family)
      const answer = await host.ask(host.client, address, 443, isGuarded ? 200 : undefined)
      assert.equal(answer === undefined, isGuarded, `IPv${family}: ${JSON.stringify(guarded)}`)
    }
    await Promise.all([visit(4, '192.0.2.1'), visit(6, '2001:db8::1')])
    return guarded
  }

  async function assertGuards(...expected: string[]): Promise<void> {
    networks = await host.controller()
    const guarded = await listGuarded()
    assert.deepEqual(
      guarded.map(({ firewall, family, admits }) => `${firewall} IPv${family} ${admits}`),
      expected,
    )
    const overSsh = findGuardedPorts(
      parseInputRules(shell(inputRulesScript.replace('exec', 'set +e; exec'))),
      listProxyPorts([443]),
      entrances,
    )
    assert.deepEqual(overSsh.map(describeGuard).sort(), guarded.map(describeGuard).sort())
    for (const command of new Set(guarded.map((one) => one.command))) shell(command)
    assert.deepEqual(await listGuarded(), [])
  }

  for (const [name, [commands, ...expected]] of Object.entries(firewalls))
    it(`is read as the kernel applies it, and opened by the advised command: ${name}`, async () => {
      shell(commands)
      await assertGuards(...expected)
    })

  it('is named and opened if it is firewalld', async function () {
    await withFirewalld(this, host, async () => {
      shell('firewall-cmd --zone=work --change-interface=uplink0')
      await assertGuards('firewalld IPv4 nobody', 'firewalld IPv6 nobody')
    })
  })

  it('is named for a published port too', async () => {
    shell(`${stockRules('iptables-nft')}\n${stockRules('ip6tables-nft')}`)
    networks = await host.controller()
    const id = '1'.repeat(64)
    await networks.recover(new Set())
    const { path = '' } = await networks.createSandbox(id)
    await networks.connect(id, 'bridge', { containerName: 'one' })
    await networks.publish(id, [{ protocol: 'tcp', containerPort: 80, hostPort: '8080', hostIp: '' }])
    await host.serve(path, 80, 'container')
    assert.equal(await host.ask(host.client, '192.0.2.1', 8080, 200), undefined)
    assert.equal(await host.ask(host.client, '2001:db8::1', 8080, 200), undefined)
    const [finding] = firewallFindings(networks.examineFirewall())
    assert.equal(finding?.Level, 'ok')
    assert.equal(finding.Message, 'iptables-nft closes 8080/tcp; ip6tables-nft closes 8080/tcp over IPv6')
  })
})
