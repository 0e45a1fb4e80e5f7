import { strict as assert } from 'node:assert'
import type { UsageItemJson, UsageJson } from '#model/monitoring/usage.js'
import type { WeekItemJson, WeekJson } from '#model/monitoring/usage-week.js'
import { FakeDaemon, type Answers } from './support/fake-daemon.js'
import { runLine } from './support/run-line.js'

function item(name: string, cpus: number | null, memoryBytes: number | null): UsageItemJson {
  const rate = cpus === null ? null : 1_500
  return {
    ID: `${name}-id`,
    Name: name,
    Tasks: 2,
    MeasuredTasks: cpus === null ? 0 : 2,
    Usage: { CPUs: cpus, MemoryBytes: memoryBytes, ReceivedBytesPerSecond: rate, SentBytesPerSecond: rate },
    Reserved: { CPUs: 0.5, MemoryBytes: 2 ** 20 },
    Limit: { CPUs: 0, MemoryBytes: 2 ** 30 },
  }
}

const usage: UsageJson = {
  Read: '2026-01-01T00:00:00Z',
  PeriodSeconds: 2,
  Items: [item('away', null, null), item('idle', 0, 2 ** 29), item('web', 1.25, 2 ** 21)],
  MissingNodes: [{ ID: 'n', Name: 'w2', Reason: 'is down' }],
}

describe('service stats and node stats', () => {
  async function run(line: string, answers: Answers = { 'GET /skep/v1/stats/services': usage }) {
    await using daemon = await FakeDaemon.start(answers)
    return await runLine(line, { host: daemon.host })
  }

  it('show the busiest first, tell missing from 0, and name the node', async () => {
    const { code, stdout, stderr } = await run('service stats --no-stream')
    assert.deepEqual(
      stdout
        .trimEnd()
        .split('\n')
        .map((line) => line.trimEnd().split(/ {2,}/).join('|')),
      [
        'NAME|TASKS|CPU %|CPU RESERVED / LIMIT|MEM USAGE / LIMIT|MEM RESERVED|NET I/O',
        'web|2|125.00%|50% / none|2MiB / 1GiB|1MiB|1.5kB/s / 1.5kB/s',
        'idle|2|0.00%|50% / none|512MiB / 1GiB|1MiB|1.5kB/s / 1.5kB/s',
        'away|0 of 2|--|50% / none|-- / 1GiB|1MiB|-- / --',
      ],
    )
    assert.deepEqual([code, stderr], [0, 'WARNING: metrics are missing, because node w2 is down\n'])
  })

  it('show the peaks of a period, and name what has no figures', async () => {
    const at = (hour: number): string => new Date(2026, 0, 5, hour, 10).toISOString()
    const past = (Name: string, PeakMemoryBytes: number, Deployments: string[]): WeekItemJson => ({
      ...{
        ID: `${Name}-id`,
        Name,
        MeasuredSeconds: 7_200,
        CPUs: 0.1,
        PeakCPUs: 1,
        MemoryBytes: 2 ** 20,
        PeakMemoryBytes,
        OutOfMemoryKills: Deployments.length,
      },
      ...{ PeakMemoryAt: at(3), Restarts: 4, Requests: 0, FailedRequests: 0, PeakHostMemoryBytes: null, Deployments },
    })
    const Items = [past('db', 2 ** 21, []), past('report', 2 ** 31, [at(1), at(2)])]
    const week: WeekJson = { Since: at(0), Until: at(9), StepSeconds: 300, Items, IsIncomplete: false }
    const answers = { 'GET /skep/v1/stats/services/week': week }
    const { code, stdout, stderr } = await run('service stats --since 7d --sort memory db report wbe', answers)
    assert.deepEqual(
      stdout.split('\n', 3).map((line) => line.trimEnd().split(/ {2,}/).join('|')),
      [
        'NAME|CPU MEAN / PEAK|MEM MEAN / PEAK|MEM PEAK AT|RESTARTS|OOM KILLS|MEASURED|DEPLOYED',
        'report|10.00% / 100.00%|1MiB / 2GiB|Jan 5 03:10|4|2|2 hours|Jan 5 02:10 and 1 before',
        'db|10.00% / 100.00%|1MiB / 2MiB|Jan 5 03:10|4|0|2 hours',
      ],
    )
    assert.equal(code, 1)
    assert.match(stderr, /^Usage from Jan 5 00:10 to Jan 5 09:10\nwbe has no figures in that period/)
    assert.match((await run('service stats --since 1h --tasks', answers)).stderr, /leave out --tasks/)
    assert.match((await run('service stats --since yesterday', answers)).stderr, /"yesterday"/)
  })

  it('add the requests where a service has routes', async () => {
    const Requests = { PerSecond: 12.34, FailedPerSecond: 0.5, LatencySeconds: 0.02, Open: 3, Total: 9, FailedTotal: 1 }
    const Items = [{ ...item('web', 2, 1), Requests }, { ...item('new', 1, 1), Requests: null }, item('db', 0, 1)]
    const { stdout } = await run('service stats --no-stream', { 'GET /skep/v1/stats/services': { ...usage, Items } })
    assert.deepEqual(
      stdout.split('\n', 4).map((line) => line.trimEnd().split(/ {2,}/).slice(7).join('|')),
      ['REQ/S|ERR/S|LATENCY|OPEN', '12.3|0.5|20ms|3', '--|--|--|--', ''],
    )
  })

  it('take another order and a template', async () => {
    const { stdout } = await run('node stats --no-stream --tasks --sort memory --format {{.Name}}={{.MemPerc}}', {
      'GET /skep/v1/stats/tasks': usage,
    })
    assert.equal(stdout, 'idle=50.00%\nweb=0.20%\naway=--\n')
  })

  it('refuse an unknown order', async () => {
    const { code, stderr } = await run('service stats --sort size')
    assert.match(stderr, /cannot sort by "size": use cpu, memory, network or name/)
    assert.equal(code, 1)
  })
})
