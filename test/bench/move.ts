import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { closeSync, existsSync, mkdirSync, openSync, rmSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { converged, startSwarm } from '../lab/swarm.js'
import type { Lab } from '../lab/lab.js'
import type { LabHost } from '../lab/lab-host.js'
import { eventually } from '../support/eventually.js'
import type { BenchContext } from './bench.js'
import { beginPeak, cpuMs, emptyWriteCache, peakMemory } from './measured-engine.js'
import type { Figure } from './report.js'
import { rounded } from './statistics.js'
import { startTlsPipe } from './tls-pipe.js'

const usualLargeMegabytes = 960
const usualSmallFiles = 10_240
const smallFileBytes = 4096
const pageBytes = 8192
const rsyncPort = 873
/** What it takes for rsync to keep all that a move keeps. */
const rsyncFlags = ['-aHAXS', '--atimes', '--open-noatime', '--numeric-ids', '--delete', '--inplace']
const patiently = { timeoutMs: 600_000, everyMs: 10 }

/**
 * Reports when it has started and when it is told to stop, and stops only once the bench has changed the data.
 * A bound directory outside of /run would count as data, which keeps the task on its node.
 */
const taskScript = `trap 'touch /run/marks/stopping; until [ -e /run/marks/changed ]; do usleep 10000; done; exit' TERM
touch /run/marks/started-$NODE
sleep 10000 & wait`

interface Times {
  firstMs: number
  lastMs: number
}

/**
 * A move of 1 GB of which 1 % changes after the first pass, beside rsync's own daemon between the same two hosts: over
 * plain TCP, and through a TLS pipe that does nothing else.
 */
export async function benchMove(context: BenchContext, daemon: string): Promise<Figure[]> {
  const figures: Figure[] = []
  for (const fileSystem of ['ext4', 'btrfs'] as const) {
    context.say(`move: ${fileSystem}`)
    const disks = [{ fileSystem }, { fileSystem }]
    const lab = await startSwarm({
      hosts: 2,
      managers: 1,
      heartbeat: '5s',
      daemon: [daemon],
      flags: ['--log-level', 'info'],
      disks,
    })
    try {
      await lab.host(1).docker('volume', 'create', 'data')
      const folder = join(lab.host(1).dataRoot, 'volumes/data/_data')
      const { megabytes, change } = writeData(folder, context.scale)
      const plain = await timeRsync(lab, folder, change, `${lab.host(2).ipv4}:${rsyncPort}`)
      await using pipe = await startTlsPipe(lab.host(1), lab.host(2), rsyncPort)
      const encrypted = await timeRsync(lab, folder, change, pipe.address)
      const { growthMb, usedMs, ...skep } = await timeMove(lab, change)
      const about = { bench: 'move', subject: `move of ${megabytes} MB on ${fileSystem}` }
      const addTime = (figure: string, skepMs: number, peerMs: number): void =>
        void figures.push({ ...about, figure, unit: 'ms', skep: rounded(skepMs), peer: rounded(peerMs) })
      addTime('first pass, beside TCP', skep.firstMs, plain.firstMs)
      addTime('first pass, beside TLS', skep.firstMs, encrypted.firstMs)
      addTime('pause, beside TCP', skep.lastMs, plain.lastMs)
      addTime('pause, beside TLS', skep.lastMs, encrypted.lastMs)
      addTime('CPU of the daemons, beside the TLS pipe', usedMs, pipe.usedMs())
      figures.push({ ...about, figure: 'growth of the daemons', unit: 'MB', skep: rounded(growthMb) })
    } finally {
      // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
      await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
    }
  }
  return figures
}

/** One large file and many small ones. `change` writes every hundredth page of the large one, as a database would. */
export function writeData(folder: string, scale: number): { megabytes: number; change: () => void } {
  const largeMegabytes = Math.ceil(usualLargeMegabytes * scale)
  const smallFiles = Math.ceil(usualSmallFiles * scale)
  const large = join(folder, 'large')
  for (let n = 0; n < largeMegabytes; n++) writeFileSync(large, randomBytes(1e6), { flag: 'a' })
  for (let n = 0; n < smallFiles; n++) {
    mkdirSync(join(folder, `d${n >> 8}`), { recursive: true })
    writeFileSync(join(folder, `d${n >> 8}`, `f${n}`), randomBytes(smallFileBytes))
  }
  emptyWriteCache()
  const change = (): void => {
    const fd = openSync(large, 'r+')
    for (let at = 0; at + pageBytes <= largeMegabytes * 1e6; at += 100 * pageBytes)
      writeSync(fd, randomBytes(pageBytes), 0, pageBytes, at)
    closeSync(fd)
    emptyWriteCache()
  }
  return { megabytes: Math.round(largeMegabytes + (smallFiles * smallFileBytes) / 1e6), change }
}

/** Until the copy is on disk. The source reaches the target's rsync at `address`. */
async function timeRsync(lab: Lab, folder: string, change: () => void, address: string): Promise<Times> {
  const [source, target] = [lab.host(1), lab.host(2)]
  const copy = join(target.dataRoot, 'rsync-copy')
  const config = join(lab.folder, 'rsyncd.conf')
  mkdirSync(copy)
  writeFileSync(config, `reverse lookup = no\n[copy]\npath = ${copy}\nread only = no\nuid = 0\ngid = 0\n`)
  const server = target.spawn('rsync', ['--daemon', '--no-detach', `--config=${config}`, `--address=${target.ipv4}`], {
    stdio: 'ignore',
  })
  const exited = once(server, 'exit')
  const pass = (...flags: string[]): Promise<number> =>
    timed(async () => {
      await source.runOk('rsync', [...rsyncFlags, ...flags, `${folder}/`, `rsync://${address}/copy/`], patiently)
      await target.runOk('sync', ['-f', copy], patiently)
    })
  try {
    await eventually('rsync listens', () => source.runOk('rsync', [`rsync://${address}/`]))
    const firstMs = await pass()
    change()
    return { firstMs, lastMs: await pass('--checksum') }
  } finally {
    server.kill()
    await exited
    rmSync(copy, { recursive: true })
    emptyWriteCache()
  }
}

/** The first pass is the time from the request to the stop signal, the pause from the task's end to its next start. */
async function timeMove(lab: Lab, change: () => void): Promise<Times & { growthMb: number; usedMs: number }> {
  const [source, target] = [lab.host(1), lab.host(2)]
  const marks = join(lab.folder, 'marks')
  const awaitMark = (name: string): Promise<boolean> => eventually(name, () => existsSync(join(marks, name)), patiently)
  mkdirSync(marks)
  await setAvailability(source, target, 'pause')
  await source.docker(
    ...['service', 'create', '-d', '--no-resolve-image', '--name', 'db', '--env', 'NODE={{.Node.Hostname}}'],
    ...[
      '--stop-grace-period',
      '5m',
      '--mount',
      'src=data,dst=/data',
      '--mount',
      `type=bind,src=${marks},dst=/run/marks`,
    ],
    ...['busybox', 'sh', '-c', taskScript],
  )
  await converged(source, 'db', 1)
  await setAvailability(source, target, 'active')

  const pids = [source, target].map(({ daemon }) => daemon?.pid ?? -1)
  beginPeak(pids)
  const [beforeMb, cpuBeforeMs] = [peakMemory(pids), cpuMs(pids)]
  const firstMs = await timed(async () => {
    const answer = await source.api('POST', `/skep/v1/volumes/data/move?node=${target.name}`)
    if (answer.status !== 201) throw new Error(`the move was refused: ${JSON.stringify(answer)}`)
    await awaitMark('stopping')
  })
  change()
  writeFileSync(join(marks, 'changed'), '')
  const lastMs = await timed(() => awaitMark(`started-${target.name}`))
  return { firstMs, lastMs, growthMb: peakMemory(pids) - beforeMb, usedMs: cpuMs(pids) - cpuBeforeMs }
}

function setAvailability(manager: LabHost, node: LabHost, availability: string): Promise<string> {
  return manager.docker('node', 'update', '--availability', availability, node.name)
}

export async function timed(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  await work()
  return performance.now() - startMs
}
