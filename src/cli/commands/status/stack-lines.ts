/** A stack in detail: a block with a line for each version, site and piece of data. */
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
  nameData,
  type RunningVersion,
  type StackStatus,
} from '#model/monitoring/status-report.js'
import { withoutStack } from '#model/stacks/revision-text.js'
import { escapeControls, textWidth } from '../../terminal-text.js'
import { localMinute } from '../../units.js'
import { lossLines } from './loss-lines.js'
import { pad, wrapAfter, type View } from './lines.js'

const kindNotes = { stack: '', service: ' (service)', project: ' (Compose project)' }
const nameColumnsMax = 32
const halfYearMs = 182 * 86_400_000

export function describeSince({ Since }: RunningVersion, nowMs: number): string {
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
  return [...(isMixed ? ['MIXED VERSIONS'] : []), ...lines].flatMap((line, at) =>
    wrapAfter(`  ${at === 0 ? verb : '    '}  `, line, columns),
  )
}
