import type { UsageHistoryJson } from '#model/monitoring/usage.js'

const spanMinSeconds = 60

/** The ends of the time axis. For a single point, uPlot would choose a range of years. */
export function chooseTimeRange(times: readonly number[]): [number, number] | [null, null] {
  const [first, last] = [times[0], times.at(-1)]
  return first === undefined || last === undefined ? [null, null] : [Math.min(first, last - spanMinSeconds), last]
}

/** The times and values of a figure, from its first known point on. */
export function listPoints(
  history: UsageHistoryJson | null | undefined,
  figure: 'CPUs' | 'MemoryBytes' | 'RequestsPerSecond',
): { times: number[]; values: (number | null)[] } {
  const first = history?.[figure]?.findIndex((value) => value !== null) ?? -1
  if (!history || first < 0) return { times: [], values: [] }
  const values = history[figure]?.slice(first) ?? []
  const startSeconds = Date.parse(history.Start) / 1000
  return { times: values.map((_value, index) => startSeconds + (first + index) * history.StepSeconds), values }
}

/** Bytes are drawn in a binary unit, so that the ticks of the axis are round numbers. */
export const binaryUnitOf = (largestBytes: number): number =>
  1024 ** Math.floor(Math.log2(Math.max(1, largestBytes)) / 10)
