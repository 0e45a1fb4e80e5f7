import { setMaxListeners } from 'node:events'
import { anySignal } from '#base/abort.js'
import { delay, type Clock } from '#base/clock.js'
import type { Bucket } from '#base/key-value.js'
import type { Logger } from '#base/log.js'
import { firstContactMs } from '#model/services/stop-on-disconnect.js'

const recordKey = 'overdueAtMs'

/**
 * Whether this node has a manager, by the answers to its heartbeats. The node is cut off from the moment when the next
 * answer is overdue. The managers wait for more heartbeats than that, so they never find it down sooner.
 */
export class ManagerContact {
  /** When the last heartbeat that was answered was sent. All times are monotonic. */
  private confirmedMs = -Infinity
  private overdueAtMs: number
  private readonly startMs: number
  /** When somebody last asked for a heartbeat. */
  private askedMs = -Infinity
  private asked = new AbortController()
  private answered = newEvent()
  /** The number of tasks for which the time of the last contact has to outlast the daemon. */
  private keepers = 0

  /** `records` holds that time by the wall clock. */
  constructor(private readonly deps: { clock: Clock; records: Bucket<number>; log: Logger }) {
    const { clock, records } = deps
    this.startMs = clock.monotonicMs()
    this.overdueAtMs = this.startMs - Math.max(0, clock.nowMs() - (records.get(recordKey) ?? Infinity))
  }

  /** A manager has answered the heartbeat that was sent at `sentMs`. The next answer is due within `nextWithinMs`. */
  recordHeartbeat(sentMs: number, nextWithinMs: number): void {
    this.confirmedMs = sentMs
    this.overdueAtMs = sentMs + nextWithinMs
    if (this.keepers > 0) this.record()
    if (sentMs >= this.askedMs && this.asked.signal.aborted) this.asked = new AbortController()
    const { answered } = this
    this.answered = newEvent()
    answered.abort()
  }

  /** Waits until the next heartbeat is due, or somebody asks for one. Rejects with the signal's reason. */
  async pause(forMs: number, signal: AbortSignal): Promise<void> {
    await this.sleep(forMs, this.asked, signal)
  }

  askForHeartbeat(): void {
    this.askedMs = this.deps.clock.monotonicMs()
    this.asked.abort()
  }

  isCutOffFor(durationMs: number): boolean {
    return this.deps.clock.monotonicMs() >= this.overdueAtMs + durationMs
  }

  /** Resolves when the node has been cut off for so long, also across restarts of the daemon. */
  async whenCutOffFor(durationMs: number, signal: AbortSignal): Promise<void> {
    if (this.keepers++ === 0 && this.confirmedMs > -Infinity) this.record()
    try {
      for (let leftMs = this.leftMs(durationMs); leftMs > 0; leftMs = this.leftMs(durationMs))
        await this.sleep(leftMs, this.answered, signal)
    } finally {
      this.keepers--
    }
  }

  /**
   * Sends a heartbeat now, because a session looks sound for seconds after a cut. Resolves with true as soon as a manager
   * answers, and with false once the node is cut off and `atLeastMs` have passed.
   */
  async reachesManager(atLeastMs: number, signal: AbortSignal): Promise<boolean> {
    const { clock } = this.deps
    const fromMs = clock.monotonicMs()
    this.askForHeartbeat()
    while (this.confirmedMs < fromMs) {
      const leftMs = Math.max(fromMs + atLeastMs - clock.monotonicMs(), this.leftMs(0))
      if (leftMs <= 0) return false
      await this.sleep(leftMs, this.answered, signal)
    }
    return true
  }

  private leftMs(durationMs: number): number {
    return Math.max(this.overdueAtMs + durationMs, this.startMs + firstContactMs) - this.deps.clock.monotonicMs()
  }

  private async sleep(forMs: number, wake: AbortController, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted()
    using either = anySignal(wake.signal, signal)
    await delay(this.deps.clock, Math.ceil(forMs), either).catch(() => signal.throwIfAborted())
  }

  /** If the write is lost, the next daemon stops tasks sooner, never later. */
  private record(): void {
    const { clock, records, log } = this.deps
    records
      .put(recordKey, clock.nowMs() + this.overdueAtMs - clock.monotonicMs())
      .catch((err: unknown) => log.debug('cannot record when a manager last answered', { err }))
  }
}

/** For any number of tasks to listen to. */
function newEvent(): AbortController {
  const event = new AbortController()
  setMaxListeners(0, event.signal)
  return event
}
