import { flag } from '#base/flags.js'
import { parseRevision } from '#client/stacks.js'
import {
  authorOf,
  describeCause,
  describeChanges,
  describeOutcome,
  shortCommit,
  withoutStack,
} from '#model/stacks/revision-text.js'
import type { RevisionDetailsJson, RevisionJson } from '#model/stacks/stack-history.js'
import { describeRevisionMessage, failureOfVerdictJson } from '#model/engine-api/failures.js'
import { outputOf } from '#model/monitoring/failure.js'
import { describeRecheck } from '#model/stacks/recheck.js'
import { describeSnapshot } from '#model/stacks/revision-snapshot.js'
import { describeSiteState, siteName } from '#model/monitoring/site.js'
import { verb } from '../../command.js'
import { ExitError } from '../../errors.js'
import { listFormatHelp, printListing, printOne, type Listing } from '../../formatter.js'
import { ago, ellipsis, goTime } from '../../units.js'
import { escapeInLines } from '../../terminal-text.js'
import { stackAndDetailOf } from '../../stack/own-stack/argument.js'

const summaryLengthMax = 60

export const history = verb({
  name: 'history',
  summary: 'List the revisions of a stack, or show what one changed',
  usage: '[STACK] [REVISION]',
  maxArgs: 2,
  flags: {
    format: flag.string(listFormatHelp),
    'no-trunc': flag.bool('Print long values in full'),
    quiet: flag.bool('Print revision numbers and nothing else', { short: 'q' }),
  },
  async run({ context, args, flags }) {
    const [stack, number] = await stackAndDetailOf(context, args, /^\d+$/)
    const { api, clock } = context
    const printRows = (rows: RevisionJson[]) =>
      printListing(context, rows, revisionListing(clock.nowMs(), flags['no-trunc'], rows), flags)
    if (number === undefined) {
      const { Revisions: revisions, WhyNoHistory: why } = await api.stacks.inspect(stack)
      if (revisions.length === 0) throw new ExitError(1, `stack ${stack} has no history${why ? `: ${why}` : ''}`)
      // Only the request for one revision finds out that a node has deleted its snapshot.
      const confirm = async (one: RevisionJson): Promise<RevisionJson> =>
        one.Snapshot?.State === 'kept' ? api.stacks.revision(stack, one.Number) : one
      return printRows(await Promise.all(revisions.map(confirm)))
    }
    const revision = await api.stacks.revision(stack, parseRevision(number))
    if (flags.quiet || /^table\b/.test(flags.format ?? '')) printRows([revision])
    else printOne(context, revision, flags.format, () => revisionText(stack, revision, clock.nowMs()))
  },
})

function revisionListing(nowMs: number, isWhole: boolean, rows: readonly RevisionJson[]): Listing<RevisionJson> {
  const ofSnapshots = rows.some((row) => row.Snapshot) ? ['Snapshot'] : []
  return {
    columns: {
      Number: { header: 'REVISION', value: (row) => String(row.Number) },
      CreatedAt: { header: 'CREATED AT', value: (row) => goTime(Date.parse(row.CreatedAt)) },
      CreatedSince: { header: 'CREATED', value: (row) => ago(row.CreatedAt, nowMs) },
      By: { header: 'BY', value: authorOf },
      Cause: { header: 'CAUSE', value: (row) => row.Cause },
      Commit: { header: 'COMMIT', value: (row) => row.Commit ?? '', ...(!isWhole && { cell: shortCommit }) },
      Outcome: { header: 'OUTCOME', value: (row) => row.Outcome, cell: describeOutcome },
      Message: { header: 'MESSAGE', value: (row) => row.Message },
      Proof: { header: 'PROOF', value: (row) => row.Proof?.Text ?? '' },
      Snapshot: { header: 'SNAPSHOT', value: (row) => row.Snapshot?.State ?? '' },
      Summary: {
        header: 'SUMMARY',
        value: (row) => row.Summary,
        ...(!isWhole && { cell: (row: RevisionJson) => ellipsis(row.Summary, summaryLengthMax) }),
      },
    },
    table: ['Number', 'CreatedSince', 'By', 'Commit', 'Outcome', ...ofSnapshots, 'Summary'],
    quiet: 'Number',
  }
}

function revisionText(stack: string, revision: RevisionDetailsJson, nowMs: number): string {
  const { CreatedAt: created, Commit: commit, AfterRollback: after } = revision
  const [message, output] = [describeRevisionMessage(revision), outputOf(failureOfVerdictJson(revision))]
  const section = (title: string, lines: string[]): string[] =>
    lines.length === 0 ? [] : ['', `${title}:`, ...lines.map((line) => `  ${line}`)]
  const images = Object.entries(revision.Images).map(([name, image]) => `${withoutStack(stack, name)}: ${image}`)
  return [
    `Revision:  ${revision.Number}, ${describeCause(revision)}`,
    `Created:   ${goTime(Math.floor(Date.parse(created) / 1000) * 1000)} (${ago(created, nowMs)})`,
    `By:        ${revision.Actor.Text}`,
    ...(commit === undefined ? [] : [`Commit:    ${commit}`]),
    `Outcome:   ${describeOutcome(revision)}${message === '' ? '' : `: ${message}`}`,
    ...(revision.Proof ? [`Proof:     ${revision.Proof.Text}`] : []),
    ...(revision.Snapshot
      ? [`Snapshot:  ${escapeInLines(describeSnapshot(stack, revision.Number, revision.Snapshot))}`]
      : []),
    ...section('Rollback', after ? [escapeInLines(describeRecheck('rollback', stack, after))] : []),
    ...section('Not rolled back', revision.WhyNotRolledBack ? [revision.WhyNotRolledBack] : []),
    ...section(
      'Sites',
      (revision.Sites ?? []).map((site) => escapeInLines(`${siteName(site)} ${describeSiteState(site)}`)),
    ),
    ...section('Output', output ? escapeInLines(output).split('\n') : []),
    ...section('Changes', describeChanges(stack, revision)),
    ...section('Images', images),
    '',
  ].join('\n')
}
