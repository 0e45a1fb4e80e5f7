import { containerSpec, type ContainerSpec } from '#model/containers/container-spec.js'
import type { NodeId, ServiceId, TaskId } from '#model/ids.js'
import { TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'

/** A container spec with nothing but an image. */
export function containerSpecOf(given: Partial<ContainerSpec> = {}): ContainerSpec {
  return { ...containerSpec.zero(), image: 'app:1', ...given }
}

/** A task of the service `web`, as a manager assigns it. */
export function taskOf(id: string, given: Partial<Task> = {}, container: Partial<ContainerSpec> = {}): Task {
  return {
    id: id as TaskId,
    meta: { version: 1, createdAtMs: 0, updatedAtMs: 0 },
    spec: { container: containerSpecOf(container), networks: [], forceUpdate: 0, runtime: '' },
    specVersion: 1,
    serviceId: 'web-id' as ServiceId,
    slot: 1,
    nodeId: 'node-id' as NodeId,
    serviceAnnotations: { name: 'web', labels: { tier: 'front' } },
    annotations: { name: '', labels: {} },
    status: {
      state: TaskState.assigned,
      timestampMs: 0,
      message: 'scheduler assigned task to node',
      err: '',
      ports: [],
      appliedBy: 'manager',
    },
    desiredState: TaskState.running,
    networks: [],
    assignedGenericResources: [],
    ...given,
  }
}
