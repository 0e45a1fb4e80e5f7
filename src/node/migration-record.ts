import type { KeyValueStore } from '#base/key-value.js'
import { isSameSocket } from '#model/hosts/migration.js'
import type { Entry, MigrationState } from '#model/hosts/migration-entry.js'

/** The state that the last `skep migrate` sent to this node. */
export interface MigrationRecord {
  dockerSocket: string
  /** Empty if the host is not in Docker's swarm. */
  dockerNodeId: string
  ownSocket: string
  states: MigrationState[]
}

/** The migrations of this host's Compose projects and containers that share nothing with a swarm. */
export interface HostJournal {
  dockerSocket: string
  ownSocket: string
  states: Entry[]
}

export function readMigrationRecord(db: KeyValueStore): MigrationRecord | undefined {
  return db.bucket<MigrationRecord>('migration').get('record')
}

export function writeMigrationRecord(db: KeyValueStore, record: MigrationRecord): Promise<void> {
  return db.bucket<MigrationRecord>('migration').put('record', record)
}

export function readHostJournal(db: KeyValueStore): HostJournal | undefined {
  return db.bucket<HostJournal>('migration').get('journal')
}

export function writeHostJournal(db: KeyValueStore, journal: HostJournal): Promise<void> {
  return db.bucket<HostJournal>('migration').put('journal', journal)
}

/** Docker's data directory at the time of the last migration. */
export function readDockerRoot(db: KeyValueStore): string | undefined {
  return db.bucket<string>('migration').get('docker-root')
}

export function writeDockerRoot(db: KeyValueStore, path: string): Promise<void> {
  return db.bucket<string>('migration').put('docker-root', path)
}

/**
 * Replaces Docker's socket by skep's for a stack, project or container that has moved. A proxy that has come from Docker
 * has to see what skep runs, while its Compose file still names Docker's socket.
 */
export function resolveSocket(db: KeyValueStore, name: string, source: string): string {
  const record = [readMigrationRecord(db), readHostJournal(db)].find(
    (one) => one && isSameSocket(source, one.dockerSocket) && one.states.some(({ Names }) => Names.includes(name)),
  )
  return record?.ownSocket ?? source
}
