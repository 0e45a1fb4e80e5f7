import { stopsForMove } from '#manager/data/rules/moving-volumes.js'
import type { ReadTx, StoreEvent } from '#manager/store/store.js'
import { isUnreachable } from '#model/hosts/unreachable-host.js'
import { clusterOf } from '#model/services/service-cluster.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { nameOf } from './committed-state.js'

const keyOf = ({ slot, nodeId }: Task): string => (slot > 0 ? String(slot) : nodeId)

/** No stop that the leader chooses leaves more members of a cluster away than its budget allows. It counts by itself. */
export class StaysWithinBudget {
  constructor(private readonly violation: (what: string) => void) {}

  observe(event: StoreEvent, view: ReadTx): void {
    if (event.table === 'task' && event.action === 'update') {
      const { old, object: task } = event
      const isStopped = old && old.desiredState <= TaskState.running && task.desiredState > TaskState.running
      // A move has chosen its stop earlier.
      if (isStopped && !stopsForMove(view, task)) this.check(view, task)
    } else if (event.table === 'volumeMove' && event.object.phase === 'stopping' && event.old?.phase !== 'stopping')
      for (const task of view.tasksByNode(event.object.sourceId))
        if (task.desiredState <= TaskState.running && stopsForMove(view, task)) this.check(view, task)
  }

  private check(view: ReadTx, stopped: Task): void {
    const spec = view.get('service', stopped.serviceId)?.spec
    const cluster = spec && clusterOf(spec)
    if (!cluster || !runs(view, stopped) || isUnreachable(view.get('node', stopped.nodeId))) return
    const away = new Set([`${spec.name}.${keyOf(stopped)}`])
    for (const { id, spec: other } of view.list('service')) {
      if (clusterOf(other)?.key !== cluster.key) continue
      const tasks = view.tasksByService(id)
      const works = (task: Task): boolean =>
        runs(view, task) && task.desiredState <= TaskState.running && !stopsForMove(view, task)
      const there = new Set(tasks.filter(works).map(keyOf))
      const keys =
        other.mode.kind === 'replicated'
          ? Array.from({ length: other.mode.replicas }, (_, at) => String(at + 1))
          : tasks.map(keyOf)
      for (const key of keys) if (!there.has(key)) away.add(`${other.name}.${key}`)
    }
    if (away.size > cluster.maxAway)
      this.violation(`${nameOf(stopped)} is stopped, so that ${[...away].join(' and ')} are away`)
  }
}

function runs(view: ReadTx, { status, nodeId }: Task): boolean {
  return status.state === TaskState.running && (view.get('node', nodeId)?.status.state ?? 'down') !== 'down'
}
