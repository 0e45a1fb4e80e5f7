import type { Clock } from '#base/clock.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import type { ReleasedAddress } from '../store/change.js'
import type { Store, StoreEvent } from '../store/store.js'
import { addressRestMs } from './ipam.js'
import { takenAttachments } from './stranded-addresses.js'

type ServiceEvent = Extract<StoreEvent, { table: 'service' }>
type TaskEvent = Extract<StoreEvent, { table: 'task' }>

interface RestingAddress extends ReleasedAddress {
  /** On the monotonic clock. */
  readonly restsUntilMs: number
}

/**
 * Addresses that tasks and services had until a moment ago. Every manager remembers them while they rest, because it
 * may be the next leader. Snapshots have them too, for managers that start with one.
 */
export class ReleasedAddresses implements Disposable {
  /** In the order of their release. */
  private released: RestingAddress[] = []
  private readonly watch: Disposable

  constructor(
    store: Pick<Store, 'watch'>,
    private readonly clock: Clock,
  ) {
    // The filter sees every event at once, so there is never one that the next leader has not seen.
    this.watch = store.watch((event) => {
      this.observe(event)
      return false
    })
  }

  resting(): readonly RestingAddress[] {
    const nowMs = this.clock.monotonicMs()
    this.released = this.released.filter(({ restsUntilMs }) => restsUntilMs > nowMs)
    return this.released
  }

  [Symbol.dispose](): void {
    this.watch[Symbol.dispose]()
  }

  private observe(event: StoreEvent): void {
    const nowMs = this.clock.monotonicMs()
    if (event.table === 'restore') {
      // Nobody knows how long ago the snapshot was taken.
      for (const { networkId, address } of event.released)
        this.rest({ networkId, address, restsUntilMs: nowMs + addressRestMs }, nowMs)
      return
    }
    if (event.table === 'service') return this.releaseVips(event, nowMs)
    if (event.table === 'task') this.releaseTask(event, nowMs)
  }

  /**
   * A task that has ended keeps its addresses in the store, with the time of the decision. Without most managers, a
   * decision may be committed much later, and only then do the nodes stop using the addresses.
   */
  private releaseTask({ action, object, old }: TaskEvent, nowMs: number): void {
    for (const { network, addresses } of old ? takenAttachments(old, object) : [])
      for (const address of addresses)
        this.rest({ networkId: network.id, address, restsUntilMs: nowMs + addressRestMs }, nowMs)
    const endsNow = action === 'update' && old.status.state <= TaskState.running && hasEnded(object)
    if (!endsNow && action !== 'remove') return
    const restsUntilMs = nowMs - (endsNow ? 0 : this.endedAgoMs(object)) + addressRestMs
    if (restsUntilMs <= nowMs) return
    for (const { network, addresses } of object.networks)
      for (const address of addresses) this.rest({ networkId: network.id, address, restsUntilMs }, nowMs)
  }

  /** The virtual IPs that a service has no longer. */
  private releaseVips({ action, object, old }: ServiceEvent, nowMs: number): void {
    const before = (action === 'remove' ? object : old)?.endpoint?.virtualIps ?? []
    const after = action === 'remove' ? [] : (object.endpoint?.virtualIps ?? [])
    for (const { networkId, address } of before)
      if (!after.some((vip) => vip.networkId === networkId && vip.address === address))
        this.rest({ networkId, address, restsUntilMs: nowMs + addressRestMs }, nowMs)
  }

  private rest(released: RestingAddress, nowMs: number): void {
    // Only the first ones are looked at, so that removing many tasks costs no more for each.
    while ((this.released[0]?.restsUntilMs ?? Infinity) <= nowMs) this.released.shift()
    this.released.push(released)
  }

  /** 0 for a task that was removed before it ended. */
  private endedAgoMs(task: Task): number {
    if (!hasEnded(task)) return 0
    const { status } = task
    // The leader's clock may have been ahead.
    return Math.max(0, this.clock.nowMs() - (status.appliedAtMs ?? status.timestampMs))
  }
}

const hasEnded = ({ status }: Task): boolean => status.state > TaskState.running
