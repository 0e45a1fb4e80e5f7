import { must } from '#base/assert.js'
import type { IdSource } from '#base/id.js'
import { seededRng } from '#base/rng.js'
import { hasEnded, isBeforeSwitch, type VolumeMove } from '#model/data/volume-move.js'
import { Availability, type Node } from '#model/node.js'
import { clusterOf } from '#model/services/service-cluster.js'
import type { Task } from '#model/task.js'
import { failureMessage } from '#model/monitoring/failure-message.js'
import {
  allSlotsOf,
  groupsOn,
  groupWith,
  involves,
  isNameInUse,
  slotHasTask,
  type BoundSlot,
  type VolumeGroup,
} from './groups.js'
import { MemberHosts } from '../../orchestrator/rules/member-hosts.js'
import { newTask } from '../../orchestrator/task-factory.js'
import { nodeCount, type Filter, type Refusal } from '../../scheduler/filters/filter.js'
import { pathsFilter } from '../../scheduler/filters/paths.js'
import { placeApart } from '../../scheduler/members-apart.js'
import type { NodeInfo } from '../../scheduler/node-info.js'
import { NodeSet } from '../../scheduler/node-set.js'
import { defaultFilters, Pipeline } from '../../scheduler/pipeline.js'
import { place, type PlaceAmong } from '../../scheduler/place.js'
import type { ReadTx } from '../../store/store.js'

/** Data may be copied or rescued to a node that lacks the paths of its tasks, so the callers judge those. */
const filtersWithoutPaths = defaultFilters.filter((filter) => filter !== pathsFilter)

const nameTaken: Refusal = (nodes) => `another volume of that name on ${nodeCount(nodes)}`
export const notActive: Refusal = (nodes) => `${nodeCount(nodes)} drained or paused`

/** Finds nodes for groups of volumes and their tasks, with the scheduler's rules. */
export class GroupPlacer {
  private loaded: NodeSet | undefined
  private readonly pipelines = new Map<string, Pipeline>()

  /** `moveId`: a stored move that is checked again, and so is not in its own way. */
  constructor(
    private readonly tx: ReadTx,
    private readonly moveId = '',
    private readonly hosts = new MemberHosts(tx),
  ) {}

  /** The node that the scheduler would choose among those that `exclude` leaves, or why there is none. */
  chooseNode(group: VolumeGroup, exclude: (node: Node) => Refusal | undefined): Node | string {
    const nodes = this.allNodes.all()
    const tasks = this.tasksOf(group)
    const filter: Filter = { prepare: () => (info) => exclude(info.node) ?? this.refusal(group, tasks, info) }
    const first = tasks[0] ?? this.standIn(must(group.slots[0], 'a service uses the group'))
    const placeAmong: PlaceAmong = (some) =>
      must(place([first], some, [filter], 0, seededRng(1))[0], 'one task is decided')
    const member = group.slots.find(({ service }) => clusterOf(service.spec))
    const decision = member ? placeApart(this.hosts, member, nodes, placeAmong) : placeAmong(nodes)
    const target = decision?.nodeId && this.allNodes.get(decision.nodeId)
    if (!target) return failureMessage(new Pipeline(first, [filter]).explain(nodes))
    target.remove(first.id)
    return target.node
  }

  /** The group's tasks take up room on the node for later choices. */
  reserve(group: VolumeGroup, nodeId: string): void {
    for (const task of this.tasksOf(group)) this.allNodes.get(nodeId)?.add(task)
    for (const slot of group.slots) this.hosts.assume(slot, nodeId)
  }

  /** Undefined if this node can take the group. */
  findRefusal(group: VolumeGroup, node: Node): Refusal | undefined {
    return this.refusal(group, this.tasksOf(group), must(this.loadNodes([node]).get(node.id), 'the node was loaded'))
  }

  private get allNodes(): NodeSet {
    return (this.loaded ??= this.loadNodes(this.tx.list('node')))
  }

  /** The first reason why the node cannot have the volumes and run all their tasks. */
  private refusal(group: VolumeGroup, tasks: readonly Task[], info: NodeInfo): Refusal | undefined {
    const { node } = info
    if (node.spec.availability !== Availability.active) return notActive
    if (this.isNameTaken(group, node.id)) return nameTaken
    const idle = allSlotsOf(group)
      .filter((slot) => !this.hasTask(slot))
      .map((slot) => this.standIn(slot))
    let refusal: Refusal | undefined
    // A slot without a task takes no room, but has to be able to run there later.
    for (const task of idle) refusal ??= this.pipelineOf(task).refusal(info)
    for (const task of tasks) {
      refusal ??= this.pipelineOf(task).refusal(info)
      info.add(task)
    }
    for (const task of tasks) info.remove(task.id)
    return refusal
  }

  /** One for each task, because explanations count reasons by identity. */
  private pipelineOf(task: Task): Pipeline {
    const pipeline = this.pipelines.get(task.id) ?? new Pipeline(task, filtersWithoutPaths)
    this.pipelines.set(task.id, pipeline)
    return pipeline
  }

  /** A volume that no service uses may go to a service that lacks it. The node refuses if it has data of that name. */
  private isNameTaken({ volumes, slots }: VolumeGroup, nodeId: string): boolean {
    return (
      (slots.length > 0 && isNameInUse(this.tx, nodeId, volumes)) ||
      this.otherMoves(volumes).some((move) => isBeforeSwitch(move) && involves(move, nodeId))
    )
  }

  otherMoves(volumes: readonly string[]): VolumeMove[] {
    return volumes.flatMap((name) => this.tx.movesOfVolume(name)).filter(({ id }) => id !== this.moveId)
  }

  /** The nodes with their tasks, and with the tasks that other moves are bringing. */
  private loadNodes(nodes: readonly Node[]): NodeSet {
    const { tx } = this
    const set = new NodeSet()
    for (const node of nodes) {
      set.setNode(node)
      for (const task of tx.tasksByNode(node.id)) set.setTask(task)
    }
    const groups = new Map<string, VolumeGroup[]>()
    for (const move of tx.list('volumeMove')) {
      const target = set.get(move.targetId)
      if (!target || hasEnded(move) || move.id === this.moveId) continue
      const nodeId = move.phase === 'switched' ? target.node.id : move.sourceId
      groups.set(nodeId, groups.get(nodeId) ?? groupsOn(tx, nodeId))
      for (const task of this.tasksOf(groupWith(groups.get(nodeId) ?? [], move.volumes))) target.add(task)
    }
    return set
  }

  private tasksOf(group: VolumeGroup): Task[] {
    return allSlotsOf(group)
      .filter((slot) => this.hasTask(slot))
      .map((slot) => this.standIn(slot))
  }

  private hasTask({ service, slot }: BoundSlot): boolean {
    return slotHasTask(this.tx, service.id, slot)
  }

  /** The task that the slot would get on the target. */
  private standIn({ service, slot }: BoundSlot): Task {
    const ids = { objectId: () => `${service.id}.${slot}` } as IdSource
    const endpoint = service.spec.endpoint ?? { mode: 'vip', ports: [] }
    return {
      ...newTask({ ids, nowMs: () => 0 }, this.tx.list('cluster')[0], service, { slot }),
      meta: service.meta,
      networks: service.spec.task.networks.flatMap(({ target }) => {
        const network = this.tx.get('network', target)
        return network ? [{ network, addresses: [], aliases: [], driverOptions: {} }] : []
      }),
      endpoint: { spec: endpoint, ports: endpoint.ports, virtualIps: [] },
    }
  }
}
