import { Availability, type Node } from '#model/node.js'
import type { Resources } from '#model/services/resources.js'
import { isUpdateOver, type Placement, type Service, type TaskSpec } from '#model/service.js'
import { isPlaced, type Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { rejectTask } from './rules/reject-task.js'
import { batch } from '../store/batch.js'
import type { Steps } from '../store/steps.js'
import type { ReadTx } from '../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'
import { taskSpecsEqual } from '#model/schema/equality.js'
import { fitsSameTasks, matchesPlacement } from './rules/placement.js'
import { byCreation } from './slots.js'

/** The most nodes and tasks to look at without a pause. A new leader may have to look at all of them. */
const checksPerPassMax = 1_000

/**
 * The tasks that their node may no longer run, because its labels, role or platform break a constraint, or its
 * resources are too small for all reservations. The newest tasks are removed first. Drained nodes are left to the
 * orchestrators, and paused nodes keep their tasks.
 */
function misfits(node: Node, tasks: readonly Task[], serviceOf: (id: string) => Service | undefined): Task[] {
  if (node.spec.availability !== Availability.active) return []
  const free = freeResources(node.description?.resources)
  return [...tasks].sort(byCreation).filter((task) => {
    if (task.desiredState < TaskState.assigned || task.desiredState > TaskState.complete) return false
    if (task.status.state < TaskState.assigned || task.status.state >= TaskState.complete) return false
    if (!matchesPlacement(placementOf(task, serviceOf(task.serviceId)), node)) return true
    // Until it starts, such a task uses the reservation of the one that it replaces.
    return !(task.inPlace && task.desiredState === TaskState.ready) && !free.take(task)
  })
}

/**
 * The constraints that a running task must meet. An update that changes only constraints leaves tasks whose node fits,
 * so the service's are the newer ones. Until an update has ended, the old tasks keep their own: the rollout replaces
 * them one by one, and they run on if it fails.
 */
function placementOf(task: Task, service: Service | undefined): Placement | undefined {
  const isOver = isUpdateOver(service?.updateStatus?.state)
  const wanted = service?.spec.task
  const isCurrent = wanted && isOver && taskSpecsEqual(task.spec, wanted)
  return isCurrent ? wanted.placement : task.spec.placement
}

function freeResources(total: Resources | undefined): { take(task: Task): boolean } {
  let nanoCpus = total?.nanoCpus ?? 0
  let memoryBytes = total?.memoryBytes ?? 0
  const counts = new Map<string, number>()
  const namedUnits = new Set<string>()
  for (const { kind, value, count } of total?.generic ?? []) {
    if (value === undefined) counts.set(kind, (counts.get(kind) ?? 0) + (count ?? 0))
    else namedUnits.add(`${kind}=${value}`)
  }
  return {
    take({ spec, assignedGenericResources }) {
      const wanted = spec.resources?.reservations
      if (wanted && (wanted.nanoCpus > nanoCpus || wanted.memoryBytes > memoryBytes)) return false
      for (const { kind, value, count } of assignedGenericResources) {
        const held = value === undefined ? (counts.get(kind) ?? 0) >= (count ?? 0) : namedUnits.has(`${kind}=${value}`)
        if (!held) return false
      }
      nanoCpus -= wanted?.nanoCpus ?? 0
      memoryBytes -= wanted?.memoryBytes ?? 0
      for (const { kind, value, count } of assignedGenericResources) {
        if (value === undefined) counts.set(kind, (counts.get(kind) ?? 0) - (count ?? 0))
        else namedUnits.delete(`${kind}=${value}`)
      }
      return true
    },
  }
}

const hasConstraints = ({ placement }: TaskSpec): boolean => placement !== undefined && placement.constraints.length > 0

function hasResources({ spec, assignedGenericResources }: Task): boolean {
  const { nanoCpus = 0, memoryBytes = 0 } = spec.resources?.reservations ?? {}
  return nanoCpus > 0 || memoryBytes > 0 || assignedGenericResources.length > 0
}

/** Rejects tasks that no longer fit their node after a change of the node. Orchestrators replace them. */
class ConstraintEnforcer implements LoopHandler {
  readonly name = 'constraint enforcer'
  readonly ignoresTasks = true
  private readonly nodes = new Set<string>()

  constructor(private readonly deps: LoopDeps) {}

  reset(): void {
    this.nodes.clear()
  }

  /** The last leader may have missed the change of any node. Only those whose tasks ask for something are checked. */
  *read(tx: ReadTx): Steps {
    const constrained = new Set<string>(
      tx.list('service').flatMap(({ id, spec }) => (hasConstraints(spec.task) ? [id] : [])),
    )
    for (const tasks of tx.listInParts('task')) {
      for (const task of tasks) {
        const isDemanding = constrained.has(task.serviceId) || hasConstraints(task.spec) || hasResources(task)
        if (isDemanding && isPlaced(task)) this.nodes.add(task.nodeId)
      }
      yield
    }
  }

  observe(change: StoreChange): void {
    if (change.table !== 'node') return
    if (change.action === 'remove') {
      this.nodes.delete(change.object.id)
      return
    }
    const { object: node, old } = change
    if (!old || !fitsSameTasks(old, node)) this.nodes.add(node.id)
  }

  async run(): Promise<void> {
    while (this.nodes.size > 0) {
      await this.checkSome()
      if (this.nodes.size > 0) await this.deps.store.nextTurn()
    }
  }

  private async checkSome(): Promise<void> {
    const view = this.deps.store.view()
    const rejected: Task[] = []
    let checkedCount = 0
    for (const id of this.nodes) {
      if (checkedCount++ >= checksPerPassMax) break
      this.nodes.delete(id)
      const node = view.get('node', id)
      // The resources of a node are unknown until it has described itself.
      if (!node?.description) continue
      const tasks = view.tasksByNode(id)
      checkedCount += tasks.length
      rejected.push(...misfits(node, tasks, (serviceId) => view.get('service', serviceId)))
    }
    const timestampMs = this.deps.clock.nowMs()
    await batch(this.deps.store, rejected, (tx, { id }) => {
      const task = tx.get('task', id)
      const err = 'assigned node no longer meets constraints'
      if (task) rejectTask(tx, task, { message: 'task rejected by constraint enforcer', err }, timestampMs)
    })
  }
}

/** The loop that enforces constraints. Start it while leading. */
export function constraintEnforcerLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, ConstraintEnforcer)
}
