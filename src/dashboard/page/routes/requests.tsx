import type { VNode } from 'preact'
import type { RequestsJson } from '#model/monitoring/request-figures.js'
import type { UsageItemJson } from '#model/monitoring/usage.js'
import { ErrorNote, Loading, Section } from '../components/layout.js'
import { Table, type Column } from '../components/table.js'
import { formatPercent } from '../format.js'
import { useCall } from '../live/hooks.js'
import { paths } from '../paths.js'

const everyMs = 2_000

function defineFigure(title: string, format: (figures: RequestsJson) => string): Column<UsageItemJson> {
  return { title, isNumber: true, render: ({ Requests: figures }) => (figures ? format(figures) : '–') }
}

const columns: Column<UsageItemJson>[] = [
  { title: 'Service', render: ({ Name }) => <a href={paths.service(Name)}>{Name}</a> },
  defineFigure('Per second', ({ PerSecond }) => PerSecond.toLocaleString('en', { maximumFractionDigits: 1 })),
  defineFigure('Failed', ({ PerSecond, FailedPerSecond }) =>
    PerSecond > 0 ? formatPercent(FailedPerSecond / PerSecond) : '–',
  ),
  defineFigure('Latency', ({ LatencySeconds }) =>
    LatencySeconds === null ? '–' : `${Math.ceil(LatencySeconds * 1000)} ms`,
  ),
  { ...defineFigure('Open', ({ Open }) => Open.toLocaleString('en')), isOptional: true },
  { ...defineFigure('Total', ({ Total }) => Total.toLocaleString('en')), isOptional: true },
]

/** The managers count requests by service, not by route. */
export function Requests({ serviceIds }: { serviceIds: ReadonlySet<string> }): VNode {
  const query = { scope: 'services', services: [], nodes: [], history: false } as const
  const { value, error } = useCall('state.usage', query, { everyMs })
  const rows = value?.Items.filter(({ ID }) => serviceIds.has(ID)) ?? []
  return (
    <Section title="Requests" aside="All routes of a service together">
      <ErrorNote error={error} />
      {!value && error === undefined && <Loading what="requests" />}
      {value && error === undefined && (
        <Table label="Requests by service" columns={columns} rows={rows} keyOf={({ ID }) => ID} />
      )}
    </Section>
  )
}
