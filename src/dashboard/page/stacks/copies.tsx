/** The sealed copies of a stack, which run beside it. */
import './stacks.css'
import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { joinWords } from '#base/words.js'
import { describeCopy, describeEgress, type CopySummaryJson } from '#model/stacks/copy-summary.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import { formatName } from '../../format-name.js'
import { ActionDialog } from '../components/dialog.js'
import { ErrorNote, Section } from '../components/layout.js'
import { Time } from '../components/time.js'
import { call, openStream } from '../live/connection.js'
import { useCall } from '../live/hooks.js'
import { mayDeploy } from '../live/rights.js'
import { services as allServices } from '../live/state.js'
import { paths } from '../paths.js'
import { navigate } from '../router.js'

/** For the original's page. */
export function Copies({ original }: { original: string }): VNode | null {
  const { value: stacks = [] } = useCall('stack.list', undefined, { version: allServices.value.size })
  const copies = stacks.filter(({ Copy, Services }) => Copy?.Original === original && Services.length > 0)
  if (copies.length === 0) return null
  return (
    <Section title="Copies" aside="They run beside this stack, sealed">
      <ul class="card padded stack-copy">
        {copies.map(({ Name, Expiry }) => (
          <li key={Name}>
            <a href={paths.stack(Name)}>{Name}</a>{' '}
            {Expiry?.At !== undefined && (
              <span class="muted">
                expires <Time at={Expiry.At} />
              </span>
            )}
          </li>
        ))}
      </ul>
    </Section>
  )
}

interface CopyProps {
  stack: StackJson
  copy: CopySummaryJson
}

/** For the copy's own page. */
export function CopyFacts({ stack, copy }: CopyProps): VNode {
  const [isRemoving, setIsRemoving] = useState(false)
  const { Name: name } = stack
  const options = { version: stack.Revisions.at(-1)?.Number, skip: !mayDeploy.value }
  const { value: sites = [] } = useCall('copy.sites', name, options)
  const remove = async (): Promise<void> => {
    await call('copy.remove', name)
    navigate(copy.Original === undefined ? paths.overview : paths.stack(copy.Original))
  }
  const button = mayDeploy.value && (
    <button type="button" class="service-action" onClick={() => setIsRemoving(true)}>
      Remove this copy
    </button>
  )
  return (
    <Section title="Copy" aside={button}>
      <div class="card padded stack-copy">
        <p>
          This is a {describeCopy(copy)}, with {describeEgress(copy.Egress)}. The original's addresses do not lead here.{' '}
          {copy.Original !== undefined && <a href={paths.stack(copy.Original)}>Go to the original</a>}
        </p>
        {sites.map((site) => (
          <Site key={site} stack={name} site={site} />
        ))}
      </div>
      {isRemoving && (
        <ActionDialog
          title={`Remove the copy ${name}`}
          command={joinWords(['skep', 'stack', 'rm', '--volumes', name])}
          confirmLabel="Remove"
          isDangerous
          onConfirm={remove}
          onClose={() => setIsRemoving(false)}
        >
          <div class="plan" role="status" aria-label="Plan">
            <h3>Plan</h3>
            <p>Removes the services {stack.Services.join(', ')}.</p>
            {stack.Volumes.length > 0 && <p>Removes the volumes {stack.Volumes.map(formatName).join(', ')}.</p>}
            <p>The original stays as it is.</p>
          </div>
        </ActionDialog>
      )}
    </Section>
  )
}

function Site({ stack, site }: { stack: string; site: string }): VNode {
  const [state, setState] = useState<{ isWanted?: boolean; url?: string; error?: string | undefined }>({})
  useEffect(() => {
    if (!state.isWanted) return undefined
    const stream = openStream(
      'copy.serve',
      { stack, site },
      { onItem: (url) => setState({ isWanted: true, url }), onEnd: (error) => setState({ error: error?.message }) },
    )
    return () => stream.close()
  }, [state.isWanted])
  if (state.url === undefined)
    return (
      <div class="row">
        <button type="button" disabled={state.isWanted} onClick={() => setState({ isWanted: true })}>
          Show its site
        </button>
        {site}
        <ErrorNote error={state.error} />
      </div>
    )
  return (
    <p>
      The copy of {site} is at{' '}
      <a href={state.url} target="_blank" rel="noreferrer">
        {new URL(state.url).origin}
      </a>{' '}
      while this page is open. A link there that names the original's address leads to the original.
    </p>
  )
}
