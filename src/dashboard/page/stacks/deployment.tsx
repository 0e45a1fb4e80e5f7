/** Shows the source of a stack's deployments, and anything that blocks them. */
import './stacks.css'
import type { VNode } from 'preact'
import { describeSource, shortCommit } from '#model/stacks/revision-text.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import type { ExpiryJson } from '#model/stacks/stack-lifetime.js'
import { Facts, Section } from '../components/layout.js'
import { Time } from '../components/time.js'

/** For the stack's page. Its history says all there is about a stack that only people deploy. */
export function DeploymentFacts({ stack }: { stack: StackJson }): VNode | null {
  const { Name: name, Source: source, Commit: commit, Hold: hold, Expiry: expiry } = stack
  if (!source && !hold && !expiry) return null
  const newest = stack.Revisions.at(-1)
  const facts = {
    Source: source && `${describeSource(source)} (${source.State})`,
    Commit: commit && <code title={commit}>{shortCommit(stack)}</code>,
    Updated: newest && <Time at={newest.CreatedAt} />,
    Hold: hold && (
      <>
        <div class="stack-hold" data-tone="warning">
          {hold.Reason}
        </div>
        By {hold.By}, <Time at={hold.Since} />. End it with <code>skep stack resume {name}</code>
      </>
    ),
    Expires: expiry && <Expiry {...expiry} />,
  }
  return (
    <Section title="Deployment">
      <Facts facts={facts} />
    </Section>
  )
}

/** For the stack's card on the overview. */
export function DeploymentLines({ stack }: { stack: StackJson }): VNode {
  const { Source: source, Commit: commit, Hold: hold, Expiry: expiry } = stack
  const newest = stack.Revisions.at(-1)
  return (
    <div class="stack-deployment muted">
      {source && (
        <div class="truncate" title={describeSource(source)}>
          {describeSource(source)}
        </div>
      )}
      <div>
        {commit && <code title={commit}>{shortCommit(stack)} </code>}
        {newest ? (
          <>
            Updated <Time at={newest.CreatedAt} />
          </>
        ) : (
          source?.State
        )}
      </div>
      {expiry?.At !== undefined && (
        <div>
          Expires <Expiry {...expiry} />
        </div>
      )}
      {hold && (
        <div class="stack-hold truncate" data-tone="warning" title={hold.Reason}>
          Held: {hold.Reason}
        </div>
      )}
    </div>
  )
}

function Expiry({ At: at, RemovesVolumes: removesVolumes }: ExpiryJson): VNode {
  return (
    <>
      {at === undefined ? 'suspended' : <Time at={at} />}
      {removesVolumes && ', with its volumes'}
    </>
  )
}
