import { humanDuration } from '#base/human-duration.js'
import { listSome } from '#base/list-some.js'
import type { AlertContent } from '#model/monitoring/alert.js'
import type { ProblemSubject } from '#model/monitoring/problem.js'
import { describeTime } from '#model/monitoring/problem-text.js'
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

export function describeSubject({ kind, name }: ProblemSubject): string {
  return kind === 'swarm' ? kind : `${kind} ${name}`
}

export function titleOf({ swarmName, alerts }: Notification): string {
  const what = alerts.length === 0 ? 'last heartbeat' : listSome(alerts.map(headlineOf), 1)
  return plainText(`skep ${swarmName}: ${what}`, 250)
}

export function fullText(alerts: readonly AlertContent[]): string {
  return alerts.map(paragraphOf).join('\n\n')
}

/** The text for a chat. That of a heartbeat is for receivers that show the last one when no other follows. */
export function chatText({ alerts, timeMs }: Notification): string {
  if (alerts.length === 0) return `The swarm was last known to be alive at ${describeTime(timeMs)}.`
  const count = countFitting(alerts)
  if (count === alerts.length) return fullText(alerts)
  const rest = alerts.slice(count).map(headlineOf)
  const overflow = `And ${rest.length} more (see "skep doctor"): ${rest.join(', ')}`
  return `${fullText(alerts.slice(0, count))}\n\n${plainText(overflow, overflowBytesMax)}`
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

function paragraphOf(raw: AlertContent): string {
  const alert = plainAlert(raw)
  const { message, remedy, affected, sinceMs, endedMs = sinceMs } = alert
  const details =
    alert.status === 'firing'
      ? [remedy && `Remedy: ${remedy}`, affected && `Also affected: ${affected}`, `Since ${describeTime(sinceMs)}`]
      : [`Resolved ${describeTime(endedMs)}, after ${humanDuration(endedMs - sinceMs).toLowerCase()}`]
  return [headlineOf(alert), message, ...details.filter((line) => line !== '')].join('\n')
}
