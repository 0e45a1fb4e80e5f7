/** One sample of something that must not grow without end. */
export interface Reading {
  name: string
  value: number
  /** The rise over a run that is still noise, in the unit of the value. */
  tolerance: number
  /** For a value that rises for longer than a run before it falls. It is then judged by this bound alone. */
  max?: number
}

export interface Trend {
  early: number
  middle: number
  end: number
  grows: boolean
}

/** Histories, caches and compiled code fill up during this share of a run. */
const warmUpShare = 0.25
export const samplesMin = 4

/**
 * Judges the samples of one measure, oldest first. After the warm-up, each third counts with its lowest value: load
 * and updates add peaks, but only a leak raises the floor. A measure grows if it has risen by more than the tolerance,
 * and by more than half of the tolerance in the last step.
 */
export function judgeGrowth(values: readonly number[], { tolerance, max }: Pick<Reading, 'tolerance' | 'max'>): Trend {
  if (values.length < samplesMin) throw new RangeError(`${values.length} samples are too few to show a trend`)
  const warm = values.slice(Math.floor(values.length * warmUpShare))
  const startOf = (third: number): number => Math.floor((warm.length * third) / 3)
  const floorOf = (third: number): number => Math.min(...warm.slice(startOf(third), startOf(third + 1)))
  const [early, middle, end] = [floorOf(0), floorOf(1), floorOf(2)]
  const grows = max === undefined ? end - early > tolerance && end - middle > tolerance / 2 : Math.max(...values) > max
  return { early, middle, end, grows }
}
