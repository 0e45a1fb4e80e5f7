import type { ReadTx, StoreEvent } from '#manager/store/store.js'
import { localVolumeMounts } from '#model/data/local-volumes.js'
import { decisionsSince } from '#model/services/decision.js'
import { deepEqual } from '#model/schema/equality.js'
import { TaskMoveDecision, type TaskMove } from '#model/services/rebalance.js'
import type { Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { nameOf } from './committed-state.js'

/**
 * Tasks move one at a time. Unless they are members of a cluster, the new one starts first, and has no local volume. Each move has one decision at its start and
 * one at its end, and is no update.
 */
export class MovesAreSafe {
  /** The old tasks of moves that were told to stop, with the index of that change. */
  private readonly stoppedAt = new Map<string, number>()

  constructor(private readonly violation: (what: string) => void) {}

  observe(event: StoreEvent, view: ReadTx): void {
    if (event.action !== 'update') return
    if (event.table === 'task' && event.old.desiredState === TaskState.running)
      if (event.object.desiredState > TaskState.running) this.stoppedAt.set(event.object.id, event.index)
    if (event.table !== 'service' || deepEqual(event.old.move, event.object.move)) return
    const { old, object: service } = event
    const { name } = service.spec
    if (old.move && service.move) this.violation(`a move of ${name} began before the last one had ended`)
    const updateOf = (one: Service): unknown => [one.spec, one.specVersion, one.previousSpec, one.updateStatus]
    if (!deepEqual(updateOf(old), updateOf(service))) this.violation(`a move changed the spec or the update of ${name}`)
    const decisions = decisionsSince(old.decisions, view.get('service', service.id)?.decisions)
    const kinds = decisions.map(({ kind }) => kind)
    if (kinds.length !== 1 || (kinds[0] === TaskMoveDecision.started) !== (service.move !== undefined))
      this.violation(`a step of a move of ${name} has the decisions [${kinds.join(' ')}]`)
    if (service.move) this.checkStart(view, service)
    else if (old.move && !old.move.member) this.checkEnd(view, old.move, event.index)
  }

  private checkStart(view: ReadTx, { spec, move: own }: Service): void {
    if (view.list('service').filter(({ move }) => move).length > 1) this.violation(`${spec.name} moves beside another`)
    if (!own?.member && localVolumeMounts(spec.task).length > 0)
      this.violation(`${spec.name} moves with a local volume`)
  }

  private checkEnd(view: ReadTx, { oldTaskId, newTaskId }: TaskMove, index: number): void {
    const [old, task] = [view.get('task', oldTaskId), view.get('task', newTaskId)]
    if (old && this.stoppedAt.get(oldTaskId) === index)
      if (task?.status.state !== TaskState.running || task.desiredState !== TaskState.running)
        this.violation(`${nameOf(old)} was stopped for a task that does not run`)
    if (old?.desiredState === TaskState.running && task?.desiredState === TaskState.running)
      this.violation(`${nameOf(old)} and ${nameOf(task)} both stay after their move`)
  }
}
