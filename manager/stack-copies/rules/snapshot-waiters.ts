/* The new versions of a revision wait in their start order, which lets the earlier versions run and restart. */
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import type { Failure } from '#model/monitoring/failure.js'
import { failureMessage, messageFields } from '#model/monitoring/failure-message.js'
import { mayStart, UpdateState, type Service, type StartOrder } from '#model/service.js'
import { hasActivity } from '#model/services/activity.js'
import type { StoredRevision } from '#model/stacks/stack-record.js'
import { hasGoneBackTo } from '../../stacks/rules/keep-closed.js'
import { membersOf } from '../../stacks/rules/members.js'
import { objectsAt } from '../../stacks/rules/stack-entries.js'
import type { ReadTx, WriteTx } from '../../store/store.js'

export type Waiter = Service & { startOrder: StartOrder }

const optOutRemedy =
  'Fix that, or repeat the command with --plan to see whether you can agree to go on without one. "x-snapshot: off" leaves data out'

/** It stays true after the snapshot has failed, until the service is deployed again or rolled back. */
export function awaitsSnapshot(service: Service | undefined): boolean {
  return service?.startOrder?.awaitsSnapshot === true && !mayStart(service, service.specVersion)
}

export function listWaiters(tx: ReadTx, stack: string): Waiter[] {
  return membersOf(tx, stack, 'service').filter(
    (one): one is Waiter => awaitsSnapshot(one) && !hasActivity(one, 'failed'),
  )
}

/** `old` is the service as it was before the transaction that has given it a new version. */
export function holdForSnapshot(tx: WriteTx, old: Service | undefined, service: Service, isRollback: boolean): void {
  const { specVersion, startOrder } = service
  const { readyVersion: _ready, startsAtOnce: _, ...rest } = startOrder ?? { waitsFor: '', followed: {} }
  const isReady = mayStart(service, specVersion)
  const earlier = old && mayStart(old, old.specVersion) ? specVersion - 1 : (old?.startOrder?.readyVersion ?? -1)
  const order: StartOrder = {
    ...rest,
    ...(earlier >= 0 && { readyVersion: earlier }),
    ...(isRollback && isReady && { startsAtOnce: true }),
    awaitsSnapshot: true,
  }
  tx.update('service', { ...service, startOrder: withWait(order, '') })
}

export function showProgress(tx: WriteTx, snapshot: StackSnapshot, progress: string): void {
  updateWaiters(tx, snapshot, (service) => ({ startOrder: withWait(service.startOrder, progress) }))
}

export function releaseWaiters(tx: WriteTx, snapshot: StackSnapshot): void {
  updateWaiters(tx, snapshot, release)
}

const release = ({ startOrder, specVersion }: Waiter): Pick<Service, 'startOrder'> => ({
  startOrder: { ...withoutHold(startOrder), ...(startOrder.startsAtOnce && { readyVersion: specVersion }) },
})

/** Whether the leader takes a failed update of the service back. */
export const isLeavingFailure = ({ updateStatus }: Service): boolean =>
  updateStatus?.state === UpdateState.rollbackStarted && updateStatus.rollbackReason !== undefined

/** Pauses the updates, which fails their revision. Their new tasks never start. An automatic rollback goes on. */
export function failWaiters(tx: WriteTx, snapshot: StackSnapshot, error: string): void {
  const detail = `no snapshot of the data could be taken: ${error}. The data is untouched. ${adviseRollback(tx, snapshot) ?? optOutRemedy}`
  const cause: Failure = { kind: 'obstacle', detail }
  const pause = (service: Waiter): Pick<Service, 'startOrder' | 'updateStatus'> => ({
    startOrder: { ...service.startOrder, waitsFor: detail, failure: cause },
    updateStatus: {
      state: UpdateState.paused,
      startedAtMs: service.updateStatus?.startedAtMs ?? snapshot.description.timeMs,
      ...messageFields({ kind: 'update-paused', cause }),
    },
  })
  updateWaiters(tx, snapshot, (service) => (isLeavingFailure(service) ? release(service) : pause(service)))
}

/** A rollback that is simply repeated would take the failed one back, so the advice names the revision. */
function adviseRollback(tx: ReadTx, { stack }: StackSnapshot): string | undefined {
  const waiter = listWaiters(tx, stack).find((one) => one.startOrder.startsAtOnce && !isLeavingFailure(one))
  const revisions = tx.get('stack', stack)?.revisions ?? []
  const hasVersion = ({ number }: StoredRevision): boolean =>
    hasGoneBackTo(waiter?.spec, objectsAt(tx, stack, 'service', number).get(waiter?.spec.name ?? '')?.service)
  const target = waiter && (revisions.at(-1)?.rollbackTo ?? revisions.slice(0, -1).findLast(hasVersion)?.number)
  return target ? `To agree to go back without one, run "skep stack rollback --to ${target} ${stack}"` : undefined
}

export function withoutHold({ awaitsSnapshot: _, startsAtOnce: _once, failure, ...order }: StartOrder): StartOrder {
  return failure?.kind === 'migration-running' ? { ...order, failure } : { ...order, waitsFor: '' }
}

function updateWaiters(
  tx: WriteTx,
  { stack, cause }: StackSnapshot,
  change: (waiter: Waiter) => Pick<Service, 'startOrder' | 'updateStatus'>,
): void {
  if (cause === 'deployment')
    for (const waiter of listWaiters(tx, stack)) tx.update('service', { ...waiter, ...change(waiter) })
}

/** A wait for a migration stays, because it also keeps that migration from being stopped. */
function withWait(order: StartOrder, progress: string): StartOrder {
  if (order.failure?.kind === 'migration-running') return order
  const failure: Failure = {
    kind: 'waiting',
    detail: `waits for the snapshot of the data${progress && ` (${progress})`}`,
  }
  return { ...order, waitsFor: failureMessage(failure), failure }
}
