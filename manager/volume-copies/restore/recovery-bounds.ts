/* Which backups of a volume count in the recovery of a swarm. */
import { momentMsOf, type VolumeCopy } from '#model/data/volume-copy.js'
import { isRuledOut, type RestoreOrder } from '#model/data/volume-restore.js'
import { findBackupRecords, type LostGroup } from './lost-volumes.js'
import { listRecordedBackups } from '../../data/rules/recorded-backups.js'
import { findRecovery } from '../../stack-copies/rules/recovery.js'
import type { ReadTx } from '../../store/store.js'

export type Bounds = Pick<RestoreOrder, 'sourceId' | 'backupTimeMs' | 'recovery'>

/** The store never forgets a recovery, but a later failover or restore is no part of it. */
export function findBounds(tx: ReadTx, group: Pick<LostGroup, 'volumes' | 'sourceId' | 'pending'>): Bounds {
  const [{ sourceId }, { backupTimeMs, isFailover }, recovery] = [group, group.pending, findRecovery(tx)]
  if (isFailover || recovery?.stateTimeMs !== backupTimeMs) return { sourceId, backupTimeMs }
  const recorded = findBackupRecords(tx, group).flatMap(listRecordedBackups)
  const [knownMs, { untilMs }] = [Math.max(0, ...recorded.map(({ timeMs }) => timeMs)), recovery]
  return { sourceId, backupTimeMs, recovery: { knownMs, ...(untilMs !== undefined && { untilMs }) } }
}

export function isWithinBounds(copy: VolumeCopy, bounds: Bounds): boolean {
  return copy.Kind !== 'backup' || !isRuledOut({ timeMs: momentMsOf(copy), nodeId: copy.NodeID }, bounds)
}
