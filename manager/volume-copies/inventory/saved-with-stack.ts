import { placeSecretName } from '#model/backups/backup-place.js'
import { newestBackupOf } from '#model/backups/stack-backup-record.js'
import type { BackupRecord, LastBackup, ScheduleState } from '#model/data/backup-record.js'
import { cleanPath } from '#model/data/task-data.js'
import type { ServiceData } from './service-data.js'
import { groupSavedServices } from '../../stack-copies/rules/policy.js'
import { findSavedGroup, listStackData } from '../../stack-copies/rules/stack-data.js'
import type { ReadTx } from '../../store/store.js'

/** Data that the last backup of its stack has, with that backup in the form of a volume's own. */
export interface SavedWithStack extends ServiceData {
  record: Pick<BackupRecord, 'nodeId' | 'schedule'> & { last: LastBackup }
}

export function toLastBackup(
  { snapshotId: id, timeMs }: { snapshotId: string; timeMs: number },
  { settings: { repository } }: ScheduleState,
): LastBackup {
  return { repository, secret: placeSecretName, series: '', id, timeMs }
}

export function listSavedWithStacks(tx: ReadTx): SavedWithStack[] {
  return [...groupSavedServices(tx)].flatMap(([stack, services]) => {
    const row = tx.get('stackBackup', stack)
    if (!row?.last?.data.length) return []
    const { schedule } = row
    return listStackData(tx, stack, services).included.flatMap((data): SavedWithStack[] => {
      const group = findSavedGroup(newestBackupOf(row), data)
      if (!group) return []
      const { source, service, mount, nodeId } = data
      const last = toLastBackup(group, schedule)
      return [
        {
          kind: source.path === undefined ? 'volume' : 'path',
          source: source.path ?? source.name,
          target: cleanPath(mount.target),
          service: service.spec.name,
          nodeId,
          record: { nodeId: group.nodeId, schedule, last },
        },
      ]
    })
  })
}
