import { groupBy } from '#base/group.js'
import { mountsWithBackups } from '#model/data/backup-labels.js'
import type { BackupOrder, BackupRecord, LastBackup, ScheduleState } from '#model/data/backup-record.js'
import { applySettings, overdueAtMs, withProgress } from '#model/data/backup-schedule.js'
import { hasEnded } from '#model/data/volume-move.js'
import { deepEqual } from '#model/schema/equality.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { upgradeSchedule } from '#model/upgrade/failures.js'
import { readReports, type Report } from './backup-reports.js'
import { confinePlan } from './confined-plans.js'
import { holdsSchedules, withoutHeldTime } from '../../activities/rules/schedule-hold.js'
import { batch } from '../../store/batch.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import { planBackups, type BackupPlan } from '../../data/rules/backup-plans.js'
import { repeatBackupsBeforeCreation } from '../../data/rules/lost-backups.js'
import { findOwnBackup, withBackup } from '../../data/rules/recorded-backups.js'
import type { RepositoryTurns } from '../../data/rules/repository-turns.js'

export interface BackupLoopDeps extends LoopDeps, AskDeps {
  turns: RepositoryTurns
}

/** Changes of the store are collected for this long, and a node whose backup runs or waits is asked this often. */
const tickMs = 1_000
const afterFailureMs = 10_000
const idleMaxMs = 5 * 60_000
const askedAtOnce = 32

interface Question {
  nodeId: string
  plans: BackupPlan[]
  orders: BackupOrder[]
}

/**
 * Tells each node which volumes services want backed up there, and records what it reports. A node gets a secret only
 * from here. It is asked when its orders change and when it says that a backup is due.
 */
class BackupLoop implements LoopHandler {
  readonly name = 'backup loop'
  /** The services that ask for backups. */
  private readonly serviceIds = new Set<string>()
  private plans = new Map<string, BackupPlan[]>()
  private arePlansStale = true
  /** When to ask each node next, on the monotonic clock. */
  private readonly askAtMs = new Map<string, number>()
  /** By node. */
  private readonly questions: Jobs<Question>
  /** The latest reports by the ids of their records, until they are written. */
  private readonly reports = new Map<string, Report & { nodeId: string }>()

  constructor(
    private readonly deps: BackupLoopDeps,
    private readonly loop: Loop,
  ) {
    this.questions = loop.jobs({
      atOnce: askedAtOnce,
      run: async (question, signal) => {
        const { reports, idleMs } = readReports(
          await ask(deps, question.nodeId, questions.backupSchedules, question.orders, signal),
        )
        this.noteAnswer(question, reports, question.plans.length === 0 ? Infinity : idleMs)
      },
      onFailure: (question, err) => {
        deps.log.debug('cannot ask a node about its backups', { node: question.nodeId, err })
        this.noteAnswer(question, new Map(), afterFailureMs)
      },
    })
  }

  reset(tx: ReadTx): void {
    this.serviceIds.clear()
    for (const { id, spec } of tx.list('service')) if (mountsWithBackups(spec.task).length > 0) this.serviceIds.add(id)
    this.arePlansStale = true
    // Any node may have orders from an earlier leader.
    if (tx.count('volumeBackup') > 0) for (const { id } of tx.list('node')) this.askAtMs.set(id, 0)
  }

  observe(change: StoreChange): void {
    if (change.table === 'service') {
      const { id, spec } = change.object
      if (this.serviceIds.delete(id)) this.arePlansStale = true
      if (change.action !== 'remove' && mountsWithBackups(spec.task).length > 0) this.serviceIds.add(id)
      this.arePlansStale ||= this.serviceIds.has(id)
    } else if (change.table === 'task') {
      const { object: task, old } = change
      this.arePlansStale ||= this.serviceIds.has(task.serviceId) && old?.status.state !== task.status.state
    } else if (change.table === 'secret' || change.table === 'volumeLocation' || change.table === 'stackGrants') {
      this.arePlansStale = true
    } else if (change.table === 'volumeBackup') {
      const { schedule, nodeId } = change.object
      // See `repeatLostBackups`.
      if (schedule?.error && schedule.tries === 0 && schedule.endedMs !== change.old?.schedule?.endedMs)
        this.askAtMs.set(nodeId, 0)
    } else if (change.table === 'cluster') {
      if (change.old?.scheduleHold?.isHeld !== change.object.scheduleHold?.isHeld)
        for (const nodeId of this.plans.keys()) this.askAtMs.set(nodeId, 0)
    } else if (change.table === 'node') {
      const { object: node, old } = change
      const hasReturned = canAnswer(node) && !canAnswer(old)
      if (hasReturned && this.deps.store.view().count('volumeBackup') > 0) this.askAtMs.set(change.object.id, 0)
    }
  }

  clockWasSet(): void {
    for (const nodeId of this.plans.keys()) this.askAtMs.set(nodeId, 0)
  }

  async run(): Promise<void> {
    const { store } = this.deps
    const hasRecordsToClose = this.arePlansStale && store.view().count('volumeBackup') > 0
    const hasWork = this.serviceIds.size + this.plans.size + this.askAtMs.size > 0 || hasRecordsToClose
    if (this.loop.hasTimer('tick') || !hasWork) return
    this.loop.wakeAfter('tick', tickMs)
    if (this.arePlansStale) await this.planAgain()
    await this.writeRecords()
    // The orders must not lead to a place that the volume has left meanwhile.
    if (!this.arePlansStale) this.askDueNodes(store.view())
  }

  private async planAgain(): Promise<void> {
    const { store } = this.deps
    const view = store.view()
    this.arePlansStale = false
    const all = planBackups(
      view,
      [...this.serviceIds].flatMap((id) => view.get('service', id) ?? []),
    ).map((plan) => confinePlan(view, plan))
    const before = this.plans
    this.plans = groupBy(all, ({ nodeId }) => nodeId)
    for (const nodeId of new Set([...before.keys(), ...this.plans.keys()]))
      if (!deepEqual(before.get(nodeId), this.plans.get(nodeId))) this.askAtMs.set(nodeId, 0)
    const wanted = new Set(all.map(({ id }) => id))
    const ended = view.list('volumeBackup').filter(({ id, schedule }) => schedule && !wanted.has(id))
    await batch(store, ended, (tx, { id }) => closeRecord(tx, id))
  }

  private async writeRecords(): Promise<void> {
    const { store, clock } = this.deps
    const view = store.view()
    const reports = new Map(this.reports)
    this.reports.clear()
    const nextOf = (tx: ReadTx, plan: BackupPlan): Omit<BackupRecord, 'meta'> => {
      const report = reports.get(plan.id)
      return nextRecord(tx, plan, report?.nodeId === plan.nodeId ? report : undefined, clock.nowMs())
    }
    const changed = [...this.plans.values()].flat().filter((plan) => {
      const old = view.get('volumeBackup', plan.id)
      return !old || !deepEqual(old, { ...nextOf(view, plan), meta: old.meta })
    })
    await batch(store, changed, (tx, plan) => {
      const old = tx.get('volumeBackup', plan.id)
      const next = nextOf(tx, plan)
      if (old) tx.update('volumeBackup', { ...next, meta: old.meta })
      else tx.create('volumeBackup', next)
      if (next.last && next.last.repositoryCreatedMs !== old?.last?.repositoryCreatedMs)
        repeatBackupsBeforeCreation(tx, next.last)
    })
  }

  private askDueNodes(view: ReadTx): void {
    for (const [nodeId, atMs] of this.askAtMs) {
      if (this.questions.isFull) return
      if (atMs > this.deps.clock.monotonicMs() || this.questions.has(nodeId)) continue
      // An entry that is set again comes last, so the nodes take turns.
      this.askAtMs.delete(nodeId)
      if (canAnswer(view.get('node', nodeId))) this.askNode(view, nodeId)
      else this.deps.turns.keepOnly(nodeId, [])
    }
  }

  private askNode(view: ReadTx, nodeId: string): void {
    // Without orders, a node neither starts a backup nor finds one overdue.
    const plans = holdsSchedules(view) ? [] : (this.plans.get(nodeId) ?? [])
    this.questions.start(nodeId, { nodeId, plans, orders: plans.flatMap((plan) => this.orderFor(view, plan) ?? []) })
  }

  /** `reports` are by volume. */
  private noteAnswer({ nodeId, plans }: Question, reports: Map<string, Report>, idleMs: number): void {
    for (const { id, volume } of plans) {
      const report = reports.get(volume)
      if (report) this.reports.set(id, { ...report, nodeId })
    }
    const running = plans.filter(({ volume }) => reports.get(volume)?.isRunning)
    this.deps.turns.keepOnly(
      nodeId,
      running.map(({ settings }) => settings.repository),
    )
    if (idleMs < Infinity && !this.askAtMs.has(nodeId))
      this.askAtMs.set(nodeId, this.deps.clock.monotonicMs() + Math.min(idleMs, idleMaxMs))
  }

  private orderFor(
    view: ReadTx,
    { id, volume, nodeId, settings, credentials, stack, problem }: BackupPlan,
  ): BackupOrder | undefined {
    const record = view.get('volumeBackup', id)
    const [state, last] = [record?.schedule, record && findOwnBackup(record)]
    if (!state) return undefined
    // The source of a move is copied and then set aside, and the target has the volume only at the end.
    const isAtRest = view.movesOfVolume(volume).every(hasEnded) && !view.get('volumeLocation', id)?.restore
    const mayStart = problem === '' && isAtRest && this.deps.turns.take(settings.repository, nodeId)
    return { volume, state, ...(last && { last }), ...(mayStart && { credentials }), ...(stack && { stack }) }
  }
}

/** The record after the node's report, if there is one. The managers themselves notice that a backup is overdue. */
function nextRecord(
  tx: ReadTx,
  plan: BackupPlan,
  report: Report | undefined,
  nowMs: number,
): Omit<BackupRecord, 'meta'> {
  const { id, volume, nodeId, nodeName, settings } = plan
  const old = tx.get('volumeBackup', id)
  const isNews = old?.schedule && report && report.progress.endedMs > old.schedule.endedMs
  const known: ScheduleState | undefined =
    old?.schedule && (isNews ? upgradeSchedule(withProgress(old.schedule, report.progress)) : old.schedule)
  const state = withoutHeldTime(tx, applySettings(known, plan, nowMs))
  // A node must not choose the secret that a later restore sends to it, nor the repository.
  const made: LastBackup | undefined =
    report?.last?.repository === settings.repository ? { ...report.last, secret: settings.credentialsFrom } : undefined
  return {
    id,
    volume,
    nodeId,
    nodeName,
    ...withBackup(old, made, nowMs),
    schedule: { ...state, isOverdue: nowMs >= overdueAtMs(state) },
    problem: plan.problem,
  }
}

/** Keeps what a restore needs. */
function closeRecord(tx: WriteTx, id: string): void {
  const record = tx.get('volumeBackup', id)
  if (!record) return
  const { schedule: _, ...rest } = record
  if (record.last || record.others) tx.update('volumeBackup', { ...rest, problem: '' })
  else tx.remove('volumeBackup', id)
}

/** The loop behind the scheduled backups of volumes with their own repositories. Start it while leading. */
export function backupLoop(deps: BackupLoopDeps): StoreLoop {
  return new StoreLoop(deps, BackupLoop)
}
