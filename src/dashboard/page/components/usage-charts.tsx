import type { VNode } from 'preact'
import type { UsageItemJson } from '#model/monitoring/usage.js'
import { formatBytes, formatPercent } from '../format.js'
import { binaryUnitOf, listPoints } from './chart-points.js'
import { Chart, type ChartSeries } from './chart.js'

/** The pause between two readings of the figures. */
export const usageEveryMs = 3_000

/** The CPU and memory of a service, task or node. A node's limit is its size, which would flatten the lines. */
export function UsageCharts({ item, showsLimit = true }: { item: UsageItemJson; showsLimit?: boolean }): VNode {
  const shown = showsLimit ? item : { ...item, Limit: { CPUs: 0, MemoryBytes: 0 } }
  return (
    <>
      <UsageChart title="CPU" item={shown} figure="CPUs" format={formatPercent} />
      <UsageChart title="Memory" item={shown} figure="MemoryBytes" format={formatBytes} />
    </>
  )
}

interface UsageChartProps {
  title: string
  item: UsageItemJson
  figure: 'CPUs' | 'MemoryBytes'
  format(value: number): string
}

function UsageChart({ title, item, figure, format }: UsageChartProps): VNode {
  const { times, values } = listPoints(item.History, figure)
  const largest = Math.max(item.Reserved[figure], item.Limit[figure], ...values.map(Number))
  const unit = figure === 'CPUs' ? 1 : binaryUnitOf(largest)
  const createReference = (label: string, amount: number, color: 'accent' | 'bad'): ChartSeries[] =>
    amount > 0 ? [{ label, color, isReference: true, values: times.map(() => amount / unit) }] : []
  const series = [
    { label: 'Used', values: values.map((value) => value && value / unit) },
    ...createReference('Reserved', item.Reserved[figure], 'accent'),
    ...createReference('Limit', item.Limit[figure], 'bad'),
  ]
  return <Chart key={unit} title={title} times={times} series={series} format={(value) => format(value * unit)} />
}
