import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { groupBy } from '#base/group.js'
import { withoutStack } from '#model/stacks/revision-text.js'
import { Empty, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { compareNames, formatCount } from '../format.js'
import { serviceName, stackOf, type Health, type ServiceHealth, type Tone } from '../live/objects.js'
import { healthByService, services } from '../live/state.js'
import { paths } from '../paths.js'

const servicesShownMax = 8
const stacksPerStep = 48
const worstFirst: readonly Tone[] = ['bad', 'warning', 'busy', 'good', 'idle']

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
  rows.sort((a, b) => Number(isTroubled(b)) - Number(isTroubled(a)) || compareNames(a.name, b.name))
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
        <Badge {...stackHealth(rows)} />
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

function isTroubled({ tone }: Health): boolean {
  return tone === 'bad' || tone === 'warning'
}

function stackHealth(rows: readonly ServiceRow[]): Health {
  const tone = worstFirst.find((one) => rows.some((row) => row.tone === one)) ?? 'idle'
  const troubled = rows.filter(isTroubled).length
  if (troubled > 0) return { tone, label: `${troubled} of ${rows.length} with problems` }
  return { tone, label: tone === 'busy' ? 'changing' : tone === 'good' ? 'running' : 'idle' }
}
