import { conflict, errorCodeOf, kindOf } from '#base/errors.js'
import type { BackupPlace } from '#model/backups/backup-place.js'
import {
  isRequested,
  newestBackupOf,
  wholeSwarm,
  type RunProgress,
  type StackBackupRecord,
} from '#model/backups/stack-backup-record.js'
import { deepEqual } from '#model/schema/equality.js'
import { isOnlyForWaiter } from '../rules/backup-instead.js'
import { listRemovals, retryRemovals } from '../rules/backup-removals.js'
import { retentionOf } from '../rules/retention.js'
import { backUp } from './back-up.js'
import type { IncrementalEnd } from './incremental-pace.js'
import { trustLastBackup } from './open-repository.js'
import { takesIncrements } from './orders.js'
import { listKeptIds, recordCheck, recordIncremental, recordRun } from './outcomes.js'
import { removeBackups } from './remove-backups.js'
import type { Run, RunOutcome, StackBackupDeps } from './run.js'
import { SharedOpening } from './shared-opening.js'
import type { Survey } from './survey.js'
import { countNewSnapshots } from './unsaved-changes.js'

export interface StackJob {
  place: BackupPlace
  survey: Survey
  record: StackBackupRecord
}

export interface BackupJob extends StackJob {
  /** The records of all backups that are due now. */
  due: readonly StackBackupRecord[]
  /** Set if the run fails at once, because it has waited for too long. */
  refusal?: string | undefined
}

const overtakenMax = 3
const progressEveryMs = 2_000
const stepLengthMax = 300

/** Carries out backups and checks, and records how they end. */
export class Runner {
  /** How often in a row each stack has changed during its backup. */
  private readonly overtaken = new Map<string, number>()
  /** A backup has found no room since the last check. */
  private isFull = false
  private readonly opening = new SharedOpening()

  constructor(private readonly deps: StackBackupDeps) {}

  /** Resolves with false if a whole backup that was due still is: the run has to start again, or was incremental. */
  async backUp(job: BackupJob, signal: AbortSignal): Promise<boolean> {
    const { store, clock, log } = this.deps
    const { stack } = job.survey
    const startedMs = clock.nowMs()
    const outcome: RunOutcome =
      job.refusal === undefined
        ? await this.attempt(job, signal).catch((thrown: unknown) => ({ failures: [thrown] }))
        : { failures: [conflict(job.refusal)] }
    signal.throwIfAborted()
    if (outcome.isOvertaken) {
      const times = (this.overtaken.get(stack) ?? 0) + 1
      this.overtaken.set(stack, times)
      if (times < overtakenMax) return false
      outcome.failures.push(conflict(`the stack was deployed, moved or restored during each of ${times} attempts`))
    }
    this.overtaken.delete(stack)
    this.isFull ||= outcome.failures.some((failure) => kindOf(failure) === 'exhausted')
    for (const err of outcome.failures) log.warn('the backup of a stack has failed', { stack, err })
    await store.update((tx) => {
      signal.throwIfAborted()
      recordRun(tx, job.record, outcome, { startedMs, endedMs: clock.nowMs() })
    })
    return !outcome.isIncremental
  }

  async backUpChanges(job: StackJob, signal: AbortSignal): Promise<IncrementalEnd> {
    const { store, clock, log } = this.deps
    const { stack } = job.survey
    const startedMs = clock.monotonicMs()
    const whole = this.prepareRun(job, signal)
    const run: Run = {
      ...whole,
      occasion: `${whole.occasion} ${whole.newest?.id}`,
      last: whole.newest,
      isScheduled: true,
      isIncremental: true,
      renews: 'written',
      report: () => undefined,
    }
    const outcome = await backUp(run, job.place, trustLastBackup(run)).catch(
      (thrown: unknown): RunOutcome => ({ failures: [thrown] }),
    )
    signal.throwIfAborted()
    for (const err of outcome.failures) log.warn('the incremental backup of a stack has failed', { stack, err })
    const failedCount = await store.update((tx) => {
      signal.throwIfAborted()
      return recordIncremental(tx, stack, outcome)
    })
    const { made, isOvertaken = false, unwatchedPauseMs } = outcome
    const failures = outcome.lacksOnlyDownNodes ? 0 : failedCount
    // The record is one too.
    const snapshotCount = made ? countNewSnapshots(run, made) + 1 : 0
    return { startedMs, endedMs: clock.monotonicMs(), failures, isOvertaken, snapshotCount, unwatchedPauseMs }
  }

  async check(place: BackupPlace, signal: AbortSignal): Promise<void> {
    const { store, clock, log, openCatalog } = this.deps
    let failure: unknown
    this.opening.forget()
    try {
      await openCatalog(place, signal).checkAndExpire(listKeptIds(store.view()), {
        isFull: this.isFull,
        retention: retentionOf(store.view()),
      })
      this.isFull = false
    } catch (thrown) {
      signal.throwIfAborted()
      log.warn('cannot check the repository and remove old backups', { err: thrown })
      failure = thrown
    }
    await store.update((tx) => {
      recordCheck(tx, failure, clock.nowMs())
      retryRemovals(tx)
    })
  }

  /** Carries out the first removal that waits. */
  async remove(place: BackupPlace, signal: AbortSignal): Promise<void> {
    this.opening.forget()
    const removal = listRemovals(this.deps.store.view()).find(({ error }) => error === '')
    if (removal) await removeBackups(this.deps, this.deps.openCatalog(place, signal), removal, signal)
  }

  /** The progress goes through the store, so that every manager can show it. Nothing is written unless a user waits. */
  showProgress(stack: string, given: RunProgress): void {
    const { store, log } = this.deps
    const progress = { ...given, step: given.step.slice(0, stepLengthMax) }
    store
      .update((tx) => {
        const record = tx.get('stackBackup', stack)
        if (record && isRequested(record) && !deepEqual(record.progress, progress))
          tx.update('stackBackup', { ...record, progress })
      })
      .catch((err: unknown) => log.debug("cannot record a backup's progress", { stack, err }))
  }

  /** A deployment waits only for the changes since the newest backup. A whole one would read each changed file in full. */
  private async attempt(job: BackupJob, signal: AbortSignal): Promise<RunOutcome> {
    const { store, log } = this.deps
    const run = this.prepareRun(job, signal)
    const opened = await this.opening.open(run, job)
    const isSound = !opened.hasLostData && opened.failures.length === 0
    if (run.last && isSound && takesIncrements(store.view()) && isOnlyForWaiter(store.view(), job.record)) {
      const outcome = await backUp({ ...run, last: run.newest, isIncremental: true }, job.place, opened).catch(
        (thrown: unknown): RunOutcome => ({ failures: [thrown] }),
      )
      const { failures } = outcome
      signal.throwIfAborted()
      if (failures.length === 0) return { ...outcome, isIncremental: !outcome.isOvertaken }
      // Another freeze would stop the tasks for too long again.
      if (failures.some((failure) => errorCodeOf(failure) === 'pause-limit')) return { failures }
      log.warn('the incremental backup of a stack has failed', { stack: job.survey.stack, err: failures[0] })
    }
    return backUp(run, job.place, opened)
  }

  private prepareRun({ place, survey, record }: StackJob, signal: AbortSignal): Run {
    const { deps } = this
    const { last, schedule } = record
    const wantsAll = isRequested(record) && !record.isStateOnly
    const isOutdated =
      survey.stack !== wholeSwarm && (last?.fingerprint !== survey.fingerprint || schedule.error !== '')
    let shown = { step: '', atMs: 0 }
    return {
      deps,
      survey,
      occasion: `${survey.fingerprint} ${record.requested} ${schedule.endedMs}`,
      last,
      newest: newestBackupOf(record),
      isIncremental: false,
      mayRefer: last !== undefined,
      signal,
      access: { repository: place.repository, credentials: place.credentials },
      catalog: deps.openCatalog(place, signal),
      startedMs: deps.clock.nowMs(),
      isScheduled: !wantsAll,
      renews: wantsAll || (last && last.timeMs < survey.recoveredAtMs) ? 'all' : isOutdated ? 'usual' : 'none',
      report: (progress) => {
        const atMs = deps.clock.monotonicMs()
        if (progress.step === shown.step && atMs < shown.atMs + progressEveryMs) return
        shown = { step: progress.step, atMs }
        this.showProgress(survey.stack, progress)
      },
    }
  }
}
