import { humanSize } from '#base/byte-size.js'
import { durationAtMost } from '#base/human-duration.js'
import { shortId } from '#base/short-id.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import type { RecoveryPlan, RecoveryReport, StackRecoveryReport } from '#model/backups/swarm-recovery.js'
import { describeSiteState, siteName } from '#model/monitoring/site.js'
import { localMinute } from '../../units.js'

const looseTitle = 'data outside services'
export const nameOf = ({ Name }: { Name: string }): string =>
  Name === wholeSwarm ? looseTitle : Name || 'services outside stacks'

export const listParts = ({ Stacks, Loose }: RecoveryReport): StackRecoveryReport[] =>
  Loose ? [...Stacks, Loose] : Stacks

/** The lines that are shown once each. */
export function describeProgress(stack: StackRecoveryReport): string[] {
  const { State, Waits } = stack
  if (State === 'blocked' || (stack.Name === wholeSwarm && State === 'running')) return []
  return (State === 'restoring' ? Waits : [State]).map((text) => `${nameOf(stack)}: ${text}`)
}

export const isRecovered = (report: RecoveryReport): boolean =>
  listParts(report).every(({ State }) => State === 'running')

function describeHead(stack: StackRecoveryReport): string {
  if (stack.State === 'running') return nameOf(stack)
  if (stack.Name === wholeSwarm) return `${looseTitle} (NOT ALL BACK)`
  return `${nameOf(stack)} (${stack.Sites?.some(({ State }) => State === 'fails') ? 'DOES NOT ANSWER' : 'NOT RUNNING'})`
}

export function describeOutcome(report: RecoveryReport, nowMs: number): string {
  const sites = report.Stacks.flatMap(({ Sites = [] }) => Sites)
  const blocks = listParts(report).flatMap((stack) => [
    describeHead(stack),
    ...(stack.Sites ?? []).map((site) => `  site   ${siteName(site)} ${describeSiteState(site)}`),
    ...(stack.BackupTime === undefined
      ? []
      : [`  data   ${describeAge(Date.parse(stack.BackupTime), nowMs, stack.BackupRevision)}`]),
    ...(stack.Proof ? [`  proof  ${stack.Proof.Text}`] : []),
    ...stack.Notes.map((note) => `  note   ${note}`),
    ...stack.Waits.map((wait) => `  waits  ${wait}`),
  ])
  const ending = [
    isRecovered(report) ? 'The swarm is back.' : 'Not everything is back. "skep status" shows the present state.',
    sites.some(({ Kind }) => Kind === 'route') && 'The sites were checked on this host. Point their DNS records at it.',
    report.AreSchedulesHeld &&
      'WARNING: This swarm runs no scheduled jobs, and neither tests nor removes backups. Once the old swarm is off for good, run "skep swarm resume".',
  ]
  return ['', ...blocks, '', ...ending.filter(Boolean), ''].join('\n')
}

export function describePlan({ State, Stacks, LooseNotes = [], Notes }: RecoveryPlan, nowMs: number): string {
  const blocks = Stacks.flatMap((stack) => [
    nameOf(stack),
    ...[stack.Backup ?? []]
      .flat()
      .map(
        ({ ID, Time, Bytes, Revision }) =>
          `  data   ${describeAge(Date.parse(Time), nowMs, Revision)} (${shortId(ID)}, ${humanSize(Bytes, 3)})`,
      ),
    ...stack.Notes.map((note) => `  note   ${note}`),
  ])
  if (LooseNotes.length > 0) blocks.push(looseTitle, ...LooseNotes.map((note) => `  note   ${note}`))
  const ending =
    'No swarm was created. The recovery also compares the copies on hosts, and asks before it replaces files.'
  const head = [`swarm ${State.ClusterID}`, `  state  ${describeAge(Date.parse(State.Time), nowMs)}`]
  return [...head, ...blocks, '', ...Notes, ending, ''].join('\n')
}

function describeAge(timeMs: number, nowMs: number, revision?: number): string {
  const ofRevision = revision === undefined ? '' : `revision ${revision} from `
  return `backup of ${ofRevision}${localMinute(timeMs)}, ${durationAtMost(Math.max(0, nowMs - timeMs) / 1000)} old`
}
