import type { TrafficStatus } from '#model/task.js'

/** A task that fails again after less than this is flapping. */
const steadyAfterMs = 30_000
/** After so many flaps in a row, each further one keeps the task out of traffic for twice as long. */
const freeFlaps = 4
const holdFirstMs = 1_000
const holdMaxMs = 60_000
/** A task that fails reports another reason only after a pause, which doubles too. */
const reasonPauseFirstMs = 2_000
const reasonPauseMaxMs = 600_000

export const flappingReason = 'its result keeps changing'

/**
 * Turns the results of a traffic check into the status that the managers get. Each change of it is a write to the store,
 * and a message to other nodes, so their rate is limited. Leaving traffic is never delayed.
 */
export class TrafficVerdict {
  private failures = 0
  private flaps = 0
  private passedAtMs = -Infinity
  private heldUntilMs = -Infinity
  private reasonPauseMs = reasonPauseFirstMs
  private nextReasonAtMs = -Infinity

  /** `status` is the last verdict of an earlier daemon, if there is one. */
  constructor(
    private readonly retries: number,
    public status: TrafficStatus | undefined,
  ) {}

  /** Returns whether the status has changed. */
  note(result: TrafficStatus, nowMs: number): boolean {
    this.failures = result.passes ? 0 : this.failures + 1
    if (this.status?.passes) return this.failures >= this.retries && this.fail(result.reason, nowMs)
    if (!result.passes || nowMs < this.heldUntilMs)
      return this.fail(result.passes ? flappingReason : result.reason, nowMs)
    this.status = result
    this.passedAtMs = nowMs
    return true
  }

  /** Takes the task out of traffic, whatever the number of failures. Returns whether the status has changed. */
  fail(reason: string, nowMs: number): boolean {
    if (this.status?.passes) {
      this.flaps = nowMs - this.passedAtMs < steadyAfterMs ? this.flaps + 1 : 0
      const holdMs = this.flaps > freeFlaps ? holdFirstMs * 2 ** (this.flaps - freeFlaps - 1) : 0
      this.heldUntilMs = nowMs + Math.min(holdMs, holdMaxMs)
      if (holdMs > 0) reason = flappingReason
      else this.reasonPauseMs = reasonPauseFirstMs
    } else if (reason === this.status?.reason || nowMs < this.nextReasonAtMs) return false
    this.status = { passes: false, reason }
    this.nextReasonAtMs = nowMs + this.reasonPauseMs
    this.reasonPauseMs = Math.min(2 * this.reasonPauseMs, reasonPauseMaxMs)
    return true
  }
}
