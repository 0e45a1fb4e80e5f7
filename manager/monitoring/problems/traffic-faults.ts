import { listSome } from '#base/list-some.js'
import { isPrimary, newestPrimary } from '#model/services/traffic.js'
import type { Task } from '#model/task.js'
import type { ServiceFacts, ServiceFault } from './task-faults.js'

/** In a switchover, the new primary may pass before the old one has failed. */
const switchMaxMs = 45_000

/** `running` are the service's tasks and their peers, if they run on nodes that are not down. */
export function rivalPrimaryFaults({ service, nowMs }: ServiceFacts, running: readonly Task[]): ServiceFault[] {
  const primaries = running.filter(isPrimary)
  const newest = newestPrimary(primaries)
  if (newest?.serviceId !== service.id || primaries.length === 1) return []
  const { name } = service.spec
  const nameOf = ({ serviceId, serviceAnnotations, slot, nodeId }: Task): string =>
    `${serviceId === service.id ? name : serviceAnnotations.name}.${slot || nodeId}`
  const names = listSome(primaries.map(nameOf).sort())
  return [
    {
      code: 'several-primaries',
      level: 'warning',
      message: `Several tasks of ${name} pass the check for the primary: ${names}. Only ${nameOf(newest)} gets traffic.`,
      remedy: `See "skep service logs ${name}", or use a traffic check that only the primary passes.`,
      isPassing: nowMs - (newest.status.appliedAtMs ?? 0) < switchMaxMs,
    },
  ]
}
