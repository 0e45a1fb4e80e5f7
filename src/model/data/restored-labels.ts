import { withoutServiceSchedule } from '../upgrade/volume-labels.js'
import { isBackupLabel, withoutBackupLabels, type Labels } from './backup-labels.js'

/**
 * The labels of a restored volume, where `newer` wins. A schedule is taken whole from one side, because a mix could
 * remove backups that the user keeps now, or be no valid schedule.
 */
export function mergeVolumeLabels(older: Labels, newer: Labels): Record<string, string> {
  const own = withoutServiceSchedule(newer)
  const hasSchedule = Object.keys(own).some(isBackupLabel)
  return { ...(hasSchedule ? withoutBackupLabels(older) : withoutServiceSchedule(older)), ...own }
}
