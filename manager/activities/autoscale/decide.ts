import { goDuration } from '#base/human-duration.js'
import { awakeReplicasMin } from '#model/services/autoscale.js'
import { steadyAfterMs } from '#model/services/lasting.js'
import { recommend, type ServiceLoad } from './recommend.js'

export interface ScalingInput extends ServiceLoad {
  /** The tasks for which the scheduler has found no node. */
  unplaced: number
  /** Whether its version is held or has failed, and no other can take its place. */
  lacksVersion?: boolean
  /** The time since a task last failed. */
  sinceFailureMs: number
}

/**
 * The recommendations that may still be the highest of the last `down-after`, oldest and highest first. It is empty when
 * nothing is known about that time.
 */
export type Peaks = readonly { replicas: number; atMs: number }[]

export interface ScalingStep {
  /** `scale-held` leaves the number as it is, although the load asks for more. */
  kind: 'scale-up' | 'scale-down' | 'scale-held'
  replicas: number
  reason: string
}

/**
 * Decides about the replicas of a service that is awake. It goes up at once, and down to the highest recommendation of
 * the last `down-after`, which is the stabilization window of Kubernetes. Returns the peaks for the next call.
 */
export function decideScaling(input: ScalingInput, before: Peaks, nowMs: number): { peaks: Peaks; step?: ScalingStep } {
  const { replicas, autoscale } = input
  const { replicas: wanted, cause } = recommend(input)
  const known = before.length > 0 ? before : [{ replicas, atMs: nowMs }]
  const higher = known.filter((peak) => peak.replicas > wanted && nowMs - peak.atMs < autoscale.downAfterMs)
  const peaks = [...higher, { replicas: wanted, atMs: nowMs }]
  if (wanted > replicas) return { peaks, step: stepUp(input, wanted, cause) }
  const highest = higher[0]?.replicas ?? wanted
  if (highest >= replicas) return { peaks }
  const reason = `scaled from ${replicas} to ${highest}: no more were needed for ${goDuration(autoscale.downAfterMs * 1e6)}, and ${cause}`
  return { peaks, step: { kind: 'scale-down', replicas: highest, reason } }
}

function stepUp(input: ScalingInput, wanted: number, cause: string): ScalingStep {
  const { replicas, autoscale } = input
  const { limit, obstacle } = findLimit(input)
  const next = Math.min(wanted, limit)
  if (next <= replicas)
    return { kind: 'scale-held', replicas, reason: `stays at ${replicas}: ${cause}, but ${obstacle}` }
  const remark = next < wanted ? `, but ${obstacle}` : next === autoscale.max ? `, and max is ${next}` : ''
  return { kind: 'scale-up', replicas: next, reason: `scaled from ${replicas} to ${next}: ${cause}${remark}` }
}

/** More replicas may end the crashes of an overloaded service, so it may grow, but only as far as its tasks stay up. */
function findLimit({ autoscale, replicas, running, unplaced, lacksVersion, sinceFailureMs }: ScalingInput): {
  limit: number
  obstacle: string
} {
  if (lacksVersion)
    return { limit: replicas, obstacle: 'its update is waiting or paused, and no earlier version can start' }
  if (unplaced > 0) return { limit: replicas, obstacle: `no node can take ${unplaced} of its tasks` }
  if (sinceFailureMs >= steadyAfterMs) return { limit: Infinity, obstacle: '' }
  const steady = running.filter(({ ageMs }) => ageMs >= steadyAfterMs).length
  return {
    limit: 2 * Math.max(steady, awakeReplicasMin(autoscale)),
    obstacle: `tasks are failing, and ${steady} of them ran for the last minute`,
  }
}
