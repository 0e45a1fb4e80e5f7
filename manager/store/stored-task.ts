import type { Meta } from '#model/object.js'
import type { Task, TaskStatus } from '#model/task.js'

/** The names of the fields that may be absent. */
type Optional<T> = { [K in keyof T]-?: undefined extends T[K] ? K : never }[keyof T]

/** The compiler refuses these if the model has a field more, which the functions below would lose. */
type Lists<T, Names extends Optional<T>> = Optional<T> extends Names ? T : never
type CopiedTask = Lists<Task, 'endpoint' | 'logDriver' | 'jobIteration' | 'volumes'>
type CopiedStatus = Lists<TaskStatus, 'container' | 'appliedAtMs'>

/**
 * A copy of a task with its `meta`, and its fields always in the same order. Objects that are made by spreading one and
 * adding a field each get a hidden class of their own in V8. They then take more memory, and every later read of a field
 * takes several times as long.
 */
export function storedTask(task: Omit<Task, 'meta'>, meta: Meta, old: Task | undefined): CopiedTask {
  const stored: Task = {
    id: task.id,
    meta,
    spec: task.spec,
    specVersion: task.specVersion,
    serviceId: task.serviceId,
    slot: task.slot,
    nodeId: task.nodeId,
    serviceAnnotations: task.serviceAnnotations,
    annotations: task.annotations,
    status: task.status === old?.status ? task.status : storedStatus(task.status),
    desiredState: task.desiredState,
    networks: task.networks,
    assignedGenericResources: task.assignedGenericResources,
  }
  if (task.endpoint) stored.endpoint = task.endpoint
  if (task.logDriver) stored.logDriver = task.logDriver
  if (task.jobIteration !== undefined) stored.jobIteration = task.jobIteration
  if (task.volumes) stored.volumes = task.volumes
  return stored
}

function storedStatus(status: TaskStatus): CopiedStatus {
  const { state, timestampMs, message, err, ports, appliedBy, appliedAtMs, container } = status
  const stored: TaskStatus = { state, timestampMs, message, err, ports, appliedBy }
  if (appliedAtMs !== undefined) stored.appliedAtMs = appliedAtMs
  if (container) stored.container = container
  return stored
}
