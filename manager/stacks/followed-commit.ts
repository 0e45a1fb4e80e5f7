import { conflict } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import type { ChangeRequest } from '#model/stacks/change-plan.js'
import { isGitFollower, shortCommit } from '#model/stacks/stack-source.js'
import { membersOf } from './members.js'
import { isFromStackFile } from './rules/file-objects.js'
import { listFailedDigests, sourceOf } from './rules/source.js'
import type { ReadTx, WriteTx } from '../store/store.js'

/**
 * Notes in the transaction of a follower's deployment that its commit is applied, so that no leader applies it again.
 * Throws `conflict` for a commit that is not due: another leader has applied it, or users have changed the source.
 */
export function recordFollowedCommit(
  tx: WriteTx,
  { stack = '', commit = '' }: ChangeRequest,
  revision: number | undefined,
): void {
  const source = sourceOf(tx, stack)
  if (source?.head?.state !== 'deploying' || source.head.commit !== commit)
    throw conflict(`commit ${shortCommit(commit)} is no longer to be deployed to stack ${stack}`)
  const { approval: _, ...rest } = source
  tx.update('stackSource', {
    ...rest,
    head: { ...source.head, state: 'applied' },
    applied: { commit, digest: source.head.digest, ...(revision !== undefined && { revision }) },
    failedDigests: listFailedDigests(tx, source),
  })
}

/**
 * Ends the following of a stack that the transaction removes, or the next commit would bring it back. A secret may
 * outlast the stack, and the removal of one service leaves its network.
 */
export function unfollowIfRemoved(tx: WriteTx, stack: string, actor: Actor): void {
  const exists = (state: ReadTx): boolean =>
    membersOf(state, stack, 'service').length > 0 ||
    membersOf(state, stack, 'network').some((network) => isFromStackFile(state, 'network', network))
  if (sourceOf(tx, stack) && !isGitFollower(actor) && exists(tx.base) && !exists(tx)) tx.remove('stackSource', stack)
}
