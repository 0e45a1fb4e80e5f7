import { defaults } from '#model/defaults.js'
import { mayReturnTo, isWorkingDeployment, type Stack, type StoredRevision } from '#model/stacks/stack-record.js'
import type { StackSource } from '#model/stacks/stack-source.js'
import { deepEqual } from '#model/schema/equality.js'
import { isUnschedulable } from '#model/monitoring/failure.js'
import { failureOfRevision } from '#model/monitoring/failure-of.js'
import { listFailedDigests, sourceOf } from './rules/source.js'
import { entriesOf } from './rules/stack-entries.js'
import { findBase, listKnownRevisions } from './rules/running.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { listSnapshots } from '../stack-copies/rules/snapshots.js'

function historyLimitOf(tx: ReadTx): number {
  return tx.list('cluster')[0]?.spec.stackHistoryLimit ?? defaults.stackHistoryLimit
}

/**
 * Where a rollback leads by default: the last version that has worked or was no worse, before the newest one. A version is a revision with
 * the scalings that have followed it, of which the first that has completed counts.
 */
export function lastGoodRevision(revisions: readonly StoredRevision[]): StoredRevision | undefined {
  const versions: StoredRevision[][] = []
  for (const revision of revisions) {
    if (!revision.isScaling || versions.length === 0) versions.push([])
    versions.at(-1)?.push(revision)
  }
  const good = versions.slice(0, -1).findLast((version) => version.some(mayReturnTo)) ?? revisions.slice(0, -1)
  // One service that never found a node must not keep a user from the only revision that there is to go back to.
  const [first] = revisions
  const hadNoChance = first && (first.outcome === 'superseded' || isUnschedulable(failureOfRevision(first)))
  const only = revisions.length === 2 && hadNoChance ? first : undefined
  return good.find(mayReturnTo) ?? only
}

/**
 * The revisions beyond the limit: scalings first. Those with a snapshot stay even beyond it. No row of
 * failures pushes out the last good one.
 */
export function listOldRevisions(tx: ReadTx, stack: Stack): StoredRevision[] {
  const excess = stack.revisions.length - historyLimitOf(tx)
  if (excess <= 0) return []
  const good = lastGoodRevision(stack.revisions)
  const snapshots = listSnapshots(tx, stack.id).filter(({ state }) => state === 'kept' || state === 'taking')
  const lastDeployed = stack.revisions.findLast(isWorkingDeployment)
  const worthOf = (revision: StoredRevision): number => (revision === good ? 2 : revision.isScaling ? 0 : 1)
  // The last deployment that has worked tells the snapshots from before a row of failures from older ones.
  const isNeededBySnapshots = (revision: StoredRevision): boolean =>
    snapshots.some(
      ({ beforeRevision, description }) =>
        (beforeRevision || description.revision) === revision.number || revision === lastDeployed,
    )
  return stack.revisions
    .slice(0, -1)
    .sort((a, b) => worthOf(a) - worthOf(b))
    .slice(0, excess)
    .filter((revision) => !isNeededBySnapshots(revision))
}

/** Drops those revisions with their entries. */
export function dropOldRevisions(tx: WriteTx, stack: Stack): void {
  const dropped = listOldRevisions(tx, stack)
  if (dropped.length === 0) return
  const revisions = stack.revisions.filter((revision) => !dropped.includes(revision))
  const source = sourceOf(tx, stack.id)
  const bases = source ? rememberInSource(tx, source, revisions) : []
  tx.update('stack', { ...stack, revisions })

  const entries = entriesOf(tx, stack.id)
  let followsKept = false
  for (const [at, entry] of entries.entries()) {
    const next = entries[at + 1]
    const isLast = next?.kind !== entry.kind || next.name !== entry.name
    const untilRevision = isLast ? Infinity : next.revision
    const kept = entry.kind === 'service' ? [...bases, ...revisions] : revisions
    const isNeeded: boolean =
      entry.objectId === ''
        ? followsKept || revisions.some(({ number }) => number === entry.revision)
        : kept.some(({ number }) => number >= entry.revision && number < untilRevision)
    if (!isNeeded) tx.remove('stackEntry', entry.id)
    followsKept = !isLast && (isNeeded ? entry.objectId !== '' : followsKept)
  }
}

/** Stores what following still needs of the revisions that are about to be dropped. Returns those that are a base. */
function rememberInSource(tx: WriteTx, source: StackSource, kept: readonly StoredRevision[]): StoredRevision[] {
  const known = listKnownRevisions(tx, source)
  const isKept = (wanted: number | undefined): boolean => kept.some(({ number }) => number === wanted)
  const needed = new Set(kept.map(({ number }) => findBase(known, number)))
  const bases = known.filter((revision) => needed.has(revision) && !isKept(revision.number))
  // Until here, a commit's failure may be known only from its revision.
  const failedDigests = isKept(source.applied?.revision) ? source.failedDigests : listFailedDigests(tx, source)
  if (!deepEqual([bases, failedDigests], [source.dropped?.revisions ?? [], source.failedDigests]))
    tx.update('stackSource', { ...source, failedDigests, dropped: { revisions: bases } })
  return bases
}

/** Ends a stack's history, which releases what was kept for it. */
export function removeStack(tx: WriteTx, name: string): void {
  for (const { id } of entriesOf(tx, name)) tx.remove('stackEntry', id)
  tx.remove('stack', name)
}
