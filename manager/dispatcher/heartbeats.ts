import { alignedDelayMs, type Clock, type Timer } from '#base/clock.js'
import { jittered, type Rng } from '#base/rng.js'

/** Heartbeat periods vary a little, so that nodes do not report all at once. */
const jitterFraction = 0.1
/** In a large swarm, heartbeats arrive together at this interval, so that a manager wakes once for many. */
const heartbeatAlignmentMs = 250
/** A shorter spacing is ignored, so that a small swarm keeps even a very short period. */
const spacingMinMs = 500
const sweepMinMs = 50
const sweepMaxMs = 1_000
/** The time between sweeps while no deadline is near. */
const restPeriodMs = 2_000
/** This many new sessions within a heartbeat period are a wave, as after the loss of a manager in a large swarm. */
const waveSessions = 10
/** A wave delays the news that a node is down for at most this long. */
const waveMaxMs = 600_000
/** Nodes that failed in a wave come back within this many times their usual time: see `ReconnectPace`. */
const stragglerFactor = 4

/**
 * The nodes' heartbeat deadlines. One timer checks all of them. If this manager was frozen (stopped, or without CPU
 * time), the check itself is late, and nodes get the missed time as well: they may have sent heartbeats that nobody
 * could read. They also get the time of a wave of new sessions, in which they may be waiting for their turn.
 */
export class Heartbeats {
  private readonly deadlines = new Map<string, number>()
  private timer: Timer | undefined
  private expectedMs = 0
  private waveUntilMs = -Infinity
  /** When each node began its last session, for the last few nodes that did. */
  private readonly arrivals = new Map<string, number>()

  constructor(
    private readonly clock: Clock,
    private readonly rng: Rng,
    private readonly options: {
      /** The cluster's current heartbeat period. */
      periodMs: () => number
      /** Called for a node that missed its deadline, which is then forgotten until `beat` or `expect`. */
      onExpired: (nodeId: string) => void
      missedMax: number
      /** The time that a node may need to find another manager, which it gets as well. */
      reconnectMs?: () => number
      /** The time between the heartbeats of a node that the managers can bear. */
      spacingMs?: () => number
    },
  ) {}

  start(): void {
    this.arm(this.sweepMs)
  }

  stop(): void {
    this.timer?.cancel()
    this.timer = undefined
    this.deadlines.clear()
    this.arrivals.clear()
    this.waveUntilMs = -Infinity
  }

  /** Records a heartbeat. Returns when the next one is due: see `HeartbeatResponse`. */
  beat(nodeId: string): { periodMs: number; waitMs: number } {
    const { missedMax, reconnectMs, spacingMs } = this.options
    const periodMs = jittered(this.rng, this.options.periodMs(), jitterFraction)
    const waitMs = this.waitMs(spacingMs?.() ?? 0)
    this.expect(nodeId, Math.max(periodMs, waitMs) + periodMs * (missedMax - 1) + (reconnectMs?.() ?? 0))
    return { periodMs, waitMs }
  }

  /** The node began a session, which counts as a heartbeat. */
  onSessionBegun(nodeId: string): void {
    this.beat(nodeId)
    const nowMs = this.clock.monotonicMs()
    this.arrivals.delete(nodeId)
    this.arrivals.set(nodeId, nowMs)
    const [oldest] = this.arrivals
    if (!oldest || this.arrivals.size < waveSessions) return
    this.arrivals.delete(oldest[0])
    if (nowMs - oldest[1] < this.options.periodMs())
      this.waveUntilMs = nowMs + stragglerFactor * (this.options.reconnectMs?.() ?? 0)
  }

  /** Requires a heartbeat of the node within `withinMs`. */
  expect(nodeId: string, withinMs: number): void {
    const nowMs = this.clock.monotonicMs()
    this.deadlines.set(nodeId, nowMs + withinMs)
    if (this.timer && !this.allowsRest(withinMs) && this.expectedMs > nowMs + this.sweepMs) this.arm(this.sweepMs)
  }

  forget(nodeId: string): void {
    this.deadlines.delete(nodeId)
  }

  private waitMs(spacingMs: number): number {
    if (spacingMs <= Math.max(spacingMinMs, this.options.periodMs())) return 0
    const nowMs = this.clock.monotonicMs()
    const dueMs = nowMs + jittered(this.rng, spacingMs, jitterFraction)
    return Math.round(Math.ceil(dueMs / heartbeatAlignmentMs) * heartbeatAlignmentMs - nowMs)
  }

  private get sweepMs(): number {
    return Math.min(sweepMaxMs, Math.max(sweepMinMs, this.options.periodMs() / 10))
  }

  /** Whether a deadline outlasts a rest and a freeze that is too short to be noticed, with half a period to spare. */
  private allowsRest(leftMs: number): boolean {
    const periodMs = this.options.periodMs()
    return periodMs > 2 * restPeriodMs && leftMs > restPeriodMs + periodMs
  }

  private arm(delayMs: number): void {
    this.timer?.cancel()
    this.expectedMs = this.clock.monotonicMs() + delayMs
    this.timer = this.clock.setTimer(delayMs, () => {
      this.sweep()
      // The callback may have stopped this object.
      if (!this.timer) return
      let earliestMs = Infinity
      for (const deadlineMs of this.deadlines.values()) earliestMs = Math.min(earliestMs, deadlineMs)
      const mayRest = this.allowsRest(earliestMs - this.clock.monotonicMs())
      this.arm(mayRest ? alignedDelayMs(this.clock, restPeriodMs) : this.sweepMs)
    })
  }

  private sweep(): void {
    const nowMs = this.clock.monotonicMs()
    const lateMs = nowMs - this.expectedMs
    if (lateMs > this.options.periodMs() / 2) {
      for (const [nodeId, deadlineMs] of this.deadlines) this.deadlines.set(nodeId, deadlineMs + lateMs)
      return
    }
    const isWave = nowMs < this.waveUntilMs
    for (const [nodeId, deadlineMs] of this.deadlines) {
      if (deadlineMs + (isWave ? waveMaxMs : 0) > nowMs) continue
      this.deadlines.delete(nodeId)
      this.options.onExpired(nodeId)
    }
  }
}
