import type { NodeId, TaskId } from '../ids.js'
import { serviceSettings } from '../settings/service-settings.js'
import { valueOf } from '../settings/setting.js'

/** With `auto` the service's tasks move whatever the swarm's setting is. With `off` they never do. */
export const rebalanceLabel = serviceSettings.rebalance.label

export type RebalanceMode = 'auto' | 'off'

/** The mode that a service's label names. Undefined without the label, or with a wrong one. */
export function rebalanceModeOf(labels: Record<string, string>): RebalanceMode | undefined {
  return valueOf(serviceSettings.rebalance, labels)
}

/** The kinds of decisions about moves. */
export const TaskMoveDecision = {
  started: 'move',
  completed: 'move-completed',
  failed: 'move-failed',
  cancelled: 'move-cancelled',
} as const

/** A second task in a slot, which takes the place of the first once it has shown that it runs. */
export interface TaskMove {
  oldTaskId: TaskId
  /** Empty for a member of a cluster, which stops first. */
  newTaskId: TaskId | ''
  member?: MemberMove
}

export interface MemberMove {
  slot: number
  fromId: NodeId
  /** Empty if the member has no volumes. Its task is then replaced at once. */
  volumeMoveId: string
}

/** The moves of a service that have failed since the last one that succeeded. */
export interface MoveFailures {
  count: number
  lastAtMs: number
  /** The number of the swarm's latest `RebalanceRequest` at that time. A later one tries again at once. */
  request: number
}

/** The latest `swarm rebalance`. */
export interface RebalanceRequest {
  /** From 1. */
  number: number
  startedAtMs: number
  isRunning: boolean
}

/** The moves that would even out the swarm, in order, with the names that users know. */
export interface RebalancePlan {
  moves: { task: string; from: string; to: string; reason: string }[]
  /** Services that are spread unevenly or crowd a node, and may not move. */
  skipped: { service: string; reason: string }[]
  /** Whether more moves may follow these. */
  isPartial: boolean
}

/** The answer of `GET /skep/v1/swarm/rebalance-plan`. */
export interface RebalancePlanJson {
  Moves: { Task: string; From: string; To: string; Reason: string }[]
  Skipped: { Service: string; Reason: string }[]
  Partial: boolean
}

/** The answer of `GET /skep/v1/swarm/rebalance`. */
export interface RebalanceProgressJson {
  Running: boolean
  /** The decisions about moves since the latest request that services still have, oldest first. */
  Steps: { Time: string; Service: string; Kind: string; Reason: string }[]
}

/** The reasons for skipping a service that a client can wait for. */
export const passingObstacles = { update: 'its update has not ended', move: 'another of its tasks is moving' } as const
