import type { KnownVolume, MissingVolume } from '#model/data/volume-location.js'
import type { MemberStop, StoppedMembers } from '#model/data/volume-restore.js'
import type { Handover } from '#model/hosts/orderly-stop.js'
import type { Network } from '#model/network.js'
import type { HttpRow, NetworkEndpoint, NetworkPeer, NetworkService } from '#model/networks/network-table.js'
import type { Node, NodeDescription } from '#model/node.js'
import type { Config, Secret } from '#model/secret.js'
import type { ServiceNeeds } from '#model/services/service-needs.js'
import type { Task, TaskStatus } from '#model/task.js'
import { upgradeRow } from '#model/upgrade/upgrade-row.js'
import type { VolumeAssignment } from '#model/volume.js'
import { codec } from '../encoding/codec.js'
import { skep } from '#wire/gen/skep.js'
import { networkCodec } from '../encoding/object-codecs.js'
import { upgradingCodec } from '../encoding/row-codec.js'
import { shareEncoding } from '../encoding/shared-messages.js'
import { emptyCodec, serverStream, service, unary, type CallerRole } from '../service-table.js'

/** See proto/dispatcher.proto for the fields and the course of a session. */
export interface SessionRequest {
  description: NodeDescription
  sessionId: string
  advertiseAddress: string
  survivors?: { tasks: TaskStatusUpdate[] }
}

/** The most tasks in `survivors`. */
export const survivorsMax = 1_000

export interface WeightedPeer {
  nodeId: string
  address: string
  weight: number
}

export interface SessionMessage {
  sessionId: string
  node?: Node
  managers: WeightedPeer[]
  rootCaPem?: string
  cleanup?: boolean
  release?: string
  descriptionVersion?: number
  questions: NodeQuestion[]
}

/** A question of a user to the node. */
export interface NodeQuestion {
  id: string
  kind: string
  body: Uint8Array
}

export interface AnswerQuestionRequest {
  sessionId: string
  id: string
  body: Uint8Array
  /** A kind of the error catalogue. Empty if there is an answer. */
  errorKind: string
  errorCode?: string
  error: string
}

export interface UpdateDescriptionRequest {
  sessionId: string
  version: number
  description: NodeDescription
}

export interface HeartbeatRequest {
  sessionId: string
  /** The daemon stops, and its tasks keep running. */
  goodbye?: boolean
  /** The host shuts down, has handed its data over, and will ask for no other session. */
  powersOff?: boolean
  /** See `digestOfFindings`. */
  findingsDigest?: number
  /** The tasks whose leases the node wants renewed. */
  leases?: { taskIds: string[] }
}

export interface HeartbeatResponse {
  periodMs: number
  reconnectSpreadMs: number
  waitMs: number
  reportDelayMs: number
  firstSpreadMs?: number
  /** Those of the request that are renewed. */
  leases?: { taskIds: string[] }
}

export interface AssignmentsRequest {
  sessionId: string
}

/** Exactly one of these. */
export interface Assignment {
  task?: Task
  secret?: Secret
  config?: Config
  volume?: VolumeAssignment
}

export interface AssignmentChange {
  action: 'update' | 'remove'
  assignment: Assignment
}

export interface AssignmentsMessage {
  type: 'complete' | 'incremental'
  appliesTo: string
  resultsIn: string
  changes: AssignmentChange[]
  more: boolean
}

export interface TaskStatusUpdate {
  taskId: string
  status: TaskStatus
}

export interface UpdateTaskStatusRequest {
  sessionId: string
  updates: TaskStatusUpdate[]
}

export interface NetworksRequest {
  sessionId: string
  neededPeersOnly: boolean
}

/** Exactly one of the items. */
export interface NetworkChange {
  action: 'update' | 'remove'
  network?: Network
  endpoint?: NetworkEndpoint
  service?: NetworkService
  peer?: NetworkPeer
  http?: HttpRow
}

export interface NetworksMessage {
  type: 'complete' | 'incremental'
  appliesTo: string
  resultsIn: string
  changes: NetworkChange[]
  more: boolean
  /** UDP port of VXLAN, the same in the whole cluster. */
  dataPathPort: number
  /** The swarm's setting for the largest packet between its hosts. */
  dataPathMtu?: number
  nodeCount: number
  /** It needs no acknowledgement. */
  isUnawaited?: boolean
}

export interface AcknowledgeNetworksRequest {
  sessionId: string
  sequence: string
}

export interface AwaitDrainRequest {
  sessionId: string
  taskId: string
}

export interface AttachNetworkRequest {
  network: string
  containerId: string
  containerName: string
  aliases: string[]
  addresses: string[]
}

export interface AttachNetworkResponse {
  attachmentId: string
  networkId: string
}

export interface DetachNetworkRequest {
  attachmentId: string
}

export interface RenameAttachmentRequest {
  attachmentId: string
  containerName: string
}

export interface FindNetworkRequest {
  network: string
}

export interface ListNeedsRequest {
  volumes: string[]
  forCleanup?: boolean
}

export interface WakeServiceRequest {
  serviceId: string
}

export interface ReportDataPathRequest {
  sessionId: string
  problem: string
  silent: string[]
  answering: number
}

// Every node gets these of all others.
for (const type of [skep.v1.NetworkPeer, skep.v1.NetworkEndpoint, skep.v1.NetworkService]) shareEncoding(type)

const sessionCodec = upgradingCodec<SessionMessage>(skep.v1.SessionMessage, (message) => {
  if (message.node) message.node = upgradeRow('node', message.node)
})
const assignmentsCodec = upgradingCodec<AssignmentsMessage>(skep.v1.AssignmentsMessage, ({ changes }) => {
  for (const { assignment } of changes) {
    if (assignment.task) assignment.task = upgradeRow('task', assignment.task)
    if (assignment.secret) assignment.secret = upgradeRow('secret', assignment.secret)
    if (assignment.config) assignment.config = upgradeRow('config', assignment.config)
  }
})
const networksCodec = upgradingCodec<NetworksMessage>(skep.v1.NetworksMessage, ({ changes }) => {
  for (const change of changes) {
    if (change.network) change.network = upgradeRow('network', change.network)
    if (change.service) change.service = upgradeRow('networkService', change.service)
  }
})

const nodes: readonly CallerRole[] = ['worker', 'manager']

/** Served by the leader. Other managers forward the calls to it. The node is the one in the caller's certificate. */
export const dispatcherService = service('Dispatcher', {
  session: serverStream(codec<SessionRequest>(skep.v1.SessionRequest), sessionCodec, nodes, { frequent: true }),
  heartbeat: unary(
    codec<HeartbeatRequest>(skep.v1.HeartbeatRequest),
    codec<HeartbeatResponse>(skep.v1.HeartbeatResponse),
    nodes,
    { frequent: true },
  ),
  // A repeated call is refused by its version.
  updateDescription: unary(codec<UpdateDescriptionRequest>(skep.v1.UpdateDescriptionRequest), emptyCodec, nodes, {
    readOnly: true,
  }),
  assignments: serverStream(codec<AssignmentsRequest>(skep.v1.AssignmentsRequest), assignmentsCodec, nodes, {
    frequent: true,
  }),
  updateTaskStatus: unary(codec<UpdateTaskStatusRequest>(skep.v1.UpdateTaskStatusRequest), emptyCodec, nodes, {
    frequent: true,
  }),
  networks: serverStream(codec<NetworksRequest>(skep.v1.NetworksRequest), networksCodec, nodes, { frequent: true }),
  acknowledgeNetworks: unary(codec<AcknowledgeNetworksRequest>(skep.v1.AcknowledgeNetworksRequest), emptyCodec, nodes, {
    readOnly: true,
    frequent: true,
  }),
  awaitDrain: unary(codec<AwaitDrainRequest>(skep.v1.AwaitDrainRequest), emptyCodec, nodes, { readOnly: true }),
  attachNetwork: unary(
    codec<AttachNetworkRequest>(skep.v1.AttachNetworkRequest),
    codec<AttachNetworkResponse>(skep.v1.AttachNetworkResponse),
    nodes,
  ),
  // Repeating the call has the same result.
  detachNetwork: unary(codec<DetachNetworkRequest>(skep.v1.DetachNetworkRequest), emptyCodec, nodes, {
    readOnly: true,
  }),
  renameAttachment: unary(codec<RenameAttachmentRequest>(skep.v1.RenameAttachmentRequest), emptyCodec, nodes, {
    readOnly: true,
  }),
  findNetwork: unary(codec<FindNetworkRequest>(skep.v1.FindNetworkRequest), networkCodec, nodes, { readOnly: true }),
  listNeeds: unary(
    codec<ListNeedsRequest>(skep.v1.ListNeedsRequest),
    codec<ServiceNeeds>(skep.v1.ServiceNeeds),
    nodes,
    {
      readOnly: true,
    },
  ),
  // Repeating the call has the same result.
  reportMissingVolume: unary(
    codec<MissingVolume>(skep.v1.MissingVolume),
    codec<KnownVolume>(skep.v1.KnownVolume),
    nodes,
    { readOnly: true },
  ),
  describeHandover: unary(emptyCodec, codec<Handover>(skep.v1.Handover), nodes, { readOnly: true }),
  // A repeated call may replace a task that only waits for the restore.
  stopMembers: unary(codec<MemberStop>(skep.v1.MemberStop), codec<StoppedMembers>(skep.v1.StoppedMembers), nodes, {
    readOnly: true,
  }),
  // Repeating the call has the same result.
  wakeService: unary(codec<WakeServiceRequest>(skep.v1.WakeServiceRequest), emptyCodec, nodes, {
    readOnly: true,
    frequent: true,
    needsTerm: true,
  }),
  reportDataPath: unary(codec<ReportDataPathRequest>(skep.v1.ReportDataPathRequest), emptyCodec, nodes, {
    readOnly: true,
    frequent: true,
  }),
  answerQuestion: unary(codec<AnswerQuestionRequest>(skep.v1.AnswerQuestionRequest), emptyCodec, nodes),
})

export type DispatcherMethods = typeof dispatcherService.methods
