import { pinnedIdsOf } from '#model/images/pinned-image.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import type { ReadTx } from '../store/store.js'

/** The ids of the nodes that have the image with this id or digest. */
export type ImageHolders = (digest: string) => readonly string[]

/**
 * The nodes on which the first task of a waking service starts without a pull. None for other tasks, and after a failure,
 * which may be the node's fault.
 */
export function nodesToWakeOn(tx: ReadTx, task: Task, holdersOf: ImageHolders): string[] {
  if (task.slot !== 1 || tx.get('service', task.serviceId)?.sleep?.kind !== 'waking') return []
  if (tx.tasksByService(task.serviceId).some(hasEndedWithoutRemoval)) return []
  const digests = [...pinnedIdsOf(task.spec), ...(task.spec.container?.image.split('@').slice(1) ?? [])]
  return [...new Set(digests.flatMap((digest) => holdersOf(digest)))]
}

const hasEndedWithoutRemoval = ({ desiredState, status }: Task): boolean =>
  desiredState < TaskState.remove && status.state > TaskState.running
