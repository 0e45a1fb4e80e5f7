import type { VNode } from 'preact'
import { listSome } from '#base/list-some.js'
import { shortId } from '#base/short-id.js'
import type { HostAnswer } from '../../server/ask-hosts.js'
import type { ImageFacts } from '../../server/operations/resources.js'
import type { Column } from '../components/table.js'
import { Time } from '../components/time.js'
import { compareNames, formatBytes } from '../format.js'
import { useCall } from '../live/hooks.js'
import { listMissingHosts, nameHost, selectHosts } from '../live/hosts.js'
import type { Page } from '../page.js'
import { paths } from '../paths.js'
import { ResourceList } from './resource-list.js'

/** Every node is asked, so the list is renewed rarely. */
const listEveryMs = 60_000

export const imagesPage: Page = { path: paths.resources('image'), needsAdmin: true, component: Images }

interface ImageRow extends ImageFacts {
  name: string
  nodeIds: string[]
}

const columns: readonly Column<ImageRow>[] = [
  { title: 'Image', render: ({ name }) => <span class="cell-name">{name}</span> },
  { title: 'ID', render: ({ id }) => <code>{shortId(id)}</code> },
  { title: 'Size', render: ({ bytes }) => formatBytes(bytes) },
  { title: 'Built', render: ({ createdMs }) => (createdMs > 0 ? <Time at={createdMs} /> : '–') },
  { title: 'Hosts', render: ({ nodeIds }) => listSome(nodeIds.map(nameHost).sort(compareNames)) },
]

function Images(): VNode {
  const { value, error } = useCall('images.list', selectHosts(), { everyMs: listEveryMs })
  const missing = listMissingHosts(value)
  return (
    <ResourceList
      kind="image"
      list={{ value: value && mergeImages(value), error }}
      columns={columns}
      command="skep pull IMAGE"
    >
      {missing.length > 0 && (
        <p class="error-note" data-tone="warning">
          No list of images from {listSome(missing)}.
        </p>
      )}
    </ResourceList>
  )
}

/** One row for each image, with the names that it has on any host. */
function mergeImages(answers: readonly HostAnswer<{ images: ImageFacts[] }>[]): ImageRow[] {
  const rows = new Map<string, ImageRow>()
  for (const answer of answers)
    for (const image of 'images' in answer ? answer.images : []) {
      const { names: known = [], nodeIds = [] } = rows.get(image.id) ?? {}
      const names = [...new Set([...known, ...image.names])]
      nodeIds.push(answer.nodeId)
      rows.set(image.id, { ...image, names, name: names.join(', ') || 'without a name', nodeIds })
    }
  return [...rows.values()]
}
