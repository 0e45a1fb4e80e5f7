import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { readIfPresent } from '#sys/files.js'
import type { LabHost } from '../lab/lab-host.js'

const sectorBytes = 512

/** Counts the reads of the daemon and its programs, also from sockets. proc(5) adds ended children to their parent. */
export function readBytesOf(host: LabHost): number {
  const rows = execFileSync('ps', ['-eo', 'pid=,ppid='], { encoding: 'utf8' }).trim().split('\n')
  const pairs = rows.map((row) => row.trim().split(/\s+/).map(Number))
  const sumTree = (pid: number): number => {
    const own = Number(/^rchar: (\d+)/.exec(readIfPresent(`/proc/${pid}/io`) ?? '')?.[1] ?? 0)
    return pairs.reduce((sum, [child = 0, parent]) => sum + (parent === pid ? sumTree(child) : 0), own)
  }
  return sumTree(host.daemon?.pid ?? -1)
}

/** Counts the writes to the host's own disk, including the journal. See the kernel's Documentation/block/stat.rst. */
export function writtenBytesOf({ dataRoot }: LabHost): number {
  execFileSync('sync', ['-f', dataRoot])
  const device = execFileSync('findmnt', ['-nfvo', 'SOURCE', dataRoot], { encoding: 'utf8' }).trim()
  const fields = readFileSync(`/sys/block/${basename(device)}/stat`, 'utf8').trim()
  return Number(fields.split(/\s+/)[6]) * sectorBytes
}

/** For how long the container's cgroup is frozen while `work` runs, to about a millisecond. */
export async function timeFreezes(host: LabHost, containerId: string, work: () => Promise<void>): Promise<number> {
  const ofVersion2 = join('/sys/fs/cgroup', host.cgroupParent, containerId, 'cgroup.freeze')
  const ofVersion1 = join('/sys/fs/cgroup/freezer', host.cgroupParent, containerId, 'freezer.self_freezing')
  const file = existsSync(ofVersion2) ? ofVersion2 : ofVersion1
  let [frozenMs, lastMs] = [0, performance.now()]
  const sampler = setInterval(() => {
    const nowMs = performance.now()
    if (readFileSync(file, 'utf8').startsWith('1')) frozenMs += nowMs - lastMs
    lastMs = nowMs
  }, 1)
  await work().finally(() => clearInterval(sampler))
  return frozenMs
}
