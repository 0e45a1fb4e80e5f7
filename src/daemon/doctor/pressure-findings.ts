import { humanSize } from '#base/byte-size.js'
import { listSome } from '#base/list-some.js'
import { TaskLabel } from '#agent/executor/container-spec.js'
import type { Container } from '#engine/containers/container.js'
import { whyChecksDoNotStart } from '#engine/containers/life/unstarted-checks.js'
import type { Pressure, Resource } from '#engine/containers/pressure.js'
import type { Finding } from '#model/monitoring/doctor-report.js'
import { keepInFile } from '#model/stacks/file-advice.js'
import { problem, withCode } from './finding.js'

/** Full CPUs are ordinary work at first. They are a warning after one of the alerts' delays, and a problem after these. */
const cpuProblemAfterDelays = 5

/** The flags that limit a resource for a service and for a container, and its key in `deploy.resources.limits`. */
const resources: Record<Resource, { noun: string; service: string; container: string; key: string }> = {
  cpu: { noun: 'CPU time', service: '--limit-cpu CPUS', container: '--cpus CPUS', key: 'cpus' },
  memory: { noun: 'memory', service: '--limit-memory SIZE', container: '--memory SIZE', key: 'memory' },
  pids: { noun: 'process ids', service: '--limit-pids COUNT', container: '--pids-limit COUNT', key: 'pids' },
}

function limitRemedy(resource: Resource, { name, record }: Pick<Container, 'name' | 'record'>): string {
  const flags = resources[resource]
  const { Labels: labels } = record.config
  const service = labels?.[TaskLabel.serviceName]
  if (service !== undefined)
    return `Limit it with "skep service update ${flags.service} ${service}", or add capacity.${keepInFile(labels, `deploy.resources.limits.${flags.key}`)}`
  const update = `skep update ${flags.container} ${name}`
  // A running container keeps the processes and the memory that it has, whatever its new limit is.
  return resource === 'cpu'
    ? `Limit it with "${update}", or add capacity.`
    : `Stop it, limit it with "${update}" and start it again, or add capacity.`
}

/** `find` gives the container with an id. */
export function pressureFindings(
  pressures: readonly Pressure[],
  find: (id: string) => Pick<Container, 'name' | 'record'> | undefined,
  alertDelayMs: number,
): Finding[] {
  return pressures.flatMap(({ resource, lastedMs, capacity, top }): Finding[] => {
    if (resource === 'cpu' && lastedMs < alertDelayMs) return []
    const { noun } = resources[resource]
    const container = top && find(top.id)
    const service = container?.record.config.Labels?.[TaskLabel.serviceName]
    const amount = {
      cpu: `${Math.min(100, Math.round((100 * (top?.used ?? 0)) / capacity))}%`,
      memory: `${humanSize(top?.used ?? 0, 3)} of ${humanSize(capacity, 3)}`,
      pids: `${top?.used} of ${capacity}`,
    }[resource]
    // The name of a task's container ends with the task's id.
    const user =
      service === undefined ? `Container ${container?.name}` : `Task ${container?.name.replace(/\.\w+$/, '')}`
    return [
      {
        Check: 'load',
        Level: resource === 'cpu' && lastedMs < cpuProblemAfterDelays * alertDelayMs ? 'warning' : 'problem',
        Message: `Containers use nearly all ${noun} of this host.${container ? ` ${user} uses the most, ${amount}.` : ''}`,
        ...(container && { Remedy: limitRemedy(resource, container) }),
        Code: 'host-busy',
        Key: resource,
      },
    ]
  })
}

/** One finding for all containers whose health checks the host cannot start. */
export function unstartedCheckFindings(containers: readonly Container[]): Finding[] {
  const blocked = containers.flatMap(({ name, isUp, record }) => {
    const fault = isUp && whyChecksDoNotStart(record.state.health)
    return fault ? { name, fault } : []
  })
  const [first] = blocked
  if (!first) return []
  const reason = first.fault.kind === 'runtime' ? 'their OCI runtime does not work' : first.fault.detail
  const message = `This host cannot start the health checks of ${listSome(blocked.map(({ name }) => name))} (${reason}).`
  const remedy =
    first.fault.kind === 'runtime'
      ? `See the error in "skep inspect ${first.name}", and reinstall the runtime.`
      : undefined
  return [withCode('health-unknown', problem('health checks', message, remedy))]
}
