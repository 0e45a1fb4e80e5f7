import { internal, messageOf } from '#base/errors.js'
import type { HostKernel } from '../host-kernel.js'
import type { Part } from '../repairs.js'
import type { Family } from '../types.js'
import { gateTables, removeGateTables, type GateDevice } from './gate-ruleset.js'
import { familyNames } from './iptables-programs.js'
import { ReturnFilters } from './return-filters.js'

export interface InputGateDeps {
  kernel: HostKernel
  /** The name of its tables. */
  name: string
  /** The bridges of containers, which reach published ports whatever the firewall says. */
  bridges: () => readonly string[]
}

/**
 * Holds published ports to the input rules of the host's firewall, as gate-ruleset.ts describes. It is off until the host
 * has such rules, and then stays on until the next boot, so that no reload of a firewall opens a port. While a part of it
 * is missing, the ports are closed.
 */
export class InputGate implements Disposable {
  /** Whether the tables of published ports have to ask the firewall. */
  isOn: boolean
  private readonly filters: ReturnFilters
  private applied: { devices: string; filters: number } | undefined
  /** The copies of each family at the last look, and whether they were being lost then. */
  private readonly seen = new Map<Family, { missing: number; arrived: number; isLost: boolean }>()

  readonly part: Part = {
    key: 'input gate',
    trouble: "published ports are closed, because they cannot ask the host's firewall",
    findDrift: () => this.findDrift(),
    applyAll: () => this.restore(),
  }

  constructor(private readonly deps: InputGateDeps) {
    this.isOn = deps.kernel.nft.hasTable('ip', deps.name)
    this.filters = deps.kernel.run(() => new ReturnFilters())
  }

  /** Throws with the remedy if the kernel lacks a part. */
  restore(): void {
    if (!this.isOn) return
    const devices = this.listDevices()
    this.applied = undefined
    this.seen.clear()
    try {
      this.deps.kernel.nft.run(gateTables(this.deps.name, devices))
      this.filters.replace(devices)
    } catch (thrown) {
      const modules = 'nft_dup_ipv4, nft_dup_ipv6, sch_ingress, cls_u32 and act_mirred'
      throw internal(`${messageOf(thrown)}; the kernel needs the modules ${modules}`, thrown)
    }
    this.applied = { devices: JSON.stringify(devices), filters: this.filters.count() }
  }

  /** The families in which the firewall has lately admitted connections of which none has come back, as if its output rules drop them. */
  listLosingFamilies(): Family[] {
    if (!this.applied) return []
    return ([4, 6] as const).filter((family) => {
      const before = this.seen.get(family) ?? { missing: 0, arrived: 0, isLost: false }
      // A copy that passes between the two readings must not count as lost, now or at the next look.
      const [sent, arrived] = [this.readCounter(family, 'sent'), this.readCounter(family, 'arrived')]
      const missing = Math.max(before.missing, sent - arrived)
      const isLost = arrived === before.arrived && (missing > before.missing || before.isLost)
      this.seen.set(family, { missing, arrived, isLost })
      return isLost
    })
  }

  /** Removes it from the kernel, to uninstall. */
  remove(): void {
    if (!this.isOn) return
    this.deps.kernel.nft.run(removeGateTables(this.deps.name))
    this.filters.remove()
  }

  [Symbol.dispose](): void {
    this.filters[Symbol.dispose]()
  }

  /** 0 while another program has removed the table. */
  private readCounter(family: Family, name: string): number {
    const { kernel, name: table } = this.deps
    if (!kernel.nft.hasTable(familyNames[family], table)) return 0
    const objects = kernel.nft.list(`list counter ${familyNames[family]} ${table} ${name}`)
    return objects.find(({ counter }) => counter)?.counter?.packets ?? 0
  }

  private findDrift(): string | undefined {
    if (!this.isOn) return undefined
    if (this.applied?.devices !== JSON.stringify(this.listDevices())) return "the host's devices have changed"
    return this.applied.filters === this.filters.count() ? undefined : 'a filter of lo is missing'
  }

  /** The packets of a bridge's port or a bond's member arrive by the bridge or bond. */
  private listDevices(): GateDevice[] {
    const inner = new Set(['lo', ...this.deps.bridges()])
    return [...this.deps.kernel.state.read().devices.values()]
      .filter(({ name, master }) => master === 0 && !inner.has(name))
      .map(({ index, name }) => ({ index, name }))
  }
}
