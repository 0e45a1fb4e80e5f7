/*
 * A deployment through a manager of 0.5.0 drops a default volume. For a database it mounts a volume of the former name
 * instead, which is empty. It keeps only the volumes that have such a name, and only for a single replica.
 */
import { isDefaultVolume } from '#model/data/default-volumes.js'
import { slotCountOf } from '#model/data/local-volumes.js'
import type { ServiceSpec } from '#model/service.js'
import { atLargestScale } from '#model/services/autoscale.js'
import { composeRuleSince } from '#model/stacks/stack-defaults.js'
import { managersBefore, useRelease } from '../../store/releases.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/** Whether a new volume of the service gets its former name, so that an older manager keeps it. */
export function needsFormerNames(tx: ReadTx, spec: ServiceSpec): boolean {
  const isSingle = (slotCountOf(atLargestScale(spec)) ?? Infinity) <= 1
  // The manager of a new swarm may not have reported its release yet.
  return isSingle && managersBefore(tx, composeRuleSince).some(({ description }) => description !== undefined)
}

/**
 * Keeps older managers out once a spec brings a new default volume. Adopted ones leave the way back open, because the
 * upgrade alone makes them, and 0.5.0 has not kept their data before.
 */
export function useDefaultVolumes(tx: WriteTx, spec: ServiceSpec): void {
  const listNames = (one: ServiceSpec | undefined): string[] =>
    (one?.task.container?.mounts ?? []).flatMap((mount) => (isDefaultVolume(spec.name, mount) ? mount.source : []))
  const known = listNames(tx.base.byName('service', spec.name)?.spec)
  const hasNew = listNames(spec).some((name) => !known.includes(name))
  if (hasNew && managersBefore(tx, composeRuleSince).length === 0) useRelease(tx, composeRuleSince, 'a default volume')
}
