import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { familyOf } from '#base/ip-family.js'
import { acceptsConnection } from '#engine/kernel/tcp-sockets.js'
import type { OpenPort, OpenPortsReport } from '#model/monitoring/open-ports.js'
import { admitsClient, isLoopback, isOpenAt } from '#model/networks/port-access.js'
import { systemClock } from '#sys/system-clock.js'
import type { LabHost } from '../../../lab/lab-host.js'
import { allPorts, scanTcp, scanUdp, type ScanPath } from '../../../lab/port-scan.js'
import { vpnInterface } from '../../../lab/vpn.js'
import { eventually } from '../../../support/eventually.js'
import type { Servers } from './servers.js'

/** How a client gets to one address of a host. A `neighbour` sends to another interface's address, as nobody should. */
interface View extends ScanPath {
  host: LabHost
  side: 'public' | 'vpn' | 'neighbour'
}

const sorted = (ports: Iterable<number>): number[] => [...new Set(ports)].sort((a, b) => a - b)
const describeView = ({ host, source, target }: View): string => `${host.name} at ${target}, seen from ${source}`

/**
 * Scans every address of every host from outside, and compares what answers with `doctor --ports`.
 *
 * All TCP ports of one address cost more than a second of CPU time, and three times that through the VPN. So each check
 * asks one public address for all, in turn, and the others for every number that the host's sockets or rules mention.
 * `SCAN=all` asks each address that has a route for all ports each time.
 */
export class PortJudge {
  private checks = 0

  constructor(private readonly servers: Servers) {}

  async fetchReport(): Promise<OpenPortsReport> {
    const { code, stdout, stderr } = await this.servers.first.trySkep('doctor', '--ports', '--format', 'json')
    assert.equal(stderr, '')
    const report = JSON.parse(stdout) as OpenPortsReport
    assert.equal(code, report.Hosts.some(({ Unknown }) => Unknown) ? 1 : 0)
    return report
  }

  async check({ isThorough = process.env['SCAN'] === 'all' } = {}): Promise<void> {
    const { hosts } = this.servers
    const listed = await this.fetchReport()
    const views = (await Promise.all(hosts.map((host) => this.listViews(host)))).flat()
    // With a VPN, the thorough check at the end takes all the time that there is.
    const inTurn = this.servers.lab.network === 'vpn' ? [] : views.filter(({ side }) => side === 'public')
    const chosen = inTurn[this.checks++ % inTurn.length]
    for (const host of hosts) {
      const ports = portsOf(listed, host)
      await checkDatabase(host, ports)
      const likely = sorted([...(await listMentionedPorts(host)), ...ports.map(({ Port }) => Port)])
      const scans = views
        .filter((view) => view.host === host)
        .map(async (view) => {
          const asksAll = view === chosen || (isThorough && view.side !== 'neighbour')
          await this.checkTcp(view, ports, asksAll ? allPorts : likely)
          if (view.side !== 'neighbour') await this.checkUdp(view, ports, likely)
        })
      // No scan may outlive a failure.
      for (const scan of await Promise.allSettled(scans)) if (scan.status === 'rejected') throw scan.reason
    }
  }

  private async checkTcp(view: View, listed: readonly OpenPort[], asked: readonly number[]): Promise<void> {
    const expected = expectedIn(view, listed, 'tcp')
    const { open, silent } = await scanTcp(view, asked)
    const unlisted = open.filter((port) => !expected.includes(port))
    assert.deepEqual(
      unlisted,
      [],
      `${describeView(view)} has open TCP ports that doctor does not list: ${unlisted.join()}`,
    )
    if (view.side === 'neighbour') return
    assert.ok(silent.length < 10, `${describeView(view)} has not answered on ${silent.length} ports`)
    // A task may have started whose program does not listen yet.
    const missing = expected.filter((port) => !open.includes(port))
    const areOpen = async (): Promise<true> => {
      assert.deepEqual((await scanTcp(view, missing)).open, missing)
      return true
    }
    await eventually(`${describeView(view)} has the listed TCP ports ${missing.join()}`, areOpen)
  }

  /** skepd has some UDP sockets only for a moment, so a difference must last. */
  private async checkUdp(view: View, listed: readonly OpenPort[], likely: readonly number[]): Promise<void> {
    let attempts = 0
    const agrees = async (): Promise<true> => {
      const expected = expectedIn(view, attempts++ === 0 ? listed : portsOf(await this.fetchReport(), view.host), 'udp')
      assert.deepEqual(await scanUdp(view, sorted([...likely, ...expected])), expected)
      return true
    }
    await eventually(`${describeView(view)} has the listed UDP ports`, agrees, { everyMs: 1_000 })
  }

  /** The addresses come from the host's kernel. A host behind NAT is scanned from its own network. */
  private async listViews(host: LabHost): Promise<View[]> {
    const { lab } = this.servers
    await host.runOk('sysctl', ['-q', 'net.ipv4.icmp_ratemask=0', 'net.ipv6.icmp.ratelimit=0'])
    type Interface = { ifname?: string; addr_info: { local?: string }[] }
    const interfaces = JSON.parse(
      await host.runOk('ip', ['-json', 'address', 'show', 'scope', 'global']),
    ) as Interface[]
    const addresses = interfaces.flatMap(({ ifname, addr_info: list }) =>
      list.flatMap(({ local }) => (local === undefined ? [] : { device: ifname, target: local })),
    )
    const { netns, ipv4 } = host.router ?? lab.outside
    return addresses.flatMap(({ device, target }, at): View[] => {
      // The routing mesh's device has a copy of another interface's address.
      if (addresses.findIndex((one) => one.target === target) < at) return []
      const source = familyOf(target) === 4 ? ipv4 : lab.outside.ipv6
      if (device === 'eth0') return [{ host, side: 'public', netns, source, target }]
      const via = addresses.find((one) => one.device === 'eth0' && familyOf(one.target) === familyOf(target))?.target
      const views: View[] = via === undefined ? [] : [{ host, side: 'neighbour', netns, source, target, via }]
      if (device !== vpnInterface) return views
      return [...views, { host, side: 'vpn', netns: lab.vpn.laptop.netns, source: lab.vpn.laptop.address, target }]
    })
  }
}

function portsOf({ Hosts }: OpenPortsReport, { name }: LabHost): OpenPort[] {
  const { Ports, Unknown } = must(
    Hosts.find(({ Hostname }) => Hostname === name),
    `doctor lists ${name}`,
  )
  assert.equal(Unknown, undefined)
  return Ports
}

function expectedIn({ source, target, side }: View, listed: readonly OpenPort[], protocol: string): number[] {
  const isReached = ({ Address: address, Allow: allowedSubnets = [], Kind, HasNoTask }: OpenPort): boolean => {
    const access = { address, allowedSubnets }
    // A service's port with an address answers only on the interface that has the address.
    if (HasNoTask || (side === 'neighbour' && Kind === 'ingress' && address === target)) return false
    return isOpenAt(access, target) && admitsClient(access, source)
  }
  return sorted(listed.filter((port) => port.Protocol === protocol && isReached(port)).map(({ Port }) => Port))
}

/** Whatever doctor and the scan agree on, the shop's database is only on each host's loopback, and answers there. */
async function checkDatabase(host: LabHost, listed: readonly OpenPort[]): Promise<void> {
  const ofDatabase = listed.filter(({ Port }) => Port === 5432)
  assert.deepEqual(
    ofDatabase.map(({ Name, Address }) => [Name, isLoopback(Address)]),
    [['shop_db', true]],
  )
  await eventually(`the database answers on ${host.name}`, () =>
    acceptsConnection(systemClock, host.netns, '127.0.0.1', 5432),
  )
}

async function listMentionedPorts(host: LabHost): Promise<number[]> {
  const text = await host.runOk('sh', ['-ec', 'ss -Hltun; nft --numeric list ruleset'])
  return (text.match(/\b\d{1,5}\b/g) ?? []).map(Number).filter((port) => port > 0 && port <= 0xffff)
}
