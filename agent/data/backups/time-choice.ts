import { followSeries, seriesIn } from '#model/data/backup-lineage.js'
import type { VolumeBackup } from '#model/data/volume-backup.js'

/**
 * The backups up to a time that a restore chooses from, if there are any. `all` has the oldest first. They are of the
 * volume with `ownSeries` and of those that it has replaced or been replaced by. Failing that, they are of any volume.
 */
export function listUpTo<Stored extends { backup: VolumeBackup }>(
  all: readonly Stored[],
  { volume, atMs }: { volume: string; atMs: number },
  ownSeries: string | undefined,
): { found: Stored[]; isOneVolume: boolean } {
  const backups = all.map(({ backup }) => backup)
  const earlier = all.filter(({ backup }) => Date.parse(backup.Time) <= atMs)
  const relativesOf = (series: string | undefined): Stored[] => {
    const related = [backups, backups.toReversed()].flatMap((list) => [...followSeries(list, volume, series)])
    return earlier.filter(({ backup }) => related.includes(seriesIn(backup, volume)))
  }
  const own = relativesOf(ownSeries)
  const last = earlier.at(-1)
  if (own.length > 0 || !last) return { found: own, isOneVolume: true }
  return { found: earlier, isOneVolume: relativesOf(seriesIn(last.backup, volume)).length === earlier.length }
}
