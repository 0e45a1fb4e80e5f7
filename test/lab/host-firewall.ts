import type { LabHost } from './lab-host.js'

/** A port as the manual writes it, or a range such as `51820:51839/udp`. */
export type Port = `${string}/${'tcp' | 'udp'}`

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
