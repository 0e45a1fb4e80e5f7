import { restoredNameOf } from '#model/backups/saved-images.js'
import { conflict } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import type { Confinement } from '#model/access/grant.js'
import { isShippedBy } from '#model/images/shipped-image.js'
import type { NetworkSpec } from '#model/network.js'
import type { Annotations } from '#model/object.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { isDrillCopyName, isRehearsalName, type StackSeal } from '#model/stacks/stack-seal.js'
import { membersOf } from '../stacks/rules/members.js'
import { ownerOf } from '../stacks/rules/owner.js'
import { isDrillCopy, sealOf } from '../stacks/rules/seal.js'
import { egressNetworkNameOf, isSealedNetwork, sealNetwork } from '../stacks/rules/seal/network.js'
import { sealService } from '../stacks/rules/seal/service.js'
import type { ReadTx } from '../store/store.js'
import { imageAccess } from './access/owners.js'
import { imagesOf } from './access/services.js'
import { forEach, type Check } from './check.js'
import { withNetworkIds } from './networks.js'
import { withCopiedMounts } from '../stack-copies/rules/copy/copied-mounts.js'
import { listOutsideVariables, listVariables } from '../stacks/rules/seal/outside-addresses.js'

/** The spec as the seal of its stack allows it, if there is one. Helper jobs are made from specs that are sealed already. */
export function withSeal(
  tx: ReadTx,
  given: ServiceSpec,
  present: Service | undefined,
  { actor, isEdit }: { actor: Actor; isEdit: boolean },
): { spec: ServiceSpec; warnings: string[] } {
  const [before, stack] = [present?.spec.labels[stackLabel], given.labels[stackLabel]]
  if (present && before !== stack && (sealOf(tx, before) || sealOf(tx, stack)))
    throw conflict(`service ${given.name} cannot join or leave a sealed copy: keep its label ${stackLabel}`)
  const seal = sealOf(tx, stack)
  // The deployers of the original have rights to this name. They must not get an unsealed stack beyond their limits by it.
  if (!seal && isRehearsalName(stack ?? ''))
    throw conflict(`the name ${stack} is reserved for a rehearsal, and none is under way`)
  // Nodes keep nothing that is removed from a stack with such a name.
  if (!seal && stack !== undefined && isDrillCopyName(stack) && membersOf(tx, stack, 'service').length === 0)
    throw conflict(`the name ${stack} is reserved for the test of a backup: use another name for your stack`)
  if (!seal || stack === undefined) return { spec: given, warnings: [] }
  checkNotDrillCopy(tx, stack, actor)
  const own = membersOf(tx, stack, 'network').filter(({ spec }) => isSealedNetwork(spec, stack))
  const mounted = seal.lineage ? withCopiedMounts({ ...seal.lineage, stack }, given) : given
  const { spec, losses } = sealService(withNetworkIds(tx, mounted), {
    ...seal,
    isEdit,
    stack,
    findNetwork: (id) => tx.get('network', id)?.spec,
    fallbackNetwork: (own.find((one) => one.spec.name === `${stack}_default`) ?? own[0])?.id,
    egressNetwork: membersOf(tx, stack, 'network').find((one) => one.spec.name === egressNetworkNameOf(stack))?.id,
  })
  const warning = `service ${spec.name} runs without ${losses.join(', ')}, because ${stack} is a sealed copy`
  const warnings = [...(losses.length > 0 ? [warning] : []), ...warnOfNewAddresses(seal, spec, present)]
  // The store and the loops recognize an unchanged task by its identity.
  return { spec: deepEqual(spec, given) ? given : spec, warnings }
}

/** The user has agreed to a way out with the addresses that the service had then. */
function warnOfNewAddresses({ openings }: StackSeal, spec: ServiceSpec, present: Service | undefined): string[] {
  if (!present || !openings?.egress.includes(spec.name)) return []
  return listOutsideVariables(spec, listVariables(present.spec)).map(
    (name) =>
      `service ${spec.name} has a way out, and its new value of ${name} names a host outside the fork. Change it, unless the fork is meant to reach that host`,
  )
}

/** The network as the seal of its stack allows it, if there is one. */
export function withNetworkSeal(tx: ReadTx, spec: NetworkSpec, actor: Actor): NetworkSpec {
  const stack = spec.labels[stackLabel]
  checkNotDrillCopy(tx, stack, actor)
  const seal = sealOf(tx, stack)
  return seal ? sealNetwork(spec, seal) : spec
}

/** Docker's client sends a secret or config with a fixed name as it is, and so would take over the original's. */
export function checkSealedFile(
  tx: ReadTx,
  kind: 'secret' | 'config',
  present: Annotations,
  stack: string | undefined,
): void {
  if (sealOf(tx, stack) && present.labels[stackLabel] !== stack)
    throw conflict(
      `${stack} is a sealed copy, and must not change the ${kind} ${present.name}, which is not its own. Deploy the whole file with skep, or give the ${kind} another name`,
    )
}

/** The drill would remove whatever a user adds to its copy, and a change would falsify its result. */
function checkNotDrillCopy(tx: ReadTx, stack: string | undefined, actor: Actor): void {
  if (actor.kind !== 'loop' && isDrillCopy(tx, stack))
    throw conflict(`${stack} tests a backup, and is removed afterwards: use another name for your stack`)
}

/** The copy could reach a service that joins one of its networks. */
export const checkSealedNetworks: Check = forEach(
  ({ task }) => task.networks,
  ({ target }, spec, { tx }) => {
    const stack = tx.get('network', target)?.spec.labels[stackLabel]
    if (stack !== undefined && sealOf(tx, stack) && ownerOf(tx, { spec }) !== stack)
      throw conflict(`service ${spec.name} cannot join a network of a sealed copy: use another network`)
  },
)

/** Nodes give a sealed service only the volumes of its own stack, whoever has written it. */
export function confineIfSealed(
  tx: ReadTx,
  spec: ServiceSpec,
  usual: Confinement | undefined,
): Confinement | undefined {
  const stack = spec.labels[stackLabel]
  const seal = sealOf(tx, stack)
  if (!seal || stack === undefined) return usual
  const exemptImages = usual?.exemptImages ?? imagesOf(spec).filter((image) => mayRun(tx, seal.original, image))
  return { stack, exemptVolumes: [], exemptImages, isSealed: true }
}

/** A deployer must not get to run an image in a copy that nodes refuse to the original. */
function mayRun(tx: ReadTx, original: string, image: string): boolean {
  const services = membersOf(tx, original, 'service')
  if (services.every(({ confinement }) => !confinement) || isShippedBy(original, image)) return true
  if (['own', 'granted'].includes(imageAccess(tx, [original], image))) return true
  // A restore adds the digest that a tag had at the backup.
  const saved = tx.get('stackBackup', original)?.last?.images?.filter((one) => restoredNameOf(one) === image) ?? []
  const names = [image, ...saved.map(({ name }) => name)]
  return services.some(
    ({ id, spec, confinement }) =>
      (confinement?.exemptImages ?? imagesOf(spec)).some((name) => names.includes(name)) ||
      tx
        .tasksByService(id)
        .some((task) => names.includes(task.spec.container?.image ?? '') && task.status.container?.containerId),
  )
}
