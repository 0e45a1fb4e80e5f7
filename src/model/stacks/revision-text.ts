/** The words for a stack's revisions that the command line and the dashboard share. */
import type { RevisionDetailsJson, RevisionJson } from './stack-history.js'
import type { SourceSummaryJson } from './stack-source.js'

/** Short enough for a column: the client's name, or how the client came. */
export function authorOf({ Actor: actor }: RevisionJson): string {
  return actor.Name ?? actor.Client ?? actor.Kind
}

/** `3f2a9c1`, or `3f2a9c1-dirty`. */
export function shortCommit({ Commit: commit = '' }: Pick<RevisionJson, 'Commit'>): string {
  return commit.replace(/^([0-9a-f]{7})[0-9a-f]{33,57}\b/, '$1')
}

/** `https://example.com/shop.git#main:deploy`, as Docker writes the branch and directory of a build's context. */
export function describeSource({ URL: url, Branch: branch, Directory: directory }: SourceSummaryJson): string {
  return `${url}${branch || directory ? `#${branch}` : ''}${directory && `:${directory}`}`
}

export function describeOutcome({
  Outcome: outcome,
  HasWorked: hasWorked,
  AfterRollback: after,
}: RevisionJson): string {
  if (outcome === 'rolled_back' && after && after.Outcome !== 'running')
    return `rolled back, ${after.Proof ? 'works again' : 'does not work'}`
  if (outcome === 'failed' && hasWorked) return 'failed, then recovered'
  return outcome === 'running' ? 'in progress' : outcome.replace('_', ' ')
}

export function describeCause({
  Cause: cause,
  RollbackTo: to,
  RestoredTime: restored,
  Actor: actor,
}: RevisionJson): string {
  if (actor.Kind === 'loop' && actor.Name === 'recovery') return 'the recovery of the swarm'
  if (restored !== undefined) return `a restore of data${to === undefined ? '' : `, with the code of revision ${to}`}`
  return {
    deploy: 'a deployment',
    rollback: `a rollback to revision ${to}`,
    requests: "changes of single objects, as by Docker's client or service update",
    found: 'the stack as it was when its history began',
  }[cause]
}

/** One line for each object, as in a plan: `web: image web:1 → web:2`. Names lose the stack's prefix. */
export function describeChanges(stack: string, { Changes: changes }: RevisionDetailsJson): string[] {
  const renewed = changes
    .filter(({ Kind, Action }) => Kind !== 'service' && Action === 'update')
    .map(({ Name }) => Name)
  return changes.map(({ Kind: kind, Name: name, Action: action, Differences: differences }) => {
    const short = withoutStack(stack, name)
    const state = { create: 'new', update: 'new content', remove: 'removed' }[action]
    if (kind !== 'service') return `${kind} ${short}: ${state}`
    const what = differences.map((text) =>
      text.replace(/\S+$/, (object) => (renewed.includes(object) ? withoutStack(stack, object) : object)),
    )
    return `${short}: ${(action === 'update' ? what : [state, ...what]).join(', ') || 'deployed again'}`
  })
}

/** The name of a stack's object as in the Compose file. */
export function withoutStack(stack: string, name: string): string {
  return name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name
}
