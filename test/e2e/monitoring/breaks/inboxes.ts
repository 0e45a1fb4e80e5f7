import { describeSubject } from '#manager/monitoring/alerts/text.js'
import type { ProblemJson, ProblemsJson } from '#model/monitoring/problem-json.js'
import type { LabHost } from '../../../lab/lab-host.js'
import type { AlertReceiver } from '../../../support/alerts/alert-receivers.js'
import { alertDelayMs } from './swarm.js'

export interface Inbox {
  name: string
  /** The alerts since it was opened. One message may have several. */
  read(): Promise<string[]>
}

export async function openInbox(receiver: AlertReceiver): Promise<Inbox> {
  const { length } = await receiver.messages()
  const read = async (): Promise<string[]> =>
    (await receiver.messages()).slice(length).flatMap((text) => text.split('\n\n'))
  return { name: receiver.name, read }
}

/**
 * Has a manager's problems in the form of alerts. A problem counts once it has outlasted the alerts' delay, unless another
 * one explains it. Its end counts at once, which spares each row that delay.
 */
export function watchProblems(manager: LabHost): Inbox {
  const openedMs = Date.now()
  const firstSinceMs = new Map<string, number>()
  /** By the ids of the problems that have counted and not ended. */
  const headlines = new Map<string, string>()
  const alerts = new Set<string>()

  function observe({ ID, Code, Subject, Message, Remedy, Since }: ProblemJson): void {
    const sinceMs = firstSinceMs.get(ID) ?? Math.max(openedMs, Date.parse(Since))
    firstSinceMs.set(ID, sinceMs)
    if (Date.now() - sinceMs < alertDelayMs) return
    const headline = `[${Code}] ${describeSubject({ kind: Subject.Kind, id: Subject.ID, name: Subject.Name })}\n`
    headlines.set(ID, headline)
    alerts.add(`PROBLEM ${headline}${Message}\nRemedy: ${Remedy}`)
    // It may have ended in between, as that of a crash loop does.
    alerts.delete(`RESOLVED ${headline}`)
  }

  async function read(): Promise<string[]> {
    const { Problems } = await manager.getJson<ProblemsJson>('/skep/v1/problems')
    const open = Problems.filter(({ Level, EndedAt }) => Level === 'problem' && EndedAt === undefined)
    const isOpen = (id: string): boolean => open.some(({ ID }) => ID === id)
    for (const [id, headline] of headlines) {
      if (isOpen(id)) continue
      alerts.add(`RESOLVED ${headline}`)
      headlines.delete(id)
    }
    for (const problem of open) if (!isOpen(problem.CauseID)) observe(problem)
    return [...alerts]
  }

  return { name: 'the list of problems', read }
}
