import { execFileSync } from 'node:child_process'
import type { LabHost } from './lab-host.js'

/** Drops all packets between a host and some others until it is disposed of. Visitors still reach each of them. */
export function partition(host: LabHost, others: readonly LabHost[]): Disposable {
  const nft = (script: string): unknown => execFileSync('nsenter', [`--net=${host.netns}`, 'nft', script])
  const addresses = others.map(({ ipv4 }) => ipv4).join(', ')
  nft(`table inet partition {
    chain in { type filter hook prerouting priority -400; ip saddr { ${addresses} } drop; }
    chain out { type filter hook postrouting priority 400; ip daddr { ${addresses} } drop; }
  }`)
  return { [Symbol.dispose]: () => void nft('delete table inet partition') }
}
