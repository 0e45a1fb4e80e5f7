import { covers } from '#model/access/grant.js'
import { matchesStack } from '#model/access/user.js'
import { stackBackupsSince } from '#model/data/volume-backup.js'
import { runsAtLeast } from '#model/release.js'
import type { ReadTx } from '../../store/store.js'
import type { BackupPlan } from '../rules/backup-plans.js'

/** A deployer's backup runs only on a node that checks the owner of its volumes, unless an admin has granted the volume. */
export function confinePlan(tx: ReadTx, plan: BackupPlan): BackupPlan {
  const { stack, ...unconfined } = plan
  if (stack === undefined) return plan
  const grants = tx.list('stackGrants').flatMap((record) => (matchesStack(record.id, stack) ? record.grants : []))
  if (grants.some((grant) => covers(grant, { kind: 'volume', value: plan.volume }))) return unconfined
  const node = tx.get('node', plan.nodeId)
  if (!node || runsAtLeast(node, stackBackupsSince)) return plan
  return { ...plan, problem: `a deployer's backups need skep ${stackBackupsSince} on ${plan.nodeName}: upgrade it` }
}
