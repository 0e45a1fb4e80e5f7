/** The steps that are about who reaches the sites, and over which network. */
import { strict as assert } from 'node:assert'
import { randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { allWell } from '../../../lab/faults.js'
import { withPort } from '../../../lab/lab-host.js'
import { scanTcp } from '../../../lab/port-scan.js'
import { vpnSubnet } from '../../../lab/vpn.js'
import { eventually } from '../../../support/eventually.js'
import type { Life } from './life.js'
import { awaitReturnAfter } from './outage.js'
import { checkRouteState } from './status-judge.js'

export const networkSteps = {
  'private-ports': publishPrivately,
  maintenance: showMaintenancePage,
  'large-files': transferLargeFiles,
  'vpn-outage': awaitReturnAfter(interruptVpn),
  'going-back': goBackToOpenVersion,
  'firewall-reload': ({ servers }) => servers.firewall.reload(servers.hosts),
  // A life without this step has its firewall from the first boot.
  'firewall-on': ({ servers }) => servers.firewall.switchOn(servers.hosts),
} satisfies Record<string, (life: Life) => Promise<void>>

/** One more stack, which stays for the later steps. Its ports admit the client outside, only the VPN, and one address. */
async function publishPrivately(life: Life): Promise<void> {
  const { servers } = life
  const { first, lab } = servers
  life.privatePorts = [
    { port: 6380, allow: [`${lab.outside.ipv4}/32`, `${lab.outside.ipv6}/128`] },
    { port: 6381, allow: [vpnSubnet, 'fd7a:115c:a1e0::/48'] },
    { port: 6382, address: first.address },
  ]
  const ports = life.privatePorts.map(({ port, address, allow }) =>
    address === undefined ? { published: port, target: 6379, allow } : `${withPort(address, port)}:6379`,
  )
  const cache = { image: 'redis:8', stop_signal: 'KILL', ports, deploy: { update_config: { monitor: '1ms' } } }
  const file = join(servers.laptop.projects, 'tools.yml')
  writeFileSync(file, JSON.stringify({ services: { cache } }))
  await servers.laptop.skep('deploy', '--file', file, 'tools')
  const path = { netns: lab.outside.netns, source: lab.outside.publicAddress, target: first.publicAddress }
  const opens = async (): Promise<true> => {
    assert.deepEqual((await scanTcp(path, [6380, 6381, 6382])).open, lab.network === 'vpn' ? [6380] : [6380, 6382])
    return true
  }
  await eventually('the client outside reaches the ports that admit it', opens)
}

/** A deployment opens the office, and the next one closes it. Neither a rollback nor a restore may open it again. */
async function goBackToOpenVersion({ office, outsider }: Life): Promise<void> {
  await office.deploy({ isOpen: true })
  await outsider.check()
  const whileOpen = await office.deploy()
  await office.goBack('stack', 'rollback', '--detach=false', office.name)
  await outsider.check()
  await office.goBack('restore', office.name, '--at', whileOpen, '--yes')
}

/** The visitor gets the page on every host, and the other sites go on. */
async function showMaintenancePage(life: Life): Promise<void> {
  const { servers, shop } = life
  await servers.laptop.skep('stack', 'maintenance', 'on', shop.name, '--retry-after', '2m')
  for (const host of servers.hosts) {
    using browser = servers.openBrowserAt(host, shop.browser.origin)
    assert.equal((await browser.expect(503, '/')).headers['retry-after'], '120')
  }
  await checkRouteState(servers, shop, 'maintenance')
  await servers.laptop.skep('stack', 'maintenance', 'off', shop.name)
  await shop.visit()
  const failures = await life.trafficOf(shop).takeFailures()
  assert.deepEqual(
    failures.filter(({ message }) => !message.includes(': 503 ')),
    [],
  )
}

/** One of the hosts lacks the shop's web server, so its packets of full size cross the network in both directions. */
async function transferLargeFiles({ servers, shop }: Life): Promise<void> {
  await servers.addSecondHost()
  for (const host of servers.hosts) {
    using browser = servers.openBrowserAt(host, shop.browser.origin)
    await eventually(`${host.name} serves the shop`, () => browser.expect(200, '/'))
    const name = `large-${randomBytes(4).toString('hex')}.txt`
    const { path, content } = await shop.addUpload(name, randomBytes(1_000_000).toString('hex'), browser)
    assert.ok((await browser.expect(200, path)).body === content, `the route on ${host.name} has changed the file`)
    using direct = servers.openBrowserAt(host, 'http://localhost:8000')
    assert.ok((await direct.expect(200, path)).body === content, `the port on ${host.name} has changed the file`)
  }
}

/** The manager loses its VPN, and with it the other host, whose ports must not count as closed. */
async function interruptVpn(life: Life): Promise<void> {
  const { servers, outsider } = life
  const { first, lab } = servers
  await servers.addSecondHost()
  lab.vpn.down(first)
  const { Hosts } = await outsider.ports.fetchReport()
  assert.deepEqual(
    Hosts.map(({ Hostname, Unknown }) => [Hostname, Unknown !== undefined]),
    [
      ['h1', false],
      ['h2', true],
    ],
  )
  const path = { netns: lab.outside.netns, source: lab.outside.ipv4, target: first.ipv4 }
  assert.deepEqual((await scanTcp(path, [443, 5432, 6381, 6382])).open, [443])
  lab.vpn.up(first)
  await allWell(first, 90_000)
  for (const application of life.applications) await life.trafficOf(application).takeFailures()
}
