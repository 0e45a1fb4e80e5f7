import { listSome } from '#base/list-some.js'
import { isOnBtrfs, isSubvolume, readSubvolumeUuid } from '#engine/kernel/btrfs.js'
import { programEnvironment } from '#engine/volume/programs.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import { backupSeriesLabel } from '#model/data/volume-backup.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { exec } from '#sys/exec.js'

const namedMax = 5

/** A btrfs snapshot has an empty directory in the place of each subvolume, so it looks like a backup and is none. */
export async function snapshotFindings(
  volumes: Pick<VolumeStore, 'root' | 'folder' | 'isPlainFolder' | 'listLabels'>,
): Promise<Finding[]> {
  if (!isOnBtrfs(volumes.root)) return []
  const snapshotted = await listSnapshotted(volumes.root)
  if (!snapshotted.has(readSubvolumeUuid(volumes.root))) return []
  const isLeftOut = (folder: string): boolean => isSubvolume(folder) && !snapshotted.has(readSubvolumeUuid(folder))
  const names = [...volumes.listLabels()]
    .flatMap(([name, labels]) => (backupSeriesLabel in labels ? [] : name))
    .filter((name) => volumes.isPlainFolder(name) && isLeftOut(volumes.folder(name)))
    .sort()
  if (names.length === 0) return []
  return [
    {
      Check: 'btrfs snapshots',
      Level: 'warning',
      Code: 'volume-not-in-snapshots',
      Message: `Your btrfs snapshots of ${volumes.root} leave out ${listSome(names, namedMax)}. Each of these volumes is a subvolume.`,
      Remedy: `Take snapshots of ${volumes.folder('NAME')} too, or back the volumes up with "skep volume backup".`,
    },
  ]
}

/** Returns the UUIDs of the subvolumes of which other programs keep snapshots. See `list` in btrfs-subvolume(8). */
async function listSnapshotted(folder: string): Promise<Set<string>> {
  const { stdout } = await exec('btrfs', ['subvolume', 'list', '-q', folder], { env: programEnvironment(process.env) })
  const uuids = new Set<string>()
  for (const [, uuid = '', path = ''] of stdout.matchAll(/ parent_uuid ([\da-f-]{36}) path (.*)/g))
    if (!/(^|\/)\.(captures|moments)\//.test(path)) uuids.add(uuid.replaceAll('-', ''))
  return uuids
}
