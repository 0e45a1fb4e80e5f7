import { withTimeout } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { AlertChannel } from '#model/monitoring/alert.js'
import type { DeploymentNews } from '#model/monitoring/deployment-report.js'
import { deepEqual } from '#model/schema/equality.js'
import { batch } from '../../store/batch.js'
import type { Loop } from '../../store/loop-scope.js'
import type { WriteTx } from '../../store/store.js'
import { StoreLoop, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import { listDueReports, releaseReport, tendReports } from './report-queue.js'
import { readConditions } from './conditions.js'
import { Deliveries, roundMs, type DeliveryDeps } from './deliveries.js'
import { FlapTracker, seriesKeyOf } from './flapping.js'
import {
  afterEnd,
  holdMsOf,
  isPending,
  whileOpen,
  withDelivery,
  type AlertState,
  type Condition,
  type HoldDeps,
} from './lifecycle.js'
import { recordOutcome } from './notification.js'

/** The problems that a new leader finds in the store may have ended long ago. It gets this long to check them. */
const newLeaderGraceMs = 20_000
/** How many resolved alerts wait for a channel that fails. Those that fire are limited by the set of problems. */
export const resolvedAlertsMax = 500

export interface AlertLoopDeps extends DeliveryDeps, HoldDeps {
  /** Resolves once a majority has confirmed that this manager leads. */
  confirmLead(): Promise<void>
  /** Whether the set of problems is being kept up to date. */
  areProblemsCurrent(): boolean
}

/**
 * Turns the problems that last into alerts, and sends them, the deployments and the heartbeats. A delivery is stored after
 * the receiver has accepted it, so a new leader may repeat a message, and never skips one.
 */
class AlertLoop implements LoopHandler {
  readonly name = 'alerts'
  readonly ignoresTasks = true
  private readonly deliveries: Deliveries
  private readonly holdMs: number
  private readonly flaps: FlapTracker
  private readonly graceEndMs: number
  /** When old warnings became problems, by id. They wait from then on, or the first short spike would fire. */
  private readonly raisedAtMs = new Map<string, number>()

  constructor(
    private readonly deps: AlertLoopDeps,
    private readonly loop: Loop,
  ) {
    this.holdMs = holdMsOf(deps)
    this.flaps = new FlapTracker(this.holdMs)
    this.graceEndMs = deps.clock.monotonicMs() + newLeaderGraceMs
    this.deliveries = new Deliveries(deps, loop, {
      // The heartbeat stops if no problem would be noticed, so that its receiver raises the alarm.
      maySend: async ({ isHeartbeat }) => (!isHeartbeat || deps.areProblemsCurrent()) && this.hasQuorum(),
      nextDeployment: ({ id, deployments }) => deployments && listDueReports(deps.store.view(), id)[0],
      onSent: (...delivery) => this.recordDelivery(...delivery),
      onFailure: ({ id }, thrown) => recordOutcome(deps.store, id, thrown),
    })
  }

  reset(): void {
    this.raisedAtMs.clear()
  }

  clockWasSet(): void {
    this.raisedAtMs.clear()
  }

  observe({ table, action, object, old }: StoreChange): void {
    if (table !== 'problem') return
    if (action === 'remove') this.raisedAtMs.delete(object.id)
    else if (old?.level === 'warning' && object.meta.updatedAtMs - object.sinceMs >= this.holdMs)
      this.raisedAtMs.set(object.id, object.meta.updatedAtMs)
  }

  async run(): Promise<void> {
    const { store, clock } = this.deps
    if (this.loop.hasTimer('round') || store.view().count('alertChannel') + store.view().count('alert') === 0) return
    this.loop.wakeAfter('round', roundMs)
    if (clock.monotonicMs() >= this.graceEndMs) await this.updateAlerts()
    await this.dropOverflow()
    await tendReports(this.deps)
    this.deliveries.startDue(store.view().list('alertChannel'), store.view().list('alert'))
  }

  private async updateAlerts(): Promise<void> {
    const { store, clock } = this.deps
    const [view, nowMs] = [store.view(), clock.nowMs()]
    const conditions = readConditions(view, nowMs)
    this.flaps.forgetEnded(nowMs)
    for (const [id, condition] of conditions) {
      const sinceMs = Math.max(condition.sinceMs, this.raisedAtMs.get(id) ?? 0)
      condition.sinceMs = this.flaps.observe(seriesKeyOf(view, id), sinceMs, nowMs)
    }
    const ids = new Set([...conditions.keys(), ...view.list('alert').map(({ id }) => id)])
    await batch(store, [...ids], (tx, id) => updateAlert(tx, id, conditions.get(id), nowMs, this.holdMs))
  }

  private async dropOverflow(): Promise<void> {
    const { store, log } = this.deps
    const alerts = store.view().list('alert')
    const resolved = alerts.filter(({ status }) => status === 'resolved')
    const oldest = resolved.sort((a, b) => b.announcedAtMs - a.announcedAtMs).slice(resolvedAlertsMax)
    if (oldest.length === 0) return
    await batch(store, oldest, (tx, { id }) => tx.remove('alert', id))
    log.warn('dropped the oldest resolved alerts, because too many wait for a channel', { count: oldest.length })
  }

  /** A leader that was frozen or cut off must not send what is no longer true. */
  private hasQuorum(): Promise<boolean> {
    const timeout = (): Error => unavailable('no majority answers')
    return withTimeout(this.deps.clock, roundMs, this.deps.confirmLead(), timeout).then(
      () => true,
      () => false,
    )
  }

  private async recordDelivery(
    { id }: AlertChannel,
    alerts: readonly AlertState[],
    deployment?: DeploymentNews,
  ): Promise<void> {
    if (deployment) await this.deps.store.update((tx) => releaseReport(tx, deployment.id, id))
    await batch(this.deps.store, alerts, (tx, sent) => {
      const alert = tx.get('alert', sent.id)
      if (alert && alert.delivered[id] !== sent.announcedAtMs) tx.update('alert', withDelivery(alert, id, sent))
    })
    await recordOutcome(this.deps.store, id)
  }
}

function updateAlert(tx: WriteTx, id: string, condition: Condition | undefined, nowMs: number, holdMs: number): void {
  const old = tx.get('alert', id)
  const endedMs = tx.get('problem', id)?.endedMs ?? old?.endedMs ?? nowMs
  const next = condition ? whileOpen(old, condition, nowMs, holdMs) : old && afterEnd(old, endedMs, nowMs, holdMs)
  if (!next) return
  const isNeeded = tx.list('alertChannel').some((channel) => next.status === 'firing' || isPending(next, channel))
  if (!old) {
    if (isNeeded) tx.create('alert', next)
  } else if (!isNeeded) tx.remove('alert', id)
  else if (!deepEqual({ ...next, meta: old.meta }, old)) tx.update('alert', { ...next, meta: old.meta })
}

/** The loop that sends alerts and heartbeats. Start it while leading. */
export function alertLoop(deps: AlertLoopDeps): StoreLoop<AlertLoopDeps> {
  return new StoreLoop(deps, AlertLoop)
}
