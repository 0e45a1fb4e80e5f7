import type { Actor } from '#model/access/actor.js'
import type { ClusterSpec } from '#model/cluster.js'
import type { Control } from '#model/control.js'
import type { LeftDataJson } from '#model/data/node-data-json.js'
import type { MeasuredMove, PlannedMove, VolumeMove } from '#model/data/volume-move.js'
import type { PlannedTasksJson } from '#model/data/volume-move-json.js'
import type { SwarmInfo } from '#model/engine-api/swarm.js'
import type { SwarmChanges } from '#model/engine-api/swarm-changes.js'
import type { NodeMembersJson } from '#model/hosts/node-members.js'
import type { ReadmitResult } from '#model/hosts/readmission.js'
import type { Availability } from '#model/node.js'
import type { PruneLimits } from '#model/services/service-needs.js'
import type { UsageJson, UsageQuery } from '#model/monitoring/usage.js'
import type { WeekJson, WeekQuery } from '#model/monitoring/usage-week.js'

export interface SwarmInitOptions {
  /** `address[:port]` or the name of an interface, as in the flags. */
  listenAddr: string
  advertiseAddr: string
  dataPathAddr: string
  /** With 0, the node chooses. */
  dataPathPort: number
  defaultAddrPool: string[]
  subnetSize: number
  forceNewCluster: boolean
  availability: Availability
  /** Missing fields get defaults. */
  spec: ClusterSpec
}

export interface SwarmJoinOptions {
  listenAddr: string
  advertiseAddr: string
  dataPathAddr: string
  remoteAddrs: string[]
  joinToken: string
  availability: Availability
}

export interface ReadmitOptions {
  /** References of nodes. Undefined for all. */
  refs: readonly string[] | undefined
  actor: Actor | undefined
  signal: AbortSignal
}

/** Needs of the swarm endpoints. */
export interface SwarmBackend {
  /** Returns the node's id. Throws `unavailable` if this node is in a swarm already (Docker answers 503). */
  init(options: SwarmInitOptions): Promise<string>
  join(options: SwarmJoinOptions): Promise<void>
  leave(force: boolean): Promise<void>
  unlock(key: string): Promise<void>
  unlockKey(): Promise<string>
  /** Lets nodes return whose grace is over. Throws as `control` does, but needs no leader. */
  readmit(options: ReadmitOptions): Promise<ReadmitResult>
  /**
   * The images and volumes that a prune has to leave for services. `volumes` names the volumes that it would remove.
   */
  needs(volumes: string[]): Promise<PruneLimits>
  /** For `GET /info`. */
  info(): Promise<SwarmInfo>
  /** As `info`, without the cluster and its numbers of nodes. Cheap, because clients ask before each command. */
  localInfo(): SwarmInfo
  /** Why no stack can be changed now, if this is a manager and another one that is not down has an earlier release. */
  explainOlderManagers(): string | undefined
  /**
   * The cluster's control API, served by the leader. Throws `unavailable` with Docker's text if this node is not a
   * manager or is locked, or if there is no leader.
   */
  control(): Control
  /** What services, tasks or nodes use. Throws as `control` does, and `notFound` for an unknown name. */
  usage(query: UsageQuery): Promise<UsageJson>
  usageWeek(query: WeekQuery): Promise<WeekJson>
  /** The fate of a node's tasks in a drain, by this manager's copy of the store. Throws as `control` does. */
  planDrainedTasks(nodeId: string): PlannedTasksJson[]
  /** Has the nodes check the planned moves of a drain. Throws as `control` does. */
  checkDrainMoves(moves: readonly PlannedMove[], signal: AbortSignal): Promise<MeasuredMove[]>
  /** What the members of clusters mean for the work on a node, by this manager's copy of the store. Throws as `control` does. */
  describeNodeMembers(nodeId: string): NodeMembersJson
  /** Says if a move brings members of a cluster together, or waits for one. Throws as `control` does. */
  warnOfMove(move: VolumeMove): string[]
  /** All data on a node's own disk. Throws as `control` does. */
  findLeftData(nodeId: string): Promise<LeftDataJson>
  /** Names the data that services keep beside these volumes of a node. Throws as `control` does. */
  describeDataBeside(nodeId: string, volumes: readonly string[]): string[]
  /** All nodes, services and tasks, and then their changes. Throws as `control` does, but needs no leader. */
  watch(signal: AbortSignal): AsyncIterable<SwarmChanges>
}
