import { asSentence } from '#base/sentence.js'
import { certificateFinding } from '#model/http/http-status.js'
import { certificateUrgentMs, type Fault } from '#model/monitoring/problem.js'
import { certificateStatuses, proxyProblems, routeStatuses } from '../../http/status.js'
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
      ...explain(`The reverse proxy on ${name} does not serve all routes.`, error),
      nodeId: id,
    }),
  )
  for (const { URL: url, Name, Path, ServiceID: key, Error: error } of routes) {
    if (error === undefined) continue
    const subject = { kind: 'route', id: Name + Path, name: Name + Path } as const
    faults.push({
      code: 'route-invalid',
      subject,
      key,
      level: 'problem',
      ...explain(`The route ${url} is not served.`, error),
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

/** An error may end with its own remedy: `port 80 is in use: stop the program …`. */
function explain(what: string, error: string): Pick<Fault, 'message' | 'remedy'> {
  const [cause = '', remedy] = error.split(/: ((?:stop|install|remove) .*)/s, 2)
  return { message: `${what} ${asSentence(cause)}`, ...(remedy !== undefined && { remedy: asSentence(remedy) }) }
}
