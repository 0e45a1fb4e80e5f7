import { randomBytes } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { messageOf } from '#base/errors.js'
import type { WallClock } from '../../../lab/wall-clock.js'
import { eventually } from '../../../support/eventually.js'
import { marks } from './access.js'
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

/** An acknowledged row or upload. It was stored at some point between the two times of the hosts' clock. */
export interface Write {
  name: string
  beganMs: number
  endedMs: number
}

/** While the traffic is slow, the pauses between requests are this many times as long. */
const slowFactor = 8

/** A visitor and a writer of one site. They remember what the site has acknowledged, and which requests failed. */
export class Traffic {
  isSlow = false
  private acknowledged: (Write & { upload?: Upload })[] = []
  private readonly failures: FailedRequest[] = []
  private attempts = 0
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

  get writes(): Write[] {
    return [...this.acknowledged]
  }

  get rows(): string[] {
    return this.acknowledged.flatMap(({ name, upload }) => (upload ? [] : name))
  }

  get uploads(): Upload[] {
    return this.acknowledged.flatMap(({ upload }) => upload ?? [])
  }

  /** No later check expects these writes. */
  forget(dropped: readonly Write[]): void {
    this.acknowledged = this.acknowledged.filter((write) => !dropped.includes(write))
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
    const { length } = this.acknowledged
    return () => this.forget(this.acknowledged.slice(length))
  }

  async stop(): Promise<void> {
    this.isStopped = true
    this.application.browser.disconnect()
    await Promise.all(this.loops)
  }

  private async write(): Promise<void> {
    const { application, clock } = this
    const isUpload = ++this.attempts % 3 === 1
    const name = `${marks.row}${this.attempts}${isUpload ? '.txt' : ''}`
    const beganMs = clock.nowMs()
    const upload = isUpload && (await application.addUpload(name, randomBytes(4_000).toString('hex')))
    if (!isUpload) await application.addRow(name)
    this.acknowledged.push({ name, beganMs, endedMs: clock.nowMs(), ...(upload && { upload }) })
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
      for (let pauses = 0; pauses < (this.isSlow ? slowFactor : 1); pauses++) await pause(everyMs)
    }
  }
}
