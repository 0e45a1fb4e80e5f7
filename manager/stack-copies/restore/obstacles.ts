import { conflict, messageOf, StatusError, withMessage } from '#base/errors.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import { isFromSnapshot, policyOf } from '#model/backups/restore-kind.js'
import type { RestoreOrder, RestorePart } from '#model/backups/stack-restore.js'
import { slotCountOf } from '#model/data/local-volumes.js'
import { hasEnded } from '#model/data/volume-move.js'
import { protectedError } from '#model/access/protection.js'
import type { AskDeps } from '#model/questions/question.js'
import { checkStackName } from '#model/stacks/stack.js'
import { listRunningMigrations, waitForMigration } from '../../orchestrator/rules/migrations.js'
import { checkMayFork } from '../../specs/access/forks.js'
import { checkMayDeploy } from '../../specs/access/refusal.js'
import { shownServiceName } from '../../specs/access/shown-names.js'
import { explainHold, holdOf } from '../../stacks/rules/hold.js'
import { membersOf } from '../../stacks/rules/members.js'
import { isProtected } from '../../stacks/rules/protection.js'
import { sourceOf } from '../../stacks/rules/source.js'
import type { ReadTx } from '../../store/store.js'
import { rightsOf } from '../../users/rules/rights.js'
import { runBackupJob } from '../rules/node-jobs.js'
import { findBackupPlace } from '../rules/place.js'
import { hasMixedData } from '../rules/restore-gates.js'
import { listSnapshots } from '../rules/snapshots.js'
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
  // Only another restore can start a stack whose restore has broken off.
  if (isUnattended || hasMixedData(tx, stack)) return
  const exists = membersOf(tx, stack, 'service').length > 0
  if (isCopy && (exists || sourceOf(tx, stack)))
    throw conflict(`stack ${stack} exists already: choose another name for the copy`)
  if (exists && isProtected(tx, stack)) throw protectedError(stack, `a ${policyOf(order).name} cannot replace its data`)
  if (order.kind === 'rollback') checkDataAtRest(tx, stack)
  // A rollback holds a followed stack, which must not keep its deployer from undoing it.
  if (order.kind === 'rollback' && !holdOf(tx, stack)?.isByAdmin) return
  const hold = explainHold(tx, stack, actor)
  if (hold !== undefined) throw new StatusError('forbidden', hold)
}

/** The swap would change the data under a snapshot, and the stopped stack would have to wait for a migration. */
function checkDataAtRest(tx: ReadTx, stack: string): void {
  if (listSnapshots(tx, stack).some(({ state }) => state === 'taking'))
    throw conflict(`a snapshot of stack ${stack} is being taken. Wait until that has ended`)
  const [migration] = listRunningMigrations(tx, stack)
  if (migration)
    throw conflict(
      `the migration ${migration.spec.name} still runs. Wait for it. ${waitForMigration(migration).remedy}`,
    )
}

export function checkNoMoves(tx: ReadTx, groups: readonly DataGroup[]): void {
  const names = groups.flatMap(({ targets }) => targets.map(placeNameOf))
  const move = tx
    .list('volumeMove')
    .find((one) => !hasEnded(one) && [...one.volumes, one.directory ?? ''].some((name) => names.includes(name)))
  const [volume] = move?.volumes ?? []
  if (move) throw conflict(`volume ${volume} is being moved. Wait until "skep volume moves" shows that it has arrived`)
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
    return others.map(({ spec }) => {
      const other = shownServiceName(tx, rights, spec)
      if (slotCountOf(spec) === 0 && rights.role === 'admin') return `${other} also gets the restored ${name}`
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
): Promise<void> {
  for (const { nodeId, nodeName, names } of parts.filter(({ state }) => state !== 'swapped'))
    await runBackupJob(deps, nodeId, 'checkUnused', { names }, { signal }).catch((thrown: unknown) => {
      throw withMessage(thrown, `on ${nodeName}, ${messageOf(thrown)}`)
    })
}
