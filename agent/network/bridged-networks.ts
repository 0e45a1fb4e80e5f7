import type { NetworkController } from '#engine/network/controller.js'
import { wantsHostBridge } from '#engine/network/drivers/overlay/host-bridges.js'
import type { StoredNetwork } from '#engine/network/endpoint.js'
import { isBridged, withBridged } from '#model/networks/bridged.js'
import type { ClusterTables } from './tables/cluster-tables.js'

export interface BridgedNetworksDeps {
  controller: NetworkController
  tables: ClusterTables
  /** Whether a task of this node that has yet to start its container needs the network. */
  isAwaited?: (networkId: string) => boolean
}

/** Keeps the host's bridges of overlay networks in step with the managers' tables. */
export class BridgedNetworks {
  /** Until the tables have arrived, the bridges of an earlier daemon stay. */
  private hasTables = false

  constructor(private readonly deps: BridgedNetworksDeps) {}

  /** A network may gain its bridge while it runs, and never loses it. A task has the network as it was at the task's creation. */
  withLatestLabel(network: StoredNetwork): StoredNetwork {
    const latest = this.deps.tables.networks.get(network.id)?.network.spec
    return latest && isBridged(latest) ? withBridged(network, true) : network
  }

  /** Call it after each update of the tables. It also removes what was left while the node was away. Never rejects. */
  async followTables(): Promise<void> {
    const { networks } = this.deps.controller
    this.hasTables = true
    for (const { id } of networks.all()) {
      const stored = networks.getUnlessLeaving(id)
      if (!stored) continue
      const latest = this.withLatestLabel(stored)
      if (isBridged(stored)) await this.release(id)
      else if (isBridged(latest)) await networks.attempt(stored, () => networks.ensureCluster(latest))
    }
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
