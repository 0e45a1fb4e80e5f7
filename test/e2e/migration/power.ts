/** Power cuts of hosts that run both daemons. A host loses its processes, its kernel's state, and what it has not synced. */
import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { existsSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Side } from '#model/hosts/migration.js'
import { containerProcesses, powerCut } from '../../lab/faults.js'
import { mountDisk } from '../../lab/lab-disk.js'
import type { LabHost } from '../../lab/lab-host.js'
import { cgroupsBelow, cgroupsOf, processesOf, removeAll, signal } from '../../lab/lab-paths.js'
import type { TwoSwarms } from '../../support/hosts/docker-swarm.js'

const sidesOf = (swarms: TwoSwarms, n: number): LabHost[] => [swarms.lab.host(n), swarms.engine(n).host]
const diskOf = (side: LabHost): string => `${side.folder}.disk`

/** Gives each daemon a disk of its own. Call it before they start. */
export function mountDisks(swarms: TwoSwarms): void {
  for (const side of swarms.lab.hosts.flatMap(({ n }) => sidesOf(swarms, n)))
    mountDisk(diskOf(side), side.dataRoot, { fileSystem: 'ext4' })
}

export function syncDisks(swarms: TwoSwarms): void {
  for (const side of swarms.lab.hosts.flatMap(({ n }) => sidesOf(swarms, n)))
    execFileSync('sync', ['-f', side.dataRoot])
}

export async function cutPower(swarms: TwoSwarms, hosts: readonly number[]): Promise<void> {
  const { lab } = swarms
  const sides = hosts.flatMap((n) => sidesOf(swarms, n))
  for (const n of hosts) lab.host(n).cutOff()
  const pids = sides.flatMap((side) => [
    ...processesOf(side.folder).map(({ pid }) => pid),
    ...containerProcesses(lab, side),
  ])
  for (const pid of pids) signal(pid, 'SIGKILL')
  for (const side of sides) copyDisk(diskOf(side), `${diskOf(side)}.cut`)
  for (const side of sides) {
    thaw(side)
    await powerCut(lab, side)
    await removeAll(side.execRoot, side.cgroupParent)
    rmSync(join(side.folder, 'dockerd.pid'), { force: true })
    execFileSync('umount', ['-l', side.dataRoot])
    renameSync(`${diskOf(side)}.cut`, diskOf(side))
    execFileSync('mount', ['-o', 'loop', diskOf(side), side.dataRoot])
  }
}

/** The lab needs `rebootingDaemon`. */
export async function boot(swarms: TwoSwarms, hosts: readonly number[], first: Side): Promise<void> {
  await Promise.all(
    hosts.map(async (n) => {
      const host = swarms.lab.host(n)
      writeFileSync(join(host.folder, 'boot_id'), `${randomUUID()}\n`)
      // A client would wait for ever for the answer to a request from before the cut.
      await swarms.lab.outside.runOk('ss', ['-K', '-t', 'dst', host.ipv4])
      host.heal()
      if (first === 'docker') await swarms.engine(n).start()
      await host.startDaemon(swarms.flags)
      if (first === 'skep') await swarms.engine(n).start()
    }),
  )
  await swarms.waitForNodes()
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
