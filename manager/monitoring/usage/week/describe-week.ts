import { rfc3339, type Clock } from '#base/clock.js'
import { invalid } from '#base/errors.js'
import { getOrCreate } from '#base/get-or-create.js'
import { groupBy } from '#base/group.js'
import type { ClusterEvent } from '#model/control.js'
import { weekMs, type WeekItemJson, type WeekJson, type WeekQuery } from '#model/monitoring/usage-week.js'
import type { ReadTx, Store } from '../../../store/store.js'
import { hourMs, hourOf, keyOf, stepMs, stepsInHour, type Row, type Subject } from './hour.js'
import { addPeriod, createPeriod, encodePeriod, figureOf, isEmpty, type Period } from './period.js'
import type { UsageWeek } from './usage-week.js'

/** The longest step is half an hour. A history takes about 70 kB. */
const pointsMax = 337
const historiesMax = 100
const itemsMax = 100_000

interface Range {
  sinceMs: number
  untilMs: number
  /** The length of a point of the histories. */
  pointMs: number
}

interface Total {
  subject: Subject
  whole: Period
  peakAtMs: number | undefined
  points: (Period | undefined)[] | undefined
}

/** Answers a query of the API. A name that has no figures gives no item. Throws `invalid` for a wrong query. */
export async function describeWeek(
  { store, clock, week }: { store: Store; clock: Clock; week: Pick<UsageWeek, 'read'> },
  query: WeekQuery,
): Promise<WeekJson> {
  const range = chooseRange(query, clock.nowMs())
  const isWanted = ({ id, name, stack }: Subject): boolean =>
    (query.seesStack?.(stack) ?? true) &&
    (query.names.length === 0 || query.names.some((ref) => name === ref || isIdPrefix(ref, id)))
  const totals = new Map<string, Total>()
  let isIncomplete = false
  for await (const hour of week.read(hourOf(range.sinceMs), hourOf(range.untilMs - 1))) {
    isIncomplete ||= hour.isIncomplete
    for (const row of hour.listRows([query.scope])) {
      if (!isWanted(row.subject)) continue
      const total = getOrCreate(totals, keyOf(row.subject), () => ({
        subject: row.subject,
        whole: createPeriod(),
        peakAtMs: undefined,
        points: query.history ? [] : undefined,
      }))
      addRow(total, row, hour.number * hourMs, range)
    }
    if (query.history && totals.size > historiesMax)
      throw invalid(`an answer has the history of at most ${historiesMax} ${query.scope}: name some of them`)
    if (totals.size > itemsMax) throw invalid(`more than ${itemsMax} ${query.scope} have run: ask for a shorter period`)
  }
  const deployments = listDeployments(store.view(), range)
  return {
    Since: rfc3339(range.sinceMs),
    Until: rfc3339(range.untilMs),
    StepSeconds: range.pointMs / 1_000,
    Items: [...totals].flatMap(([key, total]) =>
      isEmpty(total.whole) ? [] : encodeItem(total, deployments.get(key) ?? [], range),
    ),
    IsIncomplete: isIncomplete,
  }
}

/** A short name such as `db` must not select the ids that begin with it. */
const isIdPrefix = (ref: string, id: string): boolean => id === ref || (ref.length >= 8 && id.startsWith(ref))

function chooseRange({ sinceMs = -Infinity, untilMs = Infinity }: WeekQuery, nowMs: number): Range {
  if (sinceMs > untilMs) throw invalid('the time of "since" is after that of "until": swap them')
  if (untilMs <= nowMs - weekMs) throw invalid('usage is kept for seven days: choose a later period')
  if (sinceMs > nowMs) throw invalid(`the time of "since" is in the future: the manager's time is ${rfc3339(nowMs)}`)
  const first = Math.floor(Math.max(sinceMs, nowMs - weekMs) / stepMs)
  const end = Math.max(first + 1, Math.ceil(Math.min(untilMs, nowMs + 1) / stepMs))
  return { sinceMs: first * stepMs, untilMs: end * stepMs, pointMs: Math.ceil((end - first) / pointsMax) * stepMs }
}

function addRow(total: Total, row: Row, startMs: number, { sinceMs, untilMs, pointMs }: Range): void {
  total.subject = row.subject
  for (let step = 0; step < stepsInHour; step++) {
    const atMs = startMs + step * stepMs
    const period = row.periodAt(step)
    if (atMs < sinceMs || atMs >= untilMs || isEmpty(period)) continue
    const peakBefore = total.peakAtMs === undefined ? 0 : figureOf(total.whole, 'PeakMemoryBytes')
    if (figureOf(period, 'PeakMemoryBytes') > peakBefore) total.peakAtMs = atMs
    addPeriod(total.whole, period)
    if (total.points) addPeriod((total.points[Math.floor((atMs - sinceMs) / pointMs)] ??= createPeriod()), period)
  }
}

/** By the keys of the services. The store keeps their events for longer than a week. */
function listDeployments(view: ReadTx, { sinceMs, untilMs }: Range): Map<string, ClusterEvent[]> {
  const events = view
    .list('event')
    .map(({ event }) => event)
    .filter((event) => event.timeMs >= sinceMs && event.timeMs < untilMs && isDeployment(event))
  return groupBy(events, ({ id, name, attributes }) =>
    keyOf({ scope: 'services', id, name, stack: attributes['stack'] ?? '' }),
  )
}

/** A change of labels alone replaces no task. */
function isDeployment({ table, action, attributes }: ClusterEvent): boolean {
  const { changed = 'labels' } = attributes
  return table === 'service' && (action === 'create' || 'image.new' in attributes || changed !== 'labels')
}

function encodeItem({ subject, whole, peakAtMs, points }: Total, events: ClusterEvent[], range: Range): WeekItemJson {
  const length = Math.ceil((range.untilMs - range.sinceMs) / range.pointMs)
  const encodePoint = (period: Period | undefined): ReturnType<typeof encodePeriod> | null =>
    period ? encodePeriod(period) : null
  return {
    ID: subject.id,
    Name: subject.name,
    ...(subject.stack !== '' && { Stack: subject.stack }),
    ...encodePeriod(whole),
    PeakMemoryAt: peakAtMs === undefined ? null : rfc3339(peakAtMs),
    Deployments: [...new Set(events.map(({ timeMs }) => rfc3339(timeMs)))],
    ...(points && { History: Array.from({ length }, (_, at) => encodePoint(points[at])) }),
  }
}
