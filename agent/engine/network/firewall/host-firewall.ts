import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { httpDevice } from '#model/http/http-network.js'
import { readSysctl } from '../../kernel/sysctl.js'
import type { PortClaim } from '#model/hosts/port-holder.js'
import type { ClosedPort } from '#model/monitoring/doctor-report.js'
import { findGuardedPorts, listClosedPorts, mayClosePorts, type GuardedPort } from '#model/firewall/closed-ports.js'
import { hasUsersRules } from '#model/firewall/filter-table.js'
import { Forwarding } from './forwarding.js'
import { routedAmong } from '../host-addresses.js'
import type { HostKernel } from '../host-kernel.js'
import { keepHalfClosedConnections } from './half-closed.js'
import type { TableSettings } from './host-ruleset.js'
import { HostTable } from './host-table.js'
import { InputGate } from './input-gate.js'
import { findPortGaps, servedPortOf, type Entrance, type ServedPort, type PortGap } from '#model/firewall/port-gaps.js'
import { listRefusedForwards, type RefusedForward } from './refused-forwards.js'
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

/** How the host's firewalls work together. */
export interface FirewallState {
  /** The other firewalls that have a rule for containers. */
  passed: readonly string[]
  /** Chains of an administrator's own tables that drop packets of containers. */
  droppingChains: readonly string[]
  /** Whether DOCKER-USER has rules. */
  hasUsersRules: boolean
  /** The programs of iptables in which nothing jumps to those rules. */
  unreached: readonly string[]
  gaps: readonly PortGap[]
  /** The ports from which other firewalls keep strangers. */
  guarded: readonly GuardedPort[]
  refused: readonly RefusedForward[]
  /** The families in which output rules keep admitted clients from published ports. */
  losing?: readonly Family[]
}

/** Loopback, and the devices of skep's and Docker's containers. No stranger comes in by them. */
const innerDevice = new RegExp(`^(lo|${ingressDevice}|${httpDevice}|docker0|docker_gwbridge|br-[0-9a-z]{12})$`)

/** Decides which packets of containers pass this host: skep's nftables table, and its rules in other firewalls. */
export class HostFirewall implements Disposable {
  readonly table: HostTable
  /** Repairs this host's nftables tables. */
  readonly guard: TableGuard
  readonly forwarding: Forwarding
  /** Lets packets of containers pass the firewalls of other programs. */
  readonly others: OtherFirewalls
  readonly gate: InputGate
  private readonly tableName: string

  constructor(private readonly deps: HostFirewallDeps) {
    const { kernel, log, options } = deps
    const tableName = (this.tableName = options.tableName ?? 'skep')
    this.forwarding = new Forwarding({
      ...deps,
      leaveOpen: options.forwardNoDrop ?? false,
      turnsOn: options.forwarding ?? true,
      close: () => {
        this.table.restore()
        this.others.changed()
      },
    })
    const gateName = `${tableName}-gate`
    this.gate = new InputGate({ kernel, name: gateName, bridges: () => this.table.ownBridges })
    const settings = (): TableSettings => ({
      asksFirewall: this.gate.isOn,
      leaveLoopback6: this.servesLoopback6,
      closed: this.forwarding.closed,
      ...(options.acceptedMark && { acceptedMark: options.acceptedMark }),
      unruled: options.unruled ?? [],
      directRouting: options.directRouting ?? false,
      anyAddress: options.outside?.passesLoopback === false,
    })
    this.table = new HostTable(kernel.nft, tableName, log, settings, (addresses) => routedAmong(kernel, addresses))
    this.guard = new TableGuard({ ...deps, table: tableName, onOthers: () => this.others.changed() })
    this.guard.add(gateName, () => this.gate.restore())
    this.guard.add(tableName, () => this.table.restore())
    this.others = new OtherFirewalls({
      ...deps,
      tableName,
      untouched: options.unruled ?? [],
      closed: () => this.forwarding.closed,
      onRead: () => {
        if (this.switchGateOn()) this.guard.reloadAll()
      },
      devices: () => [...this.table.ownBridges, ...(kernel.links.find(ingressDevice) ? [ingressDevice] : [])],
    })
    this.switchGateOn()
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
    const guards: Part = {
      key: 'private ports',
      trouble: 'private ports of containers answer on the wrong interfaces',
      findDrift: () => (this.table.hasMovedAddress ? 'an address has moved' : undefined),
      applyAll: () => this.table.restore(),
    }
    this.deps.repairs.watch(() => [part, guards, this.gate.part])
    await this.deps.repairs.reconcile(this.gate.part)
    await this.others.start()
  }

  /** `listPorts` returns the host's open ports, and is only called if there are rules to compare them with. */
  examine(listPorts: () => readonly ServedPort[]): FirewallState {
    const { others, forwarding } = this
    const tables = others.filterTables
    const hasRules = tables.some(({ table }) => hasUsersRules(table))
    const filters = others.listInputFilters().filter(mayClosePorts)
    const [ports, entrances] = hasRules || filters.length > 0 ? [listPorts(), this.listEntrances()] : [[], []]
    return {
      passed: others.names,
      droppingChains: others.droppingChains,
      hasUsersRules: hasRules,
      unreached: others.listUnreached(),
      gaps: findPortGaps(tables, ports, entrances),
      guarded: findGuardedPorts(filters, ports, entrances),
      losing: this.gate.listLosingFamilies(),
      refused: forwarding.closed.length > 0 ? listRefusedForwards(this.deps.kernel, this.tableName) : [],
    }
  }

  /** Which of these ports, open or not, the host's firewall closes to everybody. */
  async listClosed(claims: readonly PortClaim[]): Promise<ClosedPort[]> {
    await this.others.catchUp()
    const filters = this.others.listInputFilters().filter(mayClosePorts)
    if (filters.length === 0) return []
    return listClosedPorts(findGuardedPorts(filters, claims.map(servedPortOf), this.listEntrances()))
  }

  /**
   * Returns whether it has just done so. Without root or without rules, programs of the host take the connections, and obey
   * the firewall by themselves.
   */
  private switchGateOn(): boolean {
    const { kernel, options } = this.deps
    if (this.gate.isOn || kernel.publishesElsewhere || options.unruled?.length === 2) return false
    return (this.gate.isOn = this.others.hasInputRules)
  }

  /** Without link-local addresses, which every device has, also on a host without IPv6 clients. */
  private listEntrances(): Entrance[] {
    const { links } = this.deps.kernel
    const bridges = new Set(this.table.ownBridges)
    const names = new Map(links.list().map(({ index, name }) => [index, name]))
    return links
      .addresses()
      .map(({ index, address }) => ({ device: names.get(index) ?? '', address }))
      .filter(
        ({ device, address }) => !bridges.has(device) && !innerDevice.test(device) && !address.startsWith('fe80:'),
      )
  }

  /** Stops watching. The rules stay. */
  [Symbol.dispose](): void {
    this.guard[Symbol.dispose]()
    this.others[Symbol.dispose]()
    this.gate[Symbol.dispose]()
  }
}
