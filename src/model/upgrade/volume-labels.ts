import { BackupLabel, withoutBackupLabels, type Labels } from '../data/backup-labels.js'

/**
 * The labels of a volume without the schedule of a service, which 0.4.0 has put there with `restore --empty`. The volume's
 * backups and copies have kept them. Only a service's schedule names a secret, and only a host's names a file.
 */
export function withoutServiceSchedule(labels: Labels): Record<string, string> {
  const isOfService = BackupLabel.secret in labels && !(BackupLabel.credentialsFile in labels)
  return isOfService ? withoutBackupLabels(labels) : { ...labels }
}
