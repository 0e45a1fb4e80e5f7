import type { VNode } from 'preact'
import { describeLoss, losesEverything, type DataProtection } from '#model/data/protection.js'
import { formatName } from '../../format-name.js'
import { filterRows } from '../components/filter.js'
import { ErrorNote, Loading, Section } from '../components/layout.js'
import { Badge } from '../components/status.js'
import { Table, type Column } from '../components/table.js'
import { Checked } from '../components/time.js'
import { useCall } from '../live/hooks.js'
import type { PageProps } from '../page.js'
import { paths } from '../paths.js'
import { HostLosses, listLossRows, useForecast } from './host-losses.js'

const everyMs = 5_000

const serviceColumn: Column<DataProtection> = {
  title: 'Service',
  render: ({ Service }) => <a href={paths.service(Service)}>{Service}</a>,
}

const columns: Column<DataProtection>[] = [
  {
    title: 'Data',
    render: ({ Data }) => (
      <span class="cell-name" title={Data}>
        {formatName(Data)}
      </span>
    ),
  },
  { title: 'Node', render: ({ NodeName }) => NodeName },
  {
    title: 'Would lose',
    render: (row) => (losesEverything(row) ? <Badge tone="warning" label={describeLoss(row)} /> : describeLoss(row)),
  },
  { title: 'Protection', render: ({ Details }) => <span class="muted">{Details.join('; ')}</span> },
]

interface ProtectionProps {
  /** These two are absent for all services. A service outside of stacks stands for its stack. */
  service?: string
  stack?: string
  query?: PageProps['query']
}

/** What the loss of a host would do to the stacks, and would cost of their data. */
export function Protection({ service, stack, query }: ProtectionProps): VNode | null {
  const { value: all, error } = useCall('volumes.protection', { service }, { everyMs })
  const status = useForecast(stack)
  if (!all && error === undefined) return <Loading what="the data at risk" />
  const rows = query
    ? filterRows(all ?? [], query, ({ Service, Data, NodeName }) => `${Data} ${NodeName} ${Service}`)
    : (all ?? [])
  const allLosses = listLossRows(status.value?.Stacks ?? [])
  const losses = query
    ? filterRows(allLosses, query, (row) => `${row.stack.Name} ${row.loss.Hosts.join(' ')}`)
    : allLosses
  if (rows.length + losses.length === 0 && error === undefined) return null
  return (
    <Section title="If a host is lost" aside={<Checked at={status.atMs} />}>
      <ErrorNote error={error ?? status.error} />
      {losses.length > 0 && <HostLosses rows={losses} />}
      {rows.length > 0 && (
        <Table
          isStacked
          label="Data at risk"
          columns={service === undefined ? [serviceColumn, ...columns] : columns}
          rows={rows}
          keyOf={({ Service, Data, NodeID }) => `${Service} ${NodeID} ${Data}`}
        />
      )}
    </Section>
  )
}
