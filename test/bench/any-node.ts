import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { converged, startSwarm } from '../lab/swarm.js'
import type { LabHost } from '../lab/lab-host.js'
import { programsFolder } from '../lab/lab-paths.js'
import { eventually } from '../support/eventually.js'
import { repetitions, type BenchContext } from './bench.js'
import { LeanClient } from './lean-client.js'
import { beginPeak, cpuMs, peakMemory } from './measured-engine.js'
import type { Figure } from './report.js'
import { rounded, summarise } from './statistics.js'

const usualExecs = 200
const warmUpExecs = 20
const usualLogLines = 3_000_000
const usualMergedLines = 300_000
const lineBytes = 100
/** The slow reader pauses this long after each chunk, for `slowReadMs` in all. */
const slowPauseMs = 50
const slowReadMs = 10_000

interface Hosts {
  manager: LabHost
  worker: LabHost
}

/** What it costs to reach a task on another node through a manager: `exec`, a large log, and merged logs. */
export async function benchAnyNode(context: BenchContext, daemon: string): Promise<Figure[]> {
  const lab = await startSwarm({
    hosts: 2,
    managers: 1,
    heartbeat: '5s',
    daemon: [daemon],
    flags: ['--log-level', 'info'],
  })
  try {
    const hosts = { manager: lab.host(1), worker: lab.host(2) }
    const mergedLines = repetitions(context, usualMergedLines / 2, 100)
    await startTask(hosts, 'near', hosts.manager, mergedLines)
    await startTask(hosts, 'far', hosts.worker, mergedLines)
    return [
      ...(await measureExec(context, hosts)),
      ...(await measureLog(context, hosts)),
      ...(await measureMergedLogs(context, hosts, 2 * mergedLines)),
    ]
  } finally {
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

async function measureExec(context: BenchContext, hosts: Hosts): Promise<Figure[]> {
  context.say('any-node: exec')
  using client = new LeanClient(hosts.manager.socketPath)
  const post = async (path: string, body: unknown): Promise<string> => {
    const { status, body: text } = await client.request('POST', `/v1.44${path}`, body)
    if (status >= 300) throw new Error(`POST ${path}: ${status} ${text}`)
    return text
  }
  const sides = ['near.1', 'far.1'].map((task) => ({ task, tookMs: [] as number[], cpuMs: 0 }))
  const runs = repetitions(context, usualExecs, 10)
  // The two tasks take turns, so that other load on the machine hits both alike.
  for (let run = -warmUpExecs; run < runs; run++)
    for (const side of sides) {
      await client.ready()
      const [cpuBeforeMs, startMs] = [daemonsCpuMs(hosts), performance.now()]
      const created = await post(`/containers/${side.task}/exec`, { Cmd: ['true'], AttachStdout: true })
      await post(`/exec/${(JSON.parse(created) as { Id: string }).Id}/start`, { Detach: false })
      if (run < 0) continue
      side.tookMs.push(performance.now() - startMs)
      side.cpuMs += (daemonsCpuMs(hosts) - cpuBeforeMs) / runs
    }
  const [nearMs = 0, farMs = 0] = sides.map(({ tookMs }) => summarise(tookMs).median)
  const [nearCpuMs = 0, farCpuMs = 0] = sides.map((side) => side.cpuMs)
  const subject = 'exec by the API on another node'
  return [
    figureOf('exec by the API on its own node', 'median', 'ms', nearMs),
    figureOf(subject, 'median', 'ms', farMs),
    figureOf(subject, 'more than on its own', 'ms', farMs - nearMs),
    figureOf(subject, 'more CPU of the daemons', 'ms', farCpuMs - nearCpuMs),
  ]
}

async function measureLog(context: BenchContext, hosts: Hosts): Promise<Figure[]> {
  context.say('any-node: a large log')
  const lines = repetitions(context, usualLogLines, 100_000)
  const megabytes = (lines * lineBytes) / 1e6
  await startTask(hosts, 'large', hosts.worker, lines)
  const openLog = async (): Promise<IncomingMessage> => {
    const request = get({ socketPath: hosts.manager.socketPath, path: '/containers/large.1/logs?stdout=1' })
    return ((await once(request, 'response')) as [IncomingMessage])[0]
  }
  const [cpuBeforeMs, startMs] = [daemonsCpuMs(hosts), performance.now()]
  let bytes = 0
  for await (const chunk of (await openLog()) as AsyncIterable<Buffer>) bytes += chunk.length
  const [tookMs, usedMs] = [performance.now() - startMs, daemonsCpuMs(hosts) - cpuBeforeMs]
  if (bytes < lines * lineBytes) throw new Error(`the log has only ${bytes} bytes`)

  const pids = daemonPids(hosts)
  beginPeak(pids)
  const [beforeMb, untilMs] = [peakMemory(pids), performance.now() + slowReadMs]
  for await (const _chunk of await openLog()) {
    if (performance.now() > untilMs) break
    await sleep(slowPauseMs)
  }
  const subject = `a log of ${megabytes} MB from another node`
  return [
    figureOf(subject, 'speed', 'MB/s', (megabytes * 1000) / tookMs),
    figureOf(subject, 'per second of CPU of the daemons', 'MB/s', (megabytes * 1000) / usedMs),
    figureOf(subject, 'growth of the daemons, slow reader', 'MB', peakMemory(pids) - beforeMb),
  ]
}

async function measureMergedLogs(context: BenchContext, hosts: Hosts, lines: number): Promise<Figure[]> {
  context.say('any-node: merged logs')
  const { manager } = hosts
  const skep = [process.execPath, join(programsFolder, 'skep'), '-H', `unix://${manager.socketPath}`]
  const script = 'TIMEFORMAT="%U %S"; { time "$@" service logs near far | wc -l; } 2>&1'
  const [cpuBeforeMs, startMs] = [daemonsCpuMs(hosts), performance.now()]
  const output = await manager.runOk('bash', ['-o', 'pipefail', '-c', script, 'bash', ...skep], { timeoutMs: 300_000 })
  const [count = 0, userSeconds = 0, systemSeconds = 0] = output.split(/\s+/).map(Number)
  if (count < lines) throw new Error(`the merged logs have only ${count} lines`)
  const subject = `service logs A B, ${lines} lines`
  return [
    figureOf(subject, 'time', 'ms', performance.now() - startMs),
    figureOf(subject, 'CPU of the daemons', 'ms', daemonsCpuMs(hosts) - cpuBeforeMs),
    figureOf(subject, 'CPU of the client', 'ms', (userSeconds + systemSeconds) * 1000),
  ]
}

/** Starts a service with one task on `host`, and waits until it has written its log. */
async function startTask({ manager }: Hosts, name: string, host: LabHost, lines: number): Promise<void> {
  const script = `yes ${'x'.repeat(lineBytes - 1)} | head -n ${lines}; echo done; exec sleep 10000`
  await manager.docker(
    ...['service', 'create', '-d', '--no-resolve-image', '--name', name, '--stop-grace-period', '0s'],
    ...['--constraint', `node.hostname==${host.name}`, '--log-opt', 'max-size=2g', 'busybox', 'sh', '-c', script],
  )
  await converged(manager, name, 1)
  const isWritten = async (): Promise<boolean> => (await manager.docker('logs', '-n', '1', `${name}.1`)) === 'done'
  await eventually(`${name} has written its log`, isWritten, { timeoutMs: 300_000 })
}

function daemonPids({ manager, worker }: Hosts): number[] {
  return [manager, worker].map(({ daemon }) => daemon?.pid ?? -1)
}

function daemonsCpuMs(hosts: Hosts): number {
  return cpuMs(daemonPids(hosts))
}

function figureOf(subject: string, figure: string, unit: Figure['unit'], value: number): Figure {
  return { bench: 'any-node', subject, figure, unit, skep: rounded(value) }
}
