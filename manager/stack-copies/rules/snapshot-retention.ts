/* Decides which snapshots may go before they expire. */
import { must } from '#base/assert.js'
import { conflict } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import { isUndoActor } from '#model/access/actor.js'
import { hourlySnapshotRules, listKept } from '#model/backups/retention.js'
import { hasRestoreEnded } from '#model/backups/stack-restore.js'
import type { SnapshotCause, StackSnapshot } from '#model/backups/stack-snapshot.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import { isWorkingDeployment, type StoredRevision } from '#model/stacks/stack-record.js'
import { findDefaultSnapshot } from './snapshot-choice.js'
import {
  isDropped,
  isFormer,
  isOfFailureAction,
  isRegular,
  listAllSnapshots,
  listKeepers,
  listSnapshots,
} from './snapshots.js'
import type { ReadTx } from '../../store/store.js'

const replacedMax = 100
/** The most that a stack keeps of each cause. Each has its description in the memory of every manager. */
const keptMax: Partial<Record<SnapshotCause, number>> = { deployment: 100, request: 20, rollback: replacedMax }
/** The limit for each other cause and state. */
const ofOthersMax = 5
const expendableMax = 200

export function isUsedByRestore(tx: ReadTx, { id }: StackSnapshot): boolean {
  return tx
    .list('stackRestore')
    .some(
      ({ backupId, restoreId, phase, isMixed }) =>
        (backupId === id || restoreId === id) && (isMixed || !hasRestoreEnded(phase)),
    )
}

/**
 * The snapshot from before the first of the deployments that have failed in a row. The later ones have data that a
 * failed migration may have damaged, so they must not push it out.
 */
function findSnapshotBeforeFailures(tx: ReadTx, stack: string): StackSnapshot | undefined {
  const all = listSnapshots(tx, stack)
  // A rollback without data leaves the data as the failed version has left it.
  const isSound = (one: StoredRevision): boolean =>
    all.some(({ cause, beforeRevision }) => cause === 'rollback' && beforeRevision === one.number) ||
    isWorkingDeployment(one)
  const lastWorked = tx.get('stack', stack)?.revisions.findLast(isSound)?.number ?? 0
  return all.find((one) => isKeptForDeployment(one) && one.beforeRevision > lastWorked)
}

const isKeptForDeployment = ({ cause, state }: StackSnapshot): boolean => cause === 'deployment' && state === 'kept'

function mayGo(tx: ReadTx, snapshot: StackSnapshot): boolean {
  const needed = [findSnapshotBeforeFailures(tx, snapshot.stack), findAdvisedSnapshot(tx, snapshot.stack)]
  return !isUsedByRestore(tx, snapshot) && !needed.some((one) => one?.id === snapshot.id)
}

/** After a rollback of the code, users may find that the data has to follow. So the rollback's snapshot spares that one. */
function findAdvisedSnapshot(tx: ReadTx, stack: string): StackSnapshot | undefined {
  const newest = tx.get('stack', stack)?.revisions.findLast(({ isScaling }) => !isScaling)
  if (!newest) return undefined
  const leavesIt = (one: StackSnapshot): boolean => isOfFailureAction(one) && one.description.revision >= newest.number
  const hasGoneBack =
    newest.cause === 'rollback' || isUndoActor(newest.actor) || listSnapshots(tx, stack).some(leavesIt)
  return hasGoneBack ? findDefaultSnapshot(tx, stack) : undefined
}

/**
 * The snapshots that a node may delete to make room for a new one, hourly ones first and else the oldest. Only those of
 * deployments and requests take the room of their like. A stack's newest snapshot, and the way back from its last deployment,
 * give way only to that of its next deployment.
 */
export function listExpendable(
  tx: ReadTx,
  nodeId: string,
  next: Pick<StackSnapshot, 'stack' | 'cause'>,
): StackSnapshot[] {
  const kept = tx
    .list('stackSnapshot')
    .filter((one) => isRegular(one) && one.state === 'kept' && !isDropped(one))
    .sort((a, b) => a.description.timeMs - b.description.timeMs || a.beforeRevision - b.beforeRevision)
  const spared = [kept, kept.filter(isKeptForDeployment)]
    .flatMap((some) => [...new Map(some.map((one) => [one.stack, one])).values()])
    .filter(({ stack }) => next.cause !== 'deployment' || stack !== next.stack)
  const others = kept.filter(
    (one) => !spared.includes(one) && listKeepers(one).some((keeper) => keeper.nodeId === nodeId),
  )
  const mayTakeAny = next.cause === 'deployment' || next.cause === 'request'
  return [...others.filter(isHourly), ...others.filter((one) => mayTakeAny && !isHourly(one))]
    .slice(0, expendableMax)
    .filter((one) => mayGo(tx, one))
}

const isHourly = ({ cause }: StackSnapshot): boolean => cause === 'hourly'

/** The hourly snapshots that their retention thins out, and the oldest others of a stack that has too many. */
export function listSurplus(tx: ReadTx, stack: string): StackSnapshot[] {
  const ended = listAllSnapshots(tx, stack).filter(
    (one) => one.state !== 'taking' && one.cause !== 'removal' && !hasReplacedData(one),
  )
  // A new stack must not push out the snapshots of the one that it has followed.
  return [...groupBy(ended, (one) => `${one.cause} ${one.state} ${isFormer(one)}`).values()].flatMap((alike) => {
    const { cause, state } = must(alike[0], 'a group has a member')
    if (cause === 'hourly' && state === 'kept') return listThinnedOut(alike).filter((one) => mayGo(tx, one))
    const excess = alike.length - ((state === 'kept' ? keptMax[cause] : undefined) ?? ofOthersMax)
    return excess > 0 ? alike.filter((one) => mayGo(tx, one)).slice(0, excess) : []
  })
}

/** It has the only copy of the writes that a restore has dropped. Those that a backup has replaced are in old copies. */
const hasReplacedData = ({ cause, state, keptId }: StackSnapshot): boolean =>
  cause === 'rollback' && state === 'kept' && keptId !== ''

export const mayKeepReplaced = (tx: ReadTx, stack: string): boolean =>
  listAllSnapshots(tx, stack).filter(hasReplacedData).length < replacedMax

/** Replaced data never makes way for more of it, so its limit refuses the next return to a snapshot. */
export function checkMayKeepReplaced(tx: ReadTx, stack: string): void {
  if (mayKeepReplaced(tx, stack)) return
  const replaced = listAllSnapshots(tx, stack).filter(hasReplacedData)
  const endMs = Math.min(...replaced.map(({ expiresAtMs }) => expiresAtMs))
  throw conflict(
    `stack ${stack} keeps the replaced data of ${replaced.length} restores, which is the limit. Wait until the first expires at ${describeTime(endMs)}, or open the moment with --as NAME`,
  )
}

function listThinnedOut(hourly: readonly StackSnapshot[]): StackSnapshot[] {
  const dated = hourly.map(({ id, description }) => ({ id, timeMs: description.timeMs }))
  const keptIds = new Set(listKept(dated, hourlySnapshotRules).map(({ id }) => id))
  return hourly.filter(({ id }) => !keptIds.has(id))
}
