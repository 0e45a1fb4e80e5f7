import { TaskLabel } from '#agent/executor/container-spec.js'
import { withLabel, type TaskEngine } from '#agent/executor/task-engine.js'
import { delay, type Clock } from '#base/clock.js'
import { kindOf, messageOf, unavailable } from '#base/errors.js'
import { anonymousLabel } from '#engine/volume/volume-store.js'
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
  engine: Pick<TaskEngine, 'list'>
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

/**
 * Removes this host's volumes with the stack's label, and the volumes of images that its tasks have left. Other old copies
 * stay, as do volumes that a service still mounts.
 */
export async function removeStackVolumes(
  deps: StackVolumeDeps,
  stack: string,
  signal: AbortSignal,
  only?: string,
): Promise<VolumeRemoval[]> {
  const { volumes, listNeeds, clock } = deps
  const deadlineMs = clock.monotonicMs() + inUseWaitMaxMs
  const results = new Map<string, VolumeRemoval>()
  for (;;) {
    const awaited = only === undefined ? await listAnonymousVolumes(deps, stack) : []
    const names = listRemovable(volumes, stack).filter((name) => !results.has(name) && name === (only ?? name))
    if (names.length === 0) {
      if (awaited.length === 0 || clock.monotonicMs() >= deadlineMs)
        return [...results.values(), ...awaited.map((name) => ({ name, error: 'a task of the stack still uses it' }))]
      await delay(clock, retryPeriodMs, signal)
      continue
    }
    // Each round asks again, because the stack may have been deployed again meanwhile.
    const needs = await listNeeds(names)
    if (needs.unanswered) throw unavailable('no manager has answered which volumes services need: try again')
    if (needs.protection?.stacks.includes(stack)) throw protectedError(stack, 'its volumes cannot be removed')
    for (const name of names) {
      if (needs.copied?.volumes.includes(name) && clock.monotonicMs() < deadlineMs) continue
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

function listRemovable(volumes: StackVolumeDeps['volumes'], stack: string): string[] {
  return [...volumes.listLabels()].flatMap(([name, labels]) =>
    (labels[stackLabel] ?? volumes.removed.findTaskStack(name)) === stack && !(keptAsideLabel in labels) ? name : [],
  )
}

/** Lists the anonymous volumes of the stack's tasks. Each may become an old copy when its container is deleted. */
async function listAnonymousVolumes({ engine, volumes }: StackVolumeDeps, stack: string): Promise<string[]> {
  const containers = await engine.list({ all: true, size: false, filters: withLabel(TaskLabel.taskId) })
  return (
    containers
      .flatMap(({ Labels, Mounts }) => (Labels?.[stackLabel] === stack ? (Mounts ?? []) : []))
      .flatMap(({ Type, Name = '' }) => (Type === 'volume' ? Name : []))
      // A volume is missing for a moment while it gets its new name.
      .filter((name) => !volumes.has(name) || anonymousLabel in volumes.labelsOf(name))
  )
}

/** As `removeStackVolumes` for one volume. Does nothing unless it belongs to one of these stacks or patterns. */
export async function removeStackVolume(
  deps: StackVolumeDeps,
  { name, stacks, purge }: VolumeRemovalOrder,
  signal: AbortSignal,
): Promise<VolumeRemoval[]> {
  const stack = deps.volumes.has(name) ? deps.volumes.labelsOf(name)[stackLabel] : undefined
  const isOwn = (owner: string): boolean => owner !== '' && stacks.some((pattern) => matchesStack(pattern, owner))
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
