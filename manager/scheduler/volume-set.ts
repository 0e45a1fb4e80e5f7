import type { MountSpec } from '#model/containers/container-spec.js'
import { isSameDriver, type CsiDriver } from '#model/data/csi.js'
import { NodeState, nodeName, storageDriverOn, type Node } from '#model/node.js'
import { clusterMounts, isPlaced, type Task } from '#model/task.js'
import { isAccessible, volumeGroup, type Volume, type VolumeAttachment } from '#model/volume.js'
import { nodeCount, type Refusal } from './filters/filter.js'

/** How a task uses a volume. */
interface Usage {
  nodeId: string
  readOnly: boolean
}

/** The volumes for a task, or why there are none. */
export type VolumeChoice = { attachments: VolumeAttachment[] } | { refusal: string | Refusal }

/** The cluster volumes and the tasks that use them, updated like `NodeSet`. */
export class VolumeSet {
  private readonly volumes = new Map<string, Volume>()
  /** How tasks use each volume, by the id of the volume and the id of the task. */
  private readonly users = new Map<string, Map<string, Usage>>()
  /** The ids of the cluster volumes that a task uses, by the id of the task. */
  private readonly volumesOfTasks = new Map<string, readonly string[]>()
  private readonly idsByName = new Map<string, string>()
  /** The ids of the volumes in each group. */
  private readonly groups = new Map<string, Set<string>>()
  /** For each node, how many tasks use each volume there, and one more while the volume is attached. */
  private readonly onNodes = new Map<string, Map<string, number>>()

  /** `nodeOf` finds a node by its id, to name it in reasons. */
  constructor(private readonly nodeOf: (id: string) => Node | undefined) {}

  setVolume(volume: Volume): void {
    const { id, spec, published } = volume
    this.removeVolume(id)
    this.volumes.set(id, volume)
    this.idsByName.set(spec.name, id)
    this.groups.set(spec.group, (this.groups.get(spec.group) ?? new Set()).add(id))
    for (const { nodeId } of published) this.count(nodeId, id, 1)
  }

  removeVolume(id: string): void {
    const volume = this.volumes.get(id)
    if (!volume) return
    const { spec, published } = volume
    this.volumes.delete(id)
    if (this.idsByName.get(spec.name) === id) this.idsByName.delete(spec.name)
    const group = this.groups.get(spec.group)
    if (group?.delete(id) && group.size === 0) this.groups.delete(spec.group)
    for (const { nodeId } of published) this.count(nodeId, id, -1)
  }

  /** Counts a task as the user of its volumes while it has a place on a node. */
  setTask(task: Task): void {
    this.removeTask(task.id)
    const { id: taskId, nodeId, volumes } = task
    if (!volumes || !isPlaced(task)) return
    const ids = volumes.attachments.map(({ id }) => id)
    this.volumesOfTasks.set(taskId, ids)
    const mounts = clusterMounts(task)
    for (const { id, source, target } of volumes.attachments) {
      const users = this.users.get(id) ?? new Map<string, Usage>()
      const mount = mounts.find((one) => one.source === source && one.target === target)
      // Two mounts may have the same volume.
      if (!users.has(taskId)) this.count(nodeId, id, 1)
      this.users.set(id, users.set(taskId, { nodeId, readOnly: mount?.readOnly === true }))
    }
  }

  removeTask(taskId: string): void {
    for (const id of this.volumesOfTasks.get(taskId) ?? []) {
      const users = this.users.get(id)
      const usage = users?.get(taskId)
      if (!users || !usage) continue
      this.count(usage.nodeId, id, -1)
      users.delete(taskId)
      if (users.size === 0) this.users.delete(id)
    }
    this.volumesOfTasks.delete(taskId)
  }

  /** The result of `act` as if the task used nothing. */
  withoutTask<T>(task: Task, act: () => T): T {
    this.removeTask(task.id)
    const result = act()
    this.setTask(task)
    return result
  }

  /** Chooses a volume for each mount of the task on that node. */
  choose(task: Task, node: Node): VolumeChoice {
    const attachments: VolumeAttachment[] = []
    for (const mount of clusterMounts(task)) {
      const { source, target } = mount
      const group = volumeGroup(source)
      const ids = group === undefined ? [this.idsByName.get(source) ?? source] : (this.groups.get(group) ?? [])
      const candidates = [...ids]
        .flatMap((id) => this.volumes.get(id) ?? [])
        .sort((a, b) => this.usersOf(a).size - this.usersOf(b).size)
      let refusal: string | Refusal =
        group === undefined ? `CSI volume ${source} not found` : `no CSI volume is in the group ${group}`
      const chosen = candidates.find((volume) => {
        const taken = attachments.some(({ id }) => id === volume.id)
        const why = taken
          ? `CSI volume ${volume.spec.name} is needed for another mount`
          : this.refusal(volume, mount, node)
        if (why !== undefined) refusal = why
        return why === undefined
      })
      if (!chosen) return { refusal }
      attachments.push({ id: chosen.id, source, target })
    }
    return { attachments }
  }

  /** Why a mount cannot have the volume on that node. Undefined if it can. */
  private refusal(volume: Volume, { readOnly }: MountSpec, node: Node): string | Refusal | undefined {
    const { spec, info, pendingDelete, published, problem } = volume
    const named = `CSI volume ${spec.name}`
    if (pendingDelete) return `${named} is being removed`
    if (spec.availability !== 'active') return `${named} is ${spec.availability === 'pause' ? 'paused' : 'drained'}`
    if (!info) return `${named} is not created yet${problem === '' ? '' : `: ${problem}`}`
    const driver = storageDriverOn(node, spec.driver.name)
    if (!driver || driver.nodeId === '')
      return (nodes) => `missing storage driver ${spec.driver.name} on ${nodeCount(nodes)}`
    if (!isAccessible(driver.segments, info.accessibleTopology))
      return (nodes) => `${named} cannot be reached from ${nodeCount(nodes)}`
    if (this.isFull(driver, volume, node))
      return (nodes) => `${nodeCount(nodes)} with as many volumes as the storage driver ${spec.driver.name} allows`
    const users = [...this.usersOf(volume).values()]
    const { scope, sharing } = spec.accessMode
    const elsewhere = [...users, ...published].find(({ nodeId }) => nodeId !== node.id)
    // A node that has it mounted may write to the disk, also after its task has ended.
    if ((scope === 'single' || sharing === 'none') && elsewhere)
      return `${named} is in use on ${this.placeOf(elsewhere.nodeId)}`
    if (sharing === 'none' && users.length > 0) return `${named} is in use by another task`
    if (sharing === 'readonly' && !readOnly) return `${named} can only be mounted with readonly`
    if (sharing !== 'onewriter' || readOnly) return undefined
    const lost = published.find((one) => !one.readOnly && this.nodeOf(one.nodeId)?.status.state === NodeState.down)
    if (lost) return `${named} is attached for writing to ${this.placeOf(lost.nodeId)}`
    return users.some((user) => !user.readOnly) ? `${named} has a writer already` : undefined
  }

  private usersOf({ id }: Volume): ReadonlyMap<string, Usage> {
    return this.users.get(id) ?? new Map<string, Usage>()
  }

  /** Whether the node has as many volumes as the driver allows, without this one. */
  private isFull({ name, volumesMax }: CsiDriver, volume: Volume, node: Node): boolean {
    if (volumesMax === 0) return false
    const others = [...(this.onNodes.get(node.id)?.keys() ?? [])].filter(
      (id) => id !== volume.id && isSameDriver(this.volumes.get(id)?.spec.driver.name ?? '', name),
    )
    return others.length >= volumesMax
  }

  private count(nodeId: string, volumeId: string, by: 1 | -1): void {
    const counts = this.onNodes.get(nodeId) ?? new Map<string, number>()
    const left = (counts.get(volumeId) ?? 0) + by
    if (left > 0) counts.set(volumeId, left)
    else counts.delete(volumeId)
    if (counts.size > 0) this.onNodes.set(nodeId, counts)
    else this.onNodes.delete(nodeId)
  }

  /** Only its administrator knows whether a node that is down still writes. */
  private placeOf(nodeId: string): string {
    const node = this.nodeOf(nodeId)
    if (!node) return 'another node'
    const name = nodeName(node)
    if (node.status.state !== NodeState.down) return `node ${name}`
    return `node ${name}, which is down: make sure that it is off, then remove it with "docker node rm --force ${name}"`
  }
}
