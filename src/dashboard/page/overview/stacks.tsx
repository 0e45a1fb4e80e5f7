import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { groupBy } from '#base/group.js'
import { withoutStack } from '#model/stacks/revision-text.js'
import { stackHealth, stackOf, type ServiceHealth } from '#model/monitoring/health.js'
import { Empty, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { compareNames, formatCount } from '../format.js'
import { serviceName } from '../live/objects.js'
import { findings, healthByService, services } from '../live/state.js'
import { paths } from '../paths.js'

const servicesShownMax = 8
const stacksPerStep = 48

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
  const stacks = [...groupBy(rows, ({ stack }) => stack)]
  return (
    <Section title="Stacks">
      {stacks.length === 0 ? (
        <Empty title="No services yet" command="skep stack deploy -c compose.yaml app">
          Deploy a Compose file, and its services appear here.
        </Empty>
      ) : (
        <div class="grid stacks">
          {stacks.slice(0, shown).map(([name, own]) => (
            <Stack key={name} name={name} rows={own} />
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

function Stack({ name, rows }: { name: string; rows: readonly ServiceRow[] }): VNode {
  const href = name === '' ? paths.services : paths.stack(name)
  return (
    <div class="card stack">
      <div class="card-title">
        <h3 class="truncate">
          <a href={href}>{name === '' ? 'Without a stack' : name}</a>
        </h3>
        <Badge {...stackHealth(name, rows, findings.value)} />
      </div>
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
