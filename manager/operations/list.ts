/* The running operations of all stacks, and the verdicts of their last ones. All of it follows from the loops' own records. */
import { createHash } from 'node:crypto'
import { rfc3339 } from '#base/clock.js'
import { groupBy } from '#base/group.js'
import { shortId } from '#base/short-id.js'
import type { Actor } from '#model/access/actor.js'
import { coversStack } from '#model/access/user.js'
import { newestBackupOf } from '#model/backups/stack-backup-record.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import type { OperationJson, StackOperationsJson } from '#model/stacks/stack-operations.js'
import { isThrowawayName } from '#model/stacks/stack-seal.js'
import { findRemovedStack, mayUseFormer } from '../stack-copies/rules/removed-stacks.js'
import { isDropped, isFormer, momentIdOf } from '../stack-copies/rules/snapshots.js'
import type { Steps } from '../store/steps.js'
import type { ReadTx } from '../store/store.js'
import { rightsOf } from '../users/rules/rights.js'
import { listStacksWithServices } from '../stacks/rules/members.js'
import { describeDeployment, findNewestChange } from './deployment.js'
import { describeRequestedSnapshot, listOtherWork } from './other-work.js'
import { describeRestore, findShownRestore } from './restore.js'

/** Has the stacks that the actor may see, by name. skep's own copies for tests and rehearsals are left out. */
export function* listStackOperations(tx: ReadTx, actor: Actor, nowMs: number): Steps<StackOperationsJson[]> {
  const rights = rightsOf(tx, actor)
  const snapshots = groupBy(
    tx.list('stackSnapshot').filter((one) => !isDropped(one)),
    ({ stack }) => stack,
  )
  const deployed = listStacksWithServices(tx)
  const names = new Set([
    ...deployed,
    ...[...tx.list('stackRestore'), ...tx.list('stackSource')].map(({ id }) => id),
    ...snapshots.keys(),
  ])
  const found: StackOperationsJson[] = []
  for (const stack of [...names].sort()) {
    if (!coversStack(rights, stack) || isThrowawayName(stack)) continue
    const subject = { stack, hasServices: deployed.has(stack), snapshots: snapshots.get(stack) ?? [] }
    found.push(yield* describeOperations(tx, subject, actor, nowMs))
    yield
  }
  return found
}

function* describeOperations(
  tx: ReadTx,
  { stack, hasServices, snapshots }: { stack: string; hasServices: boolean; snapshots: readonly StackSnapshot[] },
  actor: Actor,
  nowMs: number,
): Steps<StackOperationsJson> {
  const removal = findRemovedStack(tx, stack)
  const own = hasServices ? snapshots.filter((one) => !isFormer(one)) : []
  const restore = findShownRestore(tx, stack, hasServices)
  const change = hasServices ? findNewestChange(tx, stack) : undefined
  const operations = [
    restore && describeRestore(tx, restore, rightsOf(tx, actor)),
    change && change.number !== restore?.revision && (yield* describeDeployment(tx, stack, change, nowMs)),
    describeRequestedSnapshot(own),
    ...listOtherWork(tx, stack),
  ].flatMap((one) => one || [])
  const endMsOf = ({ Time = '' }: OperationJson): number => Date.parse(Time)
  const [last] = operations.filter(({ State }) => State !== 'running').sort((a, b) => endMsOf(b) - endMsOf(a))
  const undo =
    change?.restoredTimeMs !== undefined &&
    own.find(({ cause, state, beforeRevision: of }) => cause === 'rollback' && state === 'kept' && of === change.number)
  const mayReturn = removal?.state === 'kept' && mayUseFormer(tx, removal, actor)
  return {
    Stack: stack,
    Running: operations.filter(({ State }) => State === 'running'),
    ...(last && { Last: last }),
    ...(undo && { UndoMoment: momentIdOf(undo) }),
    ...(mayReturn && {
      Removed: { Time: rfc3339(removal.description.timeMs), KeptUntil: rfc3339(removal.expiresAtMs) },
    }),
    MomentsVersion: digestMoments(tx, stack, snapshots),
  }
}

/** Listing the moments reads the repository, so the progress of a snapshot or backup must not change the digest. */
function digestMoments(tx: ReadTx, stack: string, snapshots: readonly StackSnapshot[]): string {
  const backups = tx.get('stackBackup', stack)
  const facts = [
    snapshots.filter(({ state }) => state === 'kept').map(({ id, description }) => [id, description.timeMs]),
    newestBackupOf(backups)?.id,
    backups?.schedule.settings.repository,
  ]
  return shortId(createHash('sha256').update(JSON.stringify(facts)).digest('hex'))
}
