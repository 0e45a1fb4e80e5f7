import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { namesIn, readIfPresent } from '#sys/files.js'
import { eventually } from '../../support/eventually.js'
import type { Reading } from './growth.js'

/** A process of Node.js that loads this file writes the size of its heap to the file in `HEAP_PROBE`. */
export const heapProbe = join(import.meta.dirname, 'memory-probe.cjs')

/** Measures processes together. One that has ended counts as nothing. */
export function measureProcesses(name: string, pids: readonly number[]): Reading[] {
  const statuses = pids.map((pid) => readIfPresent(`/proc/${pid}/status`) ?? '')
  const sum = (field: string): number =>
    statuses.reduce(
      (total, status) => total + Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(status)?.[1] ?? 0),
      0,
    )
  return [
    { name: `${name} resident MB`, value: sum('VmRSS') / 1024, tolerance: 12 },
    { name: `${name} open files`, value: pids.flatMap((pid) => namesIn(`/proc/${pid}/fd`)).length, tolerance: 15 },
    { name: `${name} threads`, value: sum('Threads'), tolerance: 4 },
  ]
}

/** Has a process with the heap probe collect its garbage, and measures it. */
export async function measureNodeProcess(name: string, pid: number, heapFile: string): Promise<Reading[]> {
  rmSync(heapFile, { force: true })
  process.kill(pid, 'SIGUSR2')
  const readHeap = () => JSON.parse(readFileSync(heapFile, 'utf8')) as Record<'data' | 'code' | 'buffers', number>
  const bytes = await eventually(`${name} reports its heap`, readHeap, { timeoutMs: 60_000 })
  // This list has children that have ended and were not waited for, too.
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? []
  return [
    { name: `${name} heap MB`, value: bytes.data / 2 ** 20, tolerance: 2 },
    // V8 goes on compiling for longer than a run, as rarely used functions reach its thresholds.
    { name: `${name} compiled code MB`, value: bytes.code / 2 ** 20, tolerance: 5 },
    { name: `${name} buffers MB`, value: bytes.buffers / 2 ** 20, tolerance: 4 },
    ...measureProcesses(name, [pid]),
    { name: `${name} child processes`, value: children.length, tolerance: 4 },
  ]
}
