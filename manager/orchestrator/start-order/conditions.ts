import type { Node } from '#model/node.js'
import { StartCondition, UpdateState, type Service, type ServiceDependency } from '#model/service.js'
import { shortName, stackLabel } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import { type Task } from '#model/task.js'
import { isOneMember } from '#model/services/service-cluster.js'
import { isBack, lacksPrimary, passesOrIsReplica } from '#model/services/traffic.js'
import { mayEnd } from '#model/services/restart-policy.js'
import type { ReadTx } from '../../store/store.js'
import { listDependenciesThrough } from '../rules/migrations.js'
import { byCreation, groupBySlot, isJob, isWanted, newestOf } from '../slots.js'
import { isTaskDirty } from '../task-factory.js'
import { sharesMonitoring } from './shared-monitoring.js'

/** The state that decides whether a service is ready for those that depend on it. */
export interface DependencyView {
  service(name: string): Service | undefined
  tasks(serviceId: string): readonly Task[]
  node(id: string): Node | undefined
}

export function viewOf(tx: ReadTx): DependencyView {
  return {
    service: (name) => tx.byName('service', name),
    tasks: (id) => tx.tasksByService(id),
    node: (id) => (id === '' ? undefined : tx.get('node', id)),
  }
}

/** The names of the services that this one has to wait for. */
export function findUnmet(tx: ReadTx, service: Service): string[] {
  return listUnmet(service, viewOf(tx)).map(({ service: name }) => name)
}

function listUnmet(service: Service, view: DependencyView): ServiceDependency[] {
  const all = listDependenciesThrough(service.spec, (name) => listInherited(service, name, view))
  return all.filter((dependency) => !isMet(dependency, service, view))
}

/** After a restore or a stop, a migration counts as completed without a run. Then the waiter awaits what that would have. */
function listInherited({ startOrder }: Service, name: string, view: DependencyView): ServiceDependency[] {
  const migration = view.service(name)
  if (!migration || startOrder?.readyVersion !== undefined) return []
  const isImported = view.tasks(migration.id).some(({ status }) => status.mark === 'imported')
  if (!isImported && !startOrder?.wasStopped) return []
  // One that was removed or set back since would hold the waiter for ever.
  return (migration.spec.before?.dependsOn ?? []).filter(({ service }) => {
    const other = view.service(service)
    return other !== undefined && !setbackOf(other)
  })
}

const words: Record<StartCondition, string> = {
  service_started: 'has started',
  service_healthy: 'is healthy',
  service_completed_successfully: 'has completed',
}

/**
 * The reason why a service may not start yet: `waits until db is healthy and cache has started`. Undefined if it may.
 */
export function unmetDependencies(service: Service, view: DependencyView): string | undefined {
  const unmet = listUnmet(service, view)
  if (unmet.length === 0) return undefined
  const shown = unmet.map(({ service: name, condition }) => {
    const short = shortName(service.spec.labels[stackLabel], name)
    const other = view.service(name)
    const setback = other && setbackOf(other)
    return `${short} ${words[condition]}${setback ? ` (its update ${setback}: deploy or update it again)` : ''}`
  })
  return `waits until ${shown.join(' and ')}`
}

/**
 * How far the tasks that should run are of the service's spec already. Tasks in the history do not count: a return to
 * an earlier spec is an update like any other.
 */
export function rolloutProgress(service: Service, view: DependencyView): 'none' | 'part' | 'whole' {
  if (isJob(service)) return 'none'
  const tasks = view.tasks(service.id)
  // The tasks may all have ended for good.
  const wanted = tasks.some(isWanted) ? tasks.filter(isWanted) : [...tasks].sort(byCreation).slice(-1)
  const current = wanted.filter((task) => !task.stop && !isTaskDirty(service, task, view.node(task.nodeId)))
  if (!current.some(({ status }) => status.state >= TaskState.assigned)) return 'none'
  return current.length === wanted.length ? 'whole' : 'part'
}

/** Why the service does not run the version that it was last given. */
function setbackOf({ updateStatus }: Service): string | undefined {
  if (updateStatus?.state === UpdateState.paused) return 'is paused'
  return updateStatus?.state.startsWith('rollback') ? 'was rolled back' : undefined
}

function isMet(
  { service: name, condition, optional }: ServiceDependency,
  waiter: Service,
  view: DependencyView,
): boolean {
  const service = view.service(name)
  if (!service) return optional
  const tasks = view.tasks(service.id)
  const { mode } = service.spec
  if (service.stop || (mode.kind === 'replicated' && mode.replicas === 0)) return true
  if (setbackOf(service)) return false
  if (condition !== StartCondition.completed && !isRolledOut(service, waiter, view)) return false
  const { jobIteration } = service.jobStatus ?? {}
  // A run of the same spec before the last one does not count, because the database may have changed since.
  const runsOnce = condition === StartCondition.completed && !isJob(service) && mayEnd(service.spec.task)
  const counted = runsOnce ? [...groupBySlot(service, tasks).values()].flatMap((slot) => newestOf(slot) ?? []) : tasks
  const current = counted.filter((task) => task.jobIteration === jobIteration && !isOutdated(service, task, view))
  const ready = current.filter((task) => isReady(task, condition))
  if (condition === StartCondition.healthy && lacksPrimary(ready) && !isOneMember(service.spec)) return false
  const slots = groupBySlot(service, ready).size
  if (mode.kind === 'replicated') return slots >= mode.replicas
  if (mode.kind === 'replicatedJob')
    return (
      slots >= (condition === StartCondition.completed ? mode.totalCompletions : Math.min(1, mode.totalCompletions))
    )
  // On the nodes that have a task, also one of the version before.
  const placed = tasks.filter((task) => task.jobIteration === jobIteration && isWanted(task))
  return slots > 0 && slots >= groupBySlot(service, placed).size
}

/** Whether the tasks are of the current spec. A tolerated failure may leave others behind. */
function isRolledOut(service: Service, waiter: Service, view: DependencyView): boolean {
  const tasks = view.tasks(service.id)
  if (sharesMonitoring(waiter, view.tasks(waiter.id), service))
    return tasks.every((task) => !isWanted(task) || (isBack(task) && !isOutdated(service, task, view)))
  const state = service.updateStatus?.state
  if (state !== undefined) return state === UpdateState.completed
  return !tasks.some((task) => isWanted(task) && isOutdated(service, task, view))
}

/** A restart after a dependency's update changes a job's spec without another run, so its last run still counts. */
function isOutdated(service: Service, task: Task, view: DependencyView): boolean {
  if (service.jobStatus && !service.runs && task.jobIteration === service.jobStatus.jobIteration) return false
  return isTaskDirty(service, task, view.node(task.nodeId))
}

/** A task with a health check runs, in the managers' sense, once it is healthy. A replica that is away holds up no client. */
function isReady(task: Task, condition: StartCondition): boolean {
  const { state, container } = task.status
  if (state === TaskState.complete) return condition !== StartCondition.healthy
  if (condition === StartCondition.completed || !isWanted(task)) return false
  if (state === TaskState.running) return condition === StartCondition.started || passesOrIsReplica(task)
  return condition === StartCondition.started && state === TaskState.starting && (container?.pid ?? 0) > 0
}
