import { covers } from '#model/access/grant.js'
import { matchesStack } from '#model/access/user.js'
import type { ReadTx } from '../../store/store.js'
import type { BackupPlan } from '../../data/rules/backup-plans.js'

/** The node of a deployer's backup checks the owner of its volumes, unless an admin has granted the volume. */
export function confinePlan(tx: ReadTx, plan: BackupPlan): BackupPlan {
  const { stack, ...unconfined } = plan
  if (stack === undefined) return plan
  const grants = tx.list('stackGrants').flatMap((record) => (matchesStack(record.id, stack) ? record.grants : []))
  return grants.some((grant) => covers(grant, { kind: 'volume', value: plan.volume })) ? unconfined : plan
}
