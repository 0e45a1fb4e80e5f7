/** A writer that had no CPU for a moment is not slower afterwards, so a high rate is forgotten only gradually. */
const halfLifeMs = 100
/** More frequent rotation would cost more than the disk space it saves. */
const checkDelayMinMs = 5
/** A file is rotated this long before it is full, because the supervisor goes on writing until it has opened the next. */
const rotateAheadMs = 10
/** Room is made for the growth of this time, because a check may be late, and deleting a file takes a while. */
const deleteAheadMs = 50

/** Estimates how fast a log grows. Its supervisor never waits for the daemon, so the daemon has to act ahead of it. */
export class GrowthRate {
  private bytesPerMs = 0

  constructor(private sinceMs: number) {}

  /** Takes the growth since the last call into account. */
  add(grewBytes: number, nowMs: number): void {
    const passedMs = Math.max(1, nowMs - this.sinceMs)
    this.bytesPerMs = Math.max(grewBytes / passedMs, this.bytesPerMs / 2 ** (passedMs / halfLifeMs))
    this.sinceMs = nowMs
  }

  /** The size above which a file with this limit is rotated. */
  fullBytes(limit: number): number {
    return limit - Math.min(limit / 4, Math.floor(this.bytesPerMs * rotateAheadMs))
  }

  /** The growth for which old files have to make room now. It is at most one file. */
  comingBytes(limit: number): number {
    return Math.min(limit, this.bytesPerMs * deleteAheadMs)
  }

  delayUntilFull(bytes: number, limit: number, delayMaxMs: number): number {
    const leftBytes = Math.max(1, this.fullBytes(limit) - bytes)
    return Math.max(checkDelayMinMs, Math.min(delayMaxMs, leftBytes / this.bytesPerMs))
  }
}
