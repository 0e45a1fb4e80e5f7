import type { VolumeBackupStatus } from '#model/data/backup-status.js'
import { MetricsWriter } from './metrics-writer.js'

export const helps = {
  skep_volume_backup_failed: 'Whether the last scheduled backup of the volume has failed',
  skep_volume_backup_overdue: 'Whether a scheduled backup of the volume is overdue',
  skep_volume_backup_last_success_timestamp_seconds: 'The moment of the last good backup, in Unix seconds, or 0',
}

/** The state of each volume's scheduled backups. */
export function backupMetrics(all: readonly VolumeBackupStatus[]): string {
  const writer = new MetricsWriter(helps)
  for (const { volume, node, status } of all) {
    const labels = { volume, node_name: node.name }
    const lastMs = status.LastTime === undefined ? 0 : Date.parse(status.LastTime)
    writer.add('skep_volume_backup_failed', labels, Number(status.State === 'failed'))
    writer.add('skep_volume_backup_overdue', labels, Number(status.OverdueSince !== undefined))
    writer.add('skep_volume_backup_last_success_timestamp_seconds', labels, lastMs / 1000)
  }
  return writer.text()
}
