import { strict as assert } from 'node:assert'
import { must } from '#base/assert.js'
import { familyOf } from '#base/ip-family.js'
import { acceptsConnection } from '#engine/kernel/tcp-sockets.js'
import type { OpenPort, OpenPortsReport } from '#model/monitoring/open-ports.js'
import { admitsClient, isOpenAt } from '#model/networks/port-access.js'
import { systemClock } from '#sys/system-clock.js'
import { isInPorts, isInSubnet, portsBetweenHosts, type Port } from '../../../lab/host-firewall.js'
import type { LabHost } from '../../../lab/lab-host.js'
import { allPorts, scanTcp, scanUdp, type ScanPath } from '../../../lab/port-scan.js'
import { vpnInterface, vpnPort } from '../../../lab/vpn.js'
import { eventually } from '../../../support/eventually.js'
import { labApiPort } from '../../../support/hosts/lab-users.js'
import type { Access, PublishedPort } from './access.js'
import type { Servers } from './servers.js'

/** How a client gets to one address of a host. A `neighbour` sends to another interface's address, as nobody should. */
interface View extends ScanPath {
  host: LabHost
  side: 'public' | 'vpn' | 'neighbour'
}

type Protocol = 'tcp' | 'udp'

/** The manual's ports between hosts, and the VPN's. Where the firewall admits them, they may be open without a file. */
const hostsOwnPorts: readonly Port[] = [...portsBetweenHosts, '7946/tcp', `${vpnPort}/udp`]

const sorted = (ports: Iterable<number>): number[] => [...new Set(ports)].sort((a, b) => a - b)
const describeView = ({ host, source, target }: View): string => `${host.name} at ${target}, seen from ${source}`

/**
 * Scans every address of every host from outside. What answers must be what the files and the firewall both admit.
 * `doctor --ports` must agree, but for the ports that the firewall closes.
 *
 * All TCP ports of one address cost more than a second of CPU time, and three times that through the VPN. So each check
 * asks one public address for all, in turn, and the others for every number that the host's sockets or rules mention.
 * `SCAN=all` asks each address that has a route for all ports each time.
 */
export class PortJudge {
  private checks = 0

  constructor(
    private readonly servers: Servers,
    private readonly readAccess: () => Access,
  ) {}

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
    const published = this.readAccess().ports
    for (const host of hosts) {
      const ports = portsOf(listed, host)
      for (const { address, port } of published)
        if (address === '127.0.0.1')
          await eventually(`port ${port} answers on the loopback of ${host.name}`, () =>
            acceptsConnection(systemClock, host.netns, address, port),
          )
      const known = [...ports.map(({ Port }) => Port), ...published.map(({ port }) => port)]
      const likely = sorted([...(await listMentionedPorts(host)), ...known])
      const scans = views
        .filter((view) => view.host === host)
        .flatMap((view) => {
          const asksAll = view === chosen || (isThorough && view.side !== 'neighbour')
          const tcp = this.checkTcp(view, ports, asksAll ? allPorts : likely)
          return view.side === 'neighbour' ? [tcp] : [tcp, this.checkUdp(view, ports, likely)]
        })
      // No scan may outlive a failure.
      for (const scan of await Promise.allSettled(scans)) if (scan.status === 'rejected') throw scan.reason
    }
  }

  private async checkTcp(view: View, listed: readonly OpenPort[], asked: readonly number[]): Promise<void> {
    const { open, silent } = await scanTcp(view, asked)
    this.checkNothingElse(view, 'tcp', open)
    const byDoctor = this.keepAdmitted(view, 'tcp', listedFor(view, listed, 'tcp'))
    const unlisted = open.filter((port) => !byDoctor.includes(port))
    assert.deepEqual(
      unlisted,
      [],
      `${describeView(view)} has open TCP ports that doctor does not list: ${unlisted.join()}`,
    )
    if (view.side === 'neighbour') return
    assert.ok(silent.length < 10, `${describeView(view)} has not answered on ${silent.length} ports`)
    // A task may have started whose program does not listen yet.
    const missing = sorted([...this.listExpected(view, 'tcp'), ...byDoctor]).filter((port) => !open.includes(port))
    const areOpen = async (): Promise<true> => {
      assert.deepEqual((await scanTcp(view, missing)).open, missing)
      return true
    }
    await eventually(`${describeView(view)} has the TCP ports ${missing.join()}`, areOpen)
  }

  /** skepd has some UDP sockets only for a moment, and a refusal can get lost. So a difference must last. */
  private async checkUdp(view: View, listed: readonly OpenPort[], likely: readonly number[]): Promise<void> {
    let attempts = 0
    const agrees = async (): Promise<true> => {
      const newest = attempts++ === 0 ? listed : portsOf(await this.fetchReport(), view.host)
      const byDoctor = this.keepAdmitted(view, 'udp', listedFor(view, newest, 'udp'))
      const open = await scanUdp(view, sorted([...likely, ...byDoctor]))
      this.checkNothingElse(view, 'udp', open)
      assert.deepEqual(open, sorted([...this.listExpected(view, 'udp'), ...byDoctor]))
      assert.deepEqual(open, byDoctor)
      return true
    }
    await eventually(`${describeView(view)} has the right UDP ports`, agrees, { everyMs: 1_000 })
  }

  private checkNothingElse(view: View, protocol: Protocol, open: readonly number[]): void {
    const ofHost = open.filter((port) => hostsOwnPorts.some((ports) => isInPorts(ports, { protocol, port })))
    const allowed = [...this.listExpected(view, protocol), ...this.keepAdmitted(view, protocol, ofHost)]
    const others = open.filter((port) => !allowed.includes(port))
    const names = others.map((port) => `${port}/${protocol}`).join()
    assert.deepEqual(others, [], `${describeView(view)} has open ports that the files or the firewall close: ${names}`)
  }

  /** The ports that must be open, by the test's own knowledge. */
  private listExpected(view: View, protocol: Protocol): number[] {
    const { ports, routes } = this.readAccess()
    const published = ports.filter((one) => (one.protocol ?? 'tcp') === protocol && isPublishedTo(view, one))
    // The API listens in the IP family of the swarm.
    const hasApi = this.servers.isManager(view.host) && familyOf(view.target) === familyOf(view.host.address)
    const served = [...(routes.length > 0 ? [80, 443] : []), ...(hasApi ? [labApiPort] : [])]
    return this.keepAdmitted(view, protocol, [
      ...published.map(({ port }) => port),
      ...(protocol === 'tcp' ? served : []),
    ])
  }

  private keepAdmitted({ host, source, side }: View, protocol: Protocol, ports: readonly number[]): number[] {
    const device = side === 'vpn' ? vpnInterface : 'eth0'
    return ports.filter((port) => this.servers.firewall.admits(host, { protocol, port, source, device }))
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

function listedFor({ source, target, side }: View, listed: readonly OpenPort[], protocol: string): number[] {
  const isReached = ({ Address: address, Allow: allowedSubnets = [], Kind, HasNoTask }: OpenPort): boolean => {
    const access = { address, allowedSubnets }
    // A service's port with an address answers only on the interface that has the address.
    if (HasNoTask || (side === 'neighbour' && Kind === 'ingress' && address === target)) return false
    return isOpenAt(access, target) && admitsClient(access, source)
  }
  return sorted(listed.filter((port) => port.Protocol === protocol && isReached(port)).map(({ Port }) => Port))
}

function isPublishedTo({ source, target, side }: View, { address, allow }: PublishedPort): boolean {
  // A port with an address answers only on the interface that has the address.
  if (address !== undefined && (address !== target || side === 'neighbour')) return false
  return allow?.some((subnet) => isInSubnet(subnet, source)) ?? true
}

async function listMentionedPorts(host: LabHost): Promise<number[]> {
  const text = await host.runOk('sh', ['-ec', 'ss -Hltun; nft --numeric list ruleset'])
  return (text.match(/\b\d{1,5}\b/g) ?? []).map(Number).filter((port) => port > 0 && port <= 0xffff)
}
