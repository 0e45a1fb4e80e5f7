import type { VolumeCopies } from '#model/data/volume-copy.js'
import type { Client } from './client.js'

/** Not in Docker's API: all places that have data of a volume. Needs skep 0.3.0 or later. */
export class VolumeCopiesClient {
  constructor(private readonly client: Client) {}

  /** A request for a node goes to the manager, which asks all nodes. */
  list(volume: string): Promise<VolumeCopies> {
    return this.client.splitNode().direct.json('GET', `/skep/v1/volumes/${encodeURIComponent(volume)}/copies`)
  }
}
