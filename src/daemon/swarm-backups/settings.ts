import { invalid, messageOf } from '#base/errors.js'
import { parseSchedule } from '#model/jobs/cron.js'
import { BackupLabel, type Labels } from '#model/data/backup-labels.js'
import { respellSchedules } from '#model/settings/spelling.js'
import type { DaemonFlags } from '../flags.js'

export type SwarmBackupFlags = Pick<DaemonFlags, Extract<keyof DaemonFlags, `swarm-backup-${string}`>>

const keepMax = 100_000

/** The daemon's settings as the labels that the scheduler of backups reads. Undefined without any. Throws `invalid`. */
export function swarmBackupLabels(flags: SwarmBackupFlags): Labels | undefined {
  const { 'swarm-backup-schedule': typed = '', 'swarm-backup-keep': keep } = flags
  const schedule = respellSchedules(typed)
  if (schedule === '') {
    if (!flags['swarm-backup-dir'] && !flags['swarm-backup-passphrase-file']) return undefined
    throw invalid('backups of the swarm need swarm-backup-schedule, such as "@daily"')
  }
  try {
    parseSchedule(schedule)
  } catch (thrown) {
    throw invalid(`swarm-backup-schedule: ${messageOf(thrown)}`, thrown)
  }
  if (!Number.isInteger(keep) || keep < 0 || keep > keepMax)
    throw invalid(`swarm-backup-keep must be a number from 1 to ${keepMax}, or 0 to keep all`)
  const needPath = (name: 'swarm-backup-dir' | 'swarm-backup-passphrase-file'): string => {
    const path = flags[name] ?? ''
    if (!path.startsWith('/')) throw invalid(`swarm-backup-schedule needs ${name}, as an absolute path`)
    return path
  }
  return {
    [BackupLabel.schedule]: schedule,
    [BackupLabel.repository]: needPath('swarm-backup-dir'),
    [BackupLabel.credentialsFile]: needPath('swarm-backup-passphrase-file'),
    ...(keep > 0 && { [BackupLabel.keep]: String(keep) }),
  }
}
