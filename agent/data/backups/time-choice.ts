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
  const hasEnded = (one: Stored): boolean => {
    const series = seriesIn(one.backup, volume)
    return series !== ownSeries && one.backup === backups.findLast((backup) => seriesIn(backup, volume) === series)
  }
  // Between two of its series, the volume may have been promoted to another node, and have had a third one there.
  const ownLast = own.at(-1)
  if (ownLast && ownLast !== last && hasEnded(ownLast)) return { found: earlier, isOneVolume: false }
  if (own.length > 0 || !last) return { found: own, isOneVolume: true }
  return { found: earlier, isOneVolume: relativesOf(seriesIn(last.backup, volume)).length === earlier.length }
}
