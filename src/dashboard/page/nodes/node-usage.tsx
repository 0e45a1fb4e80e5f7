import type { VNode } from 'preact'
import type { AmountsJson, UsageItemJson } from '#model/monitoring/usage.js'
import { listPoints } from '../components/chart-points.js'
import { Chart } from '../components/chart.js'
import { Section } from '../components/layout.js'
import { Meter } from '../components/status.js'
import { UsageCharts, usageEveryMs } from '../components/usage-charts.js'
import { formatBytes } from '../format.js'
import { useCall } from '../live/hooks.js'
import { paths } from '../paths.js'
import { HostMeters } from './host-meters.js'

type Resource = keyof AmountsJson

const formats: Record<Resource, (amount: number) => string> = {
  CPUs: (cpus) => String(Number(cpus.toFixed(2))),
  MemoryBytes: formatBytes,
}

/** The tasks' use as a bar, and their reservations as a mark on it. */
function ResourceMeter({ resource, item }: { resource: Resource; item: UsageItemJson | undefined }): VNode {
  const [format, used, limit] = [formats[resource], item?.Usage[resource] ?? null, item?.Limit[resource] ?? 0]
  if (!item || limit === 0) return <span class="muted">–</span>
  const reserved = item.Reserved[resource]
  return (
    <div class="node-meter">
      <Meter
        label={`${used === null ? '–' : format(used)} of ${format(limit)}`}
        share={(used ?? 0) / limit}
        mark={reserved / limit}
        text={reserved > 0 ? `${format(reserved)} reserved` : ''}
      />
    </div>
  )
}

export function NodeUsage({ nodeId }: { nodeId: string }): VNode {
  const query = { scope: 'nodes', services: [], nodes: [nodeId], history: true } as const
  const { value, error } = useCall('state.usage', query, { everyMs: usageEveryMs })
  const item = value?.Items[0]
  const missing = value?.MissingNodes[0]
  const note = error ?? (missing && `${missing.Name} ${missing.Reason}`)
  const history = item?.History
  const { times } = listPoints(history, 'MemoryBytes')
  const valuesOf = (figure: 'ReceivedBytesPerSecond' | 'SentBytesPerSecond'): (number | null)[] =>
    history?.[figure].slice(-times.length) ?? []
  return (
    <>
      <Section
        title="Host"
        aside={
          item && !item.Host ? 'No recent metrics from this host' : 'All processes, and the disk of the data directory'
        }
      >
        <div class="card padded host-resources">
          <HostMeters host={item?.Host} />
        </div>
      </Section>
      <Section
        title="Usage of tasks"
        aside={
          <>
            {note ?? 'Sum of all tasks, last hour'}
            <a href={paths.usage({ hours: '168', node: nodeId })}>Last week</a>
          </>
        }
      >
        <div class="card padded node-resources">
          {(['CPUs', 'MemoryBytes'] as const).map((resource) => (
            <div key={resource}>
              <h3>{resource === 'CPUs' ? 'CPUs' : 'Memory'}</h3>
              <ResourceMeter resource={resource} item={item} />
              {item && item.Limit[resource] > 0 && (
                <p class="muted">
                  {formats[resource](Math.max(0, item.Limit[resource] - item.Reserved[resource]))} left to reserve
                </p>
              )}
            </div>
          ))}
        </div>
        {item && times.length > 0 && (
          <div class="grid charts">
            <UsageCharts item={item} showsLimit={false} />
            <Chart
              title="Network"
              times={times}
              series={[
                { label: 'In', values: valuesOf('ReceivedBytesPerSecond') },
                { label: 'Out', values: valuesOf('SentBytesPerSecond'), color: 'good' },
              ]}
              format={(bytes) => `${formatBytes(bytes)}/s`}
            />
          </div>
        )}
      </Section>
    </>
  )
}
