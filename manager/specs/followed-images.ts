import { kindOf, messageOf } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import {
  deploysNewImages,
  digestOfSpec,
  followedTagOf,
  followLabel,
  imageFollowerOf,
  withImage,
} from '#model/images/followed-image.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { stackLabel } from '#model/stacks/stack.js'
import { isGitFollower } from '#model/stacks/stack-source.js'
import { checkServiceAccess } from './access/services.js'
import type { ReadTx } from '../store/store.js'

const failedDigestsMax = 20

/**
 * The digests that following must not bring back, once the service has the spec `next`. A service adds the digest that it
 * leaves by a rollback, after a failed update, or because a person goes back to the one before. Deploying one forgives it.
 */
export function failedDigestsAfter(present: Service, next: ServiceSpec, actor: Actor, isRollback: boolean): string[] {
  const known = present.failedDigests?.digests ?? []
  if (!(followLabel in present.spec.labels || followLabel in next.labels)) return known
  const [left, taken] = [digestOfSpec(present.spec), digestOfSpec(next)]
  if (left === taken) return known
  const hasFailed = present.rollouts?.recent.at(-1)?.outcome === 'failed' && !present.worked.current
  const goesBack = actor.kind !== 'follower' && taken !== '' && taken === digestOfSpec(present.previousSpec)
  const added = left !== '' && (isRollback || hasFailed || goesBack) ? [left] : []
  return [...known.filter((digest) => digest !== taken && digest !== left), ...added].slice(-failedDigestsMax)
}

/**
 * A commit leaves the digest to the following of the image, as long as the tag is the same. Its own look-up of the tag
 * could bring a digest that has failed, or one at a time that the user has not chosen. Other services get the digest
 * that the commit has looked up, unless that has failed.
 */
export function withFollowedDigest(
  spec: ServiceSpec,
  { spec: old, failedDigests }: Service,
  actor: Actor,
): ServiceSpec {
  const hasFailed = failedDigests?.digests.includes(digestOfSpec(spec)) === true
  if (!isGitFollower(actor) || !(deploysNewImages(spec) || hasFailed)) return spec
  const tag = followedTagOf(spec)
  return tag !== undefined && tag === followedTagOf(old) ? withImage(spec, old.task.container?.image ?? tag) : spec
}

/** Says when the setting is made, and not at the first new digest, that the stack's grants do not cover the service. */
export function followWarnings(tx: ReadTx, spec: ServiceSpec): string[] {
  if (!deploysNewImages(spec)) return []
  try {
    checkServiceAccess(tx, imageFollowerOf(spec.labels[stackLabel] ?? ''), spec, { spec })
    return []
  } catch (thrown) {
    if (kindOf(thrown) !== 'forbidden') throw thrown
    return [
      `new images of ${spec.name} will wait, because following has only a deployer's rights:\n${messageOf(thrown)}`,
    ]
  }
}
