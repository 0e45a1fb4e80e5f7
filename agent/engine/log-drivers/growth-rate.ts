/** A writer that had no CPU for a moment is not slower afterwards, so a high rate is forgotten only gradually. */
const halfLifeMs = 100

/** Estimates how fast a log grows. Its supervisor never waits for the daemon, so the daemon has to act ahead of it. */
export class GrowthRate {
  bytesPerMs = 0

  constructor(private sinceMs: number) {}

  /** Takes the growth since the last call into account. */
  add(grewBytes: number, nowMs: number): void {
    const passedMs = Math.max(1, nowMs - this.sinceMs)
    this.bytesPerMs = Math.max(grewBytes / passedMs, this.bytesPerMs / 2 ** (passedMs / halfLifeMs))
    this.sinceMs = nowMs
  }
}
