import type { Cluster } from '#model/cluster.js'
import type { ServiceId } from '#model/ids.js'
import { NodeState, type Node } from '#model/node.js'
import { rebalanceModeOf } from '#model/services/rebalance.js'
import type { Service } from '#model/service.js'
import { clusterOf } from '#model/services/service-cluster.js'
import { isBack } from '#model/services/traffic.js'
import { calmAfterReadyMs, CalmNodes } from './calm-nodes.js'
import { endMemberMove, judgeMemberMove, startMemberMove } from './member-moves.js'
import { confirmTaskMove, planInTurns } from './plan.js'
import { requestScope } from './requests.js'
import type { PlannedTaskMove, Scope } from './scope.js'
import { confirmSeparation } from './separations.js'
import { endTaskMove, judgeTaskMove, startTaskMove } from './task-moves.js'
import { isAwaitable } from '../../orchestrator/restart/predecessors.js'
import { isWanted } from '../../orchestrator/slots.js'
import type { ReadTx } from '../../store/store.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'

/** The longest wait for a task to stop, and give up its room, before the next move. */
const stopTimeoutMs = 60_000
/** The shortest time between two automatic passes, however many nodes come back. */
const passIntervalMs = 10_000
/** The wait before another automatic pass, if one had to leave out a service for now. */
const retryMs = 60_000
/** The time for nodes to connect to a new leader. A request would otherwise find nothing to move, and end. */
const reconnectMs = 30_000

/**
 * Moves tasks from full nodes to empty ones, one at a time. A pass makes plans and carries them out until a plan is empty.
 * Only the request and the move under way are in the store: a new leader ends that move, and plans again.
 */
class Balancer implements LoopHandler {
  readonly name = 'balancer'
  private readonly calm = new CalmNodes()
  /** Services whose label asks for automatic moves. */
  private readonly asking = new Set<ServiceId>()
  /** Services with a move. There is at most one, except in a swarm from a backup. */
  private readonly moving = new Set<ServiceId>()
  /** Nodes that have yet to connect to this leader. */
  private readonly missing = new Set<string>()
  private cluster: Cluster | undefined
  private queue: PlannedTaskMove[] = []
  /** Since when this leader watches the move under way, and since when its new task runs. All times are monotonic. */
  private watched: { taskId: string; sinceMs: number; runsSinceMs?: number | undefined } | undefined
  private stopping: { taskIds: string[]; untilMs: number } | undefined
  private lastPlanMs = -Infinity
  /** When the next automatic plan is due. */
  private dueMs = Infinity
  private readonly leadsSinceMs: number

  constructor(
    private readonly deps: LoopDeps,
    private readonly loop: Loop,
  ) {
    this.leadsSinceMs = deps.clock.monotonicMs()
  }

  reset(tx: ReadTx): void {
    for (const set of [this.asking, this.moving, this.missing]) set.clear()
    this.queue = []
    this.cluster = tx.list('cluster')[0]
    for (const node of tx.list('node')) this.noteNode(node, undefined)
    for (const service of tx.list('service')) this.noteService(service)
    this.planWithin(calmAfterReadyMs)
  }

  observe(change: StoreChange): void {
    if (change.table === 'cluster') {
      if (change.object.spec.rebalance !== this.cluster?.spec.rebalance) this.planWithin(0)
      this.cluster = change.object
    } else if (change.table === 'node') {
      if (change.action !== 'remove') return this.noteNode(change.object, change.old)
      this.calm.removeNode(change.object.id)
      this.missing.delete(change.object.id)
    } else if (change.table === 'service') {
      if (change.action === 'remove') for (const set of [this.asking, this.moving]) set.delete(change.object.id)
      else this.noteService(change.object)
      if (change.old && rebalanceModeOf(change.old.spec.labels) !== rebalanceModeOf(change.object.spec.labels))
        this.planWithin(0)
    }
  }

  async run(): Promise<void> {
    for (const serviceId of this.moving) if (!(await this.advanceTaskMove(serviceId))) return
    if (this.awaitsStop()) return
    const scope = this.currentScope()
    if (!scope) {
      this.queue = []
      return this.wakeAt(Infinity)
    }
    if (this.queue.length > 0) return this.startNext(scope)
    const { clock } = this.deps
    const requestAtMs = this.missing.size > 0 ? this.leadsSinceMs + reconnectMs : 0
    const atMs = scope.request === undefined ? this.dueMs : requestAtMs
    if (clock.monotonicMs() < atMs) return this.wakeAt(atMs)
    await this.plan(scope)
    this.loop.wake()
  }

  private noteNode(node: Node, old: Node | undefined): void {
    if (node.status.state === NodeState.unknown) this.missing.add(node.id)
    else this.missing.delete(node.id)
    if (this.calm.setNode(node, old, this.deps.clock.monotonicMs())) this.planWithin(calmAfterReadyMs)
  }

  private noteService({ id, spec, move }: Service): void {
    if (rebalanceModeOf(spec.labels) === 'auto') this.asking.add(id)
    else this.asking.delete(id)
    if (move) this.moving.add(id)
    else this.moving.delete(id)
  }

  private planWithin(ms: number): void {
    const atMs = Math.max(this.deps.clock.monotonicMs() + ms, this.lastPlanMs + passIntervalMs)
    this.dueMs = Math.min(this.dueMs, atMs)
  }

  /** Undefined while nobody asks for moves. */
  private currentScope(): Scope | undefined {
    const { clock } = this.deps
    const request = this.cluster?.rebalanceRequest
    if (request?.isRunning) return requestScope(request.number, clock.nowMs())
    const isAuto = this.cluster?.spec.rebalance === 'auto'
    if (!isAuto && this.asking.size === 0) return undefined
    const nowMs = clock.monotonicMs()
    return {
      nowMs: clock.nowMs(),
      includes: ({ spec }) => isAuto || rebalanceModeOf(spec.labels) === 'auto',
      mayReceive: (nodeId) => this.calm.isCalm(nodeId, nowMs),
    }
  }

  private async plan(scope: Scope): Promise<void> {
    this.lastPlanMs = this.deps.clock.monotonicMs()
    const nextCalmMs = this.calm.nextCalmMs(this.lastPlanMs)
    if (scope.request === undefined) this.dueMs = Math.max(nextCalmMs, this.lastPlanMs + passIntervalMs)
    const { moves, skipped } = await planInTurns(this.deps, scope)
    this.queue = moves
    if (moves.length > 0) return this.planWithin(0)
    if (skipped.some(({ obstacle }) => obstacle.isTemporary)) this.planWithin(retryMs)
    if (scope.request === undefined) return
    await this.deps.store.update((tx) => {
      const [cluster] = tx.list('cluster')
      const request = cluster?.rebalanceRequest
      if (cluster && request?.isRunning && request.number === scope.request)
        tx.update('cluster', { ...cluster, rebalanceRequest: { ...request, isRunning: false } })
    })
  }

  /** Starts the next move of the plan, or drops it if it no longer holds. */
  private async startNext(scope: Scope): Promise<void> {
    const { store, clock, ids } = this.deps
    const planned = this.queue.shift()
    if (!planned) return
    const isStarted = await store.update((tx) => {
      const service = tx.get('service', planned.serviceId)
      if (service && clusterOf(service.spec)) {
        const separation = confirmSeparation(tx, service, planned, scope)
        if (separation) startMemberMove(tx, this.deps, separation)
        return separation !== undefined
      }
      const confirmed = confirmTaskMove(tx, planned, scope)
      if (confirmed) startTaskMove(tx, { ids, nowMs: () => clock.nowMs() }, confirmed, planned.toId)
      return confirmed !== undefined
    })
    if (isStarted) this.moving.add(planned.serviceId)
    this.loop.wake()
  }

  /** Returns whether the service's move has ended. */
  private async advanceTaskMove(serviceId: ServiceId): Promise<boolean> {
    const { store, clock } = this.deps
    const nowMs = clock.monotonicMs()
    const waitMs = await store.update((tx) => {
      const service = tx.get('service', serviceId)
      const move = service?.move
      if (!service || !move) return undefined
      const { member, newTaskId, oldTaskId } = move
      const taskId = newTaskId || oldTaskId
      if (this.watched?.taskId !== taskId) this.watched = { taskId, sinceMs: nowMs }
      const { watched } = this
      const task = tx.get('task', newTaskId)
      if (task && isBack(task)) watched.runsSinceMs ??= nowMs
      const times = { watchedMs: nowMs - watched.sinceMs, runningMs: nowMs - (watched.runsSinceMs ?? nowMs) }
      const verdict = member
        ? judgeMemberMove(tx, service, move, member, { ...times, nowMs: clock.nowMs() })
        : judgeTaskMove(tx, service, move, times)
      if (verdict.kind === 'waiting') return verdict.forMs
      this.watched = undefined
      if (member) endMemberMove(tx, this.deps, service, member, verdict)
      else endTaskMove(tx, service, move, verdict, clock.nowMs())
      this.stopping = { taskIds: [oldTaskId, newTaskId], untilMs: nowMs + stopTimeoutMs }
      // The pass may be that of an earlier leader, or its plan may have relied on this move.
      this.planWithin(0)
      return undefined
    })
    if (waitMs === undefined) this.moving.delete(serviceId)
    else this.wakeAt(nowMs + waitMs)
    return waitMs === undefined
  }

  private awaitsStop(): boolean {
    if (!this.stopping) return false
    const { taskIds, untilMs } = this.stopping
    const view = this.deps.store.view()
    const tasks = taskIds.flatMap((id) => view.get('task', id) ?? [])
    const waits =
      this.deps.clock.monotonicMs() < untilMs && tasks.some((task) => !isWanted(task) && isAwaitable(view, task))
    if (waits) this.wakeAt(untilMs)
    else this.stopping = undefined
    return waits
  }

  private wakeAt(atMs: number): void {
    this.loop.wakeAfter('next step', atMs - this.deps.clock.monotonicMs())
  }
}

/** The loop that evens out the tasks of nodes. Start it while leading. */
export function balanceLoop(deps: LoopDeps): StoreLoop {
  return new StoreLoop(deps, Balancer)
}
