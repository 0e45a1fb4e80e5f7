import type { VNode } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { RequestsJson } from '#model/monitoring/request-figures.js'
import { Chart, type ChartSeries } from '../components/chart.js'
import { ErrorNote, Section } from '../components/layout.js'
import { UsageCharts, usageEveryMs } from '../components/usage-charts.js'
import { useCall } from '../live/hooks.js'

const requestPointsMax = 1_200

export function Charts({ id }: { id: string }): VNode | null {
  const query = { scope: 'services', services: [id], nodes: [], history: true } as const
  const { value, error } = useCall('state.usage', query, { everyMs: usageEveryMs })
  const item = value?.Items[0]
  const hasFigures = item?.History?.MemoryBytes.some(Boolean)
  if (!hasFigures && item?.Requests === undefined && error === undefined) return null
  const missing = value?.MissingNodes.map(({ Name }) => Name) ?? []
  const aside = missing.length > 0 ? `No metrics from ${missing.slice(0, 5).join(', ')}` : 'Sum of all tasks, last hour'
  return (
    <Section title="Usage" aside={aside}>
      <ErrorNote error={error} />
      {value && item && (
        <div class="grid charts">
          <UsageCharts item={item} />
          {item.Requests !== undefined && <RequestChart readAt={value.Read} requests={item.Requests} />}
        </div>
      )}
    </Section>
  )
}

/** The managers keep no history of requests, so the chart begins when the page opens. */
function RequestChart({ readAt, requests }: { readAt: string; requests: RequestsJson | null }): VNode {
  const [points, setPoints] = useState<{ seconds: number; requests: RequestsJson | null }[]>([])
  useEffect(() => {
    const seconds = Date.parse(readAt) / 1000
    setPoints((old) =>
      [...old.filter((point) => point.seconds < seconds), { seconds, requests }].slice(-requestPointsMax),
    )
  }, [readAt])
  const series: ChartSeries[] = [
    { label: 'All', values: points.map((point) => point.requests?.PerSecond ?? null) },
    { label: 'Failed', color: 'bad', values: points.map((point) => point.requests?.FailedPerSecond ?? null) },
  ]
  return (
    <Chart
      title="Requests, since this page was opened"
      times={points.map(({ seconds }) => seconds)}
      series={series}
      format={(perSecond) => `${Number(perSecond.toPrecision(3))}/s`}
    />
  )
}
