import type { Actor } from '#model/access/actor.js'
import type { Control } from '#model/control.js'
import { volumeUserOf } from '#model/data/local-volumes.js'
import { dataOf, isOnNode } from '#model/data/task-data.js'
import type { Service } from '#model/service.js'

/**
 * The warnings for a service that was just written. The write has succeeded, so a failure is a warning too. Of a service
 * that is unchanged, they only say that it waits for its volume.
 */
export async function volumeWarningsOf(
  control: Control,
  actor: Actor,
  { id, spec }: Service,
  isUnchanged = false,
): Promise<string[]> {
  const data = dataOf(volumeUserOf({ id, spec }, 1))
  if (data.length === 0) return []
  try {
    return await control.volumeWarnings({ serviceId: id, onlyWaits: isUnchanged }, actor)
  } catch {
    if (isUnchanged || !data.some(isOnNode)) return []
    return [`cannot check the volumes of ${spec.name}: see "skep service ps ${spec.name}"`]
  }
}
