import {
  admits,
  loadFirewall,
  portsBetweenHosts,
  sitePorts,
  type Arrival,
  type InputRule,
  type Port,
} from '../../../lab/host-firewall.js'
import type { LabHost } from '../../../lab/lab-host.js'
import type { Lab } from '../../../lab/lab.js'
import { vpnInterface, vpnPort } from '../../../lab/vpn.js'
import { labApiPort } from '../../../support/hosts/lab-users.js'

/** The office's file opens all of these. The firewall admits the outsider to one of each pair, and a reload swaps them. */
export const pairedPorts = {
  mesh: [6390, 6391],
  /** The other one admits another client. */
  bySource: [6392, 6393],
  /** The other one drops packets without an answer. */
  hostMode: [6394, 6395],
  udp: [6396, 6397],
} as const

/** The shop's, the blog's, those that only a file restricts, and the API's. */
const publicPorts: readonly Port[] = ['8000/tcp', '8080/tcp', '6380:6389/tcp', `${labApiPort}/tcp`]
const otherClient = ['192.0.2.7', '2001:db8::7']

/** The firewall that the owner has on every host, and the test's own knowledge of what it admits. */
export class Firewall {
  private turn: 0 | 1 = 0

  constructor(
    private readonly lab: Lab,
    private isOn: boolean,
  ) {}

  /** The one of a pair that the outsider reaches. */
  pickOpen(pair: readonly [number, number]): number {
    return pair[this.turn]
  }

  admits(host: LabHost, arrival: Arrival): boolean {
    return !this.isOn || admits(this.listRules(host), arrival)
  }

  /** A host does this at each boot. */
  async load(host: LabHost): Promise<void> {
    if (this.isOn) await loadFirewall(host, this.listRules(host))
  }

  async switchOn(hosts: readonly LabHost[]): Promise<void> {
    this.isOn = true
    await Promise.all(hosts.map((host) => this.load(host)))
  }

  /** Closes the open port of each pair, and opens the other. */
  reload(hosts: readonly LabHost[]): Promise<void> {
    this.turn = this.turn === 0 ? 1 : 0
    return this.switchOn(hosts)
  }

  private listRules(host: LabHost): InputRule[] {
    const { hosts, outside, network } = this.lab
    const { mesh, bySource, hostMode, udp } = pairedPorts
    const open = (pair: readonly [number, number]): Port => `${this.pickOpen(pair)}/tcp`
    const closed = ([one, other]: readonly [number, number]): Port => `${this.turn === 0 ? other : one}/tcp`
    const accept = (ports: readonly Port[], sources?: readonly string[]): InputRule[] =>
      ports.flatMap((port): InputRule | InputRule[] =>
        sources ? sources.map((from) => ({ port, from, verdict: 'ACCEPT' })) : { port, verdict: 'ACCEPT' },
      )
    const others = hosts.filter((other) => other !== host).map(({ address }) => address)
    const forSwarm: InputRule[] =
      network === 'vpn'
        ? [{ device: vpnInterface, verdict: 'ACCEPT' }, ...accept([`${vpnPort}/udp`])]
        : accept(portsBetweenHosts, others)
    return [
      ...forSwarm,
      ...accept([...sitePorts, ...publicPorts, open(mesh), open(hostMode), `${this.pickOpen(udp)}/udp`]),
      ...accept([open(bySource)], [outside.ipv4, outside.ipv6]),
      ...accept([closed(bySource)], otherClient),
      { port: closed(hostMode), verdict: 'DROP' },
    ]
  }
}
