import { rfc3339 } from '#base/clock.js'
import { nameAuthor } from '#model/access/actor.js'
import { coversStack, type Rights } from '#model/access/user.js'
import {
  describeKeptData,
  describeRestored,
  describeRestoreError,
  describeRestoreProgress,
  measureRestore,
} from '#model/backups/restore-progress.js'
import { encodeRestore } from '#model/backups/restore-requests.js'
import { hasRestoreEnded, isPreparing, withFailure, type StackRestore } from '#model/backups/stack-restore.js'
import { withoutOutput } from '#model/monitoring/failure.js'
import { failureOfRestore } from '#model/monitoring/failure-of.js'
import type { OperationJson } from '#model/stacks/stack-operations.js'
import { getRestore } from '../stack-copies/restore/get-restore.js'
import { findRemovedStack } from '../stack-copies/rules/removed-stacks.js'
import type { ReadTx } from '../store/store.js'

/** A restore's record outlives its stack by a day. The volumes that go back with a failed deployment are part of that. */
export function findShownRestore(tx: ReadTx, stack: string, hasServices: boolean): StackRestore | undefined {
  const restore = tx.get('stackRestore', stack)
  if (!restore || restore.only) return undefined
  if (!hasRestoreEnded(restore.phase)) return getRestore(tx, stack)
  const isGone = restore.revision > 0 && !hasServices
  const removedAtMs = findRemovedStack(tx, stack)?.description.timeMs ?? 0
  return isGone || removedAtMs > restore.changedAtMs ? undefined : getRestore(tx, stack)
}

export function describeRestore(tx: ReadTx, restore: StackRestore, rights: Rights): OperationJson {
  const { stack, original, phase, undoMoment } = restore
  const whole = failureOfRestore(restore)
  // The cause may name the original of a copy.
  const failure = coversStack(rights, original)
    ? whole
    : whole && { kind: 'error' as const, detail: 'ask an admin why' }
  const json = encodeRestore(withFailure(restore, failure && withoutOutput(failure)))
  const isCopy = stack !== original
  const common = { ID: json.ID, Kind: isCopy ? 'copy' : 'restore', By: nameAuthor(restore.actor) } as const
  const [, { doneBytes: DoneBytes, totalBytes: TotalBytes }] = measureRestore(json)
  if (!hasRestoreEnded(phase))
    return {
      ...common,
      State: 'running',
      Message:
        `${isCopy ? 'Opening the copy' : 'Restoring'} ${stack}… ${describeRestoreProgress(json, () => '')}`.trim(),
      Time: rfc3339(restore.startedAtMs),
      ...(TotalBytes > 0 && { Progress: { DoneBytes, TotalBytes } }),
      ...(isPreparing(phase) && { IsCancellable: true }),
    }
  const verdict = (phase === 'done' ? describeRestored : describeRestoreError)(json, stack)
  const mayUndo = undoMoment !== undefined && tx.get('stackSnapshot', restore.restoreId)?.state === 'kept'
  return {
    ...common,
    State: phase === 'done' || phase === 'cancelled' ? phase : 'failed',
    Message: `${verdict.trim()}\n${describeKeptData(json)}`.trim(),
    Time: rfc3339(restore.changedAtMs),
    ...(mayUndo && { Undo: { Moment: undoMoment } }),
  }
}
