import { conflict, messageOf, StatusError, withMessage } from '#base/errors.js'
import type { OrderOf } from '#model/backups/backup-jobs.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import { isFromSnapshot, policyOf } from '#model/backups/restore-kind.js'
import type { RestoreOrder, RestorePart, StackRestore } from '#model/backups/stack-restore.js'
import { slotCountOf } from '#model/data/local-volumes.js'
import { protectedError } from '#model/access/protection.js'
import type { Failure } from '#model/monitoring/failure.js'
import type { AskDeps } from '#model/questions/question.js'
import { checkStackName } from '#model/stacks/stack.js'
import { waitForMigration } from '../../orchestrator/rules/migrations.js'
import { checkMayFork } from '../../specs/access/forks.js'
import { checkMayDeploy } from '../../specs/access/refusal.js'
import { shownServiceName } from '../../specs/access/shown-names.js'
import { explainHold, holdOf } from '../../stacks/rules/hold.js'
import { membersOf } from '../../stacks/rules/members.js'
import { nameActivity } from '../../stacks/rules/operations/activity-text.js'
import type { Operation } from '../../stacks/rules/operations/table.js'
import { checkTurn, findBlocker } from '../../stacks/rules/operations/turns.js'
import { isProtected } from '../../stacks/rules/protection.js'
import { sourceOf } from '../../stacks/rules/source.js'
import type { ReadTx } from '../../store/store.js'
import { rightsOf } from '../../users/rules/rights.js'
import { runBackupJob } from '../rules/node-jobs.js'
import { findBackupPlace } from '../rules/place.js'
import { hasMixedData } from '../rules/restore-gates.js'
import { findStandbyForSwap } from '../rules/standby-moments.js'
import { placeNameOf, type DataGroup } from './contents.js'
import { findHome, listOtherUsers } from './homes.js'

export function choosePlace(tx: ReadTx, order: Pick<RestoreOrder, 'place'>): BackupPlace {
  const place = order.place ?? findBackupPlace(tx)
  if (!place) throw conflict("this swarm has no backups of stacks. For another swarm's backups, add --recovery-file")
  return place
}

export function checkRights(tx: ReadTx, { kind, stack, original, actor, place }: Omit<RestoreOrder, 'backupId'>): void {
  if (kind === 'fork') return checkMayFork(tx, actor, original, stack)
  for (const name of [original, stack]) {
    checkStackName(name)
    checkMayDeploy(tx, actor, name)
  }
  if (place && rightsOf(tx, actor).role !== 'admin')
    throw new StatusError('forbidden', 'only admins can use a recovery file')
}

/** Throws unless the actor may put a backup of the original in the stack's place now. */
export function checkMayRestore(tx: ReadTx, order: RestoreOrder): void {
  const { stack, actor } = order
  const { isCopy, isUnattended } = policyOf(order)
  checkRights(tx, order)
  checkRestoreTurn(tx, order, [])
  // Only another restore can start a stack whose restore has broken off.
  if (isUnattended || hasMixedData(tx, stack)) return
  const exists = membersOf(tx, stack, 'service').length > 0
  if (isCopy && (exists || sourceOf(tx, stack)))
    throw conflict(`stack ${stack} exists already: choose another name for the copy`)
  if (exists && isProtected(tx, stack)) throw protectedError(stack, `a ${policyOf(order).name} cannot replace its data`)
  // A rollback holds a followed stack, which must not keep its deployer from undoing it.
  if (order.kind === 'rollback' && !holdOf(tx, stack)?.isByAdmin) return
  const hold = explainHold(tx, stack, actor)
  if (hold !== undefined) throw new StatusError('forbidden', hold)
}

/** A restore that has begun has its id. */
type Asker = RestoreOrder & { restoreId?: string }

/** A moment without a snapshot gets a record of this id when its restore begins. */
export const choiceIdOf = ({ id, stack }: { id: string; stack: string }): string => `${id}.${stack}`

function operationOf(tx: ReadTx, { kind, stack, backupId }: Asker): Operation {
  const running = tx.get('stackRestore', stack)
  const standby = running && findStandbyForSwap(tx, running)
  const endsSwap = standby !== undefined && backupId === choiceIdOf({ id: standby.id, stack })
  return kind === 'rollback' && !endsSwap ? 'data-rollback' : 'restore'
}

/** Throws if an activity refuses the restore. Only a plan knows its `data`. Any restore writes to its stack, even that of a copy. */
export function checkRestoreTurn(tx: ReadTx, order: Asker, data: readonly string[]): void {
  const { kind, stack, original, restoreId } = order
  if (kind === 'copy') checkTurn(tx, 'copy', { stack: original })
  checkTurn(tx, operationOf(tx, order), { stack, data, restoreId })
}

/** Says why a restore that has downloaded its data may not replace the services yet. Undefined if it may. */
export function findRestoreWait(tx: ReadTx, restore: StackRestore): Failure | undefined {
  const { stack, restoreId, phase, parts } = restore
  if (phase !== 'staging' || parts.some(({ state }) => state === 'planned')) return undefined
  const blocker = findBlocker(tx, operationOf(tx, restore), { stack, data: [], restoreId })
  if (blocker?.action !== 'wait') return undefined
  const { activity } = blocker
  return activity.kind === 'migration'
    ? waitForMigration(activity.service)
    : { kind: 'waiting', detail: `waits for ${nameActivity(activity)}` }
}

/** Throws if a service outside the stack uses data that is replaced. Returns notes about those that a user has stopped. */
export function checkOtherUsers(
  tx: ReadTx,
  order: RestoreOrder,
  { targets, users }: DataGroup,
  nodeId: string,
): string[] {
  const { kind, stack, actor } = order
  const rights = rightsOf(tx, actor)
  return targets.map(placeNameOf).flatMap((name) => {
    // In a recovery, the others have lost this data too.
    const homeId = kind === 'recovery' ? undefined : findHome(tx, stack, name, users)?.nodeId
    const others = [...new Set([nodeId, homeId ?? nodeId])].flatMap((id) => listOtherUsers(tx, stack, id, [name]))
    return others.map(({ spec, stop }) => {
      const other = shownServiceName(tx, rights, spec)
      if ((stop || slotCountOf(spec) === 0) && rights.role === 'admin') return `${other} also gets the restored ${name}`
      const remedy = rights.role === 'admin' ? 'Scale it to 0 or remove it first' : 'Ask an admin'
      const orCopy = isFromSnapshot(order) ? '' : ', or restore a copy with --as'
      throw conflict(`${other} also uses ${name}, which the ${policyOf(order).name} would replace. ${remedy}${orCopy}`)
    })
  })
}

/** Throws if a container outside all services uses data that is replaced. Only its node knows of it. */
export async function checkStandaloneUsers(
  deps: AskDeps,
  parts: readonly RestorePart[],
  signal: AbortSignal,
  since?: OrderOf<'checkUnused'>['since'],
): Promise<void> {
  for (const { nodeId, nodeName, names } of parts.filter(({ state }) => state !== 'swapped'))
    await runBackupJob(deps, nodeId, 'checkUnused', { names, since }, { signal }).catch((thrown: unknown) => {
      throw withMessage(thrown, `on ${nodeName}, ${messageOf(thrown)}`)
    })
}
