/* A deployment whose snapshot has no room waits for a backup instead. The snapshot's row holds the new versions meanwhile. */
import { shortId } from '#base/short-id.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import { newestBackupOf, type LastStackBackup, type StackBackupRecord } from '#model/backups/stack-backup-record.js'
import { restoreCommand } from '#model/backups/stack-moment.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import type { Service } from '#model/service.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { findBackupPlace } from './place.js'
import { requestBackups } from './records.js'
import { failWaiters, releaseWaiters, showProgress } from './snapshot-waiters.js'
import { listSnapshots, withLoss } from './snapshots.js'
import { listStackData } from './stack-data.js'

type Sources = { nodeId: string; name: string }[]

const listSources = ({ data }: Pick<StackDescription, 'data'>): Sources =>
  data.flatMap(({ nodeId, sources }) => sources.map(({ name }) => ({ nodeId, name })))

const hasAll = (some: Sources, wanted: Sources): boolean =>
  wanted.every(({ nodeId, name }) => some.some((one) => one.nodeId === nodeId && one.name === name))

/** Whether the stack's backups work, and have all data that its services mount. */
export function canBackUpInstead(tx: ReadTx, description: StackDescription): boolean {
  const { stack, data } = description
  if (!findBackupPlace(tx) || tx.get('stackBackup', stack)?.schedule.error) return false
  const saved = listStackData(tx, stack).included.map(({ nodeId, source: { name } }) => ({ nodeId, name }))
  return saved.length > 0 && hasAll(saved, listSources({ data: data.filter(({ users }) => users.length > 0) }))
}

export function awaitBackup(tx: WriteTx, snapshot: StackSnapshot, nowMs: number): void {
  const [request] = requestBackups(tx, [snapshot.stack], () => true, nowMs)
  const error = 'a backup takes its place, because the disk has no room'
  const waiting = { ...snapshot, error, backup: { requested: request?.number ?? 0, id: '' } }
  tx.update('stackSnapshot', waiting)
  showProgress(tx, waiting, error)
}

/** The snapshot for which the stack's next backup stands in. */
export function findBackupWaiter(tx: ReadTx, stack: string): StackSnapshot | undefined {
  return listSnapshots(tx, stack).find(({ state, backup }) => state === 'taking' && backup !== undefined)
}

/** Whether nobody else has asked for the stack's next backup. */
export function isOnlyForWaiter(tx: ReadTx, { id, requested, served }: StackBackupRecord): boolean {
  return requested === served + 1 && findBackupWaiter(tx, id)?.backup?.requested === requested
}

/** The services as the snapshot has them, because the new versions have not touched the data. */
export function listWaitersServices({ description }: StackSnapshot, present: readonly Service[]): Service[] {
  return present.flatMap(({ previousSpec: _, canary: _canary, ...service }) => {
    const spec = description.objects.services.find(({ name }) => name === service.spec.name)
    return spec ? { ...service, spec } : []
  })
}

export function hasBackupEnded(tx: ReadTx, { stack, backup }: StackSnapshot): boolean {
  return (tx.get('stackBackup', stack)?.served ?? Infinity) >= (backup?.requested ?? 0) || !findBackupPlace(tx)
}

/** Lets the new versions start if the backup has all of the data, and fails their revision otherwise. */
export function endWaitForBackup(tx: WriteTx, snapshot: StackSnapshot): void {
  const { stack, backup } = snapshot
  const record = tx.get('stackBackup', stack)
  const last = newestBackupOf(record)
  if (!last || !isWhole(last, snapshot) || !backup) {
    const error = `the disk has no room, and the backup in its place has failed: ${record?.schedule.error || 'it lacks data'}`
    tx.update('stackSnapshot', withLoss(snapshot, 'failed', error))
    return failWaiters(tx, snapshot, error)
  }
  const id = shortId(last.id)
  const error = `the disk had no room, so a backup has that moment. Go back to it with "${restoreCommand(stack, id)}"`
  const description = { ...snapshot.description, timeMs: last.timeMs }
  tx.update('stackSnapshot', withLoss({ ...snapshot, description, backup: { ...backup, id } }, 'gone', error))
  releaseWaiters(tx, snapshot)
}

function isWhole(last: LastStackBackup, { description, meta }: StackSnapshot): boolean {
  if (last.wholeAtMs !== undefined || last.timeMs < meta.createdAtMs) return false
  const unused = last.skipped.filter(({ reason }) => reason === 'unused')
  const mounted = description.data.filter(({ users }) => users.length > 0)
  return hasAll([...listSources(last), ...unused], listSources({ data: mounted }))
}
