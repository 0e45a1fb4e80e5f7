import { unreachable } from '#base/assert.js'
import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { obstacleTo } from '#model/services/activity.js'
import { withScaledReplicas } from '#model/services/autoscale.js'
import type { Cluster } from '#model/cluster.js'
import type { ServiceId } from '#model/ids.js'
import { NodeState } from '#model/node.js'
import { FailureAction, isUpdateOver, mayStart, UpdateState, type Service, type UpdateStatus } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { isLate } from '#model/services/slow-start.js'
import { trafficCheckOf } from '#model/services/traffic.js'
import type { AskDeps } from '#model/questions/question.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { recordWorked } from '../../specs/worked.js'
import { startLeftMs } from '../../stacks/rules/start-limit.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { awaitDecision, resumeCanary } from '../rules/canary-phases.js'
import { othersInSlot } from '../rules/slot-tasks.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Failure } from '#model/monitoring/failure.js'
import { failureMessage, messageFields, rollbackCompletedMessage } from '#model/monitoring/failure-message.js'
import { failureOfUpdate } from '#model/monitoring/failure-of.js'
import { listCandidates } from '../rules/primary-peers.js'
import { CheckTrials } from './check-trial.js'
import type { PrimaryView } from './primary-guard.js'
import type { ClusterView } from './next-slot.js'
import { findUpdateWait } from './turns.js'
import { mayBeAtWork, stateOfTask } from '../rules/members.js'
import type { StopGate } from '../stop-gate.js'
import { findProgress } from './progress.js'
import { rolloutConfigOf } from './order.js'
import { rollBack, servicesRolledBackWith } from './roll-back.js'
import { concernsRollout, isUnplaced, Rollout, type RolloutAction, type RolloutView } from './rollout.js'
import type { Loop } from '../../store/loop-scope.js'
import { awaitsStableTask, chooseCanarySlots } from '../canary/slots.js'
import { raiseDesired, type Plan } from '../plan.js'
import { isAwaitable } from '../restart/predecessors.js'
import type { RestartSupervisor } from '../restart/supervisor.js'
import { groupBySlot, isGlobal, isWanted, slotKey, type SlotKey } from '../slots.js'
import { isTaskDirty, neighbouringIds, newTask, type TaskFactory } from '../task-factory.js'

/** Reading this many tasks takes about as long as one action. A new leader begins all rollouts again at once. */
const tasksPerAction = 10

const serves = ({ tasks }: Plan['update'][number]): boolean =>
  tasks.some(({ status }) => status.state === TaskState.running)

/** A canary has rollouts of its own, which end when it is promoted or replaced. */
const isSameCanary = (old: Service, next: Service): boolean => old.canary?.version === next.canary?.version

/** An automatic step of scaling does not make another spec. */
const isSameSpec = (old: Service, next: Service): boolean =>
  deepEqual(withScaledReplicas(old.spec, next.spec), next.spec)

/** Runs the rollouts of services, at most one for each. A newer spec replaces the rollout of an older one. */
export class UpdateSupervisor {
  private readonly rollouts = new Map<ServiceId, Rollout>()
  private readonly ready = new Set<ServiceId>()
  private readonly clock: Clock
  private readonly log: Logger
  private readonly trials: CheckTrials

  constructor(
    deps: AskDeps & { log: Logger },
    private readonly factory: TaskFactory,
    private readonly restarts: RestartSupervisor,
    private readonly loop: Loop,
    private readonly gate: StopGate,
  ) {
    this.clock = deps.clock
    this.log = deps.log
    this.trials = new CheckTrials(deps, loop, ({ id }) => this.ready.add(id))
  }

  reset(): void {
    for (const id of [...this.rollouts.keys()]) this.cancel(id)
  }

  get hasReady(): boolean {
    return this.ready.size > 0
  }

  /**
   * Rolls out the service's spec to its slots. A rollout of the same spec continues with the additional slots, and one
   * of another spec is stopped. A paused update stays paused.
   */
  update(tx: WriteTx, service: Service, slots: Plan['update']): void {
    if (service.canary) return this.updateCanary(tx, service, slots)
    const running = this.rollouts.get(service.id)
    const state = service.updateStatus?.state
    // A rollout that is held begins all the same, so that users see what it waits for.
    const paused = obstacleTo('update', service) === 'failed'
    const dirty = paused
      ? []
      : slots.filter(({ tasks }) => tasks.length > 1 || tasks.some((task) => this.isDirty(tx, service, task)))
    if (running && !paused && isSameSpec(running.service, service) && isSameCanary(running.service, service)) {
      running.include(dirty.map(({ key }) => key))
      this.ready.add(service.id)
      return
    }
    this.cancel(service.id)
    if (paused) return
    const idle = dirty.length === 0 && state !== UpdateState.updating && state !== UpdateState.rollbackStarted
    if (idle) return
    // If the new version cannot start, it shows that in a slot that serves nobody.
    const retried = state === undefined ? this.slotsToRetry(tx, service, slots) : []
    const isBegun = state === UpdateState.updating || state === UpdateState.rollbackStarted
    const isDirty = (task: Task): boolean => this.isDirty(tx, service, task)
    const { onTrial, passed } = isBegun ? findProgress(service, slots, isDirty) : { onTrial: [], passed: [] }
    const unproven = [...retried, ...onTrial]
    const ordered = [...unproven, ...dirty.filter((slot) => !serves(slot)), ...dirty.filter(serves)]
    const keysOf = (some: Plan['update']): SlotKey[] => some.map(({ key }) => key)
    this.rollouts.set(service.id, new Rollout(service, keysOf(ordered), new Set(keysOf(unproven)), keysOf(passed)))
    this.ready.add(service.id)
  }

  /** Rolls out the spec to the slots of the canary only. Each has to run before the canary waits, also for a new leader. */
  private updateCanary(tx: WriteTx, service: Service, slots: Plan['update']): void {
    const running = this.rollouts.get(service.id)?.service
    const paused = service.updateStatus?.state === UpdateState.paused
    if (running && !paused && isSameSpec(running, service) && isSameCanary(running, service)) {
      this.ready.add(service.id)
      return
    }
    this.cancel(service.id)
    const isDirty = (task: Task): boolean => this.isDirty(tx, service, task)
    const tasks = tx.tasksByService(service.id)
    const { kept, added } = chooseCanarySlots(service, tasks, slots, isDirty)
    if (paused) {
      // A new task that has lost its node is replaced beside the old one, which only a rollout stops.
      const isUnfinished = added.length > 0 || kept.some((slot) => slot.tasks.length > 1)
      if (service.canary?.isWaiting && isUnfinished) resumeCanary(tx, service)
      return
    }
    if (kept.length === 0 && awaitsStableTask(service, tasks, added)) return
    const keys = [...kept, ...added].map(({ key }) => key)
    this.rollouts.set(service.id, new Rollout(service, keys, new Set(keys)))
    this.ready.add(service.id)
  }

  /**
   * The slots in which an earlier attempt has left the new version, if that runs nowhere. Without them, each attempt
   * would stop one more task that works.
   */
  private slotsToRetry(tx: WriteTx, service: Service, slots: Plan['update']): Plan['update'] {
    const updated = slots.filter(({ tasks }) => !tasks.some((task) => this.isDirty(tx, service, task)))
    if (updated.some(serves)) return []
    const hasFailedInNewVersion = (task: Task): boolean =>
      (task.status.state === TaskState.failed || isLate(task)) && !this.isDirty(tx, service, task)
    return updated.filter(({ tasks }) =>
      tasks.some((task) => isWanted(task) && [task, ...othersInSlot(tx, task)].some(hasFailedInNewVersion)),
    )
  }

  cancel(serviceId: ServiceId): void {
    if (this.rollouts.delete(serviceId)) this.loop.cancelTimer(`rollout ${serviceId}`)
    this.ready.delete(serviceId)
    this.trials.forget(serviceId)
  }

  /** A task of the service changed. */
  touch(serviceId: ServiceId, task: Task, old: Task | undefined): void {
    const rollout = this.rollouts.get(serviceId)
    if (!rollout) return
    if (concernsRollout(task, old)) rollout.slotChanged(slotKey(rollout.service, task))
    this.ready.add(serviceId)
  }

  /** A node has begun or ceased to report. */
  touchNode(tx: ReadTx, nodeId: string): void {
    if (this.rollouts.size === 0) return
    for (const task of tx.tasksByNode(nodeId)) if (task.serviceId !== '') this.touch(task.serviceId, task, undefined)
  }

  /** Whether a rollout is at work in the task's slot. */
  isReplacing(serviceId: ServiceId, task: Task): boolean {
    const rollout = this.rollouts.get(serviceId)
    return rollout?.isStarting(slotKey(rollout.service, task)) ?? false
  }

  /** Advances the rollouts that have something to do, by about `limit` actions. */
  step(tx: WriteTx, cluster: Cluster | undefined, limit: number): void {
    let left = limit
    for (const serviceId of [...this.ready]) {
      if (left <= 0) return
      this.ready.delete(serviceId)
      const rollout = this.rollouts.get(serviceId)
      const service = tx.get('service', serviceId)
      if (!rollout) continue
      if (!service || !isSameCanary(rollout.service, service)) {
        this.cancel(serviceId)
        continue
      }
      this.restoreStatus(tx, service, rollout.service)
      const view = this.view(tx, cluster, rollout.service, (count) => (left -= count / tasksPerAction))
      const actions = rollout.step(view, this.clock.monotonicMs(), left)
      for (const action of actions) this.act(tx, serviceId, action)
      left -= actions.length
      if (!rollout.done) this.storeFailures(tx, serviceId, rollout)
      if (rollout.hasMore) this.ready.add(serviceId)
      if (rollout.done) this.cancel(serviceId)
      else this.schedule(serviceId, rollout)
    }
  }

  /**
   * Each update by a user clears the status, also one that changes nothing. The rollout goes on then, and could neither
   * pause nor roll back without it.
   */
  private restoreStatus(tx: WriteTx, service: Service, rolledOut: Service): void {
    if (service.updateStatus || service === rolledOut || !isSameSpec(rolledOut, service)) return
    const begun = { state: UpdateState.updating, startedAtMs: this.clock.nowMs(), message: 'update in progress' }
    const updateStatus = rolledOut.updateStatus ?? begun
    if (updateStatus.state === UpdateState.updating || updateStatus.state === UpdateState.rollbackStarted)
      tx.update('service', { ...service, updateStatus })
  }

  /** The next leader has to count them too, and cannot tell them from the failures that came after a task's trial. */
  private storeFailures(tx: WriteTx, serviceId: ServiceId, { service, failedSlots }: Rollout): void {
    if (failedSlots.size === 0 || rolloutConfigOf(service).failureAction === FailureAction.continue) return
    this.setStatus(tx, serviceId, (old) => {
      const isNew = old && !isUpdateOver(old.state) && failedSlots.size > (old.tolerated?.slots.length ?? 0)
      return isNew ? { ...old, tolerated: { slots: [...failedSlots] } } : undefined
    })
  }

  private schedule(serviceId: ServiceId, { wakeAtMs = Infinity }: Rollout): void {
    this.loop.wakeAfter(`rollout ${serviceId}`, wakeAtMs - this.clock.monotonicMs(), () => this.ready.add(serviceId))
  }

  private isDirty(tx: WriteTx, service: Service, task: Task): boolean {
    return isTaskDirty(service, task, task.nodeId === '' ? undefined : tx.get('node', task.nodeId))
  }

  /** `countChecked` is called with the number of tasks that the rollout has read. */
  private view(
    tx: WriteTx,
    cluster: Cluster | undefined,
    service: Service,
    countChecked: (count: number) => void,
  ): RolloutView {
    const global = isGlobal(service)
    let withoutNode: number | undefined
    let factory: TaskFactory | undefined
    const countWithoutNode = (): number => {
      const tasks = tx.tasksByService(service.id)
      countChecked(tasks.length)
      return [...groupBySlot(service, tasks.filter(isWanted)).values()].filter((slot) => slot.every(isUnplaced)).length
    }
    return {
      slot: (key) =>
        global
          ? tx.tasksByNode(key).filter((task) => task.serviceId === service.id)
          : tx.tasksBySlot(service.id, Number(key)),
      task: (id) => {
        countChecked(1)
        return tx.get('task', id)
      },
      isDirty: (task) => this.isDirty(tx, service, task),
      isStopping: (task) => !isWanted(task) && isAwaitable(tx, task),
      isHeard: (task) => tx.get('node', task.nodeId)?.status.state === NodeState.ready,
      startLeftMs: (task) => startLeftMs(tx, service, task, this.clock.nowMs()),
      withoutNode: () => (withoutNode ??= countWithoutNode()),
      mustWait: () => !mayStart(tx.get('service', service.id) ?? service, service.specVersion),
      make: (_, like) =>
        newTask(
          (factory ??= { ...this.factory, ids: neighbouringIds(this.factory.ids) }),
          cluster,
          service,
          global ? { nodeId: like.nodeId } : { slot: like.slot },
          TaskState.ready,
        ),
      ...(clusterOf(service.spec) && { cluster: this.clusterView(tx, service.id) }),
      ...(trafficCheckOf({ spec: service.spec.task })?.selectsPrimary && { primary: this.primaryView(tx, service) }),
    }
  }

  private primaryView(tx: WriteTx, service: Service): PrimaryView {
    return {
      candidates: () => listCandidates(tx, service.id),
      isOnDownNode: (task) => tx.get('node', task.nodeId)?.status.state === NodeState.down,
      isDirty: (task) => this.isDirty(tx, service, task),
      trial: () => this.trials.resultOf(tx, service),
    }
  }

  private clusterView(tx: WriteTx, serviceId: ServiceId): ClusterView {
    return {
      isAway: (task) => !mayBeAtWork(stateOfTask(tx, task)),
      mayStop: (tasks) => {
        const wait = findUpdateWait(tx, tasks, this.clock.nowMs())
        if (!wait) return true
        this.gate.hold(serviceId)
        this.loop.wakeWithin(`turn ${serviceId}`, wait.retryInMs, () => this.ready.add(serviceId))
        return false
      },
    }
  }

  private act(tx: WriteTx, serviceId: ServiceId, action: RolloutAction): void {
    switch (action.kind) {
      case 'create':
        return tx.create('task', action.task)
      case 'shutdown':
        return raiseDesired(tx, action.task.id, TaskState.shutdown)
      case 'start':
        return this.restarts.delayStart(tx, action.taskId, 0, action.old)
      case 'begin':
        return this.setStatus(tx, serviceId, (old) => {
          return old
            ? undefined
            : { state: UpdateState.updating, startedAtMs: this.clock.nowMs(), message: action.message }
        })
      case 'await-decision': {
        const service = tx.get('service', serviceId)
        return service && awaitDecision(tx, service, this.clock.nowMs())
      }
      case 'complete':
        this.setStatus(tx, serviceId, (old, service) => {
          // The rest of an update that had ended is done. Its status stays.
          if (!old || old.state === UpdateState.completed || old.state === UpdateState.rollbackCompleted)
            return undefined
          const back = old.state === UpdateState.rollbackStarted
          const state = back ? UpdateState.rollbackCompleted : UpdateState.completed
          return {
            ...old,
            state,
            message: back ? rollbackCompletedMessage(failureOfUpdate(service)) : 'update completed',
            completedAtMs: this.clock.nowMs(),
          }
        })
        return recordWorked(tx, serviceId, this.clock.nowMs())
      case 'pause':
        this.log.info('update paused', { service: serviceId, reason: failureMessage(action.failure) })
        return this.setStatus(tx, serviceId, (old) => {
          const back = old?.state === UpdateState.rollbackStarted
          return (
            old && {
              ...old,
              state: back ? UpdateState.rollbackPaused : UpdateState.paused,
              ...messageFields(action.failure),
            }
          )
        })
      case 'rollback':
        this.log.info('update rolled back', {
          service: serviceId,
          reason: failureMessage({ kind: 'rolled-back', cause: action.cause }),
        })
        return this.rollBack(tx, serviceId, action.cause)
      default:
        return unreachable(action)
    }
  }

  private rollBack(tx: WriteTx, serviceId: ServiceId, cause: Failure): void {
    const service = tx.get('service', serviceId)
    if (!service) return
    const others = servicesRolledBackWith(tx, service)
    rollBack(tx, serviceId, cause, this.clock.nowMs())
    for (const { id } of others) {
      this.cancel(id)
      rollBack(tx, id, { kind: 'cluster-failed', name: service.spec.name }, this.clock.nowMs())
    }
  }

  private setStatus(
    tx: WriteTx,
    serviceId: ServiceId,
    change: (old: UpdateStatus | undefined, service: Service) => UpdateStatus | undefined,
  ): void {
    const service = tx.get('service', serviceId)
    const updateStatus = service && change(service.updateStatus, service)
    if (service && updateStatus) tx.update('service', { ...service, updateStatus })
  }
}
