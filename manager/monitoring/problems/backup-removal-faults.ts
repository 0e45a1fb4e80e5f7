import { describeFailedRemoval } from '#model/backups/backup-removal.js'
import { titleOf, wholeSwarm } from '#model/backups/stack-backup-record.js'
import { swarmSubject, type Fault } from '#model/monitoring/problem.js'
import { listRemovals } from '../../stack-copies/rules/backup-removals.js'
import { retentionOf, undeletableRemedy } from '../../stack-copies/rules/retention.js'
import type { ReadTx } from '../../store/store.js'

/** Backups that should be gone, and are not. No data is at risk, so these are warnings. */
export function backupRemovalFaults(tx: ReadTx): Fault[] {
  const fault = { code: 'backup-not-removed', subject: swarmSubject, level: 'warning' } as const
  const failed = listRemovals(tx).filter(({ error }) => error !== '')
  const faults: Fault[] = failed.map((one) => ({
    ...fault,
    key: one.id,
    message: describeFailedRemoval(one, titleOf(one.stack)),
  }))
  if (tx.get('stackBackup', wholeSwarm)?.isExpiryRefused && retentionOf(tx) !== 'all')
    faults.push({
      ...fault,
      message: 'Old backups do not expire, because the credentials of the repository may not delete them.',
      remedy: `${undeletableRemedy}.`,
    })
  return faults
}
