import type { Clock } from '#base/clock.js'
import type { UsageSeries } from '#wire/services/usage-service.js'

export const historyMs = 3_600_000

/**
 * A new series gets the first step that has room, and none if all are full. With six values in a point, the steps take
 * at most 6, 16 and 60 MB. Services have eight.
 */
const resolutions = [
  { stepMs: 15_000, seriesMax: 1_000 },
  { stepMs: 60_000, seriesMax: 9_000 },
  { stepMs: 300_000, seriesMax: 110_000 },
] as const

interface Series {
  readonly stepMs: number
  /** A ring of points. Point `n` covers the monotonic time from `n * stepMs`. NaN stands for a missing value. */
  readonly values: Float32Array
  newest: number
  /** The number of readings whose mean is the newest point. */
  readings: number
}

/** The last hour of many series, in bounded memory. It uses the monotonic clock, so setting the time does no harm. */
export class History {
  private readonly series = new Map<string, Series>()
  private readonly countByStep = new Map<number, number>()

  /** `width` is the number of values in a point. */
  constructor(
    private readonly clock: Clock,
    private readonly width: number,
  ) {}

  keys(): Iterable<string> {
    return this.series.keys()
  }

  /**
   * Adds a reading to the mean of the current point. `periodMs` is the time between readings: in a large swarm it is
   * longer than a step, and the reading also stands for the points that were skipped.
   */
  record(key: string, reading: readonly number[], periodMs = 0): void {
    const previous = this.series.get(key)?.newest ?? Infinity
    const series = this.openSeries(key)
    if (!series) return
    const skipped = series.newest - previous - 1
    if (skipped > 0 && skipped <= Math.round(periodMs / series.stepMs)) {
      for (let point = previous + 1; point < series.newest; point++)
        series.values.set(reading, this.offsetOf(series, point))
    }
    const offset = this.offsetOf(series, series.newest)
    series.readings++
    for (let column = 0; column < this.width; column++) {
      const value = reading[column] ?? Number.NaN
      const mean = series.values[offset + column] ?? Number.NaN
      if (Number.isNaN(value)) continue
      series.values[offset + column] = Number.isNaN(mean) ? value : mean + (value - mean) / series.readings
    }
  }

  /** The points of the last hour, up to the current one. */
  read(key: string): UsageSeries | undefined {
    const series = this.series.get(key)
    if (!series) return undefined
    const { stepMs } = series
    const nowMs = this.clock.monotonicMs()
    const first = Math.floor(nowMs / stepMs) - historyMs / stepMs + 1
    const values: number[] = []
    for (let point = first; point < first + historyMs / stepMs; point++) {
      const offset = this.offsetOf(series, point)
      for (let column = 0; column < this.width; column++)
        values.push(point > series.newest ? Number.NaN : (series.values[offset + column] ?? Number.NaN))
    }
    return { key, stepMs, ageMs: nowMs - first * stepMs, width: this.width, values }
  }

  /** Takes the values that are missing here from the series of another manager, whose step may differ. */
  fillGaps(other: UsageSeries): void {
    const series = other.values.some((value) => !Number.isNaN(value)) ? this.openSeries(other.key) : undefined
    if (!series) return
    const { stepMs, newest, values } = series
    const otherStartMs = this.clock.monotonicMs() - other.ageMs
    for (let point = newest - historyMs / stepMs + 1; point <= newest; point++) {
      const otherPoint = Math.floor(((point + 0.5) * stepMs - otherStartMs) / other.stepMs)
      const offset = this.offsetOf(series, point)
      for (let column = 0; column < Math.min(this.width, other.width); column++) {
        if (Number.isNaN(values[offset + column]))
          values[offset + column] = other.values[otherPoint * other.width + column] ?? Number.NaN
      }
    }
  }

  /** Removes the series if it has had no reading for an hour, or if `isGone`. */
  expire(key: string, isGone: boolean): void {
    const series = this.series.get(key)
    if (!series || (!isGone && this.clock.monotonicMs() - series.newest * series.stepMs < historyMs)) return
    this.series.delete(key)
    this.countByStep.set(series.stepMs, (this.countByStep.get(series.stepMs) ?? 1) - 1)
  }

  /** Finds or creates a series, and makes the current point its newest. */
  private openSeries(key: string): Series | undefined {
    const series = this.series.get(key) ?? this.createSeries(key)
    if (!series) return undefined
    const current = Math.floor(this.clock.monotonicMs() / series.stepMs)
    for (let point = Math.max(series.newest, current - historyMs / series.stepMs) + 1; point <= current; point++) {
      const offset = this.offsetOf(series, point)
      series.values.fill(Number.NaN, offset, offset + this.width)
      series.readings = 0
    }
    series.newest = current
    return series
  }

  private createSeries(key: string): Series | undefined {
    const stepMs = resolutions.find((one) => (this.countByStep.get(one.stepMs) ?? 0) < one.seriesMax)?.stepMs
    if (stepMs === undefined) return undefined
    const values = new Float32Array((historyMs / stepMs) * this.width)
    const series: Series = { stepMs, values, newest: -Infinity, readings: 0 }
    this.series.set(key, series)
    this.countByStep.set(stepMs, (this.countByStep.get(stepMs) ?? 0) + 1)
    return series
  }

  /** Points before the clock's origin have negative numbers. */
  private offsetOf({ stepMs }: Series, point: number): number {
    const points = historyMs / stepMs
    return (((point % points) + points) % points) * this.width
  }
}
