/**
 * The state of a node, task, service or stack in a word or two, for the dashboard and `stack ls`. Whatever has a problem
 * is bad, and whatever has a warning says so. Codes only choose better words, so a new kind of problem needs nothing here.
 */
import { groupBy } from '#base/group.js'
import type { SwarmService } from '../engine-api/extensions.js'
import type { ObjectFinding, TaskSummary } from '../engine-api/swarm-changes.js'
import type { Node } from '../engine-api/swarm.js'
import { stackLabel } from '../stacks/stack.js'
import { isInNamedCluster } from '../services/service-cluster.js'

/** The colour of a state. `busy` passes by itself, and `idle` is neither good nor bad. */
export type Tone = 'good' | 'busy' | 'warning' | 'bad' | 'idle'

/** A state in a word or two. */
export interface Health {
  tone: Tone
  label: string
}

export const worstFirst: readonly Tone[] = ['bad', 'warning', 'busy', 'good', 'idle']

/** Empty for a service outside of stacks. */
export function stackOf(service: SwarmService): string {
  return service.Spec?.Labels?.[stackLabel] ?? ''
}

export function isJob({ Spec, Skep }: SwarmService): boolean {
  return Boolean(Spec?.Mode?.ReplicatedJob ?? Spec?.Mode?.GlobalJob ?? Skep?.Schedule)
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

/** Adds an object's problems and warnings to its state. */
export function withFindings(state: Health, findings: readonly ObjectFinding[]): Health {
  const count = (level: ObjectFinding['Level']): string => {
    const { length } = findings.filter(({ Level }) => Level === level)
    return length === 0 ? '' : `${length} ${level}${length === 1 ? '' : 's'}`
  }
  const label = (counted: string): string => (state.label === '' ? counted : `${state.label}, ${counted}`)
  if (state.tone === 'bad') return state
  if (count('problem')) return { tone: 'bad', label: label(count('problem')) }
  const isQuiet = state.tone === 'good' || state.tone === 'idle'
  return isQuiet && count('warning') ? { tone: 'warning', label: label(count('warning')) } : state
}

/** What the node's status and availability say, whatever its problems are. */
export function nodeState({ Status, Spec, ManagerStatus }: Node): Health {
  if (Status?.State === 'down') return { tone: 'bad', label: 'down' }
  if (Status?.State !== 'ready') return { tone: 'warning', label: Status?.State ?? 'unknown' }
  if (ManagerStatus?.Reachability === 'unreachable') return { tone: 'warning', label: 'unreachable' }
  if (Spec?.Availability === 'drain') return { tone: 'idle', label: 'drained' }
  return Spec?.Availability === 'pause' ? { tone: 'idle', label: 'paused' } : { tone: 'good', label: 'ready' }
}

export function nodeHealth(node: Node, findings: readonly ObjectFinding[]): Health {
  return withFindings(nodeState(node), listFindingsOf('node', node.ID ?? '', findings))
}

export function listFindingsOf(kind: string, id: string, findings: readonly ObjectFinding[]): ObjectFinding[] {
  return findings.filter(({ Subject }) => Subject?.Kind === kind && Subject.ID === id)
}

/** `node` is the task's node. Nobody knows what the tasks of a node that is down do. */
export function taskHealth(task: TaskSummary, node: Node | undefined): Health {
  const { State: state = 'new', Err: error } = task.Status ?? {}
  if (hasFailed(task)) return { tone: 'bad', label: state }
  if (hasEnded(task)) return { tone: 'idle', label: state }
  if (node?.Status?.State === 'down') return { tone: 'bad', label: 'node down' }
  if (!isCurrent(task)) return { tone: 'idle', label: 'stopping' }
  const traffic = task.Skep?.Traffic?.State
  if (task.Skep?.Away) return { tone: 'warning', label: 'away' }
  if (traffic === 'off') return { tone: 'warning', label: 'no traffic' }
  if (state === 'running')
    return { tone: 'good', label: traffic === 'primary' || traffic === 'replica' ? traffic : state }
  if (error) return { tone: 'warning', label: 'waiting' }
  // "Ready" would read as healthy, as it does for a node.
  return { tone: 'busy', label: state === 'ready' ? 'waiting to start' : state }
}

/** For each slot in which nothing runs, its latest task that had a node, if that node is down. `tasks` are one service's. */
export function listLostTasks(tasks: readonly TaskSummary[], nodes: ReadonlyMap<string, Node>): TaskSummary[] {
  const isDown = ({ NodeID = '' }: TaskSummary): boolean => nodes.get(NodeID)?.Status?.State === 'down'
  if (!tasks.some(isDown)) return []
  const slots = groupBy(tasks, ({ Slot = 0 }) => Slot)
  // A node that is down has no part in a global service.
  slots.delete(0)
  return [...slots.values()].flatMap((slot) => {
    const current = slot.filter(isCurrent)
    if (current.length === 0 || current.some((task) => task.Status?.State === 'running' && !isDown(task))) return []
    const placed = slot.filter(({ NodeID }) => NodeID)
    const [latest] = placed.sort((a, b) => Date.parse(b.CreatedAt ?? '') - Date.parse(a.CreatedAt ?? ''))
    return latest && isDown(latest) ? [latest] : []
  })
}

export interface ServiceHealth extends Health {
  running: number
  desired: number
  /** Its own, and those of its volumes and routes. */
  findings: readonly ObjectFinding[]
}

/** The state that `GET /skep/v1/watch` has reported. */
export interface WatchedSwarm {
  nodes: ReadonlyMap<string, Node>
  services: ReadonlyMap<string, SwarmService>
  tasksByService: ReadonlyMap<string, readonly TaskSummary[]>
  findings: readonly ObjectFinding[]
}

/** By the ids of the services. */
export function judgeServices({ nodes, services, tasksByService, findings }: WatchedSwarm): Map<string, ServiceHealth> {
  const pairs = findings.flatMap((finding) => (finding.UsedBy ?? [finding.ServiceID]).map((id) => ({ id, finding })))
  const found = groupBy(pairs, ({ id }) => id)
  return new Map(
    [...services].map(([id, service]) => {
      const own = found.get(id)?.map(({ finding }) => finding) ?? []
      return [id, serviceHealth(service, tasksByService.get(id) ?? [], own, nodes)]
    }),
  )
}

/** `tasks` and `findings` are those of the service. */
export function serviceHealth(
  service: SwarmService,
  tasks: readonly TaskSummary[],
  findings: readonly ObjectFinding[],
  nodes: ReadonlyMap<string, Node>,
): ServiceHealth {
  const current = tasks.filter(isCurrent)
  const serving = current.filter((task) => taskHealth(task, nodes.get(task.NodeID ?? '')).tone === 'good')
  const running = serving.length
  const { Mode: mode, Labels: labels } = service.Spec ?? {}
  const desired = isJob(service) ? current.length : (mode?.Replicated?.Replicas ?? current.length)
  const problems = findings.filter(({ Level }) => Level === 'problem')
  const has = (code: ObjectFinding['Code']): boolean => problems.some(({ Code }) => Code === code)
  const health = (tone: Tone, label: string): ServiceHealth => ({
    ...withFindings({ tone, label }, findings),
    running,
    desired,
    findings,
  })
  if (service.Skep?.Stopped) return { ...health('idle', 'stopped'), desired: 0 }
  const update = service.UpdateStatus?.State
  if (service.Skep?.Canary?.State === 'waiting' && running >= desired) return health('busy', 'canary')
  if (update === 'paused' || update === 'rollback_paused') return health('bad', 'update paused')
  // The label stays the same while the tasks come and go.
  if (has('service-restarting')) return health('bad', 'keeps failing')
  if (has('job-failed')) return health('bad', 'failed')
  const hasTask = (traffic: string): boolean => current.some(({ Skep }) => Skep?.Traffic?.State === traffic)
  // The primary of a cluster with a service for each member may be another service, so only the leader misses it.
  const mayBeReplica = desired === 1 && isInNamedCluster(labels ?? {}) && !has('service-down')
  const isServed = serving.some(({ Skep }) => mayBeReplica || Skep?.Traffic?.State !== 'replica')
  if (!isServed && (hasTask('off') || hasTask('replica')))
    return {
      ...health(problems.length > 0 ? 'bad' : 'warning', hasTask('replica') ? 'no primary' : 'no traffic'),
      running: 0,
    }
  const isShort = running < desired && !isJob(service)
  // The leader gives a replacement some time before it counts a problem, but a dead node is one already.
  if (isShort && (problems.some(({ UsedBy }) => !UsedBy) || listLostTasks(tasks, nodes).length > 0))
    return health('bad', running === 0 ? 'down' : 'degraded')
  if (has('update-failed')) return health('bad', 'update failed')
  if (update === 'updating') return health('busy', 'updating')
  if (update === 'rollback_started') return health('busy', 'rolling back')
  if (isJob(service))
    return desired > 0 ? health('busy', 'running') : health('idle', service.Skep?.Schedule ? 'scheduled' : 'complete')
  if (desired === 0) return health('idle', labels?.['skep.autoscale']?.includes('idle') ? 'asleep' : 'stopped')
  if (!isShort) {
    const isHealthy = problems.length === 0 && serving.every(({ HasHealthCheck }) => HasHealthCheck)
    return health('good', isHealthy ? 'healthy' : 'running')
  }
  if (hasTask('off') || current.some(({ Skep }) => Skep?.Away)) return health('warning', 'degraded')
  // A task that waits for the restart delay is not yet meant to run.
  if (tasks.some(hasFailed) && current.some(({ DesiredState }) => DesiredState === 'ready'))
    return health('warning', 'restarting')
  if (tasks.length === 0 || current.length > running) return health('busy', 'starting')
  // A failed task has no successor for a moment, or none at all if its restart policy says so.
  return listLatestTasks(tasks).some(hasFailed) ? health('warning', 'failed') : health('idle', 'complete')
}

/** The latest task of each slot, or of each node for a global service. */
function listLatestTasks(tasks: readonly TaskSummary[]): TaskSummary[] {
  const createdMs = ({ CreatedAt = '' }: TaskSummary): number => Date.parse(CreatedAt)
  const slots = groupBy(tasks, ({ Slot, NodeID }) => Slot || NodeID)
  return [...slots.values()].map((slot) =>
    slot.reduce((one, other) => (createdMs(other) > createdMs(one) ? other : one)),
  )
}

/** The tasks that run, and those that should. A migration that has completed lacks none. */
export function countTasks(services: Iterable<ServiceHealth>): { running: number; desired: number } {
  const counts = { running: 0, desired: 0 }
  for (const { tone, running, desired } of services) {
    counts.running += running
    counts.desired += tone === 'idle' ? running : desired
  }
  return counts
}

export const hasProblem = ({ tone }: Health): boolean => tone === 'bad'

/** `services` are those of the stack, and `findings` those of the whole swarm. */
export function stackHealth(
  name: string,
  services: readonly ServiceHealth[],
  findings: readonly ObjectFinding[],
): Health {
  const troubled = services.filter(hasProblem).length
  if (troubled > 0) return { tone: 'bad', label: `${troubled} of ${services.length} with problems` }
  const all = [...new Set([...listFindingsOf('stack', name, findings), ...services.flatMap((one) => one.findings)])]
  const active = services.filter(({ desired, tone }) => desired > 0 || tone === 'busy')
  const isChanging = active.some(
    ({ tone, running, desired }) => tone === 'busy' || (tone !== 'idle' && running < desired),
  )
  if (isChanging) return withFindings({ tone: 'busy', label: 'changing' }, all)
  const serving = active.filter(({ running }) => running > 0)
  const stopped = services.filter(({ label }) => label.startsWith('stopped')).length
  if (serving.length === 0) return withFindings({ tone: 'idle', label: stopped > 0 ? 'stopped' : 'idle' }, all)
  const isHealthy =
    all.every(({ Level }) => Level !== 'problem') && serving.every(({ label }) => label.startsWith('healthy'))
  const label = `${isHealthy ? 'healthy' : 'running'}${stopped > 0 ? `, ${stopped} stopped` : ''}`
  return withFindings({ tone: 'good', label }, all)
}
