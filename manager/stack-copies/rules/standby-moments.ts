/* The standby copies of the volumes that a stack has on one node are a moment. It keeps its id while new copies come. */
import { createHash } from 'node:crypto'
import { groupBy } from '#base/group.js'
import { parseHeldStandby } from '#model/backups/kept-set.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import { standbyIdPrefix } from '#model/backups/stack-moment.js'
import { isPreparing, isSwitching, type StackRestore } from '#model/backups/stack-restore.js'
import { goodCopyOf, type StandbyCopy, type VolumeStandby } from '#model/data/volume-standby.js'
import { isDownOrRemoved } from '#model/node.js'
import { listStackVolumes } from '../../data/rules/stack-volumes.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

export interface StandbyMoment {
  id: string
  primaryId: string
  primaryName: string
  /** The time of its oldest copy. Only labels give a stack several on one node. */
  timeMs: number
  volumes: { name: string; standbyId: string; copy: StandbyCopy }[]
}

export function listStandbyMoments(tx: ReadTx, stack: string): StandbyMoment[] {
  const copied = listStackVolumes(tx, stack).flatMap(({ volume: name, nodeId }) =>
    tx.standbysOfVolume(name).flatMap((standby) => {
      const copy = standby.primaryId === nodeId ? goodCopyOf(standby) : undefined
      return copy?.volumes.includes(name) ? { name, standby, copy } : []
    }),
  )
  return [...groupBy(copied, ({ standby }) => standby.primaryId)].map(([primaryId, some]) => ({
    id: standbyIdPrefix + createHash('sha256').update(`${stack} ${primaryId}`).digest('hex').slice(0, 8),
    primaryId,
    primaryName: some[0]?.standby.primaryName ?? '',
    timeMs: Math.min(...some.map(({ copy }) => copy.momentMs)),
    volumes: some.map(({ name, standby, copy }) => ({ name, standbyId: standby.id, copy })),
  }))
}

/**
 * The standby copy of a lost node that has all data which a swap may have touched while it waits for that node. Like a backup, it can
 * end that swap.
 */
export function findStandbyForSwap(tx: ReadTx, restore: StackRestore): StandbyMoment | undefined {
  const { stack, phase, parts, only } = restore
  if (!isSwitching(phase) || only) return undefined
  const isLost = (nodeId: string): boolean => isDownOrRemoved(tx.get('node', nodeId))
  const touched = isUntouched(tx, restore) ? parts.filter(({ nodeId }) => isLost(nodeId)) : parts
  const names = touched.flatMap((part) => part.names)
  return listStandbyMoments(tx, stack).find(
    ({ primaryId, volumes }) =>
      isLost(primaryId) &&
      parts.some(({ nodeId, state }) => nodeId === primaryId && state !== 'swapped') &&
      volumes.every(({ copy }) => !isLost(copy.nodeId)) &&
      names.every((name) => volumes.some((one) => one.name === name)),
  )
}

/** Whether all nodes still have the stack's data of one moment: none was told to swap it, or to set it aside. */
function isUntouched(tx: ReadTx, { phase, restoreId }: StackRestore): boolean {
  const replaced = phase === 'stopping' ? tx.get('stackSnapshot', restoreId)?.description : undefined
  return replaced !== undefined && !replaced.failures && replaced.data.every(({ timeMs }) => timeMs === 0)
}

/** The restore that has replaced the services of these volumes, until they run again. */
export function findRestoreOf(tx: ReadTx, { primaryId, volumes }: VolumeStandby): StackRestore | undefined {
  return tx
    .list('stackRestore')
    .filter(({ phase, isMixed, only }) => !only && (isMixed || phase === 'starting'))
    .find(({ parts }) =>
      parts.some(({ nodeId, names }) => nodeId === primaryId && names.some((name) => volumes.includes(name))),
    )
}

/** Whether a restore reads the standby copy, or a new copy could have data that belongs to other code than that of its time. */
export function isHeldByRestore(tx: ReadTx, standby: VolumeStandby): boolean {
  const restore = findRestoreOf(tx, standby)
  return (restore?.isMixed === true && restore.phase !== 'stopping') || listStandbyReaders(tx, standby.id).length > 0
}

/** Call it in the transaction that ends a swap. The primary may die before it has reported that its data was replaced. */
export function outdateStandbyCopies(tx: WriteTx, { parts }: StackRestore): void {
  for (const { nodeId, names } of parts)
    for (const name of names)
      for (const standby of tx.standbysOfVolume(name))
        if (standby.primaryId === nodeId && standby.last && !standby.last.isBeforeRestore)
          tx.update('volumeStandby', { ...standby, last: { ...standby.last, isBeforeRestore: true } })
}

/** The ids of the standby records whose copies have data of the moment. */
export function listStandbyIds({ data }: Pick<StackDescription, 'data'>): string[] {
  return data.flatMap(({ sources }) => sources.flatMap(({ heldAs }) => parseHeldStandby(heldAs)?.standbyId ?? []))
}

/** The restores that need the standby copy as it is. A new round or a promotion would take it away. */
export function listStandbyReaders(tx: ReadTx, standbyId: string): StackRestore[] {
  return tx.list('stackRestore').filter(({ kind, phase, backupId }) => {
    const needsIt = isPreparing(phase) || (kind === 'rollback' && isSwitching(phase))
    const moment = needsIt ? tx.get('stackSnapshot', backupId)?.description : undefined
    return moment !== undefined && listStandbyIds(moment).includes(standbyId)
  })
}
