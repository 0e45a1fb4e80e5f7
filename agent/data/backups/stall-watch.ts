import { readFileSync } from 'node:fs'
import type { Clock, Timer } from '#base/clock.js'

export const stallMinutes = 5
const checkPeriodMs = 30_000
const writtenPeriodMs = 1_000
/** More than restic needs to renew its lock, or to connect again and again, and less than the slowest link carries. */
const progressBytesMin = 128 * 1024

interface StallWatchDeps {
  pid: number
  /** The bytes of its standard output and error so far. They are no progress: restic also prints while it waits. */
  countPrintedBytes(): number
  onStall(): void
  clock: Clock
}

/**
 * Notices a restic that neither reads nor writes. Its own figures would not do: some commands print none, and those of a
 * backup stand still while a large file crosses a slow link.
 */
export class StallWatch implements Disposable {
  private timer: Timer
  private progressBytes = 0
  private idleMs = 0

  constructor(private readonly deps: StallWatchDeps) {
    this.timer = deps.clock.setTimer(checkPeriodMs, () => this.check())
  }

  [Symbol.dispose](): void {
    this.timer.cancel()
  }

  private check(): void {
    const { deps } = this
    const total = readTransferredBytes(deps.pid, /^[rw]char: (\d+)/gm)
    if (total === undefined) return
    const bytes = total - deps.countPrintedBytes()
    this.idleMs += checkPeriodMs
    if (bytes - this.progressBytes >= progressBytesMin) [this.progressBytes, this.idleMs] = [bytes, 0]
    if (this.idleMs >= stallMinutes * 60_000) deps.onStall()
    else this.timer = deps.clock.setTimer(checkPeriodMs, () => this.check())
  }
}

/** Calls `onWritten` each second, until the result is disposed of. */
export function watchWrittenBytes(clock: Clock, pid: number, onWritten: (bytes: number) => void): Disposable {
  const check = (): void => {
    timer = clock.setTimer(writtenPeriodMs, check)
    onWritten(readTransferredBytes(pid, /^wchar: (\d+)/gm) ?? 0)
  }
  let timer = clock.setTimer(writtenPeriodMs, check)
  return { [Symbol.dispose]: () => timer.cancel() }
}

/** `rchar` and `wchar` of proc_pid_io(5) count files, pipes and sockets. Undefined if the kernel does not count them. */
function readTransferredBytes(pid: number, fields: RegExp): number | undefined {
  try {
    const counts = readFileSync(`/proc/${pid}/io`, 'utf8').matchAll(fields)
    return [...counts].reduce((sum, [, count]) => sum + Number(count), 0)
  } catch {
    return undefined
  }
}
