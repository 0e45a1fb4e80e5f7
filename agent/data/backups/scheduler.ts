import { TimeLimit, type Clock, type Timer } from '#base/clock.js'
import { errorCodeOf, messageOf, StatusError, unavailable, type ErrorCode } from '#base/errors.js'
import { groupBy } from '#base/group.js'
import type { Bucket } from '#base/key-value.js'
import type { Logger } from '#base/log.js'
import { Sequencer } from '#base/sequencer.js'
import { asksForBackups, type Labels } from '#model/data/backup-labels.js'
import {
  repositoryFaults,
  type BackupOrder,
  type BackupReports,
  type LastBackup,
  type RepositoryFault,
  type ScheduleState,
} from '#model/data/backup-record.js'
import {
  afterManualBackup,
  afterRun,
  applySettings,
  newerBackup,
  nextRunMs,
  overdueAtMs,
} from '#model/data/backup-schedule.js'
import { parseBackupLabels, type BackupSettings } from '#model/data/backup-settings.js'
import { backupEventsOf, backupStatusOf, type BackupStatus } from '#model/data/backup-status.js'
import { describeRepositoryFault, hasRepositoryFault } from '#model/data/repository-faults.js'
import { creationField, type BackupCall, type BackupRequest, type VolumeBackup } from '#model/data/volume-backup.js'
import { stampField } from '#model/data/volume-stamp.js'
import { deepEqual } from '#model/schema/equality.js'

/** The stored state of a volume's schedule, by the volume's name. It never has credentials. */
export interface ScheduleEntry {
  /** Whether the managers have ordered it. Otherwise it comes from the volume's labels. */
  isOfService: boolean
  schedule: ScheduleState
  last?: LastBackup
}

export interface SchedulerDeps {
  backups: {
    backUp(
      request: BackupRequest,
    ): Promise<Pick<VolumeBackup, 'ID' | 'Time' | 'Volumes' | 'Stamp' | 'RepositoryCreated'>>
    check?(request: BackupCall): Promise<void>
    forget(request: BackupCall & { keep: number }): Promise<unknown>
  }
  entries: Bucket<ScheduleEntry>
  /** The labels of this host's volumes, by their names. Copies that are kept aside have none. */
  listLabels(): ReadonlyMap<string, Labels>
  isInSwarm(): Promise<boolean>
  readCredentials(path: string): Promise<string>
  publishEvent(volume: string, attributes: Record<string, string>): void
  clock: Clock
  log: Logger
}

type ReadAccess = () => Promise<Pick<BackupCall, 'credentials' | 'stack'>>

/** The runs of one repository share a turn, because they take place one after another. */
const repositoriesAtOnce = 2
const runsPerRepositoryMax = 2
/** A backup that hangs must not keep its turn for ever. */
const runTimeoutMs = 24 * 3_600_000
/** Timers do not follow the wall clock when it is set. */
const checkPeriodMs = 60_000
const errorLengthMax = 1_000

/**
 * Runs the scheduled backups of this host's volumes. The backup of a service's volume starts only while the leader
 * orders it: a node that is cut off cannot know whether the volume has been restored elsewhere.
 */
export class BackupScheduler implements AsyncDisposable {
  private readonly runs = new Map<string, { schedule: ScheduleState; ended: Promise<void> }>()
  /** Why the labels of a volume cannot be read. A restore may have brought them unchecked. */
  private labelErrors = new Map<string, string>()
  private readonly changes = new Sequencer()
  private readonly stopped = new AbortController()
  private timer: Timer | undefined

  constructor(private readonly deps: SchedulerDeps) {}

  /** Reads the volumes' labels and starts what is due. Call it at the start, and when volumes or labels change. */
  async check(): Promise<void> {
    const { clock, log } = this.deps
    let waitMs = checkPeriodMs
    try {
      waitMs = await this.changes.run(() => this.checkLabels())
    } catch (thrown) {
      log.error('cannot check the schedules of backups', { err: thrown })
    }
    this.timer?.cancel()
    if (waitMs < Infinity && !this.stopped.signal.aborted)
      this.timer = clock.setTimer(Math.min(waitMs, checkPeriodMs), () => void this.check())
  }

  /** Replaces the schedules of services' volumes, and starts those that are due and have credentials. */
  async follow(orders: readonly BackupOrder[]): Promise<BackupReports> {
    const { entries, clock } = this.deps
    const byVolume = new Map(orders.map((order) => [order.volume, order]))
    const answer = await this.changes.run(async () => {
      for (const { key, value } of entries.list())
        if (value.isOfService && !byVolume.has(key)) await entries.delete(key)
      for (const { volume, state, last: recorded } of orders) {
        const own = entries.get(volume)
        const newest = own && own.schedule.endedMs >= state.endedMs ? own.schedule : state
        const last = newerBackup(own?.last, recorded, clock.nowMs())
        const schedule = applySettings(newest, state, clock.nowMs())
        const entry = { isOfService: true, schedule, ...(last && { last }) }
        if (!deepEqual(own, entry)) await entries.put(volume, entry)
      }
      const ordered = this.listByNextRun().filter(({ entry }) => entry.isOfService)
      for (const { volume, entry } of ordered) {
        const { credentials, stack } = byVolume.get(volume) ?? {}
        if (credentials !== undefined) this.startIfDue(volume, entry, () => Promise.resolve({ credentials, stack }))
      }
      const reports = ordered.map(({ volume, entry: { schedule: state, last } }) => ({
        volume,
        state,
        isRunning: this.runs.has(volume),
        ...(last && { last }),
      }))
      return { reports, idleMs: Math.max(0, (ordered[0]?.nextMs ?? 0) - clock.nowMs()) }
    })
    void this.check()
    return answer
  }

  /** Repeats a failed schedule of the volume's own labels. The leader does that for the schedules of services. */
  async noteManualBackup(volume: string, made: Pick<LastBackup, 'repository' | 'timeMs'>): Promise<void> {
    const { entries } = this.deps
    await this.changes.run(async () => {
      const entry = entries.get(volume)
      if (!entry || entry.isOfService) return
      const schedule = afterManualBackup(entry.schedule, made)
      if (schedule !== entry.schedule) await entries.put(volume, { ...entry, schedule })
    })
    await this.check()
  }

  /** The names of the volumes that have a schedule. */
  listVolumes(except?: 'services'): string[] {
    const entries = this.deps.entries.list().filter(({ value }) => !(except && value.isOfService))
    return [...entries.map(({ key }) => key), ...this.labelErrors.keys()]
  }

  statusOf(volume: string): BackupStatus | undefined {
    const [entry, error] = [this.deps.entries.get(volume), this.labelErrors.get(volume)]
    if (entry) return backupStatusOf(entry.schedule, entry.last, this.deps.clock.nowMs())
    return error === undefined ? undefined : { State: 'failed', Error: error }
  }

  /** Backups that are interrupted stay due. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.stopped.abort(unavailable('the daemon is stopping'))
    this.timer?.cancel()
    await Promise.all([...this.runs.values()].map(({ ended }) => ended))
    await this.changes.run(() => Promise.resolve())
  }

  /** Returns the time until the next check. */
  private async checkLabels(): Promise<number> {
    const { entries, clock } = this.deps
    if (this.stopped.signal.aborted) return Infinity
    const wanted = this.readLabels()
    for (const { key, value } of entries.list())
      if (!(value.isOfService ? await this.deps.isInSwarm() : wanted.has(key))) await entries.delete(key)
    for (const [volume, settings] of wanted) {
      const old = entries.get(volume)
      const schedule = applySettings(old?.schedule, { settings, secretId: '' }, clock.nowMs())
      if (schedule !== old?.schedule) await entries.put(volume, { ...old, isOfService: false, schedule })
    }
    let waitMs = Infinity
    for (const { volume, entry, nextMs } of this.listByNextRun()) {
      const { schedule } = entry
      if (!schedule.isOverdue && clock.nowMs() >= overdueAtMs(schedule))
        await this.save(volume, { ...entry, schedule: { ...schedule, isOverdue: true } })
      if (!entry.isOfService)
        this.startIfDue(volume, entry, async () => ({
          credentials: await this.deps.readCredentials(schedule.settings.credentialsFrom),
        }))
      // A backup that is due but has to wait starts when another backup ends.
      waitMs = Math.min(waitMs, nextMs > clock.nowMs() ? nextMs - clock.nowMs() : checkPeriodMs)
    }
    return waitMs
  }

  private readLabels(): Map<string, BackupSettings> {
    const wanted = new Map<string, BackupSettings>()
    this.labelErrors = new Map()
    for (const [volume, labels] of this.deps.listLabels()) {
      if (!asksForBackups(labels) || this.deps.entries.get(volume)?.isOfService) continue
      try {
        const settings = parseBackupLabels(volume, labels, 'host')
        if (settings) wanted.set(volume, settings)
      } catch (thrown) {
        this.labelErrors.set(volume, messageOf(thrown))
      }
    }
    return wanted
  }

  /** The backup that has waited longest comes first, so that none starves. */
  private listByNextRun(): { volume: string; entry: ScheduleEntry; nextMs: number }[] {
    return this.deps.entries
      .list()
      .map(({ key: volume, value: entry }) => ({ volume, entry, nextMs: nextRunMs(entry.schedule) }))
      .sort((a, b) => a.nextMs - b.nextMs)
  }

  private startIfDue(volume: string, entry: ScheduleEntry, readAccess: ReadAccess): void {
    const { clock, log } = this.deps
    if (this.stopped.signal.aborted || this.runs.has(volume) || !this.hasTurnFor(entry.schedule)) return
    if (clock.nowMs() < nextRunMs(entry.schedule)) return
    const run = this.run(volume, entry, readAccess).then(
      () => {
        this.runs.delete(volume)
        void this.check()
      },
      (err: unknown) => {
        // It is still due, so it waits for the timer.
        this.runs.delete(volume)
        log.error('cannot record the result of a backup', { volume, err })
      },
    )
    this.runs.set(volume, { schedule: entry.schedule, ended: run })
  }

  /** A run that has failed may hang or wait for a lock next time too, so such repositories never get all turns. */
  private hasTurnFor({ settings, error }: ScheduleState): boolean {
    const running = [...this.runs.values()].map(({ schedule }) => schedule)
    const turns = groupBy(running, (one) => one.settings.repository)
    const ofRepository = turns.get(settings.repository)
    if (ofRepository) return ofRepository.length < runsPerRepositoryMax
    return turns.size < repositoriesAtOnce && (error === '' || running.every((one) => one.error === ''))
  }

  private async run(volume: string, started: ScheduleEntry, readAccess: ReadAccess): Promise<void> {
    const { backups, entries, clock, log } = this.deps
    const { repository, keep, credentialsFrom } = started.schedule.settings
    const startedMs = clock.nowMs()
    const tooLong = (): Error => new StatusError('deadline', 'it took more than 24 hours: check the repository')
    using limit = new TimeLimit(clock, runTimeoutMs, tooLong, this.stopped.signal)
    let last: LastBackup | undefined
    let error = ''
    let errorCode: ErrorCode | undefined
    let errorPrefix = ''
    let pauseMs = 0
    let isChecked = false
    try {
      const call = { volume, repository, ...(await readAccess()), signal: limit.signal }
      const onCaptured = (ms: number): void => void (pauseMs = Math.round(ms))
      const made = await backups.backUp({ ...call, isScheduled: true, onCaptured })
      const { ID: id, Time, Volumes, Stamp } = made
      const secret = started.isOfService ? credentialsFrom : ''
      last = {
        repository,
        secret,
        series: Volumes[0]?.Series ?? '',
        id,
        timeMs: Date.parse(Time),
        ...stampField(Stamp),
        ...creationField(made),
        ...(pauseMs > 0 && { pauseMs }),
      }
      // In a damaged repository, an old backup may be the only whole one, so the check comes before forgetting.
      errorPrefix = 'it was made, but its check has failed: '
      await backups.check?.(call)
      isChecked = true
      errorPrefix = 'it was made, but old backups were not removed: '
      // The schedule may have been changed or removed meanwhile.
      if (keep > 0 && deepEqual(entries.get(volume)?.schedule.settings, started.schedule.settings))
        await backups.forget({ ...call, keep })
    } catch (thrown) {
      if (!this.stopped.signal.aborted) {
        error = `${errorPrefix}${messageOf(thrown)}`
        errorCode = errorCodeOf(thrown)
        log.warn('a scheduled backup has failed', { volume, err: thrown })
      } else if (!last) return
      // A check that was interrupted has not shown that the damage is gone.
      else if (hasRepositoryFault(started.schedule, 'repository-damaged', repository)) {
        error = started.schedule.error
        errorCode = 'repository-damaged'
      }
    }
    const run = {
      startedMs,
      endedMs: clock.nowMs(),
      isMade: last !== undefined,
      isPauseLimit: errorCode === 'pause-limit',
      ...withEarlierFaults(error, errorCode, started.schedule, { isMade: last !== undefined, isChecked }),
    }
    await this.changes.run(async () => {
      const entry = entries.get(volume)
      if (entry) await this.save(volume, { ...entry, schedule: afterRun(entry.schedule, run), ...(last && { last }) })
    })
  }

  private async save(volume: string, entry: ScheduleEntry): Promise<void> {
    const events = backupEventsOf(this.deps.entries.get(volume), entry)
    await this.deps.entries.put(volume, entry)
    for (const attributes of events) this.deps.publishEvent(volume, attributes)
  }
}

/** A run that fails for another reason has not shown that the repository is back, or whole again. */
function withEarlierFaults(
  error: string,
  code: ErrorCode | undefined,
  earlier: ScheduleState,
  { isMade, isChecked }: { isMade: boolean; isChecked: boolean },
): Pick<ScheduleState, 'error' | 'unusable'> {
  if (error === '') return { error }
  const { repository } = earlier.settings
  const isOpen = (fault: RepositoryFault): boolean => (fault === 'repository-damaged' ? !isChecked : !isMade)
  const kept = repositoryFaults.filter(
    (fault) => fault !== code && isOpen(fault) && hasRepositoryFault(earlier, fault, repository),
  )
  const faults = repositoryFaults.filter((fault) => fault === code || kept.includes(fault))
  const note = kept.map((fault) => ` (earlier: ${describeRepositoryFault(fault, repository)})`).join('')
  return {
    error: `${error.slice(0, Math.max(0, errorLengthMax - note.length))}${note}`,
    ...(faults.length > 0 && { unusable: { repository, faults } }),
  }
}
