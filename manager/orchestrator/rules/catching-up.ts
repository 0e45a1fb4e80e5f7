import { taskSpecsEqual } from '#model/schema/equality.js'
import { getsTraffic, isBack, isPrimary } from '#model/services/traffic.js'
import type { Task } from '#model/task.js'

/** A version that no replica has caught up with may be unable to, as with a wrong password. */
const unprovenMaxMs = 10 * 60_000
/** Otherwise the task is probably copying its data. */
const provenMaxMs = 2 * 3_600_000

/**
 * How long a task may fail the check for replicas before its update or deployment has failed. 0 if it does not fail that
 * check, or has no primary to catch up with. `listCandidates` returns the tasks of its service and their peers.
 */
export function catchUpMaxMs(task: Task, listCandidates: () => readonly Task[]): number {
  if (task.status.traffic?.away !== 'behind') return 0
  const others = listCandidates()
  if (!others.some(getsTraffic)) return 0
  const isProven = others.some((one) => isBack(one) && !isPrimary(one) && taskSpecsEqual(one.spec, task.spec))
  return isProven ? provenMaxMs : unprovenMaxMs
}
