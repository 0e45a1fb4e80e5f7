import type { ContainerSummary } from '../engine-api/container.js'
import type { Volume } from '../engine-api/volume.js'

/** Docker's containers, volumes and swarm on one host. The lists from its API are empty unless dockerd answers. */
export interface DockerContents {
  /** `stopped` also stands for a host without Docker. A `silent` dockerd runs, but has not answered. */
  State: 'running' | 'stopped' | 'silent'
  /** Also those that are stopped. */
  Containers: DockerContainer[]
  Volumes: Volume[]
  /** Set if the host is in Docker's swarm. Only a manager knows the managers. */
  Swarm?: { IsManager: boolean; Managers: number; ReachableManagers: number }
}

/** As Docker lists it, with the name of its restart policy. */
export interface DockerContainer extends ContainerSummary {
  RestartPolicy: string
}

export function nameOfContainer({ Names: names }: ContainerSummary): string {
  // A container has a further name for each link to it, such as `/web/db`.
  return names?.find((name) => name.lastIndexOf('/') === 0)?.slice(1) ?? ''
}

export function isRunning({ State: state }: ContainerSummary): boolean {
  return state === 'running' || state === 'paused' || state === 'restarting'
}

/**
 * Whether dockerd starts it after a reboot. `always` does so even for a container that a user has stopped. See
 * "Start containers automatically" in Docker's manual.
 */
export function startsAtBoot(container: DockerContainer): boolean {
  const { RestartPolicy: policy, State: state } = container
  return policy === 'always' ? state !== 'created' : policy === 'unless-stopped' && isRunning(container)
}
