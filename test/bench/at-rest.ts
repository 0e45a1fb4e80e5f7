import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import type { TaskJson } from '../lab/swarm.js'
import { Lab } from '../lab/lab.js'
import { storeWeek } from '../support/cluster/stored-week.js'
import { earlierDaemon, type EarlierRelease } from '../support/releases/earlier-release.js'
import { eventually } from '../support/eventually.js'
import { repetitions, type BenchContext } from './bench.js'
import { besideEarlier } from './earlier-figures.js'
import { cpuMs, getJson, memoryOf, type MeasuredEngine } from './measured-engine.js'
import type { Figure } from './report.js'
import { startSwarm } from './rollout.js'
import { SkepEngine } from './skep-engine.js'
import { rounded } from './statistics.js'

const hostCount = 3
/** Memory rises and falls with the garbage collector, so its figure is the mean of several samples. */
const memorySamples = 12

/**
 * What healthy services cost the leader while nothing happens. It is the only manager of three hosts, and runs a third of
 * the tasks, with a full week of their usage on its disk. An earlier release runs at the same time, so that both meet the same load.
 */
export async function benchAtRest(
  context: BenchContext,
  daemon: string,
  release: EarlierRelease | undefined,
): Promise<Figure[]> {
  const earlierProgram = release && (await earlierDaemon(release))
  const [own, earlier] = await Promise.all([
    measure(context, [process.execPath, daemon]),
    earlierProgram ? measure(context, earlierProgram) : [],
  ])
  return besideEarlier(own, earlier)
}

async function measure(context: BenchContext, daemon: string[]): Promise<Figure[]> {
  const count = repetitions(context, 200)
  const subject = `${count} healthy services`
  const lab = await Lab.create({ hosts: hostCount, daemon })
  try {
    context.say(`at-rest: ${subject} with ${daemon.at(-1)}`)
    const leader = await startSwarm(
      lab,
      lab.hosts.map((host) => new SkepEngine(host, undefined)),
    )
    for (const host of lab.hosts.slice(1)) await host.docker('load', '-q', '-i', join(lab.folder, 'busybox.tar'))
    await storeUsage(leader, count)
    await runServices(leader, count)
    // The first request for metrics loads their code, and V8 goes on collecting for a while after work.
    await readCommitIndex(leader)
    await wait(repetitions(context, 60, 20) * 1_000)

    const pids = leader.daemonPids()
    const before = { index: await readCommitIndex(leader), cpuMs: cpuMs(pids), atMs: performance.now() }
    let residentMb = 0
    for (let sample = 0; sample < memorySamples; sample++) {
      await wait((repetitions(context, 120, 20) * 1_000) / memorySamples)
      residentMb += memoryOf(pids).residentMb / memorySamples
    }
    const percent = (100 * (cpuMs(pids) - before.cpuMs)) / (performance.now() - before.atMs)
    const writes = (await readCommitIndex(leader)) - before.index
    for (const host of lab.hosts.toReversed()) await host.docker('swarm', 'leave', '--force')
    return [
      { bench: 'at-rest', subject, figure: 'writes to the store', unit: 'times', skep: writes },
      { bench: 'at-rest', subject, figure: 'CPU of the leader', unit: '%', skep: rounded(percent) },
      { bench: 'at-rest', subject, figure: 'resident memory of the leader', unit: 'MB', skep: rounded(residentMb) },
    ]
  } finally {
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

/** A release that keeps no week ignores the files. */
function storeUsage({ host }: MeasuredEngine, count: number): Promise<void> {
  const subjects = Array.from({ length: count }, (_, at) => ({ id: `s${at}`, name: `s${at}`, stack: '' }))
  const services = subjects.map((subject) => ({ ...subject, scope: 'services' as const }))
  return storeWeek(join(host.dataRoot, 'swarm/raft/usage'), services, Date.now())
}

async function runServices(leader: MeasuredEngine, count: number): Promise<void> {
  const flags = ['--detach', '--no-resolve-image', '--stop-signal', 'KILL']
  for (let at = 0; at < count; at++)
    await leader.host.docker('service', 'create', ...flags, '--name', `s${at}`, 'busybox:latest', 'sleep', '86400')
  const areRunning = async (): Promise<boolean> =>
    (await getJson<TaskJson[]>(leader, '/tasks')).filter(({ Status }) => Status.State === 'running').length === count
  await eventually('all services run', areRunning, { timeoutMs: 600_000, everyMs: 2_000 })
}

export async function readCommitIndex({ host }: Pick<MeasuredEngine, 'host'>): Promise<number> {
  const index = /^swarm_raft_commit_index (\d+)$/m.exec((await host.api('GET', '/metrics')).body)?.[1]
  if (index === undefined) throw new Error('the metrics of the leader have no commit index')
  return Number(index)
}
