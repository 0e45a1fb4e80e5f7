import type { MountSpec } from './container-spec.js'
import type { Endpoint, PortConfig, TaskSpec } from './service.js'
import type { Annotations, Driver, Meta } from './object.js'
import type { GenericResource } from './resources.js'
import type { NodeId, ServiceId, TaskId } from './ids.js'
import type { Network } from './network.js'
import { TaskState } from './task-state.js'
import type { VolumeAttachment } from './volume.js'

export interface Task {
  id: TaskId
  meta: Meta
  spec: TaskSpec
  /** The service's `specVersion` that this task was created for. */
  specVersion: number
  /** Empty for an attachment of a standalone container. */
  serviceId: ServiceId | ''
  /** From 1 for replicated services and jobs. 0 for global ones, which have a task per node. */
  slot: number
  /** Empty until assigned. */
  nodeId: NodeId | ''
  /** The service's name and labels when the task was created. */
  serviceAnnotations: Annotations
  annotations: Annotations
  status: TaskStatus
  /** The state that the manager wants. */
  desiredState: TaskState
  networks: NetworkAttachment[]
  endpoint?: Endpoint
  logDriver?: Driver
  assignedGenericResources: GenericResource[]
  /** Jobs only: the iteration of this task. */
  jobIteration?: number
  /** The cluster volumes that the managers chose for its mounts. Absent without any. */
  volumes?: { attachments: VolumeAttachment[] }
  /** The task got the room of the one that it replaces, such as a host port, and starts only after that has stopped. */
  inPlace?: boolean
  /** The managers have rejected the task, which may still run. Its status says this once its node has stopped it. */
  rejection?: Pick<TaskStatus, 'message' | 'err'>
  /** The restart attempts that its slot had used when it was created. Absent without a limit, or unless it replaces a task that ended. */
  attempts?: number
}

/** The observed state. It belongs to the manager up to `assigned`, then to the agent. */
export interface TaskStatus {
  state: TaskState
  timestampMs: number
  /** The current activity: `preparing`, `started`, `pending task scheduling`. */
  message: string
  /** Why it cannot continue. Empty if it can. */
  err: string
  container?: ContainerStatus
  /** Ports published in host mode, with the numbers that the node chose. */
  ports: PortConfig[]
  /** The attempts that its node has used by restarting the container without a manager, if the policy limits them. */
  restarts?: number
  /** The manager or node that wrote this. */
  appliedBy: string
  appliedAtMs?: number
}

/** The message of a pending task without a node. */
export const pendingScheduling = 'pending task scheduling'
/** Its message if it can get a node only once the task that it is to replace has stopped. */
export const waitsForPredecessor = 'waiting for the room of the task that it replaces'

/** The first release in which an update prepares the new task while the old one still runs. */
export const preparesAheadSince = '0.2.0'

/** Its message if something else has to happen before it starts. The error says what. */
export const waitsForStartOrder = 'waiting for its turn to start'
/** Its error then, while a `pre_start` of its service runs. */
export const waitsForPreStart = 'waits until its pre_start has completed'

/** The beginning of its error if its program has run, and ended with another code than 0. */
export const nonZeroExit = 'task: non-zero exit'

/** The beginning of its error if a subnet is full. */
export const noFreeAddressIn = (subnet: string): string => `no address is free in subnet ${subnet}`

export interface ContainerStatus {
  containerId: string
  pid: number
  exitCode: number
  /**
   * The path of a `VOLUME` of the image that no mount covers, so that its data ends with the task. Empty without one.
   * Absent if the node has not said it, which nodes of 0.1.0 cannot.
   */
  imageVolume?: string
}

/** The path of a volume that one of the tasks has only because its image declares it. */
export function findImageVolume(tasks: readonly Pick<Task, 'status'>[]): string | undefined {
  return tasks.find(({ status }) => status.container?.imageVolume)?.status.container?.imageVolume
}

/** Whether the task has a volume of its image, or has run without its node saying so. */
export function mayHaveImageVolume({ status }: Pick<Task, 'status'>): boolean {
  const path = status.container?.imageVolume
  return path === undefined ? status.state >= TaskState.running : path !== ''
}

/** A task's attachment to a network. */
export interface NetworkAttachment {
  network: Network
  /** CIDR notation, at most one of each family. */
  addresses: string[]
  aliases: string[]
  driverOptions: Record<string, string>
  /** Absent: derived from the IPv4 address. */
  macAddress?: string
  gatewayPriority?: number
}

/** A task's name for users: `web.2`, or `web.<node id>` for a global service. */
export function taskName(task: Pick<Task, 'serviceAnnotations' | 'slot' | 'nodeId' | 'annotations' | 'id'>): string {
  if (task.annotations.name !== '') return task.annotations.name
  return `${task.serviceAnnotations.name}.${task.slot > 0 ? String(task.slot) : task.nodeId}.${task.id}`
}

/** Docker's slots of jobs start at 0. Its client waits forever if the first slot is 1. */
export function shownSlot({ slot, jobIteration }: Pick<Task, 'slot' | 'jobIteration'>): number {
  return jobIteration !== undefined && slot > 0 ? slot - 1 : slot
}

/** Whether the task was given to its node and has not ended. */
export function isPlaced({ nodeId, status }: Pick<Task, 'nodeId' | 'status'>): boolean {
  return nodeId !== '' && status.state >= TaskState.assigned && status.state <= TaskState.running
}

/** Whether the task was given up before a node got it. No node will report its end. */
export function isWithdrawn({ status, desiredState }: Pick<Task, 'status' | 'desiredState'>): boolean {
  return status.state < TaskState.assigned && desiredState > TaskState.complete
}

/** The mounts of a task that need cluster volumes. */
export function clusterMounts({ spec }: Pick<Task, 'spec'>): MountSpec[] {
  return (spec.container?.mounts ?? []).filter(({ type }) => type === 'cluster')
}

/** The named volumes and paths of the host that a task may write to. Templates are not filled in. */
export function writtenSources({ spec }: Pick<Task, 'spec'>): string[] {
  return (spec.container?.mounts ?? []).flatMap(({ type, source, readOnly }) =>
    (type === 'volume' || type === 'bind') && source !== '' && !readOnly ? source : [],
  )
}
