import { Backoff } from '#base/backoff.js'
import type { Rng } from '#base/rng.js'

/** A manager that is gone refuses sooner than this. A manager that fails later may be overloaded. */
const slowRefusalMs = 2_000
/**
 * The first such failure may only mean a long election, and is followed by the first spread. With each further one that
 * doubles, up to this many times the spread of the managers, who wait that long.
 */
const spreadFactorMax = 4
/** A session with a new connection takes about this many times as much work as one without. */
const handshakeFactor = 4

/**
 * How long a node waits before its next session. In a large swarm, all other nodes may have lost their sessions too.
 * If they came back faster than the managers can take them, their handshakes would time out and be repeated without end.
 */
export class ReconnectPace {
  /** Over how much time the nodes spread their new sessions, as the last manager said. 0 in a small swarm. */
  spreadMs = 0
  /** The shorter spread of the first attempt. 0 if the managers offer none. */
  firstSpreadMs = 0
  /** The spread after the last attempt that failed late. */
  private lastSpreadMs = 0
  private readonly backoff: Backoff

  constructor(private readonly rng: Rng) {
    this.backoff = new Backoff(rng, 100, 4_000)
  }

  /** How much longer than usual a heartbeat or a handshake may take. To give up on a busy manager would make it busier. */
  get patienceMs(): number {
    return this.spreadMs / 4
  }

  /** A session has begun. */
  reset(): void {
    this.backoff.reset()
    this.lastSpreadMs = 0
  }

  /** The pause after a session that had begun. If it has timed out, the managers may be overloaded already. */
  afterSession(hasTimedOut = false): number {
    const isShort = this.firstSpreadMs > 0 && !hasTimedOut
    return this.backoff.nextMs() + this.randomMs(isShort ? this.firstSpreadMs : this.spreadMs)
  }

  /** Shortens the pause of a node that is still connected, if the managers queue sessions. */
  withoutHandshake(pauseMs: number): number {
    return this.firstSpreadMs > 0 ? pauseMs / handshakeFactor : pauseMs
  }

  /** The pause after an attempt that failed after `tookMs`. */
  afterAttempt(tookMs: number): number {
    if (tookMs < slowRefusalMs) return this.backoff.nextMs()
    const spreadMs = Math.max(this.firstSpreadMs || this.spreadMs, 2 * this.lastSpreadMs)
    this.lastSpreadMs = Math.min(this.spreadMs * spreadFactorMax, spreadMs)
    return this.backoff.nextMs() + this.randomMs(this.lastSpreadMs)
  }

  private randomMs(spreadMs: number): number {
    return spreadMs > 0 ? this.rng.below(Math.min(2 ** 32, spreadMs)) : 0
  }
}
