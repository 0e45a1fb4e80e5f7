import type { DrillJson } from '#model/backups/backup-drill-json.js'
import type { Client } from './client.js'

const pathOf = (stack: string): string => `/skep/v1/stacks/${encodeURIComponent(stack)}/backup-test`

/** Not in Docker's API: tests the backups of stacks. */
export class BackupDrillsClient {
  constructor(private readonly client: Client) {}

  /** Starts a test, or joins the one that is under way. */
  request(stack: string): Promise<DrillJson> {
    return this.client.json('POST', pathOf(stack))
  }

  inspect(stack: string): Promise<DrillJson> {
    return this.client.json('GET', pathOf(stack))
  }
}
