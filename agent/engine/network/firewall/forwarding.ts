import type { Logger } from '#base/log.js'
import { bootId, readSysctl, writeSysctl } from '../../kernel/sysctl.js'
import type { HostKernel } from '../host-kernel.js'
import type { NetworkStore } from '../store.js'
import type { Family } from '../types.js'

const parameters = { 4: 'net/ipv4/ip_forward', 6: 'net/ipv6/conf/all/forwarding' } as const

/**
 * The stored state: the families whose forwarding this daemon turned on, and the boot in which it did. A reboot turns
 * it off.
 */
interface TurnedOn {
  boot: string
  families: Family[]
}

const storeKey = 'host/forwarding'

export interface ForwardingDeps {
  kernel: HostKernel
  store: NetworkStore
  log: Logger
  /** Whether this daemon turns forwarding on. Otherwise the administrator does. */
  turnsOn: boolean
  /** Whether the host may become a router, so that nothing is closed. */
  leaveOpen: boolean
  /** Closes the host for `closed`, in its rules. */
  close: () => void
}

/**
 * The host's packet forwarding, which containers need to reach the outside. The kernel has one switch for all
 * interfaces, so turning it on would make the host a router between its other networks. Therefore the host's rules
 * first drop what does not belong to containers. If forwarding was already on, nothing is closed.
 */
export class Forwarding {
  private turnedOn: TurnedOn
  /** Whether the log says that the administrator left it off. */
  private isReported = false

  constructor(private readonly deps: ForwardingDeps) {
    const boot = readSysctl(bootId) ?? ''
    const stored = deps.store.get(storeKey) as TurnedOn | undefined
    this.turnedOn = stored?.boot === boot ? stored : { boot, families: [] }
  }

  /** The families in which this host forwards only packets of containers, and those that other programs translate. */
  get closed(): readonly Family[] {
    return this.deps.leaveOpen ? [] : this.turnedOn.families
  }

  /** Turns forwarding on for these families. Rejects with the kernel's error. */
  async allow(families: readonly Family[]): Promise<void> {
    const { kernel, store, log } = this.deps
    const off = this.listTurnedOff(families)
    if (off.length === 0) return
    if (!this.deps.turnsOn) {
      if (!this.isReported) log.warn('IP forwarding is off: containers do not reach the outside', { families: off })
      this.isReported = true
      return
    }
    const turnedOn = {
      ...this.turnedOn,
      families: [...new Set([...this.turnedOn.families, ...off])].sort((a, b) => a - b),
    }
    // Save it first, so that a start after a crash knows it too.
    await store.put(storeKey, turnedOn)
    this.turnedOn = turnedOn
    if (this.closed.length > 0) this.deps.close()
    kernel.run(() => {
      if (off.includes(6)) this.keepAdvertisedRoutes()
      for (const family of off) writeSysctl(parameters[family], '1')
    })
    if (this.closed.length > 0) {
      log.info(
        'IP forwarding is on for containers alone: for a host that is a router too, accept its packets in the chain FORWARD or start with --ip-forward-no-drop',
        { families: off },
      )
    }
  }

  /** Another program may turn forwarding off, for example by reloading sysctl.conf. */
  findDrift(families: readonly Family[]): string | undefined {
    if (!this.deps.turnsOn) return undefined
    const [off] = this.listTurnedOff(families)
    return off && `IPv${off} forwarding is off`
  }

  private listTurnedOff(families: readonly Family[]): Family[] {
    return families.filter((family) => this.deps.kernel.run(() => readSysctl(parameters[family])) === '0')
  }

  /**
   * With forwarding on, the kernel ignores router advertisements, and the host would lose its default route, unless
   * this is "2". Interfaces that come later take the value of `default`.
   */
  private keepAdvertisedRoutes(): void {
    for (const name of ['default', ...this.deps.kernel.links.list().map((link) => link.name)]) {
      const parameter = `net/ipv6/conf/${name}/accept_ra`
      if (readSysctl(parameter) === '1') writeSysctl(parameter, '2')
    }
  }
}
