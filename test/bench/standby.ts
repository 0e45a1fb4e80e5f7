import { randomBytes, randomInt, randomUUID } from 'node:crypto'
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, rmSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { converged, startSwarm } from '../lab/swarm.js'
import type { Lab } from '../lab/lab.js'
import type { LabHost } from '../lab/lab-host.js'
import { earlierDaemon, type EarlierRelease } from '../support/releases/earlier-release.js'
import { eventually } from '../support/eventually.js'
import { repetitions, type BenchContext } from './bench.js'
import { besideEarlier } from './earlier-figures.js'
import { readBytesOf, timeFreezes, writtenBytesOf } from './host-io.js'
import type { Figure } from './report.js'
import { readStandby } from './standby-moments.js'
import { rounded, summarise } from './statistics.js'

const usualSizesMb = [200, 2_000]
const usualChangeMb = 10
const largeFiles = 4
const newFiles = 5
const pageBytes = 8192
const patiently = { timeoutMs: 600_000, everyMs: 10 }

/**
 * The task never rests, or a round would have nothing to do in its freeze. It appends to a log and, like a database,
 * writes to every large file while the mark `busy` exists. It does not stop while the mark `hold` exists.
 */
const taskScript = `trap 'touch /run/marks/stopping; while [ -e /run/marks/hold ]; do usleep 10000; done; exit' TERM
touch /run/marks/started-$NODE
while :; do
  echo >>/data/log
  if [ -e /run/marks/busy ]; then for file in /data/large-*; do echo $RANDOM 1<>$file; done; fi
  usleep 20000
done`

type Change = 'a few new files' | 'scattered pages'
type Costs = Record<'freezeMs' | 'readBytes' | 'writtenBytes', number>

/** Measures the cost of a round of a standby copy, and the pause of a move on btrfs, from outside the daemons. */
export async function benchStandby(context: BenchContext, daemon: string, release?: EarlierRelease): Promise<Figure[]> {
  // An earlier release takes up to a minute for a round, so it gets only one of each kind.
  const earlier = release ? await measureDaemon(context, await earlierDaemon(release), 1) : []
  return besideEarlier(await measureDaemon(context, [daemon], repetitions(context, 3)), earlier)
}

async function measureDaemon(context: BenchContext, daemon: string[], rounds: number): Promise<Figure[]> {
  const figures: Figure[] = []
  for (const fileSystem of ['ext4', 'btrfs'] as const)
    for (const usualMb of usualSizesMb) {
      const megabytes = largeFiles * Math.ceil((usualMb * context.scale) / largeFiles)
      const subject = `${megabytes} MB on ${fileSystem}`
      context.say(`standby: ${subject}, with ${daemon.at(-1)}`)
      const disks = [1, 2].map(() => ({ fileSystem, bytes: 4e9 + 6e6 * megabytes }))
      const lab = await startSwarm({
        hosts: 2,
        managers: 1,
        heartbeat: '10s',
        daemon,
        flags: ['--log-level', 'info'],
        disks,
      })
      try {
        const volume = new CopiedVolume(lab, megabytes, usualChangeMb * 1e6 * context.scale)
        await volume.start()
        const changes: Change[] = fileSystem === 'ext4' ? ['a few new files', 'scattered pages'] : ['scattered pages']
        for (const change of changes) {
          const costs: Costs[] = []
          while (costs.length < rounds) costs.push(await volume.measureRound(change))
          figures.push(...describeCosts(`${subject}, ${change}`, costs))
        }
        if (fileSystem !== 'btrfs') continue
        const skep = rounded(await volume.timeMove())
        figures.push({ bench: 'standby', subject: `${subject}, a move`, figure: 'pause', unit: 'ms', skep })
      } finally {
        // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
        await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
      }
    }
  return figures
}

function describeCosts(subject: string, costs: readonly Costs[]): Figure[] {
  const median = (key: keyof Costs): number => summarise(costs.map((one) => one[key])).median
  const about = { bench: 'standby', subject }
  return [
    { ...about, figure: 'freeze', unit: 'ms', skep: rounded(median('freezeMs')) },
    { ...about, figure: 'read by both nodes', unit: 'MB', skep: rounded(median('readBytes') / 1e6) },
    { ...about, figure: 'written to both disks', unit: 'MB', skep: rounded(median('writtenBytes') / 1e6) },
  ]
}

/** A service's volume on host 1 with a standby copy on host 2, which gets a round only when the bench asks for one. */
class CopiedVolume {
  private readonly primary: LabHost
  private readonly folder: string
  private readonly marks: string

  constructor(
    private readonly lab: Lab,
    private readonly megabytes: number,
    private readonly changeBytes: number,
  ) {
    this.primary = lab.host(1)
    this.folder = join(this.primary.dataRoot, 'volumes/data/_data')
    this.marks = join(lab.folder, 'marks')
  }

  async start(): Promise<void> {
    const { primary, marks } = this
    mkdirSync(marks)
    await primary.docker('volume', 'create', '--label', 'skep.max-pause-seconds=600', 'data')
    for (let n = 0; n < this.megabytes; n++) {
      const name = `large-${Math.floor((n * largeFiles) / this.megabytes)}`
      writeFileSync(join(this.folder, name), randomBytes(1e6), { flag: 'a' })
    }
    await primary.docker(
      ...['service', 'create', '-d', '--no-resolve-image', '--name', 'db', '--env', 'NODE={{.Node.Hostname}}'],
      ...['--mount', 'src=data,dst=/data', '--mount', `type=bind,src=${marks},dst=/run/marks`],
      ...['--stop-grace-period', '5m', 'busybox', 'sh', '-c', taskScript],
    )
    await converged(primary, 'db', 1)
    // The first two rounds fill the standby's two generations.
    await this.runRound()
    await this.runRound()
  }

  async measureRound(change: Change): Promise<Costs> {
    const { primary, lab } = this
    const sumOf = (count: (host: LabHost) => number): number => lab.hosts.reduce((sum, host) => sum + count(host), 0)
    const containerId = await primary.docker('ps', '-q', '--no-trunc')
    if (change === 'scattered pages') this.writePages()
    else this.writeFiles()
    const [written, read] = [sumOf(writtenBytesOf), sumOf(readBytesOf)]
    const freezeMs = await timeFreezes(primary, containerId, () => this.runRound())
    return { freezeMs, readBytes: sumOf(readBytesOf) - read, writtenBytes: sumOf(writtenBytesOf) - written }
  }

  /** The time from the task's end to its next start, with a change that the first pass has not seen. */
  async timeMove(): Promise<number> {
    const awaitMark = (name: string): Promise<boolean> =>
      eventually(name, () => existsSync(join(this.marks, name)), patiently)
    writeFileSync(join(this.marks, 'hold'), '')
    await this.post('/skep/v1/volumes/data/move?node=h2')
    await awaitMark('stopping')
    this.writePages()
    rmSync(join(this.marks, 'hold'))
    const startMs = performance.now()
    await awaitMark('started-h2')
    return performance.now() - startMs
  }

  private writeFiles(): void {
    for (let n = 0; n < newFiles; n++)
      writeFileSync(join(this.folder, randomUUID()), randomBytes(Math.ceil(this.changeBytes / newFiles)))
  }

  private writePages(): void {
    writeFileSync(join(this.marks, 'busy'), '')
    const pages = Math.floor((this.megabytes * 1e6) / largeFiles / pageBytes)
    for (let n = 0; n < largeFiles; n++) {
      const fd = openSync(join(this.folder, `large-${n}`), 'r+')
      for (let bytes = 0; bytes < this.changeBytes / largeFiles; bytes += pageBytes)
        writeSync(fd, randomBytes(pageBytes), 0, pageBytes, randomInt(pages) * pageBytes)
      closeSync(fd)
    }
  }

  /** The leader rests for half of the interval after a round, which is enough to put the next one off. */
  private async runRound(): Promise<void> {
    const copyEvery = (every: string): Promise<void> =>
      this.post('/volumes/create', { Name: 'data', Labels: { 'skep.copies': '2', 'skep.copy-every': every } })
    const before = await readStandby(this.primary, 'data')
    await copyEvery('4s')
    const hasEnded = async (): Promise<boolean> => {
      const status = await readStandby(this.primary, 'data')
      return status?.LastTime !== before?.LastTime || status?.Error !== undefined
    }
    await eventually('a round ends', hasEnded, { ...patiently, everyMs: 100 })
    await copyEvery('168h')
    await eventually('the primary has ended the round', () => this.hasCleanedUp(), patiently)
    const error = (await readStandby(this.primary, 'data'))?.Error
    if (error !== undefined) throw new Error(`a round has failed: ${error}`)
  }

  /** The primary keeps two snapshots on btrfs. An earlier release removes its whole local copy. */
  private hasCleanedUp(): boolean {
    const list = (path: string): string[] => {
      const folder = join(this.primary.dataRoot, 'volumes', path)
      return existsSync(folder) ? readdirSync(folder) : []
    }
    const snapshots = list('.captures').flatMap((id) => list(`.captures/${id}/data/snapshots`))
    return list('.moments').length === 0 && snapshots.length <= 2
  }

  private async post(path: string, body?: object): Promise<void> {
    const answer = await this.primary.api('POST', path, body)
    if (answer.status !== 201) throw new Error(`${path} was refused: ${answer.body}`)
  }
}
