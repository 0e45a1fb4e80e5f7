import { execFileSync } from 'node:child_process'
import { existsSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { containerProcesses, powerCut } from '../../lab/faults.js'
import type { LabHost } from '../../lab/lab-host.js'
import { cgroupsBelow, cgroupsOf, processesOf, removeAll, signal } from '../../lab/lab-paths.js'
import type { Lab } from '../../lab/lab.js'

/** The file with the file system of a host's data directory. */
export const diskOf = (host: LabHost): string => `${host.folder}.disk`

/** Cuts the power of hosts with disks of their own, all at once. They lose what they have not synced. */
export async function cutPowerAndCaches(lab: Lab, hosts: readonly LabHost[]): Promise<void> {
  const pids = hosts.flatMap((host) => [
    ...processesOf(host.folder).map(({ pid }) => pid),
    ...containerProcesses(lab, host),
  ])
  for (const pid of pids) signal(pid, 'SIGKILL')
  for (const host of hosts) copyDisk(diskOf(host), `${diskOf(host)}.cut`)
  for (const host of hosts) {
    thaw(host)
    await powerCut(lab, host)
    await removeAll(host.execRoot, host.cgroupParent)
    execFileSync('umount', ['-l', host.dataRoot])
    renameSync(`${diskOf(host)}.cut`, diskOf(host))
    execFileSync('mount', ['-o', 'loop', diskOf(host), host.dataRoot])
  }
}

/** The file of a mounted disk lacks what is only in the page cache. A copy counts if the kernel wrote nothing meanwhile. */
function copyDisk(from: string, to: string): void {
  let changedAtMs: number
  do {
    changedAtMs = statSync(from).mtimeMs
    execFileSync('cp', [from, to])
  } while (statSync(from).mtimeMs !== changedAtMs)
}

/** With cgroup v1, a frozen process outlives SIGKILL. */
function thaw({ cgroupParent }: LabHost): void {
  const files = cgroupsOf(cgroupParent)
    .flatMap(cgroupsBelow)
    .map((path) => join(path, 'freezer.state'))
  for (const file of files.filter(existsSync)) writeFileSync(file, 'THAWED')
}
