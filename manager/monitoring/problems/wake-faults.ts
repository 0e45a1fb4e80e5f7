import { serviceSubject, type Fault } from '#model/monitoring/problem.js'
import type { Service } from '#model/service.js'
import { isAsleep } from '#model/services/sleep.js'
import { failureOfDecision } from '#model/monitoring/failure-of.js'
import { describeFailure } from '#model/monitoring/failure-text.js'

/** A service that could not wake is back at 0 replicas, where no task shows that it is down. */
export function wakeFaults(service: Service): Fault[] {
  const { spec, decisions } = service
  const last = decisions?.recent.findLast(({ kind }) => ['sleep', 'wake', 'wake-failed'].includes(kind))
  const failure = last && failureOfDecision(last)
  if (!failure || !isAsleep(spec)) return []
  return [
    {
      code: 'service-down',
      subject: serviceSubject(service),
      level: 'problem',
      message: describeFailure(failure, spec.name),
      failure,
      remedy: `See "skep service logs --since 1h ${spec.name}". After a fix, the next request wakes it.`,
    },
  ]
}
