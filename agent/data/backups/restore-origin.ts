import { kindOf, notFound } from '#base/errors.js'
import type { Claim } from '#engine/volume/room.js'
import { checkVolumeName } from '#engine/volume/volume-record.js'
import type { JobCall, OrderOf, RestoreTarget } from '#model/backups/backup-jobs.js'
import { isDirectoryName } from '#model/backups/directory-name.js'
import { downloadSnapshot } from './download.js'
import { readManifestOf } from './manifest.js'
import { ResticRepository, type RepositoryDeps } from './repository.js'
import { isComplete, listStored, type BackupIdentity } from './snapshots.js'

export interface OriginSource {
  name: string
  labels: Record<string, string>
  bytes: number
  inodes: number
  isFile?: boolean | undefined
  optedOut?: string[] | undefined
}

/** A backup or a kept set from which a restore takes its data. */
export interface RestoreOrigin {
  sources: OriginSource[]
  /** Returns a source's directory, relative to the volumes' root, if it may become a volume without a copy. */
  findHome?(name: string): string | undefined
  /** Puts each of these sources at `FOLDER/NAME`, without waiting for the disk. Throws `NoRoomError`. */
  fetch(names: readonly string[], folder: string, call: JobCall): Promise<void>
}

export interface BackupOriginDeps extends RepositoryDeps {
  identity(): Promise<BackupIdentity>
}

/** Data that gets other names is a copy beside the original: a fork, the test of a backup, or a restore with `--as`. */
export function claimOf(targets: readonly RestoreTarget[]): Claim {
  return targets.some(({ from, to }) => from !== undefined && from !== to.name) ? 'copy' : 'live'
}

export async function openBackup(
  deps: BackupOriginDeps,
  order: OrderOf<'stage'>,
  names: string[],
  call: JobCall,
): Promise<RestoreOrigin> {
  const { snapshotId } = order
  for (const name of names) if (!isDirectoryName(name)) checkVolumeName(name)
  call.onProgress?.({ phase: 'opening' })
  const repository = await ResticRepository.prepare(deps, { ...order, ...call })
  const identity = await deps.identity()
  try {
    const { volumes, chain } = await readManifestOf(repository, snapshotId, names)
    return {
      sources: volumes,
      fetch: (some, folder, fetchCall) =>
        downloadSnapshot(
          { repository, snapshotId, chain, volumes: volumes.filter(({ name }) => some.includes(name)) },
          folder,
          claimOf(order.targets),
          fetchCall,
        ),
    }
  } catch (thrown) {
    if (kindOf(thrown) !== 'internal') throw thrown
    const stored = await listStored(repository, names, identity)
    if (stored.some((one) => isComplete(one) && one.backup.ID === snapshotId)) throw thrown
    throw notFound(
      `the repository has no restic snapshot ${snapshotId.slice(0, 8)} of ${names[0]}: restore another backup with --at`,
    )
  }
}
