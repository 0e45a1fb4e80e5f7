import { asSentence } from '#base/sentence.js'
import { certificateFinding } from '#model/http/http-status.js'
import { certificateUrgentMs, type Fault } from '#model/monitoring/problem.js'
import { proxyFaultOf } from '#model/node.js'
import { certificateStatuses, explainSameRoute, proxyProblems, routeStatuses } from '../../http/status.js'
import type { ReadTx } from '../../store/store.js'

/** The faults of the nodes' proxies, and of routes and their certificates. */
export function routeFaults(tx: ReadTx, nowMs: number): Fault[] {
  const routes = routeStatuses(tx, nowMs)
  if (routes.length === 0) return []
  const faults = proxyProblems(tx).map(
    ({ NodeID: id, NodeName: name, Error: error }): Fault => ({
      code: 'proxy-failed',
      subject: { kind: 'node', id, name },
      level: 'problem',
      ...explain(
        `The reverse proxy on ${name} does not serve all routes.`,
        proxyFaultOf(tx.get('node', id)) ?? { cause: error },
      ),
      nodeId: id,
    }),
  )
  for (const route of routes) {
    const { URL: url, Name, Path, ServiceID: key, Error: error } = route
    if (error === undefined) continue
    // The first of the same routes is the one that is served.
    const first = routes.find((one) => one.Name === Name && one.Path === Path) ?? route
    const subject = { kind: 'route', id: Name + Path, name: Name + Path } as const
    faults.push({
      code: 'route-invalid',
      subject,
      key,
      level: 'problem',
      ...explain(
        `The route ${url} is not served.`,
        first === route ? { cause: error } : explainSameRoute(first.ServiceName),
      ),
    })
  }
  for (const status of certificateStatuses(tx, nowMs)) {
    const { Level: level, Message, Remedy } = certificateFinding(status)
    if (level === 'ok') continue
    const { Name: name, State, NotAfter = '' } = status
    const isUrgent = State === 'expiring' && Date.parse(NotAfter) - nowMs < certificateUrgentMs
    faults.push({
      code: 'certificate-late',
      subject: { kind: 'route', id: name, name },
      level: isUrgent ? 'problem' : level,
      message: Message,
      ...(Remedy !== undefined && { remedy: Remedy }),
      isPassing: State === 'pending' && level === 'warning',
    })
  }
  return faults
}

function explain(
  what: string,
  { cause, remedy }: { cause: string; remedy?: string },
): Pick<Fault, 'message' | 'remedy'> {
  return { message: `${what} ${asSentence(cause)}`, ...(remedy !== undefined && { remedy: asSentence(remedy) }) }
}
