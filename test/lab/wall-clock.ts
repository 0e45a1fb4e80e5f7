/**
 * Another date for a lab's programs, from Debian's libfaketime (https://github.com/wolfcw/libfaketime, README, section 4).
 * Timers, file times and containers keep the machine's time.
 */
import { existsSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { skipWithout } from '../support/skip.js'

export const dayMs = 86_400_000

const library = readdirSync('/usr/lib')
  .map((platform) => join('/usr/lib', platform, 'faketime/libfaketimeMT.so.1'))
  .find((path) => existsSync(path))

export function skipWithoutWallClock(context: Mocha.Context): void {
  if (library === undefined) skipWithout(context, 'libfaketime', 'run scripts/setup.sh --long')
}

/** The wall clock of one host. Set it, if only to day 0, before the start of a daemon that is to follow it. */
export class WallClock {
  private aheadMs = 0

  constructor(private readonly path: string) {}

  /** Day 0 is today, and days before it are negative. A running daemon sees the change within a second. */
  setDay(day: number): void {
    const seconds = Math.round((day * dayMs) / 1_000)
    this.aheadMs = seconds * 1_000
    writeFileSync(`${this.path}.new`, `${seconds < 0 ? '' : '+'}${seconds}\n`)
    renameSync(`${this.path}.new`, this.path)
  }

  nowMs(): number {
    return Date.now() + this.aheadMs
  }

  /** The variables with which a program follows this clock. There are none while it has never been set. */
  get environment(): Record<string, string> {
    if (library === undefined || !existsSync(this.path)) return {}
    return {
      LD_PRELOAD: library,
      FAKETIME_TIMESTAMP_FILE: this.path,
      FAKETIME_CACHE_DURATION: '1',
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
      NO_FAKE_STAT: '1',
    }
  }
}

/** libfaketime leaves two files behind if its process is killed, or has replaced its program. */
export function removeClockFilesOf(pid: number): void {
  for (const name of [`faketime_shm_${pid}`, `sem.faketime_sem_${pid}`]) rmSync(join('/dev/shm', name), { force: true })
}
