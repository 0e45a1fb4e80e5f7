import type { ServiceId } from '#model/ids.js'
import { detachedKeptMs, isDetached, isOneOff, oneOffExpiryMs, oneOffServiceId } from '#model/jobs/one-off.js'
import { isPlaced } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { findEndMs, releaseReferences } from './detached.js'
import { mustLeave } from '../must-leave.js'
import { raiseDesired } from '../../orchestrator/plan.js'
import { batch } from '../../store/batch.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'

/**
 * Removes the one-offs whose client or service is gone, and stops those that cannot stay on their node. Nothing replaces
 * their tasks, because nobody would watch the command run again. A new leader gives each client the whole time again.
 * A detached one-off that has started needs no client, and is removed some days after its end.
 */
class OneOffLoop implements LoopHandler {
  readonly name = 'one-off commands'
  /** Whether its time is over, by the id of each job. */
  private readonly expiries = new Map<ServiceId, boolean>()

  constructor(
    private readonly deps: LoopDeps,
    private readonly loop: Loop,
  ) {}

  reset(tx: ReadTx): void {
    this.expiries.clear()
    for (const { id, spec } of tx.list('service')) if (isOneOff(spec)) this.renew(id)
  }

  observe({ table, action, object }: StoreChange): void {
    if (table !== 'service') return
    this.loop.cancelTimer(object.id)
    // Any job that has ended may be of a service that was removed.
    for (const id of action === 'remove' ? this.expiries.keys() : [object.id]) this.loop.cancelTimer(keptKey(id))
    this.expiries.delete(object.id)
    if (action !== 'remove' && isOneOff(object.spec)) this.renew(object.id)
  }

  async run(): Promise<void> {
    const ids = [...this.expiries.keys()].filter((id) => !this.loop.hasTimer(keptKey(id)))
    await batch(this.deps.store, ids, (tx, id) => this.check(tx, id))
  }

  private check(tx: WriteTx, id: ServiceId): void {
    const job = tx.get('service', id)
    const ownerId = job && oneOffServiceId(job.spec)
    if (!job || ownerId === undefined) return
    const [owner, tasks] = [tx.get('service', ownerId), tx.tasksByService(id)]
    const needsClient = !isDetached(job.spec) || tasks.some(({ desiredState }) => desiredState === TaskState.ready)
    if (!owner || (needsClient && this.expiries.get(id))) return tx.remove('service', id)
    for (const task of tasks)
      if (isPlaced(task) && mustLeave(tx, job, task)) raiseDesired(tx, task.id, TaskState.shutdown)
    const endMs = needsClient ? undefined : findEndMs(job, tasks)
    if (endMs === undefined) return
    const nowMs = this.deps.clock.nowMs()
    if (nowMs >= endMs + detachedKeptMs) return tx.remove('service', id)
    releaseReferences(tx, job, owner, { actor: { kind: 'loop', name: this.name }, nowMs })
    this.loop.wakeAfter(keptKey(id), Math.min(detachedKeptMs, endMs + detachedKeptMs - nowMs))
  }

  private renew(id: ServiceId): void {
    this.expiries.set(id, false)
    this.loop.wakeAfter(id, oneOffExpiryMs, () => this.expiries.set(id, true))
  }
}

/** The timer of a job that has ended. Until it is due, the job needs no further look. */
const keptKey = (id: ServiceId): string => `kept ${id}`

/** The loop for the commands of `skep service run`. Start it while leading. */
export function oneOffLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, OneOffLoop)
}
