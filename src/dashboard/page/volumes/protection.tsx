import type { VNode } from 'preact'
import { describeLoss, losesEverything, type DataProtection } from '#model/data/protection.js'
import { filterRows } from '../components/filter.js'
import { ErrorNote, Loading, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { useCall } from '../live/hooks.js'
import type { PageProps } from '../page.js'
import { paths } from '../paths.js'

const everyMs = 5_000

const serviceColumn: Column<DataProtection> = {
  title: 'Service',
  render: ({ Service }) => <a href={paths.service(Service)}>{Service}</a>,
}

const columns: Column<DataProtection>[] = [
  { title: 'Data', render: ({ Data }) => <span class="cell-name">{Data}</span> },
  { title: 'Node', render: ({ NodeName }) => NodeName },
  {
    title: 'Would lose',
    render: (row) => (losesEverything(row) ? <Badge tone="warning" label={describeLoss(row)} /> : describeLoss(row)),
  },
  { title: 'Protection', render: ({ Details }) => <span class="muted">{Details.join('; ')}</span> },
]

/** What the loss of a host would cost now, for the data of one service or of all. */
export function Protection({ service, query }: { service?: string; query?: PageProps['query'] }): VNode | null {
  const { value: all, error } = useCall('volumes.protection', { service }, { everyMs })
  if (!all && error === undefined) return <Loading what="the data at risk" />
  const rows = query
    ? filterRows(all ?? [], query, ({ Service, Data, NodeName }) => `${Data} ${NodeName} ${Service}`)
    : (all ?? [])
  if (rows.length === 0 && error === undefined) return null
  return (
    <Section title="If a host is lost">
      <ErrorNote error={error} />
      <Table
        isStacked
        label="Data at risk"
        columns={service === undefined ? [serviceColumn, ...columns] : columns}
        rows={rows}
        keyOf={({ Service, Data, NodeID }) => `${Service} ${NodeID} ${Data}`}
      />
    </Section>
  )
}
