import { deepEqual } from '#model/schema/equality.js'
import { Availability, NodeState, type Node } from '#model/node.js'
import { portsClash } from '#model/networks/port-access.js'
import { PublishMode, type PortConfig } from '#model/service.js'
import type { GenericResource } from '#model/services/resources.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import { GenericPool } from './generic.js'
import type { LoadIndex } from './load-index.js'

/** After this many failures within `failureWindowMs`, a node is the last choice for that service. */
export const failuresMax = 5
const failureWindowMs = 5 * 60_000

/** The resources of a node that a task uses. */
type PlacedTask = Pick<
  Task,
  'id' | 'serviceId' | 'spec' | 'specVersion' | 'endpoint' | 'desiredState' | 'assignedGenericResources'
>

/** The ports a task binds on its node. */
export function hostPorts(task: Pick<Task, 'endpoint'>): PortConfig[] {
  const ports = task.endpoint?.ports ?? []
  return ports.filter((port) => port.publishMode === PublishMode.host && port.publishedPort !== 0)
}

/** A node as the scheduler sees it: its tasks and free resources. */
export class NodeInfo {
  readonly tasks = new Map<string, PlacedTask>()
  private readonly byService = new Map<string, number>()
  /** By their published numbers. */
  private readonly ports = new Map<number, PortConfig[]>()
  private readonly failures = new Map<string, number[]>()
  private activeCount = 0
  nanoCpusFree = 0
  memoryBytesFree = 0
  genericFree = new GenericPool([])

  /** `loads` counts the tasks of all nodes. */
  constructor(
    public node: Node,
    private readonly loads?: LoadIndex,
    /** Whether the swarm has no other node. */
    readonly isAlone: () => boolean = () => false,
  ) {
    this.refresh(node)
    this.countResources()
  }

  /** The node changed. After an election every node does so twice, with the same resources. */
  refresh(node: Node): void {
    const before = this.node.description?.resources
    this.node = node
    const takesTasks = node.spec.availability === Availability.active && node.status.state === NodeState.ready
    if (takesTasks) this.loads?.add(this)
    else this.loads?.remove(this)
    if (!deepEqual(before, node.description?.resources)) this.countResources()
  }

  private countResources(): void {
    const total = this.node.description?.resources
    this.nanoCpusFree = total?.nanoCpus ?? 0
    this.memoryBytesFree = total?.memoryBytes ?? 0
    this.genericFree = new GenericPool(total?.generic ?? [])
    for (const task of this.tasks.values()) {
      this.reserve(task, -1)
      this.genericFree.take(task.assignedGenericResources)
    }
  }

  get taskCount(): number {
    return this.activeCount
  }

  serviceCount(serviceId: string): number {
    return this.byService.get(serviceId) ?? 0
  }

  usesPort(port: PortConfig): boolean {
    return this.ports.get(port.publishedPort)?.some((other) => portsClash(other, port)) ?? false
  }

  /** Adds a task, or records its change. */
  add(task: PlacedTask): void {
    const known = this.tasks.get(task.id)
    if (known && usesSame(known, task)) {
      this.tasks.set(task.id, task)
      return
    }
    if (known) this.remove(known.id)
    this.tasks.set(task.id, task)
    this.reserve(task, -1)
    this.genericFree.take(task.assignedGenericResources)
    for (const port of hostPorts(task))
      this.ports.set(port.publishedPort, [...(this.ports.get(port.publishedPort) ?? []), port])
    if (isActive(task)) this.count(task.serviceId, 1)
  }

  /** The task ended or moved: its resources are free. False if it was not here. */
  remove(taskId: string): boolean {
    const task = this.tasks.get(taskId)
    if (!task) return false
    this.tasks.delete(taskId)
    if (isActive(task)) this.count(task.serviceId, -1)
    for (const port of hostPorts(task)) {
      const alike = this.ports.get(port.publishedPort) ?? []
      const left = alike.toSpliced(
        alike.findIndex((other) => deepEqual(other, port)),
        1,
      )
      if (left.length > 0) this.ports.set(port.publishedPort, left)
      else this.ports.delete(port.publishedPort)
    }
    this.reserve(task, 1)
    if (task.assignedGenericResources.length > 0) this.countResources()
    return true
  }

  /** The generic resources for a new task of this spec. There must be enough. */
  chooseGeneric(reserved: readonly GenericResource[]): GenericResource[] {
    const pool = new GenericPool(this.node.description?.resources.generic ?? [])
    for (const task of this.tasks.values()) pool.take(task.assignedGenericResources)
    return pool.claim(reserved)
  }

  /** `nowMs` is monotonic, here and below. */
  noteFailure(task: Pick<Task, 'serviceId' | 'specVersion'>, nowMs: number): void {
    const key = failureKey(task)
    const recent = (this.failures.get(key) ?? []).filter((atMs) => nowMs - atMs < failureWindowMs)
    recent.push(nowMs)
    // Only the newest count, up to the limit.
    this.failures.set(key, recent.slice(-failuresMax * 2))
    for (const [other, times] of this.failures)
      if (nowMs - (times.at(-1) ?? 0) >= failureWindowMs) this.failures.delete(other)
  }

  /** Failures of this version of the service on this node within the window. */
  recentFailures(task: Pick<Task, 'serviceId' | 'specVersion'>, nowMs: number): number {
    if (this.failures.size === 0) return 0
    return this.failures.get(failureKey(task))?.filter((atMs) => nowMs - atMs < failureWindowMs).length ?? 0
  }

  private reserve(task: PlacedTask, sign: 1 | -1): void {
    const reserved = task.spec.resources?.reservations
    if (!reserved) return
    this.nanoCpusFree += sign * reserved.nanoCpus
    this.memoryBytesFree += sign * reserved.memoryBytes
  }

  private count(serviceId: string, by: number): void {
    this.activeCount += by
    const count = this.serviceCount(serviceId) + by
    if (count > 0) this.byService.set(serviceId, count)
    else this.byService.delete(serviceId)
    this.loads?.count(this, serviceId, by)
  }

  /** The node was removed, with its tasks. */
  leave(): void {
    this.loads?.remove(this)
    for (const [serviceId, count] of this.byService) this.loads?.count(this, serviceId, -count)
  }
}

/** Whether a newer state of a task, which did not move, uses the same resources of its node. */
function usesSame(known: PlacedTask, task: PlacedTask): boolean {
  return (
    known.spec === task.spec &&
    known.endpoint === task.endpoint &&
    known.serviceId === task.serviceId &&
    isActive(known) === isActive(task) &&
    known.assignedGenericResources.length === 0 &&
    task.assignedGenericResources.length === 0
  )
}

/** A task that is being stopped still uses resources, but no longer counts as a replica of its service. */
function isActive(task: PlacedTask): boolean {
  return task.desiredState <= TaskState.complete
}

function failureKey(task: Pick<Task, 'serviceId' | 'specVersion'>): string {
  return `${task.serviceId}@${task.specVersion}`
}
