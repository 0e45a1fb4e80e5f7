/* The restore of a backup needs no particular node. If one is lost during the swap, it begins again on the others. */
import { messageOf } from '#base/errors.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import { withFailure, type RestoreOrder, type RestorePart, type StackRestore } from '#model/backups/stack-restore.js'
import { isDownOrRemoved } from '#model/node.js'
import type { ChangeDeps } from '../../control/deps.js'
import { keepsItsFiles } from '../../data/rules/directory-homes.js'
import type { ReadTx } from '../../store/store.js'
import { adaptHostConstraints } from '../rules/host-constraints.js'
import { replaceRestore } from '../rules/restores.js'
import { describeWithAllData } from '../rules/snapshot-contents.js'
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

export const adviseOtherNodes = (tx: ReadTx, restore: StackRestore): string =>
  `To use the other nodes instead, ${adviseRepair(tx, restore)}`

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
    if ('parts' in planned && replacesAllLostData(tx, stack, planned.parts) && keepsConstraints(tx, planned)) {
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
