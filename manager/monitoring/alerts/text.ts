import { humanDuration } from '#base/human-duration.js'
import { listSome } from '#base/list-some.js'
import type { AlertContent } from '#model/monitoring/alert.js'
import type { DeploymentNews, DeploymentOutcome } from '#model/monitoring/deployment-report.js'
import type { ProblemSubject } from '#model/monitoring/problem.js'
import { describeTime } from '#model/monitoring/problem-text.js'
import { describeCommit } from '#model/stacks/source-text.js'
import type { Notification } from './notification.js'

/** Discord takes 2,000 characters, and ntfy 4,096 bytes. */
const chatBytesMax = 1_900
/** The room for the line that names the alerts which do not fit. */
const overflowBytesMax = 300
/** More alerts than this at once are summed up in one chat message, instead of filling many. */
export const detailedAlertsMax = 15

/**
 * One line of limited size that chats show as it is. Slack reads `<!channel>` and `<URL|label>` as markup, and Discord
 * `@everyone` and `[label](URL)`. Their escapes differ, so look-alikes and a zero-width space serve for all of them.
 */
export function plainText(text: string, bytesMax: number): string {
  const line = text
    .replace(/[\p{Cc}\p{Bidi_Control}\u2028\u2029]+/gu, ' ')
    .replace(/<(?! )/g, '‹')
    .replace(/@(?!sha256:|\u200b)/g, '@\u200b')
    .replaceAll('](', '] (')
  if (Buffer.byteLength(line) <= bytesMax) return line
  const { read } = new TextEncoder().encodeInto(line, new Uint8Array(bytesMax - Buffer.byteLength('…')))
  return `${line.slice(0, read)}…`
}

/** The alert with all of its texts made plain, and so short that it fits into a chat message. */
export function plainAlert<T extends AlertContent>(alert: T): T {
  return {
    ...alert,
    code: plainText(alert.code, 50),
    subject: { ...alert.subject, name: plainText(alert.subject.name, 130) },
    message: plainText(alert.message, 600),
    remedy: plainText(alert.remedy, 400),
    affected: plainText(alert.affected, 300),
  }
}

/** As `plainAlert`. */
export function plainDeployment(deployment: DeploymentNews): DeploymentNews {
  return {
    ...deployment,
    commit: plainText(deployment.commit, 80),
    subject: plainText(deployment.subject, 200),
    actor: plainText(deployment.actor, 100),
    reason: plainText(deployment.reason, 1_300),
  }
}

export function describeSubject({ kind, name }: ProblemSubject): string {
  return kind === 'swarm' ? kind : `${kind} ${name}`
}

export function titleOf({ swarmName, alerts, deployment }: Notification): string {
  const headlines = deployment ? [headlineOfDeployment(deployment)] : alerts.map(headlineOf)
  const what = headlines.length === 0 ? 'last heartbeat' : listSome(headlines, 1)
  return plainText(`skep ${swarmName}: ${what}`, 250)
}

export function fullText({ alerts, deployment }: Pick<Notification, 'alerts' | 'deployment'>): string {
  if (!deployment) return alerts.map(paragraphOf).join('\n\n')
  const plain = plainDeployment(deployment)
  const commit = plain.commit && `Commit ${describeCommit(plain.commit, plain.subject)}`
  const origin = `By ${plain.actor}, ended ${describeTime(plain.endedAtMs)}`
  return [headlineOfDeployment(plain), commit, plain.reason, origin].filter(Boolean).join('\n')
}

/** The text for a chat. That of a heartbeat is for receivers that show the last one when no other follows. */
export function chatText({ alerts, deployment, timeMs }: Notification): string {
  if (deployment) return fullText({ alerts, deployment })
  if (alerts.length === 0) return `The swarm was last known to be alive at ${describeTime(timeMs)}.`
  const count = countFitting(alerts)
  if (count === alerts.length) return fullText({ alerts })
  const rest = alerts.slice(count).map(headlineOf)
  const overflow = `And ${rest.length} more (see "skep doctor"): ${rest.join(', ')}`
  return `${fullText({ alerts: alerts.slice(0, count) })}\n\n${plainText(overflow, overflowBytesMax)}`
}

/** How many of the first alerts fit into a chat message in full. At least one does. */
export function countFitting(alerts: readonly AlertContent[]): number {
  let bytes = overflowBytesMax
  for (const [index, alert] of alerts.entries()) {
    bytes += Buffer.byteLength(`${paragraphOf(alert)}\n\n`)
    if (bytes > chatBytesMax) return Math.max(index, 1)
  }
  return alerts.length
}

function headlineOf({ status, code, subject }: AlertContent): string {
  return `${status === 'firing' ? 'PROBLEM' : 'RESOLVED'} [${code}] ${describeSubject(subject)}`
}

const outcomeWords: Record<DeploymentOutcome, string> = {
  completed: 'DEPLOYED',
  unchanged: 'UNCHANGED',
  failed: 'FAILED',
  rolled_back: 'ROLLED BACK',
  waiting: 'WAITING',
  superseded: 'SUPERSEDED',
}

function headlineOfDeployment({ outcome, stack, revision }: DeploymentNews): string {
  return `${outcomeWords[outcome]} stack ${stack}${revision === undefined ? '' : `, revision ${revision}`}`
}

function paragraphOf(raw: AlertContent): string {
  const alert = plainAlert(raw)
  const { message, remedy, affected, sinceMs, endedMs = sinceMs } = alert
  const details =
    alert.status === 'firing'
      ? [remedy && `Remedy: ${remedy}`, affected && `Also affected: ${affected}`, `Since ${describeTime(sinceMs)}`]
      : [`Resolved ${describeTime(endedMs)}, after ${humanDuration(endedMs - sinceMs).toLowerCase()}`]
  return [headlineOf(alert), message, ...details.filter((line) => line !== '')].join('\n')
}
