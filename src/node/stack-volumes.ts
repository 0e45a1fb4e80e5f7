import { delay, type Clock } from '#base/clock.js'
import { kindOf, messageOf, unavailable } from '#base/errors.js'
import { protectedError } from '#model/access/protection.js'
import { matchesStack } from '#model/access/user.js'
import { keptAsideLabel } from '#model/data/kept-volume.js'
import type { PruneLimits } from '#model/services/service-needs.js'
import { replacedPathLabel, type HeldStackVolume } from '#model/stacks/project-paths.js'
import { stackLabel, type VolumeRemoval, type VolumeRemovalOrder } from '#model/stacks/stack.js'
import type { AgentHost } from './agent-host.js'

/** The containers of a removed service are deleted a moment after its tasks have ended. */
const inUseWaitMaxMs = 30_000
const retryPeriodMs = 250

export interface StackVolumeDeps {
  volumes: AgentHost['volumes']
  listNeeds: (volumes: string[]) => Promise<PruneLimits>
  clock: Clock
}

/** This host's volumes with the stack's label. Old copies have lost it. */
export function listStackVolumes(volumes: StackVolumeDeps['volumes'], stack: string): HeldStackVolume[] {
  return [...volumes.listLabels()].flatMap(([name, labels]) =>
    labels[stackLabel] === stack
      ? {
          name,
          path: labels[replacedPathLabel] ?? '',
          isUnusedCopy: volumes.project.isUnusedCopy(name),
          createdMs: volumes.createdMsOf(name),
        }
      : [],
  )
}

/** Removes this host's volumes with the stack's label, except old copies and those that a service still mounts. */
export async function removeStackVolumes(
  { volumes, listNeeds, clock }: StackVolumeDeps,
  stack: string,
  signal: AbortSignal,
  only?: string,
): Promise<VolumeRemoval[]> {
  const deadlineMs = clock.monotonicMs() + inUseWaitMaxMs
  const results = new Map<string, VolumeRemoval>()
  for (;;) {
    const names = [...volumes.listLabels()].flatMap(([name, labels]) =>
      labels[stackLabel] === stack && !(keptAsideLabel in labels) && !results.has(name) && name === (only ?? name)
        ? name
        : [],
    )
    if (names.length === 0) return [...results.values()]
    // Each round asks again, because the stack may have been deployed again meanwhile.
    const needs = await listNeeds(names)
    if (needs.unanswered) throw unavailable('no manager has answered which volumes services need: try again')
    if (needs.protection?.stacks.includes(stack)) throw protectedError(stack, 'its volumes cannot be removed')
    for (const name of names) {
      try {
        const isNeeded = needs.volumes.includes(name)
        results.set(
          name,
          isNeeded
            ? { name, error: 'a service mounts it, or would after a rollback', isNeeded }
            : { name, error: '', fate: await volumes.remove(name, false) },
        )
      } catch (thrown) {
        if (kindOf(thrown) !== 'conflict' || clock.monotonicMs() >= deadlineMs)
          results.set(name, { name, error: kindOf(thrown) === 'notFound' ? '' : messageOf(thrown) })
      }
    }
    if (names.some((name) => !results.has(name))) await delay(clock, retryPeriodMs, signal)
  }
}

/** As `removeStackVolumes` for one volume. Does nothing unless it belongs to one of these stacks or patterns. */
export async function removeStackVolume(
  deps: StackVolumeDeps,
  { name, stacks, purge }: VolumeRemovalOrder,
  signal: AbortSignal,
): Promise<VolumeRemoval[]> {
  const stack = deps.volumes.has(name) ? deps.volumes.labelsOf(name)[stackLabel] : undefined
  const isOwn = (owner: string): boolean => stacks.some((pattern) => matchesStack(pattern, owner))
  const results = stack !== undefined && isOwn(stack) ? await removeStackVolumes(deps, stack, signal, name) : []
  if (!purge || results.some(({ error }) => error !== '')) return results
  const { unanswered, protection } = await deps.listNeeds([name])
  if (unanswered) throw unavailable('no manager has answered which stacks are protected: try again')
  const wasKept = await deps.volumes.removed.purgeVolume(
    name,
    (owner) => isOwn(owner) && !protection?.stacks.includes(owner),
  )
  return wasKept || results.length > 0 ? [{ name, error: '', fate: 'deleted' }] : []
}
