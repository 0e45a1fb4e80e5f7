import type { StoreEvent } from '#manager/store/store.js'
import { autoscaleOf, awakeReplicasMin } from '#model/services/autoscale.js'
import { slotCountOf } from '#model/data/local-volumes.js'
import { decisionsSince } from '#model/services/decision.js'
import type { Service } from '#model/service.js'
import { isAsleep } from '#model/services/sleep.js'
import { usagePeriodMinMs } from '#model/monitoring/usage.js'
import type { SimCluster } from './cluster.js'
import { downAfterMs } from './features.js'
import { peakReplicas } from './traffic.js'

/** A peak of this length is in the figures of every leader. */
const noticedAfterMs = 8_000

/**
 * Unless it is part of a new version, each change of replicas has one decision. A step of autoscaling stays in the range, and
 * none goes below a peak within `down-after` of its end, whichever leaders have died.
 */
export class ScalesByLoad {
  constructor(private readonly cluster: SimCluster) {}

  observe(event: StoreEvent): void {
    if (event.table !== 'service' || event.action !== 'update') return
    const { old, object: next } = event
    const [from = 0, to = 0] = [slotCountOf(old.spec), slotCountOf(next.spec)]
    const violate = (what: string): void => this.cluster.violate(`${next.spec.name} went from ${from} to ${to} ${what}`)
    const steps = decisionsSince(old.decisions, next.decisions).filter(({ kind }) => /^scale-(up|down)$/.test(kind))
    const isNewVersion = next.specVersion !== old.specVersion
    if (steps.length === 0 && (from === to || isNewVersion || isAsleep(old.spec) || isAsleep(next.spec))) return
    if (steps.length !== 1 || !steps[0]?.reason.startsWith(`scaled from ${from} to ${to}:`))
      violate(`with the decisions ${JSON.stringify(steps)}`)
    if (to < 1 || to > (autoscaleOf(next.spec)?.max ?? 0)) violate('outside its range')
    if (isNewVersion || next.previousSpecVersion !== old.previousSpecVersion) violate('as a new version')
    const nowMs = this.cluster.clock.nowMs()
    const isRecent = ({ fromMs, untilMs }: { fromMs: number; untilMs: number }): boolean =>
      Math.min(untilMs, nowMs) - fromMs >= noticedAfterMs && nowMs - untilMs < downAfterMs - 2 * usagePeriodMinMs
    if (to < from && to < peakReplicas && this.cluster.traffic.peaks.some(isRecent)) violate('too soon after a peak')
  }
}

/** Why a service does not have the replicas for its load. */
export function wrongScale({ spec, decisions }: Service, isPeak: boolean): string | undefined {
  const autoscale = autoscaleOf(spec)
  if (!autoscale) return undefined
  const replicas = slotCountOf(spec) ?? 0
  if (!isPeak) return replicas > awakeReplicasMin(autoscale) ? `keeps ${replicas} replicas without a load` : undefined
  // For a minute after a failure, it may only double.
  const isCautious = decisions?.recent.at(-1)?.reason.includes('tasks are failing') === true
  const needed = Math.min(autoscale.max, isCautious ? 2 : peakReplicas)
  return replicas < needed ? `has ${replicas} replicas for a load that needs ${needed}` : undefined
}
