import './services.css'
import type { VNode } from 'preact'
import { groupBy } from '#base/group.js'
import { stackOf } from '#model/monitoring/health.js'
import { Empty, PageHeader } from '../components/layout.js'
import { compareNames } from '../format.js'
import { services } from '../live/state.js'
import type { Page, PageProps } from '../page.js'
import { paths } from '../paths.js'
import { navigate } from '../router.js'
import { ServiceTable, summarizeServices } from './service-table.js'

export const servicesPage: Page = {
  path: paths.services,
  navigation: 'Services',
  needsSwarm: true,
  component: Services,
}

function Services({ query }: PageProps): VNode {
  const stack = query.get('stack') ?? ''
  const byStack = groupBy(services.value.values(), stackOf)
  const shown = stack === '' ? [...services.value.values()] : (byStack.get(stack) ?? [])
  const stacks = [...new Set([...byStack.keys(), stack])].filter((name) => name !== '').sort(compareNames)
  return (
    <>
      <PageHeader title={stack === '' ? 'Services' : `Services of ${stack}`} summary={summarizeServices(shown)}>
        {stack !== '' && (
          <a class="button" href={paths.stack(stack)}>
            Open the stack
          </a>
        )}
        {stacks.length > 0 && <StackFilter stacks={stacks} chosen={stack} />}
      </PageHeader>
      {shown.length > 0 ? (
        <ServiceTable services={shown} />
      ) : (
        <Empty
          title={stack === '' ? 'No services yet' : 'No service is in this stack'}
          command="skep stack deploy -c compose.yaml app"
        >
          Deploy a Compose file, and its services appear here.
        </Empty>
      )}
    </>
  )
}

function StackFilter({ stacks, chosen }: { stacks: readonly string[]; chosen: string }): VNode {
  return (
    <select
      class="service-stacks"
      aria-label="Stack"
      value={chosen}
      onChange={({ currentTarget: { value } }) => navigate(value === '' ? paths.services : paths.servicesOf(value))}
    >
      <option value="">All stacks</option>
      {stacks.map((name) => (
        <option key={name} value={name}>
          {name}
        </option>
      ))}
    </select>
  )
}
