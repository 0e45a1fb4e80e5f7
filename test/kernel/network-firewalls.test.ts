import { strict as assert } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { nullLogger } from '#base/log.js'
import type { NetworkController } from '#engine/network/controller.js'
import { eventually } from '#test/support/eventually.js'
import { withFirewalld } from '#test/support/networks/firewalld.js'
import { NetworkHost } from '#test/support/networks/network-host.js'

const id = '1'.repeat(64)

describe('a host whose firewall drops what is forwarded', function () {
  this.timeout(30_000)
  let host: NetworkHost
  let networks: NetworkController

  beforeEach(() => (host = new NetworkHost()))
  afterEach(() => host[Symbol.dispose]())

  const tool = (...command: string[]): string =>
    execFileSync('nsenter', [`--net=${host.host}`, ...command], { encoding: 'utf8' })
  const lines = (program: string): string[] => tool(program, '-S', 'FORWARD').trim().split('\n')

  /** A container that answers on a published port, and what it and its caller reach. */
  async function start(): Promise<(timeoutMs?: number) => Promise<(string | undefined)[]>> {
    networks = await host.controller()
    await networks.recover(new Set())
    const { path = '' } = await networks.createSandbox(id)
    await networks.connect(id, 'bridge', { containerName: 'one' })
    await networks.publish(id, [{ protocol: 'tcp', containerPort: 80, hostPort: '8080', hostIp: '0.0.0.0' }])
    await host.serve(path, 80, 'container')
    await host.serve(host.client, 80, 'outside')
    return (timeoutMs) =>
      Promise.all([host.ask(host.client, '192.0.2.1', 8080, timeoutMs), host.ask(path, '192.0.2.2', 80, timeoutMs)])
  }
  const both = ['container 192.0.2.2', 'outside 192.0.2.1']

  for (const program of ['iptables-nft', 'iptables-legacy']) {
    it(`lets packets of containers pass, and nothing else (${program})`, async () => {
      tool(program, '-P', 'FORWARD', 'DROP')
      const ask = await start()
      assert.deepEqual(await ask(), both)
      assert.deepEqual(networks.firewall.others.names, [program])
      assert.equal(lines(program).length, 3)

      networks[Symbol.dispose]()
      networks = await host.controller()
      await networks.recover(new Set([id]))
      assert.equal(lines(program).length, 3, 'another start of the daemon adds nothing')

      tool(program, '-F', 'FORWARD')
      assert.deepEqual(await ask(400), [undefined, undefined])
      await eventually('the rule is back', async () => {
        await host.clock.advance(5_000)
        return lines(program).length === 3
      })
      assert.deepEqual(await ask(), both)

      await networks.removeSandbox(id)
      await networks.tearDown()
      assert.deepEqual(lines(program), ['-P FORWARD DROP'])
    })
  }

  it('gets no rule while its firewall lets everything pass, and one soon after that ends', async () => {
    const ask = await start()
    assert.deepEqual(await ask(), both)
    assert.deepEqual(lines('iptables-nft'), ['-P FORWARD ACCEPT', '-A FORWARD -j DOCKER-USER'])
    assert.deepEqual(networks.firewall.others.names, [])
    tool('iptables-nft', '-A', 'FORWARD', '-j', 'REJECT')
    await eventually('the rule is there', async () => {
      await host.clock.advance(200)
      return lines('iptables-nft').length === 4
    })
    assert.deepEqual(await ask(), both)
  })

  it('starts no programs while nothing changes', async () => {
    tool('iptables-nft', '-P', 'FORWARD', 'DROP')
    const warnings: string[] = []
    await host.controller({}, { ...nullLogger, warn: (text: string) => void warnings.push(text) })
    await eventually('its own change is looked at', async () => {
      await host.clock.advance(5_000)
      return lines('iptables-nft').length === 3
    })
    const { PATH } = process.env
    process.env['PATH'] = '/none'
    try {
      for (let round = 0; round < 3; round++) await host.clock.advance(5_000)
    } finally {
      process.env['PATH'] = PATH
    }
    // Looks are taken one after another, so the ones before are over.
    tool('iptables-nft', '-F', 'FORWARD')
    await eventually('the rule is back', async () => {
      await host.clock.advance(5_000)
      return lines('iptables-nft').length === 3
    })
    assert.deepEqual(
      warnings.filter((text) => text.includes('firewall')),
      [],
    )
  })

  it('says which firewall still drops them, and how to let them pass', async () => {
    for (const table of ['filter', 'firewalld_policy_drop'])
      tool(
        'nft',
        `add table inet ${table}; add chain inet ${table} forward { type filter hook forward priority 0; policy drop; }`,
      )
    const warnings: string[] = []
    const log = { ...nullLogger, warn: (text: string) => void warnings.push(text) }
    await host.controller({}, log)
    const expected = `nft insert rule inet filter forward meta mark and 0x8000000 != 0 accept`
    assert.deepEqual(warnings, [`a firewall drops packets of containers: let them pass with "${expected}"`])
    tool(...expected.split(' '))
    await host.controller({}, log)
    assert.deepEqual(
      warnings.slice(1).filter((text) => text.includes('firewall')),
      [],
    )
  })

  it('keeps the rules of its administrator for containers first', async () => {
    tool('iptables-nft', '-N', 'DOCKER-USER')
    tool('iptables-nft', '-A', 'DOCKER-USER', '-s', '192.0.2.2', '-j', 'DROP')
    tool('iptables-nft', '-A', 'FORWARD', '-j', 'DOCKER-USER')
    tool('iptables-nft', '-A', 'FORWARD', '-j', 'DROP')
    const ask = await start()
    assert.deepEqual(await ask(400), [undefined, undefined])
    assert.match(lines('iptables-nft')[2] ?? '', /skep/)
  })

  it('lets packets of containers pass firewalld', async function () {
    await withFirewalld(this, host, async () => {
      tool('firewall-cmd', '--add-port=8080/tcp')
      const ask = await start()
      assert.deepEqual(await ask(), both)
      assert.deepEqual(networks.firewall.others.names, ['firewalld'])
      const rule = ['DOCKER-USER', '-i', 'uplink0', '-j', 'DROP']
      tool('iptables-nft', '-I', ...rule)
      assert.deepEqual(await ask(400), [undefined, undefined])
      tool('iptables-nft', '-D', ...rule)
      // As a reload does, which takes long.
      tool('firewall-cmd', '--zone=trusted', '--remove-interface=skep0')
      await eventually('the device is back', async () => {
        await host.clock.advance(5_000)
        return (await ask(400)).join() === both.join()
      })
      await networks.removeSandbox(id)
      await networks.tearDown()
      assert.equal(tool('firewall-cmd', '--zone=trusted', '--list-interfaces').trim(), '')
    })
  })
})
