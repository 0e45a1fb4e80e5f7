import { hasReplacedDirectory } from '#model/data/directory-move.js'
import { dataOf, isOnNode, isSystemPath, type TaskData } from '#model/data/task-data.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { isPlaced, type Task } from '#model/task.js'
import type { ReadTx } from '../../store/store.js'

/** Data on a node's own disk. */
export interface NodeData extends Pick<TaskData, 'kind' | 'source' | 'target'> {
  /** The name of the service that uses or has used it. It may be empty. */
  service: string
}

/** All data that the store knows to be on the node, also of stopped and removed services. The node may be removed. */
export function dataOnNode(tx: ReadTx, nodeId: string): NodeData[] {
  const volumes = tx
    .list('volumeLocation')
    .filter((record) => record.nodeId === nodeId && record.kind !== 'mounted')
    .map(({ volume, serviceName }): NodeData => ({ kind: 'volume', source: volume, target: '', service: serviceName }))
  const directories = tx
    .list('directoryLocation')
    .filter((record) => record.nodeId === nodeId && record.role !== 'replaced')
    .map(({ source, target, serviceName }): NodeData => ({ kind: 'directory', source, target, service: serviceName }))
  const all = [...tx.tasksByNode(nodeId).flatMap((task) => dataLeftBy(tx, task)), ...volumes, ...directories]
  const byKey = new Map(all.map((data) => [`${data.service} ${data.source || `:${data.target}`}`, data]))
  return [...byKey].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, data]) => data)
}

function dataLeftBy(tx: ReadTx, task: Task): NodeData[] {
  const { container } = task.status
  if (!container) return []
  const service = task.serviceAnnotations.name
  const current = tx.get('service', task.serviceId)?.spec.task
  const isHere = (data: TaskData): boolean => {
    if (data.kind === 'directory' && current && hasReplacedDirectory(current, data.target)) return false
    // A path that the node has not examined may be on its disk.
    if (data.kind === 'path') return !container.data && !isSystemPath(data.source)
    const record = data.kind === 'volume' ? tx.get('volumeLocation', volumeLocationId(data.source, service)) : undefined
    // The volume of a task that has ended may have moved since.
    return record ? record.kind !== 'mounted' && isPlaced(task) : isOnNode(data)
  }
  return dataOf(task)
    .filter(isHere)
    .map(({ kind, source, target }) => ({ kind, source, target, service }))
}
