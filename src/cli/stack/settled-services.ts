import type { SwarmService } from '#model/engine-api/extensions.js'
import { deepEqual } from '#model/schema/equality.js'
import type { AppliedChangesJson } from '#model/stacks/change-plan.js'

/**
 * The names of the services that a deployment has left unchanged, and whose last change had completed `before` it. Their
 * versions do not tell whether somebody has changed them meanwhile, because the leader writes to services too.
 */
export async function findSettled(
  before: readonly SwarmService[],
  { Changes: changes }: Pick<AppliedChangesJson, 'Changes'>,
  listServices: () => Promise<SwarmService[]>,
): Promise<Set<string>> {
  const unchanged = changes.filter(({ Kind, Action }) => Kind === 'service' && Action === 'unchanged')
  // The deployment itself is done. Without the list, the caller waits for all services.
  const after = unchanged.length > 0 ? await listServices().catch(() => []) : []
  const settled = unchanged.filter(({ Id: id, Rollout: rollout }) => {
    const [old, current] = [before, after].map((services) => services.find(({ ID }) => ID === id))
    const last = old?.Skep?.Rollouts?.at(-1)
    const next = current?.Skep?.Rollouts?.find(({ ID }) => ID > (last?.ID ?? 0))
    // A deployment joins a running rollout of the same spec, so that rollout may be somebody else's.
    return last?.Outcome === 'completed' && next?.ID === rollout && deepEqual(old?.Spec, current?.Spec)
  })
  return new Set(settled.map(({ Name }) => Name))
}
