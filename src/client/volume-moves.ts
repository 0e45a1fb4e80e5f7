import type {
  DrainPlanJson,
  PromotionPlanJson,
  VolumeMoveDetails,
  VolumeMoveJson,
} from '#model/data/volume-move-json.js'
import type { Client } from './client.js'

/** Not in Docker's API: moves of local volumes between nodes. Needs a manager. */
export class VolumeMovesClient {
  constructor(private readonly client: Client) {}

  /** `from` is needed only if several nodes have a volume of that name. */
  start(volume: string, node: string, from?: string): Promise<VolumeMoveJson> {
    return this.client.json('POST', `/skep/v1/volumes/${encodeURIComponent(volume)}/move`, { query: { node, from } })
  }

  /** Makes a new volume from a directory of the node. */
  startFromDirectory(node: string, directory: string, volume: string): Promise<VolumeMoveJson> {
    const query = { node, from: node, directory }
    return this.client.json('POST', `/skep/v1/volumes/${encodeURIComponent(volume)}/move`, { query })
  }

  /** Says what `promote` would do and lose. Changes nothing. */
  planPromotion(volume: string, from?: string): Promise<PromotionPlanJson> {
    const query = { from, dryRun: true }
    return this.client.json('POST', `/skep/v1/volumes/${encodeURIComponent(volume)}/promote`, { query })
  }

  /** Goes on with the standby copy of a volume whose node, `from`, is down. */
  promote(volume: string, from?: string): Promise<VolumeMoveJson> {
    return this.client.json('POST', `/skep/v1/volumes/${encodeURIComponent(volume)}/promote`, { query: { from } })
  }

  /** The moves that are under way or have ended lately, the oldest first. */
  list(): Promise<VolumeMoveJson[]> {
    return this.client.json('GET', '/skep/v1/volume-moves')
  }

  inspect(id: string): Promise<VolumeMoveDetails> {
    return this.client.json('GET', `/skep/v1/volume-moves/${encodeURIComponent(id)}`)
  }

  cancel(id: string): Promise<VolumeMoveJson> {
    return this.client.json('POST', `/skep/v1/volume-moves/${encodeURIComponent(id)}/cancel`)
  }

  /** Says what a drain of the node would move. Changes nothing. */
  planDrain(node: string): Promise<DrainPlanJson> {
    return this.client.json('GET', `/skep/v1/nodes/${encodeURIComponent(node)}/drain-plan`)
  }
}
