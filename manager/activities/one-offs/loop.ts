import type { ServiceId } from '#model/ids.js'
import { isOneOff, oneOffExpiryMs, oneOffServiceId } from '#model/jobs/one-off.js'
import { isPlaced } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { mustLeave } from '../must-leave.js'
import { raiseDesired } from '../../orchestrator/plan.js'
import { batch } from '../../store/batch.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'

/**
 * Removes the one-offs whose client or service is gone, and stops those that cannot stay on their node. Nothing replaces
 * their tasks, because nobody would watch the command run again. A new leader gives each client the whole time again.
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
    this.expiries.delete(object.id)
    if (action !== 'remove' && isOneOff(object.spec)) this.renew(object.id)
  }

  async run(): Promise<void> {
    await batch(this.deps.store, [...this.expiries.keys()], (tx, id) => check(tx, id, this.expiries.get(id) === true))
  }

  private renew(id: ServiceId): void {
    this.expiries.set(id, false)
    this.loop.wakeAfter(id, oneOffExpiryMs, () => this.expiries.set(id, true))
  }
}

function check(tx: WriteTx, id: ServiceId, hasExpired: boolean): void {
  const job = tx.get('service', id)
  const ownerId = job && oneOffServiceId(job.spec)
  if (!job || ownerId === undefined) return
  if (hasExpired || !tx.get('service', ownerId)) return tx.remove('service', id)
  for (const task of tx.tasksByService(id))
    if (isPlaced(task) && mustLeave(tx, job, task)) raiseDesired(tx, task.id, TaskState.shutdown)
}

/** The loop for the commands of `skep service run`. Start it while leading. */
export function oneOffLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, OneOffLoop)
}
