import { HeldRequests } from '#agent/network/tables/held-requests.js'
import { nullLogger } from '#base/log.js'
import { getsTraffic } from '#model/services/traffic.js'
import type { Manager } from '#manager/manager.js'
import { autoscaleOf } from '#model/services/autoscale.js'
import { maySleep } from '#model/services/sleep.js'
import { usagePeriodMinMs } from '#model/monitoring/usage.js'
import type { SimCluster } from './cluster.js'
import { cpusForReplica } from './features.js'
import type { SimHost } from './host.js'
import { kindOfImage } from './specs.js'

/** The replicas that the load of a peak needs. */
export const peakReplicas = 3
const reviewPeriodMs = 200

/**
 * The clients of all services. Their load has peaks, which the nodes report as usage and as requests, and they wake the
 * services that sleep. Tasks of the image `buggy` answer each request with an error.
 */
export class Traffic {
  readonly peaks: { fromMs: number; untilMs: number }[] = []
  /** The ids of the services that may sleep, and have answered a client in the latest peak. */
  readonly served = new Set<string>()
  /** The ids of the services for which a client waits. */
  private readonly awaited = new Set<string>()
  private batches = 0

  constructor(private readonly cluster: SimCluster) {}

  get isPeak(): boolean {
    return this.peaks.at(-1)?.untilMs === Infinity
  }

  setPeak(isPeak: boolean): void {
    if (isPeak === this.isPeak) return
    const { clock, log } = this.cluster
    log.add(`a peak of the load ${isPeak ? 'begins' : 'ends'}`)
    const last = this.peaks.at(-1)
    if (isPeak) {
      this.peaks.push({ fromMs: clock.nowMs(), untilMs: Infinity })
      this.served.clear()
    } else if (last) last.untilMs = clock.nowMs()
  }

  /** From now on, each daemon that runs reports to the managers that it can reach. */
  start(): void {
    const { hosts, wire, clock } = this.cluster
    clock.setTimer(usagePeriodMinMs, () => this.start())
    for (const { name, manager } of hosts) {
      const senders = hosts.filter((host) => host.process && !wire.isCut(host.name, name))
      if (manager) this.report(manager, senders)
    }
    if (this.isPeak) this.visit(2 * usagePeriodMinMs)
  }

  /** A client connects to each service that may sleep, and keeps its connection for this long. */
  visit(forMs: number): void {
    const { cluster } = this
    for (const { id, spec } of cluster.services) {
      if (!maySleep(spec) || this.awaited.has(id)) continue
      const host = cluster.pick(cluster.members.filter(({ process }) => process))
      if (host) void this.connect(host, id, forMs)
    }
  }

  /** The host holds the connection until its tables have a task. */
  private async connect(host: SimHost, serviceId: string, forMs: number): Promise<void> {
    const { clock } = this.cluster
    const stateOf = () => {
      const { sleep, taskIds } = host.tables.serviceOf(serviceId)
      return sleep !== 'asleep' && taskIds.length > 0 ? undefined : (sleep ?? 'awake')
    }
    const held = new HeldRequests({ stateOf, wake: (id) => host.wakeService(id), clock, log: nullLogger })
    let isHeld = true
    const review = (): void => {
      held.review()
      if (isHeld) clock.setTimer(reviewPeriodMs, review)
    }
    this.awaited.add(serviceId)
    review()
    const outcome = await held.hold(serviceId, new AbortController().signal)
    isHeld = false
    this.awaited.delete(serviceId)
    const [taskId] = host.tables.serviceOf(serviceId).taskIds
    if (outcome !== 'passed' || !taskId) return
    this.served.add(serviceId)
    this.cluster.sleep.connect(serviceId, taskId, forMs)
  }

  private report({ store, usage }: Manager, senders: readonly SimHost[]): void {
    const view = store.view()
    const services = view.list('service')
    const servingOf = (id: string) => view.tasksByService(id).filter(getsTraffic)
    const loads = services
      .filter(({ spec }) => autoscaleOf(spec))
      .flatMap(({ id }) =>
        servingOf(id).map(({ id: taskId, nodeId }, _, all) => ({
          taskId,
          nodeId,
          cpus: ((this.isPeak ? peakReplicas : 0.5) * cpusForReplica) / all.length,
        })),
      )
    const counts = services
      .filter(({ canary }) => canary)
      .flatMap(({ id }) => servingOf(id))
      .map(({ id, serviceId, spec, serviceAnnotations }) => ({
        serviceId,
        taskId: id,
        route: `${serviceAnnotations.name}.internal`,
        byStatusClass: kindOfImage(spec) === 'buggy' ? [0, 0, 0, 0, 4] : [0, 4, 0, 0, 0],
        latencyMs: 2,
      }))
    const batchId = String(++this.batches)
    for (const { name } of senders) {
      usage.current.accept({ nodeId: name, tasks: loads.filter(({ nodeId }) => nodeId === name) })
      usage.requests.accept(name, { batchId, counts, loads: [] })
    }
  }
}
