import { asSentence } from '#base/sentence.js'
import { serviceSubject, type Fault } from '#model/monitoring/problem.js'
import type { Service } from '#model/service.js'
import { isAsleep } from '#model/services/sleep.js'

/** A service that could not wake is back at 0 replicas, where no task shows that it is down. */
export function wakeFaults(service: Service): Fault[] {
  const { spec, decisions } = service
  const last = decisions?.recent.findLast(({ kind }) => ['sleep', 'wake', 'wake-failed'].includes(kind))
  if (last?.kind !== 'wake-failed' || !isAsleep(spec)) return []
  const cause = last.reason
    .split(': ')
    .slice(1)
    .join(': ')
    .split(/: (.*)/s, 2)
  return [
    {
      code: 'service-down',
      subject: serviceSubject(service),
      level: 'problem',
      message: `${spec.name} cannot wake. ${cause.map(asSentence).join(' ')}`,
      remedy: `See "skep service logs --since 1h ${spec.name}". After a fix, the next request wakes it.`,
    },
  ]
}
