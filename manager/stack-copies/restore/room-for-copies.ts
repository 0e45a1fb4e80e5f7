import type { KeptSet } from '#model/backups/kept-set.js'
import type { SavedGroup, SavedSource, StackDescription } from '#model/backups/stack-backup.js'
import { canAnswer } from '#model/questions/question.js'
import type { ChangeDeps } from '../../control/deps.js'
import { runBackupJob } from '../rules/node-jobs.js'
import { listSnapshotNodes } from '../rules/snapshots.js'

/**
 * Asks the nodes of a snapshot for their free room, and returns the groups of which no copy fits. The groups get the room
 * in their order, which begins with the databases. `keptId` names the set of the sources that do not say where they are held.
 */
export async function listTooLargeToCopy(
  deps: ChangeDeps,
  { description, keptId }: { description: StackDescription; keptId?: string | undefined },
  signal: AbortSignal,
): Promise<SavedGroup[]> {
  const room = new Map<string, number>()
  const kept = new Map<string, KeptSet[]>()
  // The plan says better what is wrong with a node that does not answer.
  await Promise.allSettled(
    listSnapshotNodes({ description }).map(async ({ nodeId }) => {
      if (!canAnswer(deps.store.view().get('node', nodeId))) return
      const { sets, roomBytes } = await runBackupJob(deps, nodeId, 'listKept', { stack: description.stack }, { signal })
      kept.set(nodeId, sets)
      if (roomBytes !== undefined) room.set(nodeId, roomBytes)
    }),
  )
  const measure = (nodeId: string, { name, bytes, heldAs = keptId }: SavedSource): number => {
    const set = kept.get(nodeId)?.find(({ id }) => id === heldAs)
    return set?.sources.find((one) => one.name === name)?.diskBytes ?? bytes
  }
  const tooLarge: SavedGroup[] = []
  for (const group of description.data) {
    const leftBytes = group.sources.reduce(
      (left, one) => left - measure(group.nodeId, one),
      room.get(group.nodeId) ?? Infinity,
    )
    if (leftBytes < 0) tooLarge.push(group)
    else room.set(group.nodeId, leftBytes)
  }
  return tooLarge
}
