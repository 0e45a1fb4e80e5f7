import type { MeasuredEngine } from './measured-engine.js'
import type { Figure } from './report.js'

/** The inputs of a benchmark. The first engine is skep, and the second one, if any, is the peer. */
export interface BenchContext {
  engines: readonly MeasuredEngine[]
  /** Prints progress to standard error. */
  say: (line: string) => void
  /** Reports that a part of a bench has failed, whose other figures still count. The run then ends with code 1. */
  fail: (message: string) => void
  /** The factor for the number of repetitions, 1 by default: `--scale 0.2` for a quick look. */
  scale: number
}

/** A benchmark returns its measurements, and asserts nothing about them. */
export type Bench = (context: BenchContext) => Promise<Figure[]>

/** The number of repetitions with `--scale`. */
export function repetitions(context: BenchContext, usual: number, least = 1): number {
  return Math.max(least, Math.round(usual * context.scale))
}

/** Combines the measurements of each engine, by name, into one figure for skep and, if there is one, the peer. */
export function paired(values: ReadonlyMap<string, number>): { skep: number; peer?: number } {
  const peer = [...values].find(([name]) => name !== 'skep')?.[1]
  return { skep: values.get('skep') ?? Number.NaN, ...(peer !== undefined && { peer }) }
}
