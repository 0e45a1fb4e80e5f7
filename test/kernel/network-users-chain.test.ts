import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { firewallFindings } from '#daemon/doctor/firewall-findings.js'
import { listProxyPorts } from '#daemon/doctor/served-ports.js'
import type { NetworkController } from '#engine/network/controller.js'
import type { ServedPort } from '#model/firewall/port-gaps.js'
import type { NetworkOptions } from '#engine/network/options.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { eventually } from '#test/support/eventually.js'
import { NetworkHost } from '#test/support/networks/network-host.js'

const id = '1'.repeat(64)
const guide = readFileSync(join(import.meta.dirname, '../../docs/guides/networks.md'), 'utf8')
const [rule4 = '', rule6 = ''] = (guide.match(/^ip6?tables -I DOCKER-USER .*/gm) ?? []).map((line) =>
  line.replace('eth0', 'uplink0'),
)

describe('the chain DOCKER-USER', function () {
  this.timeout(60_000)
  const { PATH } = process.env
  let host: NetworkHost
  let networks: NetworkController

  beforeEach(() => (host = new NetworkHost()))
  afterEach(() => {
    process.env['PATH'] = PATH
    host[Symbol.dispose]()
  })

  const shell = (commands: string): string =>
    execFileSync('nsenter', [`--net=${host.host}`, 'sh', '-ec', commands], { encoding: 'utf8' })

  /** As update-alternatives does. */
  function chooseBackend(backend: string): void {
    const folder = join(host.folder, 'bin')
    mkdirSync(folder)
    for (const name of ['iptables', 'ip6tables', 'iptables-restore'])
      symlinkSync(`/usr/sbin/xtables-${backend}-multi`, join(folder, name))
    process.env['PATH'] = `${folder}:${PATH}`
  }

  /** A container whose port 80 is published as 8080. */
  async function start(enableIpv6: boolean, options: NetworkOptions = {}): Promise<void> {
    networks = await host.controller(options)
    await networks.recover(new Set())
    await networks.createNetwork({ name: 'own', enableIpv6 })
    const { path = '' } = await networks.createSandbox(id)
    await networks.connect(id, 'own', { containerName: 'one' })
    await networks.publish(id, [{ protocol: 'tcp', containerPort: 80, hostPort: '8080', hostIp: '' }])
    for (const address of enableIpv6 ? ['0.0.0.0', '::'] : ['0.0.0.0']) await host.serve(path, 80, 'container', address)
  }

  /** Waits until the port answers an outside client, or not, over IPv4 and IPv6. */
  async function assertAnswers(...expected: [boolean, boolean]): Promise<void> {
    const answers = ['192.0.2.1', '2001:db8::1'].map(
      async (address, at) => (await host.ask(host.client, address, 8080, expected[at] ? undefined : 300)) !== undefined,
    )
    assert.deepEqual(await Promise.all(answers), expected)
  }

  async function examine(otherPorts: readonly ServedPort[] = []): Promise<Finding> {
    networks.firewall.others.changed()
    await networks.firewall.others.catchUp()
    const [finding, ...others] = firewallFindings(networks.examineFirewall(() => otherPorts))
    assert(finding)
    assert.deepEqual(others, [])
    return finding
  }
  const follow = ({ Remedy = '' }: Finding): string => shell(/"(.*)"/.exec(Remedy)?.[1] ?? 'false')

  for (const backend of ['nft', 'legacy']) {
    it(`closes a port by the manual's rules without Docker, and again after it has lost the jump (${backend})`, async () => {
      chooseBackend(backend)
      await start(true)
      await assertAnswers(true, true)
      shell(rule4)
      await assertAnswers(false, true)
      assert.equal(
        (await examine()).Message,
        'Port 8080/tcp is open over IPv6 despite the rules in DOCKER-USER. Only iptables has such a rule.',
      )
      shell(rule6)
      await assertAnswers(false, false)
      assert.equal((await examine()).Level, 'ok')

      const own = shell('iptables -S DOCKER-USER')
      const restore = `printf '*filter\\n:FORWARD DROP [0:0]\\n${own.replaceAll('\n', '\\n')}COMMIT\\n' | iptables-restore`
      const behindAccept = 'iptables -D FORWARD -j DOCKER-USER; iptables -A FORWARD -j DOCKER-USER'
      for (const change of ['iptables -F FORWARD', restore, behindAccept]) {
        shell(change)
        await eventually(`the jump is first after ${change}`, async () => {
          await host.clock.advance(5_000)
          return shell('iptables -S FORWARD').split('\n')[1] === '-A FORWARD -j DOCKER-USER'
        })
        await examine()
        await assertAnswers(false, false)
        assert.equal(shell('iptables -S DOCKER-USER'), own)
      }

      shell('iptables -F; iptables -X')
      await examine()
      assert.equal(shell('iptables -S DOCKER-USER'), '-N DOCKER-USER\n')
      await assertAnswers(true, false)
    })
  }

  it('is in force at the start, with rules from before a reboot, and stays so after the uninstallation', async () => {
    shell(`iptables -N DOCKER-USER; ${rule4}`)
    await start(true)
    await assertAnswers(false, true)
    await networks.removeSandbox(id)
    await networks.tearDown()
    assert.match(shell('iptables -S'), /-A FORWARD -j DOCKER-USER\n-A DOCKER-USER -i uplink0/)
    assert.doesNotMatch(shell('ip6tables -S'), /DOCKER-USER/)
  })

  it('does not cover a relayed port or the proxy, which doctor says until they are closed or exempt', async () => {
    await start(false)
    shell(`${rule4}; ${rule6}`)
    await assertAnswers(false, true)
    const relayed = await examine()
    assert.match(relayed.Message, /^Port 8080\/tcp is open over IPv6 .* skepd relays/)
    follow(relayed)
    await assertAnswers(false, false)
    const proxy = listProxyPorts([80, 443])
    assert.equal((await examine(proxy)).Level, 'ok')

    shell('iptables -A DOCKER-USER -i uplink0 ! -s 192.0.2.128/25 -j DROP')
    assert.match((await examine(proxy)).Message, /^Ports 80\/tcp, 443\/tcp are open over IPv4 .* proxy/)
    shell('for p in 80 443; do iptables -I DOCKER-USER -p tcp -m conntrack --ctorigdstport $p -j RETURN; done')
    assert.equal((await examine(proxy)).Level, 'ok')
  })

  it('has rules without effect named: for the published port, and behind an ACCEPT', async () => {
    await start(true)
    shell('for t in iptables ip6tables; do $t -A DOCKER-USER -p tcp --dport 8080 -j DROP; done')
    await assertAnswers(true, true)
    assert.match((await examine()).Remedy ?? '', /--ctorigdstport 8080/)
    shell(`${rule4}; ${rule6}; iptables -I FORWARD -i uplink0 -j ACCEPT`)
    await assertAnswers(true, false)
    follow(await examine())
    assert.equal((await examine()).Level, 'ok')
    await assertAnswers(false, false)
  })

  it('raises no alarm for bans, limits and egress rules, or on a host without IPv6', async () => {
    await start(true)
    shell(`iptables -A DOCKER-USER -s 203.0.113.7 -j REJECT; iptables -A DOCKER-USER -d 198.51.100.0/24 -j DROP
      iptables -A DOCKER-USER -i br-+ -o uplink0 -p udp -j DROP; iptables -A DOCKER-USER -m conntrack --ctstate INVALID -j DROP
      iptables -A DOCKER-USER -p tcp --syn -m connlimit --connlimit-above 50 -m comment --comment '-j "many"' -j DROP`)
    await assertAnswers(true, true)
    assert.equal((await examine()).Message, 'DOCKER-USER filters forwarded ports, but no routes or relayed ports')
    shell(`${rule4}; ip address del 2001:db8::1/64 dev uplink0`)
    assert.equal((await examine()).Level, 'ok')
  })

  it('is reported where skepd may not, or cannot, add the jump', async () => {
    shell(`iptables -N DOCKER-USER; ${rule4}`)
    networks = await host.controller({ unruled: [4] })
    assert.match((await examine()).Message, /iptables-nft have no effect/)
    assert.equal(shell('iptables -S FORWARD'), '-P FORWARD ACCEPT\n')
    networks[Symbol.dispose]()

    process.env['PATH'] = '/none'
    networks = await host.controller()
    assert.match((await examine()).Message, /iptables-nft have no effect/)
  })
})
