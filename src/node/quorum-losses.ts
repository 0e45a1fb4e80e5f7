import type { Clock } from '#base/clock.js'
import { isFlapping, outagesKept } from '#model/hosts/outages.js'

/** An election takes less, also on busy hosts. */
const outageMinMs = 10_000

/** Counts how often this node's manager has lost its leader. Nothing can be stored meanwhile, so each counts for itself. */
export class QuorumLosses {
  private timesMs: number[] = []
  private hadLeader = false
  private loss: { atMs: number; monotonicMs: number } | undefined

  constructor(private readonly clock: Clock) {}

  /** When the third to last outage began, if the quorum keeps being lost. */
  get flappingSinceMs(): number | undefined {
    return isFlapping(this.timesMs, this.clock.nowMs()) ? this.timesMs.at(-3) : undefined
  }

  /** Call it at each change of the leader. `isPlanned` is whether an outage that begins now was announced. */
  note(hasLeader: boolean, isPlanned: boolean): void {
    const { clock, loss } = this
    if (hasLeader) {
      if (loss && clock.monotonicMs() - loss.monotonicMs >= outageMinMs)
        this.timesMs = [...this.timesMs, loss.atMs].slice(-outagesKept)
      this.loss = undefined
    } else if (this.hadLeader && !isPlanned) this.loss = { atMs: clock.nowMs(), monotonicMs: clock.monotonicMs() }
    this.hadLeader = hasLeader
  }
}
