import { listSome } from '#base/list-some.js'
import { placeSecretName } from '#model/backups/backup-place.js'
import type { SavedGroup, StackDescription } from '#model/backups/stack-backup.js'
import type { RecoveredStack, SwarmRecovery } from '#model/backups/swarm-recovery.js'
import { describeCopy, findNewerCopies } from '#model/data/volume-copy.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { NodeState } from '#model/node.js'
import { addBackups, listNodeCopies, type CopiesDeps } from '../../volume-copies/inventory/list-copies.js'
import { findRejoinedNode } from '../../data/rules/home-advice.js'
import type { ReadTx } from '../../store/store.js'

type Place = Pick<SavedGroup, 'nodeId' | 'nodeName'>

/** The nodes of the old swarm that have joined the recovered one. */
export function listReturnedIds(tx: ReadTx, { startedAtMs }: SwarmRecovery): string[] {
  return tx
    .list('node')
    .flatMap(({ id, meta, status }) => (meta.createdAtMs < startedAtMs && status.state !== NodeState.down ? id : []))
}

/**
 * Finds the data for which a stack's backup is not the newest copy. The restore leaves that out: it stays on its returned
 * node, or the loop for lost volumes provides it.
 */
export async function findKeptSources(
  deps: CopiesDeps,
  { data }: StackDescription,
  returnedIds: readonly string[],
  signal: AbortSignal,
): Promise<Pick<RecoveredStack, 'keptSources' | 'notes'>> {
  const keptSources: string[] = []
  const notes: string[] = []
  for (const group of data) {
    const hasReturned = returnedIds.includes(group.nodeId)
    const copy = hasReturned
      ? `${group.nodeName}, which has returned`
      : await findNewerCopy(deps, group, returnedIds, signal)
    if (copy === undefined) continue
    const sources = group.sources.filter(({ path }) => hasReturned || path === undefined)
    keptSources.push(...sources.map(({ name }) => name))
    notes.push(
      `The data of ${sources.map(({ name, path }) => path ?? name).join(', ')} is newer than the stack's backup. It is from ${copy}.`,
    )
  }
  return { keptSources, notes }
}

/**
 * Names the hosts that have not returned, and had the restored data or its standby copy. If the swarm had one host, its
 * owner knows that it is lost.
 */
export function describeAbsentHosts(
  tx: ReadTx,
  { startedAtMs }: SwarmRecovery,
  { data }: StackDescription,
  keptSources: readonly string[],
): string[] {
  if (tx.list('node').filter(({ meta }) => meta.createdAtMs < startedAtMs).length < 2) return []
  const isAbsent = (place: Place): boolean =>
    tx.get('node', place.nodeId)?.status.state === NodeState.down && !findRejoinedNode(tx, place)
  return data.flatMap((group) => {
    const sources = group.sources.filter(({ name }) => !keptSources.includes(name))
    const places = [group, ...sources.flatMap(({ name }) => listPlaces(tx, group, name))]
    const hosts = new Set(places.filter(isAbsent).map(({ nodeName }) => nodeName))
    if (sources.length === 0 || hosts.size === 0) return []
    const names = listSome(sources.map(({ name, path }) => path ?? name))
    return `If ${[...hosts].join(' or ')} still exists, it may have newer data of ${names}. Bring it back before clients write here.`
  })
}

/** Where the swarm's state has a volume of the group, which may have moved since the backup, and its standby copy. */
function listPlaces(tx: ReadTx, { users }: SavedGroup, volume: string): Place[] {
  const homes = users.flatMap(({ service }) => tx.get('volumeLocation', volumeLocationId(volume, service)) ?? [])
  const standbys = tx
    .standbysOfVolume(volume)
    .filter(({ primaryId }) => homes.some(({ nodeId }) => nodeId === primaryId))
  return [...homes, ...standbys.map(({ targetId, targetName }) => ({ nodeId: targetId, nodeName: targetName }))]
}

async function findNewerCopy(
  deps: CopiesDeps,
  group: SavedGroup,
  returnedIds: readonly string[],
  signal: AbortSignal,
): Promise<string | undefined> {
  for (const { name } of group.sources.filter(({ path }) => path === undefined)) {
    const onNodes = await listNodeCopies(deps, name, signal)
    const { locations, backupRecords } = onNodes.lineage
    const home = locations.find(({ serviceName }) => group.users.some(({ service }) => service === serviceName))
    if (!home) continue
    if (returnedIds.includes(home.nodeId)) return `${home.nodeName}, which has returned`
    // Each look at a repository starts restic, so it is spared for a volume that only its stack's backups have.
    const hasOwnBackups = backupRecords.some(
      ({ schedule, last }) => schedule ?? (last && last.timeMs > group.timeMs && last.secret !== placeSecretName),
    )
    const { Copies } = hasOwnBackups ? await addBackups(deps, onNodes, signal) : onNodes
    const newer = findNewerCopies(Copies, home.nodeId, group.timeMs).find(
      ({ HomeID, ID }) => HomeID !== '' && ID !== group.snapshotId,
    )
    if (newer) return describeCopy(newer)
  }
  return undefined
}
