import type { ComponentChildren, VNode } from 'preact'
import { nameAuthor, type Actor } from '#model/access/actor.js'
import {
  describeCause,
  describeChanges,
  describeOutcome,
  shortCommit,
  withoutStack,
} from '#model/stacks/revision-text.js'
import type { RevisionJson, RevisionOutcome } from '#model/stacks/stack-history.js'
import { describeRevisionMessage, failureOfVerdictJson } from '#model/engine-api/failures.js'
import type { Tone } from '#model/monitoring/health.js'
import { outputOf } from '#model/monitoring/failure.js'
import { describeRecheck } from '#model/stacks/recheck.js'
import { describeSnapshot } from '#model/stacks/revision-snapshot.js'
import { ErrorNote, Facts, Loading, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { Time } from '../components/time.js'
import { formatImage } from '../format.js'
import { useCall } from '../live/hooks.js'
import { paths } from '../paths.js'

export const outcomeTones: Readonly<Record<RevisionOutcome, Tone>> = {
  running: 'busy',
  completed: 'good',
  failed: 'bad',
  rolled_back: 'warning',
  superseded: 'idle',
}

const authorOf = ({ Actor: { Kind, Name, Client } }: RevisionJson): string =>
  nameAuthor({ kind: Kind, name: Name ?? Client } as Actor)

const snapshotColumn: Column<RevisionJson> = {
  title: 'Snapshot',
  isOptional: true,
  render: (row) => row.Snapshot?.State ?? '–',
}

/** The revisions, the latest first. Each links to its details. */
export function History(props: { stack: string; revisions: readonly RevisionJson[]; chosen: number }): VNode {
  const columns: Column<RevisionJson>[] = [
    {
      title: 'Revision',
      render: ({ Number: number }) => (
        <a class="stack-revision" href={paths.stack(props.stack, number)} aria-current={number === props.chosen}>
          #{number}
        </a>
      ),
    },
    { title: 'Outcome', render: (row) => <Badge tone={outcomeTones[row.Outcome]} label={describeOutcome(row)} /> },
    { title: 'Created', render: (row) => <Time at={row.CreatedAt} /> },
    { title: 'By', isOptional: true, render: authorOf },
    { title: 'Commit', isOptional: true, render: (row) => <code title={row.Commit}>{shortCommit(row) || '–'}</code> },
    ...(props.revisions.some((row) => row.Snapshot) ? [snapshotColumn] : []),
    { title: 'Summary', isOptional: true, render: (row) => row.Summary },
  ]
  const rows = props.revisions.toReversed()
  return <Table label="Table of revisions" columns={columns} rows={rows} keyOf={(row) => String(row.Number)} />
}

interface RevisionProps {
  stack: string
  revision: RevisionJson
  /** Its buttons. */
  children: ComponentChildren
}

/** What a revision has changed. */
export function Revision({ stack, revision, children }: RevisionProps): VNode {
  // The newest revision grows while Docker's client sends its requests.
  const version = JSON.stringify(revision)
  const { value: details, error } = useCall('stack.revision', { stack, number: revision.Number }, { version })
  const images = Object.entries(details?.Images ?? {})
  const facts = {
    Cause: describeCause(revision),
    By: authorOf(revision),
    Commit: revision.Commit && <code>{revision.Commit}</code>,
    Subject: revision.Subject,
    Outcome: `${describeOutcome(revision)}${revision.Message && `: ${describeRevisionMessage(revision)}`}`,
    Rollback: revision.AfterRollback && describeRecheck('rollback', stack, revision.AfterRollback),
    'Not rolled back': revision.WhyNotRolledBack,
    Snapshot: details?.Snapshot && describeSnapshot(stack, details.Number, details.Snapshot),
    Output: outputOf(failureOfVerdictJson(revision)),
    Changes: listLines(details ? describeChanges(stack, details) : []),
    Images: listLines(images.map(([name, image]) => `${withoutStack(stack, name)}: ${formatImage(image)}`)),
  }
  return (
    <Section title={`Revision ${revision.Number}`} aside={children}>
      <ErrorNote error={error} />
      <Facts facts={facts} />
      {!details && error === undefined && <Loading what="its changes" />}
    </Section>
  )
}

function listLines(lines: readonly string[]): VNode | null {
  if (lines.length === 0) return null
  return (
    <ul class="service-wide">
      {lines.map((line) => (
        <li key={line}>{line}</li>
      ))}
    </ul>
  )
}
