import type { VNode } from 'preact'
import type { WeekItemJson, WeekScope } from '#model/monitoring/usage-week.js'
import { Table, type Column } from '../components/table.js'
import { formatMinute } from '../components/time.js'
import { formatBytes, formatDuration, formatPercent } from '../format.js'
import { paths } from '../paths.js'

type Row = WeekItemJson

function figure(title: string, read: (row: Row) => number | null, format: (value: number) => string): Column<Row> {
  const render = (row: Row): string => {
    const value = read(row)
    return value === null ? '–' : format(value)
  }
  return { title, render, isNumber: true }
}

const optional = (column: Column<Row>): Column<Row> => ({ ...column, isOptional: true })
const formatWhole = (count: number): string => count.toLocaleString('en')

const figures: Column<Row>[] = [
  figure('Peak memory', (row) => (row.PeakMemoryAt === null ? null : row.PeakMemoryBytes), formatBytes),
  { title: 'At', render: ({ PeakMemoryAt: at }) => (at === null ? '–' : formatMinute(at)) },
  optional(figure('Mean memory', (row) => row.MemoryBytes, formatBytes)),
  optional(figure('Peak CPU', (row) => row.PeakCPUs, formatPercent)),
  optional(figure('Mean CPU', (row) => row.CPUs, formatPercent)),
  optional(figure('Restarts', (row) => row.Restarts, formatWhole)),
  optional(figure('OOM kills', (row) => row.OutOfMemoryKills, formatWhole)),
  optional(figure('Requests', (row) => row.Requests, formatWhole)),
  optional(figure('Measured', (row) => row.MeasuredSeconds * 1_000, formatDuration)),
]

const lastColumns: Record<WeekScope, Column<Row>> = {
  services: optional(figure('Deployments', (row) => row.Deployments.length, formatWhole)),
  nodes: optional(figure('Peak of the host', (row) => row.PeakHostMemoryBytes, formatBytes)),
}

/** A name leads to the charts of that service or node alone. */
export function WeekTable({ scope, items, hours }: { scope: WeekScope; items: readonly Row[]; hours: string }): VNode {
  const renderName = ({ ID, Name }: Row): VNode => (
    <a href={paths.usage({ hours, ...(scope === 'nodes' ? { node: ID } : { service: Name }) })}>{Name}</a>
  )
  const columns = [{ title: 'Name', render: renderName }, ...figures, lastColumns[scope]]
  return <Table label={`Usage of ${scope}`} columns={columns} rows={items} keyOf={({ ID }) => ID} />
}
