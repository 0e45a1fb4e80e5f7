import type { VolumeBackup } from './volume-backup.js'

type Listed = Pick<VolumeBackup, 'Volumes' | 'NodeID'>

export function seriesIn({ Volumes }: Pick<VolumeBackup, 'Volumes'>, volume: string): string | undefined {
  return Volumes.find(({ Name }) => Name === volume)?.Series
}

/**
 * The series and those that follow it in the list. A volume that is removed and made anew begins another series, on the
 * node that has made its last backup. A volume of that name on any other node is a stranger. Give the newest backup first
 * to find the series that came before.
 */
export function followSeries(
  backups: readonly Listed[],
  volume: string,
  series: string | undefined,
): Set<string | undefined> {
  const followed = new Set([series])
  let nodeId: string | undefined
  for (const backup of backups) {
    if (backup.NodeID === nodeId) followed.add(seriesIn(backup, volume))
    else if (followed.has(seriesIn(backup, volume))) nodeId = backup.NodeID
  }
  return followed
}
