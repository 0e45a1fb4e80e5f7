import type { BackupPlace } from '#model/backups/backup-place.js'
import { incrementalKeptForMs } from '#model/backups/retention.js'
import {
  isRequested,
  wholeSwarm,
  type IncrementalDelay,
  type StackBackupRecord,
} from '#model/backups/stack-backup-record.js'
import { nextRunMs, nextTimeMs, overdueAtMs } from '#model/data/backup-schedule.js'
import { canAnswer } from '#model/questions/question.js'
import { deepEqual } from '#model/schema/equality.js'
import { defaultBackupSchedule } from '#model/settings/backup-settings.js'
import { isBeingRestored } from '../../stacks/rules/operations/activities.js'
import { nameActivity } from '../../stacks/rules/operations/activity-text.js'
import { backupWaitMaxMs } from '../../stacks/rules/operations/table.js'
import { EarlyRuns } from './early-runs.js'
import { IncrementalDelays } from './incremental-delays.js'
import { IncrementalPace } from './incremental-pace.js'
import { lookEveryMs, LooseWatch } from './loose-watch.js'
import { takesIncrements } from './orders.js'
import { recordDelay } from './outcomes.js'
import { stepOf, type StackBackupDeps } from './run.js'
import { Runner, type BackupJob, type StackJob } from './runner.js'
import { findBackupBlocker, surveyStack, type Survey } from './survey.js'
import { holdsSchedules } from '../../activities/rules/schedule-hold.js'
import { batch } from '../../store/batch.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import type { ReadTx, TableName } from '../../store/store.js'
import { listRemovals } from '../rules/backup-removals.js'
import { holdsBackup } from '../rules/backup-hold.js'
import { findBackupWaiter } from '../rules/backup-instead.js'
import { findBackupPlace } from '../rules/place.js'
import { groupSavedServices } from '../rules/policy.js'
import { nextRecord, putRecord } from '../rules/records.js'
import { findRecovery } from '../rules/recovery.js'

/** Changes of the store are collected for this long. */
const tickMs = 2_000
const stacksAtOnce = 3
/** The recovery file opens nothing without a state, so the first one waits only this long for stacks that cannot start. */
const firstStateWaitMs = 60_000
/** A check that is this late goes before the backups that are due. */
const checkDelayMaxMs = 12 * 3_600_000
const afterFailureMs = 10_000
const unrelatedTables: readonly TableName[] = [
  'event',
  'problem',
  'alert',
  'serviceRestarts',
  'volumeStandby',
  'usedToken',
]

/**
 * Serves the repository of `skep backup setup`. It starts the backups of stacks, then that of the swarm, and last the check
 * of the repository. In between, it saves the stacks' changes. A new leader finds in the records what is still due.
 */
class StackBackupLoop implements LoopHandler {
  readonly name = 'stack backups'
  private isStale = true
  private readonly runner: Runner
  private readonly earlyRuns = new EarlyRuns()
  private readonly looseWatch: LooseWatch
  private readonly looks: Jobs<undefined>
  /** By stack. */
  private readonly backups: Jobs<BackupJob>
  private readonly incrementals: Jobs<StackJob>
  private readonly pace = new IncrementalPace()
  private readonly delays = new IncrementalDelays()
  private readonly checks: Jobs<BackupPlace>
  private readonly removals: Jobs<BackupPlace>
  /** Since when each stack that is due has waited, on the monotonic clock. */
  private waitsSinceMs = new Map<string, number>()
  private readonly returnedNodeIds = new Set<string>()

  constructor(
    private readonly deps: StackBackupDeps,
    private readonly loop: Loop,
  ) {
    this.runner = new Runner(deps)
    const common = {
      onFailure: (_: unknown, err: unknown) => deps.log.warn('cannot record the end of a backup', { err }),
      pauseMs: () => afterFailureMs,
      onEnd: () => this.lookAgain(),
    }
    this.backups = loop.jobs<BackupJob>({
      ...common,
      run: async (job, signal) => {
        if (await this.runner.backUp(job, signal)) this.earlyRuns.noteRun(job.survey, job.record)
        this.pace.noteWholeRun(
          job.record,
          deps.store.view().get('stackBackup', job.record.id) ?? job.record,
          deps.clock.monotonicMs(),
        )
      },
    })
    this.incrementals = loop.jobs<StackJob>({
      ...common,
      run: async (job, signal) => {
        const end = await this.runner.backUpChanges(job, signal)
        this.pace.noteRun(job.record.id, end, doIncrementalsExpire(deps.store.view(), deps.clock.nowMs()))
        if (!end.isOvertaken) this.delays.noteRun(job.record.id, end)
      },
    })
    this.looseWatch = new LooseWatch(deps)
    this.looks = loop.jobs<undefined>({
      run: async (_, signal) => {
        const before = this.looseWatch.dueMs
        await this.looseWatch.look(signal)
        if (this.looseWatch.dueMs < before) this.lookAgain()
      },
      onFailure: (_, err) => deps.log.warn('cannot look for data outside services', { err }),
    })
    this.checks = loop.jobs<BackupPlace>({ ...common, run: (place, signal) => this.runner.check(place, signal) })
    this.removals = loop.jobs<BackupPlace>({ ...common, run: (place, signal) => this.runner.remove(place, signal) })
  }

  reset(): void {
    this.lookAgain()
  }

  clockWasSet(): void {
    this.lookAgain()
  }

  observe(change: StoreChange): void {
    if (change.table === 'task') {
      const { object: task, old } = change
      // A backup that waits may do so for a migration, which need not have a mount.
      const mayMatter = this.waitsSinceMs.size > 0 || Boolean(task.spec.container?.mounts.length)
      this.isStale ||= old?.status.state !== task.status.state && mayMatter
    } else if (change.table === 'stackBackup') {
      if (change.object.requested !== (change.old?.requested ?? 0)) this.lookAgain()
      if (change.object.removals !== change.old?.removals) this.lookAgain()
    } else this.isStale ||= !unrelatedTables.includes(change.table)
    if (change.table === 'cluster' && !deepEqual(change.old?.backups, change.object.backups))
      for (const jobs of [this.backups, this.incrementals, this.checks, this.removals]) jobs.cancelWhere(() => true)
    if (change.table === 'node' && canAnswer(change.object) && !canAnswer(change.old))
      this.returnedNodeIds.add(change.object.id)
  }

  async run(): Promise<void> {
    this.watchNodes()
    if (!this.isStale || this.loop.hasTimer('tick')) return
    this.isStale = false
    const { store } = this.deps
    const view = store.view()
    if (!findBackupPlace(view)) return this.returnedNodeIds.clear()
    this.loop.wakeAfter('tick', tickMs)
    this.loop.cancelTimer('due')
    const services = groupSavedServices(view)
    const stacks = [...services.keys()].filter((stack) => stack !== wholeSwarm)
    const surveys = [...stacks, wholeSwarm].flatMap((one) => surveyStack(view, one, services.get(one) ?? []) ?? [])
    await this.writeRecords(view, surveys)
    this.startDueWork(store.view(), surveys)
    await this.recordDelays(store.view(), surveys)
  }

  private watchNodes(): void {
    if (this.loop.hasTimer('nodes') || !findBackupPlace(this.deps.store.view())) return
    this.loop.wakeAfter('nodes', lookEveryMs)
    if (!this.backups.has(wholeSwarm) && !holdsBackup(this.deps.store.view(), wholeSwarm))
      this.looks.start('nodes', undefined)
  }

  private lookAgain(): void {
    this.isStale = true
    this.loop.cancelTimer('tick')
  }

  private async writeRecords(view: ReadTx, surveys: readonly Survey[]): Promise<void> {
    const { store, clock } = this.deps
    const wanted = new Set(surveys.map(({ stack }) => stack))
    const ended = view.list('stackBackup').filter(({ id }) => !wanted.has(id))
    for (const { id } of ended) {
      this.backups.cancel(id)
      this.incrementals.cancel(id)
      this.earlyRuns.forget(id)
      this.pace.forget(id)
      this.delays.forget(id)
    }
    await batch(store, ended, (tx, { id }) => tx.remove('stackBackup', id))
    const changed = surveys.filter(
      (one) => !deepEqual(view.get('stackBackup', one.stack), nextRecord(view, one, clock.nowMs())),
    )
    await batch(store, changed, (tx, survey) => putRecord(tx, nextRecord(tx, survey, clock.nowMs())))
  }

  private startDueWork(view: ReadTx, surveys: readonly Survey[]): void {
    const place = findBackupPlace(view)
    if (!place) return
    const due = surveys.flatMap((survey) => {
      const record = view.get('stackBackup', survey.stack)
      return record && this.isDue(view, survey, record) ? { place, survey, record } : []
    })
    this.returnedNodeIds.clear()
    const nowMs = this.deps.clock.monotonicMs()
    this.waitsSinceMs = new Map(due.map(({ record: { id } }) => [id, this.waitsSinceMs.get(id) ?? nowMs]))
    // Users come first, and then those who have waited longest, so that frequent schedules starve nobody.
    const rankOf = ({ record }: Pick<BackupJob, 'record'>): number =>
      record.id === wholeSwarm ? 2 : isRequested(record) ? 0 : 1
    due.sort((a, b) => rankOf(a) - rankOf(b) || a.record.schedule.endedMs - b.record.schedule.endedMs)
    this.startRemovalIfIdle(view, place)
    // A user's backup may heal the damage that the check would report.
    if (!due.some(({ record }) => isRequested(record))) this.startCheckIfIdle(view, place, checkDelayMaxMs)
    const records = due.map(({ record }) => record)
    for (const job of due) this.startUnlessBlocked(view, { ...job, due: records })
    this.startCheckIfIdle(view, place, 0)
    this.startIncrementals(view, place, surveys)
  }

  /** The stack that is most overdue comes first. */
  private startIncrementals(view: ReadTx, place: BackupPlace, surveys: readonly Survey[]): void {
    const { clock } = this.deps
    if (!takesIncrements(view) || this.findTurnHolder()) return
    // With many stacks, one would always be running.
    if (this.backups.running().length === 0 && (isRemovalDue(view) || this.isCheckDue(view, 0))) return
    const nowMs = clock.monotonicMs()
    if (!this.hasPassed(this.pace.resumesAtMs - nowMs)) return
    const due = surveys.flatMap((survey) => {
      const { stack } = survey
      const record = view.get('stackBackup', stack)
      if (!record || !this.awaitsIncremental(view, record) || this.incrementals.has(stack)) return []
      const lateMs = nowMs - this.pace.findDueMs(record, nowMs, clock.nowMs())
      if (!this.hasPassed(-lateMs) || findBackupWaiter(view, stack)) return []
      if (!findBackupBlocker(view, survey, lateMs)) return { place, survey, record, lateMs }
      this.hasPassed(backupWaitMaxMs - lateMs)
      return []
    })
    const free = stacksAtOnce - this.incrementals.running().length
    for (const job of due.sort((a, b) => b.lateMs - a.lateMs).slice(0, free))
      this.incrementals.start(job.record.id, job)
  }

  /** False while another backup of the stack is due or runs. */
  private awaitsIncremental(view: ReadTx, { id, last }: StackBackupRecord): boolean {
    if (id === wholeSwarm || !last || holdsBackup(view, id)) return false
    return !this.backups.has(id) && !this.waitsSinceMs.has(id)
  }

  /** Failures, and the operations that hold a backup up, are reported by themselves. */
  private async recordDelays(view: ReadTx, surveys: readonly Survey[]): Promise<void> {
    const [atMs, isTaken] = [this.deps.clock.monotonicMs(), takesIncrements(view)]
    const findDelay = (survey: Survey, record: StackBackupRecord): IncrementalDelay | undefined => {
      const { id, incrementalDelay: recorded } = record
      const isExpected = isTaken && !record.incrementalFailure
      if (!isExpected || !this.awaitsIncremental(view, record) || findBackupBlocker(view, survey, 0)) {
        this.delays.forget(id)
        return isExpected ? recorded : undefined
      }
      const { delay, lateInMs } = this.delays.findDelay(id, { atMs, cause: this.findDelayCause(id), recorded })
      this.hasPassed(lateInMs)
      return delay
    }
    const changes = surveys.flatMap((survey) => {
      const record = view.get('stackBackup', survey.stack)
      const delay = record && findDelay(survey, record)
      return delay === record?.incrementalDelay ? [] : { stack: survey.stack, delay }
    })
    await batch(this.deps.store, changes, (tx, { stack, delay }) => recordDelay(tx, stack, delay))
  }

  private findDelayCause(stack: string): IncrementalDelay {
    if (this.findTurnHolder()) return 'check'
    if (this.pace.unwatched.has(stack)) return 'unwatched'
    return this.incrementals.has(stack) ? 'slow' : 'turns'
  }

  /** A running backup may refer to the data that goes. */
  private startRemovalIfIdle(view: ReadTx, place: BackupPlace): void {
    if (isRemovalDue(view) && this.isIdle()) this.removals.start('removal', place)
  }

  private isIdle(): boolean {
    return this.backups.running().length + this.incrementals.running().length === 0 && !this.findTurnHolder()
  }

  private startCheckIfIdle(view: ReadTx, place: BackupPlace, lateMs: number): void {
    if (this.backups.running().length === 0 && this.isCheckDue(view, lateMs) && this.isIdle())
      this.checks.start('check', place)
  }

  private isDue(view: ReadTx, survey: Survey, record: StackBackupRecord): boolean {
    const { clock } = this.deps
    const { id, schedule } = record
    const isHeld = holdsBackup(view, id)
    if (!schedule.isOverdue) this.wakeWithin(overdueAtMs(schedule) - clock.nowMs())
    if (this.backups.has(id)) return false
    if (isRequested(record) || isHeld) return isRequested(record)
    const nowMs = clock.monotonicMs()
    if (schedule.error !== '' && survey.included.some(({ nodeId }) => this.returnedNodeIds.has(nodeId)))
      this.earlyRuns.retrySoon(id, nowMs)
    const looseMs = id === wholeSwarm ? this.looseWatch.dueMs : Infinity
    const earlyMs = Math.min(this.earlyRuns.findDueMs(survey, record, nowMs), looseMs) - nowMs
    return this.hasPassed(Math.min(nextRunMs(schedule) - clock.nowMs(), earlyMs))
  }

  private startUnlessBlocked(view: ReadTx, job: BackupJob): void {
    const { id } = job.record
    const isFirstState = id === wholeSwarm && !job.record.last
    const limitMs = isFirstState && this.backups.running().length === 0 ? firstStateWaitMs : backupWaitMaxMs
    const waitedMs = this.deps.clock.monotonicMs() - (this.waitsSinceMs.get(id) ?? 0)
    const isLate = this.hasPassed(limitMs - waitedMs)
    const blocker = findBackupBlocker(view, job.survey, waitedMs)
    const name = blocker && nameActivity(blocker.activity)
    const awaited =
      blocker?.action === 'wait' ? name : (this.findTurnHolder() ?? this.findEarlierWork(view, job, isLate))
    if (awaited !== undefined) return this.runner.showProgress(id, stepOf(`waiting for ${awaited}`))
    const refusal = name && `${name} has not ended within ${backupWaitMaxMs / 60_000} minutes`
    this.waitsSinceMs.delete(id)
    if (id === wholeSwarm) this.looseWatch.noteRun()
    this.backups.start(id, { ...job, refusal })
  }

  private findTurnHolder(): string | undefined {
    if (this.checks.running().length > 0) return 'the check of the repository'
    return this.removals.running().length > 0 ? 'the removal of backups' : undefined
  }

  /** The swarm's state comes after the stacks, so that it has the records of their backups. */
  private findEarlierWork(view: ReadTx, { record }: BackupJob, isLate: boolean): string | undefined {
    const running = this.backups.running().length
    if (this.incrementals.has(record.id)) return 'its incremental backup'
    if (record.id !== wholeSwarm) return running < stacksAtOnce ? undefined : 'the backups of other stacks'
    const waits = isRequested(record)
      ? view.list('stackBackup').some((other) => other.id !== wholeSwarm && isRequested(other))
      : running > 0
    return waits && !isLate ? 'the backups of the stacks' : undefined
  }

  private isCheckDue(view: ReadTx, lateMs: number): boolean {
    const { last, checkedMs = 0 } = view.get('stackBackup', wholeSwarm) ?? {}
    if (!last || !mayDelete(view)) return false
    const nowMs = this.deps.clock.nowMs()
    // A clock that was ahead must not put the checks off.
    return (
      checkedMs > nowMs || this.hasPassed(nextTimeMs({ schedule: defaultBackupSchedule }, checkedMs) + lateMs - nowMs)
    )
  }

  /** Whether no time is left. Otherwise the loop looks again when that is so. */
  private hasPassed(leftMs: number): boolean {
    if (leftMs > 0) this.wakeWithin(leftMs)
    return leftMs <= 0
  }

  private wakeWithin(delayMs: number): void {
    this.loop.wakeWithin('due', Math.max(1, delayMs), () => this.lookAgain())
  }
}

const isRemovalDue = (view: ReadTx): boolean => listRemovals(view).some(({ error }) => error === '') && mayDelete(view)

/** A recovered swarm deletes nothing until it is resumed. That matters once its first ones would have expired. */
function doIncrementalsExpire(view: ReadTx, nowMs: number): boolean {
  if (holdsSchedules(view)) return nowMs < (findRecovery(view)?.startedAtMs ?? 0) + incrementalKeptForMs
  return view.get('stackBackup', wholeSwarm)?.checkError === undefined
}

/** The removal of backups locks the repository, which would hold up a restore. */
function mayDelete(view: ReadTx): boolean {
  return !holdsSchedules(view) && !view.list('stackRestore').some(({ id }) => isBeingRestored(view, id))
}

/** The loop behind the backups of stacks and of the swarm. Start it while leading. */
export function stackBackupLoop(deps: StackBackupDeps): StoreLoop {
  return new StoreLoop(deps, StackBackupLoop)
}
