import { randomBytes } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { programsFolder } from '../lab/lab-paths.js'
import { Lab } from '../lab/lab.js'
import { busyboxArchive } from '../support/images/busybox-image.js'
import type { BenchContext } from './bench.js'
import { beginPeak, emptyWriteCache, peakMemory } from './measured-engine.js'
import type { Figure } from './report.js'
import { rounded } from './statistics.js'

const usualLargeMegabytes = 960
const usualSmallFiles = 10_000
const smallFileBytes = 4096

/** Writes a random page of the large file 100 times a second, and notes the time of each in seconds. */
const writerScript = `while usleep 10000; do
  dd if=/dev/urandom of=/data/large bs=8k count=1 seek=$((RANDOM * PAGES / 32768)) conv=notrunc 2>/dev/null
  read now _ </proc/uptime; echo $now >>/marks/ticks
done`

/** The pause for a backup of 1 GB in 10,000 files, as the container sees it: the longest gap between its writes. */
export async function benchBackup(context: BenchContext, daemon: string): Promise<Figure[]> {
  const figures: Figure[] = []
  for (const fileSystem of ['xfs', 'btrfs', 'ext4'] as const) {
    context.say(`backup: ${fileSystem}`)
    const lab = await Lab.create({ hosts: 1, daemon: [daemon], disks: [{ fileSystem }] })
    try {
      const { megabytes, pauseMs, growthMb } = await measureBackup(lab, context.scale)
      const about = { bench: 'backup', subject: `backup of ${megabytes} MB on ${fileSystem}` }
      figures.push(
        { ...about, figure: 'pause', unit: 'ms', skep: rounded(pauseMs) },
        { ...about, figure: 'growth of the daemon', unit: 'MB', skep: rounded(growthMb) },
      )
    } finally {
      // Other programs on the machine may look like a leak. Tests check for leaks, not benchmarks.
      await lab.close().catch((thrown: unknown) => context.say(String(thrown)))
    }
  }
  return figures
}

async function measureBackup(
  lab: Lab,
  scale: number,
): Promise<{ megabytes: number; pauseMs: number; growthMb: number }> {
  const host = lab.host(1)
  const [image, marks, credentials] = [
    join(lab.folder, 'busybox.tar'),
    join(lab.folder, 'marks'),
    join(lab.folder, 'credentials'),
  ]
  const [largeMegabytes, smallFiles] = [Math.ceil(usualLargeMegabytes * scale), Math.ceil(usualSmallFiles * scale)]
  await host.startDaemon()
  writeFileSync(image, await busyboxArchive([{ name: 'busybox:latest', command: ['sh'] }]))
  writeFileSync(credentials, 'RESTIC_PASSWORD=bench\nRESTIC_COMPRESSION=off\n')
  mkdirSync(marks)
  await host.docker('load', '-i', image)
  await host.docker('volume', 'create', '--label', 'skep.max-pause-seconds=600', 'data')
  writeData(join(host.dataRoot, 'volumes/data/_data'), largeMegabytes, smallFiles)
  await host.docker(
    ...['run', '-d', '--name', 'db', '--network', 'none', '-e', `PAGES=${Math.floor((largeMegabytes * 1e6) / 8192)}`],
    ...['-v', 'data:/data', '-v', `${marks}:/marks`, 'busybox', 'sh', '-c', writerScript],
  )
  const pids = [host.daemon?.pid ?? -1]
  beginPeak(pids)
  const beforeMb = peakMemory(pids)
  const command = [
    'volume',
    'backup',
    'data',
    '--to',
    join(lab.folder, 'repository'),
    '--credentials-file',
    credentials,
  ]
  await host.runOk(process.execPath, [join(programsFolder, 'skep'), '-H', `unix://${host.socketPath}`, ...command], {
    timeoutMs: 900_000,
  })
  const growthMb = peakMemory(pids) - beforeMb
  await host.docker('rm', '-f', 'db')
  const ticks = readFileSync(join(marks, 'ticks'), 'utf8').trim().split('\n').map(Number)
  const pauseMs = 1000 * ticks.reduce((longest, tick, at) => Math.max(longest, tick - (ticks[at - 1] ?? tick)), 0)
  return { megabytes: Math.round(largeMegabytes + (smallFiles * smallFileBytes) / 1e6), pauseMs, growthMb }
}

function writeData(folder: string, largeMegabytes: number, smallFiles: number): void {
  for (let n = 0; n < largeMegabytes; n++) writeFileSync(join(folder, 'large'), randomBytes(1e6), { flag: 'a' })
  for (let n = 0; n < smallFiles; n++) {
    mkdirSync(join(folder, `d${n >> 8}`), { recursive: true })
    writeFileSync(join(folder, `d${n >> 8}`, `f${n}`), randomBytes(smallFileBytes))
  }
  emptyWriteCache()
}
