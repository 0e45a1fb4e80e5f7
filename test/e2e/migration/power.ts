/** Power cuts of hosts that run both daemons. A host loses its processes, its kernel's state, and what it has not synced. */
import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Side } from '#model/hosts/migration.js'
import { mountDisk } from '../../lab/lab-disk.js'
import type { LabHost } from '../../lab/lab-host.js'
import type { TwoSwarms } from '../../support/hosts/docker-swarm.js'
import { cutPowerAndCaches, diskOf } from '../../support/hosts/power-cut.js'

const sidesOf = (swarms: TwoSwarms, n: number): LabHost[] => [swarms.lab.host(n), swarms.engine(n).host]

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
  const sides = hosts.flatMap((n) => sidesOf(swarms, n))
  for (const n of hosts) swarms.lab.host(n).cutOff()
  await cutPowerAndCaches(swarms.lab, sides)
  for (const side of sides) rmSync(join(side.folder, 'dockerd.pid'), { force: true })
}

/** The lab needs `rebootingDaemon`. */
export async function boot(swarms: TwoSwarms, hosts: readonly number[], first: Side): Promise<void> {
  await powerOn(swarms, hosts, first)
  await swarms.waitForNodes()
}

/** As `boot`, for hosts that are in no swarm. */
export async function powerOn(swarms: TwoSwarms, hosts: readonly number[], first: Side | 'only-skep'): Promise<void> {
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
}
