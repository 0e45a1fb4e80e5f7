import type { Clock } from '#base/clock.js'
import type { IdSource } from '#base/id.js'
import type { Logger } from '#base/log.js'
import type { IdentitySource } from '../grpc/tls-identity.js'
import { PeerClient } from './peer-client.js'
import { PeerConnections } from './peer-connections.js'
import type { PeerAddress } from './peer-protocol.js'
import { PeerRelay, type PeerManager } from './peer-relay.js'
import { PeerServer } from './peer-server.js'
import type { PeerHandler } from './peers.js'
import { WorkerPort } from './worker-port.js'

interface PeerNodeDeps {
  identity: IdentitySource
  listenAddress: { host: string; port: number }
  /** Undefined on a worker. */
  manager(): PeerManager | undefined
  /** The managers that the leader has named, the best first. */
  listManagers(): PeerAddress[]
  findHandler(service: string): PeerHandler | undefined
  clock: Clock
  ids: IdSource
  log: Logger
}

/** All parts of the streams between nodes, for one membership in a swarm. */
export class PeerNode implements Disposable {
  readonly client: PeerClient
  readonly server: PeerServer
  readonly workerPort: WorkerPort
  private readonly connections: PeerConnections

  constructor(deps: PeerNodeDeps) {
    const common = { ...deps, nodeId: deps.identity.current().nodeId }
    const connections = new PeerConnections(common)
    const relay = new PeerRelay(common)
    const client = new PeerClient({ ...common, connections, relay })
    this.connections = connections
    this.client = client
    this.server = new PeerServer({ ...common, connections, relay, findMember: (nodeId) => client.findMember(nodeId) })
    this.workerPort = new WorkerPort({
      ...common,
      address: deps.listenAddress,
      onPeer: (nodeId, socket) => this.server.accept(nodeId, socket),
    })
  }

  /** Frees the worker's port and cuts all streams. */
  [Symbol.dispose](): void {
    this.connections[Symbol.dispose]()
    this.workerPort[Symbol.dispose]()
  }
}
