import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { Cgroups } from '#engine/runtime/cgroup/cgroup.js'
import { readLoad, type GroupLoad } from '#engine/runtime/cgroup/load.js'
import { prepareCgroups } from '#engine/runtime/cgroup/mode.js'
import { systemClock } from '#sys/system-clock.js'
import type { LabHost } from './lab-host.js'

/** For each version of cgroups, the file of a limit. The CPU's is in microseconds of each 100 ms. */
const files = {
  cpu: { 1: 'cpu.cfs_quota_us', 2: 'cpu.max' },
  memory: { 1: 'memory.limit_in_bytes', 2: 'memory.max' },
  pids: { 1: 'pids.max', 2: 'pids.max' },
}

/**
 * Makes a host small for its containers, so that they can fill it without loading the machine. One of them must run.
 * Returns the function that lifts the limit.
 */
export function limitContainers(host: LabHost, resource: keyof typeof files, limit: number): () => void {
  const cgroups = new Cgroups(prepareCgroups(), systemClock)
  const folder = must(cgroups.folderOf(resource, host.cgroupParent), `the kernel has the controller ${resource}`)
  const path = join(folder, files[resource][cgroups.mode.version])
  const before = readFileSync(path, 'utf8')
  writeFileSync(path, String(limit))
  return () => writeFileSync(path, before)
}

/** What the host's containers use together, as its daemon counts it. */
export function loadOfContainers(host: LabHost): GroupLoad {
  return must(readLoad(new Cgroups(prepareCgroups(), systemClock), host.cgroupParent), `${host.name} has containers`)
}
