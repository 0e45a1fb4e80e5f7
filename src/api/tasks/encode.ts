import { rfc3339 } from '#base/clock.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { TaskState as TaskStateJson, TaskStatus as TaskStatusJson } from '#model/engine-api/swarm.js'
import type { TaskSummary } from '#model/engine-api/swarm-changes.js'
import { taskSpecsEqual } from '#model/schema/equality.js'
import { genericResources } from '#model/services/resources.js'
import type { Service } from '#model/service.js'
import { isWithdrawn, shownSlot, type ContainerStatus, type Task } from '#model/task.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import { failureField } from '#model/monitoring/failure-json.js'
import { failureOfStatus } from '#model/monitoring/failure-of.js'
import { encodeMeta, omitEmpty } from '../encode.js'
import { encodeSwarmNetwork } from '../networks/encode.js'
import { encodeTaskSpec } from './encode-spec.js'
import { encodeTraffic } from './encode-traffic.js'
import { publishedPortToJson } from '#model/networks/port-access.js'

/** A task as the Engine API has it. `others` are the tasks that are listed with it. */
export function encodeTask(task: Task, others: readonly Task[] = []): SwarmTask {
  const generic = genericResources.toJson(task.assignedGenericResources)
  return {
    ...encodeMeta(task.id, task.meta),
    ...omitEmpty({ Name: task.annotations.name }),
    Labels: task.annotations.labels,
    Spec: encodeTaskSpec(task.spec, task.serviceAnnotations.labels),
    ...omitEmpty({ ServiceID: task.serviceId, Slot: shownSlot(task), NodeID: task.nodeId }),
    Status: encodeStatus(task),
    ...encodeExtensions(task, others),
    DesiredState: taskStateName(task.desiredState) as TaskStateJson,
    ...omitEmpty({
      NetworksAttachments: task.networks.map(({ network, addresses }) => ({
        Network: encodeSwarmNetwork(network),
        ...omitEmpty({ Addresses: addresses }),
      })),
      // The first name is in Docker's definition of the API, the second in its answers.
      AssignedGenericResources: generic,
      GenericResources: generic,
    }),
    ...(task.volumes && {
      Volumes: task.volumes.attachments.map(({ id, source, target }) => ({ ID: id, Source: source, Target: target })),
    }),
    ...(task.jobIteration !== undefined && { JobIteration: { Index: task.jobIteration } }),
  }
}

export function encodeTaskSummary(task: Task, service: Service | undefined): TaskSummary {
  const [check = 'NONE'] = task.spec.container?.healthCheck?.test ?? []
  return {
    ...encodeMeta(task.id, task.meta),
    ...omitEmpty({ ServiceID: task.serviceId, Slot: shownSlot(task), NodeID: task.nodeId }),
    Status: encodeStatus(task),
    DesiredState: taskStateName(task.desiredState) as TaskStateJson,
    ...(task.jobIteration !== undefined && { JobIteration: { Index: task.jobIteration } }),
    ...encodeExtensions(task, []),
    Image: task.spec.container?.image ?? '',
    UpToDate: isUpToDate(task, service),
    ...((check !== 'NONE' || task.status.container?.hasImageCheck) && { HasHealthCheck: true }),
  }
}

/** Changes that do not concern its tasks, such as scaling, raise a service's version too. */
export function isUpToDate(task: Task, service: Service | undefined): boolean {
  if (!service) return false
  return service.specVersion === task.specVersion || taskSpecsEqual(service.spec.task, task.spec)
}

function encodeExtensions(task: Task, others: readonly Task[]): Pick<SwarmTask, 'Skep'> {
  const [traffic, failure] = [encodeTraffic(task, others), failureOfStatus(task.status)]
  return failure ? { Skep: { ...traffic.Skep, ...failureField(failure) } } : traffic
}

const noContainer: ContainerStatus = { containerId: '', pid: 0, exitCode: 0 }

function encodeStatus(task: Task): TaskStatusJson {
  const { status } = task
  // From `starting` on, Docker's tasks have this object even without a container, and tools read it without asking.
  const isPastPreparing = status.state >= TaskState.starting || isWithdrawn(task)
  const container = status.container ?? (isPastPreparing ? noContainer : undefined)
  return {
    Timestamp: rfc3339(status.timestampMs),
    State: taskStateName(status.state) as TaskStateJson,
    ...omitEmpty({ Message: status.message, Err: status.err }),
    ...(container && {
      ContainerStatus: {
        ContainerID: container.containerId,
        PID: container.pid,
        ExitCode: container.exitCode,
      },
    }),
    PortStatus: omitEmpty({ Ports: status.ports.map(publishedPortToJson) }),
  }
}
