import { volumeUserOf } from '#model/data/local-volumes.js'
import { dataOf, describeData, isOnNode } from '#model/data/task-data.js'
import type { PlannedMove } from '#model/data/volume-move.js'
import type { NodeId } from '#model/ids.js'
import { nodeName, type Node } from '#model/node.js'
import type { Service } from '#model/service.js'
import { isPrimary } from '#model/services/traffic.js'
import type { Task } from '#model/task.js'
import { findOptOut, findTemporaryObstacle, type Obstacle } from './obstacles.js'
import { isActive, type BalancePlan, type PlannedTaskMove, type Scope } from './scope.js'
import { MovePlanner } from '../../data/moves/plan.js'
import { directoryHomeOf } from '../../data/rules/directory-homes.js'
import { tasksUsingVolumes } from '../../data/rules/moving-tasks.js'
import { MemberHosts, slotName } from '../../orchestrator/rules/member-hosts.js'
import { membersOf } from '../../orchestrator/rules/members.js'
import { isRunningMember } from '../../orchestrator/rules/node-members.js'
import { matchesPlacement } from '../../orchestrator/rules/placement.js'
import { findStopWait } from '../../orchestrator/rules/stop-budget.js'
import { isWanted } from '../../orchestrator/slots.js'
import { nodeCount, type Refusal } from '../../scheduler/filters/filter.js'
import type { ReadTx } from '../../store/store.js'

/* A member of a cluster moves only to get away from other members. It stops first, and takes its volumes along. */

export interface Separation {
  service: Service
  task: Task
  /** Without volumes, only its target counts. */
  move: PlannedMove
  reason: string
}

const withMembers: Refusal = (nodes) => `${nodeCount(nodes)} with other members`
const notCalm: Refusal = (nodes) => `${nodeCount(nodes)} back for too short a time`

/** Pure: adds to `plan` the moves that separate the members of these services, each as if those before it had been made. */
export function planSeparations(tx: ReadTx, services: readonly Service[], scope: Scope, plan: BalancePlan): void {
  const hosts = new MemberHosts(tx)
  const members = services.flatMap((service) => membersOf(tx, service)).filter(isRunningMember)
  members.sort((a, b) => Number(isPrimary(a.task)) - Number(isPrimary(b.task)) || (a.name < b.name ? 1 : -1))
  const blocked: { service: Service; task: Task; obstacle: Obstacle }[] = []
  for (const { service, task } of members) {
    const found = findSeparation(tx, hosts, service, task, scope)
    if (found && 'isTemporary' in found) blocked.push({ service, task, obstacle: found })
    else if (found) {
      const { sourceId: fromId, targetId } = found.move
      plan.moves.push({
        serviceId: service.id,
        slot: task.slot,
        fromId,
        toId: targetId as NodeId,
        reason: found.reason,
      })
    }
  }
  // A member may stay if the one beside it leaves.
  for (const { service, task, obstacle } of blocked) {
    const isAlone = hosts.othersOn({ service, slot: task.slot }, task.nodeId).length === 0
    if (!isAlone && !plan.skipped.some(({ serviceId }) => serviceId === service.id))
      plan.skipped.push({ serviceId: service.id, obstacle })
  }
}

/** The move, if the planned member still has one. Its target may be another one by now. */
export function confirmSeparation(
  tx: ReadTx,
  service: Service,
  { slot, fromId }: PlannedTaskMove,
  scope: Scope,
): Separation | undefined {
  const member = membersOf(tx, service)
    .filter(isRunningMember)
    .find(({ task }) => task.slot === slot && task.nodeId === fromId)
  const found =
    member && scope.includes(service) && findSeparation(tx, new MemberHosts(tx), service, member.task, scope)
  return found && 'move' in found ? found : undefined
}

/** Undefined if no node that the member's constraints allow has fewer other members than its own. */
function findSeparation(
  tx: ReadTx,
  hosts: MemberHosts,
  service: Service,
  task: Task,
  scope: Scope,
): Separation | Obstacle | undefined {
  const slot = { service, slot: task.slot }
  const source = tx.get('node', task.nodeId)
  const others = hosts.byNode(service, slotName(slot))
  const beside = others.get(task.nodeId) ?? []
  if (!source || !isActive(source) || beside.length === 0) return undefined
  const exclude = ({ id }: Node): Refusal | undefined => {
    if ((others.get(id)?.length ?? 0) >= beside.length) return withMembers
    return scope.mayReceive(id) ? undefined : notCalm
  }
  const isBetter = (node: Node): boolean =>
    isActive(node) && !exclude(node) && matchesPlacement(service.spec.task.placement, node)
  if (!tx.list('node').some(isBetter)) return undefined

  const planner = new MovePlanner(tx, source, '', hosts)
  const group = planner.groupOf(service, task.slot)
  const lasting = findOptOut(service) ?? findDataLeftBehind(tx, service, task, group.volumes)
  if (lasting !== undefined) return { reason: lasting, isTemporary: false }
  const wait = findStopWait(tx, [task, ...tasksUsingVolumes(tx, source.id, group.volumes)], 'rebalance')
  const passing = wait
    ? `it ${wait.reason}`
    : findTemporaryObstacle(tx, service, tx.tasksByService(service.id).filter(isWanted), scope, false)
  if (passing !== undefined) return { reason: passing, isTemporary: true }
  const move = planner.chooseTargetAmong(group, exclude)
  if (move.problem !== '') return { reason: `${slotName(slot)} cannot move: ${move.problem}`, isTemporary: false }
  return { service, task, move, reason: `${nodeName(source)} also runs ${beside.join(', ')} of the same cluster` }
}

function findDataLeftBehind(tx: ReadTx, service: Service, task: Task, moving: readonly string[]): string | undefined {
  const left = dataOf(task).find((data) => isOnNode(data) && !(data.kind === 'volume' && moving.includes(data.source)))
  if (left) return `${describeData(left)} would not move with it`
  return directoryHomeOf(tx, volumeUserOf(service, task.slot)) && 'it stays with a directory of its node'
}
