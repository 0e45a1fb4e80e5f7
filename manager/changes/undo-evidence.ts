import { unlessAborted } from '#base/abort.js'
import { TimeLimit } from '#base/clock.js'
import { conflict, unavailable } from '#base/errors.js'
import { getOrCreate } from '#base/get-or-create.js'
import { cleanPath } from '#model/data/task-data.js'
import type { EndedWriter, WritesVerdict } from '#model/data/task-writes.js'
import { listShippedVolumes } from '#model/images/shipped-volume.js'
import { ask, canAnswer } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { ServiceSpec } from '#model/service.js'
import { hasActivity } from '#model/services/activity.js'
import { defaultMonitorMs } from '#model/services/lasting.js'
import { openRolloutOf } from '#model/services/rollout-record.js'
import { isStartingSlowly } from '#model/services/slow-start.js'
import { TaskState } from '#model/task-state.js'
import { isPlaced, type Task } from '#model/task.js'
import type { ChangeDeps } from '../control/deps.js'
import { raiseDesired } from '../orchestrator/plan.js'
import type { FailedRevision } from '../stacks/rules/undo.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { giveUpTasks, isOverdue, stopMaxMs } from './undo-late-tasks.js'
import { listWriters, type Writer } from './undo-writers.js'

/**
 * - `in-use`: a task of the failed version runs. Redis, for one, writes its new format only when it stops.
 * - `starting`: such a task has not become ready, and may be migrating the data.
 */
export type DataVerdict = WritesVerdict | 'in-use' | 'starting'

/** A task that has just started may be about to fail too. Its trial is over by then. */
const endWaitMaxMs = defaultMonitorMs
/** For a busy node to hear of a stop, and to report it. */
const stopMarginMs = 30_000

/** Whether the task's program may be running, or may start without a further order from the managers. */
const isActive = (task: Task): boolean => isPlaced(task) && task.desiredState >= TaskState.running

function hasRun({ status: { state, container } }: Task): boolean {
  if (state <= TaskState.running || state === TaskState.rejected) return false
  return state !== TaskState.shutdown || container !== undefined
}

/** Most programs never write to a directory of their project. One that runs may go back if its node finds no data there. */
function runsOnShippedFiles({ task, targets }: Writer): boolean {
  const shipped = listShippedVolumes(task.spec).map(({ target }) => cleanPath(target))
  return task.status.state === TaskState.running && targets.every((target) => shipped.includes(target))
}

/** Asks the nodes whether a failed deployment has changed data. Each attempt at a rollback has its own instance. */
export class DataEvidence {
  private readonly verdicts = new Map<string, Promise<DataVerdict>>()
  /** The services whose data is unchanged, by name, each with its earlier spec and the tasks that the nodes have cleared. */
  private readonly cleared = new Map<string, { spec: ServiceSpec; taskIds: Set<string> }>()

  /** Without `asksNodes`, only data that no task has opened counts as unchanged. */
  constructor(
    private readonly deps: ChangeDeps,
    private readonly failure: FailedRevision,
    private readonly signal: AbortSignal,
    private readonly asksNodes: boolean,
  ) {}

  /** `spec` is the one that the service is to get back. */
  judge(spec: ServiceSpec): Promise<DataVerdict> {
    return getOrCreate(this.verdicts, spec.name, () => this.gather(spec))
  }

  /**
   * A step of the rollback's transaction, which restores the services with these names. Gives up their tasks that wait
   * for a restart. Throws `conflict` if one has started since the nodes have looked.
   */
  confirm(tx: WriteTx, names: readonly string[]): void {
    for (const { spec, taskIds } of names.flatMap((name) => this.cleared.get(name) ?? [])) {
      const writers = listWriters(tx.base, this.failure, spec)
      if (!writers || writers.some(({ task }) => (isActive(task) || hasRun(task)) && !taskIds.has(task.id)))
        throw conflict(`a task with the data of ${spec.name} has started again`)
      for (const { task } of writers)
        if (task.status.state <= TaskState.running && !isActive(task)) raiseDesired(tx, task.id, TaskState.shutdown)
    }
  }

  private async gather(spec: ServiceSpec): Promise<DataVerdict> {
    const writers = await this.endOverdue(spec, await this.waitForEnds(spec, endWaitMaxMs))
    if (!writers) return 'unknown'
    const active = writers.filter(({ task }) => isActive(task))
    if (active.length > 0 && active.every(({ task }) => isStartingSlowly(task))) return 'starting'
    if (!active.every(runsOnShippedFiles)) return 'in-use'
    const examined = writers.filter(({ task }) => hasRun(task) || isActive(task))
    const verdict = await this.askNodes(examined, { isFinal: true })
    if (verdict === 'unknown' && active.length > 0) return 'in-use'
    if (verdict === 'unchanged')
      this.cleared.set(spec.name, { spec, taskIds: new Set(examined.map(({ task }) => task.id)) })
    return verdict
  }

  /**
   * Ends the tasks that have not become ready in time, if only they use the data and it is unchanged so far. A task that
   * has written something may be migrating, and runs on. Returns the writers after that.
   */
  private async endOverdue(spec: ServiceSpec, writers: Writer[] | undefined): Promise<Writer[] | undefined> {
    const { store, clock } = this.deps
    const active = writers?.map(({ task }) => task).filter(isActive) ?? []
    if (!writers || active.length === 0 || !active.every((task) => isOverdue(store.view(), task, clock.nowMs())))
      return writers
    if ((await this.askNodes(writers.filter(({ task }) => isActive(task) || hasRun(task)))) !== 'unchanged')
      return writers
    await store.update((tx) => giveUpTasks(tx, active, clock.nowMs()))
    return this.waitForEnds(spec, stopMaxMs(active) + stopMarginMs)
  }

  private async askNodes(writers: readonly Writer[], { isFinal = false } = {}): Promise<WritesVerdict> {
    const byNode = new Map<string, EndedWriter[]>()
    for (const { task, targets } of writers)
      getOrCreate(byNode, task.nodeId, () => []).push({
        containerId: task.status.container?.containerId ?? '',
        targets,
        ...(isActive(task) && { mayRun: true, ...(isFinal && { runsOn: true }) }),
      })
    const verdicts = await Promise.all([...byNode].map(([nodeId, own]) => this.askNode(nodeId, own)))
    if (verdicts.includes('changed')) return 'changed'
    return verdicts.includes('unknown') ? 'unknown' : 'unchanged'
  }

  private async askNode(nodeId: string, writers: EndedWriter[]): Promise<WritesVerdict> {
    const { deps, signal } = this
    if (!this.asksNodes || !canAnswer(deps.store.view().get('node', nodeId))) return 'unknown'
    const verdict = await ask(deps, nodeId, questions.taskWrites, writers, signal).catch(() => 'unknown' as const)
    signal.throwIfAborted()
    return verdict
  }

  /** The writers, once none of them runs on trial, or the time for that is over. */
  private async waitForEnds(spec: ServiceSpec, limitMs: number): Promise<Writer[] | undefined> {
    const { store, clock } = this.deps
    using limit = new TimeLimit(clock, limitMs, () => unavailable('the tasks run on'), this.signal)
    using changes = store.watch(({ table }) => table === 'task' || table === 'service')
    for (;;) {
      this.signal.throwIfAborted()
      const view = store.view()
      const writers = listWriters(view, this.failure, spec)
      if (limit.signal.aborted || !writers?.some(({ task }) => isActive(task) && isOnTrial(view, task))) return writers
      if (!(await unlessAborted(changes.takeAll(), limit.signal).catch(() => undefined)) && !limit.signal.aborted)
        throw unavailable('the watch of the store has ended')
    }
  }
}

function isOnTrial(tx: ReadTx, { serviceId }: Task): boolean {
  const service = tx.get('service', serviceId)
  return service !== undefined && (hasActivity(service, 'failed') || openRolloutOf(service) !== undefined)
}
