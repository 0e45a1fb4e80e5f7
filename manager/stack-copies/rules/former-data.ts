/* A plain removal leaves a stack's data in place, so the next deployment of that name can put it at risk. */
import type { Actor } from '#model/access/actor.js'
import type { StackDescription } from '#model/backups/stack-backup.js'
import type { ServiceId } from '#model/ids.js'
import type { Service } from '#model/service.js'
import { removalIdOf, wasDeployerOf } from './removed-stacks.js'
import { listSnapshotData } from './snapshot-contents.js'
import type { StackData } from './stack-data.js'
import { membersOf } from '../../stacks/rules/members.js'
import type { ReadTx } from '../../store/store.js'
import { rightsOf } from '../../users/rules/rights.js'

/** Returns the removed stack of this name, if a rollback may give the actor its services and secrets back. */
export function findFormerStack(tx: ReadTx, stack: string, actor: Actor): StackDescription | undefined {
  const removed = tx.get('stackSnapshot', removalIdOf(stack))
  // A rollback would run the services of a sealed copy without their seal.
  if (removed?.state !== 'kept' || removed.removal?.settings?.seal) return undefined
  if (rightsOf(tx, actor).role === 'admin') return removed.description
  const isOwn = actor.kind === 'user' && wasDeployerOf(tx, removed, actor.name)
  return isOwn && !removed.removal?.settings?.hold?.isByAdmin ? removed.description : undefined
}

/**
 * Lists the data that a removed stack has left to the deployment in `after`. Without the `former` stack, only the volumes
 * of services with the same names are known. Only their nodes can tell whether they still exist.
 */
export function listFormerData(before: ReadTx, after: ReadTx, stack: string, former?: StackDescription): StackData {
  const present = membersOf(after, stack, 'service')
  const [first] = present
  if (!first) return { included: [], leftOut: [] }
  const { meta, confinement } = first
  // The locations of volumes outlast their services, and follow later moves.
  const formerIds = new Map(before.list('volumeLocation').map(({ serviceName, serviceId }) => [serviceName, serviceId]))
  const services = (former?.objects.services ?? present.map(({ spec }) => spec)).map((spec): Service => {
    const id = formerIds.get(spec.name) ?? ('' as ServiceId)
    return {
      id,
      meta,
      spec,
      specVersion: 0,
      worked: { current: true, previous: true },
      ...(confinement && { confinement }),
    }
  })
  const { included, leftOut } = listSnapshotData(before, stack, after, services, former?.data ?? [])
  const reachable = included.filter(({ nodeId }) => before.get('node', nodeId))
  if (former) return { included: reachable, leftOut }
  return { included: reachable.filter(({ mount }) => mount.type === 'volume'), leftOut: [] }
}
