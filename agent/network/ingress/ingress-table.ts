import { TimeSlice } from '#base/time-slice.js'
import { NftElements } from '#engine/kernel/nft-elements.js'
import type { ElementChange } from '#engine/kernel/nft-elements.js'
import type { PortGuard } from '#engine/network/firewall/port-guards.js'
import type { HostKernel } from '#engine/network/host-kernel.js'
import {
  addIngressSize,
  backendsByFamily,
  changeIngressPorts,
  emptyIngressTable,
  ingressTables,
  removeIngressTables,
} from './ingress-ruleset.js'
import type { IngressPort, IngressSettings } from './ingress-ruleset.js'
import { usualSizes } from '../vip/backends.js'

/** The number of ports that are loaded at once, which takes some milliseconds. */
const portsPerChunk = 25

/** The routing mesh's table in this host's kernel. */
export class IngressTable implements Disposable {
  private elements: NftElements | undefined
  private table: string = ingressTables[0]
  private sizes = new Set<number>()
  private settings: IngressSettings = {}

  constructor(
    private readonly kernel: HostKernel,
    private readonly asksFirewall: () => boolean = () => false,
  ) {}

  /**
   * Loads everything into a new table in chunks, and then removes the old one, so that rules always exist. `more`
   * returns other elements for the table of this name. Rejects with the kernel's error.
   */
  async load(
    ports: readonly IngressPort[],
    local: string | undefined,
    more: (table: string) => readonly ElementChange[],
    guards: readonly PortGuard[] = [],
  ): Promise<void> {
    const elements = (this.elements ??= this.kernel.run(() => new NftElements()))
    const present = elements.tables()
    this.table = ingressTables.find((name) => !present.includes(name)) ?? ingressTables[0]
    this.sizes = new Set(usualSizes)
    this.settings = { isGuarded: guards.length > 0, asksFirewall: this.asksFirewall() }
    this.kernel.nft.run(
      [
        emptyIngressTable(this.table, local, guards),
        ...usualSizes.map((size) => addIngressSize(this.table, size, this.settings)),
      ].join('\n'),
    )
    elements.change(more(this.table))
    const slice = new TimeSlice()
    for (let at = 0; at < ports.length; at += portsPerChunk) {
      this.change([], ports.slice(at, at + portsPerChunk))
      const pause = slice.pause()
      if (pause) await pause
    }
    const outdated = ingressTables.filter((name) => name !== this.table && present.includes(name))
    if (outdated.length > 0) this.kernel.nft.run(outdated.map((name) => `delete table inet ${name}`).join('\n'))
  }

  /** Replaces ports by others in one transaction. Throws the kernel's error and then changes nothing. */
  change(before: readonly IngressPort[], after: readonly IngressPort[]): void {
    const sizes = new Set(
      after
        .flatMap((port) => backendsByFamily(port).map(({ backends }) => backends.length))
        .filter((size) => !this.sizes.has(size)),
    )
    if (sizes.size > 0)
      this.kernel.nft.run([...sizes].map((size) => addIngressSize(this.table, size, this.settings)).join('\n'))
    for (const size of sizes) this.sizes.add(size)
    this.elements?.change(changeIngressPorts(this.table, before, after))
  }

  /** Changes other elements of the table. `changes` gets its name. */
  changeElements(changes: (table: string) => readonly ElementChange[]): void {
    this.elements?.change(changes(this.table))
  }

  /** Removes the table from the kernel. */
  remove(): void {
    this.kernel.nft.run(removeIngressTables())
  }

  /** Closes the socket. The rules stay. */
  [Symbol.dispose](): void {
    this.elements?.close()
    this.elements = undefined
  }
}
