/** The two forms of a stack in `skep status`: a block with a line for each site and piece of data, or one row of a table. */
import { durationAtMost } from '#base/human-duration.js'
import { listSome } from '#base/list-some.js'
import { describeBackups } from '#model/backups/backup-summary.js'
import { describeUndo } from '#model/backups/undo-summary.js'
import { losesEverything } from '#model/data/protection.js'
import { describeSiteState, siteName, type Site } from '#model/monitoring/site.js'
import {
  describeCommit,
  describeNewestCopy,
  describeStopped,
  describeVersion,
  hasFailingSite,
  nameData,
  type RunningVersion,
  type StackStatus,
} from '#model/monitoring/status-report.js'
import { withoutStack } from '#model/stacks/revision-text.js'
import { escapeControls, textWidth } from '../../terminal-text.js'
import { localMinute } from '../../units.js'
import { lossLines, sumUpLosses } from './loss-lines.js'
import { cut, pad, wrapAfter, type View } from './lines.js'

const kindNotes = { stack: '', service: ' (service)', project: ' (Compose project)' }
const nameColumnsMax = 32
const allColumnsMin = 100
const halfYearMs = 182 * 86_400_000

function describeSince({ Since }: RunningVersion, nowMs: number): string {
  const ms = Date.parse(Since)
  return nowMs - ms < halfYearMs ? localMinute(ms) : Since.slice(0, 10)
}

/** A failure is in capitals, as the problems are. */
const stateOf = (site: Site): string => (site.State === 'fails' ? `NO ANSWER: ${site.Detail}` : describeSiteState(site))

export function blockLines(stack: StackStatus, view: View): string[] {
  const { Name, Kind, Sites, Data } = stack
  const rows = [
    ...Sites.map((site) => ({ head: 'site', name: siteName(site), text: stateOf(site) })),
    ...Data.map((data) => {
      const reasons = view.stack !== undefined && losesEverything(data) ? ` (${data.Details.join('; ')})` : ''
      const name = `${nameData({ ...data, Service: withoutStack(Name, data.Service) })} on ${data.NodeName}`
      return { head: 'data', name, text: describeNewestCopy(data) + reasons }
    }),
  ].map((row) => ({ ...row, name: escapeControls(row.name) }))
  const ofBackups = stack.Backup ? describeBackups(stack.Backup, view.nowMs) : []
  const ofUndo = stack.Undo ? describeUndo(stack.Undo, view.nowMs) : []
  const width = Math.max(0, ...rows.map(({ name }) => textWidth(name)).filter((one) => one <= nameColumnsMax))
  return [
    escapeControls(Name + kindNotes[Kind] + (stack.Stopped ? ` (${describeStopped(stack)})` : '')),
    ...versionLines(stack, view),
    ...rows.flatMap(({ head, name, text }) => {
      const start = `  ${head}  ${pad(name, width)}  `
      // A long name is never cut, because people copy it.
      if (textWidth(name) <= width || textWidth(start + text) <= view.columns)
        return wrapAfter(start, text, view.columns)
      return [start.trimEnd(), ...wrapAfter(' '.repeat(width + 10), text, view.columns)]
    }),
    ...ofUndo.flatMap(({ text }, at) => wrapAfter(at === 0 ? '  undo  ' : '  note  ', text, view.columns)),
    ...ofBackups.flatMap(({ kind, text }) => wrapAfter(`  ${kind}  `, text, view.columns)),
    ...lossLines(stack, view),
  ]
}

function versionLines({ Name, Kind, Versions, Stopped }: StackStatus, { columns, nowMs }: View): string[] {
  if (Versions.length === 0) return ['  runs  no recorded revision']
  const isMixed = Versions.length > 1
  const verb = Stopped?.IsWhole ? 'has ' : 'runs'
  const lines = Versions.flatMap((version) => {
    const what = describeVersion(version) || (Kind === 'stack' ? 'an earlier revision' : 'its containers')
    const names = listSome(version.Services.map((one) => withoutStack(Name, one)))
    const place = isMixed && Kind === 'stack' ? `, in ${names}` : ''
    const head = `${what} since ${describeSince(version, nowMs)}${place}`
    const commit = `${describeCommit(version)} ${version.Subject ?? ''}`.trim()
    if (commit === '') return [head]
    return textWidth(head + commit) + 10 <= columns ? [`${head}: ${commit}`] : [head, commit]
  })
  return [...(isMixed ? ['MIXED VERSIONS'] : []), ...lines].map((line, at) =>
    cut(`  ${at === 0 ? verb : '    '}  ${escapeControls(line)}`, columns),
  )
}

/** Stacks whose sites fail come first, and each such site has a line of its own. */
export function tableLines(stacks: readonly StackStatus[], { columns, nowMs }: View): string[] {
  const sorted = stacks.toSorted((a, b) => Number(hasFailingSite(b)) - Number(hasFailingSite(a)))
  const cellsOf = (stack: StackStatus): string[] => {
    const [newest] = stack.Versions
    const since = newest ? describeSince(newest, nowMs) : '-'
    return [
      stack.Name,
      sumUpSites(stack),
      sumUpVersions(stack),
      since,
      sumUpData(stack),
      sumUpBackup(stack, nowMs),
      sumUpLosses(stack),
    ]
  }
  const hasBackups = stacks.some((stack) => sumUpBackup(stack, nowMs) !== '-')
  const hasLosses = stacks.some(({ HostLosses }) => HostLosses)
  // A narrow screen has no room for all seven columns.
  const hasSince = !hasBackups || !hasLosses || columns >= allColumnsMin
  const titles = [
    'NAME',
    'SITES',
    'VERSION',
    hasSince && 'SINCE',
    'COPY ELSEWHERE',
    hasBackups && 'BACKUP',
    hasLosses && 'HOST LOST',
  ]
  const header = titles.filter((title) => title !== false)
  const rows = [header, ...sorted.map((stack) => cellsOf(stack).filter((_, at) => titles[at]))].map((cells) =>
    cells.map((cell) => escapeControls(cell)),
  )
  const widths = header.map((_, at) => Math.max(...rows.map((cells) => textWidth(cells[at] ?? ''))))
  const excess = (): number => widths.reduce((sum, width) => sum + width + 2, -2) - columns
  for (const at of [2, 0])
    widths[at] = Math.max(
      Math.min((hasBackups || hasLosses) && at === 2 ? 7 : 12, widths[at] ?? 0),
      (widths[at] ?? 0) - Math.max(0, excess()),
    )
  return rows.flatMap((cells, index) => [
    cells
      .map((cell, at) => pad(cut(cell, widths[at] ?? 0), widths[at] ?? 0))
      .join('  ')
      .trimEnd(),
    ...(sorted[index - 1]?.Sites ?? [])
      .filter(({ State }) => State === 'fails')
      .flatMap((site) => wrapAfter('  ', `${siteName(site)}: ${site.Detail}`, columns)),
  ])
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

function sumUpVersions({ Kind, Versions }: StackStatus): string {
  const [version] = Versions
  if (Versions.length > 1) return 'MIXED'
  if (!version || Kind === 'project') return Kind === 'project' ? 'Compose' : '-'
  if (version.Revision === undefined) return describeVersion(version)
  const hasFailed = version.Outcome === 'failed' || version.Outcome === 'rolled_back'
  return `#${version.Revision} ${hasFailed ? 'failed' : describeCommit(version)}`.trim()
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
  const { State = 'none', LastTime, Missing = [], Test, Copy } = Backup ?? {}
  if (Copy) return Copy.IsFork ? 'fork' : 'sealed'
  if (State === 'failed' || Test?.Passed === false) return 'FAILED'
  if (State === 'overdue') return 'OVERDUE'
  if (Missing.length > 0) return LastTime === undefined ? 'none' : 'partial'
  if (State !== 'ok' || LastTime === undefined) return State === 'none' ? '-' : State
  return durationAtMost(Math.max(1, Math.ceil((nowMs - Date.parse(LastTime)) / 1000)))
}
