import { randomBytes } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { messageOf } from '#base/errors.js'
import type { WallClock } from '../../../lab/wall-clock.js'
import { eventually } from '../../../support/eventually.js'
import type { Application, Upload } from './application.js'

export interface Pace {
  visitEveryMs: number
  /** Every third write is an upload. */
  writeEveryMs: number
}

export interface FailedRequest {
  who: 'visitor' | 'writer'
  /** By the hosts' clock. */
  began: Date
  ended: Date
  message: string
}

/** A visitor and a writer of one site. They remember what the site has acknowledged, and which requests failed. */
export class Traffic {
  readonly rows: string[] = []
  readonly uploads: Upload[] = []
  private readonly failures: FailedRequest[] = []
  private writes = 0
  /** When each began its last request that succeeded. */
  private readonly succeededAtMs = { visitor: 0, writer: 0 }
  private isStopped = false
  private readonly loops: Promise<void>[]

  constructor(
    private readonly application: Application,
    private readonly clock: WallClock,
    { visitEveryMs, writeEveryMs }: Pace,
  ) {
    this.loops = [
      this.repeat('visitor', visitEveryMs, () => application.visit()),
      this.repeat('writer', writeEveryMs, () => this.write()),
    ]
  }

  /** Waits until both are served, and returns the requests that have failed since the last call. */
  async takeFailures(): Promise<FailedRequest[]> {
    const sinceMs = performance.now()
    const areServed = (): boolean => {
      if (Object.values(this.succeededAtMs).every((atMs) => atMs > sinceMs)) return true
      throw new Error(this.failures.at(-1)?.message ?? 'no request has ended')
    }
    await eventually(`${this.application.name} serves its visitor and its writer`, areServed, { timeoutMs: 90_000 })
    return this.failures.splice(0)
  }

  /** Call it before a backup begins. The result forgets all later writes, which a restore may lose. */
  markBackup(): () => void {
    const [rows, uploads] = [this.rows.length, this.uploads.length]
    return () => {
      this.rows.length = rows
      this.uploads.length = uploads
    }
  }

  async stop(): Promise<void> {
    this.isStopped = true
    this.application.browser.disconnect()
    await Promise.all(this.loops)
  }

  private async write(): Promise<void> {
    const name = `write${++this.writes}`
    if (this.writes % 3 === 1) {
      this.uploads.push(await this.application.addUpload(`${name}.txt`, randomBytes(4_000).toString('hex')))
    } else {
      await this.application.addRow(name)
      this.rows.push(name)
    }
  }

  private async repeat(who: FailedRequest['who'], everyMs: number, request: () => Promise<void>): Promise<void> {
    while (!this.isStopped) {
      const atMs = performance.now()
      const began = new Date(this.clock.nowMs())
      try {
        await request()
        this.succeededAtMs[who] = atMs
      } catch (thrown) {
        this.failures.push({ who, began, ended: new Date(this.clock.nowMs()), message: messageOf(thrown) })
      }
      await pause(everyMs)
    }
  }
}
