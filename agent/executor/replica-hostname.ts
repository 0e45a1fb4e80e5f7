import type { ContainerInspectResponse } from '#model/engine-api/container.js'
import { shortIdLength } from '#model/services/replica-hostname.js'
import type { Task } from '#model/task.js'

/** The host name for the container of a task whose spec sets none. Undefined leaves it to the engine. */
export function assignedHostname(task: Task, networkMode: string): string | undefined {
  return hasOwnHostname(task, networkMode) ? task.hostname : undefined
}

/** The value for `ContainerStatus.hostname`. It comes from the container, which keeps the name that it was created with. */
export function reportedHostname(task: Task, container: ContainerInspectResponse): string | undefined {
  const { Id: id = '', Config: config, HostConfig: host } = container
  if (task.spec.container?.hostname !== '' || !hasOwnHostname(task, host?.NetworkMode ?? '')) return undefined
  return config?.Hostname === id.slice(0, shortIdLength) ? undefined : config?.Hostname || undefined
}

/** A container in the network or UTS namespace of the host or of another container has the host name from there. */
function hasOwnHostname({ spec }: Task, networkMode: string): boolean {
  return networkMode !== 'host' && !networkMode.startsWith('container:') && !spec.container?.utsMode
}
