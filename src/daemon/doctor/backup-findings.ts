import { asSentence } from '#base/sentence.js'
import { backupRemedy, describeBackupFault, type VolumeBackupStatus } from '#model/data/backup-status.js'
import type { Finding } from '#model/monitoring/doctor-report.js'

/** One finding for each scheduled backup of this host that has failed or is overdue. */
export function backupFindings(all: readonly VolumeBackupStatus[]): Finding[] {
  return all.flatMap((one): Finding[] => {
    const fault = describeBackupFault(one)
    if (fault === undefined) return []
    const Message = asSentence(fault)
    const Subject = { Kind: 'volume', ID: one.volume, Name: one.volume } as const
    return [
      { Check: 'backup', Level: 'problem', Message, Remedy: backupRemedy(one), Code: 'host-backup-late', Subject },
    ]
  })
}
