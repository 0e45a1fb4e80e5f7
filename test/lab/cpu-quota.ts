import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { must } from '#base/assert.js'
import { Cgroups } from '#engine/runtime/cgroup/cgroup.js'
import { prepareCgroups } from '#engine/runtime/cgroup/mode.js'
import { systemClock } from '#sys/system-clock.js'
import type { Lab } from './lab.js'

/** The kernel's default period of a quota. */
const periodUs = 100_000

/** For each version of cgroups. The weight is 16 times the default, so that other tests leave the group its quota. */
const settings = {
  1: { quotaFile: 'cpu.cfs_quota_us', unlimited: '-1', weightFile: 'cpu.shares', weight: '16384' },
  2: { quotaFile: 'cpu.max', unlimited: 'max', weightFile: 'cpu.weight', weight: '1600' },
}

export interface CpuQuota extends Disposable {
  /** Whether the processes have had to wait for the next period. */
  wasUsedUp(): boolean
}

/**
 * Makes processes compete for a part of one CPU until the result is disposed, so that they can saturate it without
 * loading the machine. They stay in a cgroup of the lab, which is removed with it.
 */
export function shareCpuQuota(lab: Lab, pids: readonly number[], cpus: number): CpuQuota {
  const cgroups = new Cgroups(prepareCgroups(), systemClock)
  const { version } = cgroups.mode
  const { quotaFile, unlimited, weightFile, weight } = settings[version]
  const group = must(cgroups.folderOf('cpu', `${lab.name}/quota`), 'the kernel has the controller cpu')
  const groupOfLab = dirname(group)
  mkdirSync(group, { recursive: true })
  if (version === 2)
    for (const parent of [dirname(groupOfLab), groupOfLab])
      writeFileSync(join(parent, 'cgroup.subtree_control'), '+cpu')
  writeFileSync(join(groupOfLab, weightFile), weight)
  writeFileSync(join(group, quotaFile), String(Math.round(cpus * periodUs)))
  for (const pid of pids) writeFileSync(join(group, 'cgroup.procs'), String(pid))
  return {
    wasUsedUp: () => /^nr_throttled [1-9]/m.test(readFileSync(join(group, 'cpu.stat'), 'utf8')),
    [Symbol.dispose]: () => writeFileSync(join(group, quotaFile), unlimited),
  }
}
