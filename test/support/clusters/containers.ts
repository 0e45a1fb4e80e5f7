import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabHost } from '../../lab/lab-host.js'
import { cgroupsBelow, cgroupsOf } from '../../lab/lab-paths.js'
import type { Lab } from '../../lab/lab.js'

export interface RunningContainer {
  host: LabHost
  hostname: string
  /** Its first process. */
  pid: number
}

/** Asks the kernel and not skep, so it also works while a daemon is away or wrong. */
export function listContainers(lab: Lab): RunningContainer[] {
  return lab.hosts.flatMap((host) => {
    const hierarchies = cgroupsOf(host.cgroupParent)
    const parent = hierarchies.find((path) => path.includes('/pids/')) ?? hierarchies[0]
    return (parent === undefined ? [] : cgroupsBelow(parent)).flatMap((cgroup) => {
      const pids = readIfPresent(join(cgroup, 'cgroup.procs')).split('\n').filter(Boolean).map(Number)
      const pid = pids.find((one) => /^NSpid:.*\t1$/m.test(readIfPresent(`/proc/${one}/status`)))
      return pid === undefined ? [] : [{ host, pid, hostname: readIfPresent(`/proc/${pid}/root/etc/hostname`).trim() }]
    })
  })
}

export const isRunning = ({ pid }: RunningContainer): boolean => readIfPresent(`/proc/${pid}/cmdline`) !== ''

export function listensOn({ pid }: RunningContainer, port: number): boolean {
  const listening = new RegExp(`:${port.toString(16).padStart(4, '0')} 0+:0000 0A `, 'i')
  return ['tcp', 'tcp6'].some((table) => listening.test(readIfPresent(`/proc/${pid}/net/${table}`)))
}

function readIfPresent(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
