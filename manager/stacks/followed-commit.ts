import { conflict } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import { mayReturnTo, type StoredRevision } from '#model/stacks/stack-record.js'
import { isGitFollower, shortCommit } from '#model/stacks/stack-source.js'
import { membersOf } from './rules/members.js'
import { isWatched } from './outcome.js'
import { hasServicesOrNetworks } from './rules/existence.js'
import { explainHold } from './rules/hold.js'
import { isProtected } from './rules/protection.js'
import { listFailedDigests, sourceOf, withDigest } from './rules/source.js'
import { entriesOf } from './rules/stack-entries.js'
import { findBase, findRunning, listKnownRevisions } from './rules/running.js'
import type { ReadTx, WriteTx } from '../store/store.js'

/**
 * Notes in the transaction of a follower's deployment that its commit is applied, so that no leader applies it again.
 * Throws `conflict` for a commit that is not due: another leader has applied it, or users have changed the source.
 */
export function recordFollowedCommit(
  tx: WriteTx,
  { stack = '', commit = '' }: ChangeRequest,
  made: number | undefined,
): void {
  const source = sourceOf(tx, stack)
  if (source?.head?.state !== 'deploying' || source.head.commit !== commit)
    throw conflict(`commit ${shortCommit(commit)} is no longer to be deployed to stack ${stack}`)
  // A commit that changes nothing gets the verdict of the last commit that has changed the services.
  const revision = made ?? findWatchedCommit(tx, stack)?.number
  const { approval: _, ...rest } = source
  tx.update('stackSource', {
    ...rest,
    head: { ...source.head, state: 'applied' },
    applied: { commit, digest: source.head.digest, ...(revision !== undefined && { revision }) },
    failedDigests: listFailedDigests(tx, source),
  })
}

/**
 * Whether a commit that changes no service needs a revision anyway. That is so if users have made the services like this,
 * as when a hotfix is committed. Otherwise the stack would go on differing from the commit before.
 */
export function adoptsChanges(tx: ReadTx, stack: string, actor: Actor): boolean {
  const source = isGitFollower(actor) ? sourceOf(tx, stack) : undefined
  if (!source || membersOf(tx, stack, 'service').length === 0 || findWatchedCommit(tx, stack)) return false
  const base = findBase(listKnownRevisions(tx, source), Infinity)
  return !isGitFollower(base?.actor) || findRunning(tx, source)?.differences.length !== 0
}

/** The newest revision, if a commit has made it and it has not worked yet. */
function findWatchedCommit(tx: ReadTx, stack: string): StoredRevision | undefined {
  const last = tx.get('stack', stack)?.revisions.at(-1)
  return last && isGitFollower(last.actor) && isWatched(last) ? last : undefined
}

/**
 * Notes if a rollback of the stack, or of these services, undoes the commit that was applied last. A rollback that brings
 * it back forgives it.
 */
export function recordRollback(tx: WriteTx, stack: string, rollbackTo: number | undefined, services: string[]): void {
  const source = sourceOf(tx, stack)
  if (!source?.applied?.digest) return
  const { digest, revision } = source.applied
  const revisions = tx.get('stack', stack)?.revisions ?? []
  // A commit without a revision has found the services as an earlier one left them.
  const own = revision ?? revisions.findLast((one) => isGitFollower(one.actor) && mayReturnTo(one))?.number ?? 0
  const isFromCommit = (name: string): boolean =>
    entriesOf(tx, stack, 'service', name).findLast(({ action }) => action !== 'unchanged')?.revision === own
  const upToTarget = revisions.filter(({ number }) => number >= own && number <= (rollbackTo ?? 0))
  // A change of single objects may be the rollback of a service.
  const isKnown = upToTarget[0]?.number === own && upToTarget.every((one) => one.cause !== 'requests' || one.isScaling)
  if (rollbackTo === undefined ? services.some(isFromCommit) : leadsBefore(revisions, own, rollbackTo))
    tx.update('stackSource', { ...source, failedDigests: withDigest(source.failedDigests, digest) })
  else if (isKnown && source.failedDigests.includes(digest))
    tx.update('stackSource', { ...source, failedDigests: source.failedDigests.filter((one) => one !== digest) })
}

/** Whether the revision `target` lacks the change of the revision `own`: it is older, or follows a rollback that does. */
function leadsBefore(revisions: readonly StoredRevision[], own: number, target: number): boolean {
  const between = revisions.findLast(({ number, cause }) => cause === 'rollback' && number > own && number <= target)
  return between?.rollbackTo === undefined ? target < own : leadsBefore(revisions, own, between.rollbackTo)
}

/** Ends the following of a stack that the transaction removes, or the next commit would bring it back. */
export function unfollowIfRemoved(tx: WriteTx, stack: string, actor: Actor): void {
  const exists = (state: ReadTx): boolean => hasServicesOrNetworks(state, stack)
  if (!sourceOf(tx, stack) || isGitFollower(actor) || !exists(tx.base) || exists(tx)) return
  // Neither guard refuses a rollback, or the removal of a last network.
  if (!isProtected(tx, stack) && explainHold(tx.base, stack, actor) === undefined) tx.remove('stackSource', stack)
}
