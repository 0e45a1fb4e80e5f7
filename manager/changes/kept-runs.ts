import { deepEqual } from '#model/schema/equality.js'
import type { Service } from '#model/service.js'
import type { AppliedChange } from '#model/stacks/change-plan.js'
import { hasDefaults } from '../stacks/rules/defaults.js'
import type { WriteTx } from '../store/store.js'

/**
 * Every deployment runs its jobs again, as in Docker. One that changes nothing spares those that have completed in another
 * swarm, and in a stack with the defaults all that have not failed. `jobs` are as they were before the `changes`, and
 * `bases` has the earlier specs.
 */
export function keepRuns(
  tx: WriteTx,
  stack: string,
  jobs: readonly Service[],
  { changes, bases }: { changes: readonly AppliedChange[]; bases: Record<string, unknown> },
): void {
  const kept = jobs.filter(({ id, rollouts }) => {
    const tasks = tx.tasksByService(id)
    // A run that a rollback has skipped has no node, and has not succeeded.
    if (tasks.length > 0 && tasks.every(({ nodeId, status }) => nodeId === '' && status.mark === 'imported'))
      return false
    if (hasDefaults(tx, stack)) return rollouts?.recent.at(-1)?.outcome !== 'failed'
    return tasks.length > 0 && tasks.every(({ status }) => status.mark === 'imported')
  })
  const isSame = ({ kind, name, id, action }: AppliedChange): boolean =>
    action === 'unchanged' || (kind === 'service' && deepEqual(bases[`service ${name}`], tx.get('service', id)?.spec))
  if (kept.length === 0 || !changes.every(isSame)) return
  for (const { id, jobStatus } of kept) {
    const job = tx.get('service', id)
    if (job && jobStatus) tx.update('service', { ...job, jobStatus })
  }
}
