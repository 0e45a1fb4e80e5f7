import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { losesEverything } from '#model/data/protection.js'
import { groupEffects, withoutEffects } from '#model/monitoring/incidents.js'
import type { SiteState } from '#model/monitoring/site.js'
import {
  hasFailingSite,
  type StackStatus,
  type StatusFinding,
  type StatusReport,
} from '#model/monitoring/status-report.js'
import { splitIntoRows } from '../../terminal-text.js'
import { count, wrapAfter, type View } from './lines.js'
import { blockLines } from './stack-lines.js'
import { tableLines } from './stack-table.js'

const shownMax = { problem: 8, warning: 3, block: 3 }

/** The report for people. The problems and the verdict are last, where they stay visible. */
export function statusText(report: StatusReport, view: View): string {
  const parts = [
    wrapAfter('', describeScope(report, view), view.columns),
    ...stackParts(report.Stacks, view),
    findingLines(report.Findings, view),
    wrapAfter('', sumUp(report), view.columns),
  ]
  return parts.flatMap((lines) => (lines.length > 0 ? `${lines.join('\n')}\n` : [])).join('\n')
}

/** A daemon of the previous release sets no `HasProblem`, and a fault becomes a problem only once it has lasted. */
const needsAttention = (stack: StackStatus): boolean =>
  stack.HasProblem === true ||
  hasFailingSite(stack) ||
  stack.Backup?.State === 'failed' ||
  stack.Backup?.State === 'overdue' ||
  stack.Backup?.Test?.Passed === false

/** Shows the details of only a few stacks with a problem, because one lost host can affect every stack. */
function stackParts(stacks: readonly StackStatus[], view: View): string[][] {
  if (stacks.length < 2 || view.stack !== undefined) return stacks.map((stack) => blockLines(stack, view))
  const troubled = stacks
    .filter(needsAttention)
    .toSorted((a, b) => Number(hasFailingSite(b)) - Number(hasFailingSite(a)))
  const [detailed, others] = [troubled.slice(0, shownMax.block), troubled.slice(shownMax.block)]
  const rows = [...stacks.filter((stack) => !needsAttention(stack)), ...others]
  const more = `Also with a problem: ${others.map(({ Name }) => Name).join(', ')}.`
  return [
    rows.length > 0 ? [...tableLines(rows, view), '"skep status STACK" shows each site and piece of data.'] : [],
    ...detailed.map((stack) => blockLines(stack, view)),
    others.length > 0 ? wrapAfter('', more, view.columns) : [],
  ]
}

function describeScope({ Hostname: host, Role, Stacks, WhyStale }: StatusReport, { stack }: View): string {
  const stale = WhyStale === undefined ? '' : ` Versions and copies may be out of date, because ${WhyStale}.`
  if (stack !== undefined) return `Only ${stack} and what affects it, checked from ${host}.${stale}`
  if (Role === 'member')
    return `${host} is not a running manager, so it knows no stacks. Run this on a manager to see them.`
  if (Role === 'alone')
    return Stacks.length > 0
      ? `${host} is in no swarm. These are its Compose projects.`
      : `${host} is in no swarm, and has no Compose project.`
  return Stacks.length > 0 ? `All stacks, checked from ${host}.${stale}` : `There are no stacks yet.${stale}`
}

const isLoss = ({ Code }: StatusFinding): boolean => Code === 'volume-move' || Code === 'volume-kept-aside'

/** Only a few warnings are shown, so that they never push a problem off the screen. All that tell of lost writes are. */
function findingLines(findings: readonly StatusFinding[], view: View): string[] {
  const { columns } = view
  const losses = sortByNews(mergeHosts(findings.filter((one) => one.Level === 'warning' && isLoss(one))))
  const newestKept = losses.find(({ Code }) => Code === 'volume-kept-aside')
  const warnings = sortByNews(
    mergeHosts(withoutEffects(findings).filter((one) => one.Level === 'warning' && !isLoss(one))),
  )
  const problems = listProblems(findings.filter(({ Level }) => Level === 'problem'))
  const lines = [
    ...problems.shown.flatMap((row) => problemLines(row, view)),
    ...losses.flatMap((one) => [
      ...wrapAfter('WARNING  ', one.Message, columns),
      ...(one === newestKept && one.Remedy !== undefined ? wrapAfter('         -> ', one.Remedy, columns) : []),
    ]),
    ...warnings.slice(0, shownMax.warning).flatMap(({ Message }) => wrapAfter('WARNING  ', Message, columns)),
  ]
  const hidden = problems.hidden + Math.max(0, warnings.length - shownMax.warning)
  if (hidden > 0) lines.push(`         "skep doctor" shows ${hidden} more.`)
  return lines
}

interface ProblemRow {
  finding: StatusFinding
  /** Set for an effect. */
  cause?: StatusFinding
}

/** Effects follow their cause, in the rows that the causes leave. */
function listProblems(problems: readonly StatusFinding[]): { shown: ProblemRow[]; hidden: number } {
  const effects = groupEffects(problems)
  const rows = [...groupBy(withoutEffects(problems), ({ Message }) => Message).values()].flatMap((same) =>
    mergeHosts(same).flatMap((cause): ProblemRow[] => [
      { finding: cause },
      ...mergeHosts(same.flatMap((one) => effects.get(one) ?? [])).map((finding) => ({ finding, cause })),
    ]),
  )
  const causesFirst = rows.toSorted((a, b) => Number(a.cause !== undefined) - Number(b.cause !== undefined))
  const kept = new Set(causesFirst.slice(0, shownMax.problem))
  return { shown: rows.filter((row) => kept.has(row)), hidden: rows.length - kept.size }
}

function problemLines({ finding, cause }: ProblemRow, { columns, logs }: View): string[] {
  const { Message, Remedy, Failure } = finding
  return [
    ...wrapAfter(cause ? '         Effect: ' : 'PROBLEM  ', Message, columns),
    ...(logs?.get(Failure?.TaskID ?? '') ?? []).flatMap((line) => logRows(line, columns)),
    ...(Remedy === undefined || Remedy === cause?.Remedy ? [] : wrapAfter('         -> ', Remedy, columns)),
  ]
}

/** A program's line keeps its blanks, so it is not wrapped at words. */
function logRows(line: string, columns: number): string[] {
  const head = '         | '
  return splitIntoRows(line, columns - head.length).map((row) => head + row)
}

/** The newest first, and one of each kind before a second of any. One without a time has only just been found. */
function sortByNews(warnings: readonly StatusFinding[]): StatusFinding[] {
  const timeOf = ({ Since }: StatusFinding): number => (Since ? Date.parse(Since) : Number.MAX_SAFE_INTEGER)
  const sorted = warnings.toSorted((a, b) => timeOf(b) - timeOf(a))
  const firsts = [...groupBy(sorted, ({ Code, Check }) => Code ?? Check).values()].flatMap((same) => same.slice(0, 1))
  return [...new Set([...firsts, ...sorted])]
}

/** Hosts that were set up alike have the same faults, which are told once. */
function mergeHosts(findings: readonly StatusFinding[]): StatusFinding[] {
  return [...groupBy(findings, ({ Level, Message }) => Level + Message).values()].flatMap((same) => {
    const hosts = listSome(same.flatMap(({ Hostname }) => Hostname ?? []))
    return same.slice(0, 1).map((one) => (hosts === '' ? one : { ...one, Message: `${hosts}: ${one.Message}` }))
  })
}

const siteSummaries: readonly [SiteState, one: string, several: string][] = [
  ['fails', 'does not answer', 'do not answer'],
  ['maintenance', 'is in maintenance', 'are in maintenance'],
  ['pending', 'is not ready', 'are not ready'],
  ['stopped', 'is stopped', 'are stopped'],
  ['unchecked', 'was not checked', 'were not checked'],
  ['asleep', 'is asleep', 'are asleep'],
  ['answers', 'answers', 'answer'],
]

function sumUp({ Role, Hostname, Stacks, Findings }: StatusReport): string {
  const sites = Stacks.flatMap(({ Sites }) => Sites)
  const ofSites = siteSummaries.flatMap(([state, one, several]) => {
    const { length } = sites.filter(({ State }) => State === state)
    return length === 0 ? [] : `${count(length, 'site')} ${length === 1 ? one : several}.`
  })
  const [problems = 0, warnings = 0] = ['problem', 'warning'].map(
    (level) => withoutEffects(Findings).filter(({ Level }) => Level === level).length,
  )
  const verdict =
    problems === 0 ? `No problems${Role === 'member' ? ` on ${Hostname}` : ''}` : count(problems, 'problem')
  const stopped = Stacks.flatMap(({ Stopped }) => Stopped?.Services ?? []).length
  const bare = Stacks.flatMap(({ Data, Backup }) => (Backup?.Copy ? [] : Data)).filter(losesEverything).length
  return [
    ...ofSites,
    ...(stopped === 0 ? [] : [`${count(stopped, 'service')} ${stopped === 1 ? 'is' : 'are'} stopped.`]),
    ...(bare === 0 ? [] : [`${count(bare, 'piece')} of data ${bare === 1 ? 'has' : 'have'} no copy elsewhere.`]),
    warnings === 0 ? `${verdict}.` : `${verdict}, ${count(warnings, 'warning')} (see "skep doctor").`,
  ].join(' ')
}
