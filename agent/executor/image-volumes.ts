import { findUncoveredPaths, imageVolumePathMax } from '#model/data/task-data.js'
import type { ContainerInspectResponse } from '#model/engine-api/container.js'

/** The volumes that a container has only because its image declares them. */
export function findImageVolumes({ Mounts, HostConfig }: ContainerInspectResponse): { name: string; path: string }[] {
  const targets = (HostConfig?.Mounts ?? []).map(({ Target = '' }) => Target)
  return (Mounts ?? [])
    .filter(({ Type, Destination = '' }) => Type === 'volume' && findUncoveredPaths([Destination], targets).length > 0)
    .map(({ Name = '', Destination = '' }) => ({ name: Name, path: Destination.slice(0, imageVolumePathMax) }))
}
