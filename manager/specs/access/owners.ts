import { covers, imageRepositoryOf, patternOfTemplate, type Grant, type StackGrants } from '#model/grant.js'
import type { Annotations } from '#model/object.js'
import { oneOffServiceId } from '#model/one-off.js'
import { ownVolumesOf, stackLabel } from '#model/stack.js'
import type { ServiceSpec } from '#model/service.js'
import type { Task } from '#model/task.js'
import { matchesStack as matches } from '#model/user.js'
import type { ReadTx } from '../../store/store.js'

/*
 * An object belongs to the stack in its stored label, which only admins and that stack's deployers can write. Its name
 * proves nothing: `app_eu_data` may be of `app` or of `app_eu`.
 */

/** The stack of a service, network, secret or config. The job of a one-off command has that of its service. */
export function ownerOf(tx: ReadTx, { spec }: { spec: Annotations }): string | undefined {
  const serviceId = 'task' in spec ? oneOffServiceId(spec) : undefined
  return (serviceId === undefined ? spec : tx.get('service', serviceId)?.spec)?.labels[stackLabel]
}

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

/** Undefined unless the services of exactly one stack define the volume. */
export function ownerOfVolume(tx: ReadTx, name: string): string | undefined {
  const [stack, ...others] = stacksWithVolume(tx, name)
  return others.length === 0 ? stack : undefined
}

/** Whether the record is for one of these stacks or patterns. */
export function isRecordFor({ id }: Pick<StackGrants, 'id'>, stacks: readonly string[]): boolean {
  return stacks.some((stack) => matches(id, stack) || matches(stack, id))
}

export function grantsOf(tx: ReadTx, stacks: readonly string[]): Grant[] {
  return tx.list('stackGrants').flatMap((record) => (isRecordFor(record, stacks) ? record.grants : []))
}

export function isGranted(tx: ReadTx, stacks: readonly string[], kind: Grant['kind'], value: string): boolean {
  return grantsOf(tx, stacks).some((grant) => covers(grant, { kind, value }))
}

/**
 * `own`: the stacks may build it. `granted`: they may use it. `foreign`: it is an id, or another stack's. `open`: they may
 * use it if it comes from a registry.
 */
export type ImageAccess = 'own' | 'granted' | 'foreign' | 'open'

export function imageAccess(tx: ReadTx, stacks: readonly string[], image: string): ImageAccess {
  const name = imageRepositoryOf(image)
  if (name === undefined) return 'foreign'
  const claims = tx
    .list('stackGrants')
    .flatMap(({ id, grants }) =>
      grants
        .filter((grant) => covers(grant, { kind: 'build', value: name }))
        .map(({ value }) => ({ id, weight: value === name ? Infinity : value.length })),
    )
  // Of `app-*` and `app-eu-*`, the longer pattern has `app-eu-web`.
  const best = claims.filter(({ weight }) => claims.every((other) => other.weight <= weight))
  const claim = best.find((one) => isRecordFor(one, stacks))
  if (claim && (claim.weight === Infinity || !isRunWithoutGrant(tx, name))) return 'own'
  if (isGranted(tx, stacks, 'image', name)) return 'granted'
  return claims.length > 0 ? 'foreign' : 'open'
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
