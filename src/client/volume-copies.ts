import type { DataProtection } from '#model/data/protection.js'
import type { CopyRestoreResult, EmptyRestoreResult, VolumeCopies } from '#model/data/volume-copy.js'
import type { Client } from './client.js'

/** Not in Docker's API: all places that have data of a volume. */
export class VolumeCopiesClient {
  constructor(private readonly client: Client) {}

  /** The node for which this client was made, if any. */
  get node(): string | undefined {
    return this.client.splitNode().node
  }

  /** A request for a node goes to the manager, which asks all nodes. */
  list(volume: string): Promise<VolumeCopies> {
    return this.client.splitNode().direct.json('GET', `/skep/v1/volumes/${encodeURIComponent(volume)}/copies`)
  }

  /** Makes a kept, unused or removed volume the live one. */
  restore(
    volume: string,
    options: { id: string; node?: string | undefined; alone?: boolean | undefined },
  ): Promise<CopyRestoreResult> {
    const { node, direct } = this.client.splitNode()
    const query = { ...options, node: options.node ?? node }
    return direct.json('POST', `/skep/v1/volumes/${encodeURIComponent(volume)}/restore-copy`, { query })
  }

  /** Gives the volume's tasks an empty one, and keeps the data aside. */
  restoreEmpty(
    volume: string,
    options: { node?: string | undefined; alone?: boolean | undefined },
  ): Promise<EmptyRestoreResult> {
    const { node, direct } = this.client.splitNode()
    const query = { ...options, node: options.node ?? node }
    return direct.json('POST', `/skep/v1/volumes/${encodeURIComponent(volume)}/restore-empty`, { query })
  }

  /** What the loss of a host would cost now, for the data of one service or of all. */
  listProtection(service?: string): Promise<DataProtection[]> {
    return this.client.splitNode().direct.json('GET', '/skep/v1/volume-protection', { query: { service } })
  }
}
