import { Nft } from '../../../kernel/nft.js'
import type { OpenSandbox } from '../../driver.js'

/** The length of the IP and TCP headers, which a segment size does not count. */
const headersBytes = { ipv4: 40, ipv6: 60 }

const tableOf = (interfaceName: string): string => `skep-segments-${Buffer.from(interfaceName).toString('hex')}`

/**
 * Makes both ends of the TCP connections through a container's interface send packets of at most `mtu` bytes, although
 * the interface accepts larger ones. The kernel only ever lowers a size. Throws the kernel's error.
 */
export function limitSegmentSize({ netns }: OpenSandbox, interfaceName: string, mtu: number): void {
  const chain = (hook: string, device: string): string => `chain ${hook} {
    type filter hook ${hook} priority mangle; policy accept;
    ${device} != "${interfaceName}" return
    meta nfproto ipv4 tcp flags syn tcp option maxseg size set ${mtu - headersBytes.ipv4}
    meta nfproto ipv6 tcp flags syn tcp option maxseg size set ${mtu - headersBytes.ipv6}
  }`
  using nft = netns.run(() => Nft.open())
  nft.replaceTable(
    'inet',
    tableOf(interfaceName),
    `${chain('prerouting', 'iifname')}\n${chain('postrouting', 'oifname')}`,
  )
}

/** Undoes `limitSegmentSize` for new connections. May be repeated. */
export function removeSegmentLimit({ netns }: OpenSandbox, interfaceName: string): void {
  using nft = netns.run(() => Nft.open())
  nft.run(`table inet ${tableOf(interfaceName)}\ndelete table inet ${tableOf(interfaceName)}`)
}
