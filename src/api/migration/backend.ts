import type { Duplex } from 'node:stream'
import type { MigrationStep } from '#model/hosts/migration.js'

export interface MigrationRequest {
  id: string
  /** The path of Docker's socket on this host. */
  socket: string
  /** Only one such session is open at a time, and only its steps may change anything. */
  isExclusive: boolean
}

/** This host's part in `skep migrate`. Calls with the id of a session that has ended throw `conflict`. */
export interface MigrationBackend {
  open(request: MigrationRequest): AsyncDisposable
  connectDocker(id: string): Promise<Duplex>
  runStep(id: string, step: MigrationStep): Promise<object>
}
