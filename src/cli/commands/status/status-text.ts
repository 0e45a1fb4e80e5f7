import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { losesEverything } from '#model/data/protection.js'
import type { SiteState } from '#model/monitoring/site.js'
import type { StatusFinding, StatusReport } from '#model/monitoring/status-report.js'
import { escapeControls } from '../../terminal-text.js'
import { count, cut, wrapAfter, type View } from './lines.js'
import { blockLines, tableLines } from './stack-lines.js'

const shownMax = { problem: 8, warning: 3 }

/** The report for people. If the stacks do not fit on the screen, each gets one row. The verdict is last, where it stays visible. */
export function statusText(report: StatusReport, view: View): string {
  const { Stacks } = report
  const head = wrapAfter('', describeScope(report, view), view.columns)
  const tail = [findingLines(report.Findings, view), wrapAfter('', sumUp(report), view.columns)]
  const join = (parts: readonly string[][]): string[] =>
    parts.filter((lines) => lines.length > 0).flatMap((lines, at) => (at === 0 ? lines : ['', ...lines]))
  const whole = join([head, ...Stacks.map((stack) => blockLines(stack, view)), ...tail])
  if (whole.length < view.rows || Stacks.length <= 2) return `${whole.join('\n')}\n`
  const table = [...tableLines(Stacks, view), '"skep status STACK" shows each site and piece of data.']
  return `${join([head, table, ...tail]).join('\n')}\n`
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

/** Warnings get one line each, so that they never push a problem off the screen. Those that tell of lost writes are always shown in full. */
function findingLines(findings: readonly StatusFinding[], { columns, logs }: View): string[] {
  const merged = mergeHosts(findings)
  const problems = merged.filter(({ Level }) => Level === 'problem')
  const all = merged.filter(({ Level }) => Level === 'warning')
  const losses = sortByNews(all.filter(({ Code }) => Code === 'volume-move' || Code === 'volume-kept-aside'))
  const newestKept = losses.find(({ Code }) => Code === 'volume-kept-aside')
  const warnings = sortByNews(all.filter((one) => !losses.includes(one)))
  const lines = [
    ...problems
      .slice(0, shownMax.problem)
      .flatMap(({ Message, Remedy, Failure }) => [
        ...wrapAfter('PROBLEM  ', Message, columns),
        ...(logs?.get(Failure?.TaskID ?? '') ?? []).map((line) => cut(`         | ${line}`, columns)),
        ...(Remedy === undefined ? [] : wrapAfter('         -> ', Remedy, columns)),
      ]),
    ...losses.flatMap((one) => [
      ...wrapAfter('WARNING  ', one.Message, columns),
      ...(one === newestKept && one.Remedy !== undefined ? wrapAfter('         -> ', one.Remedy, columns) : []),
    ]),
    ...warnings.slice(0, shownMax.warning).map(({ Message }) => cut(`WARNING  ${escapeControls(Message)}`, columns)),
  ]
  const hidden = Math.max(0, problems.length - shownMax.problem) + Math.max(0, warnings.length - shownMax.warning)
  if (hidden > 0) lines.push(`         "skep doctor" shows ${hidden} more.`)
  return lines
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
    (level) => Findings.filter(({ Level }) => Level === level).length,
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
