import { StatusError } from '#base/errors.js'
import type { VolumeBackup } from '#model/data/volume-backup.js'
import { stackLabel } from '#model/stacks/stack.js'
import { readManifest } from './manifest.js'
import type { ResticRepository } from './repository.js'
import type { StoredBackup } from './snapshots.js'

/* A request with a stack reaches only the volumes and backups that have its label. Stacks may share a repository. */

/** A backup as a stack sees it: with only its own volumes. */
export interface StackBackup extends StoredBackup {
  /** Whether it also holds volumes that are not the stack's. */
  hasOthers?: boolean
}

/** Those of the complete backups in which the volume is the stack's. A stack of another swarm only shares its name. */
export async function selectStackBackups(
  repository: ResticRepository,
  all: readonly StoredBackup[],
  { volume, stack }: { volume: string; stack: string },
): Promise<StackBackup[]> {
  // A volume keeps its stack's label, so one manifest stands for all backups of the same series.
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

/** Throws `forbidden` unless each of these labels of volumes is the stack's. The error names no other volume. */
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
