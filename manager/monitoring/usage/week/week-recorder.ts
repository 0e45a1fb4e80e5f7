import type { Clock } from '#base/clock.js'
import { failureOfStatus } from '#model/monitoring/failure-of.js'
import { failuresOf, requestsOf, type RequestCounts } from '#model/monitoring/request-figures.js'
import type { HostUsage } from '#model/monitoring/usage.js'
import type { WeekScope } from '#model/monitoring/usage-week.js'
import { nodeName } from '#model/node.js'
import { isTerminal } from '#model/task-state.js'
import { ownerOf } from '../../../stacks/rules/owner.js'
import type { Store, StoreEvent } from '../../../store/store.js'
import type { CurrentUsage, UsageSum } from '../current-usage.js'
import type { Subject } from './hour.js'
import { createPeriod, type Period } from './period.js'
import type { UsageWeek } from './usage-week.js'

interface WeekRecorderDeps {
  store: Store
  clock: Clock
  current: Pick<CurrentUsage, 'freshUsageOn'>
  week: Pick<UsageWeek, 'add'>
}

/** Turns what a manager learns into the figures of the week. */
export class WeekRecorder implements Disposable {
  private readonly startMs: number
  private readonly watch: { close(): void }
  /** By the store's objects, which a change replaces. */
  private readonly subjects = new WeakMap<object, Subject>()

  constructor(private readonly deps: WeekRecorderDeps) {
    this.startMs = deps.clock.nowMs()
    this.watch = deps.store.watch((change) => {
      this.addRestarts(change)
      this.addEndOfTask(change)
      return false
    })
  }

  /** `periodMs` is the time since the last reading. */
  addReading(
    scope: WeekScope,
    id: string,
    { started, measured, usage }: Omit<UsageSum, 'placed'>,
    periodMs: number,
  ): void {
    const { cpus, memoryBytes } = usage
    if (cpus === undefined && memoryBytes === undefined) return
    const period = createPeriod({
      MeasuredSeconds: (periodMs / 1_000) * (started === 0 ? 1 : measured / started),
      CPUs: cpus,
      PeakCPUs: cpus,
      MemoryBytes: memoryBytes,
      PeakMemoryBytes: memoryBytes,
    })
    this.add(scope, id, period)
  }

  addHost(nodeId: string, { memoryBytes }: HostUsage): void {
    this.add('nodes', nodeId, createPeriod({ PeakHostMemoryBytes: memoryBytes }))
  }

  addRequests(nodeId: string, serviceId: string, counts: RequestCounts): void {
    const period = createPeriod({ Requests: requestsOf(counts), FailedRequests: failuresOf(counts) })
    this.add('services', serviceId, period)
    this.add('nodes', nodeId, period)
  }

  [Symbol.dispose](): void {
    this.watch.close()
  }

  private addRestarts(change: StoreEvent): void {
    if (change.table !== 'serviceRestarts' || change.action === 'remove') return
    const { id, meta, total, recent } = change.object
    const count = total - (change.old?.total ?? 0)
    // A manager that starts applies its old log again.
    if (count <= 0 || meta.updatedAtMs < this.startMs) return
    this.add('services', id, createPeriod({ Restarts: count }))
    for (const { nodeId } of recent.slice(-count)) this.add('nodes', nodeId, createPeriod({ Restarts: 1 }))
  }

  /** A short job may run between two readings, and a task that runs out of memory has its peak at its end. */
  private addEndOfTask(change: StoreEvent): void {
    if (change.table !== 'task' || change.action === 'remove' || !change.old) return
    const { id, serviceId, nodeId, meta, status } = change.object
    if (!isTerminal(status.state) || isTerminal(change.old.status.state) || meta.updatedAtMs < this.startMs) return
    const last = this.deps.current.freshUsageOn(nodeId)?.get(id)
    const period = createPeriod({
      PeakCPUs: last?.cpus,
      PeakMemoryBytes: last?.memoryBytes,
      OutOfMemoryKills: Number(failureOfStatus(status)?.kind === 'out-of-memory'),
    })
    this.add('services', serviceId, period)
    this.add('nodes', nodeId, period)
  }

  private add(scope: WeekScope, id: string, period: Period): void {
    const subject = this.findSubject(scope, id)
    if (subject) this.deps.week.add(subject, period)
  }

  private findSubject(scope: WeekScope, id: string): Subject | undefined {
    const view = this.deps.store.view()
    const object = scope === 'nodes' ? view.get('node', id) : view.get('service', id)
    if (!object) return undefined
    let subject = this.subjects.get(object)
    if (!subject) {
      const isNode = 'status' in object
      const name = isNode ? nodeName(object) : object.spec.name
      subject = { scope, id, name, stack: isNode ? '' : (ownerOf(view, object) ?? '') }
      this.subjects.set(object, subject)
    }
    return subject
  }
}
