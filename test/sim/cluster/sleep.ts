import { getsTraffic } from '#model/services/traffic.js'
import type { ReadTx, StoreEvent } from '#manager/store/store.js'
import { decisionsSince } from '#model/services/decision.js'
import type { Service } from '#model/service.js'
import { isAsleep, maySleep, sleepStateOf } from '#model/services/sleep.js'
import { idleMs } from './features.js'
import type { Traffic } from './traffic.js'
import type { SimClock } from '../sim-clock.js'

/** A service sleeps only after its idle time without a connection, and wakes only from sleep. */
export class SleepsWhenIdle {
  /** When the last connection of each task ends. */
  private readonly busyUntilMs = new Map<string, number>()
  /** Without the connections of hosts that were too far behind to hold them. */
  private readonly protectedUntilMs = new Map<string, number>()
  /** The ids of the services that doze or sleep. */
  private readonly resting = new Set<string>()

  constructor(
    private readonly clock: SimClock,
    private readonly violation: (what: string) => void,
  ) {}

  connect(serviceId: string, taskId: string, forMs: number): void {
    for (const ends of this.resting.has(serviceId) ? [this.busyUntilMs] : [this.busyUntilMs, this.protectedUntilMs])
      ends.set(taskId, Math.max(ends.get(taskId) ?? 0, this.clock.nowMs() + forMs))
  }

  /** The answer of the task's node. */
  idleMsOf(taskId: string): number {
    if (!this.busyUntilMs.has(taskId)) this.busyUntilMs.set(taskId, this.clock.nowMs())
    return Math.max(0, this.clock.nowMs() - (this.busyUntilMs.get(taskId) ?? 0))
  }

  observe(event: StoreEvent, view: ReadTx): void {
    if (event.table !== 'service' || event.action !== 'update') return
    const { old, object: service } = event
    const { name } = service.spec
    if ((sleepStateOf(service) ?? 'awake') === 'awake') this.resting.delete(service.id)
    else this.resting.add(service.id)
    if (service.specVersion !== old.specVersion) return
    const decisions = decisionsSince(old.decisions, service.decisions)
    const has = (...kinds: string[]): boolean => decisions.some(({ kind }) => kinds.includes(kind))
    if (has('wake') !== (isAsleep(old.spec) && !isAsleep(service.spec)))
      this.violation(`the wakes of ${name} do not match its decisions`)
    if (has('sleep', 'wake-failed') !== (!isAsleep(old.spec) && isAsleep(service.spec)))
      this.violation(`the sleep of ${name} does not match its decisions`)
    if (!has('sleep')) return
    const serving = view.tasksByService(service.id).filter(getsTraffic)
    if (serving.length > 0 && old.sleep?.kind !== 'dozing') this.violation(`${name} went to sleep without dozing`)
    if (serving.some(({ id }) => (this.protectedUntilMs.get(id) ?? -Infinity) + idleMs > this.clock.nowMs()))
      this.violation(`${name} went to sleep while it was busy`)
  }
}

/** A service that may sleep answers clients in a peak. After it, it sleeps unless a service that runs depends on it. */
export function wrongSleep(view: ReadTx, { id, spec, sleep }: Service, traffic: Traffic): string | undefined {
  if (!maySleep(spec)) return undefined
  if (sleep) return `is ${sleep.kind}`
  if (traffic.isPeak) return traffic.served.has(id) ? undefined : 'has answered no client'
  const user = view
    .list('service')
    .filter((other) => other.spec.before?.dependsOn.some(({ service }) => service === spec.name))
    .find((other) => view.tasksByService(other.id).some(getsTraffic))
  if (user) return isAsleep(spec) ? `sleeps, although ${user.spec.name} depends on it` : undefined
  return isAsleep(spec) ? undefined : 'is idle, and does not sleep'
}
