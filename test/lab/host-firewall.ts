import { BlockList, isIPv6 } from 'node:net'
import type { LabHost } from './lab-host.js'

/** A port as the manual writes it, or a range such as `51820:51839/udp`. */
export type Port = `${string}/${'tcp' | 'udp'}`

/** The ports that the manual asks an owner to open. The optional ones stay closed. */
export const sitePorts: readonly Port[] = ['80/tcp', '443/tcp']
export const portsBetweenHosts: readonly Port[] = ['2377/tcp', '4789/udp', '7946/udp', '51820:51839/udp']

/** A rule for incoming connections. Each condition that it lacks matches all. */
export interface InputRule {
  port?: Port
  /** An address or a subnet. */
  from?: string
  device?: string
  verdict: 'ACCEPT' | 'DROP'
}

/** The first packet of a connection. */
export interface Arrival {
  protocol: 'tcp' | 'udp'
  port: number
  source: string
  device: string
}

export function isInPorts(ports: Port, { protocol, port }: Pick<Arrival, 'protocol' | 'port'>): boolean {
  const [low = 0, high = low] = ports.slice(0, ports.indexOf('/')).split(':').map(Number)
  return ports.endsWith(protocol) && low <= port && port <= high
}

export function isInSubnet(subnet: string, address: string): boolean {
  const familyOf = (one: string): 'ipv4' | 'ipv6' => (isIPv6(one) ? 'ipv6' : 'ipv4')
  const [base = '', length = isIPv6(base) ? 128 : 32] = subnet.split('/')
  const list = new BlockList()
  list.addSubnet(base, Number(length), familyOf(base))
  return list.check(address, familyOf(address))
}

/** Whether a program of the host would get the connection after `loadFirewall`. */
export function admits(rules: readonly InputRule[], arrival: Arrival): boolean {
  const matches = ({ port, from, device = arrival.device }: InputRule): boolean =>
    (!port || isInPorts(port, arrival)) && (!from || isInSubnet(from, arrival.source)) && device === arrival.device
  return rules.find(matches)?.verdict === 'ACCEPT'
}

/**
 * Replaces the filter tables of both IP families, as iptables-persistent does at a boot and at a reload. Nothing is
 * forwarded. A connection that no rule matches is refused as by a closed port, so that a scan need not wait.
 */
export async function loadFirewall(host: LabHost, rules: readonly InputRule[]): Promise<void> {
  const format = ({ port, from, device, verdict }: InputRule): string => {
    const [number, protocol] = port?.split('/') ?? []
    const matches = [device && `-i ${device}`, from && `-s ${from}`, port && `-p ${protocol} --dport ${number}`]
    return [...matches.filter(Boolean), `-j ${verdict}`].join(' ')
  }
  for (const isForIpv6 of [false, true]) {
    const input = [
      '-m state --state RELATED,ESTABLISHED -j ACCEPT',
      `-p ${isForIpv6 ? 'ipv6-icmp' : 'icmp'} -j ACCEPT`,
      '-i lo -j ACCEPT',
      ...rules.filter(({ from }) => !from || from.includes(':') === isForIpv6).map(format),
      '-p tcp -j REJECT --reject-with tcp-reset',
      '-j REJECT',
    ]
    const chains = [':INPUT DROP [0:0]', ':FORWARD DROP [0:0]', ':OUTPUT ACCEPT [0:0]']
    const lines = ['*filter', ...chains, ...input.map((rule) => `-A INPUT ${rule}`), 'COMMIT']
    await host.runOk(isForIpv6 ? 'ip6tables-restore' : 'iptables-restore', [], { input: `${lines.join('\n')}\n` })
  }
}

/** The firewall of a cloud server's stock image, such as Oracle's. It ends with the host's network namespace. */
export class HostFirewall {
  private constructor(private readonly host: LabHost) {}

  /** Rejects all incoming connections but ssh, and all forwarding. As on those images, the rules are for IPv4. */
  static async close(host: LabHost): Promise<HostFirewall> {
    const rules = [
      'INPUT -m state --state RELATED,ESTABLISHED -j ACCEPT',
      'INPUT -p icmp -j ACCEPT',
      'INPUT -i lo -j ACCEPT',
      'INPUT -p tcp --dport 22 -j ACCEPT',
      'INPUT -j REJECT --reject-with icmp-host-prohibited',
      'FORWARD -j REJECT --reject-with icmp-host-prohibited',
    ]
    for (const rule of rules) await host.runOk('iptables', ['-A', ...rule.split(' ')])
    return new HostFirewall(host)
  }

  /** Opens ports to everybody, or to one other host. */
  async open(ports: readonly Port[], from?: LabHost): Promise<void> {
    const source = from ? ['-s', from.ipv4] : []
    for (const port of ports) {
      const [number = '', protocol = ''] = port.split('/')
      await this.host.runOk('iptables', ['-I', 'INPUT', ...source, '-p', protocol, '--dport', number, '-j', 'ACCEPT'])
    }
  }
}
