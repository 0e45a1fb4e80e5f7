import { conflict } from '#base/errors.js'
import { localVolumesOf } from '#model/data/local-volumes.js'
import type { MemberStop, StoppedMembers } from '#model/data/volume-restore.js'
import { nodeName } from '#model/node.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { isPlaced, type Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { findStopWait, hasVolumeEach, type StopWait } from '../../orchestrator/rules/stop-budget.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/*
 * A member is a replica with a volume of its own, or a task of a declared cluster. Scaling cannot stop it alone, so a restore
 * of its volume does.
 */

/** The node's tasks that are members, and have one of the volumes. */
export function findMemberTasks(tx: ReadTx, nodeId: string, volumes: readonly string[]): Task[] {
  return tx.tasksByNode(nodeId).filter((task) => {
    const spec = isPlaced(task) ? tx.get('service', task.serviceId)?.spec : undefined
    const used = spec ? localVolumesOf(task).filter(({ name }) => volumes.includes(name)) : []
    if (!spec || used.length === 0) return false
    return clusterOf(spec) !== undefined || (hasVolumeEach(spec) && used.some(({ isPerSlot }) => isPerSlot))
  })
}

/** Throws `conflict` if too many other members are away. */
export function checkMembersMayStop(tx: ReadTx, tasks: readonly Task[], volumes: readonly string[]): void {
  const wait = findStopWait(tx, tasks, 'move')
  if (!wait) return
  throw conflict(`the restore of ${volumes.join(', ')} ${wait.reason}. Try again later, or ${suggestStop(tx, wait)}`)
}

/** A global service cannot be scaled, and its volumes stay on a drained node. */
function suggestStop(tx: ReadTx, { budget, stopped: [member] }: StopWait): string {
  const specs = budget.services.map(({ spec }) => spec)
  const node = member?.service.spec.mode.kind === 'global' ? tx.get('node', member.nodeId) : undefined
  if (member && node)
    return `first stop this member with "skep node update --availability drain ${nodeName(node)}" and "skep service proceed ${member.service.spec.name}"`
  const zeros = specs.flatMap(({ name, mode }) => (mode.kind === 'replicated' ? `${name}=0` : []))
  return `first stop all members with "skep service scale ${zeros.join(' ')}"`
}

/**
 * Has the orchestrator replace the members' tasks. The node calls this once it has locked the volumes, and that lock keeps
 * the replacements waiting. So nothing is left to undo if the restore fails, or its node or manager dies.
 */
export function stopMembers(tx: WriteTx, nodeId: string, { volumes, isDryRun }: MemberStop): StoppedMembers {
  const tasks = findMemberTasks(tx, nodeId, volumes)
  checkMembersMayStop(tx, tasks, volumes)
  for (const task of isDryRun ? [] : tasks)
    if (task.desiredState <= TaskState.running && !task.stopsForRestore)
      tx.update('task', { ...task, stopsForRestore: true })
  return { taskIds: tasks.map(({ id }) => id) }
}
