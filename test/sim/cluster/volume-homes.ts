import type { ReadTx, StoreEvent } from '#manager/store/store.js'
import { volumePolicyLabel } from '#model/data/volume-policy.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { nameOf } from './committed-state.js'

/**
 * A slot of `db` gets no other node than the one on which it last ran with its volume, or to which that has moved. The exceptions are the policy
 * `fresh`, and a service that was created again with constraints or after that node was removed.
 */
export class StaysWithVolume {
  /** By slot, the last task that is known to have run. */
  private readonly lastRun = new Map<number, Task>()

  constructor(private readonly violation: (what: string) => void) {}

  /** A change of the cluster's state. */
  observe(event: StoreEvent, view: ReadTx): void {
    if (event.table === 'volumeMove' && event.object.phase === 'done' && event.old?.phase === 'switched') {
      const { volumes, sourceId, targetId } = event.object
      for (const [slot, task] of this.lastRun)
        if (task.nodeId === sourceId && volumes.includes(`db-${slot}`))
          this.lastRun.set(slot, { ...task, nodeId: targetId })
    }
    if (event.table !== 'task' || event.action !== 'update' || event.object.serviceAnnotations.name !== 'db') return
    const { old, object: task } = event
    const service = view.get('service', task.serviceId)
    if (service?.spec.name !== 'db' || task.desiredState > TaskState.running || !task.spec.container?.mounts.length)
      return
    const last = this.lastRun.get(task.slot)
    if (task.status.state === TaskState.running) this.lastRun.set(task.slot, task)
    if (!last || old.nodeId !== '' || task.nodeId === '' || task.nodeId === last.nodeId) return
    const isRecreated = last.serviceId !== task.serviceId
    const hasConstraints = (task.spec.placement?.constraints.length ?? 0) > 0
    const isFresh = service.spec.labels[volumePolicyLabel] === 'fresh'
    if (isFresh || (isRecreated && (hasConstraints || !view.get('node', last.nodeId)))) this.lastRun.delete(task.slot)
    else this.violation(`${nameOf(task)} goes to ${task.nodeId}, but its volume is on ${last.nodeId}`)
  }
}
