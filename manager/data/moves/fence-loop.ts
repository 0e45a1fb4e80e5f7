import { asksForFailover } from '#model/data/failover.js'
import { goodCopyOf, type VolumeStandby } from '#model/data/volume-standby.js'
import { isDownOrRemoved, NodeState } from '#model/node.js'
import { ask, canAnswer } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { isFenced } from '#model/services/stop-on-disconnect.js'
import { isPlaced, type Task } from '#model/task.js'
import { groupsOn, groupWith, type BoundSlot, type VolumeGroup } from './groups.js'
import type { StepDeps } from './steps.js'
import { batch } from '../../store/batch.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'
import { findManualCause, listWriters } from '../rules/failover-policy.js'
import { mayGetFence } from '../rules/fences.js'

export interface FenceDeps extends LoopDeps, Pick<StepDeps, 'askNode'> {}

/** Changes of the store are collected for this long, and a node is asked about its fences this often. */
const tickMs = 500
/** The users of a volume also change with its locations, which this loop does not follow. */
const checkPeriodMs = 5_000

/**
 * Keeps what an automatic failover needs before a node is lost. It gives the tasks of standby copies their fences while the
 * swarm has enough managers, and takes them away otherwise. A fence counts once its node has confirmed it, and stops counting
 * before the node hears of its end. So the managers never rely on one that the node may lack.
 */
class FenceLoop implements LoopHandler {
  readonly name = 'fences'
  private readonly fencedTaskIds = new Set<string>()
  /** The services that ask for it, and the records that count as fenced. Without any, there is nothing to do. */
  private readonly involvedIds = new Set<string>()
  /** By the id of the node. */
  private readonly confirmations: Jobs<string>
  private isDue = false

  constructor(
    private readonly deps: FenceDeps,
    private readonly loop: Loop,
  ) {
    this.confirmations = loop.jobs({
      run: (nodeId, signal) => this.confirm(nodeId, signal),
      onFailure: (node, err) => deps.log.debug('cannot ask a node about its fences', { node, err }),
    })
  }

  reset(tx: ReadTx): void {
    this.fencedTaskIds.clear()
    this.involvedIds.clear()
    for (const { id, spec } of tx.list('service')) this.noteInvolved(id, asksForFailover(spec))
    for (const { id, fencedNodeId } of tx.list('volumeStandby')) this.noteInvolved(id, fencedNodeId !== undefined)
    for (const task of tx.list('task')) this.noteTask(task, true)
    this.isDue = true
  }

  observe(change: StoreChange): void {
    const isThere = change.action !== 'remove'
    if (change.table === 'task') {
      this.noteTask(change.object, isThere)
      if (!change.object.spec.container?.mounts.length) return
    } else if (change.table === 'service')
      this.noteInvolved(change.object.id, isThere && asksForFailover(change.object.spec))
    else if (change.table === 'volumeStandby')
      this.noteInvolved(change.object.id, isThere && change.object.fencedNodeId !== undefined)
    else if (change.table !== 'node') return
    if (this.fencedTaskIds.size + this.involvedIds.size > 0) this.checkWithin(tickMs)
  }

  async run(): Promise<void> {
    const { store } = this.deps
    if (!this.isDue) return
    this.isDue = false
    const view = store.view()
    const groups = new Map<string, VolumeGroup[]>()
    const records = view.list('volumeStandby').map((standby) => {
      const { primaryId, volumes } = standby
      groups.set(primaryId, groups.get(primaryId) ?? groupsOn(view, primaryId))
      const { slots } = groupWith(groups.get(primaryId) ?? [], volumes)
      return { standby, wantsFences: wantsFences(view, standby, slots) }
    })
    await batch(store, records, (tx, { standby: { id, primaryId }, wantsFences: isWanted }) => {
      if (tx.get('volumeStandby', id)?.primaryId === primaryId) reconcileFences(tx, id, isWanted)
    })
    const needed = new Set(
      records
        .flatMap((one) => (one.wantsFences ? listWriters(store.view(), one.standby) : []))
        .map(({ id }) => id as string),
    )
    const tasks = [...this.fencedTaskIds].flatMap((id) => store.view().get('task', id) ?? [])
    await batch(
      store,
      tasks.filter(({ id }) => !needed.has(id)),
      (tx, { id }) => removeFence(tx, id),
    )
    for (const { id, nodeId, fence } of tasks)
      if (needed.has(id) && !fence?.isConfirmed && canAnswer(view.get('node', nodeId))) {
        this.confirmations.start(nodeId, nodeId)
        this.checkWithin(tickMs)
      }
    if (records.some((one) => one.wantsFences)) this.checkWithin(checkPeriodMs)
  }

  private checkWithin(delayMs: number): void {
    this.loop.wakeWithin('check', delayMs, () => (this.isDue = true))
  }

  private noteInvolved(id: string, isInvolved: boolean): void {
    if (isInvolved) this.involvedIds.add(id)
    else this.involvedIds.delete(id)
  }

  private noteTask(task: Task, isThere: boolean): void {
    if (isThere && task.fence && isPlaced(task)) this.fencedTaskIds.add(task.id)
    else this.fencedTaskIds.delete(task.id)
  }

  private async confirm(nodeId: string, signal: AbortSignal): Promise<void> {
    const held = await ask(this.deps, nodeId, questions.fences, undefined, signal)
    await batch(this.deps.store, held, (tx, { taskId, version }) => {
      const task = tx.get('task', taskId)
      if (task?.nodeId === nodeId && task.fence?.version === version && !task.fence.isConfirmed)
        tx.update('task', { ...task, fence: { version, isConfirmed: true } })
    })
  }
}

/** Without a node for the copy, a fence would stop the tasks for nothing. */
function wantsFences(tx: ReadTx, standby: VolumeStandby, slots: readonly BoundSlot[]): boolean {
  const hasCopy = standby.everyMs > 0 && (standby.targetId !== '' || goodCopyOf(standby) !== undefined)
  return hasCopy && findManualCause(tx, slots) === undefined
}

const isDown = (tx: ReadTx, nodeId: string): boolean => isDownOrRemoved(tx.get('node', nodeId))

const isReady = (tx: ReadTx, nodeId: string): boolean => tx.get('node', nodeId)?.status.state === NodeState.ready

function reconcileFences(tx: WriteTx, standbyId: string, isWanted: boolean): void {
  const standby = tx.get('volumeStandby', standbyId)
  if (!standby) return
  const { fencedNodeId, ...rest } = standby
  const { primaryId } = standby
  const unfenced = listWriters(tx, standby).filter((task) => !isFenced(task))
  if (isWanted && isReady(tx, primaryId))
    for (const task of unfenced.filter((one) => !one.fence && isPlaced(one) && mayGetFence(tx, one)))
      tx.update('task', { ...task, fence: { version: tx.index, isConfirmed: false } })
  const wasFenced = fencedNodeId === primaryId
  // A node that is down keeps its fences, whatever is wanted now. Only one that is ready can begin to count as fenced.
  const mayCount = isDown(tx, primaryId) ? wasFenced : isWanted && (wasFenced || isReady(tx, primaryId))
  const next = mayCount && unfenced.length === 0 ? primaryId : undefined
  if (next !== fencedNodeId) tx.update('volumeStandby', { ...rest, ...(next && { fencedNodeId: next }) })
}

/** A node that is down hears of no change, and the wait for its tasks has begun. */
function removeFence(tx: WriteTx, taskId: string): void {
  const task = tx.get('task', taskId)
  if (!task?.fence || isDown(tx, task.nodeId)) return
  const { fence: _, ...rest } = task
  tx.update('task', rest)
}

/** The loop behind the fences of automatic failovers. Start it while leading. */
export function fenceLoop(deps: FenceDeps): StoreLoop {
  return new StoreLoop(deps, FenceLoop)
}
