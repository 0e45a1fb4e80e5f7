import type { VNode } from 'preact'
import type { NetworkFacts } from '../../server/operations/resources.js'
import type { Column } from '../components/table.js'
import { call } from '../live/connection.js'
import { useCall } from '../live/hooks.js'
import { host } from '../live/state.js'
import type { Page } from '../page.js'
import { paths } from '../paths.js'
import { listNetworkIds } from '../services/service-facts.js'
import { listEveryMs, ResourceList, UsedBy } from './resource-list.js'

const kind = 'network'

export const networksPage: Page = {
  path: paths.resources(kind),
  navigation: 'Resources',
  component: Networks,
  listSearchEntries: async () =>
    (await call('networks.list', undefined)).map(({ id, name }) => ({
      kind,
      id,
      name,
      href: paths.resources(kind, name),
    })),
}

function Networks(): VNode {
  const list = useCall('networks.list', undefined, { everyMs: listEveryMs })
  const columns: Column<NetworkFacts>[] = [
    {
      title: 'Network',
      render: ({ name, traits }) => (
        <>
          <span class="cell-name">{name}</span>
          <p class="cell-note">{traits.join(' · ')}</p>
        </>
      ),
    },
    { title: 'Driver', render: ({ driver }) => driver },
    { title: 'Scope', render: ({ isLocal }) => (isLocal ? host.value?.name : 'swarm') },
    { title: 'Subnets', render: ({ subnets }) => subnets.join(', ') || '–' },
  ]
  if (host.value?.isManager)
    columns.push({
      title: 'Services',
      render: ({ id }) => <UsedBy uses={(service) => listNetworkIds(service).includes(id)} />,
    })
  return <ResourceList kind={kind} list={list} columns={columns} command="skep network create NAME" />
}
