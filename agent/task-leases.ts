import { setMaxListeners } from 'node:events'
import { anySignal, unlessAborted } from '#base/abort.js'
import { delay, type Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { restartGraceMs } from '#model/node.js'
import { firstContactMs } from '#model/services/stop-on-disconnect.js'
import { leaseOf, type LeaseTerms } from '#model/services/task-lease.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import type { Fence } from './disconnect-stop.js'
import { containerName } from './executor/container-spec.js'

/** Kills containers at a deadline, also while the daemon is dead or frozen. Times are on the daemon's monotonic clock. */
export interface KillTimers {
  /** From the deadline on, the container is killed whenever it runs. Throws if the deadline stays as it was. */
  set(taskId: string, containerRef: string, atMs: number): void
  /** The deadline that an earlier daemon has set since the host's boot. */
  read(taskId: string): number | undefined
  cancel(taskId: string): void
  /** Cancels the timers that an earlier daemon has set for other tasks. */
  keepOnly(isLeased: (taskId: string) => boolean): void
}

interface Lease extends LeaseTerms {
  containerRef: string
  endsAtMs: number
  /** Whether a leader has renewed it since this daemon's start. */
  isRenewed: boolean
}

/** A lease may last longer than a timer can. */
const sleepMaxMs = 3_600_000

/** The leases of this node's fenced tasks. One that has ended is never renewed. */
export class TaskLeases {
  private readonly leases = new Map<string, Lease>()
  private readonly startMs: number
  /** Aborted and replaced whenever a lease changes. */
  private changed = new AbortController()

  constructor(private readonly deps: { timers: KillTimers; askForHeartbeat: () => void; clock: Clock; log: Logger }) {
    this.startMs = deps.clock.monotonicMs()
    setMaxListeners(0, this.changed.signal)
  }

  get taskIds(): string[] {
    return [...this.leases.keys()]
  }

  /** Call it with every change of a task, before the managers can hear of that change. */
  follow(task: Task): void {
    const { timers, clock, askForHeartbeat } = this.deps
    const { state, container } = task.status
    const terms = state === TaskState.starting || state === TaskState.running ? leaseOf(task) : undefined
    if (!terms) return this.release(task.id)
    if (this.leases.has(task.id)) return
    // The first lease needs no leader: none relies on it before it has heard from this node again.
    const endsAtMs = timers.read(task.id) ?? clock.monotonicMs() + terms.durationMs
    const lease = { ...terms, containerRef: container?.containerId || containerName(task), endsAtMs, isRenewed: false }
    this.leases.set(task.id, lease)
    this.setEnd(task.id, lease, endsAtMs)
    this.notify()
    askForHeartbeat()
  }

  /** Call it once `follow` has seen all tasks of the last daemon. */
  forgetOthers(): void {
    this.deps.timers.keepOnly((taskId) => this.leases.has(taskId))
  }

  /** The task has ended, or has lost its fence. */
  release(taskId: string): void {
    if (!this.leases.delete(taskId)) return
    this.deps.timers.cancel(taskId)
    this.notify()
  }

  /** A leader has granted these leases to the heartbeat of `sentMs`. After a goodbye, they outlast a restart. */
  renew(taskIds: readonly string[], sentMs: number, isGoodbye = false): void {
    for (const taskId of taskIds) {
      const lease = this.leases.get(taskId)
      if (!lease || lease.endsAtMs <= this.deps.clock.monotonicMs()) continue
      const endsAtMs = sentMs + Math.max(lease.durationMs, isGoodbye ? restartGraceMs : 0)
      if (this.setEnd(taskId, lease, Math.max(endsAtMs, lease.endsAtMs))) lease.isRenewed = true
    }
    if (taskIds.length > 0) this.notify()
  }

  /** Call it before asking for a session, with which the leader forgets a goodbye. */
  takeBackGoodbye(): void {
    for (const [taskId, lease] of this.leases) {
      const endsAtMs = this.deps.clock.monotonicMs() + lease.durationMs
      if (endsAtMs < lease.endsAtMs) this.setEnd(taskId, lease, endsAtMs)
    }
    if (this.leases.size > 0) this.notify()
  }

  /** Whether it is time to stop the task. */
  isEnding(taskId: string): boolean {
    return this.stopsInMs(taskId) <= 0
  }

  /** The fence of any task, which may get and lose its lease while it runs. */
  fenceOf(taskId: string): Fence {
    return {
      allowsStart: async (signal) => {
        while (this.leases.get(taskId)?.isRenewed === false && !this.isEnding(taskId)) await this.sleep(taskId, signal)
        return !this.isEnding(taskId)
      },
      whenClosed: async (signal) => {
        while (!this.isEnding(taskId)) await this.sleep(taskId, signal)
      },
    }
  }

  private stopsInMs(taskId: string): number {
    const lease = this.leases.get(taskId)
    if (!lease) return Infinity
    // A daemon that has just started looks for a manager as long as it may.
    const stopAtMs = Math.max(lease.endsAtMs - lease.stopEarlyMs, this.startMs + firstContactMs)
    return Math.min(stopAtMs, lease.endsAtMs) - this.deps.clock.monotonicMs()
  }

  private setEnd(taskId: string, lease: Lease, endsAtMs: number): boolean {
    try {
      this.deps.timers.set(taskId, lease.containerRef, endsAtMs)
      lease.endsAtMs = endsAtMs
      return true
    } catch (err) {
      this.deps.log.error('cannot record the lease of a task', { task: taskId, err })
      return false
    }
  }

  /** Until the task has to stop, or a lease changes. A task without a lease needs no timer. */
  private async sleep(taskId: string, signal: AbortSignal): Promise<void> {
    using either = anySignal(this.changed.signal, signal)
    const leftMs = this.stopsInMs(taskId)
    const woken =
      leftMs === Infinity
        ? unlessAborted(new Promise(() => undefined), either)
        : delay(this.deps.clock, Math.ceil(Math.min(leftMs, sleepMaxMs)), either)
    await woken.catch(() => signal.throwIfAborted())
  }

  private notify(): void {
    const { changed } = this
    this.changed = new AbortController()
    setMaxListeners(0, this.changed.signal)
    changed.abort()
  }
}
