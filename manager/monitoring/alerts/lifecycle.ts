import { isInFuture } from '#base/clock-watch.js'
import type { Alert, AlertChannel } from '#model/monitoring/alert.js'

const reminderMs = 24 * 3_600_000

export interface HoldDeps {
  /** Tests of real daemons shorten the minute. */
  alertHoldMs?: number | undefined
}

/** A problem must last this long to fire, and stay away this long to be resolved. */
export const holdMsOf = ({ alertHoldMs = 60_000 }: HoldDeps): number => alertHoldMs

export type AlertState = Omit<Alert, 'meta'>
/** What is known about a problem while it lasts. */
export type Condition = Omit<AlertState, 'status' | 'endedMs' | 'announcedAtMs' | 'delivered'>

/** The alert of a problem that lasts. It is `old` while the problem is too young to fire. */
export function whileOpen(
  old: AlertState | undefined,
  condition: Condition,
  nowMs: number,
  holdMs: number,
): AlertState | undefined {
  if (old?.status === 'firing') {
    // Alertmanager tells alerts apart by their labels, so the subject keeps its first name.
    const { status, subject, delivered } = old
    const sinceMs = isInFuture(old.sinceMs, nowMs) ? condition.sinceMs : old.sinceMs
    const isReminderDue = nowMs - old.announcedAtMs >= reminderMs || isInFuture(old.announcedAtMs, nowMs)
    const announcedAtMs = isReminderDue ? nowMs : old.announcedAtMs
    return { ...condition, status, subject, sinceMs, delivered, announcedAtMs }
  }
  if (nowMs - condition.sinceMs < holdMs) return old
  // A channel that has missed the earlier end still waits for one, also if the alert is now silenced.
  const waiting = Object.entries(old?.delivered ?? {}).filter(([, atMs]) => atMs !== old?.announcedAtMs)
  return { ...condition, status: 'firing', announcedAtMs: nowMs, delivered: Object.fromEntries(waiting) }
}

/** The alert of a problem that has ended. */
export function afterEnd(old: AlertState, endedMs: number, nowMs: number, holdMs: number): AlertState {
  if (old.status === 'resolved') return old
  // Alertmanager refuses an alert that ends before its start.
  const sinceMs = isInFuture(old.sinceMs, nowMs) ? Math.min(endedMs, nowMs) : old.sinceMs
  if (isInFuture(endedMs, nowMs)) return { ...old, sinceMs, endedMs: nowMs }
  if (nowMs - endedMs < holdMs) return { ...old, sinceMs, endedMs }
  return { ...old, sinceMs, endedMs, status: 'resolved', announcedAtMs: nowMs }
}

/** Whether the channel has yet to receive the alert as it is now. Whoever has heard of a problem also hears its end. */
export function isPending(alert: AlertState, channel: AlertChannel): boolean {
  const deliveredMs = alert.delivered[channel.id]
  if (channel.isHeartbeat || deliveredMs === alert.announcedAtMs) return false
  if (alert.status === 'resolved' && deliveredMs !== undefined) return true
  return !alert.isSilenced && channel.meta.createdAtMs < (alert.endedMs ?? Infinity)
}

/** Notes that the channel has received `sent`, which may be an earlier state of the alert. */
export function withDelivery<T extends AlertState>(alert: T, channelId: string, sent: AlertState): T {
  return { ...alert, delivered: { ...alert.delivered, [channelId]: sent.announcedAtMs } }
}
