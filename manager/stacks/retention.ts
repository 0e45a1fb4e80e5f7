import { defaults } from '#model/defaults.js'
import type { Stack, StoredRevision } from '#model/stack-record.js'
import { entriesOf } from './rules/stack-entries.js'
import type { ReadTx, WriteTx } from '../store/store.js'

export function historyLimitOf(tx: ReadTx): number {
  return tx.list('cluster')[0]?.spec.stackHistoryLimit ?? defaults.stackHistoryLimit
}

/**
 * Where a rollback leads by default: the last revision before the newest that has completed. Failing that, the last one
 * that was replaced before it could.
 */
export function lastGoodRevision(revisions: readonly StoredRevision[]): StoredRevision | undefined {
  const earlier = revisions.slice(0, -1)
  return (
    earlier.findLast(({ outcome }) => outcome === 'completed') ??
    earlier.findLast(({ outcome }) => outcome === 'superseded')
  )
}

/** Drops the revisions beyond the limit with their entries. No row of failures pushes out the last good one. */
export function dropOldRevisions(tx: WriteTx, stack: Stack): void {
  const limit = historyLimitOf(tx)
  if (stack.revisions.length <= limit) return
  const revisions = stack.revisions.slice(-limit)
  const good = lastGoodRevision(stack.revisions)
  if (good && limit > 1 && !revisions.includes(good)) revisions[0] = good
  tx.update('stack', { ...stack, revisions })

  const entries = entriesOf(tx, stack.id)
  let followsKept = false
  for (const [at, entry] of entries.entries()) {
    const next = entries[at + 1]
    const isLast = next?.kind !== entry.kind || next.name !== entry.name
    const untilRevision = isLast ? Infinity : next.revision
    const isNeeded: boolean =
      entry.objectId === ''
        ? followsKept || revisions.some(({ number }) => number === entry.revision)
        : revisions.some(({ number }) => number >= entry.revision && number < untilRevision)
    if (!isNeeded) tx.remove('stackEntry', entry.id)
    followsKept = !isLast && (isNeeded ? entry.objectId !== '' : followsKept)
  }
}

/** Ends a stack's history, which releases what was kept for it. */
export function removeStack(tx: WriteTx, name: string): void {
  for (const { id } of entriesOf(tx, name)) tx.remove('stackEntry', id)
  tx.remove('stack', name)
}
