import { listSome } from '#base/list-some.js'
import { switchMaxMs } from '#model/services/start-limits.js'
import { choosePrimary, isPrimary } from '#model/services/traffic.js'
import type { Task } from '#model/task.js'
import type { ServiceFacts, ServiceFault } from './task-faults.js'

/** `running` are the service's tasks and their peers, if they run on nodes that are not down. */
export function rivalPrimaryFaults({ service, nowMs }: ServiceFacts, running: readonly Task[]): ServiceFault[] {
  const primaries = running.filter(isPrimary)
  const chosen = choosePrimary(primaries)
  const rival = primaries.find((task) => task !== chosen)
  if (chosen?.serviceId !== service.id || !rival) return []
  const { name } = service.spec
  const nameOf = ({ serviceId, serviceAnnotations, slot, nodeId }: Task): string =>
    `${serviceId === service.id ? name : serviceAnnotations.name}.${slot || nodeId}`
  const names = listSome(primaries.map(nameOf).sort())
  const [, secondMs] = primaries.map(({ status }) => status.appliedAtMs ?? 0).sort((a, b) => a - b)
  // In a switchover, the new primary may pass before the old one has failed.
  const isPassing = nowMs - (secondMs ?? 0) < switchMaxMs
  return [
    {
      code: 'several-primaries',
      level: isPassing ? 'warning' : 'problem',
      message: `Several tasks of ${name} pass the check for the primary: ${names}. Only ${nameOf(chosen)} gets traffic.`,
      remedy:
        `Restart the one that should be a replica, as with "skep restart ${nameOf(rival)}". ` +
        "If it claims the role again, demote it with the program's own tools, or use a check that only the primary passes.",
      isPassing,
    },
  ]
}
