import { readFileSync, readlinkSync, statfsSync, statSync } from 'node:fs'
import { basename } from 'node:path'
import { nextTurn } from '#base/time-slice.js'
import type { ContainerBlkioStats, ContainerNetworkStats, ContainerStatsResponse } from '#model/engine-api/stats.js'
import { readCpuTicks } from '#sys/cpu-ticks.js'
import type { Container } from '#engine/containers/container.js'
import type { Engine } from '#engine/containers/engine.js'
import { unpackDevice } from '#engine/kernel/mknod.js'
import { parseNetDev } from '#engine/containers/view/stats.js'
import type { LayerSizes } from './layer-sizes.js'
import { MetricsWriter, type Labels } from './metrics-writer.js'

/** How many containers are read in one turn of the event loop. */
const turnMax = 10
const never = new AbortController().signal

/**
 * The usage of each running container and of the whole host, with cAdvisor's names, so that dashboards made for it work
 * (github.com/google/cadvisor, docs/storage/prometheus.md).
 */
export async function containerMetrics(
  engine: Pick<Engine, 'all' | 'stats' | 'taskStates' | 'context'>,
  dataRoot: string,
  layers: LayerSizes,
): Promise<string> {
  const writer = new MetricsWriter()
  const { host, clock } = engine.context
  writer.add('machine_cpu_cores', {}, host.cpus)
  writer.add('machine_memory_bytes', {}, host.memoryBytes)
  const { device: dataDevice, diskBytes } = addHost(writer, dataRoot)
  const sizes = layers.knownSizes([...engine.all()].filter(({ isUp }) => isUp).map(({ id }) => id))
  let inTurn = 0
  for (const container of engine.all()) {
    if (!container.isUp) continue
    if (++inTurn > turnMax) {
      inTurn = 1
      await nextTurn()
    }
    try {
      for await (const sample of engine.stats(container.id, { once: true, oneShot: true }, never)) {
        const labels = labelsOf(container)
        writer.add('container_last_seen', labels, Math.floor(clock.nowMs() / 1000))
        addContainer(writer, container, labels, sample)
        addTransfers(writer, labels, dataDevice, sample.blkio_stats ?? {})
        const size = sizes.get(container.id)
        if (size !== undefined) {
          writer.add('container_fs_usage_bytes', { ...labels, device: dataDevice }, size)
          writer.add('container_fs_limit_bytes', { ...labels, device: dataDevice }, diskBytes)
        }
        for (const [state, count] of Object.entries(engine.taskStates(container.id)))
          writer.add('container_tasks_state', { ...labels, state }, Number(count))
      }
    } catch {
      // It was removed meanwhile.
    }
  }
  return writer.text()
}

function labelsOf({ id, name, record }: Container): Labels {
  const labels: Record<string, string> = { id: `/docker/${id}`, image: record.imageRef, name }
  for (const [key, value] of Object.entries(record.config.Labels ?? {}))
    labels[`container_label_${key.replace(/[^a-zA-Z0-9_]/g, '_')}`] = value
  return labels
}

function addContainer(
  writer: MetricsWriter,
  { record }: Container,
  labels: Labels,
  { cpu_stats: cpu, memory_stats: memory, pids_stats: pids, networks }: ContainerStatsResponse,
): void {
  writer.add('container_start_time_seconds', labels, Math.floor(record.state.startedMs / 1000))
  addCpu(writer, labels, {
    total: cpu?.cpu_usage?.total_usage ?? 0,
    user: cpu?.cpu_usage?.usage_in_usermode ?? 0,
    system: cpu?.cpu_usage?.usage_in_kernelmode ?? 0,
  })
  const { periods = 0, throttled_periods: throttled = 0, throttled_time: throttledNs = 0 } = cpu?.throttling_data ?? {}
  writer.add('container_cpu_cfs_periods_total', labels, periods)
  writer.add('container_cpu_cfs_throttled_periods_total', labels, throttled)
  writer.add('container_cpu_cfs_throttled_seconds_total', labels, throttledNs / 1e9)

  const usage = memory?.usage ?? 0
  const details = memory?.stats ?? {}
  /** Reads the key of cgroup v1, or else the key of cgroup v2. */
  const detail = (first: string, second: string): number => details[first] ?? details[second] ?? 0
  const inactive = detail('total_inactive_file', 'inactive_file')
  writer.add('container_memory_usage_bytes', labels, usage)
  writer.add('container_memory_working_set_bytes', labels, Math.max(0, usage - inactive))
  writer.add('container_memory_rss', labels, detail('total_rss', 'anon'))
  writer.add('container_memory_cache', labels, detail('total_cache', 'file'))
  writer.add('container_memory_mapped_file', labels, detail('total_mapped_file', 'file_mapped'))
  writer.add('container_memory_swap', labels, detail('total_swap', 'swap'))
  if (memory?.max_usage != null) writer.add('container_memory_max_usage_bytes', labels, memory.max_usage)
  writer.add('container_memory_failcnt', labels, memory?.failcnt ?? 0)
  writer.add('container_threads', labels, pids?.current ?? 0)

  const {
    Memory = 0,
    MemoryReservation = 0,
    MemorySwap = 0,
    CpuShares = 0,
    CpuPeriod,
    CpuQuota,
    NanoCpus = 0,
  } = record.hostConfig
  writer.add('container_spec_memory_limit_bytes', labels, Memory)
  writer.add('container_spec_memory_reservation_limit_bytes', labels, MemoryReservation)
  writer.add('container_spec_memory_swap_limit_bytes', labels, Math.max(0, MemorySwap - Memory))
  writer.add('container_spec_cpu_shares', labels, CpuShares || 1024)
  const period = CpuPeriod || 100_000
  const quota = NanoCpus > 0 ? Math.round((NanoCpus / 1e9) * period) : CpuQuota
  writer.add('container_spec_cpu_period', labels, period)
  if (quota) writer.add('container_spec_cpu_quota', labels, quota)

  addNetworks(writer, labels, (networks ?? {}) as Record<string, ContainerNetworkStats>)
}

function addCpu(
  writer: MetricsWriter,
  labels: Labels,
  { total, user, system }: { total: number; user: number; system: number },
): void {
  writer.add('container_cpu_usage_seconds_total', { ...labels, cpu: 'total' }, total / 1e9)
  writer.add('container_cpu_user_seconds_total', labels, user / 1e9)
  writer.add('container_cpu_system_seconds_total', labels, system / 1e9)
}

/**
 * Always writes both the reads and the writes of a device, because dashboards add them up. The kernel lists a device
 * only after its first use, so a container that has used none gets zeros for the device of the data directory.
 */
function addTransfers(
  writer: MetricsWriter,
  labels: Labels,
  dataDevice: string,
  { io_service_bytes_recursive: bytes, io_serviced_recursive: counts }: ContainerBlkioStats,
): void {
  for (const [infix, entries] of [
    ['_bytes', bytes],
    ['', counts],
  ] as const) {
    const devices = new Map<string, { read: number; write: number }>()
    for (const { major = 0, minor = 0, op = '', value = 0 } of entries ?? []) {
      const operation = op.toLowerCase()
      if (operation !== 'read' && operation !== 'write') continue
      const name = deviceName(major, minor)
      const used = devices.get(name) ?? { read: 0, write: 0 }
      devices.set(name, { ...used, [operation]: value })
    }
    if (devices.size === 0) devices.set(dataDevice, { read: 0, write: 0 })
    for (const [device, { read, write }] of devices) {
      writer.add(`container_fs_reads${infix}_total`, { ...labels, device }, read)
      writer.add(`container_fs_writes${infix}_total`, { ...labels, device }, write)
    }
  }
}

function addNetworks(writer: MetricsWriter, labels: Labels, networks: Record<string, ContainerNetworkStats>): void {
  for (const [name, one] of Object.entries(networks)) {
    const own = { ...labels, interface: name }
    writer.add('container_network_receive_bytes_total', own, one.rx_bytes ?? 0)
    writer.add('container_network_receive_packets_total', own, one.rx_packets ?? 0)
    writer.add('container_network_receive_errors_total', own, one.rx_errors ?? 0)
    writer.add('container_network_receive_packets_dropped_total', own, one.rx_dropped ?? 0)
    writer.add('container_network_transmit_bytes_total', own, one.tx_bytes ?? 0)
    writer.add('container_network_transmit_packets_total', own, one.tx_packets ?? 0)
    writer.add('container_network_transmit_errors_total', own, one.tx_errors ?? 0)
    writer.add('container_network_transmit_packets_dropped_total', own, one.tx_dropped ?? 0)
  }
}

const nsPerTick = 10_000_000

/** The host, which cAdvisor shows as the container `/`. Returns the disk of the data directory. */
function addHost(writer: MetricsWriter, dataRoot: string): { device: string; diskBytes: number } {
  const labels = { id: '/' }
  const { user, system } = readCpuTicks()
  addCpu(writer, labels, { total: (user + system) * nsPerTick, user: user * nsPerTick, system: system * nsPerTick })
  const memory = new Map(
    [...readFileSync('/proc/meminfo', 'utf8').matchAll(/^(.+?):\s+(\d+) kB$/gm)].map(([, key = '', kib]) => [
      key,
      Number(kib) * 1024,
    ]),
  )
  const used = (memory.get('MemTotal') ?? 0) - (memory.get('MemFree') ?? 0)
  writer.add('container_memory_usage_bytes', labels, used)
  writer.add('container_memory_working_set_bytes', labels, Math.max(0, used - (memory.get('Inactive(file)') ?? 0)))
  const { bsize, blocks, bfree } = statfsSync(dataRoot)
  const { major, minor } = unpackDevice(statSync(dataRoot).dev)
  const device = deviceName(major, minor)
  writer.add('container_fs_limit_bytes', { ...labels, device }, blocks * bsize)
  writer.add('container_fs_usage_bytes', { ...labels, device }, (blocks - bfree) * bsize)
  addNetworks(writer, labels, parseNetDev(readFileSync('/proc/net/dev', 'latin1')))
  return { device, diskBytes: blocks * bsize }
}

const deviceNames = new Map<string, string>()

/** `/dev/sda`. For a device without a node, its numbers. */
function deviceName(major: number, minor: number): string {
  const numbers = `${major}:${minor}`
  let name = deviceNames.get(numbers)
  if (name === undefined) {
    try {
      name = `/dev/${basename(readlinkSync(`/sys/dev/block/${numbers}`))}`
    } catch {
      name = numbers
    }
    deviceNames.set(numbers, name)
  }
  return name
}
