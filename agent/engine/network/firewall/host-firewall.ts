import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { readSysctl } from '../../kernel/sysctl.js'
import { Forwarding } from './forwarding.js'
import type { HostKernel } from '../host-kernel.js'
import { keepHalfClosedConnections } from './half-closed.js'
import { HostTable } from './host-table.js'
import { ingressDevice } from './ingress-marks.js'
import { TableGuard } from './table-guard.js'
import { OtherFirewalls } from './other-firewalls.js'
import type { Part, Repairs } from '../repairs.js'
import type { NetworkStore } from '../store.js'
import type { Family } from '../types.js'
import type { NetworkOptions } from '../options.js'

export interface HostFirewallDeps {
  kernel: HostKernel
  store: NetworkStore
  repairs: Repairs
  clock: Clock
  log: Logger
  options: NetworkOptions
}

/** Decides which packets of containers pass this host: skep's nftables table, and its rules in other firewalls. */
export class HostFirewall implements Disposable {
  readonly table: HostTable
  /** Repairs this host's nftables tables. */
  readonly guard: TableGuard
  readonly forwarding: Forwarding
  /** Lets packets of containers pass the firewalls of other programs. */
  readonly others: OtherFirewalls

  constructor(private readonly deps: HostFirewallDeps) {
    const { kernel, log, options } = deps
    const tableName = options.tableName ?? 'skep'
    this.forwarding = new Forwarding({
      ...deps,
      leaveOpen: options.forwardNoDrop ?? false,
      turnsOn: options.forwarding ?? true,
      close: () => this.table.restore(),
    })
    this.table = new HostTable(kernel.nft, tableName, log, () => ({
      leaveLoopback6: this.servesLoopback6,
      closed: this.forwarding.closed,
      ...(options.acceptedMark && { acceptedMark: options.acceptedMark }),
      unruled: options.unruled ?? [],
      directRouting: options.directRouting ?? false,
      anyAddress: options.outside?.passesLoopback === false,
    }))
    this.guard = new TableGuard({ ...deps, table: tableName, onOthers: () => this.others.changed() })
    this.guard.add(tableName, () => this.table.restore())
    this.others = new OtherFirewalls({
      ...deps,
      untouched: options.unruled ?? [],
      devices: () => [...this.table.bridges, ...(kernel.links.find(ingressDevice) ? [ingressDevice] : [])],
    })
  }

  /**
   * Whether ports published at ::1 need a relay. The answers of a bridge's containers are then translated on the
   * bridge, and the kernel accepts none to ::1 from a device.
   */
  get servesLoopback6(): boolean {
    return this.deps.kernel.run(() => readSysctl('net/bridge/bridge-nf-call-ip6tables')) === '1'
  }

  /** Keeps the rules in force, and forwarding on for the families that `forwarded` returns. */
  async start(forwarded: () => readonly Family[]): Promise<void> {
    this.guard.start()
    this.deps.kernel.run(keepHalfClosedConnections)
    const part: Part = {
      key: 'forwarding',
      trouble: 'containers do not reach the outside',
      findDrift: () => this.forwarding.findDrift(forwarded()),
      applyAll: () => this.forwarding.allow(forwarded()),
    }
    this.deps.repairs.watch(() => [part])
    await this.others.start()
  }

  /** Stops watching. The rules stay. */
  [Symbol.dispose](): void {
    this.guard[Symbol.dispose]()
    this.others[Symbol.dispose]()
  }
}
