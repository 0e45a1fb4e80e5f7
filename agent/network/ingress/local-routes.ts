import type { Logger } from '#base/log.js'
import { LinkBatch } from '#engine/kernel/link.js'
import { writeSysctl } from '#engine/kernel/sysctl.js'
import type { Endpoint } from '#engine/network/endpoint.js'
import type { HostKernel } from '#engine/network/host-kernel.js'
import { localRouteMark } from './ingress-ruleset.js'
import { ingressMark } from '#engine/network/firewall/ingress-marks.js'

/** Before the rule that routes into the ingress network. Packets without a route here continue there. */
const rule = {
  family: 4,
  mark: ingressMark | localRouteMark,
  mask: ingressMark | localRouteMark,
  table: localRouteMark,
  priority: 89,
} as const

interface NextHop {
  via: string
  index: number
}

interface Task {
  address: string
  gateway: Endpoint
  /** Read from the kernel once, and again after a repair. */
  nextHop: NextHop | undefined
}

/**
 * A shorter route from this host to its own tasks: through the bridge of the task's default route instead of the
 * ingress network's devices. There is one route for each task's address on the ingress network. Packets stay unchanged.
 */
export class LocalRoutes {
  private readonly tasks = new Map<string, Task>()
  /** The kernel's routes by address. Undefined before they were read. */
  private present: Map<string, NextHop | undefined> | undefined

  constructor(
    private readonly kernel: HostKernel,
    private readonly log: Logger,
  ) {}

  /** `address` is the task's on the ingress network, `gateway` its endpoint on a bridge of this host. */
  set(containerId: string, address: string, gateway: Endpoint): void {
    this.tasks.set(containerId, { address, gateway, nextHop: undefined })
  }

  /** False if there was none. */
  delete(containerId: string): boolean {
    return this.tasks.delete(containerId)
  }

  /**
   * Updates the routes to the current tasks. A failure is only logged, because packets then use the ingress network.
   */
  reconcile(): void {
    try {
      const present = (this.present ??= this.begin())
      const wanted = new Map(
        [...this.tasks.values()].flatMap((task): [string, NextHop][] => {
          task.nextHop ??= this.nextHopOf(task.gateway)
          return task.nextHop ? [[task.address, task.nextHop]] : []
        }),
      )
      for (const [address, before] of present) {
        if (wanted.has(address)) continue
        this.kernel.links.apply(new LinkBatch().deleteRoute(routeTo(address, before)))
        present.delete(address)
      }
      for (const [address, nextHop] of wanted) {
        const before = present.get(address)
        if (before?.via === nextHop.via && before.index === nextHop.index) continue
        // Answers come in by the bridge, from an address that this host routes to another device.
        this.letAnswersIn(nextHop.index)
        this.kernel.links.apply(new LinkBatch().setRoute(routeTo(address, nextHop)))
        present.set(address, nextHop)
      }
    } catch (err) {
      this.present = undefined
      this.log.warn('tasks of this host are reached by the ingress network alone', { err })
    }
  }

  findDrift(): string | undefined {
    const { kernel, present } = this
    if (!present) return undefined
    const state = kernel.state.read()
    const routes = [...present].map(([address, nextHop]) => routeTo(address, nextHop))
    let drift = state.findRuleDrift([rule]) ?? state.findRouteDrift(routes)
    const bridges = new Set(routes.map(({ index }) => index))
    for (const { index, name } of state.devices.values())
      if (bridges.has(index)) drift ??= kernel.findSysctlDrift({ [`net/ipv4/conf/${name}/rp_filter`]: '2' })
    return drift
  }

  /** Like `reconcile`, but relies on nothing that the kernel had before. */
  restore(): void {
    this.present = undefined
    for (const task of this.tasks.values()) task.nextHop = undefined
    this.reconcile()
  }

  /** Removes everything from the kernel. */
  end(): void {
    const batch = new LinkBatch().deleteRule(rule)
    for (const address of this.readRoutes().keys()) batch.deleteRoute(routeTo(address, undefined))
    this.kernel.links.apply(batch)
    this.present = undefined
  }

  private begin(): Map<string, NextHop | undefined> {
    this.kernel.ensureRules([rule])
    // Routes of an earlier daemon are set again, or removed.
    return this.readRoutes()
  }

  private readRoutes(): Map<string, undefined> {
    return new Map(
      this.kernel.links
        .routes()
        .filter(({ table }) => table === localRouteMark)
        .map(({ destination }) => [destination.replace(/\/32$/, ''), undefined]),
    )
  }

  private nextHopOf({ hostLink, ipv4Address }: Endpoint): NextHop | undefined {
    const index = this.kernel.links.find(hostLink)?.master
    return index ? { via: ipv4Address, index } : undefined
  }

  private letAnswersIn(index: number): void {
    const name = this.kernel.links.findIndex(index)?.name
    if (name !== undefined) this.kernel.run(() => writeSysctl(`net/ipv4/conf/${name}/rp_filter`, '2'))
  }
}

function routeTo(address: string, nextHop: NextHop | undefined) {
  return {
    family: 4,
    destination: `${address}/32`,
    table: localRouteMark,
    ...(nextHop && { gateway: nextHop.via, index: nextHop.index }),
  } as const
}
