/** The names of the API's objects, and the health of containers, as all pages show them. */
import { shortId } from '#base/short-id.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { TaskSummary } from '#model/engine-api/swarm-changes.js'
import type { Node } from '#model/engine-api/swarm.js'
import type { Health } from '#model/monitoring/health.js'

export function nodeName(node: Node): string {
  return node.Spec?.Name || node.Description?.Hostname || shortId(node.ID ?? '')
}

export function serviceName(service: SwarmService): string {
  return service.Spec?.Name ?? ''
}

/** `web.2`, or `web` for a task of a global service. */
export function taskName(task: TaskSummary, service: SwarmService | undefined): string {
  const name = service ? serviceName(service) : shortId(task.ID ?? '')
  return task.Slot ? `${name}.${task.Slot}` : name
}

export function containerName(container: ContainerSummary): string {
  return container.Names?.[0]?.replace(/^\//, '') ?? shortId(container.Id ?? '')
}

export function nodeRole({ Spec, ManagerStatus }: Node): string {
  return ManagerStatus?.Leader ? 'leader' : (Spec?.Role ?? 'worker')
}

export function containerHealth({ State: state = 'created', Status: status = '' }: ContainerSummary): Health {
  if (state === 'running' && status.includes('(unhealthy)')) return { tone: 'bad', label: 'unhealthy' }
  if (state === 'running' && status.includes('(healthy)')) return { tone: 'good', label: 'healthy' }
  if (state === 'running')
    return status.includes('starting') ? { tone: 'busy', label: 'starting' } : { tone: 'good', label: state }
  if (state === 'restarting' || state === 'dead') return { tone: 'bad', label: state }
  // 137 and 143 are the exit codes after `stop`.
  const hasCrashed = state === 'exited' && !/^Exited \((0|137|143)\)/.test(status)
  return hasCrashed ? { tone: 'warning', label: 'failed' } : { tone: 'idle', label: state }
}
