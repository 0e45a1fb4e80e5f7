import type { Clock, Timer } from '#base/clock.js'
import { messageOf } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import { NftWatch } from '../../kernel/nft-watch.js'
import type { HostKernel } from '../host-kernel.js'
import type { Part, Repairs } from '../repairs.js'
import { markOutputChain, markRule } from './ingress-marks.js'

/** The shortest time between two restores, because another program may keep removing the tables. */
const restorePeriodMs = 200

/**
 * Restores this host's tables when another program changes them, as the reload of a firewall does. The kernel reports
 * the change at once. Until then, a second table that this process owns, which others cannot remove, keeps
 * connection tracking active, so that established flows continue.
 */
export class TableGuard implements Disposable {
  private readonly parts = new Map<string, Part>()
  private watch: NftWatch | undefined
  private readonly missing = new Set<string>()
  private timer: Timer | undefined
  private lastMs = -Infinity
  /** Whether its own table exists. */
  private held = false

  /** `onOthers` is called after each change of nftables by another program. */
  constructor(
    private readonly deps: {
      kernel: HostKernel
      table: string
      repairs: Repairs
      clock: Clock
      log: Logger
      onOthers?: () => void
    },
  ) {}

  /** Adds a table to watch. */
  add(table: string, restore: Part['applyAll']): void {
    this.parts.set(table, {
      key: `table ${table}`,
      trouble: `cannot restore the nftables table ${table}`,
      applyAll: restore,
    })
  }

  /** Starts to watch. If the kernel lacks a part of it, this is logged. */
  start(): void {
    const { kernel, table, log } = this.deps
    try {
      const hold = (): void => {
        try {
          kernel.nft.run(guardTable(`${table}-guard`))
          this.held = true
        } catch (err) {
          // Kernels before 5.12. The watch still reports every change.
          log.info('tables cannot be owned on this kernel: flows may be cut when another program flushes nftables', {
            err,
          })
          kernel.nft.run(`add table inet ${table}-guard\ndelete table inet ${table}-guard`)
        }
      }
      this.watch = kernel.run(
        () =>
          new NftWatch(
            (name) => this.parts.has(name),
            (tables) => this.changed(tables),
            () => this.deps.onOthers?.(),
            hold,
          ),
      )
    } catch (err) {
      log.warn(
        `this host's rules are not watched: when another program flushes nftables, restart the daemon (${messageOf(err)})`,
      )
    }
  }

  /** Stops watching, and removes its own table from the kernel. */
  remove(): void {
    this[Symbol.dispose]()
    if (this.held) this.deps.kernel.nft.run(`delete table inet ${this.deps.table}-guard`)
  }

  [Symbol.dispose](): void {
    this.watch?.close()
    this.watch = undefined
    this.timer?.cancel()
  }

  /** Restores these tables soon. An empty name stands for all. */
  changed(tables: ReadonlySet<string>): void {
    for (const table of tables.has('') ? this.parts.keys() : tables) this.missing.add(table)
    const waitMs = this.lastMs + restorePeriodMs - this.deps.clock.monotonicMs()
    if (waitMs <= 0) this.restore()
    else this.timer ??= this.deps.clock.setTimer(waitMs, () => this.restore())
  }

  /** Loads all tables again, because their settings have changed. */
  reloadAll(): void {
    for (const part of this.parts.values()) void this.deps.repairs.attempt(part, part.applyAll)
  }

  private restore(): void {
    this.timer?.cancel()
    this.timer = undefined
    this.lastMs = this.deps.clock.monotonicMs()
    for (const table of this.missing) {
      this.missing.delete(table)
      this.deps.log.warn('another program changed a table of this daemon: putting it back', { table })
      const part = this.parts.get(table)
      if (part) void this.deps.repairs.attempt(part, part.applyAll)
    }
  }
}

/** Any chain of this kind keeps address translation registered. The flows' marks still lead to the ingress network. */
function guardTable(name: string): string {
  return `table inet ${name} {
  flags owner;
  chain translate {
    type nat hook prerouting priority -90; policy accept;
  }
  chain mark-prerouting {
    type filter hook prerouting priority mangle; policy accept;
    ${markRule}
  }
${markOutputChain}
}`
}
