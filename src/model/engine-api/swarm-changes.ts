import type { Finding } from '../monitoring/doctor-report.js'
import type { SwarmService, SwarmTask } from './extensions.js'
import type { Node } from './swarm.js'

/** The state of a task, without its spec and networks, which make up most of its size. */
export interface TaskSummary
  extends Pick<
    SwarmTask,
    | 'ID'
    | 'Version'
    | 'CreatedAt'
    | 'UpdatedAt'
    | 'ServiceID'
    | 'Slot'
    | 'NodeID'
    | 'Status'
    | 'DesiredState'
    | 'JobIteration'
    | 'Skep'
  > {
  Image: string
  /** Whether the task has its service's current spec. */
  UpToDate: boolean
  /** Set if its spec or image has a health check, which a task that runs has passed. */
  HasHealthCheck?: true
}

/** A finding with the object that it is about, if there is one. */
export type ObjectFinding = Finding & {
  ServiceID?: string
  NodeID?: string
  /** The ids of the services that use its volume or route. */
  UsedBy?: string[]
}

/** A line of the answer of `GET /skep/v1/watch`. Objects replace earlier ones with their id. */
export interface SwarmChanges {
  Nodes?: Node[]
  Services?: SwarmService[]
  Tasks?: TaskSummary[]
  /** The ids of objects that are gone. */
  Removed?: string[]
  /** All that is wrong. Absent while it stays the same. */
  Findings?: ObjectFinding[]
  /** Comes with `HasLeader`: whether `Findings` are the leader's open problems. Otherwise they cover only nodes and services. */
  HasProblemSet?: boolean
  /** Present in the last line of each round, after which the reader has a whole state. Without a leader, it may be old. */
  HasLeader?: boolean
}
