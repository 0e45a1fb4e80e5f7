/* What a restore keeps others from doing. */
import { isFromSnapshot, policyOf } from '#model/backups/restore-kind.js'
import { hasRestoreEnded, isPreparing, type RestorePart } from '#model/backups/stack-restore.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Task } from '#model/task.js'
import type { ReadTx } from '../../store/store.js'

export function hasMixedData(tx: ReadTx, stack: string): boolean {
  return tx.get('stackRestore', stack)?.isMixed === true
}

/** Why the task may not start yet. Undefined if no restore is in its way. */
export function waitForRestore(tx: ReadTx, task: Task): string | undefined {
  const { name, labels } = task.serviceAnnotations
  const restore = tx.get('stackRestore', labels[stackLabel] ?? '')
  if (!restore) return undefined
  if (restore.isMixed) return `waits until the data of its stack is restored${restore.error && `: ${restore.error}`}`
  const isLate = ({ lateUsers, nodeId }: RestorePart): boolean =>
    lateUsers.some(
      ({ service, slot }) => service === name && slot === task.slot && (slot > 0 || nodeId === task.nodeId),
    )
  return restore.revision > 0 && restore.parts.some(isLate)
    ? 'waits until the members with the newest data run'
    : undefined
}

/** The data that restores are about to replace. */
export function listClaimedParts(tx: ReadTx): (RestorePart & { stack: string })[] {
  return tx
    .list('stackRestore')
    .filter(({ phase, isMixed }) => isMixed || isPreparing(phase))
    .flatMap(({ stack, parts }) => parts.map((part) => ({ ...part, stack })))
}

/** Why these volumes or directories cannot leave the node at present. */
export function explainClaim(tx: ReadTx, nodeId: string, names: readonly string[]): string | undefined {
  const isClaimed = listClaimedParts(tx).some(
    (part) => part.nodeId === nodeId && part.names.some((name) => names.includes(name)),
  )
  return isClaimed ? 'its stack is being restored. Try again when that has ended' : undefined
}

/** Why the stack cannot be changed at present. `isUpkeep` stands for a change that keeps it serving while data is downloaded. */
export function explainRestore(tx: ReadTx, stack: string, isUpkeep: boolean): string | undefined {
  const restore = tx.get('stackRestore', stack)
  if (!restore || !(restore.isMixed || (isPreparing(restore.phase) && !isUpkeep))) return undefined
  if (hasRestoreEnded(restore.phase))
    return `the ${policyOf(restore).name} of stack ${stack} has broken off, so its nodes may have data of different moments. ${policyOf(restore).repair}`
  if (isFromSnapshot(restore))
    return `stack ${stack} is getting the data of a snapshot. Wait until that ${policyOf(restore).name} has ended`
  return `stack ${stack} is being restored from a backup. Wait for that, or run the restore's command again to see how far it is`
}
