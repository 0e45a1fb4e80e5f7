import { computed } from '@preact/signals'
import { groupBy } from '#base/group.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { TaskSummary } from '#model/engine-api/swarm-changes.js'
import type { Node } from '#model/engine-api/swarm.js'
import { hasEnded, isCurrent, taskHealth, type Health } from '#model/monitoring/health.js'
import { compareNames } from '../format.js'
import { nodeName, taskName } from '../live/objects.js'
import { healthByService, lostTasks, nodes, tasksByService } from '../live/state.js'

export interface TaskTile extends Health {
  id: string
  name: string
}

/**
 * For each slot that has failed and does not run again: the failed task, and its successor. The failed one gets the tile,
 * because it has the reason and the logs.
 */
export const restartingTaskIds = computed((): ReadonlySet<string> => {
  const ids = new Set<string>()
  for (const [serviceId, { tone }] of healthByService.value) {
    if (tone !== 'bad' && tone !== 'warning') continue
    const newestFirst = (tasksByService.value.get(serviceId) ?? []).toSorted(
      (a, b) => Date.parse(b.CreatedAt ?? '') - Date.parse(a.CreatedAt ?? ''),
    )
    for (const [newest, before] of groupBy(newestFirst, (task) => task.Slot ?? task.NodeID).values()) {
      if (hasFailed(newest)) ids.add(newest.ID ?? '')
      else if (
        newest &&
        isCurrent(newest) &&
        newest.Status?.State !== 'running' &&
        !newest.Status?.Err &&
        hasFailed(before)
      )
        ids.add(newest.ID ?? '').add(before.ID ?? '')
    }
  }
  return ids
})

function hasFailed(task: TaskSummary | undefined): task is TaskSummary & { Status: { State: 'failed' | 'rejected' } } {
  return task?.Status?.State === 'failed' || task?.Status?.State === 'rejected'
}

/** The tiles of one node's tasks, by name. */
export function listTiles(
  tasks: readonly TaskSummary[],
  node: Node | undefined,
  services: ReadonlyMap<string, SwarmService>,
  restarting: ReadonlySet<string>,
): TaskTile[] {
  const isDown = node?.Status?.State === 'down'
  const lost = lostTasks.peek()
  const describe = (task: TaskSummary): Health => {
    if (lost.includes(task)) return { tone: 'bad', label: 'node down' }
    const before = lost.find(({ ServiceID, Slot }) => ServiceID === task.ServiceID && Slot === task.Slot)
    const home = node ? undefined : nodes.peek().get(before?.NodeID ?? '')
    return home && task.Status?.Err ? { tone: 'warning', label: `waits for ${nodeName(home)}` } : taskHealth(task, node)
  }
  const isShown = (task: TaskSummary): boolean => {
    if (lost.includes(task)) return true
    if (restarting.has(task.ID ?? '')) return hasEnded(task)
    return isCurrent(task) || (!isDown && task.Status?.State === 'running')
  }
  return tasks
    .filter(isShown)
    .map((task) => ({
      id: task.ID ?? '',
      name: taskName(task, services.get(task.ServiceID ?? '')),
      ...describe(task),
    }))
    .sort((a, b) => compareNames(a.name, b.name))
}
