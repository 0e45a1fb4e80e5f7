import { strict as assert } from 'node:assert'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Container } from '#engine/containers/container.js'
import type { ContainerStatsResponse } from '#model/engine-api/stats.js'
import { containerMetrics } from '#daemon/metrics/container-metrics.js'
import { taskStates } from '#engine/containers/view/task-states.js'
import { LayerSizes } from '#daemon/metrics/layer-sizes.js'
import { ManualClock } from '#test/support/clocks/manual-clock.js'
import { helps as healthHelps } from '#daemon/metrics/health-metrics.js'
import { help } from '#daemon/metrics/metrics-writer.js'

const examples = join(import.meta.dirname, '../../../examples/monitoring')

/** A sample as the engine reads it with version 2 of cgroups. */
const sample: ContainerStatsResponse = {
  cpu_stats: {
    cpu_usage: { total_usage: 3e9, usage_in_usermode: 2e9, usage_in_kernelmode: 1e9 },
    throttling_data: { periods: 10, throttled_periods: 2, throttled_time: 5e8 },
  },
  memory_stats: { usage: 1000, stats: { inactive_file: 300, anon: 500, file: 400 }, limit: 5000 },
  pids_stats: { current: 4 },
  blkio_stats: { io_service_bytes_recursive: [{ major: 4095, minor: 1, op: 'read', value: 77 }] },
  networks: { eth0: { rx_bytes: 11, tx_bytes: 22 } },
}

type Metered = Parameters<typeof containerMetrics>[0]

function engineWith(count: number): Metered {
  const containers = Array.from({ length: count }, (_, index) => ({
    id: `${index}`.padStart(64, '0'),
    name: `web${index}`,
    isUp: index !== 1,
    record: {
      imageRef: 'nginx:1',
      config: { Labels: { 'com.docker.swarm.service.name': 'web', quoted: 'a "b" \\ c\nd' } },
      hostConfig: { Memory: 5000, NanoCpus: 5e8 },
      state: { startedMs: 1_700_000_000_500 },
    },
  })) as unknown as Container[]
  return {
    all: () => containers,
    context: { host: { cpus: 2, memoryBytes: 4096 }, clock: { nowMs: () => 1_700_000_100_000 } },
    taskStates: () => taskStates([process.pid]),
    stats: async function* () {
      yield sample
    },
  } as unknown as Metered
}

const noSizes = (): LayerSizes => new LayerSizes(new ManualClock(), () => Promise.resolve(undefined))

describe('the metrics of containers', () => {
  it('have the size of the writable layer, which is measured in the background once a minute', async () => {
    const clock = new ManualClock()
    let bytes = 0
    const layers = new LayerSizes(clock, () => Promise.resolve((bytes += 100)))
    const size = async (): Promise<string | undefined> =>
      /^container_fs_usage_bytes\{.*name="web0".* (\d+)$/m.exec(await containerMetrics(engineWith(2), '/', layers))?.[1]
    assert.deepEqual([await size(), await size(), await size()], [undefined, '100', '100'])
    await clock.advance(60_000)
    assert.deepEqual([await size(), await size()], ['100', '200'])
  })

  it('have the names and labels that dashboards for cAdvisor ask for', async () => {
    const text = await containerMetrics(engineWith(2), '/', noSizes())
    const own = `id="/docker/${'0'.repeat(64)}",image="nginx:1",name="web0",container_label_com_docker_swarm_service_name="web",container_label_quoted="a \\"b\\" \\\\ c\\nd"`
    for (const [name, value, more = ''] of [
      ['container_cpu_usage_seconds_total', '3', ',cpu="total"'],
      ['container_cpu_cfs_throttled_seconds_total', '0.5'],
      ['container_memory_usage_bytes', '1000'],
      ['container_memory_working_set_bytes', '700'],
      ['container_memory_rss', '500'],
      ['container_memory_cache', '400'],
      ['container_spec_memory_limit_bytes', '5000'],
      ['container_spec_cpu_quota', '50000'],
      ['container_fs_reads_bytes_total', '77', ',device="4095:1"'],
      // Dashboards add both up, which gives nothing if one is missing.
      ['container_fs_writes_bytes_total', '0', ',device="4095:1"'],
      ['container_tasks_state', '0', ',state="stopped"'],
      ['container_tasks_state', '1', ',state="running"'],
      ['container_network_receive_bytes_total', '11', ',interface="eth0"'],
      ['container_start_time_seconds', '1700000000'],
      ['container_last_seen', '1700000100'],
    ])
      assert(text.includes(`\n${name}{${own}${more}} ${value}\n`), `${name} is missing in\n${text}`)
    assert.match(text, /^container_fs_reads_total\{id="\/docker.* 0$/m, 'a container that has read nothing yet')
    assert(!text.includes('name="web1"'), 'a stopped container uses nothing')
    assert.match(text, /^machine_cpu_cores 2$/m)
    assert.match(text, /^container_fs_limit_bytes\{id="\/",device=".+"\} [1-9]\d+$/m)
  })

  it('are in the text format of Prometheus: each metric once, with its type before its samples', async () => {
    const lines = (await containerMetrics(engineWith(30), '/', noSizes())).trimEnd().split('\n')
    const seen = new Set<string>()
    let current = ''
    for (const line of lines) {
      const [, name = ''] = /^# HELP (\S+) \S/.exec(line) ?? []
      if (name !== '') {
        assert(!seen.has(name) && name in help, name)
        seen.add(name)
        current = name
      } else if (line.startsWith('#')) assert.match(line, new RegExp(`^# TYPE ${current} (gauge|counter)$`))
      else assert.match(line, new RegExp(`^${current}(\\{([a-z_]+="([^"\\\\]|\\\\.)*",?)+\\})? [-+.e\\d]+$`))
    }
    assert(seen.size > 30)
  })

  it('are all that the dashboard in the examples asks for', () => {
    const { panels } = JSON.parse(readFileSync(join(examples, 'dashboard.json'), 'utf8')) as {
      panels: { targets: { expr: string }[] }[]
    }
    const asked = panels.flatMap(({ targets }) =>
      targets.flatMap(({ expr }) => expr.match(/\b(?:container|machine|swarm|skep)_(?!label_)\w+/g) ?? []),
    )
    assert(asked.length > 0)
    assert.deepEqual(
      asked.filter((name) => !(name in help || name in healthHelps)),
      [],
    )
  })
})
