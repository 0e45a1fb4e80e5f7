import type { NodeId, ServiceId } from '#model/ids.js'
import { Availability, NodeState, type Node } from '#model/node.js'
import type { Service } from '#model/service.js'
import type { Obstacle, Occasion } from './obstacles.js'

export interface PlannedTaskMove {
  serviceId: ServiceId
  slot: number
  fromId: NodeId
  toId: NodeId
  reason: string
}

export interface BalancePlan {
  moves: PlannedTaskMove[]
  /** Services that would have a move without their obstacle. */
  skipped: { serviceId: ServiceId; obstacle: Obstacle }[]
}

/** The services and nodes that moves may concern. */
export interface Scope extends Occasion {
  includes(service: Service): boolean
  mayReceive(nodeId: string): boolean
}

/** Whether the node takes part. A paused one keeps its tasks, and the orchestrator empties the others. */
export function isActive({ spec, status }: Node): boolean {
  return spec.availability === Availability.active && status.state === NodeState.ready
}
