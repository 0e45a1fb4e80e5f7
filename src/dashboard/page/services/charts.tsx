import type { VNode } from 'preact'
import type { UsageHistoryJson } from '#model/monitoring/usage.js'
import { listPoints } from '../components/chart-points.js'
import { Chart, type ChartSeries } from '../components/chart.js'
import { ErrorNote, Loading, Section } from '../components/layout.js'
import { UsageCharts, usageEveryMs } from '../components/usage-charts.js'
import { useCall } from '../live/hooks.js'
import { paths } from '../paths.js'

export function Charts({ id }: { id: string }): VNode | null {
  const query = { scope: 'services', services: [id], nodes: [], history: true } as const
  const { value, error } = useCall('state.usage', query, { everyMs: usageEveryMs })
  if (!value && error === undefined) return <Loading what="the usage" />
  const item = value?.Items[0]
  const hasFigures = item?.History?.MemoryBytes.some(Boolean)
  if (!hasFigures && item?.Requests === undefined && error === undefined) return null
  const missing = value?.MissingNodes.map(({ Name }) => Name) ?? []
  const aside = missing.length > 0 ? `No metrics from ${missing.slice(0, 5).join(', ')}` : 'Sum of all tasks, last hour'
  return (
    <Section
      title="Usage"
      aside={
        <>
          {aside}
          {item && <a href={paths.usage({ hours: '168', service: item.Name })}>Last week</a>}
        </>
      }
    >
      <ErrorNote error={error} />
      {item && (
        <div class="grid charts">
          <UsageCharts item={item} />
          {item.History?.RequestsPerSecond?.some((point) => point !== null) && <RequestChart history={item.History} />}
        </div>
      )}
    </Section>
  )
}

function RequestChart({ history }: { history: UsageHistoryJson }): VNode {
  const { times, values } = listPoints(history, 'RequestsPerSecond')
  const series: ChartSeries[] = [
    { label: 'All', values },
    { label: 'Failed', color: 'bad', values: history.FailedRequestsPerSecond?.slice(-times.length) ?? [] },
  ]
  return (
    <Chart
      title="Requests"
      times={times}
      series={series}
      format={(perSecond) => `${Number(perSecond.toPrecision(3))}/s`}
    />
  )
}
