import { must } from '#base/assert.js'
import type { TaskId } from '#model/ids.js'
import { FailureAction, UpdateState, type Service, type UpdateConfig } from '#model/service.js'
import { monitorMsOf } from '#model/services/lasting.js'
import { mayEnd, mayEndWell } from '#model/services/restart-policy.js'
import { isLate } from '#model/services/slow-start.js'
import { waitingMaxMs } from '#model/services/start-limits.js'
import { failureOfChecks, isBack, trafficCheckOf } from '#model/services/traffic.js'
import { isFailure, TaskState } from '#model/task-state.js'
import type { Task } from '#model/task.js'
import type { Failure } from '#model/monitoring/failure.js'
import { awaitsTurn, failureOfTask } from '#model/monitoring/failure-of.js'
import { catchUpMaxMs } from '../rules/catching-up.js'
import { isWanted, newestOf, type Slot, type SlotKey } from '../slots.js'
import type { NewTask } from '../task-factory.js'
import { chooseNextSlot, hasOwnOrder, type ClusterView } from './next-slot.js'
import { hadTraffic, isOnItsWay, reasonToStopOld, rolloutConfigOf } from './order.js'
import { PrimaryGuard, type PrimaryView } from './primary-guard.js'

/** The newest state of the service's tasks, as a rollout sees it. */
export interface RolloutView {
  /** All tasks of a slot. */
  slot(key: SlotKey): Slot
  task(id: TaskId): Task | undefined
  isDirty(task: Task): boolean
  /** Whether the task was told to stop, and its node can still report that it has. */
  isStopping(task: Task): boolean
  /** Whether the task's node reports to this leader. If not, a task that seems to run may have ended. */
  isHeard(task: Task): boolean
  /** The time until a task that is late has failed. Infinite for other tasks. */
  startLeftMs(task: Task): number
  /** The number of slots in which a task should run and for which there is no node. */
  withoutNode(): number
  /** Whether the new tasks have to wait until something else has happened. */
  mustWait(): boolean
  /** Creates a task of the new spec for the slot, with desired state `ready`. */
  make(key: SlotKey, like: Task): NewTask
  /** Absent unless the service is part of a cluster. */
  cluster?: ClusterView
  /** Absent unless the service's traffic check selects a primary. */
  primary?: PrimaryView
}

/** The changes that a rollout asks for, in order. */
export type RolloutAction =
  | { kind: 'create'; task: NewTask; cause: string }
  | { kind: 'shutdown'; task: Task; cause: string }
  /** Starts a `ready` task as soon as the order of the update allows it, and after `old` has stopped if there is one. */
  | { kind: 'start'; taskId: TaskId; old?: Task; cause: string }
  | { kind: 'begin'; message: string }
  | { kind: 'complete' }
  /** The slots of the canary have the new version. */
  | { kind: 'await-decision' }
  | { kind: 'pause'; failure: Failure }
  /** `cause` is what has failed. */
  | { kind: 'rollback'; cause: Failure }

/** The progress of one slot. */
type SlotWork = Starting | { phase: 'resting'; untilMs: number }

interface Starting {
  phase: 'starting'
  taskId: TaskId
  /** The slot is done only when the new task passes its traffic check, as the old one did. */
  needsTraffic: boolean
  /** Since when the task runs without passing that check, and when it has failed unless it does. */
  withheld?: { sinceMs: number; dueMs: number }
  /** The new task has come as far as it can, and the cluster's budget does not let the old one stop. */
  isHeld?: boolean
}

/** A task of the rollout, with times of the clock given to `step`. */
interface MadeTask {
  taskId: TaskId
  slot: SlotKey
  /** Since when it is known to run. */
  startedAtMs?: number
  /** It was given up without a failure, and the rollout has turned to its replacement. */
  isLost?: boolean
  /** Since when the rollout waits because there is no node for it. */
  unplacedSinceMs?: number
  /** When it has failed unless it is ready. Absent until it is late. */
  readyByMs?: number
  /** At the last look, a task that was stopping may have held its room. */
  awaitsRoom?: boolean
}

/** After this time without a node for a new task, the update has failed. A node that restarts is back by then. */
const unplacedMaxMs = 120_000

/**
 * One rolling update or rollback of one service, as a state machine without clock or store: `step` reads the tasks and
 * returns what to do next. It behaves as SwarmKit does: `parallelism` slots at once, `delay` after each, every new task
 * is monitored for `monitor` after it started, and the failure action runs as soon as the ratio of failed tasks exceeds
 * the limit. Unlike there, an old task runs on until its replacement has a node and its image, and exit code 0 is no
 * failure of a program that may end.
 */
export class Rollout {
  private readonly config: UpdateConfig
  private readonly rollingBack: boolean
  private readonly isOver: boolean
  private readonly hasOwnOrder: boolean
  private readonly guard: PrimaryGuard
  private readonly all: Set<SlotKey>
  private readonly waiting: Set<SlotKey>
  private readonly active = new Map<SlotKey, SlotWork>()
  private readonly made = new Map<SlotKey, MadeTask[]>()
  /**
   * The slots that the next step looks at: those that changed, and those that wait for a time or a node. Looking at all
   * of them after each change would take time by the square of the replicas.
   */
  private readonly watched = new Set<SlotKey>()
  private readonly failed = new Set<TaskId>()
  /** The slots of failed tasks. However often a slot fails, it counts once. */
  readonly failedSlots: Set<SlotKey>
  /** The slots whose new task seems to run, on a node that does not report. */
  private readonly unheard = new Set<SlotKey>()
  private monitorUntilMs: number | undefined
  /** How many of the service's slots had no node when the rollout began. Undefined before. */
  private withoutNode: number | undefined
  private hasBegun = false
  private ended = false
  private unfinished = false

  /**
   * `slots` are the slots to work on, in this order. Slots that are also in `retried` have nothing to replace: their
   * task has to run before the rollout goes on. `passed` are the slots that an earlier leader has finished.
   */
  constructor(
    readonly service: Service,
    slots: SlotKey[],
    private readonly retried: Set<SlotKey> = new Set(),
    passed: readonly SlotKey[] = [],
  ) {
    const state = service.updateStatus?.state
    this.rollingBack = state === UpdateState.rollbackStarted
    const config = rolloutConfigOf(service)
    // After an update has ended, it only remains to replace what it left: tasks that it tolerated to fail, or the tasks
    // of a node that was paused. Their failures must not undo the update.
    this.isOver = state === UpdateState.completed || state === UpdateState.rollbackCompleted
    this.config = this.isOver ? { ...config, failureAction: FailureAction.continue } : config
    this.hasOwnOrder = hasOwnOrder(service)
    this.guard = new PrimaryGuard(service, this.config)
    this.waiting = new Set(slots)
    this.failedSlots = new Set(this.inProgress() ? service.updateStatus?.tolerated?.slots : [])
    this.all = new Set([...slots, ...passed])
  }

  /** Whether the rollout has ended. */
  get done(): boolean {
    return this.ended
  }

  /** Whether the last `step` reached its limit, so that the next one has something to do at once. */
  get hasMore(): boolean {
    return this.unfinished && !this.ended
  }

  /** When to call `step` if nothing changes before, by the clock given to `step`. */
  get wakeAtMs(): number | undefined {
    if (this.ended) return undefined
    let atMs = Math.min(this.monitorUntilMs ?? Infinity, this.guard.wakeAtMs)
    for (const key of this.watched) {
      const work = this.active.get(key)
      if (work?.phase === 'resting') atMs = Math.min(atMs, work.untilMs)
      else atMs = Math.min(atMs, work?.withheld?.dueMs ?? Infinity)
      for (const { unplacedSinceMs = Infinity, readyByMs = Infinity } of this.made.get(key) ?? [])
        atMs = Math.min(atMs, unplacedSinceMs + unplacedMaxMs, readyByMs)
    }
    return atMs === Infinity ? undefined : atMs
  }

  /** Whether the rollout waits for a new task of the slot to run. */
  isStarting(key: SlotKey): boolean {
    return this.active.get(key)?.phase === 'starting'
  }

  /** A task of the slot was created, changed or removed. */
  slotChanged(key: SlotKey): void {
    if (this.made.has(key)) this.watched.add(key)
  }

  /** Adds slots that appeared later: a paused node became active, or a task got its node late. */
  include(slots: SlotKey[]): void {
    for (const key of slots) {
      // Replace the remains of a tolerated failure after the rollout, which would not end otherwise.
      if (this.active.has(key) || this.waiting.has(key) || (this.failedSlots.has(key) && !this.isOver)) continue
      this.all.add(key)
      this.waiting.add(key)
      this.monitorUntilMs = undefined
    }
  }

  /**
   * `nowMs` is monotonic: an update must not wait because the wall clock was set. After about `actionsMax` actions the
   * rest is left for the next call, because one transaction cannot replace all tasks of a large service.
   */
  step(view: RolloutView, nowMs: number, actionsMax = Infinity): RolloutAction[] {
    this.unfinished = false
    if (this.ended) return []
    const actions: RolloutAction[] = []
    if (this.withoutNode === undefined) {
      this.withoutNode = view.withoutNode()
      // A service that sleeps has no slots, but its update is not complete while it is held.
      if (this.all.size === 0 && !(this.inProgress() && view.mustWait()))
        return this.end(this.inProgress() ? [this.lastAction()] : [])
      if (this.service.updateStatus === undefined) actions.push({ kind: 'begin', message: 'update in progress' })
    }
    if (view.mustWait()) return this.holdBack(view, actions)
    const guarded = view.primary ? this.guard.judge(view.primary, nowMs) : 'go'
    const verdict = this.watchFailures(view, nowMs) ?? (typeof guarded === 'string' ? undefined : this.giveUp(guarded))
    if (verdict) {
      if (verdict.kind === 'pause') this.settle(view, actions)
      return this.end([...actions, verdict])
    }

    this.advance(view, nowMs, actions, actionsMax)
    const parallelism = this.config.parallelism > 0 ? this.config.parallelism : this.all.size
    // Members that are away may become healthy only together. Later, one that is away may just be restarting, and must
    // not get a version that has yet to prove itself.
    const mendsAll = view.cluster !== undefined && (this.rollingBack || (!this.hasBegun && !this.inProgress()))
    this.hasBegun = true
    // Slots that are held wait for a member that is away, which may need the new version to come back.
    const areAllHeld = (): boolean =>
      [...this.active.values()].every((work) => work.phase === 'starting' && work.isHeld)
    while (this.active.size < parallelism || mendsAll || (view.cluster && areAllHeld())) {
      if (actions.length >= actionsMax && this.waiting.size > 0) {
        this.unfinished = true
        break
      }
      const [first] = this.waiting
      const state = { hasRoom: guarded === 'go' && this.active.size < parallelism, isIdle: this.active.size === 0 }
      const key = this.hasOwnOrder
        ? chooseNextSlot(this.waiting, view, state, (olds) => this.mayStop(olds, view, actions))
        : first
      if (key === undefined) break
      this.waiting.delete(key)
      this.enter(key, view, nowMs, actions)
    }
    const isBusy = this.unheard.size > 0 || this.active.size > 0 || this.waiting.size > 0
    if (isBusy || guarded === 'wait') this.monitorUntilMs = undefined
    else {
      this.monitorUntilMs ??= nowMs + this.monitorMs
      if (nowMs >= this.monitorUntilMs && !this.unfinished) return this.end([...actions, this.lastAction()])
    }
    return actions
  }

  /** The old tasks run on. One new task waits beside them, and tells users for what. */
  private holdBack(view: RolloutView, actions: RolloutAction[]): RolloutAction[] {
    const [key] = this.waiting
    const wanted = key === undefined ? [] : view.slot(key).filter(isWanted)
    const [like] = wanted
    if (key === undefined || !like) return actions
    // The old task may end meanwhile, as a migration does. The new one still has to be started and watched.
    this.retried.add(key)
    if (wanted.some((task) => !view.isDirty(task))) return actions
    for (const task of wanted)
      if (awaitsTurn(task)) actions.push({ kind: 'shutdown', task, cause: 'waits for its turn, and is out of date' })
    const [task, cause] = [view.make(key, like), `task ${like.id} is out of date`]
    // If it is alone in its slot by the time that it may start, no rollout enters that slot.
    return [...actions, { kind: 'create', task, cause }, { kind: 'start', taskId: task.id, cause }]
  }

  private get monitorMs(): number {
    return monitorMsOf(this.config)
  }

  private lastAction(): RolloutAction {
    return { kind: this.service.canary ? 'await-decision' : 'complete' }
  }

  private inProgress(): boolean {
    const state = this.service.updateStatus?.state
    return state === UpdateState.updating || state === UpdateState.rollbackStarted
  }

  private end(actions: RolloutAction[]): RolloutAction[] {
    this.ended = true
    return actions
  }

  /** Counts new tasks that ended while they were monitored. Returns what to do if there are too many. */
  private watchFailures(view: RolloutView, nowMs: number): RolloutAction | undefined {
    for (const made of [...this.watched].flatMap((key) => this.made.get(key) ?? [])) {
      const { taskId } = made
      delete made.readyByMs
      if (this.failed.has(taskId)) continue
      const task = view.task(taskId)
      if (!task || made.isLost) continue
      if (task.status.state < TaskState.running) {
        const failure = this.watchPlacement(task, made, view, nowMs) ?? this.watchStart(task, made, view, nowMs)
        if (failure) return failure
        continue
      }
      if (task.status.state === TaskState.running) {
        this.noteRunning(task, made, view, nowMs)
        const failure = this.watchTraffic(task, made, view, nowMs)
        if (failure) return failure
        continue
      }
      // A task that was stopped on purpose has not failed, and neither has one whose node was removed.
      if (
        this.hasPassed(made, nowMs) ||
        task.status.state === TaskState.shutdown ||
        task.status.state === TaskState.orphaned
      )
        continue
      if (task.status.state === TaskState.complete && mayEndWell(this.service.spec)) continue
      const action = this.countFailure(taskId, made.slot, failureOfTask(task))
      if (action) return action
    }
    return undefined
  }

  private hasPassed({ startedAtMs }: MadeTask, nowMs: number): boolean {
    return startedAtMs !== undefined && nowMs - startedAtMs > this.monitorMs
  }

  /** The monitoring period counts only while the task's node reports, and begins when the task gets its traffic. */
  private noteRunning(task: Task, made: MadeTask, view: RolloutView, nowMs: number): void {
    const work = this.active.get(made.slot)
    if (work?.phase === 'starting' && work.needsTraffic && !this.isReady(task)) return
    if (this.hasPassed(made, nowMs) || !isWanted(task)) return
    if (view.isHeard(task)) {
      made.startedAtMs ??= nowMs
      this.unheard.delete(made.slot)
    } else {
      delete made.startedAtMs
      this.unheard.add(made.slot)
    }
  }

  /** A new task that loses its node before its monitoring period is over has proved nothing. Its replacement has to. */
  private followReplacement(key: SlotKey, view: RolloutView, nowMs: number, actions: RolloutAction[]): void {
    const made = this.made.get(key)?.at(-1)
    if (!made) return
    const task = view.task(made.taskId)
    const hasFailed = this.failed.has(made.taskId)
    if (task && isWanted(task) && !hasFailed) return
    this.unheard.delete(key)
    if (hasFailed || this.hasPassed(made, nowMs) || this.waiting.has(key) || this.service.canary) return
    if (!view.slot(key).some((other) => isWanted(other) && !view.isDirty(other))) return
    made.isLost = true
    this.active.delete(key)
    this.retried.add(key)
    this.monitorUntilMs = undefined
    this.enter(key, view, nowMs, actions)
  }

  /** Whether a new task is back, or lacks only a primary to catch up with, which a later slot may bring. */
  private isReady(task: Task): boolean {
    return isBack(task) || (this.guard.isMending && task.status.traffic?.away === 'behind')
  }

  /** Counts a new task as failed if it runs, but does not pass its checks for too long. */
  private watchTraffic(task: Task, { slot }: MadeTask, view: RolloutView, nowMs: number): RolloutAction | undefined {
    const work = this.active.get(slot)
    if (work?.phase !== 'starting' || work.taskId !== task.id || !work.needsTraffic) return undefined
    const failure = this.isReady(task) ? undefined : failureOfChecks(task)
    if (!failure) {
      delete work.withheld
      return undefined
    }
    const sinceMs = work.withheld?.sinceMs ?? nowMs
    const catchUpMs = catchUpMaxMs(task, () => view.primary?.candidates() ?? [])
    // A replica that has been catching up may restart its program, and give no answer for a moment.
    const dueMs = Math.max(work.withheld?.dueMs ?? 0, sinceMs + Math.max(waitingMaxMs, this.monitorMs, catchUpMs))
    work.withheld = { sinceMs, dueMs }
    if (nowMs < dueMs) return undefined
    const lacksPrimary = this.guard.isHeld && task.status.traffic?.away === 'behind'
    return this.countFailure(task.id, slot, lacksPrimary ? { kind: 'no-primary' } : failure)
  }

  /** Counts a new task as failed if it is late for too long. It runs on, unless a rollback replaces it. */
  private watchStart(task: Task, made: MadeTask, view: RolloutView, nowMs: number): RolloutAction | undefined {
    const leftMs = this.isOver || !isWanted(task) ? Infinity : view.startLeftMs(task)
    if (leftMs <= 0) return this.countFailure(task.id, made.slot, failureOfTask(task))
    if (leftMs < Infinity) made.readyByMs = nowMs + leftMs
    return undefined
  }

  /** Counts a new task as failed if there was no node for it for too long. */
  private watchPlacement(task: Task, made: MadeTask, view: RolloutView, nowMs: number): RolloutAction | undefined {
    const work = this.active.get(made.slot)
    const waits =
      work?.phase === 'starting' && work.taskId === task.id && !work.isHeld && this.lacksNode(task, made.slot, view)
    if (!waits) {
      delete made.unplacedSinceMs
      return undefined
    }
    // The time counts from the end of that stop. It also wakes the rollout, because no task changes if the node goes down.
    const awaitsRoom = view.slot(made.slot).some((other) => view.isStopping(other))
    if (awaitsRoom || made.awaitsRoom) made.unplacedSinceMs = nowMs
    made.awaitsRoom = awaitsRoom
    made.unplacedSinceMs ??= nowMs
    if (nowMs - made.unplacedSinceMs < unplacedMaxMs) return undefined
    delete made.unplacedSinceMs
    return this.countFailure(task.id, made.slot, { kind: 'unscheduled', cause: failureOfTask(task) })
  }

  /**
   * Whether the rollout has to wait because there is no node for the task: the old task still runs beside it, or more
   * slots lack a node than before. If not, the service is as well off as it was: one of its replicas never had a node,
   * or one that had none took the room of this one. A member of a cluster that has lost its node is merely away, and the
   * budget decides whether the rollout goes on.
   */
  private lacksNode(task: Task, slot: SlotKey, view: RolloutView): boolean {
    if (!isUnplaced(task)) return false
    const besideOld = view.slot(slot).some((other) => isWanted(other) && !isUnplaced(other))
    return besideOld || (!view.cluster && view.withoutNode() > (this.withoutNode ?? 0))
  }

  /** Returns what to do if there are too many failures now. */
  private countFailure(taskId: TaskId, slot: SlotKey, cause: Failure): RolloutAction | undefined {
    this.failed.add(taskId)
    this.failedSlots.add(slot)
    const { failureAction, maxFailureRatio } = this.config
    const isTolerated =
      failureAction === FailureAction.continue || this.failedSlots.size / this.all.size <= maxFailureRatio
    // A canary is there to show failures, so none is tolerated.
    return isTolerated && !this.service.canary ? undefined : this.giveUp(cause)
  }

  private giveUp(cause: Failure): RolloutAction {
    if (this.rollingBack) return { kind: 'pause', failure: { kind: 'rollback-paused', cause } }
    if (this.config.failureAction !== FailureAction.rollback)
      return { kind: 'pause', failure: { kind: 'update-paused', cause } }
    return { kind: 'rollback', cause }
  }

  /**
   * Leaves one task in each slot of a paused update. The old task may still run beside a new one that fails: without
   * this, both would stay, and each further attempt would add one.
   */
  private settle(view: RolloutView, actions: RolloutAction[]): void {
    for (const key of this.all) {
      const wanted = view.slot(key).filter(isWanted)
      const running = wanted.filter((task) => task.status.state === TaskState.running)
      const best = running.some(isBack) ? running.filter(isBack) : running
      const keep = best.find((task) => !view.isDirty(task)) ?? best[0] ?? wanted.find((task) => view.isDirty(task))
      if (!keep) continue
      for (const task of wanted)
        if (task !== keep)
          actions.push({ kind: 'shutdown', task, cause: 'the update is paused, and its slot has another task' })
    }
  }

  private advance(view: RolloutView, nowMs: number, actions: RolloutAction[], actionsMax: number): void {
    for (const key of this.watched) {
      if (actions.length >= actionsMax) {
        this.unfinished = true
        return
      }
      this.followReplacement(key, view, nowMs, actions)
      this.advanceSlot(key, view, nowMs, actions)
      const hasTimeLimit = ({ taskId }: MadeTask): boolean => {
        const task = view.task(taskId)
        return task !== undefined && (isUnplaced(task) || isLate(task))
      }
      const work = this.active.get(key)
      const awaitsOthers = work?.phase === 'resting' || work?.isHeld || work?.withheld !== undefined
      if (!awaitsOthers && !this.made.get(key)?.some(hasTimeLimit)) this.watched.delete(key)
    }
  }

  private advanceSlot(key: SlotKey, view: RolloutView, nowMs: number, actions: RolloutAction[]): void {
    const work = this.active.get(key)
    if (!work) return
    if (work.phase === 'resting') {
      if (nowMs >= work.untilMs) this.active.delete(key)
      return
    }
    const task = view.task(work.taskId)
    if (task && isWanted(task) && !this.failed.has(task.id)) {
      if (isOnItsWay(task)) return
      const olds = view.slot(key).filter((other) => other.id !== task.id && isWanted(other))
      work.isHeld = this.stopOlds(task, olds, view, actions) === 'held'
      if (work.isHeld || (task.status.state === TaskState.running && work.needsTraffic && !this.isReady(task))) return
      if (task.status.state < TaskState.running && (!isUnplaced(task) || this.lacksNode(task, key, view))) return
    }
    const delayMs = this.config.delayNs / 1e6
    // The delay separates slots, so there is none after the last.
    if (delayMs > 0 && this.waiting.size > 0) this.active.set(key, { phase: 'resting', untilMs: nowMs + delayMs })
    else this.active.delete(key)
  }

  private watch(made: MadeTask): void {
    const others = this.made.get(made.slot)?.filter(({ taskId }) => taskId !== made.taskId) ?? []
    // `concat` makes an array of the exact size. With a spread, V8 reserves 16 more elements for every slot.
    this.made.set(made.slot, others.concat(made))
    this.watched.add(made.slot)
  }

  private enter(key: SlotKey, view: RolloutView, nowMs: number, actions: RolloutAction[]): void {
    const slot = view.slot(key)
    const wanted = slot.filter(isWanted)
    const like = wanted[0] ?? slot.at(-1)
    // The slot was removed, or somebody else has replaced its task.
    if (!like || (wanted.length === 1 && !view.isDirty(like) && !this.retried.has(key))) return
    const newest = wanted.length === 0 ? newestOf(slot) : undefined
    // A program that runs once has done so in this version, or a rollback has skipped its run.
    if (newest?.status.state === TaskState.complete && mayEnd(newest.spec) && !view.isDirty(newest)) return
    // The task has failed while nobody watched it, and is not restarted.
    if (wanted.length === 0 && this.retried.has(key) && !view.isDirty(like) && isFailure(like.status.state)) {
      this.unfinished = true
      return this.watch({ taskId: like.id, slot: key })
    }
    const clean = wanted.filter((task) => !view.isDirty(task))
    const live = clean.filter((task) => task.status.state <= TaskState.running)
    const existing = live.find((task) => task.desiredState === TaskState.running) ?? live[0] ?? clean[0]
    const cause = existing ? 'of the wanted version already' : `task ${like.id} is out of date`
    // The slot may have a task of the new spec already, from a restart or from the last leader.
    const made = existing ? undefined : view.make(key, like)
    const taskId = must(existing ?? made, 'a task exists or was made').id
    if (made) actions.push({ kind: 'create', task: made, cause })
    // Nothing may change any more of a task without a node, so its time runs from now.
    const watched = { taskId, slot: key, ...(existing && isUnplaced(existing) && { unplacedSinceMs: nowMs }) }
    this.watch(watched)
    if (existing?.status.state === TaskState.running) this.noteRunning(existing, watched, view, nowMs)
    // No event tells of what has happened to the task already.
    else if (existing && (this.retried.has(key) || isLate(existing))) this.unfinished = true
    // No event would end the wait for a task that runs alone in its slot already.
    if (existing && isBack(existing) && wanted.length === 1) return
    const others = wanted.filter(({ id }) => id !== taskId)
    const hasCheck = trafficCheckOf({ spec: this.service.spec.task }) !== undefined
    const work: Starting = { phase: 'starting', taskId, needsTraffic: hasCheck && hadTraffic(slot, taskId) }
    this.active.set(key, work)
    if (existing?.status.state === TaskState.running && !isBack(existing)) this.unfinished = true

    // A task that does not run has nothing to lose, and the tasks of earlier attempts must not pile up.
    const olds = others.filter((task) => task.status.state === TaskState.running)
    const stoppedAtOnce = others.filter((task) => !olds.includes(task))
    for (const task of stoppedAtOnce) actions.push({ kind: 'shutdown', task, cause: 'out of date' })
    // The scheduler or the node may have reported long ago, and will not do it again.
    const outcome = existing && this.stopOlds(existing, olds, view, actions)
    work.isHeld = outcome === 'held'
    const stopped = outcome === 'stopped' ? olds : []
    // A task that has ended is restarted after its delay.
    if (existing && (existing.desiredState >= TaskState.running || existing.status.state > TaskState.running)) return
    const old = [...stoppedAtOnce, ...stopped].at(-1)
    actions.push({ kind: 'start', taskId, ...(old && { old }), cause })
  }

  /** Stops the old tasks if their replacement has come far enough, and the budget of their cluster allows it. */
  private stopOlds(task: Task, olds: Slot, view: RolloutView, actions: RolloutAction[]): 'early' | 'held' | 'stopped' {
    const cause = reasonToStopOld(task, olds, this.config)
    if (cause === undefined) return 'early'
    if (olds.length > 0 && !this.mayStop(olds, view, actions)) return 'held'
    for (const old of olds) actions.push({ kind: 'shutdown', task: old, cause })
    return 'stopped'
  }

  /** The view does not have the stops of this step yet, so they are asked for together. */
  private mayStop(olds: Slot, { cluster }: RolloutView, actions: readonly RolloutAction[]): boolean {
    if (this.guard.isHeld && olds.some(isBack)) return false
    return (
      !cluster || cluster.mayStop([...olds, ...actions.flatMap((one) => (one.kind === 'shutdown' ? one.task : []))])
    )
  }
}

/**
 * Whether a rollout has to look at the slot of a task after this change. It need not for the usual steps that it only waits
 * through: the new task is on its way or is told to start, or the old one has stopped as it was told. `old` is undefined
 * for a task that is new or gone.
 */
export function concernsRollout(task: Task, old: Task | undefined): boolean {
  if (!old || isWanted(task) !== isWanted(old)) return true
  if (!isWanted(task)) return task.status.state !== TaskState.shutdown
  return task.status !== old.status && !isOnItsWay(task)
}

/** Whether the allocator or the scheduler has said why the task cannot get a node now. */
export function isUnplaced({ status }: Pick<Task, 'status'>): boolean {
  return status.state < TaskState.assigned && status.err !== '' && !awaitsTurn({ status })
}
