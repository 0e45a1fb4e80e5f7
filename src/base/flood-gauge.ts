import type { Clock } from './clock.js'

const periodMs = 1_000

/** Notices when something happens more often than a limit per second. The flood lasts until a second after that. */
export class FloodGauge {
  private sinceMs = -Infinity
  private counted = 0
  private untilMs = -Infinity

  constructor(
    private readonly clock: Clock,
    private readonly perSecondMax: number,
  ) {}

  get isFlood(): boolean {
    return this.clock.monotonicMs() < this.untilMs
  }

  /** It happened so many times just now. */
  count(times: number): void {
    if (times === 0) return
    const nowMs = this.clock.monotonicMs()
    if (nowMs - this.sinceMs >= periodMs) [this.sinceMs, this.counted] = [nowMs, 0]
    this.counted += times
    if (this.counted > this.perSecondMax) this.untilMs = nowMs + periodMs
  }
}
