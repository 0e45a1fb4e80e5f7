import type { CsiDrivers } from '#agent/data/csi/drivers.js'
import type { NodeVolumes } from '#agent/data/csi/node-volumes.js'
import type { AttachedNetworks } from '#agent/executor/attached-networks.js'
import type { ClusterTables } from '#agent/network/tables/cluster-tables.js'
import type { Engine } from '#engine/containers/engine.js'
import type { StateDb } from '#engine/containers/state-db.js'
import type { EventLog } from '#engine/containers/view/events.js'
import type { ImageGate } from '#engine/image/image-gate.js'
import type { Images } from '#engine/image/images.js'
import type { Registries } from '#engine/image/registry/registries.js'
import type { NetworkController } from '#engine/network/controller.js'
import type { Plugins } from '#engine/plugin-protocol/plugins.js'
import type { UnitGroup } from '#engine/runtime/cgroup/unit-group.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'

/** The parts of a host that its agent needs to run tasks. The daemon opens them. */
export interface AgentHost {
  db: StateDb
  events: EventLog
  images: Images
  gate: ImageGate
  registries: Registries
  volumes: VolumeStore
  /** All plugins of this host. */
  plugins: Plugins
  /** Storage drivers, and the cluster volumes that they mount here. */
  csiDrivers: CsiDrivers
  clusterVolumes: NodeVolumes
  networks: NetworkController
  /** The managers' data about the swarm's networks. Empty outside a swarm. */
  networkTables: ClusterTables
  /** The networks that containers can join: the host's and the swarm's. */
  attached: AttachedNetworks
  engine: Engine
  /** Takes the processes that outlive the daemon. */
  unitGroup: UnitGroup
}

/** The settings of the daemon that its agent reads. */
export interface AgentSettings {
  host?: readonly string[]
  'data-root': string
  'exec-root': string
  'wireguard-path': string | undefined
  'node-generic-resource': readonly string[]
  /** In nanoseconds. */
  'keep-moved-volumes': number
  label: readonly string[]
}
