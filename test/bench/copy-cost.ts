import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout as wait } from 'node:timers/promises'
import { must } from '#base/assert.js'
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
import { rounded } from './statistics.js'

const port = 15432
const volume = 'shop_data'
/** Each step of pgbench's scale adds 15 MB. */
const usualSteps = 134
const usualWindowMs = 30_000
const warmUpMs = 10_000
const patiently = { timeoutMs: 600_000 }

const composeFile = (hasCopies: boolean): string => `x-failover: ${hasCopies}
services:
  db: {image: postgres, pull_policy: never, stop_signal: SIGINT, volumes: ["data:/data"], ports: ["0.0.0.0:${port}:5432"]}
volumes: {data: {}}
`

/**
 * The rate of pgbench on 2 GB of PostgreSQL, first without standby copies, and then over whole periods of those of
 * `x-failover`. Both hosts share this machine's CPUs and disk, so the standby node's work counts too.
 */
export async function benchCopyCost(context: BenchContext, daemon: string): Promise<Figure[]> {
  const steps = Math.ceil(usualSteps * context.scale)
  const windowMs = Math.max(10_000, usualWindowMs * context.scale)
  const lab = await Lab.create({ hosts: 2, daemon: [daemon] })
  try {
    const host = await startDatabase(lab, steps)
    await using load = new FullLoad(lab.outside, host)
    await wait(warmUpMs + windowMs)
    const without = load.rateBetween(Date.now() - windowMs, Date.now())
    context.say(`copy-cost: ${Math.round(without)} transactions a second without copies`)
    await deploy(lab, true)
    const awaitCopy = async (): Promise<SeenCopy> => {
      const copy = await awaitNextCopy(host, volume)
      const { Every: every, LastFreezeSeconds: freeze } = copy.status
      context.say(`copy-cost: frozen for ${freeze} s, safe after ${copy.seenAtMs - copy.momentMs} ms, every ${every}`)
      context.say(`copy-cost: each second: ${load.describeNews()}`)
      return copy
    }
    // The first two rounds copy everything, and the third sets the pace.
    await awaitCopy()
    await awaitCopy()
    const copies = [await awaitCopy()]
    const [first] = copies as [SeenCopy]
    let last = first
    // A period pays for the round at its start.
    while (copies.length < 3 || last.momentMs - first.momentMs < windowMs) {
      const { momentMs } = last
      copies.push((last = await awaitCopy()))
      context.say(`copy-cost: ${Math.round(load.rateBetween(momentMs, last.momentMs))} a second in that period`)
    }
    const rate = load.rateBetween(first.momentMs, last.momentMs)
    const about = { bench: 'copy-cost', subject: `PostgreSQL with ${steps * 15} MB` }
    const freezesMs = copies.map(({ status }) => 1000 * (status.LastFreezeSeconds ?? 0))
    const periodMs = (last.momentMs - first.momentMs) / (copies.length - 1)
    return [
      { ...about, figure: 'transactions without copies', unit: '1/s', skep: rounded(without) },
      { ...about, figure: 'transactions with copies', unit: '1/s', skep: rounded(rate) },
      { ...about, figure: 'cost of the copies (goal: 10%)', unit: '%', skep: rounded(100 * (1 - rate / without)) },
      { ...about, figure: 'time between copies', unit: 'ms', skep: rounded(periodMs) },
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
  private described = 0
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

  rateBetween(fromMs: number, toMs: number): number {
    const seconds = this.seconds.filter(({ atMs }) => atMs > fromMs && atMs <= toMs)
    return seconds.reduce((sum, { rate }) => sum + rate, 0) / seconds.length
  }

  /** The rates since the last call. */
  describeNews(): string {
    const news = this.seconds.slice(this.described)
    this.described = this.seconds.length
    return news.map(({ rate }) => Math.round(rate)).join(' ')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.child.kill('SIGKILL')
    await this.closed
  }
}
