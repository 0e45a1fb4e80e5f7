interface Series {
  firstSinceMs: number
  /** The start of the latest occurrence, and when it was last seen. */
  sinceMs: number
  seenAtMs: number
  /** How long the earlier occurrences have lasted together. */
  earlierMs: number
}

/**
 * Adds up the occurrences of a problem that returns within a minute. Otherwise one that lasts 40 s of every minute would
 * never fire. A new leader counts from zero.
 */
export class FlapTracker {
  private readonly series = new Map<string, Series>()

  constructor(private readonly holdMs: number) {}

  forgetEnded(nowMs: number): void {
    for (const [key, { seenAtMs }] of this.series) if (nowMs - seenAtMs >= this.holdMs) this.series.delete(key)
  }

  /** Notes that the problem is open, and returns its start: that of the first occurrence, once they add up to a minute. */
  observe(key: string, sinceMs: number, nowMs: number): number {
    const series = this.series.get(key) ?? { firstSinceMs: sinceMs, sinceMs, seenAtMs: nowMs, earlierMs: 0 }
    if (sinceMs > series.sinceMs) series.earlierMs += Math.min(series.seenAtMs, sinceMs) - series.sinceMs
    this.series.set(key, { ...series, sinceMs, seenAtMs: nowMs })
    return series.earlierMs + nowMs - sinceMs >= this.holdMs ? series.firstSinceMs : sinceMs
  }
}
