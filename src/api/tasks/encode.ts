import { rfc3339 } from '#base/clock.js'
import type { SwarmTask } from '#model/engine-api/extensions.js'
import type { TaskState as TaskStateJson, TaskStatus as TaskStatusJson } from '#model/engine-api/swarm.js'
import { genericResources } from '#model/resources.js'
import { portConfig } from '#model/service.js'
import { isWithdrawn, type ContainerStatus, type Task } from '#model/task.js'
import { TaskState, taskStateName } from '#model/task-state.js'
import { encodeMeta, omitEmpty } from '../encode.js'
import { encodeSwarmNetwork } from '../networks/encode.js'
import { encodeTaskSpec } from './encode-spec.js'

/** A task as the Engine API has it. */
export function encodeTask(task: Task): SwarmTask {
  const generic = genericResources.toJson(task.assignedGenericResources)
  return {
    ...encodeMeta(task.id, task.meta),
    ...omitEmpty({ Name: task.annotations.name }),
    Labels: task.annotations.labels,
    Spec: encodeTaskSpec(task.spec, task.serviceAnnotations.labels),
    ...omitEmpty({ ServiceID: task.serviceId, Slot: slotOf(task), NodeID: task.nodeId }),
    Status: encodeStatus(task),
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

/** Docker's slots of jobs start at 0. Its client waits forever if the first slot is 1. */
function slotOf({ slot, jobIteration }: Task): number {
  return jobIteration !== undefined && slot > 0 ? slot - 1 : slot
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
    PortStatus: omitEmpty({ Ports: status.ports.map(portConfig.toJson) }),
  }
}
