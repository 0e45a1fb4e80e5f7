import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as wait } from 'node:timers/promises'
import { must } from '#base/assert.js'
import { parseDurationMs } from '#base/values.js'
import { Lab } from '../lab/lab.js'
import type { LabHost } from '../lab/lab-host.js'
import { joinSwarm } from '../lab/swarm.js'
import { Pgbench } from '../support/data/pgbench.js'
import { busyboxArchive } from '../support/images/busybox-image.js'
import { postgresImage, postgresPrograms } from '../support/images/postgres-image.js'
import type { BenchContext } from './bench.js'
import { emptyWriteCache } from './measured-engine.js'
import type { Figure } from './report.js'
import { awaitNextCopy, type SeenCopy } from './standby-moments.js'
import { rounded, summarise } from './statistics.js'

const port = 15432
const volume = 'shop_data'
/** Each step of pgbench's scale adds 15 MB. */
const usualSteps = 134
/** These copy everything. */
const firstRounds = 2
const measuredRounds = 3
const aftermathMs = 2_000
const patiently = { timeoutMs: 600_000 }

const composeFile = (hasCopies: boolean): string => `x-failover: ${hasCopies}
services:
  db: {image: postgres, pull_policy: never, stop_signal: SIGINT, volumes: ["data:/data"], ports: ["0.0.0.0:${port}:5432"]}
volumes: {data: {}}
`

/**
 * What the standby copies of `x-failover` cost pgbench on 2 GB of PostgreSQL: the transactions that are missing around
 * each round, as a share of the period that follows it. Two runs with and without copies would differ by more than that,
 * because of vacuums and checkpoints. Both hosts share this machine's CPUs and disk, so the standby's work counts too.
 */
export async function benchCopyCost(context: BenchContext, daemon: string): Promise<Figure[]> {
  const steps = Math.ceil(usualSteps * context.scale)
  const lab = await Lab.create({ hosts: 2, daemon: [daemon] })
  try {
    const host = await startDatabase(lab, steps)
    await using load = new FullLoad(lab.outside, host)
    await deploy(lab, true)
    const all: SeenCopy[] = []
    while (all.length < firstRounds + measuredRounds) {
      const copy = await awaitNextCopy(host, volume)
      const { Every: every, LastFreezeSeconds: freeze } = copy.status
      context.say(`copy-cost: frozen for ${freeze} s, safe after ${copy.seenAtMs - copy.momentMs} ms, every ${every}`)
      all.push(copy)
    }
    await wait(aftermathMs)
    const copies = all.slice(firstRounds)
    // A round begins before its moment, by less than it takes afterwards.
    const rounds = copies.map(({ momentMs, seenAtMs }) => ({
      fromMs: 2 * momentMs - seenAtMs,
      toMs: seenAtMs + aftermathMs,
    }))
    const atRest = rounds.flatMap(({ toMs }, at) => load.ratesBetween(toMs, rounds[at + 1]?.fromMs ?? 0))
    const usual = summarise(atRest).median
    const lostMs = rounds
      .flatMap(({ fromMs, toMs }) => load.ratesBetween(fromMs, toMs))
      .reduce((sum, rate) => sum + 1000 * (1 - rate / usual), 0)
    const periodsMs = copies.map(({ status }) => parseDurationMs(status.Every) ?? Number.NaN)
    const share = lostMs / periodsMs.reduce((sum, ms) => sum + ms)
    const freezesMs = copies.map(({ status }) => 1000 * (status.LastFreezeSeconds ?? 0))
    const about = { bench: 'copy-cost', subject: `PostgreSQL with ${steps * 15} MB` }
    return [
      { ...about, figure: 'transactions between copies', unit: '1/s', skep: rounded(usual) },
      { ...about, figure: 'cost of the copies (goal: 5%)', unit: '%', skep: rounded(100 * share) },
      { ...about, figure: 'period after the fifth copy', unit: 'ms', skep: periodsMs.at(-1) ?? Number.NaN },
      { ...about, figure: 'longest freeze', unit: 'ms', skep: rounded(Math.max(...freezesMs)) },
    ]
  } finally {
    // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
    await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
  }
}

async function startDatabase(lab: Lab, steps: number): Promise<LabHost> {
  const host = lab.host(1)
  const archive = join(lab.folder, 'images.tar')
  writeFileSync(archive, await busyboxArchive([postgresImage('postgres')]))
  for (const one of lab.hosts) {
    await one.startDaemon(['--log-level', 'info'])
    await one.skep('load', '-i', archive)
  }
  await host.skep('swarm', 'init', '--advertise-addr', host.address)
  await deploy(lab, false)
  await joinSwarm(lab.host(2), host)
  const tables = new Pgbench(lab.outside, { address: host.ipv4, port })
  await tables.createTables(steps)
  await tables.query('checkpoint')
  emptyWriteCache()
  return host
}

async function deploy(lab: Lab, hasCopies: boolean): Promise<void> {
  const host = lab.host(1)
  const file = join(lab.folder, 'shop/compose.yml')
  mkdirSync(join(lab.folder, 'shop'), { recursive: true })
  writeFileSync(file, composeFile(hasCopies))
  await host.runSkepOk(['-H', `unix://${host.socketPath}`, 'deploy', '--yes', '-f', file, 'shop'], patiently)
}

/** pgbench with four clients that never rest. */
class FullLoad implements AsyncDisposable {
  /** The rate in the second that ended at that time. */
  private readonly seconds: { atMs: number; rate: number }[] = []
  private readonly child
  private readonly closed: Promise<unknown>

  constructor(client: LabHost, { ipv4 }: LabHost) {
    const connection = `host=${ipv4} port=${port} user=postgres dbname=postgres sslmode=disable`
    const args = ['-n', '-c', '4', '-T', '86400', '-P', '1', '--progress-timestamp', connection]
    this.child = client.spawn(join(postgresPrograms(), 'pgbench'), args, { stdio: ['ignore', 'ignore', 'pipe'] })
    this.closed = once(this.child, 'close')
    createInterface({ input: must(this.child.stderr ?? undefined, 'it is a pipe') }).on('line', (line) => {
      const [, at, rate] = /^progress: ([\d.]+) s, ([\d.]+) tps/.exec(line) ?? []
      if (rate !== undefined) this.seconds.push({ atMs: 1000 * Number(at), rate: Number(rate) })
    })
  }

  ratesBetween(fromMs: number, toMs: number): number[] {
    return this.seconds.flatMap(({ atMs, rate }) => (atMs > fromMs && atMs <= toMs ? rate : []))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.child.kill('SIGKILL')
    await this.closed
  }
}
