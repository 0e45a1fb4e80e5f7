import { isHelperJob } from '#model/jobs/helper-job.js'
import { isJobMode, type Service } from '#model/service.js'
import { openRolloutOf, withRolloutVerdict, type Rollouts } from '#model/services/rollout-record.js'
import type { Failure } from '#model/monitoring/failure.js'
import { messageFields } from '#model/monitoring/failure-message.js'
import { isSameRevision } from '../stacks/rules/same-revision.js'
import type { ReadTx } from '../store/store.js'

/** A client reads its verdict within moments, so few are needed. */
const rolloutsKept = 5

/** The records of a new service. Nobody waits for the verdict on a helper job. */
export function firstRollout(service: Pick<Service, 'spec'>): Pick<Service, 'rollouts'> {
  if (isHelperJob(service.spec)) return {}
  return { rollouts: { recent: [{ id: 0, outcome: 'running', message: '' }] } }
}

/**
 * The records of `next`, which is `old` after a change by a user or, with `failure`, after an automatic rollback. The
 * change gives the one before it its verdict, unless it asks for the same version: then both share one.
 */
export function nextRollout(tx: ReadTx, old: Service, next: Service, failure?: Failure): Pick<Service, 'rollouts'> {
  if (!firstRollout(next).rollouts) return {}
  const isJoined = failure === undefined && openRolloutOf(old) && isSameRevision(old.spec, next.spec)
  if (isJoined && old.rollouts) return { rollouts: old.rollouts }
  const verdict =
    failure === undefined
      ? ({ outcome: 'superseded', message: '' } as const)
      : ({ outcome: 'rolled_back', ...messageFields(failure) } as const)
  const { recent }: Rollouts = old.rollouts ? withRolloutVerdict(old.rollouts, verdict) : { recent: [] }
  // Clients find a change by the version that the service had before it. A write that is under way has none yet.
  const id = Math.max(old.meta.version > 0 ? old.meta.version : tx.index, (recent.at(-1)?.id ?? 0) + 1)
  return { rollouts: { recent: [...recent.slice(1 - rolloutsKept), { id, outcome: 'running', message: '' }] } }
}

/** Whether a write with this cause has nothing to roll out that anybody waits for. */
export function isWithoutRollout(cause: string, { spec }: Service): boolean {
  return ['scale', 'restart', 'job-ended'].includes(cause) || (cause === 'new-file' && isJobMode(spec.mode))
}
