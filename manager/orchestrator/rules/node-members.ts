import { groupBy } from '#base/group.js'
import { listSome } from '#base/list-some.js'
import { volumeUserOf } from '#model/data/local-volumes.js'
import { isBeforeSwitch } from '#model/data/volume-move.js'
import type { HostWaitJson } from '#model/hosts/node-members.js'
import { nodeName, type Node } from '#model/node.js'
import type { Task } from '#model/task.js'
import { mayBeAtWork, stateOfTask, type Member } from './members.js'
import { budgetOf, describeBudget, findStopWait, membersIn, type Budget, type StopWait } from './stop-budget.js'
import { movesConcerning, staysForMove } from '../../data/rules/moving-volumes.js'
import type { ReadTx } from '../../store/store.js'

/* What the budgets mean for the work on one node: a drain, a reboot or an upgrade. */

export type RunningMember = Member & { task: Task }

/** The members that would be lost with the node, by their budgets. */
export function runningMembersOn(tx: ReadTx, nodeId: string): { budget: Budget; members: RunningMember[] }[] {
  const services = [...new Set(tx.tasksByNode(nodeId).map(({ serviceId }) => serviceId))]
  const budgets = services.flatMap((id) => {
    const service = tx.get('service', id)
    return (service && budgetOf(tx, service)) ?? []
  })
  return [...groupBy(budgets, (budget) => budget.services[0]?.id).values()].flatMap(([budget]) => {
    const running = budget ? membersIn(tx, budget).filter(isRunningMember) : []
    const members = running.filter((member) => member.nodeId === nodeId).sort(byName)
    return budget && members.length > 0 ? { budget, members } : []
  })
}

/** Whether stopping the member would cost its cluster something. */
export const isRunningMember = (member: Member): member is RunningMember =>
  member.task !== undefined && mayBeAtWork(member.state)
const byName = (a: Member, b: Member): number => (a.name < b.name ? -1 : 1)

/**
 * Why a task that takes no volume along may not stop for a drain now. Members whose volumes move go first: this one may
 * stay away until the drain ends, and they would wait for it all that time.
 */
export function findDrainWait(tx: ReadTx, task: Task): StopWait | undefined {
  const service = tx.get('service', task.serviceId)
  const budget = service && budgetOf(tx, service)
  if (!budget || !mayBeAtWork(stateOfTask(tx, task))) return undefined
  const isMoving = ({ service: own, task: { id, slot, nodeId } }: RunningMember): boolean =>
    id !== task.id &&
    movesConcerning(tx, volumeUserOf(own, slot)).some((move) => move.sourceId === nodeId && isBeforeSwitch(move))
  const moving = membersIn(tx, budget).filter(isRunningMember).filter(isMoving)
  const wait = findStopWait(tx, [task], 'drain')
  const [first] = moving
  const together = first && findStopWait(tx, [task, first.task], 'drain')
  if (wait || !together) return wait
  const names = listSome(moving.map(({ name }) => name))
  return { ...together, waitsFor: moving, reason: `waits for the move of ${names}, because ${describeBudget(budget)}` }
}

/** One sentence for each member that a drain has yet to stop. Those that leave with their volumes are left out. */
export function describeUndrainedMembers(tx: ReadTx, node: Node): string[] {
  return runningMembersOn(tx, node.id).flatMap(({ members }) =>
    members.flatMap(({ name, task }) => {
      if (staysForMove(tx, task)) return []
      const wait = findDrainWait(tx, task)
      return `${name} still runs on ${nodeName(node)}${wait ? `. It ${wait.reason}` : ''}`
    }),
  )
}

/** Why the node's host may not go down now. */
export function listHostWaits(tx: ReadTx, nodeId: string): HostWaitJson[] {
  return runningMembersOn(tx, nodeId).flatMap(({ budget, members }) => {
    const wait = findStopWait(
      tx,
      members.map(({ task }) => task),
      'reboot',
    )
    if (!wait) return []
    const names = listSome(members.map(({ name }) => name))
    const isCrowded = wait.waitsFor.length === 0
    return {
      Services: budget.services.map(({ spec }) => spec.name),
      IsCluster: budget.isDeclared,
      IsCrowded: isCrowded,
      Reason: isCrowded ? `it runs ${names}, but ${describeBudget(budget)}` : `${names} ${wait.reason}`,
    }
  })
}
