import { matches, parseConstraints } from '#model/constraint.js'
import type { NodeId } from '#model/ids.js'
import {
  localVolumeMounts,
  localVolumesOf,
  slotCountOf,
  type LocalVolume,
  type VolumeUser,
} from '#model/local-volumes.js'
import { Availability, NodeState, nodeName, type Node } from '#model/node.js'
import type { Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { isPlaced, type Task } from '#model/task.js'
import { volumeLocationId, type VolumeLocation } from '#model/volume-location.js'
import { volumePolicyOf } from '#model/volume-policy.js'
import type { ReadTx } from './store.js'

/** The node that holds a task's local volume. */
export interface VolumeHome {
  volume: string
  nodeId: NodeId
  nodeName: string
}

/** A node on which some service has or had a volume. */
interface Holder extends VolumeHome {
  serviceId: string
  serviceName: string
}

/** Limits the work for each task if very many services have a volume of one name. */
const holdersMax = 200

/**
 * Says which nodes hold the local volumes of tasks. A service stays where it has used a volume, whatever its constraints
 * say. A service that has not used it yet follows others that have, if its constraints allow that.
 *
 * Recorded locations come first. Tasks fill the gaps: before the first record is written, and while a manager of 0.1.0
 * keeps the swarm from writing any.
 */
export class VolumeHomes {
  /** Decisions that are not in the view yet, by the name of the volume. */
  private readonly placed = new Map<string, Holder[]>()

  constructor(private readonly view: ReadTx) {}

  /** One for each volume that the task has to stay with, and that some node has. */
  of(task: VolumeUser): VolumeHome[] {
    return this.lookUp(task).flatMap(({ home }) => (home ? this.withCurrentName(home) : []))
  }

  /** Volumes with which the task starts empty, because its constraints exclude the nodes that have them. */
  leftBehindBy(task: VolumeUser): VolumeHome[] {
    return this.lookUp(task).flatMap(({ home, excluded }) => (home ? [] : (excluded ?? [])))
  }

  /** The task was given to the node, so later tasks with its volumes follow it. */
  notePlaced(task: VolumeUser, nodeId: NodeId): void {
    const service = this.serviceOf(task)
    if (!service) return
    for (const { name } of boundVolumes(this.view, service, task)) {
      const holders = this.placed.get(name) ?? []
      if (holders.length < holdersMax) this.placed.set(name, [...holders, this.holder(name, task, nodeId)])
    }
  }

  /** Undefined if the task may go to any node. */
  private serviceOf(task: VolumeUser): Service | undefined {
    if (localVolumeMounts(task.spec).length === 0) return undefined
    const service = this.view.get('service', task.serviceId)
    return service && volumePolicyOf(service.spec) !== 'fresh' ? service : undefined
  }

  private lookUp(task: VolumeUser): { home: VolumeHome | undefined; excluded?: VolumeHome | undefined }[] {
    const service = this.serviceOf(task)
    if (!service) return []
    return boundVolumes(this.view, service, task).flatMap((volume) => {
      const record = ownLocation(this.view, service, volume.name)
      if (record?.kind === 'mounted') return []
      const own = record ?? this.lastUse(task, volume)
      // A job, such as a migration or a backup, works on the data of a service, which may have moved since its last run.
      const isJob = service.spec.mode.kind === 'replicatedJob'
      if (own && !isJob) return { home: own }
      const records = this.view.byIdPrefix('volumeLocation', volumeLocationId(volume.name), holdersMax)
      if (!own && records.some(({ kind }) => kind === 'mounted')) return []
      const holders = [...records, ...this.tasksWith(task, volume), ...(this.placed.get(volume.name) ?? [])]
      const allowed = holders.filter((holder) => this.allows(task, holder.nodeId))
      const ofService = allowed.find(
        ({ serviceId }) => this.view.get('service', serviceId)?.spec.mode.kind === 'replicated',
      )
      // A service that is created again has its old name.
      const ofSameName = allowed.find(({ serviceName }) => serviceName === service.spec.name)
      const home = (isJob ? (ofService ?? own) : undefined) ?? ofSameName ?? ofService ?? allowed[0]
      // Several services with a volume of one name on a node each are usual.
      const excluded = records.find(({ serviceId }) => !this.view.get('service', serviceId))
      return { home, excluded }
    })
  }

  private lastUse(task: VolumeUser, { name, isPerSlot }: LocalVolume): Holder | undefined {
    const tasks = isPerSlot
      ? this.view.tasksBySlot(task.serviceId, task.slot)
      : this.view.tasksByService(task.serviceId)
    const last = lastStarted(tasks.filter((one) => usesVolume(one, name)))
    return last && this.holder(name, last, last.nodeId as NodeId)
  }

  /** Tasks that have started with the volume or are about to. The node of a task may be cut off while it prepares. */
  private tasksWith(task: VolumeUser, { name, isPerSlot }: LocalVolume): Holder[] {
    const { view } = this
    const mayHaveData = (one: Task): boolean => {
      const node = view.get('node', one.nodeId)
      const wasNeverTold = one.status.state === TaskState.assigned && node?.status.state === NodeState.down
      return node !== undefined && (hasStarted(one) || (isPlaced(one) && !wasNeverTold))
    }
    const staysWithVolume = (one: Task): boolean => {
      const service = this.serviceOf(one)
      if (!service || (one.serviceId !== task.serviceId && ownLocation(view, service, name))) return false
      return boundVolumes(view, service, one).some((volume) => volume.name === name)
    }
    const tasks = isPerSlot ? view.tasksBySlot(task.serviceId, task.slot) : []
    return [...view.tasksWithLocalVolume(name), ...tasks]
      .filter((one) => mayHaveData(one) && staysWithVolume(one))
      .sort(byNewest)
      .slice(0, holdersMax)
      .map((one) => this.holder(name, one, one.nodeId as NodeId))
  }

  private allows({ spec }: VolumeUser, nodeId: string): boolean {
    const constraints = spec.placement?.constraints ?? []
    if (constraints.length === 0) return true
    const node = this.view.get('node', nodeId)
    return node !== undefined && matches(parseConstraints(constraints), node)
  }

  /** Commands take a name only if no other node has it. */
  private withCurrentName({ volume, nodeId, nodeName: recorded }: VolumeHome): VolumeHome {
    const node = this.view.get('node', nodeId)
    if (!node) return { volume, nodeId, nodeName: recorded }
    const isUnique = this.view.allByName('node', nodeName(node)).length <= 1
    return { volume, nodeId, nodeName: isUnique ? nodeName(node) : nodeId }
  }

  private holder(volume: string, { serviceId, serviceAnnotations }: VolumeUser, nodeId: NodeId): Holder {
    return { volume, nodeId, nodeName: nodeId, serviceId, serviceName: serviceAnnotations.name }
  }
}

/** The record of this service's volume. One of an earlier service with the same name is not its own. */
export function ownLocation(tx: ReadTx, service: Service, volume: string): VolumeLocation | undefined {
  const record = tx.get('volumeLocation', volumeLocationId(volume, service.spec.name))
  return record?.serviceId === service.id ? record : undefined
}

/**
 * The task's volumes that have one place in the swarm: those of a service with one replica, and those of a slot. If the
 * service was scaled up from one replica, that replica's slot keeps its volume.
 */
export function boundVolumes(tx: ReadTx, service: Service, task: VolumeUser): LocalVolume[] {
  const slots = slotCountOf(service.spec)
  if (slots === undefined) return []
  return localVolumesOf(task).filter(
    ({ name, isPerSlot }) => isPerSlot || slots <= 1 || ownLocation(tx, service, name)?.slot === task.slot,
  )
}

/** Of tasks with one volume, the one whose node has the current data. */
export function lastStarted(tasks: readonly Task[]): Task | undefined {
  const newestFirst = [...tasks].sort(byNewest)
  return (
    newestFirst.find((task) => task.status.state === TaskState.running && task.desiredState <= TaskState.complete) ??
    newestFirst.find(hasStarted) ??
    // The status does not say whether this container ever ran.
    newestFirst.find(
      ({ status }) =>
        status.state > TaskState.running && status.state !== TaskState.rejected && status.container?.containerId,
    )
  )
}

/** Whether the task's container is known to have been started. */
export function hasStarted({ status: { state } }: Task): boolean {
  return state === TaskState.running || state === TaskState.complete || state === TaskState.failed
}

/** Why a task cannot start on the node with its volumes, as far as their state tells. Undefined if it may. */
export function homeProblem(
  homes: readonly VolumeHome[],
  node: Node | undefined,
  task: VolumeUser,
): string | undefined {
  const [home] = homes
  if (!home) return undefined
  const name = home.nodeName
  const other = homes.find(({ nodeId }) => nodeId !== home.nodeId)
  if (other) return waitText(task, home, `${other.nodeName} holds ${other.volume}`, 'Use the volumes of one node')
  const explain = (state: string, remedy: string): string => waitText(task, home, state, remedy)
  if (!node) return explain('was removed from the swarm', 'Restore the data on a node and constrain the service to it')
  if (node.status.state === NodeState.down) return explain('is down', `Bring ${name} back`)
  if (node.status.state !== NodeState.ready) return explain('is not connected', `Wait until skepd runs on ${name}`)
  if (node.spec.availability === Availability.active) return undefined
  const state = node.spec.availability === Availability.drain ? 'is drained' : 'is paused'
  return explain(state, `Run "skep node update --availability active ${name}"`)
}

/** The error of a task that waits for the node with its volume. `problem` continues "but". */
export function waitText(task: VolumeUser, home: VolumeHome, problem: string, remedy: string): string {
  const allow = `skep service update --volume-policy fresh ${task.serviceAnnotations.name}`
  return `no suitable node (${home.nodeName} holds its volume ${home.volume}, but ${problem}). ${remedy}. "${allow}" lets the task start on another node, without the data of ${home.nodeName}`
}

function usesVolume(task: Task, name: string): boolean {
  return task.nodeId !== '' && localVolumesOf(task).some((volume) => volume.name === name)
}

function byNewest(a: Task, b: Task): number {
  return b.meta.createdAtMs - a.meta.createdAtMs || b.meta.version - a.meta.version
}
