import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import type { Filter } from './filters/filter.js'
import { maxReplicasFilterWith } from './filters/max-replicas.js'
import type { NodeSet } from './node-set.js'
import { Pipeline } from './pipeline.js'
import { confirm, type Decision } from './place.js'
import type { VolumeSet } from './volume-set.js'
import { predecessorOf } from '../orchestrator/rules/slot-tasks.js'
import type { ReadTx } from '../store/store.js'

/**
 * Places the tasks of updates. Such a task gets its node, and there its image, while the task that it replaces still
 * runs, so that nothing stops for a task that cannot start.
 */
export class Succession {
  constructor(
    private readonly tx: ReadTx,
    private readonly nodes: NodeSet,
    private readonly filters: readonly Filter[],
    private readonly volumes: VolumeSet,
  ) {}

  /**
   * Lets `choose` place the tasks, and spread them as if their predecessors had left. A task that fits nowhere beside its
   * predecessor gets the room of that one.
   */
  place(tasks: readonly Task[], choose: (filters: readonly Filter[]) => Decision[]): Decision[] {
    const olds = new Map<string, Task>()
    for (const task of tasks) {
      const old = task.desiredState === TaskState.ready ? predecessorOf(this.tx, task) : undefined
      if (old) olds.set(task.id, old)
    }
    if (olds.size === 0) return choose(this.filters)
    return this.asIfStopping([...olds.values()], choose).map((decision) => {
      const old = olds.get(decision.task.id)
      return (decision.nodeId === undefined && old && this.placeInRoomOf(old, decision.task)) || decision
    })
  }

  /**
   * Whether the task can get a node only after its predecessor has stopped. That is so if a cluster volume has to move,
   * or if the task would start beside its predecessor as soon as it has a node.
   */
  fitsOnlyAfterPredecessor(task: Task): boolean {
    const old = predecessorOf(this.tx, task)
    if (!old) return false
    const fits = (): boolean => this.withoutRoomOf(old, () => this.hasNode(task, old))
    if (task.desiredState > TaskState.ready) return fits()
    const attached = (old.volumes?.attachments ?? []).flatMap(({ id }) => this.tx.get('volume', id) ?? [])
    if (attached.length === 0) return false
    if (fits()) return false
    for (const volume of attached)
      this.volumes.setVolume({ ...volume, published: volume.published.filter(({ nodeId }) => nodeId !== old.nodeId) })
    const fitsDetached = fits()
    for (const volume of attached) this.volumes.setVolume(volume)
    return fitsDetached
  }

  private hasNode(task: Task, old: Task): boolean {
    const pipeline = new Pipeline(task, this.filters)
    // Only a cluster volume is in the way on other nodes than the predecessor's.
    const nodes = old.volumes && task.nodeId === '' ? this.nodes.all() : [this.nodes.get(old.nodeId)]
    return nodes.some((node) => node !== undefined && pipeline.accepts(node))
  }

  /** The tasks keep their room, also under the limit of replicas per node, but do not count for spreading. */
  private asIfStopping<T>(olds: readonly Task[], act: (filters: readonly Filter[]) => T): T {
    const counts = new Map<string, number>()
    const restores: (() => void)[] = []
    for (const { id, nodeId, serviceId } of olds) {
      const node = this.nodes.get(nodeId)
      const placed = node?.tasks.get(id)
      if (!node || !placed || placed.desiredState !== TaskState.running) continue
      node.add({ ...placed, desiredState: TaskState.shutdown })
      restores.push(() => node.add(placed))
      counts.set(`${nodeId} ${serviceId}`, (counts.get(`${nodeId} ${serviceId}`) ?? 0) + 1)
    }
    const limit = maxReplicasFilterWith((nodeId, serviceId) => counts.get(`${nodeId} ${serviceId}`) ?? 0)
    const result = act([...this.filters, limit])
    for (const restore of restores) restore()
    return result
  }

  /** Both tasks count until the old one has stopped, so no third one gets the room. */
  private placeInRoomOf(old: Task, task: Task): Decision | undefined {
    const node = this.nodes.get(old.nodeId)
    if (!node) return undefined
    const decision = this.withoutRoomOf(old, () => confirm(task, node, this.filters, this.volumes))
    return decision.nodeId === undefined ? undefined : { ...decision, inPlace: true }
  }

  private withoutRoomOf<T>(old: Task, act: () => T): T {
    const node = this.nodes.get(old.nodeId)
    const placed = node?.tasks.get(old.id)
    if (!node || !placed) return act()
    node.remove(old.id)
    const result = this.volumes.withoutTask(old, act)
    node.add(placed)
    return result
  }
}
