/* Files publish ports that their programs never open, such as 443 beside 80. Such a port is a note, and no failure. */
import { hasAnsweredInOriginal } from '#manager/stacks/rules/site-answers.js'
import type { ReadTx } from '#manager/store/store.js'
import type { Site } from '#model/monitoring/site.js'
import type { Service } from '#model/service.js'
import { getsTraffic } from '#model/services/traffic.js'
import { unchecked, type Verdict } from './verdicts.js'

/**
 * - `opened`: a task of the service has listened on the port, be it one that was replaced since, or of a copy's original.
 * - `never`: the nodes have watched its tasks, and none has.
 * - `unknown`: a task has not reported yet, or nobody watches, as with the containers of a Compose project.
 */
export type PortHistory = 'opened' | 'never' | 'unknown'

export function findPortHistory(view: ReadTx, service: Service, port: number, address: string): PortHistory {
  if (hasAnsweredInOriginal(view, service, address)) return 'opened'
  const tasks = view.tasksByService(service.id)
  const known = tasks.flatMap(({ status, listenedBefore }) => [status.container?.listening, listenedBefore])
  if (known.some((one) => one?.ports.includes(port))) return 'opened'
  return tasks.filter(getsTraffic).every(({ status }) => status.container?.listening) ? 'never' : 'unknown'
}

export interface CheckedSite {
  site: Omit<Site, keyof Verdict>
  history?: PortHistory | undefined
  verdict: Verdict
}

/** Unless it is known that a closed port was never open, it is excused only if its service answers somewhere else. */
export function excuseUnusedPorts(checked: readonly CheckedSite[]): Site[] {
  const ownerOf = ({ ServiceID, Service }: CheckedSite['site']): string => ServiceID ?? `/${Service}`
  const answering = new Set(
    checked.flatMap(({ site, verdict: { State, Status } }) =>
      ['answers', 'pending', 'maintenance'].includes(State) || Status !== undefined ? ownerOf(site) : [],
    ),
  )
  return checked.map(({ site, history = 'opened', verdict: { isClosed, ...verdict } }) => {
    const isUnused = isClosed && history !== 'opened' && (history === 'never' || answering.has(ownerOf(site)))
    return { ...site, ...(isUnused ? unchecked('nothing listens on it') : verdict) }
  })
}
