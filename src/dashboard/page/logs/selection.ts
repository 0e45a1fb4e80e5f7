import { shortId } from '#base/short-id.js'
import { hasEnded, stackOf } from '#model/monitoring/health.js'
import type { LogSource } from '../../server/logs/chunks.js'
import { containerName, nodeName, serviceName, taskName } from '../live/objects.js'
import { containers, findService, nodes, services, tasks, tasksByService } from '../live/state.js'

export const selectionKinds = ['stack', 'service', 'task', 'container'] as const

/** The subject of a log, as the address names it. */
export interface Selection {
  kind: (typeof selectionKinds)[number]
  reference: string
}

export interface ResolvedSelection {
  name: string
  /** Undefined if there is no such object. */
  source: LogSource | undefined
  /** The number of tasks or containers. */
  origins: number
  /** Whether no more lines are to be expected. */
  hasEnded: boolean
}

/** Follows the live state, so a service that is added to a stack changes the source. */
export function resolveSelection({ kind, reference }: Selection): ResolvedSelection {
  const missing = { name: reference, source: undefined, origins: 0, hasEnded: true }
  if (kind === 'container') {
    const container = containers.value.find((one) => one.Id === reference || containerName(one) === reference)
    if (!container) return missing
    const source = { container: container.Id ?? '' }
    return { name: containerName(container), source, origins: 1, hasEnded: container.State !== 'running' }
  }
  if (kind === 'task') {
    const task = tasks.value.get(reference)
    if (!task) return missing
    const name = taskName(task, services.value.get(task.ServiceID ?? ''))
    return { name, source: { services: [], tasks: [reference] }, origins: 1, hasEnded: hasEnded(task) }
  }
  const service = kind === 'service' ? findService(reference) : undefined
  const members = kind === 'stack' ? [...services.value.values()].filter((one) => stackOf(one) === reference) : []
  const ids = (service ? [service] : members).map(({ ID = '' }) => ID).sort()
  if (ids.length === 0) return missing
  return {
    name: service ? serviceName(service) : reference,
    source: { services: ids, tasks: [], ...(kind === 'stack' && { stack: reference }) },
    origins: ids.reduce((sum, id) => sum + (tasksByService.value.get(id)?.length ?? 0), 0),
    hasEnded: false,
  }
}

/** A task's name within the selection, and its node. It does not follow the state, so a line keeps its label. */
export function describeOrigin(id: string, { kind, reference }: Selection): { name: string; title: string } {
  const task = tasks.peek().get(id)
  if (!task) return { name: shortId(id), title: 'This task was removed' }
  const node = nodes.peek().get(task.NodeID ?? '')
  const full = taskName(task, services.peek().get(task.ServiceID ?? ''))
  const name = kind === 'stack' && full.startsWith(`${reference}_`) ? full.slice(reference.length + 1) : full
  const place = node ? nodeName(node) : 'a removed node'
  return { name: task.Slot ? name : `${name}@${place}`, title: `${full} on ${place}` }
}
