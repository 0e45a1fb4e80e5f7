import { localVolumesOf } from '#model/data/local-volumes.js'
import type { VolumeMove } from '#model/data/volume-move.js'
import { hasFailedDisk } from '#model/node.js'
import { isPlaced, type Task } from '#model/task.js'
import { findStopWait } from '../../orchestrator/rules/stop-budget.js'
import type { ReadTx } from '../../store/store.js'

/** The tasks on the node that use one of the volumes and have not ended. */
export function tasksUsingVolumes(tx: ReadTx, nodeId: string, volumes: readonly string[]): Task[] {
  return tx
    .tasksByNode(nodeId)
    .filter((task) => isPlaced(task) && localVolumesOf(task).some(({ name }) => volumes.includes(name)))
}

/** For whom the tasks of a move have to wait before they stop. Undefined if they may. */
export function findMoveWait(tx: ReadTx, { cause, sourceId, volumes }: VolumeMove): ReturnType<typeof findStopWait> {
  // A member that cannot write is away already, and only this move brings it back.
  if (cause === 'failover' && hasFailedDisk(tx.get('node', sourceId))) return undefined
  const tasks = tasksUsingVolumes(tx, sourceId, volumes)
  return findStopWait(tx, tasks, cause === 'drain' || cause === 'rebalance' ? cause : 'move')
}
