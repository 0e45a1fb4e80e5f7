import type { Actor } from '#model/access/actor.js'
import type { ClusterEvent } from '#model/control.js'
import type { Stack, StoredRevision } from '#model/stacks/stack-record.js'
import { withoutOutput } from '#model/monitoring/failure.js'
import { revisionMessage } from '#model/monitoring/failure-message.js'
import { failureOfRevision } from '#model/monitoring/failure-of.js'
import { describeRevisionFailure } from '#model/monitoring/failure-text.js'
import { publicText } from '#model/monitoring/public-text.js'

/** The attribute `actor`: `user:NAME`, `socket`, `tls:NAME`, `loop:NAME`, `follower:git` or `follower:image`, if it is known. */
export function actorAttribute(actor: Actor | undefined): Record<string, string> {
  if (!actor || actor.kind === 'unknown') return {}
  return { actor: actor.kind === 'socket' ? actor.kind : `${actor.kind}:${actor.name}` }
}

/** One event for each revision of a stack that has begun, or has got another outcome. */
export function deploymentEvents(old: Stack | undefined, { id, meta, revisions }: Stack): ClusterEvent[] {
  const outcomes = new Map(old?.revisions.map(({ number, outcome }) => [number, outcome]))
  return revisions
    .filter(({ number, cause, outcome }) => cause !== 'found' && outcomes.get(number) !== outcome)
    .map(({ number, cause, outcome, actor, commit, rollbackTo, ...verdict }) => ({
      table: 'daemon',
      action: 'deploy',
      id,
      name: id,
      timeMs: meta.updatedAtMs,
      attributes: {
        revision: String(number),
        cause,
        outcome,
        ...actorAttribute(actor),
        ...(commit !== undefined && { commit }),
        ...(rollbackTo !== undefined && { rollbackTo: String(rollbackTo) }),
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
