import { isInFuture } from '#base/clock-watch.js'
import type { ReadTx } from '../../store/store.js'

/**
 * The occurrences of a problem add up while this stays the same. It has the node, so that restarting one host after the
 * other does not add up. Neither do outages that the node's record counts, because `node-flapping` is their alert.
 */
export function seriesKeyOf(tx: ReadTx, problemId: string): string {
  const { code, nodeId = '', causeId = '' } = tx.get('problem', problemId) ?? {}
  const isOutage = code === 'node-down' || tx.get('problem', causeId)?.code === 'node-down'
  const previousMs = isOutage ? tx.get('node', nodeId)?.outages?.timesMs.at(-2) : undefined
  return `${problemId} ${nodeId} ${previousMs}`
}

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
    for (const [key, { sinceMs, seenAtMs }] of this.series)
      if (nowMs - seenAtMs >= this.holdMs || isInFuture(Math.max(sinceMs, seenAtMs), nowMs)) this.series.delete(key)
  }

  /** Notes that the problem is open, and returns its start: that of the first occurrence, once they add up to a minute. */
  observe(key: string, sinceMs: number, nowMs: number): number {
    const series = this.series.get(key) ?? { firstSinceMs: sinceMs, sinceMs, seenAtMs: nowMs, earlierMs: 0 }
    if (sinceMs > series.sinceMs) series.earlierMs += Math.min(series.seenAtMs, sinceMs) - series.sinceMs
    this.series.set(key, { ...series, sinceMs, seenAtMs: nowMs })
    return series.earlierMs + nowMs - sinceMs >= this.holdMs ? series.firstSinceMs : sinceMs
  }
}
