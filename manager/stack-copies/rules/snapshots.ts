import { createHash } from 'node:crypto'
import { must } from '#base/assert.js'
import { conflict } from '#base/errors.js'
import { shortId } from '#base/short-id.js'
import { listFilledLayers } from '#model/backups/saved-layers.js'
import { momentIdBefore, type MomentKind } from '#model/backups/stack-moment.js'
import type { SavedGroup, StackDescription } from '#model/backups/stack-backup.js'
import { keptForMsOf, type StackSnapshot } from '#model/backups/stack-snapshot.js'
import { describeForSnapshot } from './snapshot-contents.js'
import { failWaiters } from './snapshot-waiters.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

/** Each change of a snapshot writes its whole row, which has to fit into an ordinary entry of the log. */
const descriptionBytesMax = 1024 * 1024

export type SnapshotOrder = Pick<StackSnapshot, 'id' | 'stack' | 'cause' | 'actor' | 'beforeRevision'> &
  Partial<Omit<StackSnapshot, 'meta'>>

type Described = Pick<StackSnapshot, 'description'>

export const isDropped = ({ expiresAtMs }: StackSnapshot): boolean => expiresAtMs === 0

/** Whether it is of a removed stack whose name a new one has taken. It is then only a moment, for its former deployers. */
export const isFormer = ({ cause, removal }: StackSnapshot): boolean => cause !== 'removal' && removal !== undefined

/** The snapshots of a stack in any state, the oldest first. */
export const listSnapshots = (tx: ReadTx, stack: string): StackSnapshot[] =>
  listAllSnapshots(tx, stack).filter((one) => !isFormer(one))

/** Also lists those of the former stacks of this name. */
export function listAllSnapshots(tx: ReadTx, stack: string): StackSnapshot[] {
  return tx
    .list('stackSnapshot')
    .filter((snapshot) => snapshot.stack === stack && !isDropped(snapshot))
    .sort((a, b) => a.description.timeMs - b.description.timeMs || a.beforeRevision - b.beforeRevision)
}

/** The snapshot that is being taken for the stack's new versions. */
export const findAwaitedSnapshot = (tx: ReadTx, stack: string): StackSnapshot | undefined =>
  listSnapshots(tx, stack).find(({ cause, state }) => cause === 'deployment' && state === 'taking')

/** Whether it is from before the rollback by a service's failure action, which makes no revision. */
export const isOfFailureAction = ({ cause, beforeRevision }: StackSnapshot): boolean =>
  cause === 'deployment' && beforeRevision === 0

type Host = Pick<SavedGroup, 'nodeId' | 'nodeName'>

const listDistinct = (places: readonly Host[]): Host[] => [
  ...new Map(places.map(({ nodeId, nodeName }) => [nodeId, { nodeId, nodeName }])).values(),
]

/** The nodes with its volumes and directories. It cannot do without them. */
export function listSnapshotNodes({ description }: Pick<StackSnapshot, 'description'>): Host[] {
  return listDistinct(description.data)
}

/** Also has the nodes of its replicas, which may have files of their own. */
export function listAskedNodes({ description: { data, layers = [] } }: Pick<StackSnapshot, 'description'>): Host[] {
  return listDistinct([...data, ...layers])
}

/** The nodes that have a set of the snapshot's own. */
export function listKeepers({ keptId, description }: StackSnapshot): Host[] {
  const data = description.data.filter(({ sources }) => keptId !== '' && sources.some(({ heldAs }) => !heldAs))
  return listDistinct([...data, ...listFilledLayers(description).filter(({ heldAs }) => heldAs === keptId)])
}

/** Whether the leader has taken it of the running stack, to go back to it. */
export const isRegular = ({ cause }: StackSnapshot): boolean =>
  cause === 'deployment' || cause === 'hourly' || cause === 'request'

/** Whether another version waits for it, and must not start without all of the data. */
export const mustBeWhole = ({ cause, isOptional }: StackSnapshot): boolean =>
  (cause === 'deployment' || cause === 'request') && !isOptional

/** The snapshots that are moments to users, in any state. */
export const listMomentRows = (tx: ReadTx, stack: string): StackSnapshot[] => listSnapshots(tx, stack).filter(isMoment)

export const isMoment = (snapshot: StackSnapshot): boolean => isRegular(snapshot) || snapshot.cause === 'rollback'

export const kindOfSnapshot = ({ cause }: StackSnapshot): MomentKind => (cause === 'rollback' ? 'replaced' : 'snapshot')

/**
 * Records a snapshot of the stack as it was before the transaction. The leader then takes it, unless it is that of a
 * restore or a removal. Throws `conflict` if the stack is too large.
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
    expiresAtMs: nowMs + keptForMsOf(order.cause),
    limits,
    ...order,
    description: { ...description, timeMs: description.timeMs || nowMs },
  })
  return must(tx.get('stackSnapshot', order.id), 'the snapshot was just written')
}

export function explainTooLarge({ objects, layers: _, ...rest }: StackDescription): string | undefined {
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
export function withLoss<Row extends Described>(snapshot: Row, state: 'failed' | 'gone', error: string): Row {
  const objects = { ...snapshot.description.objects, services: [], secrets: [], configs: [], networks: [] }
  return { ...snapshot, state, error, description: { ...snapshot.description, objects, images: [] } }
}

/** A deployment that goes on without its snapshot changes the data. So that snapshot is `gone`, and has not `failed`. */
export const asNotTaken = <Row extends Described>(snapshot: Row, reason: string): Row =>
  withLoss(snapshot, 'gone', `none could be taken, because ${reason}`)

/** The id by which users know the snapshot. */
export function momentIdOf({ id, beforeRevision }: Pick<StackSnapshot, 'id' | 'beforeRevision'>): string {
  return beforeRevision > 0 ? momentIdBefore(beforeRevision) : shortId(createHash('sha256').update(id).digest('hex'))
}

/** The id of the snapshot before the one-off job with this id. */
export const commandSnapshotId = (jobId: string): string => `${jobId}-command`

export const isOfCommand = ({ id, cause }: StackSnapshot): boolean =>
  cause === 'request' && id.endsWith(commandSnapshotId(''))
