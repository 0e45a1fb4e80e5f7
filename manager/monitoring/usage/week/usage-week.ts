import { alignedDelayMs, type Clock, type Timer } from '#base/clock.js'
import { getOrCreate } from '#base/get-or-create.js'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import { weekMs } from '#model/monitoring/usage-week.js'
import type { UsageHour } from '#wire/services/usage-service.js'
import { Hour, hourMs, hourOf, stepMs, type Subject } from './hour.js'
import { HourFiles } from './hour-files.js'
import type { Period } from './period.js'

/** Reads another manager's hours from one on. */
export type ReadHours = (firstHour: number, signal: AbortSignal) => AsyncIterable<UsageHour>

export interface UsageWeekDeps {
  directory: string
  clock: Clock
  log: Logger
  /** By the ids of their nodes. */
  listOtherManagers: () => Map<string, ReadHours>
}

/** A crash loses what is not saved. Saving rewrites the whole hour, so it gets rarer with more rows, up to once a step. */
const roundMs = 60_000
const saveMsPerRow = 1_000

/**
 * The last week on this manager's disk. Only the last minutes are in memory. Each manager measures by itself, and fills its
 * gaps from the others after its start, after its first step, and every hour.
 */
export class UsageWeek implements AsyncDisposable {
  private readonly files: HourFiles
  private readonly disk = new Sequencer()
  private readonly stop = new AbortController()
  private readonly unsaved = new Map<number, Hour>()
  /** When each other manager was last asked with success. */
  private readonly copiedMs = new Map<string, number>()
  /** This manager has missed the beginning of the step in which it has started, and only whole steps are copied. */
  private readonly firstStepEndMs: number
  private prunedHour: number | undefined
  private copy: Promise<unknown> | undefined
  private isFailing = false
  private waitedMs = 0
  private timer: Timer | undefined

  constructor(private readonly deps: UsageWeekDeps) {
    this.files = new HourFiles(deps.directory, deps.log)
    this.firstStepEndMs = (Math.floor(deps.clock.nowMs() / stepMs) + 1) * stepMs
    this.scheduleSave()
  }

  /** Adds to the current five minutes. */
  add(subject: Subject, period: Period): void {
    const nowMs = this.deps.clock.nowMs()
    const number = hourOf(nowMs)
    const step = Math.floor((nowMs - number * hourMs) / stepMs)
    getOrCreate(this.unsaved, number, () => new Hour(number)).add(subject, step, period)
  }

  /** The hours with any figures, the oldest first. */
  async *read(firstHour: number, lastHour = Infinity): AsyncGenerator<Hour> {
    const numbers = await this.disk.run(async () => new Set([...(await this.files.list()), ...this.unsaved.keys()]))
    for (const number of [...numbers].sort((a, b) => a - b)) {
      if (number < firstHour || number > lastHour) continue
      yield await this.disk.run(async () => {
        const hour = await this.files.read(number)
        const unsaved = this.unsaved.get(number)
        if (unsaved) hour.addHour(unsaved)
        return hour
      })
    }
  }

  /** Asks the managers whose turn has come. It never rejects. */
  async copyFromOthers(): Promise<void> {
    const due = [...this.deps.listOtherManagers()].filter(([id]) => this.isCopyDue(id))
    this.copy ??= Promise.all(due.map((entry) => this.copyFrom(...entry))).finally(() => (this.copy = undefined))
    await this.copy
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.stop.abort()
    this.timer?.cancel()
    await this.copy
    await this.save()
  }

  private isCopyDue(id: string): boolean {
    const [copiedMs, nowMs] = [this.copiedMs.get(id) ?? -Infinity, this.deps.clock.nowMs()]
    return hourOf(copiedMs) !== hourOf(nowMs) || (copiedMs < this.firstStepEndMs && nowMs >= this.firstStepEndMs)
  }

  private scheduleSave(): void {
    const { clock } = this.deps
    if (this.stop.signal.aborted) return
    this.timer = clock.setTimer(alignedDelayMs(clock, roundMs), () => {
      const rows = [...this.unsaved.values()].flatMap((hour) => hour.listRows()).length
      this.waitedMs += roundMs
      if (this.waitedMs < Math.min(stepMs, rows * saveMsPerRow)) this.scheduleSave()
      else void this.save().then(() => this.scheduleSave())
      void this.copyFromOthers()
    })
  }

  /** Never rejects. If the disk fails, the unsaved figures are dropped, and the week has a gap there. */
  private save(): Promise<void> {
    return this.disk.run(async () => {
      const unsaved = [...this.unsaved.values()]
      this.unsaved.clear()
      this.waitedMs = 0
      try {
        for (const later of unsaved) {
          const hour = await this.files.read(later.number)
          hour.addHour(later)
          await this.write(hour)
          this.isFailing = false
        }
      } catch (err) {
        if (!this.isFailing) this.deps.log.warn('cannot save the usage of the last minutes', { err })
        this.isFailing = true
      }
    })
  }

  private async write(hour: Hour): Promise<void> {
    const current = hourOf(this.deps.clock.nowMs())
    await this.files.write(hour)
    if (this.prunedHour !== current) await this.files.prune(current)
    this.prunedHour = current
  }

  /** Takes only steps that have ended and are saved here, or this manager's own figures would be added to the copy. */
  private async copyFrom(id: string, readHours: ReadHours): Promise<void> {
    const nowMs = this.deps.clock.nowMs()
    const [weekAgo, current] = [hourOf(nowMs - weekMs), hourOf(nowMs)]
    const copied = hourOf(this.copiedMs.get(id) ?? -Infinity)
    const firstHour = copied > current ? weekAgo : Math.max(copied, weekAgo)
    await this.save()
    try {
      for await (const message of readHours(firstHour, this.stop.signal)) {
        if (message.number < firstHour || message.number > current) continue
        await this.disk.run(async () => {
          const hour = await this.files.read(message.number)
          if (hour.complete(Hour.decode(message), nowMs)) await this.write(hour)
        })
      }
      this.copiedMs.set(id, nowMs)
    } catch (err) {
      this.deps.log.debug("cannot copy the week's usage from another manager", { err })
    }
  }
}
