import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { errnoOf } from '#base/errors.js'
import { Cgroups } from '#engine/runtime/cgroup/cgroup.js'
import { prepareCgroups } from '#engine/runtime/cgroup/mode.js'
import { systemClock } from '#sys/system-clock.js'
import { cgroupsBelow } from './lab-paths.js'

const findGroupsEveryMs = 200

type Direction = 'read' | 'write'

/**
 * Limits the writes of a cgroup, and of the groups below it, to the disk at `mountPoint` until the result is disposed.
 * An fsync then waits in the kernel, as on a cloud server's disk. The limit is removed with the cgroup.
 */
export function limitWrites(cgroup: string, mountPoint: string, bytesPerSecond: number): Disposable {
  return limitDisk(cgroup, mountPoint, bytesPerSecond, ['write'])
}

/** Like `limitWrites`. Each direction has the whole rate. */
export function limitDisk(
  cgroup: string,
  mountPoint: string,
  bytesPerSecond: number,
  directions: readonly Direction[],
): Disposable {
  const device = execFileSync('mountpoint', ['-d', mountPoint], { encoding: 'utf8' }).trim()
  return limitDevice(cgroup, device, bytesPerSecond, directions)
}

/**
 * Limits all that a cgroup reads and writes on a device of its own, such as `7:1000`. With version 1, the kernel writes
 * the page cache out in the name of the top group, where the limit stays until the device is removed.
 */
export function limitOwnDevice(cgroup: string, device: string, bytesPerSecond: number): Disposable {
  const { version, folder } = locate('/')
  if (version === 1) writeFileSync(join(folder, 'blkio.throttle.write_bps_device'), `${device} ${bytesPerSecond}`)
  return limitDevice(cgroup, device, bytesPerSecond, ['read', 'write'])
}

function limitDevice(
  cgroup: string,
  device: string,
  bytesPerSecond: number,
  directions: readonly Direction[],
): Disposable {
  const { version, folder } = locate(cgroup)
  if (version === 2) {
    enableController(cgroup, 'io')
    const setLimit = (limit: number | 'max'): void => {
      const keys = directions.map((direction) => `${direction[0]}bps=${limit}`)
      writeUnlessGone(join(folder, 'io.max'), `${device} ${keys.join(' ')}`)
    }
    setLimit(bytesPerSecond)
    return { [Symbol.dispose]: () => setLimit('max') }
  }
  // Version 1 does not apply a limit to the groups below, so each new container needs its own.
  const limited = new Set<string>()
  const setLimit = (group: string, limit: number): void => {
    for (const direction of directions)
      writeUnlessGone(join(group, `blkio.throttle.${direction}_bps_device`), `${device} ${limit}`)
  }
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

function locate(cgroup: string): { version: 1 | 2; folder: string } {
  const cgroups = new Cgroups(prepareCgroups(), systemClock)
  return {
    version: cgroups.mode.version,
    folder: must(cgroups.folderOf('blkio', cgroup), 'the kernel can limit disks'),
  }
}

/** With version 2, a group has a controller only if all its parents hand it down. */
export function enableController(cgroup: string, controller: string): void {
  const names = cgroup.split('/').filter((name) => name !== '')
  for (const depth of names.keys()) {
    const file = join(locate(`/${names.slice(0, depth).join('/')}`).folder, 'cgroup.subtree_control')
    if (!readFileSync(file, 'utf8').split(/\s/).includes(controller)) writeFileSync(file, `+${controller}`)
  }
}

function writeUnlessGone(file: string, text: string): void {
  try {
    writeFileSync(file, text)
  } catch (thrown) {
    if (errnoOf(thrown) !== 'ENOENT' && errnoOf(thrown) !== 'ENODEV') throw thrown
  }
}
