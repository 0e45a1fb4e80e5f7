import type { AlertChannelKind } from '#model/monitoring/alert.js'
import type { DeploymentNews } from '#model/monitoring/deployment-report.js'
import type { Notification, OutgoingAlert } from '../notification.js'
import { chatText, detailedAlertsMax, plainAlert, plainDeployment, titleOf } from '../text.js'

/** The JSON that is posted to each kind of channel. A mail is plain text. */
export const jsonBodies: Record<Exclude<AlertChannelKind, 'smtp'>, (notification: Notification) => object> = {
  webhook: webhookBody,
  heartbeat: webhookBody,
  alertmanager: alertmanagerBody,
}

const isoTime = (ms: number): string => new Date(ms).toISOString()

/**
 * Slack reads `text`, and so does Discord at `…/slack`. Gotify requires `message` (model/message.go of gotify/server).
 * ntfy picks fields with the templates in its URL.
 */
function webhookBody(notification: Notification): object {
  const { swarmId, alerts, deployment } = notification
  const isFiring = alerts.some(({ status }) => status === 'firing')
  const listed = alerts.slice(0, detailedAlertsMax).map(plainAlert)
  const text = chatText(notification)
  return {
    title: titleOf(notification),
    text,
    message: text,
    status: deployment ? 'deployment' : alerts.length === 0 ? 'heartbeat' : isFiring ? 'firing' : 'resolved',
    swarm: swarmId,
    alerts: listed.map(({ id, status, code, subject, message, remedy, affected, sinceMs, endedMs }) => ({
      id,
      status,
      code,
      kind: subject.kind,
      name: subject.name,
      message,
      remedy,
      affected,
      startsAt: isoTime(sinceMs),
      ...(status === 'resolved' && endedMs !== undefined && { endsAt: isoTime(endedMs) }),
    })),
    truncatedAlerts: alerts.length - listed.length,
    ...(deployment && { deployment: deploymentJson(plainDeployment(deployment)) }),
  }
}

function deploymentJson({
  id,
  stack,
  revision,
  outcome,
  commit,
  subject,
  actor,
  reason,
  endedAtMs,
}: DeploymentNews): object {
  return { id, stack, revision, outcome, commit, subject, actor, reason, endedAt: isoTime(endedAtMs) }
}

/** The body of `POST /api/v2/alerts`: `postableAlerts` in Alertmanager's api/v2/openapi.yaml. */
function alertmanagerBody({ swarmId, timeMs, alerts }: Notification): object[] {
  return alerts.map(plainAlert).map((alert) => {
    const { id, code, subject, message, remedy, affected, sinceMs } = alert
    const about = { kind: subject.kind, ...(subject.kind !== 'swarm' && { name: subject.name }) }
    return {
      labels: { alertname: code, severity: 'critical', swarm: swarmId, problem: id, ...about },
      annotations: { summary: message, ...(remedy && { remedy }), ...(affected && { affected }) },
      startsAt: isoTime(sinceMs),
      // Alertmanager refuses an end before the start, which the clocks of two leaders could cause.
      endsAt: isoTime(Math.max(expiryOf(alert, timeMs), sinceMs)),
    }
  })
}

/**
 * Alertmanager says "resolved" at this time, unless the alert is repeated. It is far away, so that a swarm that dies does
 * not seem to recover. It is near for alerts whose end may never be sent, because they are not in the store. An alert that
 * has ended before its first delivery fires for that short time too, because Alertmanager would otherwise tell nobody.
 */
function expiryOf({ code, status, isFirst, endedMs }: OutgoingAlert, nowMs: number): number {
  if (status === 'resolved' && !isFirst) return endedMs ?? nowMs
  const isBrief = status === 'resolved' || code === 'test' || code === 'no-leader'
  return nowMs + (isBrief ? 5 * 60_000 : 24 * 3_600_000)
}
