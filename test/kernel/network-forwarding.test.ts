import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { createNetns, deleteNetns } from '#engine/kernel/netns.js'
import { firewallFindings } from '#daemon/doctor/firewall-findings.js'
import type { NetworkController } from '#engine/network/controller.js'
import type { NetworkOptions } from '#engine/network/options.js'
import { eventually } from '#test/support/eventually.js'
import { NetworkHost } from '#test/support/networks/network-host.js'

/** Runs `ip` and similar programs in a namespace. */
function tool(netns: string, ...command: string[]): string {
  return execFileSync('nsenter', [`--net=${netns}`, ...command], { encoding: 'utf8' })
}

describe('a host between two networks', () => {
  let host: NetworkHost
  /** A neighbour on the other side. */
  let far: string
  let networks: NetworkController

  beforeEach(async () => {
    host = new NetworkHost()
    far = join(host.folder, 'far')
    createNetns(far)
    tool(host.host, 'ip', 'link', 'add', 'uplink1', 'type', 'veth', 'peer', 'name', 'uplink1', 'netns', far)
    for (const [netns, last] of [
      [host.host, 1],
      [far, 2],
    ] as const) {
      tool(netns, 'ip', 'addr', 'add', `198.51.100.${last}/24`, 'dev', 'uplink1')
      tool(netns, 'ip', 'addr', 'add', `2001:db8:1::${last}/64`, 'dev', 'uplink1', 'nodad')
      tool(netns, 'ip', 'link', 'set', 'uplink1', 'up')
    }
    for (const [netns, ipv4, ipv6] of [
      [host.client, '192.0.2.1', '2001:db8::1'],
      [far, '198.51.100.1', '2001:db8:1::1'],
    ] as const) {
      tool(netns, 'ip', 'route', 'add', 'default', 'via', ipv4)
      tool(netns, 'ip', '-6', 'route', 'add', 'default', 'via', ipv6)
    }
    forward('0')
    for (const address of ['0.0.0.0', '::']) await host.serve(far, 80, 'far', address)
  })
  afterEach(() => {
    deleteNetns(far)
    host[Symbol.dispose]()
  })

  function forward(value: '0' | '1'): void {
    tool(host.host, 'sysctl', '-qw', `net.ipv4.ip_forward=${value}`, `net.ipv6.conf.all.forwarding=${value}`)
  }
  const passes = async (timeoutMs?: number): Promise<boolean[]> =>
    Promise.all(
      ['198.51.100.2', '2001:db8:1::2'].map(
        async (address) => (await host.ask(host.client, address, 80, timeoutMs)) !== undefined,
      ),
    )

  /** Starts a daemon, and a container on a network with both families. */
  async function start(options: NetworkOptions = {}): Promise<string> {
    networks = await host.controller(options)
    await networks.recover(new Set())
    await networks.createNetwork({ name: 'both', enableIpv6: true })
    const { path } = await networks.createSandbox('1'.repeat(64))
    await networks.connect('1'.repeat(64), 'both', { containerName: 'one' })
    return path ?? ''
  }

  it('does not route between neighbours, whichever daemon turned forwarding on', async () => {
    const container = await start()
    assert.deepEqual(await passes(400), [false, false])
    assert.equal(await host.ask(container, '198.51.100.2', 80), 'far 198.51.100.1')
    assert.equal(await host.ask(container, '2001:db8:1::2', 80), 'far 2001:db8:1::1')
    assert.equal(await host.ask(host.host, '198.51.100.2', 80), 'far 198.51.100.1')
    await host.controller()
    assert.deepEqual(await passes(400), [false, false], 'after a restart of the daemon')
  })

  it('does not treat a host as a container because of its address alone', async () => {
    const container = await start()
    const subnet = /src (\d+\.\d+)\./.exec(tool(container, 'ip', '-4', 'route'))?.[1] ?? ''
    tool(host.client, 'ip', 'addr', 'add', `${subnet}.9.9/32`, 'dev', 'lo')
    tool(host.client, 'ip', 'route', 'replace', 'default', 'via', '192.0.2.1', 'src', `${subnet}.9.9`)
    const received: string[] = []
    const listener = host.udpSocket(far, 9)
    const second = new Promise<void>((resolve) =>
      listener.on('message', (text) => {
        received.push(text.toString())
        if (text.toString() === 'container') resolve()
      }),
    )
    const send = (netns: string, text: string): Promise<void> =>
      new Promise((resolve, reject) =>
        host.udpSocket(netns, 0).send(text, 9, '198.51.100.2', (err) => (err ? reject(err) : resolve())),
      )
    await send(host.client, 'neighbour')
    await send(container, 'container')
    await second
    assert.deepEqual(received, ['container'])
  })

  it('turns forwarding for containers on again after another program turned it off', async () => {
    const container = await start()
    forward('0')
    assert.equal(await host.ask(container, '198.51.100.2', 80, 300), undefined)
    await host.clock.advance(5_000)
    assert.equal(await host.ask(container, '198.51.100.2', 80), 'far 198.51.100.1')
    assert.equal(await host.ask(container, '2001:db8:1::2', 80), 'far 2001:db8:1::1')
    assert.deepEqual(await passes(400), [false, false])
  })

  it('forwards connections that another program translates', async () => {
    await start()
    const rule = 'ip saddr 192.0.2.0/24 oifname "uplink1" masquerade'
    tool(
      host.host,
      'nft',
      `add table ip other; add chain ip other out { type nat hook postrouting priority srcnat; }; add rule ip other out ${rule}`,
    )
    assert.equal(await host.ask(host.client, '198.51.100.2', 80), 'far 198.51.100.1')
  })

  const shell = (commands: string): string => tool(host.host, 'sh', '-ec', commands)
  const findings = () => firewallFindings(networks.examineFirewall())
  const inBoth = (rules: string, backend = 'nft'): string =>
    shell(`for t in iptables-${backend} ip6tables-${backend}; do ${rules}; done`)
  /** Waits until skepd has adapted its rules. */
  async function settle(): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve))
    networks.firewall.others.changed()
    await networks.firewall.others.catchUp()
  }

  for (const backend of ['nft', 'legacy']) {
    it(`forwards what a rule of iptables accepts, and nothing else (${backend})`, async () => {
      await start()
      await host.serve(host.client, 80, 'client')
      inBoth('$t -A FORWARD -i uplink0 -j ACCEPT', backend)
      await eventually('the rules are complete', async () => {
        await host.clock.advance(5_000)
        return inBoth('$t -S FORWARD', backend).match(/CONNMARK/g)?.length === 4
      })
      assert.deepEqual(await passes(), [true, true])
      assert.equal(await host.ask(far, '192.0.2.2', 80, 300), undefined)

      // Behind and before skepd's own rules.
      for (const place of ['-A', '-I']) {
        inBoth(`$t ${place} FORWARD -i uplink1 -j ACCEPT`, backend)
        await settle()
        assert.equal(await host.ask(far, '192.0.2.2', 80), 'client 198.51.100.2', place)
        inBoth('$t -D FORWARD -i uplink1 -j ACCEPT', backend)
      }
      assert.equal(inBoth('$t -S FORWARD', backend).match(/CONNMARK/g)?.length, 4)

      inBoth('$t -F FORWARD', backend)
      assert.deepEqual(await passes(300), [false, false], 'a flush opens nothing, also before skepd has seen it')
    })
  }

  it("forwards for Tailscale's subnet router that does not masquerade", async () => {
    await start()
    inBoth(`$t -N ts-forward; $t -I FORWARD -j ts-forward
      $t -A ts-forward -i uplink0 -j MARK --set-xmark 0x40000/0xff0000
      $t -A ts-forward -m mark --mark 0x40000/0xff0000 -j ACCEPT; $t -A ts-forward -o uplink0 -j ACCEPT`)
    await settle()
    assert.deepEqual(await passes(), [true, true])
  })

  it('stays closed where a rule leaves the chain for the policy, or accepts without naming a network', async () => {
    await start()
    inBoth('$t -A FORWARD -i wg0 -j ACCEPT; $t -A FORWARD -j RETURN')
    await settle()
    assert.deepEqual(await passes(300), [false, false])
    inBoth('$t -F FORWARD; $t -N general; $t -A general -p tcp -j ACCEPT; $t -A FORWARD -j general')
    await settle()
    assert.deepEqual(await passes(300), [false, false])
  })

  it('reports what it has dropped, until the advised rule lets it pass', async () => {
    const container = await start()
    assert.equal(await host.ask(container, '198.51.100.2', 80), 'far 198.51.100.1')
    // A stray packet, for a neighbour of its sender.
    shell('ip route add 203.0.113.0/24 via 192.0.2.2')
    await host.ask(host.client, '203.0.113.1', 80, 100)
    assert.match(shell('nft list set inet skep refused'), /uplink0/)
    assert.deepEqual(findings(), [{ Check: 'firewall', Level: 'ok', Message: 'no other firewall' }])

    assert.deepEqual(await passes(300), [false, false])
    assert.match(findings()[0]?.Message ?? '', /from uplink0 to uplink1 \(IPv4\), from uplink0 to uplink1 \(IPv6\)\./)
    for (const expected of [
      [true, false],
      [true, true],
    ]) {
      const [{ Code, Remedy = '' } = {}] = findings()
      assert.equal(Code, 'forwarding-dropped')
      shell(/"(.*)"/.exec(Remedy)?.[1] ?? 'false')
      await settle()
      await eventually('the rule works', async () => (await passes(300)).join() === expected.join())
    }
    assert.equal(findings()[0]?.Level, 'ok')
  })

  it('stays the router that it was, or is to be', async () => {
    forward('1')
    await start()
    assert.deepEqual(await passes(), [true, true])
    forward('0')
    await host.controller({ forwardNoDrop: true })
    assert.deepEqual(await passes(), [true, true])
  })
})
