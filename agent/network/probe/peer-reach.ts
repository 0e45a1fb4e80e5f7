/** The number of unanswered probes in a row after which a node is lost. */
const missesMax = 4
/** A node that is lost again this soon after it came back must answer several times before it counts as back. */
const flappingWindowMs = 60_000
const answersNeededMax = 9

/** The state of one node's data path, from its answers. */
export class PeerReach {
  private misses = 0
  /** Answers in a row since it was silent. */
  private streak = 0
  private needed = 1
  private backAtMs = -Infinity
  private silentAtMs: number | undefined
  private known = false

  /** Whether it ever answered. */
  get hasAnswered(): boolean {
    return this.known
  }
  /** When it became silent. Undefined while it answers, or before that is certain. */
  get silentSinceMs(): number | undefined {
    return this.silentAtMs
  }
  /** Whether to probe it again soon, because its state is not certain. */
  get isDoubtful(): boolean {
    return this.silentAtMs === undefined ? this.misses > 0 : this.streak > 0
  }

  recordAnswer(nowMs: number): void {
    this.known = true
    this.misses = 0
    if (this.silentAtMs === undefined || ++this.streak < this.needed) return
    this.silentAtMs = undefined
    this.streak = 0
    this.backAtMs = nowMs
  }

  recordMiss(nowMs: number): void {
    this.streak = 0
    if (this.silentAtMs !== undefined || ++this.misses < missesMax) return
    this.silentAtMs = nowMs
    this.needed = nowMs - this.backAtMs < flappingWindowMs ? Math.min(this.needed * 3, answersNeededMax) : 1
  }
}
