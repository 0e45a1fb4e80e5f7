import { setTimeout as wait } from 'node:timers/promises'
import { eventually } from '../support/eventually.js'
import { repetitions, type Bench } from './bench.js'
import { cpuMs, getJson, timedDocker } from './measured-engine.js'
import type { Figure } from './report.js'
import { ScaleSwarm, type CpuTimes } from './scale/swarm.js'
import { rounded } from './statistics.js'

const managers = 3
const nodes = 100
const tasks = 1_000
const tasksOnNode = 50
const timeoutMs = 300_000
/** The compiler and the garbage collector stay busy for a while after tasks have started, also in a short run. */
const settleAfterStartMs = 25_000
const settleAtRestMs = 5_000

/** What the figures of 1,000 tasks cost the managers: their CPU with and without reports, and entries in the log. */
export const benchUsage: Bench = async (context) => {
  const measuredMs = repetitions(context, 25, 10) * 1_000
  context.say('usage: the swarm starts')
  await using swarm = await ScaleSwarm.start(managers)
  await swarm.addWorkers(nodes)
  const names = Array.from({ length: tasks / 10 }, (_, at) => `service-${at}`)
  await swarm.leader.call('createServices', { names, replicas: 10, networks: false })
  const awaitMeasured = (count: number): Promise<boolean> =>
    eventually(`${count} tasks have figures`, async () => (await swarm.leader.call('measuredTasks')) === count, {
      timeoutMs,
      everyMs: 500,
    })
  const measureCpu = async (settleMs: number): Promise<CpuTimes> => {
    await wait(settleMs)
    const before = await swarm.cpuMs()
    await wait(measuredMs)
    const after = await swarm.cpuMs()
    const percent = (part: keyof CpuTimes): number => ((after[part] - before[part]) / measuredMs) * 100
    return { leader: percent('leader'), followers: percent('followers') / (managers - 1), agents: percent('agents') }
  }
  const figures: Figure[] = []
  const add = (figure: string, unit: Figure['unit'], value: number): void =>
    void figures.push({
      bench: 'usage',
      subject: `${tasks} tasks on ${nodes} nodes`,
      figure,
      unit,
      skep: rounded(value),
    })

  await awaitMeasured(tasks)
  await swarm.withoutProbe(async () => {
    context.say('usage: the nodes report')
    const index = await swarm.leader.call('logIndex')
    const reported = await measureCpu(settleAfterStartMs)
    add('writes to the Raft log', 'times', (await swarm.leader.call('logIndex')) - index)
    context.say('usage: the nodes do not report')
    await swarm.stopUsageReports()
    await awaitMeasured(0)
    const silent = await measureCpu(settleAtRestMs)
    for (const [part, name] of [
      ['leader', 'the leader'],
      ['followers', 'a follower'],
    ] as const) {
      add(`CPU of ${name}, in all`, '%', reported[part])
      add(`CPU of ${name}, for the figures`, '%', reported[part] - silent[part])
    }
  })
  return figures
}

/** The CPU of a daemon that is a swarm's only node, without tasks and while it measures idle ones. */
export const benchNodeUsage: Bench = async (context) => {
  const engine = context.engines.find(({ name }) => name === 'skep')
  if (!engine) return []
  const measuredMs = repetitions(context, 20, 10) * 1_000
  const measureCpu = async (subject: string): Promise<Figure> => {
    await wait(settleAfterStartMs)
    const beforeMs = cpuMs(engine.daemonPids())
    await wait(measuredMs)
    const percent = ((cpuMs(engine.daemonPids()) - beforeMs) / measuredMs) * 100
    return { bench: 'node-usage', subject, figure: 'of one CPU', unit: '%', skep: rounded(percent) }
  }
  await engine.start()
  await timedDocker(engine, ['swarm', 'init', '--advertise-addr', '127.0.0.1', '--listen-addr', '127.0.0.1:2377'])
  const idle = await measureCpu('a node without tasks')
  await timedDocker(engine, [
    ...['service', 'create', '-d', '--no-resolve-image', '--name', 'idle', '--stop-signal', 'KILL'],
    ...['--replicas', String(tasksOnNode), 'busybox', 'sleep', '86400'],
  ])
  await eventually(
    'all tasks have figures',
    async () => {
      const { Items } = await getJson<{ Items: { MeasuredTasks: number }[] }>(engine, '/skep/v1/stats/services')
      return Items[0]?.MeasuredTasks === tasksOnNode
    },
    { timeoutMs, everyMs: 500 },
  )
  const busy = await measureCpu(`a node with ${tasksOnNode} tasks`)
  await timedDocker(engine, ['swarm', 'leave', '--force'])
  await engine.stop()
  return [idle, busy]
}
