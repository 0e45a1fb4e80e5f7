import type { Clock } from '#base/clock.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import type { NetworkPluginCalls } from '#manager/allocator/plugin-networks.js'
import type { AcmeNetwork } from '#manager/http/acme/acme-network.js'
import type { GitHost } from '#manager/sources/git-host.js'
import type { AlertSender } from '#manager/monitoring/alerts/notification.js'
import type { Manager } from '#manager/manager.js'
import type { TunnelServices } from '#wire/tunnel/tunnel-server.js'
import type { OpenCatalog } from '#model/backups/backup-catalog.js'
import type { AskSites } from '#model/stacks/proof.js'
import type { OutsideHost } from '../addresses.js'
import type { AgentSide } from '../agent-side.js'
import type { HostPorts } from '../beside-docker/docker-swarm.js'

export interface SwarmNodeDeps {
  dataRoot: string
  /** The daemon's id. A backup of the swarm's directory does not have it. */
  engineId: string
  agent: AgentSide
  /** What managers reach on this node. Throws the reason if it is nothing. */
  tunnelServices: () => TunnelServices
  /** `--swarm-default-advertise-addr` */
  defaultAdvertiseAddress: string
  /** Called for each manager that this node becomes, and when it ends. */
  onManager?: (manager: Manager, signal: AbortSignal) => void
  /** The network plugins of this host, for the manager. */
  networkPlugins?: NetworkPluginCalls
  acmeNetwork?: AcmeNetwork | undefined
  askSites?: AskSites | undefined
  git?: GitHost | undefined
  alertSender?: AlertSender | undefined
  openCatalog?: OpenCatalog | undefined
  alertHoldMs?: number | undefined
  /** Without it, the node assumes that Docker is not on this host. */
  hostPorts?: HostPorts
  /** Set for a daemon without root. */
  outside?: OutsideHost
  clock: Clock
  rng: Rng
  ids: IdSource
  log: Logger
}
