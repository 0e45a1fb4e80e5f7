import type { KeyValueStore } from '#base/key-value.js'
import { isSameSocket, type MigrationState } from '#model/hosts/migration.js'
import { stackLabel } from '#model/stacks/stack.js'
import type { Task } from '#model/task.js'

/** The state that the last `skep migrate` sent to this node. */
export interface MigrationRecord {
  dockerSocket: string
  /** Empty if the host is not in Docker's swarm. */
  dockerNodeId: string
  ownSocket: string
  states: MigrationState[]
}

export function readMigrationRecord(db: KeyValueStore): MigrationRecord | undefined {
  return db.bucket<MigrationRecord>('migration').get('record')
}

export function writeMigrationRecord(db: KeyValueStore, record: MigrationRecord): Promise<void> {
  return db.bucket<MigrationRecord>('migration').put('record', record)
}

/**
 * The path that a task gets for the source of a bind mount. A proxy that has come from Docker has to see skep's
 * services, while its Compose file still names Docker's socket.
 */
export function resolveBindSource(db: KeyValueStore, { serviceAnnotations }: Task, source: string): string {
  const record = readMigrationRecord(db)
  if (!record || !isSameSocket(source, record.dockerSocket)) return source
  const name = serviceAnnotations.labels[stackLabel] ?? serviceAnnotations.name
  return record.states.some(({ Names }) => Names.includes(name)) ? record.ownSocket : source
}
