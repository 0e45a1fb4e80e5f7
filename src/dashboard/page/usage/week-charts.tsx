import type { VNode } from 'preact'
import type { PeriodUsageJson, WeekJson } from '#model/monitoring/usage-week.js'
import { binaryUnitOf } from '../components/chart-points.js'
import { Chart } from '../components/chart.js'
import { formatBytes, formatPercent } from '../format.js'

export const weekColors = ['busy', 'good', 'warning', 'bad', 'muted'] as const

/** A line for each item, and a mark for each of its deployments. */
export function WeekCharts({ week: { Since, StepSeconds, Items } }: { week: WeekJson }): VNode {
  const items = Items.slice(0, weekColors.length)
  const startSeconds = Date.parse(Since) / 1_000
  const times = items[0]?.History?.map((_point, at) => startSeconds + at * StepSeconds) ?? []
  const draw = (
    title: string,
    read: (point: PeriodUsageJson) => number | null,
    format: (value: number) => string,
  ): VNode => {
    const series = items.map(({ Name, History = [], Deployments }, at) => ({
      label: Name,
      color: weekColors[at] ?? 'muted',
      values: History.map((point) => point && read(point)),
      marks: Deployments.map((time) => Date.parse(time) / 1_000),
    }))
    return <Chart key={`${title} ${unit}`} title={title} times={times} series={series} format={format} />
  }
  const unit = binaryUnitOf(Math.max(...items.map(({ PeakMemoryBytes }) => PeakMemoryBytes ?? 0)))
  const formatCount = (count: number): string => Number(count.toPrecision(3)).toLocaleString('en')
  return (
    <>
      <div class="grid charts week">
        {draw(
          'Peak memory',
          ({ PeakMemoryBytes: bytes }) => bytes && bytes / unit,
          (value) => formatBytes(value * unit),
        )}
        {draw('Mean CPU', ({ CPUs }) => CPUs, formatPercent)}
        {items.some(({ Requests }) => Requests > 0) &&
          draw(`Requests in ${StepSeconds / 60} min`, ({ Requests }) => Requests, formatCount)}
        {items.some(({ Restarts }) => Restarts > 0) &&
          draw(`Restarts in ${StepSeconds / 60} min`, ({ Restarts }) => Restarts, formatCount)}
      </div>
      {items.some(({ Deployments }) => Deployments.length > 0) && (
        <p class="muted week-note">A dashed line is a deployment of the service with that colour.</p>
      )}
    </>
  )
}
