import type { ContainerInspectResponse, ContainerSummary } from '#model/engine-api/container.js'
import type { Labels, Scope } from '../scope.js'
import { filterLabels, filterTexts, pick } from './values.js'

/** An image can give the labels of a task to any container, but not the name. */
export function seesContainer(scope: Scope, name: string, labels: Labels): boolean {
  const taskId = labels?.['com.docker.swarm.task.id'] ?? ''
  if (taskId.length !== 25 || !name.endsWith(taskId)) return false
  return scope.sees('task', taskId) || scope.sees('service', labels?.['com.docker.swarm.service.id'])
}

/** Takes the containers that `seesContainer` has selected. */
export function filterContainers(scope: Scope, containers: ContainerSummary[]): ContainerSummary[] {
  if (scope.seesValues) return containers
  return containers.map((container) => ({
    ...pick(container, 'Id', 'Names', 'Image', 'ImageID', 'Created', 'Ports', 'State', 'Status', 'Mounts'),
    ...pick(container, 'SizeRw', 'SizeRootFs', 'Health'),
    Command: '',
    Labels: filterLabels(scope, container.Labels),
  }))
}

export function filterContainer(scope: Scope, container: ContainerInspectResponse): ContainerInspectResponse {
  if (scope.seesValues) return container
  const { Health: health, ...state } = container.State ?? {}
  const { Config: config } = container
  return {
    ...pick(container, 'Id', 'Name', 'Created', 'Image', 'RestartCount', 'Platform', 'Mounts'),
    State: { ...filterTexts(scope, state), ...(health && { Health: pick(health, 'Status', 'FailingStreak') }) },
    Config: { ...pick(config, 'Image', 'Tty', 'User'), Labels: filterLabels(scope, config?.Labels) },
    HostConfig: pick(container.HostConfig, 'Memory', 'NanoCpus'),
    NetworkSettings: pick(container.NetworkSettings, 'Ports'),
  }
}
