import { rfc3339 } from '#base/clock.js'
import { policyOf } from '#model/backups/restore-kind.js'
import { hasRestoreEnded, type StackRestore } from '#model/backups/stack-restore.js'
import type { ClusterEvent } from '#model/control.js'
import { withoutOutput } from '#model/monitoring/failure.js'
import { failureOfRestore } from '#model/monitoring/failure-of.js'
import { describeRestoreFailure } from '#model/monitoring/failure-text.js'
import { publicText } from '#model/monitoring/public-text.js'
import { actorAttributes } from './deployment-events.js'

/** A restore that begins again without a lost node is still the same one. */
const idOf = ({ firstId, restoreId }: StackRestore): string => firstId ?? restoreId

const outcomeOf = ({ phase }: StackRestore): string => (hasRestoreEnded(phase) ? phase : 'running')

/** One event when a restore begins, and one when it ends. The tests of backups and automatic rollbacks have none. */
export function restoreEvents(old: StackRestore | undefined, restore: StackRestore): ClusterEvent[] {
  const { id, meta, original, backupTimeMs, revision } = restore
  const { isThrowaway, source } = policyOf(restore)
  const outcome = outcomeOf(restore)
  if (isThrowaway || restore.only || (old && idOf(old) === idOf(restore) && outcomeOf(old) === outcome)) return []
  const failure = outcome === 'running' ? undefined : failureOfRestore(restore)
  const attributes = {
    outcome,
    source,
    ...(original !== id && { copy: 'true' }),
    ...(backupTimeMs > 0 && { moment: rfc3339(backupTimeMs) }),
    ...(revision > 0 && { revision: String(revision) }),
    ...actorAttributes(restore.actor),
    // The cause may name the original, which the users of a copy need not see.
    ...(failure && original === id && { reason: publicText(describeRestoreFailure(withoutOutput(failure))) }),
  }
  return [{ table: 'daemon', action: 'restore', id, name: id, timeMs: meta.updatedAtMs, attributes }]
}
