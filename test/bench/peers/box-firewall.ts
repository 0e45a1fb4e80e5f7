import type { LabHost } from '../../lab/lab-host.js'

/** The box's resolver is the host itself, where nobody answers. The kernel's own packets, such as ICMPv6, are not counted. */
const rules = `table inet box {
  counter outside {}
  chain leaving {
    type filter hook postrouting priority filter
    oifname lo meta l4proto { tcp, udp } th dport 53 counter name outside
    oifname eth0 meta l4proto { tcp, udp } counter name outside
    oifname eth0 drop
  }
}
`

/** Drops every packet that would leave a host. */
export async function blockOutside(host: LabHost): Promise<void> {
  await host.runOk('nft', ['-f', '-'], { input: rules })
}

/** The number of DNS queries and of packets for other machines since `blockOutside`. */
export async function countBlocked(host: LabHost): Promise<number> {
  return Number(/packets (\d+)/.exec(await host.runOk('nft', ['list', 'counter', 'inet', 'box', 'outside']))?.[1])
}
