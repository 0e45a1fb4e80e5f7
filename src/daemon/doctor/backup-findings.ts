import { scheduleHoldRemedy, scheduleHoldText } from '#manager/activities/rules/schedule-hold.js'
import { describeBackupFault, type VolumeBackupStatus } from '#model/data/backup-status.js'
import type { Finding } from '#model/doctor-report.js'

export const scheduleHoldFinding: Finding = {
  Check: 'schedules',
  Level: 'warning',
  Message: scheduleHoldText,
  Remedy: scheduleHoldRemedy,
}

/** One finding for each scheduled backup that has failed or is overdue. */
export function backupFindings(all: readonly VolumeBackupStatus[]): Finding[] {
  return all.flatMap((one) => {
    const message = describeBackupFault(one)
    return message === undefined ? [] : { Check: 'backup', Level: 'problem', Message: message, Remedy: remedyFor(one) }
  })
}

function remedyFor({ volume, node, status }: VolumeBackupStatus): string {
  if (node.isDown) return `bring ${node.name} back, or run "skep volume restore ${volume} --node NODE"`
  if (status.State === 'overdue')
    return "it may still run, or wait for other backups. A service's volume also needs a leading manager"
  return `remove the cause, and try it with "skep volume backup ${volume}"`
}
