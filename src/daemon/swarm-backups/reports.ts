import { describeLateBackup, type BackupStatus } from '#model/data/backup-status.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import { MetricsWriter } from '../metrics/metrics-writer.js'

/** What `doctor` says about this host's scheduled backups of the swarm. */
export function swarmBackupFindings(status: BackupStatus | undefined): Finding[] {
  if (!status) return []
  const { State, LastTime, NextTime = '', Repository } = status
  const Check = 'swarm backup'
  if (State !== 'failed' && State !== 'overdue') {
    const last = LastTime === undefined ? 'there is none yet' : `the last good one is from ${describeTime(LastTime)}`
    return [
      { Check, Level: 'ok', Message: `the next backup of the swarm is due at ${describeTime(NextTime)} (${last})` },
    ]
  }
  const Remedy =
    State === 'failed'
      ? `Fix the cause. The next attempt is at ${describeTime(NextTime)}.`
      : `Check that ${Repository} is reachable.`
  return [{ Check, Level: 'problem', Message: `The backup of the swarm ${describeLateBackup(status)}`, Remedy }]
}

export const helps = {
  skep_swarm_backup_failed:
    'Whether the last scheduled backup of the swarm has failed. A manager with a schedule of its own reports that one',
  skep_swarm_backup_overdue: 'Whether that backup of the swarm is overdue',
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
