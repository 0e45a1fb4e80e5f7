import type { Clock, Timer } from './clock.js'

/** Items that come less than this far apart are one burst. */
export const releaseAfterQuietMs = 250
/** After that, only some are released at a time, so that other work goes on. */
export const releasedAtOnce = 25
export const releasePeriodMs = 100

/** Holds items back until no more come, for work that is cheaper after the last of them. */
export class AfterBurst<T> {
  private readonly held = new Set<T>()
  private timer: Timer | undefined

  constructor(
    private readonly clock: Clock,
    private readonly onRelease: (item: T) => void,
  ) {}

  get count(): number {
    return this.held.size
  }

  hold(item: T): void {
    this.held.add(item)
    this.scheduleRelease(releaseAfterQuietMs)
  }

  /** Releases the oldest items now. */
  release(count: number): void {
    let left = count
    for (const item of this.held) {
      if (left-- <= 0) return
      this.held.delete(item)
      this.onRelease(item)
    }
  }

  /** Gives an item back without releasing it. False if it is not held. */
  take(item: T): boolean {
    return this.held.delete(item)
  }

  /** Gives all items back without releasing them. */
  takeAll(): T[] {
    this.timer?.cancel()
    const items = [...this.held]
    this.held.clear()
    return items
  }

  private scheduleRelease(afterMs: number): void {
    this.timer?.cancel()
    this.timer = this.clock.setTimer(afterMs, () => {
      this.release(releasedAtOnce)
      if (this.count > 0) this.scheduleRelease(releasePeriodMs)
    })
  }
}
