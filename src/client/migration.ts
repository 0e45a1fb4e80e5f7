import type { Duplex } from 'node:stream'
import type { MigrationAnswers, MigrationStep } from '#model/hosts/migration.js'
import type { Client } from './client.js'

/** Not in Docker's API: a node's part in `skep migrate`. The caller chooses the id of its session. */
export class MigrationClient {
  constructor(private readonly client: Client) {}

  /** The session ends with the connection, or when nothing is written to it for `migrationSilenceMaxMs`. */
  async open(id: string, query: { socket: string; exclusive: boolean }): Promise<Duplex> {
    return (await this.client.hijack('POST', `/skep/v1/migrations/${id}/open`, { query })).socket
  }

  /** A connection to the Engine API of Docker on that node. */
  async connectDocker(id: string): Promise<Duplex> {
    return (await this.client.hijack('POST', `/skep/v1/migrations/${id}/connect`)).socket
  }

  runStep<Step extends MigrationStep>(id: string, step: Step): Promise<MigrationAnswers[Step['Kind']]> {
    return this.client.json('POST', `/skep/v1/migrations/${id}/step`, { body: step })
  }
}
