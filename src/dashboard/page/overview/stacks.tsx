import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { groupBy } from '#base/group.js'
import { withoutStack } from '#model/stacks/revision-text.js'
import { stackHealth, stackOf, type ServiceHealth } from '#model/monitoring/health.js'
import type { StackJson } from '#model/stacks/stack-history.js'
import { Empty, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { compareNames, formatCount } from '../format.js'
import { useCall } from '../live/hooks.js'
import { serviceName } from '../live/objects.js'
import { findings, healthByService, services } from '../live/state.js'
import { paths } from '../paths.js'
import { DeploymentLines } from '../stacks/deployment.js'

const servicesShownMax = 8
const stacksPerStep = 48
/** The live state has the services, but not a stack's revisions, source and hold. */
const detailsEveryMs = 10_000

interface ServiceRow extends ServiceHealth {
  name: string
  stack: string
}

export function Stacks(): VNode {
  const [shown, setShown] = useState(stacksPerStep)
  const rows = [...services.value].flatMap(([id, service]): ServiceRow[] => {
    const health = healthByService.value.get(id)
    return health ? [{ ...health, name: serviceName(service), stack: stackOf(service) }] : []
  })
  const rankOf = ({ tone }: ServiceRow): number => (tone === 'bad' ? 0 : tone === 'warning' ? 1 : 2)
  rows.sort((a, b) => rankOf(a) - rankOf(b) || compareNames(a.name, b.name))
  const { value: listed = [] } = useCall('stack.list', undefined, { everyMs: detailsEveryMs, version: rows.length })
  const details = new Map(listed.map((stack) => [stack.Name, stack]))
  const byStack = groupBy(rows, ({ stack }) => stack)
  // A stack that follows a repository has no services before its first deployment.
  for (const { Name: name, Source: source } of listed) if (source && !byStack.has(name)) byStack.set(name, [])
  const stacks = [...byStack]
  return (
    <Section title="Stacks">
      {stacks.length === 0 ? (
        <Empty title="No services yet" command="skep stack deploy -c compose.yaml app">
          Deploy a Compose file, and its services appear here.
        </Empty>
      ) : (
        <div class="grid stacks">
          {stacks.slice(0, shown).map(([name, own]) => (
            <Stack key={name} name={name} rows={own} details={details.get(name)} />
          ))}
        </div>
      )}
      {stacks.length > shown && (
        <button type="button" class="quiet show-more" onClick={() => setShown(shown + stacksPerStep)}>
          Show more ({formatCount(stacks.length - shown, 'stack')} left)
        </button>
      )}
    </Section>
  )
}

interface StackProps {
  name: string
  rows: readonly ServiceRow[]
  details: StackJson | undefined
}

function Stack({ name, rows, details }: StackProps): VNode {
  const href = name === '' ? paths.services : paths.stack(name)
  return (
    <div class="card stack">
      <div class="card-title">
        <h3 class="truncate">
          <a href={href}>{name === '' ? 'Without a stack' : name}</a>
        </h3>
        {rows.length > 0 && <Badge {...stackHealth(name, rows, findings.value)} />}
      </div>
      {details && <DeploymentLines stack={details} />}
      <ul>
        {rows.slice(0, servicesShownMax).map((row) => (
          <li key={row.name}>
            <a class="stack-service" data-tone={row.tone} href={paths.service(row.name)}>
              <span class="dot" />
              <span class="truncate">{withoutStack(name, row.name)}</span>
              <span class="stack-state">{row.tone !== 'good' && row.label}</span>
              {row.desired > 0 && (
                <span class="muted">
                  {row.running}/{row.desired}
                </span>
              )}
            </a>
          </li>
        ))}
        {rows.length > servicesShownMax && (
          <li>
            <a class="stack-service muted" href={href}>
              and {rows.length - servicesShownMax} more
            </a>
          </li>
        )}
      </ul>
    </div>
  )
}
