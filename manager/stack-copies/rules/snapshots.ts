import { must } from '#base/assert.js'
import { conflict } from '#base/errors.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import { removalKeptForMs, snapshotKeptForMs, type StackSnapshot } from '#model/backups/stack-snapshot.js'
import { describeForSnapshot } from './snapshot-contents.js'
import { failWaiters } from './snapshot-waiters.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/** Each change of a snapshot writes its whole row, which has to fit into an ordinary entry of the log. */
const descriptionBytesMax = 1024 * 1024

export type SnapshotOrder = Pick<StackSnapshot, 'id' | 'stack' | 'cause' | 'actor' | 'beforeRevision'> &
  Partial<Omit<StackSnapshot, 'meta'>>

export const isDropped = ({ expiresAtMs }: StackSnapshot): boolean => expiresAtMs === 0

/** The snapshots of a stack in any state, the oldest first. */
export function listSnapshots(tx: ReadTx, stack: string): StackSnapshot[] {
  return tx
    .list('stackSnapshot')
    .filter((snapshot) => snapshot.stack === stack && !isDropped(snapshot))
    .sort((a, b) => a.description.timeMs - b.description.timeMs || a.beforeRevision - b.beforeRevision)
}

export function listSnapshotNodes({
  description,
}: Pick<StackSnapshot, 'description'>): { nodeId: string; nodeName: string }[] {
  return [...new Map(description.data.map(({ nodeId, nodeName }) => [nodeId, { nodeId, nodeName }])).values()]
}

/**
 * Records a snapshot of the stack as it was before the transaction. The leader then takes that of a deployment or a
 * fork. Throws `conflict` if a manager is too old, or the stack too large.
 */
export function startSnapshot(tx: WriteTx, order: SnapshotOrder, nowMs: number): StackSnapshot {
  const { description, limits } = order.description
    ? { description: order.description, limits: [] }
    : describeForSnapshot(tx.base, order.stack)
  const tooLarge = explainTooLarge(description)
  if (tooLarge) throw conflict(`cannot take a snapshot of stack ${order.stack}: ${tooLarge}`)
  tx.create('stackSnapshot', {
    state: 'taking',
    error: '',
    keptId: '',
    copiedBytes: 0,
    pauseMs: 0,
    expiresAtMs: nowMs + (order.cause === 'removal' ? removalKeptForMs : snapshotKeptForMs),
    limits,
    ...order,
    description: { ...description, timeMs: description.timeMs || nowMs },
  })
  return must(tx.get('stackSnapshot', order.id), 'the snapshot was just written')
}

export function explainTooLarge({ objects, ...rest }: StackDescription): string | undefined {
  const { secrets, configs, ...others } = objects
  const fileBytes = [...secrets, ...configs].reduce((sum, { data }) => sum + data.length, 0)
  if (fileBytes + JSON.stringify([others, rest]).length <= descriptionBytesMax) return undefined
  return 'its services, secrets and configs have over 1 MiB. Split the stack, or move large configs into images'
}

/** Forgets the snapshot's secrets at once. The leader has the nodes delete its data, and then removes the row. */
export function dropSnapshot(tx: WriteTx, id: string): void {
  const snapshot = tx.get('stackSnapshot', id)
  if (!snapshot || isDropped(snapshot)) return
  if (snapshot.state === 'taking') failWaiters(tx, snapshot, 'it was given up')
  if (snapshot.keptId === '') tx.remove('stackSnapshot', id)
  else tx.update('stackSnapshot', { ...withLoss(snapshot, 'gone', 'it was deleted'), expiresAtMs: 0 })
}

/** The record of a snapshot that nobody can restore. It still names the nodes, which may have parts of it. */
export function withLoss(snapshot: StackSnapshot, state: 'failed' | 'gone', error: string): StackSnapshot {
  const objects = { ...snapshot.description.objects, services: [], secrets: [], configs: [], networks: [] }
  return { ...snapshot, state, error, description: { ...snapshot.description, objects, images: [] } }
}
