import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { familyOf } from '#base/ip-family.js'
import { firewallFindings } from '#daemon/doctor/firewall-findings.js'
import { inNetns } from '#engine/kernel/netns.js'
import { openSocket } from '#engine/kernel/socket.js'
import type { NetworkController } from '#engine/network/controller.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { ask } from '#test/e2e/networks/network-support.js'
import { eventually } from '#test/support/eventually.js'
import { withFirewalld } from '#test/support/networks/firewalld.js'
import { Mesh } from '#test/support/networks/mesh.js'
import { NetworkHost } from '#test/support/networks/network-host.js'
import { ufwOn } from '#test/support/networks/ufw.js'

const id = '1'.repeat(64)
const silenceMs = 300
const inShell = (netns: string, commands: string): string =>
  execFileSync('nsenter', [`--net=${netns}`, 'sh', '-ec', commands], { encoding: 'utf8' })
const both = (rules: string, backend = 'nft'): string =>
  ['iptables', 'ip6tables']
    .flatMap((program) => rules.split('\n').map((rule) => `${program}-${backend} ${rule.trim()}`))
    .join('\n')
const closed = `-P INPUT DROP
  -P FORWARD DROP
  -A INPUT -p icmpv6 -j ACCEPT
  -A INPUT -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT`
const ports = '-p tcp -m multiport --dports 8080,9090'
const inNft = (rules: string, hook = 'input priority 0'): string => `nft -f - <<'END'
table inet own {
  chain ${hook.split(' ')[0]} {
    type filter hook ${hook}
    meta l4proto icmpv6 accept
    ${rules}
  }
}
END`

/** The commands that set a firewall up, and the families in which it admits the client. */
const firewalls: Record<string, [commands: string, ...open: (4 | 6)[]]> = {
  'only ssh in iptables': [both(`${closed}\n-A INPUT -p tcp --dport 22 -j ACCEPT`)],
  'only ssh in the old iptables': [both(closed, 'legacy')],
  'the port in the old iptables': [both(`${closed}\n-A INPUT ${ports} -j ACCEPT`, 'legacy'), 4, 6],
  "the container's own port": [both(`${closed}\n-A INPUT -p tcp --dport 80 -j ACCEPT`)],
  'a list of clients': [
    `${both(closed)}; iptables-nft -A INPUT -s 192.0.2.2 -j ACCEPT; ip6tables-nft -A INPUT -s 2001:db8::9 -j ACCEPT`,
    4,
  ],
  'a ban of the client': ['iptables-nft -A INPUT -s 192.0.2.2 -j REJECT', 6],
  'a trusted device': [inNft('iifname "uplink0" ip6 daddr 2001:db8::1 accept; policy drop'), 6],
  'rules that skep cannot read': [inNft('ip ttl > 200 accept; ip6 hoplimit 64 accept; policy drop'), 6],
  'a late chain': [inNft('reject', 'input priority 10000')],
  'closed ways out': [
    both(
      '-A INPUT -j ACCEPT\n-P OUTPUT DROP\n-A OUTPUT -o lo -j ACCEPT\n-A OUTPUT -p icmpv6 -j ACCEPT\n-A OUTPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT',
    ),
    4,
    6,
  ],
  'a VPN that overwrites marks, and strict reverse paths': [
    `${inNft('accept')}\n${inNft('meta mark set ct mark; fib saddr . iif oif missing drop', 'prerouting priority mangle')}`,
    4,
    6,
  ],
}

describe("a container's published port behind the host's firewall", function () {
  this.timeout(60_000)
  let host: NetworkHost
  let networks: NetworkController
  let container: string
  const sockets: Socket[] = []
  const shell = (commands: string): string => inShell(host.host, commands)

  beforeEach(async () => {
    host = new NetworkHost()
    for (const address of ['0.0.0.0', '::']) await host.serve(host.host, 9090, 'server', address)
  })
  afterEach(() => {
    for (const socket of sockets.splice(0)) socket.close()
    host[Symbol.dispose]()
  })

  async function start(): Promise<void> {
    networks = await host.controller()
    await networks.recover(new Set())
    await networks.createNetwork({ name: 'own', enableIpv6: true })
    container = (await networks.createSandbox(id)).path ?? ''
    await networks.connect(id, 'own', { containerName: 'one' })
    await networks.publish(id, [
      { protocol: 'tcp', containerPort: 80, hostPort: '8080', hostIp: '' },
      { protocol: 'udp', containerPort: 53, hostPort: '5300', hostIp: '' },
    ])
    for (const address of ['0.0.0.0', '::']) await host.serve(container, 80, 'server', address)
  }

  /** A program of the host is the measure. */
  async function assertOpen(...open: (4 | 6)[]): Promise<void> {
    const visit = async (family: 4 | 6, address: string, client: string, port: number): Promise<void> => {
      const isOpen = open.includes(family)
      const answer = await host.ask(host.client, address, port, isOpen ? undefined : silenceMs)
      assert.equal(answer, isOpen ? `server ${client}` : undefined, `${address} ${port}`)
    }
    await Promise.all(
      [9090, 8080].flatMap((port) => [
        visit(4, '192.0.2.1', '192.0.2.2', port),
        visit(6, '2001:db8::1', '2001:db8::2', port),
      ]),
    )
  }

  const untilAsking = (): Promise<unknown> =>
    eventually('the gate is in place', async () => {
      await host.clock.advance(5_000)
      return /-keys/.test(shell('nft list ruleset')) && (await networks.firewall.gate.part.findDrift?.()) === undefined
    })

  for (const [name, [commands, ...open]] of Object.entries(firewalls))
    it(`is as open as a program of the host: ${name}`, async () => {
      shell(commands)
      await start()
      await assertOpen(...open)
    })

  it('costs a host without a firewall nothing, and follows one that comes later, is reloaded, and changes without skepd', async () => {
    await start()
    await assertOpen(4, 6)
    assert.doesNotMatch(shell('nft list ruleset; tc qdisc show dev lo'), /meta priority|clsact/)
    shell(inNft('policy drop'))
    await untilAsking()
    await assertOpen()
    shell(`nft flush ruleset\n${inNft('meta nfproto ipv4 accept; policy drop')}`)
    await untilAsking()
    await assertOpen(4)
    networks[Symbol.dispose]()
    shell('nft flush chain inet own input; nft add rule inet own input meta nfproto ipv6 accept')
    await assertOpen(6)
    networks = await host.controller()
    await networks.recover(new Set([id]))
    await assertOpen(6)
    await networks.removeSandbox(id)
    await networks.tearDown()
    assert.doesNotMatch(shell('nft list tables; tc filter show dev lo egress'), /skep|mirred/)
  })

  it('closes with the first input rule, and waits for no timer or program', async () => {
    await start()
    shell(inNft('policy drop'))
    await eventually('the gate is on', () => networks.firewall.gate.isOn)
    await assertOpen()
  })

  it('stays open to the host and its containers, and closed by DOCKER-USER', async () => {
    shell(both(`${closed}\n-A INPUT -i lo -j ACCEPT`))
    await start()
    assert.ok(await host.ask(host.host, '127.0.0.1', 8080))
    assert.ok(await host.ask(container, '192.0.2.1', 8080))
    shell(both('-A INPUT -j ACCEPT\n-A DOCKER-USER -i uplink0 -m conntrack --ctstate NEW -j DROP'))
    for (const address of ['192.0.2.1', '2001:db8::1'])
      assert.equal(await host.ask(host.client, address, 8080, silenceMs), undefined)
  })

  it('is closed while a filter is missing, and opens by a device that comes later', async () => {
    shell(inNft('accept'))
    await start()
    shell('tc qdisc delete dev lo clsact')
    assert.equal(await host.ask(host.client, '192.0.2.1', 8080, silenceMs), undefined)
    await untilAsking()
    shell(`ip link add vpn0 up type veth peer name vpn0 netns ${host.client}; ip address add 100.64.0.1/24 dev vpn0`)
    inShell(host.client, 'ip address add 100.64.0.2/24 dev vpn0; ip link set vpn0 up')
    await untilAsking()
    assert.equal(await host.ask(host.client, '100.64.0.1', 8080), 'server 100.64.0.2')
  })

  it("stays closed if the uplink is the user's own bridge, and has a network", async () => {
    shell(`ip link add lan0 up type bridge; ip address flush dev uplink0; ip link set uplink0 master lan0
      ip address add 192.0.2.1/24 dev lan0; ip address add 2001:db8::1/64 dev lan0
      ${inNft('meta nfproto ipv6 accept; policy drop')}`)
    await start()
    const config = [{ subnet: '192.0.2.0/24', gateway: '192.0.2.1', ipRange: '192.0.2.128/25' }]
    await networks.createNetwork({
      name: 'lan',
      options: { 'com.docker.network.bridge.name': 'lan0' },
      ipam: { config },
    })
    await untilAsking()
    await assertOpen(6)
  })

  it('is a problem while output rules drop what the input rules admit', async () => {
    shell(`${inNft('accept')}\n${both('-A OUTPUT -o lo -j DROP')}`)
    await start()
    const findProblem = (): Finding | undefined =>
      firewallFindings(networks.examineFirewall()).find(({ Level }) => Level === 'problem')
    assert.equal(findProblem(), undefined)
    assert.equal(await host.ask(host.client, '192.0.2.1', 8080, silenceMs), undefined)
    assert.match(findProblem()?.Message ?? '', /do not reach published ports over IPv4/)
    shell(/"(iptables .*?)"/.exec(findProblem()?.Remedy ?? '')?.[1] ?? 'false')
    assert.ok(await host.ask(host.client, '192.0.2.1', 8080))
    assert.equal(findProblem(), undefined)
  })

  it('gets the first datagram of a flow, also one that has come in fragments', async () => {
    shell(inNft('udp dport 5300 accept; policy drop'))
    await start()
    const open = (netns: string, address: string, port: number): Socket => {
      const family = familyOf(address)
      const bind = { address: family === 4 ? '0.0.0.0' : '::', port }
      const socket = createSocket(`udp${family}`)
      sockets.push(socket)
      return socket.bind({ fd: inNetns(netns, () => openSocket({ protocol: 'udp', family, bind })) })
    }
    for (const address of ['192.0.2.1', '2001:db8::1']) {
      const server = open(container, address, 53)
      for (const bytes of [10, 1400, 4000]) {
        open(host.client, address, 0).send(Buffer.alloc(bytes), 5300, address)
        const [datagram, from] = (await once(server, 'message')) as [Buffer, { address: string }]
        assert.deepEqual([datagram.length, from.address], [bytes, address.replace(/1$/, '2')])
      }
    }
  })

  it('obeys ufw', async function () {
    const ufw = ufwOn(this, host)
    await start()
    ufw('--force', 'enable')
    await untilAsking()
    await assertOpen()
    const [first] = await networks.firewall.listClosed([{ protocol: 'tcp', address: '0.0.0.0', port: 8080 }])
    assert.equal(first?.Command, 'ufw allow 8080/tcp')
    ufw('allow', 'proto', 'tcp', 'from', '192.0.2.2', 'to', 'any', 'port', '8080,9090')
    await assertOpen(4)
  })

  it('obeys firewalld', async function () {
    await withFirewalld(this, host, async () => {
      await start()
      await assertOpen()
      shell('firewall-cmd --add-port=8080/tcp --add-port=9090/tcp')
      await assertOpen(4, 6)
      shell('firewall-cmd --zone=trusted --add-interface=sk-ingress')
      await networks.removeSandbox(id)
      await networks.tearDown()
      assert.equal(shell('firewall-cmd --zone=trusted --list-interfaces').trim(), '')
    })
  })
})

describe("a port of the routing mesh behind the host's firewall", function () {
  this.timeout(60_000)
  let mesh: Mesh
  afterEach(() => mesh.close())

  it('follows the firewall of the node that the client asks', async () => {
    mesh = new Mesh()
    const [one] = mesh.nodes
    inShell(one.hostNetns, inNft('tcp dport 8080 ip saddr 10.77.0.200 accept; tcp dport 8080 reject'))
    await mesh.start()
    await mesh.task()
    assert.equal(await ask(mesh.outside, '10.77.0.1', 8080), 'web asked by 10.77.0.200')
    assert.match(await ask(mesh.outside, 'fd77::1', 8080), /ECONNREFUSED/)
    assert.equal(await ask(mesh.outside, 'fd77::2', 8080), 'web asked by fd77::c8')
    assert.match(await ask(await mesh.shell(), '10.77.0.1', 8080), /^web asked/)
  })
})
