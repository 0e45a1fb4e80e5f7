import type { BackupCatalog, CatalogListing } from '#model/backups/backup-catalog.js'
import type { RecoveryChoice } from '#model/backups/recovery-choice.js'
import type { RecoveryPlan } from '#model/backups/swarm-recovery.js'
import { describeShortfalls, noBackupNote } from './backup-notes.js'
import { chooseBackups } from './begin-recovery.js'
import { compareUnrecorded } from './unrecorded-data.js'
import { sealOf } from '../../stacks/rules/seal.js'
import type { ReadTx } from '../../store/store.js'
import { listServicesOf, withNewerData } from '../rules/recovery.js'

/** Lists the backups that a recovery would restore. It ignores copies on the nodes, which only the recovered swarm can ask. */
export async function planStacks(
  catalog: Pick<BackupCatalog, 'readStack'>,
  state: { view: ReadTx; timeMs: number },
  { backups, untilMs }: RecoveryChoice,
  { unrecorded = [] }: CatalogListing,
): Promise<RecoveryPlan['Stacks']> {
  const { view } = state
  const stacks: RecoveryPlan['Stacks'] = []
  for (const { name: Name, backup } of chooseBackups(view, backups, state.timeMs)) {
    if (sealOf(view, Name)) continue
    if (backup) {
      const saved = await catalog.readStack(backup.id)
      const { newerData, notes, doubts } = compareUnrecorded(view, saved, unrecorded, untilMs)
      const Backup = {
        ID: backup.id,
        Time: new Date(backup.timeMs).toISOString(),
        Bytes: backup.bytes,
        ...(backup.revision > 0 && { Revision: backup.revision }),
      }
      const Notes = [...doubts, ...notes, ...describeShortfalls(withNewerData(saved, newerData), [])]
      stacks.push({ Name, Backup, Notes })
    } else if (listServicesOf(view, Name).length > 0)
      stacks.push({ Name, Notes: [Name === '' ? "Their images and data come with the swarm's state." : noBackupNote] })
  }
  return stacks
}
