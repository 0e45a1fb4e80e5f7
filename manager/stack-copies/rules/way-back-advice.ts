/* Every message of the managers that advises a way back for a stack gets it here, so that it names a moment which exists. */
import { shortId } from '#base/short-id.js'
import { policyOf } from '#model/backups/restore-kind.js'
import type { DataSource, SavedGroup } from '#model/backups/stack-backup.js'
import {
  adviseChoice,
  momentIdBefore,
  removalMomentId,
  restoreCommand,
  type StackMoment,
} from '#model/backups/stack-moment.js'
import { hasRestoreEnded, type StackRestore } from '#model/backups/stack-restore.js'
import { nodeName as nameOfNode } from '#model/node.js'
import type { ReadTx } from '../../store/store.js'
import { removalIdOf } from './removed-stacks.js'
import { kindOfSnapshot, listMomentRows, momentIdOf } from './snapshots.js'
import { findStandbyForSwap, listStandbyMoments } from './standby-moments.js'

export interface KnownMoment extends Pick<StackMoment, 'id' | 'kind' | 'timeMs'> {
  data: readonly (Pick<SavedGroup, 'nodeId' | 'nodeName'> & { sources: readonly DataSource[]; timeMs?: number })[]
}

type Wish = (moment: KnownMoment) => boolean

export const isBackup: Wish = ({ kind }) => kind === 'backup'
export const isRemoval: Wish = ({ kind }) => kind === 'removal'

/** The moments that need no question to a node or the repository. Of the backups, those are the last full and incremental ones. */
function listKnownMoments(tx: ReadTx, stack: string): KnownMoment[] {
  const snapshots = listMomentRows(tx, stack).filter(({ state }) => state === 'kept')
  const removal = tx.get('stackSnapshot', removalIdOf(stack))
  const { incremental, last } = tx.get('stackBackup', stack) ?? {}
  const moments: KnownMoment[] = snapshots.map((one) => ({
    ...one.description,
    id: momentIdOf(one),
    kind: kindOfSnapshot(one),
  }))
  if (removal?.state === 'kept') moments.push({ ...removal.description, id: removalMomentId, kind: 'removal' })
  for (const backup of [incremental, last])
    if (backup) moments.push({ ...backup, id: shortId(backup.id), kind: 'backup' })
  return [...moments, ...listCopies(tx, stack)].sort((a, b) => b.timeMs - a.timeMs)
}

/** The standby copies, and the old copies that nodes have reported. */
function listCopies(tx: ReadTx, stack: string): KnownMoment[] {
  const standbys = listStandbyMoments(tx, stack).map(({ id, timeMs, volumes }): KnownMoment => {
    const data = volumes.map(({ name, copy: { nodeId, nodeName } }) => ({ nodeId, nodeName, sources: [{ name }] }))
    return { id, kind: 'standby', timeMs, data }
  })
  const old = tx.list('node').flatMap((node) =>
    (node.description?.dropped?.moments ?? [])
      .filter((one) => one.stack === stack)
      .map(({ id, timeMs, volumes }): KnownMoment => {
        const sources = volumes.map((name) => ({ name }))
        return { id, kind: 'old-copy', timeMs, data: [{ nodeId: node.id, nodeName: nameOfNode(node), sources }] }
      }),
  )
  return [...standbys, ...old]
}

/** The newest moment that fits the wish, with the command that returns to it, in quotes. */
export function findWayBack(tx: ReadTx, stack: string, wish: Wish): (KnownMoment & { command: string }) | undefined {
  const moment = listKnownMoments(tx, stack).find(wish)
  return moment && { ...moment, command: `"${restoreCommand(stack, moment.id)}"` }
}

/** A clause with the command for the newest backup that fits the wish. Without one, it points to the list. */
export function adviseBackup(tx: ReadTx, stack: string, wish: Wish = () => true): string {
  const way = findWayBack(tx, stack, (moment) => isBackup(moment) && wish(moment))
  if (!way) return adviseChoice(stack, 'backup')
  return `return to the backup of ${new Date(way.timeMs).toISOString()} with ${way.command}`
}

/** A clause with the way out of a restore that is stuck in its swap, or has broken off there. */
export function adviseRepair(tx: ReadTx, restore: StackRestore): string {
  const { stack, backupId, phase, revision } = restore
  const { name, source, isCopy } = policyOf(restore)
  if (isCopy) return `remove ${stack}, and ${name === 'fork' ? 'fork' : 'restore it'} again`
  // A later backup may have the damage that the user wanted to undo.
  if (source === 'backup') return adviseBackup(tx, stack, ({ id }) => id === shortId(backupId))
  // Only a backup or a standby copy can supersede a swap that is stuck.
  const undo = hasRestoreEnded(phase) && findWayBack(tx, stack, ({ id }) => id === momentIdBefore(revision))
  if (undo) return `undo it with ${undo.command}`
  const standbyId = findStandbyForSwap(tx, restore)?.id
  const way = findWayBack(tx, stack, (one) => isBackup(one) || one.id === standbyId)
  if (way?.kind !== 'standby') return adviseBackup(tx, stack)
  return `go on with the standby copy of ${new Date(way.timeMs).toISOString()} with ${way.command}`
}
