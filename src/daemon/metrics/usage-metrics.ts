import { TimeSlice } from '#base/time-slice.js'
import type { ClusterUsage } from '#manager/monitoring/usage/cluster-usage.js'
import type { UsageItemJson } from '#model/monitoring/usage.js'
import { MetricsWriter } from './metrics-writer.js'

/** The most services, and the most nodes, that get series. Tasks get none, because their ids keep changing. */
export const itemsMax = 5_000

const gauges: Record<string, { help: string; read: (item: UsageItemJson) => number | null }> = {
  running_tasks: { help: 'The number of tasks that have started', read: (item) => item.Tasks },
  measured_tasks: { help: 'The number of tasks with fresh figures', read: (item) => item.MeasuredTasks },
  cpu_usage_cores: { help: 'The CPUs that the measured tasks use', read: (item) => item.Usage.CPUs },
  cpu_reserved_cores: { help: 'The CPUs that the tasks reserve', read: (item) => item.Reserved.CPUs },
  memory_usage_bytes: {
    help: 'The memory that the measured tasks use, without the cache that the kernel can free at once',
    read: (item) => item.Usage.MemoryBytes,
  },
  memory_reserved_bytes: { help: 'The memory that the tasks reserve', read: (item) => item.Reserved.MemoryBytes },
  network_receive_bytes_per_second: {
    help: 'The rate at which the measured tasks receive',
    read: (item) => item.Usage.ReceivedBytesPerSecond,
  },
  network_transmit_bytes_per_second: {
    help: 'The rate at which the measured tasks send',
    read: (item) => item.Usage.SentBytesPerSecond,
  },
}

const kinds = ['service', 'node'] as const

export const helps: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    kinds.flatMap((kind) => Object.entries(gauges).map(([name, { help }]) => [`swarm_${kind}_${name}`, help])),
  ),
  swarm_usage_omitted: 'The number of services or nodes without series',
}

/** The usage of the swarm's services and nodes. A figure that is missing has no sample. */
export async function usageMetrics(usage: Pick<ClusterUsage, 'describe'>): Promise<string> {
  const writer = new MetricsWriter(helps)
  const slice = new TimeSlice()
  for (const kind of kinds) {
    const { Items: items } = await usage.describe({ scope: `${kind}s`, services: [], nodes: [], history: false })
    writer.add('swarm_usage_omitted', { kind }, Math.max(0, items.length - itemsMax))
    for (const item of items.slice(0, itemsMax)) {
      const labels = { [`${kind}_id`]: item.ID, [`${kind}_name`]: item.Name }
      for (const [name, { read }] of Object.entries(gauges)) {
        const value = read(item)
        if (value !== null) writer.add(`swarm_${kind}_${name}`, labels, value)
      }
      await slice.pause()
    }
  }
  return writer.text()
}
