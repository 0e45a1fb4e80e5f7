import type { Clock } from '#base/clock.js'
import type { IdSource } from '#base/id.js'
import { hasEnded } from '#model/data/volume-move.js'
import { goodCopyOf, type VolumeStandby } from '#model/data/volume-standby.js'
import { deepEqual } from '#model/schema/equality.js'
import { isNodeFlapping } from '#model/hosts/outages.js'
import { Availability, diskObstacleOf, NodeState, nodeName, type Node } from '#model/node.js'
import { chooseStandby, mayStay, type WantedStandby } from './plan.js'
import { couldTakeOver } from './takeover.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/* The changes of records that need no node. */

/** Writes the record only if that changes it. */
export function changeStandby(
  tx: WriteTx,
  id: string,
  change: (record: VolumeStandby) => Partial<VolumeStandby>,
): void {
  const old = tx.get('volumeStandby', id)
  if (!old) return
  const { errorCode: _, ...withoutCode } = old
  const changed = change(old)
  const next = { ...(changed.error === undefined ? old : withoutCode), ...changed }
  if (!deepEqual(next, old)) tx.update('volumeStandby', next)
}

/** Ends the hold that follows a freeze which ran into its limit. */
export function clearOverrun(tx: WriteTx, id: string): void {
  const record = tx.get('volumeStandby', id)
  if (!record?.overrun) return
  const { overrun: _, ...rest } = record
  tx.update('volumeStandby', rest)
}

/**
 * Creates or updates the record of wanted volumes, and returns its id. `takenIds` belong to other volumes, which matters
 * when a group has been split. `avoidedIds` are targets on which copies keep failing.
 */
export function recordWanted(
  tx: WriteTx,
  { ids, clock }: { ids: IdSource; clock: Clock },
  wanted: WantedStandby,
  takenIds: (id: string) => boolean,
  avoidedIds: (id: string) => readonly string[],
): string {
  const { primaryId, primaryName, everyMs, isPaced, isDefault, group } = wanted
  const [old] = group.volumes
    .flatMap((name) => tx.standbysOfVolume(name))
    .filter((record) => record.primaryId === primaryId && !takenIds(record.id))
    .sort((a, b) => a.meta.createdAtMs - b.meta.createdAtMs)
  const id = old?.id ?? ids.objectId()
  if (!old) {
    tx.create('volumeStandby', {
      id,
      volumes: group.volumes,
      primaryId,
      primaryName,
      everyMs,
      targetId: '',
      targetName: '',
      holderIds: [],
      error: '',
      notice: '',
      isOverdue: false,
    })
  }
  changeStandby(tx, id, (record) => ({
    volumes: group.volumes,
    primaryName,
    everyMs,
    ...((isPaced || record.isPaced) && { isPaced }),
    ...((isDefault || record.isDefault) && { isDefault }),
    ...noteRestore(tx, wanted, record),
    ...decideTarget(tx, wanted, record, avoidedIds(id), clock.nowMs()),
  }))
  return id
}

/** Marks the copy as outdated if the primary reports a restore that the record does not know yet. */
function noteRestore(tx: ReadTx, { primaryId, group }: WantedStandby, record: VolumeStandby): Partial<VolumeStandby> {
  const restores = tx.get('node', primaryId)?.description?.restored?.volumes ?? []
  const latest = restores.findLast(({ name }) => group.volumes.includes(name))
  if (!latest || latest.atMs === record.restoredAtMs) return {}
  return { restoredAtMs: latest.atMs, ...(record.last && { last: { ...record.last, isBeforeRestore: true } }) }
}

function decideTarget(
  tx: ReadTx,
  wanted: WantedStandby,
  record: VolumeStandby,
  avoidedIds: readonly string[],
  nowMs: number,
): Partial<VolumeStandby> {
  const none = { targetId: '' as const, targetName: '' }
  if (wanted.problem !== '') return { ...none, error: wanted.problem }
  const primary = tx.get('node', record.primaryId)
  if (primary?.status.state !== NodeState.ready) return {}
  // A node with the last good copy, or the data from before a failover, needs only the changes. So it takes over from one
  // that still gets its first copy.
  const usable = [...new Set([goodCopyOf(record)?.nodeId ?? findReturnedNode(tx, record, nowMs), record.targetId])]
    .map((id) => tx.get('node', id))
    .filter((node) => mayStay(tx, wanted, node))
  const isMoving = record.volumes.some((name) => !tx.movesOfVolume(name).every(hasEnded))
  const known = usable.filter(({ id }) => !avoidedIds.includes(id))
  if (isMoving && known.length === 0) return usable.length > 0 ? {} : none
  // A copy is better kept where its tasks can start.
  const fits = (node: Node): boolean => couldTakeOver(tx, wanted, record, node)
  const chooseFitting = (): Node | undefined => {
    const unfitIds = tx.list('node').flatMap((node) => (node.id === primary.id || fits(node) ? [] : node.id))
    const found = chooseStandby(tx, primary, wanted, [...avoidedIds, ...unfitIds])
    return typeof found === 'string' ? undefined : found
  }
  const current = known.find(({ id }) => id === record.targetId) ?? known[0]
  let target = isMoving ? current : (known.find(fits) ?? chooseFitting() ?? known[0])
  const chosen = target ?? chooseStandby(tx, primary, wanted, avoidedIds)
  target = typeof chosen === 'string' ? usable[0] : chosen
  if (!target) return { ...none, error: `no node can take the copy: ${chosen as string}` }
  return {
    targetId: target.id,
    targetName: nodeName(target),
    holderIds: [...new Set([...record.holderIds, target.id])],
    ...(record.targetId === '' && { error: '' }),
  }
}

/** The node from which the volumes have last failed over, if it is back and well. Otherwise empty. */
function findReturnedNode(tx: ReadTx, { volumes, primaryId }: VolumeStandby, nowMs: number): string {
  const failover = volumes
    .flatMap((name) => tx.movesOfVolume(name))
    .filter(({ takeover, phase, targetId }) => takeover && phase === 'done' && targetId === primaryId)
    .sort((a, b) => a.meta.createdAtMs - b.meta.createdAtMs)
    .at(-1)
  const node = failover && tx.get('node', failover.sourceId)
  if (node?.status.state !== NodeState.ready || node.spec.availability !== Availability.active) return ''
  return diskObstacleOf(node) === undefined && !isNodeFlapping(node, nowMs) ? node.id : ''
}

/**
 * Marks a record that no label asks for. One whose primary is lost stays as it is, because its copy can be promoted, and
 * the labels of a lost node are unknown.
 */
export function recordUnwanted(tx: WriteTx, id: string): void {
  const record = tx.get('volumeStandby', id)
  if (!record) return
  const primary = tx.get('node', record.primaryId)
  if (!record.holderIds.some((nodeId) => tx.get('node', nodeId))) tx.remove('volumeStandby', id)
  else if (primary ? primary.status.state === NodeState.ready : !record.last)
    changeStandby(tx, id, () => ({ everyMs: 0 }))
}

/** A removed node gets no more steps, and its copy cannot be promoted. */
export function forgetRemovedNodes(tx: WriteTx, id: string): void {
  const record = tx.get('volumeStandby', id)
  if (!record || record.holderIds.every((nodeId) => tx.get('node', nodeId))) return
  const { last, ...rest } = record
  tx.update('volumeStandby', {
    ...rest,
    ...(last && tx.get('node', last.nodeId) && { last }),
    holderIds: record.holderIds.filter((nodeId) => tx.get('node', nodeId)),
  })
}
