import type { StackRestore } from '#model/backups/stack-restore.js'
import { groupsOfSlots, groupWith } from '../../data/moves/groups.js'
import { failoverAfterMs } from '../../data/moves/failover-loop.js'
import { findCopyObstacle } from '../../data/rules/failover-policy.js'
import type { Absence } from '../../orchestrator/cut-off-tasks.js'
import type { ReadTx } from '../../store/store.js'
import type { StandbyMoment } from '../rules/standby-moments.js'

/** Whether the leader would promote these standby copies by now, if no restore had replaced their services. */
export function isFailoverDue(
  tx: ReadTx,
  { parts }: StackRestore,
  { primaryId, volumes }: StandbyMoment,
  nowMs: number,
  past: Absence,
): boolean {
  // The records of the volumes still have the ids of the earlier services.
  const users = parts
    .flatMap((part) => part.users)
    .map(({ service, slot }) => ({ serviceId: tx.byName('service', service)?.id ?? '', slot }))
  const groups = groupsOfSlots(tx, primaryId, users)
  return [...new Set(volumes.map(({ standbyId }) => standbyId))].every((id) => {
    const standby = tx.get('volumeStandby', id)
    if (!standby || findCopyObstacle(tx, standby, nowMs)) return false
    return past.downForMs >= failoverAfterMs(tx, standby, groupWith(groups, standby.volumes).slots, nowMs, past)
  })
}
