/** Several stacks in `skep status`: a table with one row for each. */
import { durationAtMost } from '#base/human-duration.js'
import { losesEverything } from '#model/data/protection.js'
import type { Site } from '#model/monitoring/site.js'
import { describeCommit, describeVersion, type StackStatus } from '#model/monitoring/status-report.js'
import { escapeControls, textWidth } from '../../terminal-text.js'
import { pad, type View } from './lines.js'
import { sumUpLosses } from './loss-lines.js'
import { describeSince } from './stack-lines.js'

type Column = [title: string, cellOf: (stack: StackStatus) => string]

/** A narrow screen gets fewer details. No cell is cut, because people copy the names. */
export function tableLines(stacks: readonly StackStatus[], { columns, nowMs }: View): string[] {
  const first: Column[] = [
    ['NAME', ({ Name }) => Name],
    ['SITES', sumUpSites],
  ]
  const version = (isBrief: boolean): Column => ['VERSION', (stack) => sumUpVersions(stack, isBrief)]
  const since: Column = ['SINCE', ({ Versions: [newest] }) => (newest ? describeSince(newest, nowMs) : '-')]
  const ofData: Column[] = [
    ['COPY ELSEWHERE', sumUpData],
    ['BACKUP', (stack) => sumUpBackup(stack, nowMs)],
    ['HOST LOST', sumUpLosses],
  ]
  const last = ofData.filter(([, cellOf]) => stacks.some((stack) => cellOf(stack) !== '-'))
  let lines: string[] = []
  for (const middle of [[version(false), since], [version(false)], [version(true)]]) {
    lines = layOut(stacks, [...first, ...middle, ...last])
    if (lines.every((line) => textWidth(line) <= columns)) break
  }
  return lines
}

function layOut(stacks: readonly StackStatus[], columns: readonly Column[]): string[] {
  const rows = [
    columns.map(([title]) => title),
    ...stacks.map((stack) => columns.map(([, cellOf]) => escapeControls(cellOf(stack)))),
  ]
  const widths = columns.map((_, at) => Math.max(...rows.map((cells) => textWidth(cells[at] ?? ''))))
  return rows.map((cells) =>
    cells
      .map((cell, at) => pad(cell, widths[at] ?? 0))
      .join('  ')
      .trimEnd(),
  )
}

function sumUpSites({ Sites, Stopped }: StackStatus): string {
  const countOf = (state: Site['State']): number => Sites.filter(({ State }) => State === state).length
  if (Stopped?.IsWhole) return 'stopped'
  if (Sites.length === 0) return '-'
  if (countOf('fails') > 0) return `${countOf('fails')} of ${Sites.length} DOWN`
  const state = (['maintenance', 'pending', 'stopped', 'asleep'] as const).find((one) => countOf(one) > 0)
  if (state) return countOf(state) === Sites.length ? state : `${countOf(state)} ${state}`
  if (countOf('unchecked') > 0) return `${countOf('unchecked')} not checked`
  return Sites.length === 1 ? 'answers' : `${Sites.length} answer`
}

/** A brief one lacks the commit, or the image's registry and path. */
function sumUpVersions({ Kind, Versions }: StackStatus, isBrief: boolean): string {
  const [version] = Versions
  if (Versions.length > 1) return 'MIXED'
  if (!version || Kind === 'project') return Kind === 'project' ? 'Compose' : '-'
  if (version.Revision === undefined)
    return isBrief ? describeVersion(version).replace(/^.*\//, '') : describeVersion(version)
  const hasFailed = version.Outcome === 'failed' || version.Outcome === 'rolled_back'
  return `#${version.Revision} ${hasFailed ? 'failed' : isBrief ? '' : describeCommit(version)}`.trim()
}

/** Shows the worst case: data without a copy, or else the oldest copy. */
function sumUpData({ Data }: StackStatus): string {
  const without = Data.filter(losesEverything).length
  if (Data.length === 0) return '-'
  if (without > 0) return without === Data.length ? 'none' : `none for ${without} of ${Data.length}`
  const ages = Data.flatMap(({ LossSeconds }) => LossSeconds ?? [])
  return ages.length > 0 ? `${durationAtMost(Math.max(...ages))} old` : 'other members'
}

/** Shows the worst that there is to say, or else the age of the last backup. */
function sumUpBackup({ Backup }: StackStatus, nowMs: number): string {
  const { State = 'none', LastTime, Missing = [], Test, Copy, IsRestoring } = Backup ?? {}
  if (Copy) return Copy.IsFork ? 'fork' : 'sealed'
  if (State === 'failed' || Test?.Passed === false) return 'FAILED'
  if (State === 'overdue') return 'OVERDUE'
  if (IsRestoring) return 'restoring'
  if (Missing.length > 0) return LastTime === undefined ? 'none' : 'partial'
  if (State !== 'ok' || LastTime === undefined) return State === 'none' ? '-' : State
  return durationAtMost(Math.max(1, Math.ceil((nowMs - Date.parse(LastTime)) / 1000)))
}
