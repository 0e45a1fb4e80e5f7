import { Backoff, retry } from '#base/backoff.js'
import { withTimeout, type Clock } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import { stopOnDisconnectMs } from '#model/services/stop-on-disconnect.js'
import { isTerminal, TaskState } from '#model/task-state.js'
import type { Task, TaskStatus } from '#model/task.js'
import { survivorsMax, type TaskStatusUpdate } from '#wire/services/dispatcher-service.js'
import type { AssignmentConsumer, Assignments } from './assignments.js'
import type { Dependencies } from './dependencies.js'
import { statusAfterFailure } from './executor/advance.js'
import type { Controller, Executor } from './executor/controller.js'
import { DisconnectStop, fenceAfter } from './disconnect-stop.js'
import { LocalRestarts } from './local-restarts.js'
import type { ManagerContact } from './manager-contact.js'
import { StartGate } from './start-gate.js'
import type { TaskDb } from './task-db.js'
import type { TaskLeases } from './task-leases.js'
import { TaskManager } from './task-manager.js'

export interface WorkerDeps {
  db: TaskDb
  executor: Executor
  dependencies: Dependencies
  /** Mounts cluster volumes. */
  volumes?: { apply(assignments: Assignments): void }
  /** Receives the statuses. */
  reporter: { report(taskId: string, status: TaskStatus): void; forget(taskId: string): void }
  /** Called when a task has ended. */
  onStopped?: () => void
  /** Without it, the worker never acts in place of the managers. */
  contact?: ManagerContact
  /** Without it, only `--stop-on-disconnect` fences a task, and only while the daemon works. */
  leases?: TaskLeases
  /** This node's id, which its statuses contain. */
  nodeId: () => string
  clock: Clock
  rng: Rng
  log: Logger
}

const removalRetryFirstMs = 500
const removalRetryMaxMs = 30_000
/** How long `close` waits for steps in progress. A container may take minutes to stop. */
const closeTimeoutMs = 1_000

/** Runs the tasks that the managers assign to this node. */
export class Worker implements AssignmentConsumer {
  private readonly managers = new Map<string, TaskManager>()
  /** Tasks that are being removed. */
  private readonly removals = new Map<string, Promise<void>>()
  private readonly gate = new StartGate()
  /** Tasks that wait at the gate. */
  private readonly held = new Set<string>()
  private readonly closing = new AbortController()

  constructor(private readonly deps: WorkerDeps) {}

  /** Continues the tasks from before a restart of the daemon. Call it once, when the engine is ready. */
  start(): void {
    const tasks = this.deps.db.list()
    // The gate has to know all tasks before the first one asks it.
    for (const task of tasks) this.gate.recordTask(task)
    for (const task of tasks) {
      this.deps.reporter.report(task.id, task.status)
      this.manage(task)
    }
    this.deps.leases?.forgetOthers()
  }

  /** The tasks of this node, with their status. */
  tasks(): Task[] {
    return [...this.managers.values()].map((manager) => manager.snapshot)
  }

  /**
   * The tasks that could run on if the managers have given them up while this node was cut off. A status alone does not
   * show that, because the end of a container is reported only once a manager answers.
   */
  listSurvivors(isUp: (containerId: string) => boolean): TaskStatusUpdate[] {
    const { contact, leases } = this.deps
    const survives = ({ id, spec, status, desiredState }: Task): boolean =>
      desiredState < TaskState.shutdown &&
      status.container !== undefined &&
      isUp(status.container.containerId) &&
      !leases?.isEnding(id) &&
      !contact?.isCutOffFor(stopOnDisconnectMs(spec) ?? Infinity)
    return this.tasks()
      .filter((task) => task.status.state === TaskState.running && survives(task))
      .slice(0, survivorsMax)
      .map(({ id, status }) => ({ taskId: id, status }))
  }

  /** The fences that hold now, and also after a restart of the daemon. */
  listFences(): { taskId: string; version: number }[] {
    return this.tasks().flatMap(({ id, fence }) =>
      fence && this.deps.db.get(id)?.fence?.version === fence.version ? { taskId: id, version: fence.version } : [],
    )
  }

  /** Whether the task belongs to this node, or is being removed. */
  has(taskId: string): boolean {
    return this.managers.has(taskId) || this.removals.has(taskId)
  }

  /** A task of this node, with its status. */
  task(taskId: string): Task | undefined {
    return this.managers.get(taskId)?.snapshot
  }

  /** Resolves when the assignments are stored, or the disk has refused them. The work continues in the background. */
  async onAssignments(assignments: Assignments): Promise<void> {
    const { dependencies, volumes, log } = this.deps
    dependencies.apply(assignments)
    volumes?.apply(assignments)
    if (this.closing.signal.aborted) return
    const assigned = new Set(assignments.tasks.map((task) => task.id as string))
    const gone =
      assignments.kind === 'complete'
        ? [...this.managers.keys()].filter((id) => !assigned.has(id))
        : assignments.removedTasks
    // Tasks that have to stop are recorded first: after a crash in between, no new task may start beside them.
    for (const id of gone) this.takeAway(id)
    const tasks = assignments.tasks.toSorted((a, b) => b.desiredState - a.desiredState)
    const recorded = await Promise.all(tasks.map((task) => this.record(task)))
    if (this.closing.signal.aborted) return
    for (const task of recorded) this.assign(task)
    // A task may be waiting for secrets, configs or volumes.
    for (const manager of this.managers.values()) manager.retryNow()
    if (assignments.kind === 'complete') {
      this.deps.executor
        .removeStrays((id) => this.managers.has(id) || this.removals.has(id))
        .catch((err: unknown) => log.warn('cannot remove containers of tasks that are gone', { err }))
    }
  }

  /** Stops controlling all tasks. Their containers keep running. The next worker finishes slow stops and removals. */
  async close(): Promise<void> {
    const { clock, log } = this.deps
    this.closing.abort(new Error('the agent is stopping'))
    const steps = [...[...this.managers.values()].map((manager) => manager.close()), ...this.removals.values()]
    await withTimeout(clock, closeTimeoutMs, Promise.all(steps), () => unavailable('tasks are still stopping')).catch(
      (err: unknown) => log.info('the agent stops without waiting for its tasks', { err }),
    )
  }

  /** The node leaves the swarm: stops and removes all tasks. */
  async leave(): Promise<void> {
    for (const id of [...this.managers.keys()]) this.takeAway(id)
    await Promise.all(this.removals.values())
    await this.deps.executor.removeStrays(() => false)
  }

  /**
   * Stores a task. If the disk refuses, a new task is rejected, so that the managers replace it. A task that has begun
   * here goes on, because it may have to stop.
   */
  private async record(task: Task): Promise<Task> {
    const { db, clock, log } = this.deps
    try {
      await db.putTask(task)
      return task
    } catch (err) {
      log.warn('cannot record a task', { task: task.id, err })
      if (this.has(task.id) || task.status.state > TaskState.assigned || this.closing.signal.aborted) return task
      const status = statusAfterFailure(task.status, err, clock.nowMs())
      this.report(task.id, status)
      return { ...task, status }
    }
  }

  private assign(task: Task): void {
    const present = this.managers.get(task.id)
    if (present) {
      present.update(task)
      this.gate.recordTask(present.snapshot)
      this.deps.leases?.follow(present.snapshot)
      return
    }
    const known = this.deps.db.status(task.id)
    // The manager may not know the task's progress here yet.
    const status = known && known.state > task.status.state ? known : task.status
    this.manage({ ...task, status })
  }

  private manage(task: Task): void {
    const { leases, clock, rng, log } = this.deps
    this.gate.recordTask(task)
    leases?.follow(task)
    const manager = new TaskManager(task, this.controllerOf(task), {
      clock,
      rng,
      log,
      report: (taskId, status) => {
        leases?.follow({ ...(this.task(taskId) ?? task), status })
        this.report(taskId, status)
      },
      obstacle: (taskId) => this.obstacle(taskId),
    })
    this.managers.set(task.id, manager)
  }

  private controllerOf(task: Task): Controller {
    const { executor, contact, leases, clock, log } = this.deps
    const plain = executor.controller(task)
    if (!contact || !task.spec.container) return plain
    const restarting = new LocalRestarts(task, plain, { contact, clock, log })
    const leased = leases ? new DisconnectStop(task, leases.fenceOf(task.id), restarting, log) : restarting
    const stopAfterMs = stopOnDisconnectMs(task.spec)
    return stopAfterMs === undefined ? leased : new DisconnectStop(task, fenceAfter(stopAfterMs, contact), leased, log)
  }

  private report(taskId: string, status: TaskStatus): void {
    const { db, reporter, nodeId, clock, log } = this.deps
    const stamped: TaskStatus = { ...status, appliedBy: nodeId(), appliedAtMs: clock.nowMs() }
    // Report at once: after a crash, a lost step is repeated, which finds its work done.
    db.putStatus(taskId, stamped).catch((err: unknown) =>
      log.error('cannot record the status of a task', { task: taskId, err }),
    )
    reporter.report(taskId, stamped)
    const task = this.task(taskId)
    if (task) this.gate.recordTask(task)
    if (isTerminal(status.state)) this.noteStopped(taskId)
  }

  private obstacle(taskId: string): string | undefined {
    const obstacle = this.gate.obstacle(taskId)
    if (obstacle !== undefined) this.held.add(taskId)
    return obstacle
  }

  private noteStopped(taskId: string): void {
    this.gate.forget(taskId)
    this.deps.leases?.release(taskId)
    for (const id of this.held) this.managers.get(id)?.retryNow()
    this.held.clear()
    this.deps.onStopped?.()
  }

  /** Removes a task that is no longer assigned. Its record is deleted last, so that a restarted daemon repeats this. */
  private takeAway(id: string): void {
    const manager = this.managers.get(id)
    if (!manager) return
    this.managers.delete(id)
    const removal = this.removeTask(id, manager).finally(() => this.removals.delete(id))
    this.removals.set(id, removal)
  }

  private async removeTask(id: string, manager: TaskManager): Promise<void> {
    const { clock, rng, log, db, reporter } = this.deps
    const leaving = { ...manager.snapshot, desiredState: TaskState.remove }
    this.gate.recordTask(leaving)
    // A restarted daemon goes on stopping the task, also before it reaches a manager.
    db.putTask(leaving).catch((err: unknown) =>
      log.warn('cannot record that a task is being removed', { task: id, err }),
    )
    await manager.close()
    const backoff = new Backoff(rng, removalRetryFirstMs, removalRetryMaxMs)
    const remove = async (): Promise<void> => {
      await manager.stop(this.closing.signal)
      this.noteStopped(id)
      await manager.remove()
      await db.delete(id)
      reporter.forget(id)
    }
    await retry(remove, { clock, backoff, signal: this.closing.signal }, (err) =>
      log.warn('cannot remove a task, retrying', { task: id, err }),
    ).catch(() => undefined)
  }
}
