import { covers, imageRepositoryOf, patternOfTemplate, type Grant, type StackGrants } from '#model/access/grant.js'
import { isHttpNetwork } from '#model/http/http-network.js'
import { isPredefinedNetwork, type Network } from '#model/network.js'
import { ownVolumesOf, stackLabel } from '#model/stacks/stack.js'
import type { ServiceSpec } from '#model/service.js'
import type { Task } from '#model/task.js'
import { coversStack, matchesStack as matches, type Rights } from '#model/access/user.js'
import { isShippedImage } from '#model/images/shipped-image.js'
import { listMountedImages } from '#model/images/pinned-image.js'
import { withoutRehearsal } from '#model/stacks/stack-seal.js'
import { ownerOf } from '../../stacks/rules/owner.js'
import type { ReadTx } from '../../store/store.js'

export function ownerOfTask(tx: ReadTx, task: Pick<Task, 'serviceId' | 'serviceAnnotations'>): string | undefined {
  const service = tx.get('service', task.serviceId)
  return service ? ownerOf(tx, service) : task.serviceAnnotations.labels[stackLabel]
}

/** The stacks whose services define a volume of this name or pattern. */
export function stacksWithVolume(tx: ReadTx, name: string): string[] {
  const defines = (spec: ServiceSpec): boolean =>
    ownVolumesOf(spec).some((source) => {
      const pattern = patternOfTemplate(source, spec.name)
      return pattern !== undefined && (matches(pattern, name) || matches(name, pattern))
    })
  return [...new Set(tx.list('service').flatMap(({ spec }) => (defines(spec) && spec.labels[stackLabel]) || []))]
}

/** Whether the record is for one of these stacks or patterns. A rehearsal has the grants of its original. */
export function isRecordFor({ id }: Pick<StackGrants, 'id'>, stacks: readonly string[]): boolean {
  return stacks.map(withoutRehearsal).some((stack) => matches(id, stack) || matches(stack, id))
}

export function grantsOf(tx: ReadTx, stacks: readonly string[]): Grant[] {
  return tx.list('stackGrants').flatMap((record) => (isRecordFor(record, stacks) ? record.grants : []))
}

export function isGranted(tx: ReadTx, stacks: readonly string[], kind: Grant['kind'], value: string): boolean {
  return grantsOf(tx, stacks).some((grant) => covers(grant, { kind, value }))
}

/** Whether the user may learn the network's name. */
export function seesNetwork(tx: ReadTx, rights: Rights, network: Network): boolean {
  if (network.spec.ingress || isPredefinedNetwork(network) || isHttpNetwork(network.spec)) return true
  return coversStack(rights, ownerOf(tx, network)) || isGranted(tx, rights.stacks, 'network', network.spec.name)
}

/**
 * `own`: the stacks may build it. `granted`: they may use it. `foreign`: it is an id, or another stack's. `open`: they may
 * use it if it comes from a registry.
 */
export type ImageAccess = 'own' | 'granted' | 'foreign' | 'open'

/** Nodes also take a name such as `db1` for the start of an id, so no pattern covers it. */
export function mayBeImageId(name: string): boolean {
  return /^[0-9a-f]+$/.test(name)
}

export function imageAccess(tx: ReadTx, stacks: readonly string[], image: string): ImageAccess {
  const name = imageRepositoryOf(image)
  // Shipped files may hold secrets, so no grant covers them.
  if (name === undefined || isShippedImage(name)) return 'foreign'
  const isCovered = (grant: Grant, kind: Grant['kind']): boolean =>
    covers(grant, { kind, value: name }) && (grant.value === name || !mayBeImageId(name))
  const claims = tx
    .list('stackGrants')
    .flatMap(({ id, grants }) =>
      grants
        .filter((grant) => isCovered(grant, 'build'))
        .map(({ value }) => ({ id, weight: value === name ? Infinity : value.length })),
    )
  // Of `app-*` and `app-eu-*`, the longer pattern has `app-eu-web`.
  const best = claims.filter(({ weight }) => claims.every((other) => other.weight <= weight))
  const claim = best.find((one) => isRecordFor(one, stacks))
  if (claim && (claim.weight === Infinity || !isRunWithoutGrant(tx, name))) return 'own'
  if (grantsOf(tx, stacks).some((grant) => isCovered(grant, 'image') || lendsBuild(tx, grant, name))) return 'granted'
  return claims.length > 0 ? 'foreign' : 'open'
}

/** The grant to fork a stack includes the builds that it runs. */
function lendsBuild(tx: ReadTx, { kind, value }: Grant, name: string): boolean {
  if (kind !== 'fork') return false
  return tx.list('service').some(({ spec: { labels, task, before } }) => {
    const stack = labels[stackLabel]
    if (stack === undefined || !matches(value, stack)) return false
    const parts = [task.container ?? [], listMountedImages(task), before?.preStart ?? []].flat()
    return parts.some(({ image, fixedImage }) => fixedImage && imageRepositoryOf(image) === name)
  })
}

/** A pattern does not take an image from a stack that admins deploy, which needs no grants. */
function isRunWithoutGrant(tx: ReadTx, name: string): boolean {
  return tx.list('service').some((service) => {
    const image = service.spec.task.container?.image ?? ''
    if (!image.includes(name) || imageRepositoryOf(image) !== name) return false
    const stack = ownerOf(tx, service)
    return stack === undefined || !(isGranted(tx, [stack], 'build', name) || isGranted(tx, [stack], 'image', name))
  })
}
