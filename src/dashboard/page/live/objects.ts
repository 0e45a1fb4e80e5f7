/** The names and the health of the API's objects, as all pages show them. */
import { shortId } from '#base/short-id.js'
import type { ContainerSummary } from '#model/engine-api/container.js'
import type { SwarmService } from '#model/engine-api/extensions.js'
import type { ObjectFinding, TaskSummary } from '#model/engine-api/swarm-changes.js'
import type { Node } from '#model/engine-api/swarm.js'
import { stackLabel } from '#model/stacks/stack.js'

/** The colour of a state. `busy` passes by itself, and `idle` is neither good nor bad. */
export type Tone = 'good' | 'busy' | 'warning' | 'bad' | 'idle'

/** A state in a word or two. */
export interface Health {
  tone: Tone
  label: string
}

export function nodeName(node: Node): string {
  return node.Spec?.Name || node.Description?.Hostname || shortId(node.ID ?? '')
}

export function serviceName(service: SwarmService): string {
  return service.Spec?.Name ?? ''
}

/** Empty for a service outside of stacks. */
export function stackOf(service: SwarmService): string {
  return service.Spec?.Labels?.[stackLabel] ?? ''
}

/** `web.2`, or `web` for a task of a global service. */
export function taskName(task: TaskSummary, service: SwarmService | undefined): string {
  const name = service ? serviceName(service) : shortId(task.ID ?? '')
  return task.Slot ? `${name}.${task.Slot}` : name
}

export function isJob({ Spec, Skep }: SwarmService): boolean {
  return Boolean(Spec?.Mode?.ReplicatedJob ?? Spec?.Mode?.GlobalJob ?? Skep?.Schedule)
}

export function containerName(container: ContainerSummary): string {
  return container.Names?.[0]?.replace(/^\//, '') ?? shortId(container.Id ?? '')
}

const endedStates = new Set(['complete', 'shutdown', 'failed', 'rejected', 'remove', 'orphaned'])

export function hasEnded(task: TaskSummary): boolean {
  return endedStates.has(task.Status?.State ?? '')
}

export function hasFailed({ Status }: TaskSummary): boolean {
  return Status?.State === 'failed' || Status?.State === 'rejected'
}

/** Whether the task runs or is meant to. The others are history, or on their way out. */
export function isCurrent(task: TaskSummary): boolean {
  return !hasEnded(task) && task.DesiredState !== 'shutdown' && task.DesiredState !== 'remove'
}

export function nodeHealth({ Status, Spec, ManagerStatus }: Node): Health {
  if (Status?.State === 'down') return { tone: 'bad', label: 'down' }
  if (Status?.State !== 'ready') return { tone: 'warning', label: Status?.State ?? 'unknown' }
  if (ManagerStatus?.Reachability === 'unreachable') return { tone: 'warning', label: 'unreachable' }
  if (Spec?.Availability === 'drain') return { tone: 'idle', label: 'drained' }
  return Spec?.Availability === 'pause' ? { tone: 'idle', label: 'paused' } : { tone: 'good', label: 'ready' }
}

export function nodeRole({ Spec, ManagerStatus }: Node): string {
  return ManagerStatus?.Leader ? 'leader' : (Spec?.Role ?? 'worker')
}

/** `node` is the task's node. Nobody knows what the tasks of a node that is down do. */
export function taskHealth(task: TaskSummary, node: Node | undefined): Health {
  const { State: state = 'new', Err: error } = task.Status ?? {}
  if (hasFailed(task)) return { tone: 'bad', label: state }
  if (hasEnded(task)) return { tone: 'idle', label: state }
  if (node?.Status?.State === 'down') return { tone: 'bad', label: 'node down' }
  if (!isCurrent(task)) return { tone: 'idle', label: 'stopping' }
  if (state === 'running') return { tone: 'good', label: state }
  if (error) return { tone: 'warning', label: 'waiting' }
  // "Ready" would read as healthy, as it does for a node.
  return { tone: 'busy', label: state === 'ready' ? 'waiting to start' : state }
}

export interface ServiceHealth extends Health {
  running: number
  desired: number
}

/** `tasks` and `findings` are those of the service. */
export function serviceHealth(
  service: SwarmService,
  tasks: readonly TaskSummary[],
  findings: readonly ObjectFinding[],
  nodes: ReadonlyMap<string, Node>,
): ServiceHealth {
  const current = tasks.filter(isCurrent)
  const running = current.filter((task) => taskHealth(task, nodes.get(task.NodeID ?? '')).tone === 'good').length
  const { Mode: mode, Labels: labels } = service.Spec ?? {}
  const desired = isJob(service) ? current.length : (mode?.Replicated?.Replicas ?? current.length)
  const health = (tone: Tone, label: string): ServiceHealth => ({ tone, label, running, desired })
  const update = service.UpdateStatus?.State
  if (service.Skep?.Canary?.State === 'waiting' && running >= desired) return health('busy', 'canary')
  if (update === 'paused' || update === 'rollback_paused') return health('bad', 'update paused')
  // The label stays the same while the tasks come and go.
  if (findings.some(({ Code }) => Code === 'service-restarting')) return health('bad', 'keeps failing')
  if (findings.some(({ Level }) => Level === 'problem')) {
    if (isJob(service)) return health('bad', 'failed')
    if (running >= desired && findings.some(({ Code }) => Code === 'update-failed'))
      return health('warning', 'update failed')
    return running === 0 ? health('bad', 'down') : health('warning', 'degraded')
  }
  if (update === 'updating') return health('busy', 'updating')
  if (update === 'rollback_started') return health('busy', 'rolling back')
  if (isJob(service))
    return desired > 0 ? health('busy', 'running') : health('idle', service.Skep?.Schedule ? 'scheduled' : 'complete')
  if (desired === 0) return health('idle', labels?.['skep.autoscale']?.includes('idle') ? 'asleep' : 'stopped')
  if (running >= desired) return health('good', 'running')
  // A task that waits for the restart delay is not yet meant to run.
  if (tasks.some(hasFailed) && current.some(({ DesiredState }) => DesiredState === 'ready'))
    return health('warning', 'restarting')
  return findings.length > 0 || current.length > running ? health('busy', 'starting') : health('idle', 'complete')
}

export function containerHealth({ State: state = 'created', Status: status = '' }: ContainerSummary): Health {
  if (state === 'running' && status.includes('(unhealthy)')) return { tone: 'bad', label: 'unhealthy' }
  if (state === 'running')
    return status.includes('starting') ? { tone: 'busy', label: 'starting' } : { tone: 'good', label: state }
  if (state === 'restarting' || state === 'dead') return { tone: 'bad', label: state }
  // 137 and 143 are the exit codes after `stop`.
  const hasCrashed = state === 'exited' && !/^Exited \((0|137|143)\)/.test(status)
  return hasCrashed ? { tone: 'warning', label: 'failed' } : { tone: 'idle', label: state }
}
