import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { listSome } from '#base/list-some.js'
import type { AccessLogQuery, AccessLogWindow, LoggedRequest } from '../../server/operations/access-log.js'
import { Empty, ErrorNote, Loading, PageHeader } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { formatBytes, formatCount } from '../format.js'
import { followStream } from '../live/follow-stream.js'
import { listMissingHosts, nameHost } from '../live/hosts.js'
import { host, nodes, withNodeNames } from '../live/state.js'
import type { Page, PageProps } from '../page.js'
import { paths } from '../paths.js'
import { useRoutes } from './access-log-links.js'
import { SearchField } from './search-field.js'

export const accessLogPage: Page = { path: paths.accessLog(), needsSwarm: true, component: AccessLog }

const timeFormat = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'medium' })

const columns: readonly Column<LoggedRequest>[] = [
  { title: 'Time', render: ({ Time }) => <time dateTime={Time}>{timeFormat.format(new Date(Time))}</time> },
  {
    title: 'Status',
    render: ({ Status, Maintenance }) => (
      <Badge
        tone={Status >= 500 && !Maintenance ? 'bad' : Status >= 400 ? 'warning' : 'idle'}
        label={`${Status}${Maintenance ? ' maintenance' : ''}`}
      />
    ),
  },
  {
    title: 'Request',
    render: ({ Method, Host, Path }) => <code class="logs-request">{`${Method} ${Host}${Path}`}</code>,
  },
  { title: 'Client', render: ({ Client }) => Client },
  { title: 'Node', isOptional: true, render: ({ nodeId }) => nameHost(nodeId) },
  { title: 'Latency', isNumber: true, isOptional: true, render: ({ LatencyMs }) => `${LatencyMs} ms` },
  { title: 'Sent', isNumber: true, isOptional: true, render: ({ SentBytes }) => formatBytes(SentBytes) },
]

/** The requests that the proxies of all nodes have served, as `skep http logs` has them. */
function AccessLog({ query }: PageProps): VNode {
  const kind = (['service', 'stack'] as const).find((one) => query.get(one))
  const selection = kind && { kind, reference: query.get(kind) ?? '' }
  const search = query.get('search') ?? ''
  const { value: routes, error } = useRoutes(selection)
  const ownId = host.value?.nodeId ?? ''
  const others = [...nodes.value].filter(([id, { Status }]) => id !== ownId && Status?.State !== 'down')
  const input = { hosts: { ownId, otherIds: others.map(([id]) => id).sort() }, routes: selection && routes, search }
  return (
    <>
      <PageHeader
        title={selection ? `Access log of ${selection.reference}` : 'Access log'}
        summary="The requests to routes, the newest first. Requests to published ports do not pass the proxy."
      >
        <SearchField search={search} />
        {selection && (
          <a class="button" href={paths.logs({ [selection.kind]: selection.reference, ...(search && { search }) })}>
            Output of the tasks
          </a>
        )}
      </PageHeader>
      <ErrorNote error={error} />
      {selection && routes?.length === 0 ? (
        <Empty title={`${selection.reference} has no route`}>
          See the <a href={paths.accessLog()}>requests to all routes</a>.
        </Empty>
      ) : (
        (!selection || routes) && <Requests key={JSON.stringify(input)} {...input} />
      )}
    </>
  )
}

/** Another query needs a new component. */
function Requests(query: AccessLogQuery): VNode {
  const [log, setLog] = useState<AccessLogWindow>()
  const [error, setError] = useState<string>()
  useEffect(
    () =>
      followStream('logs.access', {
        getInput: () => query,
        onItem(window) {
          setLog(window)
          setError(undefined)
        },
        onEnd: (failure) => setError(failure?.message),
      }),
    [],
  )
  const { requests = [], gaps = [], hasMore, isRead } = log ?? {}
  const missing = [
    ...listMissingHosts(),
    ...gaps.map((gap) => `${nameHost(gap.nodeId)} (${withNodeNames(gap.reason)})`),
  ]
  return (
    <>
      <ErrorNote error={error} />
      {missing.length > 0 && (
        <p class="error-note" data-tone="warning">
          Requests are missing from {listSome(missing)}.
        </p>
      )}
      {!isRead && <Loading what="requests" />}
      {requests.length > 0 && (
        <Table isStacked label="Requests" columns={columns} rows={requests} keyOf={({ key }) => String(key)} />
      )}
      {hasMore && (
        <p class="muted">These are the newest {formatCount(requests.length, 'request')}. Search to find older ones.</p>
      )}
      {isRead && requests.length === 0 && <Empty title={query.search ? 'No request matches' : 'No requests yet'} />}
    </>
  )
}
