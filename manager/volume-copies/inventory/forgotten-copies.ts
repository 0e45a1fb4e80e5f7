import { backoffMs } from '#base/backoff.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { hasEnded } from '#model/data/volume-move.js'
import type { HeldStamp } from '#model/data/volume-stamp.js'
import { NodeState } from '#model/node.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import type { ReadTx } from '../../store/store.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'

export interface ForgottenCopiesDeps extends LoopDeps, AskDeps {}

const askedAtOnce = 16

/**
 * Asks each node once for data that the store does not know. An only manager that boots from an older disk forgets the
 * moves and standby copies since then, and its own volumes are as old as its store. Such a volume learns here that it
 * has gone back, and a forgotten standby copy becomes an old copy, which can be restored.
 */
class ForgottenCopies implements LoopHandler {
  readonly name = 'forgotten copies'
  readonly ignoresTasks = true
  /** The nodes that have not answered this leader. */
  private readonly unaskedIds = new Set<string>()
  /** By the node that has them. They wait for the nodes of their volumes. */
  private readonly forgotten = new Map<string, HeldStamp[]>()
  private readonly jobs: Jobs<(signal: AbortSignal) => Promise<void>>

  constructor(
    private readonly deps: ForgottenCopiesDeps,
    loop: Loop,
  ) {
    this.jobs = loop.jobs({
      atOnce: askedAtOnce,
      run: (job, signal) => job(signal),
      onFailure: (_job, err) => deps.log.debug('cannot look for copies that the swarm has forgotten', { err }),
      pauseMs: (failures) => 5_000 + backoffMs(deps.rng, 5_000, 600_000, failures),
    })
  }

  reset(tx: ReadTx): void {
    for (const { id } of tx.list('node')) this.unaskedIds.add(id)
  }

  observe({ table, action, object }: StoreChange): void {
    if (table !== 'node' || action !== 'remove') return
    this.unaskedIds.delete(object.id)
    this.forgotten.delete(object.id)
    this.jobs.cancel(object.id)
  }

  async run(): Promise<void> {
    const view = this.deps.store.view()
    if (view.count('volumeLocation') + view.count('volumeStandby') === 0) return
    for (const id of this.unaskedIds)
      if (canAnswer(view.get('node', id))) this.jobs.start(id, (signal) => this.list(id, signal))
    const isAway = (id: string): boolean => (view.get('node', id)?.status.state ?? NodeState.ready) !== NodeState.ready
    for (const [id, copies] of this.forgotten) {
      const held = copies.find(({ volume }) => ![id, ...listHomeIds(view, volume)].some(isAway))
      if (held) this.jobs.start(id, (signal) => this.settle(id, held, signal))
    }
  }

  private async list(nodeId: string, signal: AbortSignal): Promise<void> {
    const all = await ask(this.deps, nodeId, questions.heldStamps, undefined, signal)
    this.unaskedIds.delete(nodeId)
    this.remember(nodeId, all)
  }

  private async settle(nodeId: string, held: HeldStamp, signal: AbortSignal): Promise<void> {
    const { store, log } = this.deps
    const { volume, standbyId } = held
    for (const id of listHomeIds(store.view(), volume))
      if (isForgotten(store.view(), nodeId, held) && canAnswer(store.view().get('node', id)))
        await ask(this.deps, id, questions.compareStamp, held, signal)
    if (standbyId !== undefined && isForgotten(store.view(), nodeId, held)) {
      log.warn('keeping a standby copy aside that the swarm has forgotten', { volume, node: nodeId })
      const step = { step: 'discard' as const, standbyId, originals: [] }
      // The next run asks again.
      if (!(await ask(this.deps, nodeId, questions.volumeStandby, step, signal)).isDone) return
    }
    this.remember(nodeId, this.forgotten.get(nodeId)?.filter((other) => other !== held) ?? [])
  }

  private remember(nodeId: string, copies: readonly HeldStamp[]): void {
    const forgotten = copies.filter((held) => isForgotten(this.deps.store.view(), nodeId, held))
    if (forgotten.length > 0) this.forgotten.set(nodeId, forgotten)
    else this.forgotten.delete(nodeId)
  }
}

function listHomeIds(tx: ReadTx, volume: string): string[] {
  const located = tx.byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity).map(({ nodeId }) => nodeId)
  return [...new Set([...located, ...tx.standbysOfVolume(volume).map(({ primaryId }) => primaryId)])]
}

function isForgotten(tx: ReadTx, nodeId: string, { volume, standbyId }: HeldStamp): boolean {
  // A restored swarm compares all copies itself, and a move or a promotion may need this one.
  const isRestored = tx.byIdPrefix('volumeLocation', volumeLocationId(volume), Infinity).some(({ restore }) => restore)
  if (isRestored || !tx.movesOfVolume(volume).every(hasEnded)) return false
  if (standbyId === undefined) return !listHomeIds(tx, volume).includes(nodeId)
  return !tx.get('volumeStandby', standbyId)?.holderIds.some((id) => id === nodeId)
}

/** The loop that finds the copies of volumes which the store has forgotten. Start it while leading. */
export function forgottenCopiesLoop(deps: ForgottenCopiesDeps): StoreLoop {
  return new StoreLoop(deps, ForgottenCopies)
}
