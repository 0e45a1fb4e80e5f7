import { readFileSync } from 'node:fs'

/** The time that all CPUs of the host have spent since its boot, in hundredths of a second. */
export interface CpuTicks {
  user: number
  system: number
  idle: number
  /** The part of `idle` in which a process has waited for a disk. */
  ioWait: number
}

export function readCpuTicks(): CpuTicks {
  const [line = ''] = readFileSync('/proc/stat', 'utf8').split('\n', 1)
  // The order of the numbers is from proc_stat(5).
  const [, user = 0, nice = 0, system = 0, idle = 0, iowait = 0, irq = 0, softirq = 0] = line.split(/\s+/).map(Number)
  return { user: user + nice, system: system + irq + softirq, idle: idle + iowait, ioWait: iowait }
}
