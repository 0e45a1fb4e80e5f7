/* Makes the hundreds of moments of an old stack fit a screen. */
import { groupBy } from '#base/group.js'
import { formatLocalTime } from '#base/local-time.js'
import { foldIncrementals } from '#model/backups/fold-incrementals.js'
import { isChosenByTime } from '#model/backups/moment-choice.js'
import { parseRevisionAfter, type StackMomentJson } from '#model/backups/stack-moment.js'

/** The newest first. */
export type MomentGroup = [StackMomentJson, ...StackMomentJson[]]
type Row = StackMomentJson & { folded: number }

/** A list of up to `whole` rows has no groups. */
const rowsMax = { whole: 20, newest: 5, byId: 3, days: 7, months: 3 }

/** The moments that get a row each, and the others by day. Earlier days are grouped by month. */
export function groupMoments(newestFirst: readonly StackMomentJson[]): { single: Row[]; groups: MomentGroup[] } {
  const rows = foldIncrementals(newestFirst)
  if (rows.length <= rowsMax.whole) return { single: rows, groups: [] }
  const newest = rows.slice(0, rowsMax.newest)
  const wanted = new Set([
    // People come for the moment before the last deployment, or for the last night.
    rows.find(({ ID }) => parseRevisionAfter(ID) !== undefined),
    rows.find(({ Kind, Incremental }) => Kind === 'backup' && !Incremental),
    rows.find(({ Kind }) => Kind === 'removal'),
    ...rows.filter((one) => !isChosenByTime(one)).slice(0, rowsMax.byId),
  ])
  const single = [...newest, ...rows.slice(newest.length).filter((one) => wanted.has(one))]
  const shownIds = new Set(single.map(({ ID }) => ID))
  const newestCount = newest.reduce((sum, { folded }) => sum + 1 + folded, 0)
  return { single, groups: groupByDay(newestFirst.slice(newestCount).filter(({ ID }) => !shownIds.has(ID))) }
}

function groupByDay(moments: readonly StackMomentJson[]): MomentGroup[] {
  const split = (some: readonly StackMomentJson[], unit: string): StackMomentJson[][] => [
    ...groupBy(some, ({ Time }) => formatLocalTime(Date.parse(Time)).slice(0, unit.length)).values(),
  ]
  const days = split(moments, 'YYYY-MM-DD')
  const months = split(days.slice(rowsMax.days).flat(), 'YYYY-MM')
  return [
    ...days.slice(0, rowsMax.days),
    ...months.slice(0, rowsMax.months),
    months.slice(rowsMax.months).flat(),
  ].filter((group): group is MomentGroup => group.length > 0)
}

/** `24 snapshots, 288 backups`. It tells of the moments that no time chooses, and of partial ones. */
export function describeGroup(group: MomentGroup): string {
  const counts: [fits: (one: StackMomentJson) => boolean, one: string, several: string][] = [
    [(one) => isChosenByTime(one) && one.Kind !== 'backup', 'snapshot', 'snapshots'],
    [({ Kind }) => Kind === 'backup', 'backup', 'backups'],
    [(one) => !isChosenByTime(one), 'only by ID', 'only by ID'],
    [({ Lacks }) => Lacks.length > 0, 'of them lacks data', 'of them lack data'],
  ]
  return counts
    .flatMap(([fits, one, several]) => {
      const { length } = group.filter(fits)
      return length === 0 ? [] : `${length} ${length === 1 ? one : several}`
    })
    .join(', ')
}
