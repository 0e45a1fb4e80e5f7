import { durationAtMost } from '#base/human-duration.js'
import type { SavedGroup } from '#model/backups/stack-backup.js'
import { wholeSwarm } from '#model/backups/stack-backup-record.js'
import { restoreCommand } from '#model/backups/stack-moment.js'
import type { BackupRecord } from '#model/data/backup-record.js'
import { failoverOf } from '#model/data/failover.js'
import { commandToRestoreElsewhere } from '#model/data/volume-copy.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { goodCopyOf, type VolumeStandby } from '#model/data/volume-standby.js'
import { hasFailedDisk, isDownOrRemoved, NodeState, nodeName } from '#model/node.js'
import { stackLabel } from '#model/stacks/stack.js'
import { findWholeOldCopy } from './dropped-moments.js'
import { findLostBackups } from './lost-backups.js'
import { explainWaitForHost, hasLastCopy } from './orderly-stops.js'
import { holdsSchedules } from '../../activities/rules/schedule-hold.js'
import { findWayBack, isBackup } from '../../stack-copies/rules/way-back-advice.js'
import { isProtected } from '../../stacks/rules/protection.js'
import type { ReadTx } from '../../store/store.js'

/** Continues the remedy for a volume that its node has lost, or that is lost with its node. Empty if the store knows no copy. */
export function suggestCopies(tx: ReadTx, nodeId: string, volume: string): string {
  return listCopyWays(tx, nodeId, volume)
    .map((way) => `. ${way}`)
    .join('')
}

interface Suggestion {
  text: string
  /** The moment of the copy's data. */
  momentMs: number
}

/** The sentences of `suggestCopies`, without full stops. The newest copy comes first, and `lead` begins its sentence. */
export function listCopyWays(tx: ReadTx, nodeId: string, volume: string, lead = 'Or run'): string[] {
  const ways = [
    suggestStandbyPromotion(tx, nodeId, volume),
    suggestRestore(tx, nodeId, volume),
    suggestOldCopy(tx, nodeId, volume),
  ]
    .filter((suggestion) => suggestion !== undefined)
    .sort((a, b) => b.momentMs - a.momentMs)
    .map(({ text }, at) => `${at === 0 ? lead : 'Or run'} ${text}`)
  return ways.length === 0 ? [] : [...ways, `"skep volume copies ${volume}" lists all copies`]
}

/** The records of the backups of the volume on that node, the one with the newest backup first. */
export function backupRecordsOf(tx: ReadTx, nodeId: string, volume: string): BackupRecord[] {
  return tx
    .byIdPrefix('volumeBackup', volumeLocationId(volume), Infinity)
    .filter((record) => (tx.get('volumeLocation', record.id) ?? record).nodeId === nodeId)
    .sort((a, b) => (b.last?.timeMs ?? 0) - (a.last?.timeMs ?? 0))
}

/** After a second failure, the host of the first may have newer data than any backup. */
function suggestOldCopy(tx: ReadTx, nodeId: string, volume: string): Suggestion | undefined {
  const move = isDownOrRemoved(tx.get('node', nodeId)) ? findWholeOldCopy(tx, nodeId, volume) : undefined
  if (!move?.takeover?.moment || isProtected(tx, move.takeover.moment.stack)) return undefined
  const { moment, momentMs } = move.takeover
  const text = `"${restoreCommand(moment.stack, moment.id)}" to use the data that ${move.sourceName} had before the failover of ${new Date(move.meta.createdAtMs).toISOString()}, which loses the later writes`
  return { text, momentMs }
}

function suggestRestore(tx: ReadTx, nodeId: string, volume: string): Suggestion | undefined {
  const last = backupRecordsOf(tx, nodeId, volume)[0]?.last
  if (!last || findLostBackups(tx)(last)) return undefined
  const node = tx.get('node', nodeId)
  const isUsable = node?.status.state === NodeState.ready && !hasFailedDisk(node)
  const ofStack = isDownOrRemoved(node) && suggestStackRestore(tx, nodeId, volume, last.timeMs)
  if (ofStack) return ofStack
  const command = isUsable ? `"skep volume restore ${volume}"` : commandToRestoreElsewhere(volume)
  const text = `${command} to use the backup of ${new Date(last.timeMs).toISOString()}, which loses the later writes`
  return { text, momentMs: last.timeMs }
}

/**
 * For a stack whose saved data was all on the lost node. Any other would lose the later writes to its healthy data too, so
 * the restore of the single volume is the better advice there. A restored swarm may not know the newest backup.
 */
function suggestStackRestore(tx: ReadTx, nodeId: string, volume: string, sinceMs: number): Suggestion | undefined {
  const hasVolume = (group: SavedGroup): boolean =>
    group.timeMs >= sinceMs && group.sources.some(({ name }) => name === volume)
  const stack = tx.list('stackBackup').find(({ id, last }) => id !== wholeSwarm && last?.data.some(hasVolume))?.id
  if (stack === undefined || isProtected(tx, stack) || holdsSchedules(tx)) return undefined
  const way = findWayBack(tx, stack, (one) => isBackup(one) && one.data.every((group) => group.nodeId === nodeId))
  if (!way) return undefined
  const text = `${way.command} to return ${stack} to its backup of ${new Date(way.timeMs).toISOString()}, which loses the later writes`
  return { text, momentMs: sinceMs }
}

/** With `x-failover` or the default copy, one command promotes the whole stack. A volume with the stack's name would be meant instead. */
function nameForPromotion(tx: ReadTx, nodeId: string, volume: string, { isDefault }: VolumeStandby): string {
  const stack = tx
    .byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity)
    .flatMap((record) => (record.nodeId === nodeId && tx.get('service', record.serviceId)?.spec) || [])
    .find((spec) => isDefault || failoverOf(spec))?.labels[stackLabel]
  return stack === undefined || tx.standbysOfVolume(stack).length > 0 ? volume : stack
}

function suggestStandbyPromotion(tx: ReadTx, nodeId: string, volume: string): Suggestion | undefined {
  const standby = tx.standbysOfVolume(volume).find(({ primaryId }) => primaryId === nodeId)
  const copy = standby && goodCopyOf(standby)
  if (!copy || !tx.get('node', copy.nodeId)) return undefined
  const node = tx.get('node', nodeId)
  // A node's record changes when it is found down, and perhaps later.
  const seconds = node?.status.state === NodeState.down ? Math.ceil((node.meta.updatedAtMs - copy.momentMs) / 1000) : 0
  const loss = node && seconds > 0 ? ` (${durationAtMost(seconds)}, or more if ${nodeName(node)} is only cut off)` : ''
  const way = `"skep volume promote ${nameForPromotion(tx, nodeId, volume, standby)}" to fail over to the standby copy on ${copy.nodeName}`
  if (hasLastCopy(tx, standby)) return { text: `${way}, which loses no writes`, momentMs: Infinity }
  const wait = node?.status.state === NodeState.down ? explainWaitForHost(tx, standby) : undefined
  const unasked = wait === undefined ? '' : `. skep does not do that by itself, because ${wait}`
  const text = `${way}, which loses the writes after ${new Date(copy.momentMs).toISOString()}${loss}${unasked}`
  return { text, momentMs: copy.momentMs }
}
