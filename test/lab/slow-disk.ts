import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { errnoOf } from '#base/errors.js'
import { Cgroups } from '#engine/runtime/cgroup/cgroup.js'
import { prepareCgroups } from '#engine/runtime/cgroup/mode.js'
import { systemClock } from '#sys/system-clock.js'
import type { LabHost } from './lab-host.js'
import { cgroupsBelow } from './lab-paths.js'

const findGroupsEveryMs = 200

/**
 * Limits the writes of a cgroup, and of the groups below it, to the disk at `mountPoint` until the result is disposed.
 * An fsync then waits in the kernel, as on a cloud server's disk. The limit is removed with the cgroup.
 */
export function limitWrites(cgroup: string, mountPoint: string, bytesPerSecond: number): Disposable {
  const { version, folder } = locate(cgroup)
  const device = execFileSync('mountpoint', ['-d', mountPoint], { encoding: 'utf8' }).trim()
  if (version === 2) {
    enableController(cgroup)
    const setLimit = (limit: number | 'max'): void => writeUnlessGone(join(folder, 'io.max'), `${device} wbps=${limit}`)
    setLimit(bytesPerSecond)
    return { [Symbol.dispose]: () => setLimit('max') }
  }
  // Version 1 does not apply a limit to the groups below, so each new container needs its own.
  const limited = new Set<string>()
  const setLimit = (group: string, limit: number): void =>
    writeUnlessGone(join(group, 'blkio.throttle.write_bps_device'), `${device} ${limit}`)
  const limitNewGroups = (): void => {
    const groups = [folder, ...cgroupsBelow(folder)]
    for (const group of groups) if (!limited.has(group)) setLimit(group, bytesPerSecond)
    limited.clear()
    for (const group of groups) limited.add(group)
  }
  limitNewGroups()
  const timer = setInterval(limitNewGroups, findGroupsEveryMs).unref()
  return {
    [Symbol.dispose]: () => {
      clearInterval(timer)
      for (const group of limited) setLimit(group, 0)
    },
  }
}

/** Limits the writes of a host's running daemon and of its containers. The host needs one of the lab's `disks`. */
export function slowDownDisk(host: LabHost, bytesPerSecond: number): Disposable {
  // A sibling of the containers' parent, in which the lab would take it for a leak.
  const daemonGroup = `${host.cgroupParent}-daemon`
  const groups = [daemonGroup, host.cgroupParent]
  for (const group of groups) mkdirSync(locate(group).folder, { recursive: true })
  const limits = groups.map((group) => limitWrites(group, host.dataRoot, bytesPerSecond))
  writeFileSync(join(locate(daemonGroup).folder, 'cgroup.procs'), String(must(host.daemon, 'the daemon runs').pid))
  return { [Symbol.dispose]: () => limits.forEach((limit) => limit[Symbol.dispose]()) }
}

function locate(cgroup: string): { version: 1 | 2; folder: string } {
  const cgroups = new Cgroups(prepareCgroups(), systemClock)
  return {
    version: cgroups.mode.version,
    folder: must(cgroups.folderOf('blkio', cgroup), 'the kernel can limit disks'),
  }
}

/** With version 2, a group has a controller only if all its parents hand it down. */
function enableController(cgroup: string): void {
  const names = cgroup.split('/').filter((name) => name !== '')
  for (const depth of names.keys()) {
    const file = join(locate(`/${names.slice(0, depth).join('/')}`).folder, 'cgroup.subtree_control')
    if (!/\bio\b/.test(readFileSync(file, 'utf8'))) writeFileSync(file, '+io')
  }
}

function writeUnlessGone(file: string, text: string): void {
  try {
    writeFileSync(file, text)
  } catch (thrown) {
    if (errnoOf(thrown) !== 'ENOENT' && errnoOf(thrown) !== 'ENODEV') throw thrown
  }
}
