import { isEarlierRelease } from '../../support/releases/earlier-release.js'
import type { Comparison } from '../report.js'
import { formatNumber, formatValue } from './markdown.js'

/** A limit that copies should keep. */
export interface Goal {
  title: string
  most: number
  format(value: number): string
  /**
   * From the figures of one subject, and those of the same data at its smallest size, if that is another. Undefined if
   * it was not measured, and not a number after a failure.
   */
  compute(own: readonly Comparison[], smallest: readonly Comparison[]): number | undefined
}

const inMs = { format: (value: number): string => formatValue(value, 'ms') }
const inPercent = { format: (value: number): string => formatValue(value, '%') }
const asFactor = { format: (value: number): string => `${formatNumber(value)}×` }

const find = (rows: readonly Comparison[], figure: string): Comparison | undefined =>
  rows.find((row) => row.figure === figure)

const listValues = (rows: readonly Comparison[], figure: RegExp): number[] =>
  rows.filter((row) => figure.test(row.figure)).map(({ skep }) => skep)

const largestOf = (values: readonly number[]): number | undefined =>
  values.length > 0 ? Math.max(...values) : undefined

const divide = (value: number | undefined, by: number | undefined): number | undefined =>
  value === undefined || by === undefined ? undefined : value / by

/** The median of the two backups is their mean. */
function findWorstMedianPause(own: readonly Comparison[]): number | undefined {
  const backups = listValues(own, / backup, pause$/)
  const ofBackups = backups.length > 0 ? [backups.reduce((sum, ms) => sum + ms) / backups.length] : []
  return largestOf([...listValues(own, /, median pause$/), ...ofBackups])
}

const growthOf = (cost: string): Goal => ({
  title: `snapshot of one change, ${cost}, against the smaller size`,
  most: 1.5,
  ...asFactor,
  compute: (own, smallest) => {
    const figure = `snapshot of one change, ${cost}`
    return divide(find(own, figure)?.skep, find(smallest, figure)?.skep)
  },
})

const besideRestic = (figure: string, most: number): Goal => ({
  title: `${figure} against restic alone`,
  most,
  ...asFactor,
  compute: (own) => {
    const row = find(own, figure)
    return divide(row?.skep, row?.peers.get('restic'))
  },
})

const limitOf = (figure: string, most: number, shown: Pick<Goal, 'format'>): Goal => ({
  title: figure,
  most,
  ...shown,
  compute: (own) => find(own, figure)?.skep,
})

export const goalsOfData: readonly Goal[] = [
  { title: 'median pause, of the worst kind of copy', most: 100, ...inMs, compute: findWorstMedianPause },
  { title: 'longest pause of any copy', most: 500, ...inMs, compute: (own) => largestOf(listValues(own, /pause$/)) },
  ...['CPU', 'read', 'written'].map(growthOf),
  {
    title: "a deployment's silence beyond the swap of containers",
    most: 1_000,
    ...inMs,
    compute: (own) => {
      const [all, swap] = [find(own, 'deployment, silence'), find(own, 'deployment without snapshots, silence')]
      return all && swap && Math.max(all.skep - swap.skep, 0)
    },
  },
  besideRestic('first backup, time', 1.3),
  besideRestic('nightly backup, time', 2),
  besideRestic('backup after five minutes, CPU', 0.2),
  besideRestic('backup after five minutes, stored', 0.2),
  limitOf('greatest age of the newest backup', 5 * 60_000, inMs),
  limitOf('with x-failover, greatest loss by a power cut', 10_000, inMs),
  limitOf('with x-failover, frozen share of the time', 5, inPercent),
]

export const goalsOfHost: readonly Goal[] = [
  {
    title: '`backup now` of empty stacks, CPU against the previous release',
    most: 0.2,
    ...asFactor,
    compute: (own) => {
      const row = find(own, 'backup now, CPU')
      return divide(row?.skep, [...(row?.peers ?? [])].find(([name]) => isEarlierRelease(name))?.[1])
    },
  },
  {
    title: "the tracker's cost to PostgreSQL's rate",
    most: 2,
    ...inPercent,
    compute: (own) => find(own, 'cost of the tracker')?.skep,
  },
]
