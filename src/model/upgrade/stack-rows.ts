import type { Proof } from '../stacks/proof.js'
import type { Stack, StoredRevision } from '../stacks/stack-record.js'
import type { StackSource } from '../stacks/stack-source.js'
import { upgradeEach, withFields } from './changed-parts.js'
import type { Converters } from './converter.js'
import { upgradeVerdict } from './failures.js'

/** Stacks, their revisions and sources. Their entries and grants, events, problems and alerts have only gained optional fields. */
export const stackRows: Converters = { stack: withTodaysRevisions<Stack>, stackSource: upgradeSource }

/** Up to 0.5.0, a leader judged only the tasks. */
const sitesUnasked = { sites: [], count: 0, answering: 0, isUnasked: true } as unknown as Proof

function withTodaysRevisions<T extends { revisions: StoredRevision[] }>(row: T): T {
  const revisions = upgradeEach(row.revisions, (revision) => withProof(upgradeVerdict(revision)))
  return revisions === row.revisions ? row : { ...row, revisions }
}

function withProof(revision: StoredRevision): StoredRevision {
  if (revision.proof || (revision.outcome !== 'completed' && !revision.hasWorked)) return revision
  if (revision.outcome !== 'superseded') return { ...revision, proof: sitesUnasked }
  // Up to 0.5.0, `hasWorked` also marked a revision whose tasks ran when the next one came.
  const { hasWorked: _, ...superseded } = revision
  return { ...superseded, hasRun: true }
}

/**
 * 0.4.0 used a token or deploy key for every submodule on the repository's server, and stored no list of them. Such credentials
 * now reach only the repository itself. A commit that needs more fails, and says how to name the submodule.
 */
function upgradeSource(source: StackSource): StackSource {
  const { settings, dropped } = source
  const repository = withFields(settings.repository, { hasNamedSubmodules: true })
  return withFields(source, {
    settings: withFields(settings, { repository }),
    dropped: dropped && withTodaysRevisions(dropped),
  })
}
