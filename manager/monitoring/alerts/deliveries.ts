import { messageOf } from '#base/errors.js'
import type { AlertChannel, AlertChannelKind } from '#model/monitoring/alert.js'
import type { DeploymentNews } from '#model/monitoring/deployment-report.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import type { LoopDeps } from '../../store/store-loop.js'
import { kindOfChannel } from './channel-url.js'
import { isPending, type AlertState } from './lifecycle.js'
import { notify, RefusalError, type AlertSender } from './notification.js'
import { countFitting, detailedAlertsMax } from './text.js'

/** The time between two looks at the alerts. What becomes due meanwhile shares a message. */
export const roundMs = 5_000
/** The default period of heartbeats, and that of the repetitions that Alertmanager expects from its clients. */
const repeatMs = 60_000
const retryMaxMs = 60_000
const retryAfterMaxMs = 15 * 60_000

export interface DeliveryDeps extends LoopDeps {
  alertSender: AlertSender
}

export interface DeliveryHooks {
  /** Nothing is sent, and nothing has failed, if it resolves with false. */
  maySend?(channel: AlertChannel): Promise<boolean>
  onSent(channel: AlertChannel, alerts: readonly AlertState[], deployment?: DeploymentNews): void | Promise<void>
  /** The next deployment that waits for the channel. Each gets a message of its own, after the alerts. */
  nextDeployment?(channel: AlertChannel): DeploymentNews | undefined
  onFailure?(channel: AlertChannel, thrown: unknown): Promise<void>
}

interface Delivery {
  channel: AlertChannel
  alerts: AlertState[]
  deployment: DeploymentNews | undefined
  retryAfterMs?: number
}

/** Sends what is due in the background. Each channel has one message under way and its own backoff, so it delays no other. */
export class Deliveries {
  private readonly jobs: Jobs<Delivery>
  /** By channel id, on the monotonic clock. */
  private readonly sentAtMs = new Map<string, number>()

  constructor(
    private readonly deps: DeliveryDeps,
    loop: Loop,
    private readonly hooks: DeliveryHooks,
  ) {
    this.jobs = loop.jobs({
      run: (delivery, signal) => this.send(delivery, signal),
      onFailure: (delivery, thrown) => {
        const { channel } = delivery
        if (thrown instanceof RefusalError) delivery.retryAfterMs = Math.min(thrown.retryAfterMs, retryAfterMaxMs)
        if (this.jobs.failuresOf(channel.id) === 1)
          deps.log.warn('cannot send to an alert channel', { channel: channel.name, err: messageOf(thrown) })
        return hooks.onFailure?.(channel, thrown)
      },
      pauseMs: (failures, { retryAfterMs = 0 }) => Math.max(Math.min(1_000 * 2 ** failures, retryMaxMs), retryAfterMs),
    })
  }

  startDue(channels: readonly AlertChannel[], alerts: readonly AlertState[]): void {
    const ids = new Set(channels.map(({ id }) => id))
    this.jobs.cancelWhere((_, id) => !ids.has(id))
    for (const id of this.sentAtMs.keys()) if (!ids.has(id)) this.sentAtMs.delete(id)
    for (const channel of channels) {
      if (this.jobs.has(channel.id)) continue
      const quietMs = this.deps.clock.monotonicMs() - (this.sentAtMs.get(channel.id) ?? -Infinity)
      const repeats = quietMs >= (channel.periodMs ?? repeatMs)
      const due = selectAlerts(channel, alerts, repeats)
      const deployment = due.length === 0 ? this.hooks.nextDeployment?.(channel) : undefined
      if (channel.isHeartbeat ? repeats : due.length > 0 || deployment)
        this.jobs.start(channel.id, { channel, alerts: due, deployment })
    }
  }

  private async send({ channel, alerts, deployment }: Delivery, signal: AbortSignal): Promise<void> {
    const startMs = this.deps.clock.monotonicMs()
    if ((await this.hooks.maySend?.(channel)) === false) return
    const outgoing = alerts.map((alert) => ({ ...alert, isFirst: alert.delivered[channel.id] === undefined }))
    await notify(this.deps, channel, { alerts: outgoing, deployment }, signal)
    this.sentAtMs.set(channel.id, startMs)
    await this.hooks.onSent(channel, alerts, deployment)
  }
}

/** The alerts of the channel's next message. Those that fire come first, and then the oldest. */
function selectAlerts(channel: AlertChannel, alerts: readonly AlertState[], repeats: boolean): AlertState[] {
  const pending = alerts
    .filter((alert) => isPending(alert, channel))
    .sort((a, b) => Number(b.status === 'firing') - Number(a.status === 'firing') || a.sinceMs - b.sinceMs)
  const selections: Record<AlertChannelKind, () => AlertState[]> = {
    webhook: () => (pending.length <= detailedAlertsMax ? pending.slice(0, countFitting(pending)) : pending),
    heartbeat: () => pending,
    smtp: () => pending,
    alertmanager: () => {
      if (pending.length === 0 && !repeats) return []
      const known = alerts.filter(({ status, delivered }) => status === 'firing' && delivered[channel.id] !== undefined)
      return [...new Set([...pending, ...known])]
    },
  }
  return selections[kindOfChannel(channel)]()
}
