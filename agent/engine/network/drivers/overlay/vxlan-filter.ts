import { vniOption } from '#model/network.js'
import { isEncrypted } from '#model/networks/encrypted-option.js'
import type { DataPath } from './data-path.js'
import type { StoredNetwork } from '../../endpoint.js'
import type { HostKernel } from '../../host-kernel.js'
import type { NetworkOptions } from '../../options.js'
import type { TableGuard } from '../../firewall/table-guard.js'

export interface VxlanFilterDeps {
  kernel: HostKernel
  guard: TableGuard
  options: NetworkOptions
  dataPath: () => DataPath | undefined
  networks: () => readonly StoredNetwork[]
}

/**
 * Drops packets of this host's overlay networks that are not sent to its data path address. VXLAN has no
 * authentication, and the kernel's socket takes all addresses, so anybody could reach the networks of a swarm on a VPN
 * through the public address. Other programs may share the socket, so only the swarm's own network identifiers count.
 */
export class VxlanFilter {
  private readonly table: string
  /** The rules in the kernel. Empty for none, and undefined while an earlier daemon's may be there. */
  private applied: string | undefined

  constructor(private readonly deps: VxlanFilterDeps) {
    this.table = `${deps.options.tableName ?? 'skep'}-vxlan`
    deps.guard.add(this.table, () => this.load(this.wantedRules()))
  }

  /** Follows the data path and the networks. A failure is left to the guard, which reports it and tries again. */
  update(): void {
    const rules = this.wantedRules()
    if (rules === this.applied) return
    try {
      this.load(rules)
    } catch {
      this.deps.guard.changed(new Set([this.table]))
    }
  }

  /** Removes the table from the kernel. */
  remove(): void {
    this.load('')
  }

  private load(rules: string): void {
    const { table } = this
    const { nft } = this.deps.kernel
    this.applied = undefined
    // A table must exist to be deleted, so declare it first.
    if (rules !== '' || nft.hasTable('inet', table))
      nft.run(`table inet ${table}\ndelete table inet ${table}\n${rules}`)
    this.applied = rules
  }

  private wantedRules(): string {
    const { options, dataPath, networks } = this.deps
    const { address = '', port = 0, publicAddress } = dataPath() ?? {}
    // Behind a router that translates, or without root, packets may arrive at another address than this node assumes.
    if (port === 0 || publicAddress !== undefined || options.outside || options.unruled?.length) return ''
    const identifiers = networks()
      .filter((network) => network.driver === 'overlay' && !isEncrypted(network.options))
      .map((network) => Number(network.options[vniOption]))
      .filter(Number.isInteger)
    if (identifiers.length === 0) return ''
    // The 24 bits of the identifier follow 8 bytes of UDP and 4 of flags (RFC 7348, section 5).
    return `table inet ${this.table} {
  chain input {
    type filter hook input priority filter; policy accept;
    ${address.includes(':') ? 'ip6' : 'ip'} daddr ${address} return
    udp dport ${port} @th,96,24 { ${[...new Set(identifiers)].sort((a, b) => a - b).join(', ')} } drop
  }
}`
  }
}
