import { isUnschedulable } from '#model/monitoring/failure.js'
import { failureOfStatus, failureOfTask } from '#model/monitoring/failure-of.js'
import { describeFailure } from '#model/monitoring/failure-text.js'
import { Availability, diskObstacleOf, nodeName, NodeState, type Node } from '#model/node.js'
import { shortName } from '#model/stacks/stack.js'
import { isPlaced, isWanted, type Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { matchesPlacement } from '../../orchestrator/rules/placement.js'
import { ownerOf } from '../../stacks/rules/owner.js'
import type { Watch } from '../../stacks/watch.js'
import type { ReadTx } from '../../store/store.js'
import { listAllTasks, listJudgedServices, listUsedNodeIds } from './copy.js'
import type { Setback } from './ending.js'

/** A node that reports to a new leader, or a task that is being replaced, takes room only for a moment. */
const unplacedMaxMs = 30_000

const noRoom = (message: string): Setback => ({ outcome: 'no-room', message })

/** Why the drill has to give way, or cannot go on. None of these reasons says anything about the backup. */
export function findObstacle(tx: ReadTx, copy: string, watch: Watch): Setback | undefined {
  const tasks = listAllTasks(tx, copy)
  for (const nodeId of listUsedNodeIds(tx, copy)) {
    const node = tx.get('node', nodeId)
    if (!node || node.status.state === NodeState.down)
      return { outcome: 'interrupted', message: `${node ? nodeName(node) : 'A node'} went down during the test.` }
    const [host, own] = [nodeName(node), tasks.filter((task) => task.nodeId === nodeId)]
    if (node.spec.availability === Availability.drain)
      return { outcome: 'interrupted', message: `${host} was drained during the test.` }
    if (diskObstacleOf(node) !== undefined) return noRoom(`The disk of ${host} has no room for the copy.`)
    if (own.some(wasKilledForOthers)) return noRoom(`${host} has too little memory for the copy.`)
    if (keepsTaskOut(tx, copy, node, own))
      return noRoom(`Another task needed the CPU or memory that the copy had reserved on ${host}.`)
  }
  // The empty members of a cluster get no node until the member with the data is up.
  if (tx.get('stackRestore', copy)?.parts.some(({ lateUsers }) => lateUsers.length > 0)) return undefined
  for (const { id, spec } of listJudgedServices(tx, copy)) {
    const task = tx.tasksByService(id).find(lacksNode)
    if (task && watch.hasHeld(`${id} unplaced`, unplacedMaxMs))
      return noRoom(describeFailure(failureOfTask(task), `The copy of ${shortName(copy, spec.name)}`))
  }
  return undefined
}

/** A task with a limit may have reached that by itself, which is a failure. */
function wasKilledForOthers({ spec, status }: Task): boolean {
  return failureOfStatus(status)?.kind === 'out-of-memory' && !spec.resources?.limits?.memoryBytes
}

function lacksNode(task: Task): boolean {
  return isWanted(task) && task.status.state === TaskState.pending && isUnschedulable(failureOfStatus(task.status))
}

/** Whether a task of another stack waits, and would fit onto the node only without the copy's tasks. */
function keepsTaskOut(tx: ReadTx, copy: string, node: Node, own: readonly Task[]): boolean {
  if (!own.some(({ spec }) => spec.resources?.reservations)) return false
  const all = tx.tasksByNode(node.id).filter(isPlaced)
  const others = all.filter(({ id }) => !own.some((task) => task.id === id))
  const canHold = (tasks: readonly Task[]): boolean =>
    (['nanoCpus', 'memoryBytes'] as const).every(
      (kind) =>
        tasks.reduce((sum, { spec }) => sum + (spec.resources?.reservations?.[kind] ?? 0), 0) <=
        (node.description?.resources?.[kind] ?? 0),
    )
  return tx
    .list('service')
    .filter((service) => service.spec.task.resources?.reservations && ownerOf(tx, service) !== copy)
    .flatMap(({ id }) => tx.tasksByService(id).filter(lacksNode))
    .some(
      (task) => matchesPlacement(task.spec.placement, node) && canHold([...others, task]) && !canHold([...all, task]),
    )
}
