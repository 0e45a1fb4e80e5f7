import { hasEnded } from '#model/data/volume-move.js'
import { isRebooting, rebootMarkOf } from '#model/hosts/reboot.js'
import type { Service } from '#model/service.js'
import { hasActivity } from '#model/services/activity.js'
import { clusterOf } from '#model/services/service-cluster.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { mayBeAtWork, membersOf } from './rules/members.js'
import { matchesPlacement } from './rules/placement.js'
import { membersIn, type Budget, type StopCause } from './rules/stop-budget.js'
import { isDraining, isGlobal } from './slots.js'
import { outdatedMembersOf } from './update/turns.js'
import { movesConcerning } from '../data/rules/moving-volumes.js'
import type { ReadTx } from '../store/store.js'

/** A task that runs, and that some loop is going to stop as soon as the budget allows it. */
export interface WantedStop {
  task: Task
  cause: StopCause
}

/** Why a task has to leave its node although it may work. */
export function reasonToLeave(tx: ReadTx, service: Service, task: Task): StopCause | undefined {
  const node = tx.get('node', task.nodeId)
  if (isDraining(node)) return isRebooting(node) ? 'reboot' : 'drain'
  const isExcluded = node !== undefined && isGlobal(service) && !matchesPlacement(service.spec.task.placement, node)
  return isExcluded || task.rejection ? 'placement' : undefined
}

/** Whether a cluster's service still has members that scaling down has to stop. */
export function hasSurplusMembers(tx: ReadTx, { id, spec }: Service): boolean {
  if (spec.mode.kind !== 'replicated' || !clusterOf(spec)) return false
  return slotsInUse(tx, id).length > spec.mode.replicas
}

/** Lowest first. A cluster keeps its lowest slots. */
function slotsInUse(tx: ReadTx, serviceId: string): number[] {
  return [
    ...new Set(tx.tasksByService(serviceId).flatMap((task) => (task.desiredState < TaskState.remove ? task.slot : []))),
  ]
}

/** The stops that are due for the service's members, by the store. Rebalancing and sleep never wait: they are left out. */
export function wantedStopsOf(tx: ReadTx, service: Service): WantedStop[] {
  const { id, spec, canary } = service
  const isRolledOut = !hasActivity(service, 'failed') && !hasActivity(service, 'held') && !canary?.isWaiting
  const outdated = new Set(isRolledOut ? outdatedMembersOf(tx, service).map(({ task }) => task) : [])
  const surplus = spec.mode.kind === 'replicated' && clusterOf(spec) ? slotsInUse(tx, id).slice(spec.mode.replicas) : []
  return membersOf(tx, service).flatMap(({ task, state }) => {
    if (!task || !mayBeAtWork(state)) return []
    const causes: (StopCause | false | undefined)[] = [
      surplus.includes(task.slot) ? 'scaling' : outdated.has(task) && 'update',
      reasonToLeave(tx, service, task),
      rebootMarkOf(tx.get('node', task.nodeId)?.spec.labels) && 'reboot',
      movesConcerning(tx, task).some((move) => move.sourceId === task.nodeId && !hasEnded(move)) && 'move',
    ]
    return [...new Set(causes)].flatMap((cause) => (cause ? { task, cause } : []))
  })
}

/** The tasks of the budget's members that can only stop together with this one: those of one reboot, or of one move. */
export function stoppedTogether(tx: ReadTx, budget: Budget, { task, cause }: WantedStop): Task[] {
  if (cause !== 'reboot' && cause !== 'move') return [task]
  const moves = movesConcerning(tx, task).filter((move) => !hasEnded(move))
  const sharesMove = (other: Task): boolean =>
    movesConcerning(tx, other).some(({ id }) => moves.some((move) => move.id === id))
  return membersIn(tx, budget).flatMap(({ task: other }) =>
    other?.nodeId === task.nodeId && (cause === 'reboot' || sharesMove(other)) ? other : [],
  )
}
