import { goDuration } from '#base/human-duration.js'
import type { CanaryFigures, CanaryLimits } from '#model/services/canary.js'

/** The state of a canary at one moment. */
export interface CanaryView extends CanaryFigures {
  /** Whether it has tasks, and all of them run. */
  isRunning: boolean
  /** Whether the proxies of all nodes have reported lately. */
  isFresh: boolean
  /** Whether a maintenance page keeps visitors away from it. */
  isBehindPage?: boolean
}

/** The `reason` of `wait` is empty while only time has to pass. It has no numbers that change, because it is stored. */
export interface CanaryVerdict {
  kind: 'promote' | 'rollback' | 'wait'
  reason: string
}

/** Fewer failed requests may be bad luck, whatever their share. */
const failuresMin = 3
/** How far failures must exceed the limit before the time is over, in standard deviations of a binomial distribution. */
const deviationsMin = 3

/**
 * Decides about a canary. With a limit of 2%, 3 failures among the first 10 requests roll it back at once. 3 among
 * the first 100 do not, because a version that keeps the limit often has as many: they count when the time is over.
 */
export function judgeCanary({ timeMs, maxFailures, minRequests }: CanaryLimits, view: CanaryView): CanaryVerdict {
  const { requests, failures, watchedMs } = view
  const allowed = (requests * maxFailures) / 100
  const deviation = Math.sqrt(allowed * (1 - maxFailures / 100))
  const isDue = watchedMs >= timeMs && requests >= minRequests
  const counts = `${failures} of its ${requests} requests failed`
  if (failures >= failuresMin && failures > allowed + (isDue ? 0 : deviationsMin * deviation))
    return { kind: 'rollback', reason: `${counts}, more than ${maxFailures}%` }
  const wait = (reason: string): CanaryVerdict => ({ kind: 'wait', reason })
  if (view.isBehindPage) return wait('its stack is in maintenance')
  if (!view.isRunning) return wait('not all of its tasks run')
  if (!view.isFresh) return wait('the proxy of a node has not reported its requests')
  if (watchedMs < timeMs) return wait('')
  if (requests < minRequests) return wait(`it has had fewer than ${minRequests} requests`)
  if (failures > allowed) return wait(`more than ${maxFailures}% of its requests failed, but fewer than ${failuresMin}`)
  return { kind: 'promote', reason: `${counts} in ${goDuration(timeMs * 1e6)}` }
}

/** The requests of one version, and those of them whose client left before the answer. */
export interface Abandonment {
  requests: number
  abandoned: number
}

/**
 * How many of a canary's abandoned requests are its failures. Clients leave a page that hangs, but also close tabs and
 * cancel long polls. So only the excess over the stable version's share counts, and only if chance does not explain it:
 * beside 0 of 20, 10 of 20 are 10 failures, and 3 of 20 are none. Without stable requests, all count.
 */
export function countExcessAbandoned(canary: Abandonment, stable: Abandonment): number {
  if (stable.requests === 0) return canary.abandoned
  const excess = canary.abandoned - (canary.requests * stable.abandoned) / stable.requests
  // This is the pooled z-test for two proportions.
  const share = (canary.abandoned + stable.abandoned) / (canary.requests + stable.requests)
  const deviation = Math.sqrt(canary.requests * share * (1 - share) * (1 + canary.requests / stable.requests))
  return excess > deviationsMin * deviation ? Math.round(excess) : 0
}
