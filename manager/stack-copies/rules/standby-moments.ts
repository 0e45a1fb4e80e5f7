/* The standby copies of the volumes that a stack has on one node are a moment. It keeps its id while new copies come. */
import { createHash } from 'node:crypto'
import { groupBy } from '#base/group.js'
import { parseHeldStandby } from '#model/backups/kept-set.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import { standbyIdPrefix } from '#model/backups/stack-moment.js'
import { isPreparing, isSwitching, type StackRestore } from '#model/backups/stack-restore.js'
import { goodCopyOf, type StandbyCopy } from '#model/data/volume-standby.js'
import { isDownOrRemoved } from '#model/node.js'
import { listStackVolumes } from '../../data/rules/stack-volumes.js'
import type { ReadTx } from '../../store/store.js'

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

/** The standby copy of a lost node that has all data of a swap which waits for that node. Like a backup, it can end that swap. */
export function findStandbyForSwap(tx: ReadTx, { stack, phase, parts, only }: StackRestore): StandbyMoment | undefined {
  if (phase !== 'swapping' || only) return undefined
  const names = parts.flatMap((part) => part.names)
  return listStandbyMoments(tx, stack).find(
    ({ primaryId, volumes }) =>
      isDownOrRemoved(tx.get('node', primaryId)) &&
      parts.some(({ nodeId, state }) => nodeId === primaryId && state !== 'swapped') &&
      volumes.every(({ copy }) => !isDownOrRemoved(tx.get('node', copy.nodeId))) &&
      names.every((name) => volumes.some((one) => one.name === name)),
  )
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
