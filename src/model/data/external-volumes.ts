/* Swarm creates each volume that a node lacks. One that a file of `skep deploy` calls external has to exist, as under Compose. */
import { lastingSourceOf, type VolumeUser } from './local-volumes.js'
import { volumePolicyOf } from './volume-policy.js'

/** On a service: the sources of its external volumes, with commas between them. In the mounts, it would restart the tasks. */
export const externalVolumesLabel = 'skep.external-volumes'

/** Whether the task must not start unless its node has this volume. A cache may start empty anywhere. */
export function needsExistingVolume(task: VolumeUser, volume: string): boolean {
  const sources = task.serviceAnnotations.labels[externalVolumesLabel]?.split(',') ?? []
  const isExternal = sources.some((source) => lastingSourceOf(task, source)?.name === volume)
  return isExternal && volumePolicyOf(task.serviceAnnotations) !== 'fresh'
}
