import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CgroupMode } from './mode.js'
import { cgroupRoot } from './root.js'

/** Which optional limits this host's cgroups support. */
export interface CgroupSupport {
  memory: boolean
  pids: boolean
  cpu: boolean
  cpuset: boolean
  swap: boolean
  swappiness: boolean
  oomKillDisable: boolean
  kernelMemoryTcp: boolean
  cpuRealtime: boolean
  blockWeight: boolean
  blockThrottle: boolean
  /** CPUs and memory nodes that containers may use, in the kernel's format: `0-3,6`. */
  cpus: string
  memoryNodes: string
}

export function readCgroupSupport(mode: CgroupMode): CgroupSupport {
  if (mode.isForbidden) return noSupport
  if (mode.version === 2) {
    const has = (controller: string): boolean => mode.controllers.includes(controller)
    return {
      memory: has('memory'),
      pids: has('pids'),
      cpu: has('cpu'),
      cpuset: has('cpuset'),
      // The root group has no memory.swap.max to check. Kernels without swap also lack this list.
      swap: has('memory') && existsSync('/proc/swaps'),
      swappiness: false,
      oomKillDisable: false,
      kernelMemoryTcp: false,
      cpuRealtime: false,
      blockWeight: has('io'),
      blockThrottle: has('io'),
      cpus: readList(join(cgroupRoot, mode.root ?? '', 'cpuset.cpus.effective')),
      memoryNodes: readList(join(cgroupRoot, mode.root ?? '', 'cpuset.mems.effective')),
    }
  }
  const path = (file: string): string => join(mode.hierarchies.get(file.split('.')[0] ?? '') ?? '/nonexistent', file)
  const has = (file: string): boolean => existsSync(path(file))
  const { hierarchies } = mode
  return {
    memory: hierarchies.has('memory'),
    pids: hierarchies.has('pids'),
    cpu: hierarchies.has('cpu'),
    cpuset: hierarchies.has('cpuset'),
    swap: has('memory.memsw.limit_in_bytes'),
    swappiness: has('memory.swappiness'),
    oomKillDisable: has('memory.oom_control'),
    kernelMemoryTcp: has('memory.kmem.tcp.limit_in_bytes'),
    cpuRealtime: has('cpu.rt_period_us'),
    // Since Linux 5.0, weights belong to another scheduler and are in a file that runtimes do not write.
    blockWeight: has('blkio.weight'),
    blockThrottle: has('blkio.throttle.read_bps_device'),
    cpus: readList(path('cpuset.cpus')),
    memoryNodes: readList(path('cpuset.mems')),
  }
}

const noSupport: CgroupSupport = {
  memory: false,
  pids: false,
  cpu: false,
  cpuset: false,
  swap: false,
  swappiness: false,
  oomKillDisable: false,
  kernelMemoryTcp: false,
  cpuRealtime: false,
  blockWeight: false,
  blockThrottle: false,
  cpus: '',
  memoryNodes: '',
}

/** Empty if the host has no such information. */
function readList(file: string): string {
  return existsSync(file) ? readFileSync(file, 'utf8').trim() : ''
}
