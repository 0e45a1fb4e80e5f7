import { StatusError } from '#base/errors.js'
import type { VolumeBackup } from '#model/data/volume-backup.js'
import { stackLabel } from '#model/stacks/stack.js'
import { readManifest } from './manifest.js'
import type { ResticRepository } from './repository.js'
import type { StoredBackup } from './snapshots.js'

/*
 * Several stacks may share a repository. A deployer's request names a stack, and may only reach volumes that have this
 * stack's label, and their backups.
 */

/** A backup whose `Volumes` lists only those of one stack. */
export interface StackBackup extends StoredBackup {
  /** Whether the backup also has volumes that do not belong to the stack. */
  hasOthers?: boolean
}

/**
 * Selects the backups in which the volume has the stack's label. `all` has only complete backups. Those of other swarms
 * are left out, because a stack of the same name there is another stack.
 */
export async function selectStackBackups(
  repository: ResticRepository,
  all: readonly StoredBackup[],
  { volume, stack }: { volume: string; stack: string },
): Promise<StackBackup[]> {
  // The labels are in each backup's manifest, which takes a run of restic to read. A volume's stack never changes, so
  // only the newest manifest is read among backups of the same volumes and series.
  const ownBySeries = new Map<string, VolumeBackup['Volumes']>()
  const selected: StackBackup[] = []
  for (const stored of all.filter(({ backup }) => !backup.Foreign).toReversed()) {
    const { Volumes: volumes } = stored.backup
    const key = JSON.stringify(volumes)
    let own = ownBySeries.get(key)
    if (!own) {
      const names = volumes.map(({ Name }) => Name)
      const described = await readManifest(repository, stored, names)
      own = volumes.filter((_, at) => described[at]?.labels[stackLabel] === stack)
      ownBySeries.set(key, own)
    }
    if (own.some(({ Name }) => Name === volume))
      selected.push({ ...stored, backup: { ...stored.backup, Volumes: own }, hasOthers: own.length < volumes.length })
  }
  return selected.toReversed()
}

/**
 * Throws `forbidden` unless all volumes belong to the request's stack, if it has one. `labelSets` has the labels of each
 * volume. The error names only the requested volume, because the user may not know of the others.
 */
export function checkOfStack(
  { volume, stack }: { volume: string; stack?: string | undefined },
  labelSets: readonly Readonly<Record<string, string>>[],
  remedy: string,
): void {
  if (stack === undefined || labelSets.every((labels) => labels[stackLabel] === stack)) return
  throw new StatusError(
    'forbidden',
    `the stack ${stack} does not own volume ${volume}, or one that is backed up with it. ${remedy}`,
  )
}
