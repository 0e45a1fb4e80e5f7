import { Backoff } from '#base/backoff.js'
import type { Timer } from '#base/clock.js'
import { type ErrorKind, kindOf, messageOf } from '#base/errors.js'
import { Semaphore } from '#base/semaphore.js'
import type { CsiAnswer, CsiRequest } from '#model/data/csi.js'
import { deepEqual } from '#model/equality.js'
import { callsOf, type DriverCall } from './driver-calls.js'
import { settle } from './published.js'
import { batch } from '../../store/batch.js'
import type { ReadTx } from '../../store/store.js'
import type { Loop } from '../../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'

export interface VolumeLoopDeps extends LoopDeps {
  /** Has a node carry out a request with a storage driver. Rejects with the driver's error. */
  askDriver(nodeId: string, request: CsiRequest, signal: AbortSignal): Promise<CsiAnswer>
}

/** Calls of drivers at once. Nodes answer a limited number of questions. */
const callsMax = 20
const retryFirstMs = 500
const retryMaxMs = 60_000

/** After these, nobody knows whether the driver has done it. */
const uncertain: readonly ErrorKind[] = ['unavailable', 'deadline', 'cancelled', 'exhausted', 'outOfSequence']

interface Pause {
  attempts: number
  readonly backoff: Backoff
  timer: Timer | undefined
}

/**
 * Has storage drivers create, attach, detach and delete cluster volumes. The store says what is left to do, and each
 * call may be repeated, so the next leader continues after a crash at any point. Calls run beside the loop: a driver
 * that hangs holds up its own volume only.
 */
class VolumeReconciler implements LoopHandler {
  readonly name = 'cluster volumes'
  /** Volumes to check. */
  private readonly due = new Set<string>()
  /** The keys of calls that are under way. */
  private readonly busy = new Set<string>()
  /** Failed calls, by volume and call. */
  private readonly pauses = new Map<string, Map<string, Pause>>()
  private readonly limit = new Semaphore(callsMax)
  private readonly stopping = new AbortController()

  constructor(
    private readonly deps: VolumeLoopDeps,
    private readonly loop: Loop,
  ) {}

  reset(tx: ReadTx): void {
    for (const { id } of tx.list('volume')) this.due.add(id)
  }

  observe(change: StoreChange): void {
    if (change.table === 'volume') {
      if (change.action === 'remove') this.forget(change.object.id)
      else this.due.add(change.object.id)
    } else if (change.table === 'task') {
      for (const { id } of change.object.volumes?.attachments ?? []) this.due.add(id)
    } else if (change.table === 'node') this.observeNode(change)
  }

  async run(): Promise<void> {
    const ids = [...this.due]
    this.due.clear()
    if (ids.length === 0) return
    const nowMs = this.deps.clock.nowMs()
    await batch(this.deps.store, ids, (tx, id) => settle(tx, id, nowMs))
    const view = this.deps.store.view()
    for (const id of ids) {
      const volume = view.get('volume', id)
      for (const call of volume ? callsOf(volume) : []) {
        if (this.busy.has(call.key) || this.pauses.get(id)?.get(call.id)?.timer) continue
        this.busy.add(call.key)
        void this.perform(id, call)
      }
    }
  }

  stop(): void {
    this.stopping.abort(new Error('this manager no longer leads'))
    for (const id of [...this.pauses.keys()]) this.forget(id)
  }

  /** Volumes may have waited for this node or its driver, or are to be detached from it because it was removed. */
  private observeNode({ action, object, old }: Extract<StoreChange, { table: 'node' }>): void {
    const facts = ({ status, description }: typeof object): unknown => [status.state, description?.csi]
    if (action === 'update' && deepEqual(facts(old), facts(object))) return
    for (const { id } of this.deps.store.view().list('volume')) {
      this.forget(id)
      this.due.add(id)
    }
  }

  private async perform(volumeId: string, call: DriverCall): Promise<void> {
    const { store, log } = this.deps
    const { signal } = this.stopping
    try {
      const answer = await this.limit.run(async () => {
        const { nodeId, request } = call.prepare(store.view(), this.pauses.get(volumeId)?.get(call.id)?.attempts ?? 0)
        return this.deps.askDriver(nodeId, request, signal)
      }, signal)
      await store.update((tx) => call.recordSuccess(tx, answer))
      this.pauses.get(volumeId)?.delete(call.id)
    } catch (thrown) {
      if (signal.aborted) return
      const reason = messageOf(thrown)
      log.warn('a storage driver did not do what a cluster volume needs, retrying', {
        volume: volumeId,
        call: call.id,
        err: thrown,
      })
      this.retryLater(volumeId, call.id)
      const isFinal = !uncertain.includes(kindOf(thrown))
      await store.update((tx) => call.recordFailure(tx, reason, isFinal)).catch(() => undefined)
    } finally {
      this.busy.delete(call.key)
      this.due.add(volumeId)
      if (!signal.aborted) this.loop.wake()
    }
  }

  private retryLater(volumeId: string, callId: string): void {
    const { clock, rng } = this.deps
    const ofVolume = this.pauses.get(volumeId) ?? new Map<string, Pause>()
    this.pauses.set(volumeId, ofVolume)
    const pause = ofVolume.get(callId) ?? {
      attempts: 0,
      backoff: new Backoff(rng, retryFirstMs, retryMaxMs),
      timer: undefined,
    }
    ofVolume.set(callId, pause)
    pause.attempts++
    pause.timer = clock.setTimer(pause.backoff.nextMs(), () => {
      pause.timer = undefined
      this.due.add(volumeId)
      this.loop.wake()
    })
  }

  private forget(volumeId: string): void {
    for (const { timer } of this.pauses.get(volumeId)?.values() ?? []) timer?.cancel()
    this.pauses.delete(volumeId)
  }
}

/** The loop that takes care of cluster volumes. Start it while leading. */
export function volumeLoop(deps: VolumeLoopDeps): StoreLoop {
  return new StoreLoop(deps, VolumeReconciler)
}
