import type { KnownVolume, MissingVolume } from '#model/data/volume-location.js'
import type { NodeDescription } from '#model/node.js'
import type { ReportDataPathRequest, TaskStatusUpdate } from '#wire/services/dispatcher-service.js'
import type { HostPeers } from '#wire/peer/peers.js'
import type { Client } from '#wire/service-table.js'
import type { ImagesMethods } from '#wire/services/images-service.js'
import type { UsageReport, UsageReportResponse } from '#wire/services/usage-service.js'
import type { ManagerConnection } from '#wire/transport.js'
import type { AssignmentConsumer } from '#agent/assignments.js'
import type { NetworkConsumer } from '#agent/network-stream.js'
import type { AttachmentManagers } from '#agent/executor/attached-networks.js'
import type { ManagerContact } from '#agent/manager-contact.js'
import type { Reporter } from '#agent/reporter.js'
import type { TaskLeases } from '#agent/task-leases.js'

/** The result of this node's health checks of the data path. */
export type DataPathReport = Omit<ReportDataPathRequest, 'sessionId'>

/** The services of a swarm for this host. */
export interface SwarmAccess {
  /** This host's address for packets of overlay networks. */
  dataPathAddress: string
  /** Whether the host has had that address, so that its networks work on without it. */
  mayLackDataPathAddress?: boolean
  /** The address that other nodes send them to, if a router translates it. */
  publicDataPathAddress?: string
  /** The UDP port for health checks between nodes, unless it is the default one. */
  probePort?: number | undefined
  /** Somebody says that a manager listens there, which is tried when this node needs one. */
  suggestManager(host: string, port: number): void
  /** These nodes have stopped answering probes, so a manager among them may be dead. */
  avoidManagers(lostNodeIds: ReadonlySet<string>): void
  /** The description of this host has changed, and is sent to the managers. */
  describeAgain(): void
  /** Resolves when no node sends new connections to the task. Rejects if the managers cannot be reached in time. */
  awaitDrain(taskId: string, timeoutMs: number, signal: AbortSignal): Promise<void>
  /** The managers' services for containers that users start here. */
  readonly attachments: AttachmentManagers
  /** The leader's knowledge of which nodes have which images. Throws `unavailable` without a session. */
  imageTracker(): Client<ImagesMethods>
  /** Reports the data path's faults to the managers. Rejects with `unavailable` without a session. */
  reportDataPath(report: DataPathReport, signal: AbortSignal): Promise<void>
  /** Asks the leader to wake a sleeping service. Rejects with `unavailable` without a session. */
  wakeService(serviceId: string): Promise<void>
  reportMissingVolume(missing: MissingVolume): Promise<KnownVolume>
  /** Reports the usage of this node's tasks to a manager. Rejects with `unavailable` without a session. */
  reportUsage(report: UsageReport, signal: AbortSignal): Promise<UsageReportResponse>
}

/** The services of this host for a swarm: it runs tasks. */
export interface AgentSide {
  readonly consumer: AssignmentConsumer
  readonly networks: NetworkConsumer
  readonly reporter: Reporter
  /** Tells the tasks whether the node has a manager. */
  readonly contact?: ManagerContact
  readonly leases?: TaskLeases
  /** Streams to and from other nodes. */
  readonly peers: HostPeers
  /** See `digestOfFindings`. Undefined until the host has been examined. */
  readonly findingsDigest?: number | undefined
  /** The UDP ports in use. Each is undefined or 0 until it is known. */
  readonly ports?: { dataPath: number | undefined; probe: number | undefined }
  /** See `Worker.listSurvivors`. */
  listSurvivors?(): TaskStatusUpdate[]
  /** Called when this host takes part in a swarm as this node. Known tasks continue. */
  begin(nodeId: string, swarm: SwarmAccess): Promise<void>
  /** Stops managing tasks. Their containers keep running. */
  end(): Promise<void>
  /** Removes every task with its container, because this host is in no swarm. */
  clear(): Promise<void>
  /** The description of this host, with its certificate (followed by intermediates) and the roots, all PEM. */
  describe(certPem: string, trustRootPem: string): Promise<NodeDescription>
  /** Gets the swarm's switch for automatic cleanup. */
  onCleanup?(isOn: boolean): void
  /** Gets this node's description as the store has it. */
  onDescription?(stored: NodeDescription): void
  /** A session has begun, perhaps with a new leader. */
  onSession?(): void
  /** The leader has a changed description of this host, without a new session. */
  onDescribed?(): void
  /** Answers a question of a user on another node. */
  answer(kind: string, body: Uint8Array): Promise<Uint8Array>
  /** Answers requests for logs until the signal is aborted. */
  publishLogs(connect: (signal: AbortSignal) => Promise<ManagerConnection>, signal: AbortSignal): Promise<void>
}
