import { messageOf } from '#base/errors.js'
import { asksForAutoPromotion } from '#model/data/auto-promotion.js'
import { localVolumesOf } from '#model/data/local-volumes.js'
import { goodCopyOf, type VolumeStandby } from '#model/data/volume-standby.js'
import { NodeState } from '#model/node.js'
import { isPlaced, type Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { slotHasTask, groupsOn, groupWith } from './groups.js'
import { confirmStandbyPromotion, isPrimaryLost, switchToStandby } from './promotions.js'
import type { StepDeps } from './steps.js'
import { stoppedAfterMs } from '../../orchestrator/cut-off-tasks.js'
import type { ReadTx } from '../../store/store.js'
import type { Loop } from '../../store/loop-scope.js'
import type { Jobs } from '../../store/loop-jobs.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'

export interface FailoverDeps extends LoopDeps, Pick<StepDeps, 'askNode'> {}

/** How often the records are looked at while a primary is lost. */
const checkPeriodMs = 2_000

/** A time in which a record's primary was lost and its standby node ready, without a break. */
interface Outage {
  nodeIds: string[]
  /** On this leader's monotonic clock. */
  sinceMs: number
  loggedError: string
}

/**
 * Promotes the standby copies of services that ask for it, once the lost node must have stopped their tasks. The time
 * begins anew under each leader, which cannot trust the clock of the last one. It also begins anew when the standby node
 * returns: if all nodes were away together, the primary may be only seconds behind it.
 */
class FailoverLoop implements LoopHandler {
  readonly name = 'automatic promotion'
  readonly ignoresTasks = true
  /** By the id of the standby record. */
  private readonly outages = new Map<string, Outage>()
  private readonly promotions: Jobs<{ standbyId: string; outage: Outage }>
  private isDue = false

  constructor(
    private readonly deps: FailoverDeps,
    private readonly loop: Loop,
  ) {
    this.promotions = loop.jobs({
      run: async ({ standbyId, outage }, signal) => {
        const confirmed = await confirmStandbyPromotion(deps, standbyId, signal)
        await deps.store.update((tx) => {
          if (this.isOver(tx, standbyId, outage)) switchToStandby(tx, deps, confirmed, 'auto-promote')
        })
      },
      onFailure: ({ outage }, err) => {
        if (outage.loggedError !== messageOf(err)) deps.log.warn('an automatic promotion has to wait', { err })
        outage.loggedError = messageOf(err)
      },
    })
  }

  reset(): void {
    this.outages.clear()
    this.isDue = true
  }

  observe(change: StoreChange): void {
    if (change.table === 'volumeStandby') this.isDue = true
    if (change.table !== 'node') return
    if (change.action !== 'remove' && change.old?.status.state === change.object.status.state) return
    this.isDue = true
    if (change.action === 'remove') return
    for (const [id, { nodeIds }] of this.outages) if (nodeIds.includes(change.object.id)) this.outages.delete(id)
  }

  async run(): Promise<void> {
    const { store, clock } = this.deps
    if (!this.isDue) return
    this.isDue = false
    const view = store.view()
    const standbys = view.list('volumeStandby').filter((standby) => isInOutage(view, standby))
    const ids = new Set(standbys.map(({ id }) => id))
    for (const id of this.outages.keys()) if (!ids.has(id)) this.outages.delete(id)
    for (const standby of standbys) {
      const nodeIds = [standby.primaryId, standby.last?.nodeId ?? '']
      const known = this.outages.get(standby.id)
      if (String(known?.nodeIds) !== String(nodeIds))
        this.outages.set(standby.id, { nodeIds, sinceMs: clock.monotonicMs(), loggedError: '' })
      else if (known && this.isOver(view, standby.id, known))
        this.promotions.start(standby.id, { standbyId: standby.id, outage: known })
    }
    if (standbys.length > 0) this.loop.wakeWithin('check', checkPeriodMs, () => (this.isDue = true))
  }

  private isOver(tx: ReadTx, standbyId: string, outage: Outage): boolean {
    const standby = tx.get('volumeStandby', standbyId)
    if (!standby || this.outages.get(standbyId) !== outage) return false
    return this.deps.clock.monotonicMs() - outage.sinceMs >= failoverAfterMs(tx, standby)
  }
}

function isInOutage(tx: ReadTx, standby: VolumeStandby): boolean {
  const copy = isPrimaryLost(tx, standby) ? goodCopyOf(standby) : undefined
  return copy !== undefined && tx.get('node', copy.nodeId)?.status.state === NodeState.ready
}

/** How long an outage has to last. Infinite if nobody asks for the promotion, or a task may still be writing. */
function failoverAfterMs(tx: ReadTx, { primaryId, volumes, last }: VolumeStandby): number {
  const { slots } = groupWith(groupsOn(tx, primaryId), volumes)
  // Without a task that waits, the promotion would lose data for nothing.
  if (!slots.some(({ service, slot }) => asksForAutoPromotion(service.spec.task) && slotHasTask(tx, service.id, slot)))
    return Infinity
  const tasks = tx
    .tasksByNode(primaryId)
    .filter((task) => localVolumesOf(task).some(({ name }) => volumes.includes(name)))
  if (tasks.some(isPlaced)) return Infinity
  // The managers also give up tasks that never stop by themselves: after a day, and with their node.
  const isGivenUp = ({ status }: Task): boolean =>
    status.state === TaskState.orphaned && status.timestampMs >= (last?.momentMs ?? 0)
  const specs = [...tasks.filter(isGivenUp).map(({ spec }) => spec), ...slots.map(({ service }) => service.spec.task)]
  return Math.max(...specs.map((spec) => stoppedAfterMs({ spec }) ?? Infinity))
}

/** The loop behind the label `skep.promote=auto`. Start it while leading. */
export function failoverLoop(deps: FailoverDeps): StoreLoop {
  return new StoreLoop(deps, FailoverLoop)
}
