import { must } from '#base/assert.js'
import type { IdSource } from '#base/id.js'
import { seededRng } from '#base/rng.js'
import type { NodeId } from '#model/ids.js'
import { Availability, NodeState, nodeName, type Node } from '#model/node.js'
import { runsAtLeast } from '#model/release.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { hasEnded, isBeforeSwitch, volumeMovesSince, type PlannedMove, type VolumeMove } from '#model/volume-move.js'
import { isWanted } from '../orchestrator/slots.js'
import { newTask } from '../orchestrator/task-factory.js'
import { nodeCount, type Filter, type Refusal } from '../scheduler/filters/filter.js'
import type { NodeInfo } from '../scheduler/node-info.js'
import { NodeSet } from '../scheduler/node-set.js'
import { defaultFilters, Pipeline } from '../scheduler/pipeline.js'
import { place } from '../scheduler/place.js'
import { suggestPromotion } from '../store/promotion-hint.js'
import { listWithReleases, managersBefore } from '../store/releases.js'
import type { ReadTx } from '../store/store.js'
import { VolumeHomes } from '../store/volume-homes.js'
import { groupsOn, groupWith, isNameInUse, tasksUsingVolumes, type BoundSlot, type VolumeGroup } from './groups.js'

/** What draining the node would move where. Leaves out volumes that are leaving it already. Changes nothing. */
export function planDrain(tx: ReadTx, nodeId: string): PlannedMove[] {
  const node = tx.get('node', nodeId)
  if (!node) return []
  const planner = new MovePlanner(tx, { ...node, spec: { ...node.spec, availability: Availability.drain } })
  const isLeaving = (name: string): boolean =>
    tx.movesOfVolume(name).some((move) => move.sourceId === nodeId && isBeforeSwitch(move))
  return planner.groups.filter(({ volumes }) => !volumes.some(isLeaving)).map((group) => planner.chooseTarget(group))
}

const tooOld: Refusal = (nodes) => `skep older than ${volumeMovesSince} on ${nodeCount(nodes)}`
const nameTaken: Refusal = (nodes) => `another volume of that name on ${nodeCount(nodes)}`
const tried: Refusal = (nodes) => `${nodeCount(nodes)} tried before`
const notActive: Refusal = (nodes) => `${nodeCount(nodes)} drained or paused`
const noTargetRemedy = 'Change the service or a node, then run "skep volume move"'

/** Plans moves away from one node, with the scheduler's rules. Each planned move takes up room for the later ones. */
export class MovePlanner {
  readonly groups: VolumeGroup[]
  private allNodes: NodeSet | undefined
  private readonly pipelines = new Map<string, Pipeline>()

  /** `moveId`: a stored move that is checked again, and so is not in its own way. */
  constructor(
    private readonly tx: ReadTx,
    private readonly source: Node,
    private readonly moveId = '',
  ) {
    this.groups = groupsOn(tx, source.id)
  }

  /** The move to the node that the scheduler would choose. */
  chooseTarget(group: VolumeGroup, excludedIds: readonly string[] = []): PlannedMove {
    const problem = this.sourceProblem(group)
    if (problem !== undefined) return this.describe(group, undefined, problem)
    this.allNodes ??= this.loadNodes(this.tx.list('node'))
    const nodes = this.allNodes.all()
    const tasks = this.tasksOf(group)
    const refusalOf = (info: NodeInfo): Refusal | undefined =>
      excludedIds.includes(info.node.id) ? tried : this.refusal(group, tasks, info)
    const filter: Filter = { prepare: () => refusalOf }
    const first = tasks[0] ?? this.standIn(must(group.slots[0], 'a service uses the group'))
    const [decision] = place([first], nodes, [filter], 0, seededRng(1))
    const target = decision?.nodeId && this.allNodes.get(decision.nodeId)
    if (!target)
      return this.describe(group, undefined, `${new Pipeline(first, [filter]).explain(nodes)}. ${noTargetRemedy}`)
    for (const task of tasks) target.add(task)
    return this.describe(group, target.node, '')
  }

  /** The move to a given node, which counts as ready unless it is down: after an election, no node is for a moment. */
  planTo(volumes: string[], target: Node): PlannedMove {
    const group = groupWith(this.groups, volumes)
    return this.describe(group, target, this.sourceProblem(group) ?? this.targetProblem(group, target) ?? '')
  }

  private sourceProblem({ volumes }: VolumeGroup): string | undefined {
    const { tx, source } = this
    const name = nodeName(source)
    const older = managersBefore(tx, volumeMovesSince)
    if (older.length > 0)
      return `moving volumes needs skep ${volumeMovesSince} on all managers: first upgrade ${listWithReleases(older)}`
    if (source.status.state === NodeState.down)
      return `${name} is down. Bring it back${suggestPromotion(tx, source.id, volumes[0] ?? '')}`
    if (!runsAtLeast(source, volumeMovesSince)) return `${name} needs skep ${volumeMovesSince}. Upgrade it`
    const other = this.otherMoves(volumes).find((move) => isBeforeSwitch(move) && involves(move, source.id))
    if (other)
      return `${other.volumes.join(', ')} is moving from ${other.sourceName} to ${other.targetName} already. Wait for that move, or cancel it`
    // A drain stops the tasks that stay with no volume.
    if (source.spec.availability === Availability.drain) return undefined
    const homes = new VolumeHomes(tx)
    const isUnbound = (task: Task): boolean =>
      isWanted(task) &&
      tx.get('service', task.serviceId) !== undefined &&
      !homes.of(task).some(({ volume }) => volumes.includes(volume))
    const unbound = tasksUsingVolumes(tx, source.id, volumes).find(isUnbound)
    return (
      unbound &&
      `${unbound.serviceAnnotations.name} uses it on ${name} and would not follow it, because that service is global, has several replicas with one volume name or has the volume policy fresh. Change or stop that service`
    )
  }

  private targetProblem(group: VolumeGroup, target: Node): string | undefined {
    const name = nodeName(target)
    if (target.id === this.source.id) return `it is on ${name} already`
    if (target.status.state === NodeState.down) return `${name} is down. Bring it back, or choose another node`
    const ready = { ...target, status: { ...target.status, state: NodeState.ready } }
    const info = must(this.loadNodes([ready]).get(target.id), 'the target was loaded')
    const refusal = this.refusal(group, this.tasksOf(group), info)
    return refusal && `${name} cannot take it (${refusal(1)}). Change the service or that node, or choose another node`
  }

  /** The first reason why the node cannot have the volumes and run all their tasks. */
  private refusal({ volumes, slots }: VolumeGroup, tasks: readonly Task[], info: NodeInfo): Refusal | undefined {
    const { node } = info
    if (node.id === this.source.id || node.spec.availability !== Availability.active) return notActive
    if (!runsAtLeast(node, volumeMovesSince)) return tooOld
    if (this.isNameTaken({ volumes, slots }, node.id)) return nameTaken
    const idle = slots.filter((slot) => !this.hasTask(slot)).map((slot) => this.standIn(slot))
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
    const pipeline = this.pipelines.get(task.id) ?? new Pipeline(task, defaultFilters)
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

  private otherMoves(volumes: readonly string[]): VolumeMove[] {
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
    const groups = new Map([[this.source.id, this.groups]])
    for (const move of tx.list('volumeMove')) {
      const target = set.get(move.targetId)
      if (!target || hasEnded(move) || move.id === this.moveId) continue
      const nodeId = move.phase === 'switched' ? target.node.id : move.sourceId
      groups.set(nodeId, groups.get(nodeId) ?? groupsOn(tx, nodeId))
      for (const task of this.tasksOf(groupWith(groups.get(nodeId) ?? [], move.volumes))) target.add(task)
    }
    return set
  }

  private tasksOf({ slots }: VolumeGroup): Task[] {
    return slots.filter((slot) => this.hasTask(slot)).map((slot) => this.standIn(slot))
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

  private describe({ volumes, slots }: VolumeGroup, target: Node | undefined, problem: string): PlannedMove {
    const services = [...new Set(slots.map(({ service }) => service.spec.name))].sort()
    const targetId: NodeId | '' = target?.id ?? ''
    return {
      ...{ volumes, services, problem, sourceId: this.source.id, sourceName: nodeName(this.source) },
      ...{ targetId, targetName: target ? nodeName(target) : '' },
    }
  }
}

/** Whether a task of the slot runs or is about to. */
export function slotHasTask(tx: ReadTx, serviceId: string, slot: number): boolean {
  return tx.tasksBySlot(serviceId, slot).some((task) => isWanted(task) && task.status.state <= TaskState.running)
}

export function involves({ sourceId, targetId }: VolumeMove, nodeId: string): boolean {
  return sourceId === nodeId || targetId === nodeId
}
