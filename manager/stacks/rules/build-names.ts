/* A stack's programs may start containers by the name of its build. So that name has to mean what the stack runs now. */
import { canonicalName, isImageReference, parseReference, withDefaultTag } from '#model/images/image-reference.js'
import type { PinnedImage } from '#model/images/pinned-image.js'
import type { Service, ServiceSpec } from '#model/service.js'
import type { ReadTx } from '../../store/store.js'
import { stackOf } from './members.js'
import { sealOf } from './seal.js'

/** The build that a name has to mean. */
export interface NamedBuild {
  stack: string
  pinned: PinnedImage
}

/** The full name of the service's pinned image. Undefined if the spec has none, or names it by a digest. */
export function nameOfBuild({ task: { container } }: ServiceSpec): string | undefined {
  if (!container?.fixedImage || container.image.includes('@') || !isImageReference(container.image)) return undefined
  return canonicalName(withDefaultTag(parseReference(container.image)))
}

/**
 * By their full names. A name belongs to the oldest stack that builds it, and never to a fork. If the services of that
 * stack run several builds, the one that was changed last counts.
 */
export function listNamedBuilds(tx: ReadTx): Map<string, NamedBuild> {
  const claims = tx.list('service').flatMap((service) => {
    const [stack, pinned] = [stackOf(service), service.spec.task.container?.fixedImage]
    const name = stack === undefined || sealOf(tx, stack) ? undefined : nameOfBuild(service.spec)
    if (stack === undefined || name === undefined || !pinned) return []
    const sinceMs = (tx.get('stack', stack) ?? service).meta.createdAtMs
    return { name, stack, pinned, sinceMs, changedMs: changedMsOf(service) }
  })
  claims.sort(
    (a, b) =>
      Number(a.pinned.isOwnBuild ?? false) - Number(b.pinned.isOwnBuild ?? false) ||
      b.sinceMs - a.sinceMs ||
      a.changedMs - b.changedMs,
  )
  // The last claim to a name wins.
  return new Map(claims.map(({ name, stack, pinned }) => [name, { stack, pinned }]))
}

const changedMsOf = ({ specChangedAtMs, meta }: Service): number => specChangedAtMs ?? meta.createdAtMs
