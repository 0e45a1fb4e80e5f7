import type { BackupStatus } from '#model/data/backup-status.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { MetricsWriter } from '../metrics/metrics-writer.js'

/** What `doctor` says about this host's scheduled backups of the swarm. */
export function swarmBackupFindings(status: BackupStatus | undefined): Finding[] {
  if (!status) return []
  const last = status.LastTime === undefined ? 'there is none yet' : `the last good one is of ${status.LastTime}`
  const report = (Level: Finding['Level'], state: string, Remedy?: string): Finding[] => [
    {
      Check: 'swarm backup',
      Level,
      Message: `the backup of the swarm ${state}`,
      ...(Remedy !== undefined && { Remedy }),
    },
  ]
  if (status.State === 'failed')
    return report(
      'problem',
      `has failed (${last}): ${status.Error}`,
      `remove the cause: the next try is at ${status.NextTime}`,
    )
  if (status.State === 'overdue')
    return report(
      'problem',
      `is overdue since ${status.OverdueSince} (${last})`,
      `check that ${status.Repository} answers`,
    )
  return report('ok', `is next due at ${status.NextTime} (${last})`)
}

export const helps = {
  skep_swarm_backup_failed: "Whether this manager's last scheduled backup of the swarm has failed",
  skep_swarm_backup_overdue: "Whether this manager's scheduled backup of the swarm is overdue",
  skep_swarm_backup_last_success_timestamp_seconds: 'The moment of its last good backup, in Unix seconds, or 0',
}

export function swarmBackupMetrics(status: BackupStatus | undefined): string {
  if (!status) return ''
  const writer = new MetricsWriter(helps)
  const lastMs = status.LastTime === undefined ? 0 : Date.parse(status.LastTime)
  writer.add('skep_swarm_backup_failed', {}, Number(status.State === 'failed'))
  writer.add('skep_swarm_backup_overdue', {}, Number(status.OverdueSince !== undefined))
  writer.add('skep_swarm_backup_last_success_timestamp_seconds', {}, lastMs / 1000)
  return writer.text()
}
