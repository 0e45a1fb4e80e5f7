import { rfc3339 } from '#base/clock.js'
import type { Actor } from '#model/access/actor.js'
import type { ClusterEvent } from '#model/control.js'
import type { Stack, StoredRevision } from '#model/stacks/stack-record.js'
import { withoutOutput } from '#model/monitoring/failure.js'
import { revisionMessage } from '#model/monitoring/failure-message.js'
import { failureOfRevision } from '#model/monitoring/failure-of.js'
import { describeRevisionFailure } from '#model/monitoring/failure-text.js'
import { publicText } from '#model/monitoring/public-text.js'

/**
 * The attribute `actor`: `user:NAME`, `socket`, `tls:NAME`, `loop:NAME`, `follower:git` or `follower:image`, if it is known.
 * `client` is what a client of the socket calls itself.
 */
export function actorAttributes(actor: Actor | undefined): Record<string, string> {
  if (!actor || actor.kind === 'unknown') return {}
  if (actor.kind !== 'socket') return { actor: `${actor.kind}:${actor.name}` }
  return { actor: actor.kind, ...(actor.name !== undefined && { client: actor.name }) }
}

/** One event for each revision of a stack that has begun, or has got another outcome. */
export function deploymentEvents(old: Stack | undefined, { id, meta, revisions }: Stack): ClusterEvent[] {
  const outcomes = new Map(old?.revisions.map(({ number, outcome }) => [number, outcome]))
  return revisions
    .filter(({ number, cause, outcome }) => cause !== 'found' && outcomes.get(number) !== outcome)
    .map(({ number, cause, outcome, actor, commit, rollbackTo, restoredTimeMs, ...verdict }) => ({
      table: 'daemon',
      action: 'deploy',
      id,
      name: id,
      timeMs: meta.updatedAtMs,
      attributes: {
        revision: String(number),
        cause,
        outcome,
        ...actorAttributes(actor),
        ...(commit !== undefined && { commit }),
        ...(rollbackTo !== undefined && { rollbackTo: String(rollbackTo) }),
        ...(restoredTimeMs !== undefined && { moment: rfc3339(restoredTimeMs) }),
        ...verdictAttributes({ outcome, ...verdict }),
      },
    }))
}

/** `reason` says in whole sentences why a revision has failed. */
function verdictAttributes(revision: Pick<StoredRevision, 'outcome' | 'message' | 'failure'>): Record<string, string> {
  const whole = failureOfRevision(revision)
  if (!whole) return revision.message === '' ? {} : { message: publicText(revision.message) }
  const failure = withoutOutput(whole)
  return { message: publicText(revisionMessage(failure)), reason: publicText(describeRevisionFailure(failure)) }
}
