import type { NetworkController } from '#engine/network/controller.js'
import { wantsHostBridge } from '#engine/network/drivers/overlay/host-bridges.js'
import type { ClusterTables } from './tables/cluster-tables.js'

export interface BridgedNetworksDeps {
  controller: NetworkController
  tables: ClusterTables
  /** Whether a task of this node that has yet to start its container needs the network. */
  isAwaited?: (networkId: string) => boolean
}

/** Removes the host's bridges of overlay networks that the managers' tables no longer have. */
export class BridgedNetworks {
  /** Until the tables have arrived, the bridges of an earlier daemon stay. */
  private hasTables = false

  constructor(private readonly deps: BridgedNetworksDeps) {}

  /** Call it after each update of the tables. It also removes what was left while the node was away. Never rejects. */
  async followTables(): Promise<void> {
    this.hasTables = true
    for (const { id } of this.deps.controller.networks.all()) await this.release(id)
  }

  /** Removes the network if it has a bridge, and neither the tables nor a task have it. Never rejects. */
  async release(networkId: string): Promise<void> {
    const { controller, tables, isAwaited } = this.deps
    const network = controller.networks.getUnlessLeaving(networkId)
    if (!network || !wantsHostBridge(network) || !this.hasTables) return
    if (tables.networks.has(networkId) || isAwaited?.(networkId)) return
    await controller.networks.attempt(network, () => controller.networks.forgetCluster(networkId))
  }
}
