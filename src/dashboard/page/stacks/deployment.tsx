/** Shows the source of a stack's deployments, and anything that blocks them. */
import './stacks.css'
import type { VNode } from 'preact'
import { describeSource, shortCommit } from '#model/stacks/revision-text.js'
import { describeDifferences, describeSourceState, hasDrifted, restoreRemedy } from '#model/stacks/source-text.js'
import { stackDefaultsText } from '#model/stacks/stack-defaults.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import type { ExpiryJson } from '#model/stacks/stack-lifetime.js'
import { describeVisitors, endMaintenanceCommand } from '#model/stacks/stack-maintenance.js'
import type { SourceSummaryJson } from '#model/stacks/stack-source.js'
import { Facts, Section } from '../components/layout.js'
import { Time } from '../components/time.js'
import { useCall } from '../live/hooks.js'
import { isViewer } from '../live/rights.js'

/** For the stack's page. Its history says all there is about a stack that only people deploy. */
export function DeploymentFacts({ stack }: { stack: StackJson }): VNode | null {
  const { Name: name, Source: source, Commit: commit, Hold: hold, Expiry: expiry, Maintenance: maintenance } = stack
  const hasMessage =
    source?.State === 'failed' || source?.State === 'waiting for approval' || source?.State === 'unreadable'
  const skip = !hasMessage || isViewer.value
  const { value: details } = useCall('stack.source', name, { version: JSON.stringify(source), skip })
  if (!source && !hold && !expiry && !maintenance && !stack.Defaults) return null
  const newest = stack.Revisions.at(-1)
  const running = source?.Running
  const facts = {
    Source: source && describeSource(source),
    State: source && <SourceState source={source} />,
    Running: running?.Commit && <Commit {...running} />,
    Commit: !source?.Newest && !running && commit && <Commit Commit={commit} />,
    'Newest commit': source?.Newest && source.Newest.Commit !== running?.Commit && <Commit {...source.Newest} />,
    Updated: newest && <Time at={newest.CreatedAt} />,
    Differences: running && running.Differences.length > 0 && (
      <ul class="service-wide">
        {describeDifferences(running).map((text) => (
          <li key={text}>{text}</li>
        ))}
        {source && hasDrifted(source) && <li class="muted">{restoreRemedy(name, hold !== undefined)}</li>}
      </ul>
    ),
    Reason: source?.Reason && <div class="service-wide">{source.Reason}</div>,
    Details: !skip && details?.Revision === undefined && details?.Message && (
      <pre class="service-wide stack-message">{details.Message}</pre>
    ),
    Hold: hold && (
      <>
        <div class="stack-hold" data-tone="warning">
          {hold.Reason}
        </div>
        By {hold.By}, <Time at={hold.Since} />. End it with <code>skep stack resume {name}</code>
      </>
    ),
    Maintenance: maintenance && (
      <>
        <div class="stack-hold" data-tone="warning">
          The page is shown to {describeVisitors(maintenance.Allow)}
        </div>
        By {maintenance.By}, <Time at={maintenance.Since} />. End it with <code>{endMaintenanceCommand(name)}</code>
      </>
    ),
    Expires: expiry && <Expiry {...expiry} />,
    Defaults: stack.Defaults && `On: ${stackDefaultsText}`,
  }
  return (
    <Section title="Deployment">
      <Facts facts={facts} />
    </Section>
  )
}

/** Shows the deployment in the stack's row on the overview. */
export function DeploymentLines({ stack }: { stack: StackJson }): VNode {
  const { Source: source, Hold: hold, Expiry: expiry } = stack
  return (
    <div class="stack-deployment muted">
      {source && (
        <div class="truncate" title={describeSource(source)}>
          {describeSource(source)}
        </div>
      )}
      {source && (source.State !== 'up to date' || hasDrifted(source)) && <SourceState source={source} />}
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

function SourceState({ source }: { source: SourceSummaryJson }): VNode {
  return (
    <div class="source-state" data-tone={hasDrifted(source) ? 'warning' : undefined}>
      {describeSourceState(source)}
      {source.BuildingSince !== undefined && (
        <>
          , started <Time at={source.BuildingSince} />
        </>
      )}
    </div>
  )
}

function Commit({ Commit: commit, Subject: subject }: { Commit: string; Subject?: string }): VNode {
  return (
    <>
      <code title={commit}>{shortCommit({ Commit: commit })}</code> {subject}
    </>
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
