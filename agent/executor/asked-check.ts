import { errnoOf, kindOf, notFound } from '#base/errors.js'
import { trafficCheckOf } from '#model/services/traffic.js'
import { parseTrafficCheck } from '#model/services/traffic-check.js'
import type { Task, TrafficStatus } from '#model/task.js'
import { checkedAddressOf, type TrafficDeps } from './traffic-checks.js'

/** One failure may be chance, and the leader waits for the answer. */
const attemptsMax = 2

/**
 * Runs a traffic check in a task now, for the leader: the task's own, or the one with the label's `text`. The result does
 * not count for the task's status. It is null if it says nothing, as during a snapshot.
 */
export async function runAskedCheck(
  probe: TrafficDeps['probe'],
  task: Task | undefined,
  text: string | undefined,
): Promise<Pick<TrafficStatus, 'passes' | 'reason'> | null> {
  const containerId = task?.status.container?.containerId
  const check = text === undefined ? task && trafficCheckOf(task) : parseTrafficCheck(text)
  if (!task || !check || !containerId) throw notFound('this node has no such task with a traffic check')
  // Each probe ends by its own timeout.
  const { signal } = new AbortController()
  for (let attempt = 1; ; attempt++) {
    const result = await probe(containerId, check, checkedAddressOf(task), signal).catch(failIfEnded)
    if (!result) return null
    if (result.passes || attempt >= Math.min(check.retries, attemptsMax))
      return { passes: result.passes, reason: result.reason }
  }
}

/** The process may be gone before the engine knows it. Any other error says nothing about the container. */
function failIfEnded(thrown: unknown): TrafficStatus {
  if (errnoOf(thrown) !== 'ENOENT' && kindOf(thrown) !== 'conflict') throw thrown
  return { passes: false, reason: 'its container has ended' }
}
