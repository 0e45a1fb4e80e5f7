import type { VNode } from 'preact'
import type { FileFacts } from '../../server/operations/resources.js'
import type { Column } from '../components/table.js'
import { Time } from '../components/time.js'
import { call } from '../live/connection.js'
import { useCall } from '../live/hooks.js'
import type { Page } from '../page.js'
import { paths } from '../paths.js'
import { listFileNames } from '../services/service-facts.js'
import { listEveryMs, ResourceList, UsedBy } from './resource-list.js'

export const secretsPage = createPage('secret')
export const configsPage = createPage('config')

function createPage(kind: 'secret' | 'config'): Page {
  const columns: Column<FileFacts>[] = [
    { title: 'Name', render: ({ name }) => <span class="cell-name">{name}</span> },
    {
      title: 'Services',
      render: ({ name, neededBy }) => (
        <UsedBy
          uses={(service) => neededBy.includes(service.ID ?? '') || listFileNames(service, kind).includes(name)}
        />
      ),
    },
    { title: 'Changed', render: ({ updatedAt }) => <Time at={updatedAt} /> },
  ]
  function Files(): VNode {
    const list = useCall('files.list', kind, { everyMs: listEveryMs })
    return <ResourceList kind={kind} list={list} columns={columns} command={`skep ${kind} create NAME FILE`} />
  }
  return {
    path: paths.resources(kind),
    needsSwarm: true,
    component: Files,
    listSearchEntries: async () =>
      (await call('files.list', kind)).map(({ id, name }) => ({ kind, id, name, href: paths.resources(kind, name) })),
  }
}
