/** The copies of anonymous volumes that have come from Docker. New tasks get them until their stack's move has ended. */
import type { Bucket, KeyValueStore } from '#base/key-value.js'
import type { AnonymousVolume, MigrationState } from '#model/hosts/migration-entry.js'
import { isOneOff } from '#model/jobs/one-off.js'
import type { Task } from '#model/task.js'

/** The bucket's keys are the names of the volumes. */
const bucketOf = (db: KeyValueStore): Bucket<AnonymousVolume> => db.bucket('migration-volumes')

export async function addCarriedVolumes(db: KeyValueStore, volumes: readonly AnonymousVolume[]): Promise<void> {
  for (const volume of volumes) await bucketOf(db).put(volume.Name, volume)
}

/** Keeps only those of services that are about to start in skep. Each attempt at a move adds its own after `leaving-docker`. */
export async function dropCarriedVolumes(db: KeyValueStore, states: readonly MigrationState[]): Promise<void> {
  const starting = states.flatMap(({ Phase, Services }) => (Phase === 'starting-in-skep' ? Services : []))
  for (const { key, value } of bucketOf(db).list())
    if (!starting.includes(value.Service)) await bucketOf(db).delete(key)
}

export function findCarriedVolumes(db: KeyValueStore, { serviceAnnotations, slot }: Task): AnonymousVolume[] {
  if (isOneOff(serviceAnnotations)) return []
  return bucketOf(db)
    .list()
    .flatMap(({ value }) => (value.Service === serviceAnnotations.name && value.Slot === slot ? value : []))
}
