/* The restore of a backup needs no particular node. If one is lost during the swap, it begins again on the others. */
import { listSome } from '#base/list-some.js'
import { messageOf } from '#base/errors.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import {
  isOfLayers,
  withFailure,
  type RestoreOrder,
  type RestorePart,
  type StackRestore,
} from '#model/backups/stack-restore.js'
import { isDownOrRemoved } from '#model/node.js'
import type { ChangeDeps } from '../../control/deps.js'
import { keepsItsFiles } from '../../data/rules/directory-homes.js'
import type { ReadTx } from '../../store/store.js'
import { adaptHostConstraints } from '../rules/host-constraints.js'
import { findBackupPlace } from '../rules/place.js'
import { replaceRestore } from '../rules/restores.js'
import { describeWithAllData } from '../rules/snapshot-contents.js'
import { findStandbyForSwap } from '../rules/standby-moments.js'
import { adviseRepair } from '../rules/way-back-advice.js'
import { overlap } from './homes.js'
import { planRestore, type PlannedRestore } from './plan.js'

export function findLostPart(tx: ReadTx, { parts }: StackRestore): RestorePart | undefined {
  return parts.find(({ nodeId, state }) => state !== 'swapped' && isDownOrRemoved(tx.get('node', nodeId)))
}

export function mayLeaveLostNode(tx: ReadTx, restore: StackRestore): boolean {
  return restore.kind === 'restore' && restore.phase === 'swapping' && findLostPart(tx, restore) !== undefined
}

/** Says that the swap waits for the part's node. `wayOut` is a sentence. */
export function withAwaitedNode(
  restore: StackRestore,
  { nodeId, nodeName }: RestorePart,
  wayOut: string,
): StackRestore {
  const next = withFailure(restore, { kind: 'node-awaited', nodeId, nodeName, remedy: `Bring it back. ${wayOut}` })
  return next.error === restore.error ? restore : next
}

export function adviseOtherNodes(tx: ReadTx, restore: StackRestore): string {
  if (!restore.place && !findBackupPlace(tx) && !findStandbyForSwap(tx, restore))
    return 'No standby copy or backup can take its place'
  return `To use the other nodes instead, ${adviseRepair(tx, restore)}`
}

/** The replicas' own files stop no restore. A snapshot has them only on their node, so those of a lost one are given up. */
export function withoutLostLayers(tx: ReadTx, restore: StackRestore): StackRestore {
  const { parts, restoreId, leftovers, shortfall } = restore
  const lost = parts.filter(({ nodeId, state }) => state !== 'swapped' && isDownOrRemoved(tx.get('node', nodeId)))
  if (lost.length === 0 || !lost.every(isOfLayers)) return restore
  const replicas = listSome(
    lost.flatMap(({ users }) => users.map(({ service, slot }) => (slot > 0 ? `${service}.${slot}` : service))),
  )
  const nodes = [...new Map(lost.map(({ nodeId, nodeName }) => [nodeId, nodeName]))]
  const text = `the files that ${replicas} had outside of volumes did not come back, because ${listSome(nodes.map(([, name]) => name))} went down`
  return {
    ...withFailure(restore, undefined),
    parts: parts.filter((part) => !lost.includes(part)),
    leftovers: [...leftovers, ...nodes.map(([nodeId]) => ({ nodeId, restoreId }))],
    shortfall: shortfall === undefined ? text : `${shortfall}, and ${text}`,
  }
}

/**
 * Only a plan that works replaces the restore, because one that waits goes on by itself when its node is back. Rejects if the
 * restore still waits, and has then recorded why.
 */
export async function leaveLostNode(
  deps: ChangeDeps,
  restore: StackRestore,
  readDescription: () => Promise<StackDescription>,
  signal: AbortSignal,
): Promise<void> {
  const { store, clock, ids } = deps
  const { kind, stack, original, backupId, actor, planId, place, restoreId, firstId = restoreId } = restore
  const order: RestoreOrder = {
    kind,
    stack,
    original,
    backupId,
    actor,
    ...(planId && { planId }),
    ...(place && { place }),
  }
  const planned = await readDescription()
    .then((description) => planRestore(deps, order, description))
    .catch((thrown: unknown) => ({ obstacle: messageOf(thrown) }))
  const hasLeft = await store.update((tx) => {
    signal.throwIfAborted()
    const present = tx.get('stackRestore', stack)
    const lost = present?.restoreId === restoreId && mayLeaveLostNode(tx, present) && findLostPart(tx, present)
    if (!lost) return true
    if ('parts' in planned && needsNoConsent(tx, planned)) {
      replaceRestore(tx, { ...order, firstId }, ids.objectId(), clock.nowMs())
      return true
    }
    const wayOut =
      'parts' in planned ? adviseOtherNodes(tx, present) : `The other nodes cannot take its place: ${planned.obstacle}`
    const next = withAwaitedNode(present, lost, wayOut)
    if (next !== present) tx.update('stackRestore', next)
    return false
  })
  if (!hasLeft) throw new Error('the other nodes cannot take the place of a lost one')
}

/** Whether the leader may carry the plan out in the place of one that a user has agreed to. */
export const needsNoConsent = (tx: ReadTx, planned: PlannedRestore): boolean =>
  replacesAllLostData(tx, planned.order.stack, planned.parts) && keepsConstraints(tx, planned)

/** Only a user may let a task start without data that the backup lacks. */
function replacesAllLostData(tx: ReadTx, stack: string, parts: readonly RestorePart[]): boolean {
  const restored = parts.flatMap(({ names }) => names)
  return describeWithAllData(tx, stack)
    .data.filter(({ nodeId }) => isDownOrRemoved(tx.get('node', nodeId)))
    .every(({ sources }) => sources.every(({ name, path }) => overlap([name, path ?? name], restored)))
}

/** Only a user may take a service away from the host that its constraints name. */
function keepsConstraints(tx: ReadTx, { objects }: PlannedRestore): boolean {
  const hosts = tx.list('node').filter(keepsItsFiles)
  return objects.services.every((spec) => adaptHostConstraints(spec, hosts, undefined).changes.length === 0)
}
