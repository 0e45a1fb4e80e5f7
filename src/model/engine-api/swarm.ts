/**
 * JSON types of the Engine API, version 1.55: swarm. Names and nesting follow Docker's published definition. Every
 * field is optional, because old clients omit fields that they do not know.
 */
import type { Topology } from './volume.js'
import type { clusterSpec } from '../cluster.js'
import type { containerSpec } from '../containers/container-spec.js'
import type { nodeSpec, platform } from '../node.js'
import type { driver } from '../object.js'
import type { resources } from '../services/resources.js'
import type { JsonOf } from '../schema/message.js'
import type { endpointSpec, portConfig, serviceSpec, taskSpec } from '../service.js'
import type { Network } from './network.js'

export interface ObjectVersion {
  Index?: number
}

export type NodeSpec = JsonOf<typeof nodeSpec.fields>

export interface Node {
  ID?: string
  Version?: ObjectVersion
  CreatedAt?: string
  UpdatedAt?: string
  Spec?: NodeSpec
  Description?: NodeDescription
  Status?: NodeStatus
  ManagerStatus?: ManagerStatus
  /** Not Docker's. `Cause` says what the message of the status is about, if skep makes a difference by it. */
  Skep?: { Cause?: string }
}

export interface NodeDescription {
  Hostname?: string
  Platform?: Platform
  Resources?: ResourceObject
  Engine?: EngineDescription
  TLSInfo?: TLSInfo
  CSIInfo?: {
    PluginName?: string
    NodeID?: string
    MaxVolumesPerNode?: number
    AccessibleTopology?: Topology
  }[]
}

export type Platform = JsonOf<typeof platform.fields>

export interface EngineDescription {
  EngineVersion?: string
  Labels?: Record<string, string>
  Plugins?: {
    Type?: string
    Name?: string
  }[]
}

export interface TLSInfo {
  TrustRoot?: string
  CertIssuerSubject?: string
  CertIssuerPublicKey?: string
}

export interface NodeStatus {
  State?: NodeState
  Message?: string
  Addr?: string
}

export type NodeState = 'unknown' | 'down' | 'ready' | 'disconnected'

export interface ManagerStatus {
  Leader?: boolean
  Reachability?: Reachability
  Addr?: string
}

export type Reachability = 'unknown' | 'unreachable' | 'reachable'

export type SwarmSpec = JsonOf<typeof clusterSpec.fields>

export interface ClusterInfo {
  ID?: string
  Version?: ObjectVersion
  CreatedAt?: string
  UpdatedAt?: string
  Spec?: SwarmSpec
  TLSInfo?: TLSInfo
  RootRotationInProgress?: boolean
  DataPathPort?: number
  DefaultAddrPool?: string[]
  SubnetSize?: number
}

export interface JoinTokens {
  Worker?: string
  Manager?: string
}

export type Swarm = ClusterInfo & {
  JoinTokens?: JoinTokens
}

export type TaskSpec = JsonOf<typeof taskSpec.fields>
export type ContainerSpec = JsonOf<typeof containerSpec.fields>
export type ServiceMount = NonNullable<ContainerSpec['Mounts']>[number]

export type TaskState =
  | 'new'
  | 'allocated'
  | 'pending'
  | 'assigned'
  | 'accepted'
  | 'preparing'
  | 'ready'
  | 'starting'
  | 'running'
  | 'complete'
  | 'shutdown'
  | 'failed'
  | 'rejected'
  | 'remove'
  | 'orphaned'

export interface ContainerStatus {
  ContainerID?: string
  PID?: number
  ExitCode?: number
}

export interface PortStatus {
  Ports?: PublishedPortJson[]
}

export interface TaskStatus {
  Timestamp?: string
  State?: TaskState
  Message?: string
  Err?: string
  ContainerStatus?: ContainerStatus
  PortStatus?: PortStatus
}

export interface NetworkAttachment {
  Network?: Network
  Addresses?: string[]
}

export interface Task {
  ID?: string
  Version?: ObjectVersion
  CreatedAt?: string
  UpdatedAt?: string
  Name?: string
  Labels?: Record<string, string>
  Spec?: TaskSpec
  ServiceID?: string
  Slot?: number
  NodeID?: string
  AssignedGenericResources?: GenericResources
  Status?: TaskStatus
  DesiredState?: TaskState
  JobIteration?: ObjectVersion
  NetworksAttachments?: NetworkAttachment[]
  /** The cluster volumes for its mounts. */
  Volumes?: {
    ID?: string
    Source?: string
    Target?: string
  }[]
}

export type ServiceSpec = JsonOf<typeof serviceSpec.fields>
export type EndpointPortConfig = JsonOf<typeof portConfig.fields>
/** `Skep` is set for a private port. Only answers have it: a spec has the label `skep.private-ports`. */
export type PublishedPortJson = EndpointPortConfig & { Skep?: { Address?: string; Allow?: string[] } }
export type EndpointSpec = JsonOf<typeof endpointSpec.fields>

export interface Service {
  ID?: string
  Version?: ObjectVersion
  CreatedAt?: string
  UpdatedAt?: string
  Spec?: ServiceSpec
  Endpoint?: {
    Spec?: EndpointSpec
    Ports?: PublishedPortJson[]
    VirtualIPs?: {
      NetworkID?: string
      Addr?: string
    }[]
  }
  UpdateStatus?: {
    State?: 'updating' | 'paused' | 'completed'
    StartedAt?: string
    CompletedAt?: string
    Message?: string
  }
  ServiceStatus?: {
    RunningTasks?: number
    DesiredTasks?: number
    CompletedTasks?: number
  }
  JobStatus?: {
    JobIteration?: ObjectVersion
    LastExecution?: string
  }
}

/** Not in Docker's API: the `ID` in the service's `Skep.Rollouts` that gets the verdict on a change. */
export interface OwnRollout {
  Skep?: { Rollout: number }
}

export interface ServiceCreateResponse extends OwnRollout {
  ID?: string
  Warnings?: string[] | null
}

export interface ServiceUpdateResponse extends OwnRollout {
  Warnings?: string[]
}

export type Driver = JsonOf<typeof driver.fields>
export type ResourceObject = JsonOf<typeof resources.fields>
export type GenericResources = NonNullable<ResourceObject['GenericResources']>

/** The body of `POST /swarm/init`. */
export interface SwarmInitRequest {
  ListenAddr?: string
  AdvertiseAddr?: string
  DataPathAddr?: string
  DataPathPort?: number
  DefaultAddrPool?: string[]
  SubnetSize?: number
  ForceNewCluster?: boolean
  AutoLockManagers?: boolean
  Availability?: 'active' | 'pause' | 'drain'
  Spec?: SwarmSpec
}

/** The body of `POST /swarm/join`. */
export interface SwarmJoinRequest {
  ListenAddr?: string
  AdvertiseAddr?: string
  DataPathAddr?: string
  RemoteAddrs?: string[]
  JoinToken?: string
  Availability?: 'active' | 'pause' | 'drain'
}

export interface SwarmInfo {
  NodeID?: string
  NodeAddr?: string
  LocalNodeState?: LocalNodeState
  ControlAvailable?: boolean
  Error?: string
  RemoteManagers?: PeerNode[] | null
  Nodes?: number | null
  Managers?: number | null
  Cluster?: ClusterInfo
  Skep?: {
    /** Only a node that keeps off the ports of Docker's swarm has it. */
    Ports?: NodePorts
    /** On a manager, the others in its Raft group, if any. Unlike `RemoteManagers`, it has unreachable ones too. */
    OtherManagers?: { NodeID: string; Hostname: string; Addr: string }[]
    /** On a manager, the oldest release to which managers can go back, and what the swarm has used that rules out earlier ones. */
    OldestRelease?: { Release: string }
  }
}

/** The ports on which other nodes have to reach a node. */
export interface NodePorts {
  /** TCP, instead of 2377. */
  Cluster: number
  /** UDP, instead of 4789. It is 0 until the node has learned it. */
  DataPath: number
  /** UDP, instead of 7946. */
  Probe: number
}

export type LocalNodeState = '' | 'inactive' | 'pending' | 'active' | 'error' | 'locked'

export interface PeerNode {
  NodeID?: string
  Addr?: string
}
