import { durationAtMost } from '#base/human-duration.js'
import type { SavedGroup } from '#model/backups/stack-backup.js'
import type { BackupRecord } from '#model/data/backup-record.js'
import { failoverOf } from '#model/data/failover.js'
import { commandToRestoreElsewhere } from '#model/data/volume-copy.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { goodCopyOf, type VolumeStandby } from '#model/data/volume-standby.js'
import { Availability, hasFailedDisk, isDownOrRemoved, NodeState, nodeName } from '#model/node.js'
import { stackLabel } from '#model/stacks/stack.js'
import { findLostBackups } from './lost-backups.js'
import { explainWaitForHost, hasLastCopy } from './orderly-stops.js'
import { holdsSchedules } from '../../activities/rules/schedule-hold.js'
import { findBackupOfLost, findMomentOnNodes, type LostData } from '../../stack-copies/rules/lost-data-moments.js'
import { hasMixedData } from '../../stack-copies/rules/restore-gates.js'
import { stackOf } from '../../stacks/rules/members.js'
import { isBeingRestored } from '../../stacks/rules/operations/activities.js'
import { nodeReference } from '../../store/resolve.js'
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
  const stack = findStackOf(tx, nodeId, volume)
  // All these commands are refused then, and the restore names its own way out.
  if (stack !== undefined && (isBeingRestored(tx, stack) || hasMixedData(tx, stack))) return []
  const lost = stack !== undefined && isDownOrRemoved(tx.get('node', nodeId)) ? { stack, nodeId, volume } : undefined
  const onNodes = lost && suggestMoment(tx, lost)
  const ways = [
    onNodes?.isStandby ? undefined : suggestStandbyPromotion(tx, nodeId, volume),
    suggestRestore(tx, nodeId, volume, lost),
    onNodes,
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

function findStackOf(tx: ReadTx, nodeId: string, volume: string): string | undefined {
  return tx
    .byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity)
    .map((record) => (record.nodeId === nodeId ? stackOf(tx.byName('service', record.serviceName)) : undefined))
    .find(Boolean)
}

/** A standby copy that somebody has asked for is promoted, as its deployment has said, and so is one that loses nothing. */
function suggestMoment(tx: ReadTx, lost: LostData): (Suggestion & { isStandby: boolean }) | undefined {
  const standby = tx.standbysOfVolume(lost.volume).find(({ primaryId }) => primaryId === lost.nodeId)
  const way = findMomentOnNodes(tx, lost, standby?.isDefault === true && !hasLastCopy(tx, standby))
  if (!way) return undefined
  const { kind, timeMs, data, command } = way
  const nodes = [...new Set(data.flatMap(({ nodeId }) => tx.get('node', nodeId) ?? []))]
  const [hosts, time] = [nodes.map(nodeName).join(', '), new Date(timeMs).toISOString()]
  const first = nodes
    .filter(({ spec }) => spec.availability !== Availability.active)
    .map((node) => `"skep node update --availability active ${nodeReference(tx, node.id, nodeName(node))}" and then `)
  const use =
    kind === 'old-copy'
      ? `use the data that ${hosts} had before the failover to a copy of ${time}, which loses the later writes`
      : `return ${lost.stack} to its ${kind === 'standby' ? 'standby copy' : 'snapshot'} on ${hosts}, which loses the writes after ${time}`
  return { text: `${first.join('')}${command} to ${use}`, momentMs: timeMs, isStandby: kind === 'standby' }
}

function suggestRestore(tx: ReadTx, nodeId: string, volume: string, lost?: LostData): Suggestion | undefined {
  const last = backupRecordsOf(tx, nodeId, volume)[0]?.last
  if (!last || findLostBackups(tx)(last)) return undefined
  const node = tx.get('node', nodeId)
  const isUsable = node?.status.state === NodeState.ready && !hasFailedDisk(node)
  const ofStack = lost && suggestStackRestore(tx, lost, last.timeMs)
  if (ofStack) return ofStack
  const command = isUsable ? `"skep volume restore ${volume}"` : commandToRestoreElsewhere(volume)
  const text = `${command} to use the backup of ${new Date(last.timeMs).toISOString()}, which loses the later writes`
  return { text, momentMs: last.timeMs }
}

/** A restored swarm may not know the newest backup. */
function suggestStackRestore(tx: ReadTx, lost: LostData, sinceMs: number): Suggestion | undefined {
  const { stack, volume } = lost
  const hasVolume = (group: SavedGroup): boolean =>
    group.timeMs >= sinceMs && group.sources.some(({ name }) => name === volume)
  if (!tx.get('stackBackup', stack)?.last?.data.some(hasVolume) || holdsSchedules(tx)) return undefined
  const way = findBackupOfLost(tx, lost)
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
  if (!copy || isDownOrRemoved(tx.get('node', copy.nodeId))) return undefined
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
