import { backoffMs } from '#base/backoff.js'
import { type ErrorKind, kindOf, messageOf } from '#base/errors.js'
import { deepEqual } from '#model/schema/equality.js'
import { ask, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { callsOf, type DriverCall } from './driver-calls.js'
import { settle } from './published.js'
import { batch } from '../../store/batch.js'
import type { ReadTx } from '../../store/store.js'
import type { Loop } from '../../store/loop-scope.js'
import type { Jobs } from '../../store/loop-jobs.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'

export interface VolumeLoopDeps extends LoopDeps, AskDeps {}

/** Calls of drivers at once. Nodes answer a limited number of questions. */
const callsMax = 20
const retryFirstMs = 500
const retryMaxMs = 60_000

/** After these, nobody knows whether the driver has done it. */
const uncertain: readonly ErrorKind[] = ['unavailable', 'deadline', 'cancelled', 'exhausted', 'outOfSequence']

interface Job {
  volumeId: string
  call: DriverCall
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
  private readonly calls: Jobs<Job>

  constructor(
    private readonly deps: VolumeLoopDeps,
    loop: Loop,
  ) {
    this.calls = loop.jobs({
      atOnce: callsMax,
      run: (job, signal) => this.perform(job, signal),
      onFailure: (job, thrown) => this.recordFailure(job, thrown),
      pauseMs: (failures) => backoffMs(deps.rng, retryFirstMs, retryMaxMs, failures),
      onEnd: ({ volumeId }) => this.due.add(volumeId),
    })
  }

  reset(tx: ReadTx): void {
    for (const { id } of tx.list('volume')) this.due.add(id)
  }

  observe(change: StoreChange): void {
    if (change.table === 'volume') {
      if (change.action === 'remove') this.forgetFailures(change.object.id)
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
    const busy = new Set(this.calls.running().map(({ call }) => call.key))
    for (const id of ids) {
      const volume = view.get('volume', id)
      for (const call of volume ? callsOf(volume) : []) {
        const job = { volumeId: id, call }
        if (busy.has(call.key) || this.calls.has(keyOf(job))) continue
        busy.add(call.key)
        this.calls.start(keyOf(job), job)
      }
    }
  }

  /** Volumes may have waited for this node or its driver, or are to be detached from it because it was removed. */
  private observeNode({ action, object, old }: Extract<StoreChange, { table: 'node' }>): void {
    const facts = ({ status, description }: typeof object): unknown => [status.state, description?.csi]
    if (action === 'update' && deepEqual(facts(old), facts(object))) return
    this.forgetFailures()
    for (const { id } of this.deps.store.view().list('volume')) this.due.add(id)
  }

  private async perform(job: Job, signal: AbortSignal): Promise<void> {
    const { store } = this.deps
    const { nodeId, request } = job.call.prepare(store.view(), this.calls.failuresOf(keyOf(job)))
    const answer = await ask(this.deps, nodeId, questions.csi, request, signal)
    await store.update((tx) => job.call.recordSuccess(tx, answer))
  }

  private recordFailure({ volumeId, call }: Job, thrown: unknown): Promise<void> {
    this.deps.log.warn('a storage driver did not do what a CSI volume needs, retrying', {
      volume: volumeId,
      call: call.id,
      err: thrown,
    })
    const isFinal = !uncertain.includes(kindOf(thrown))
    return this.deps.store.update((tx) => call.recordFailure(tx, messageOf(thrown), isFinal))
  }

  /** Forgets the failed driver calls of one volume, or of all volumes. Running calls continue. */
  private forgetFailures(volumeId?: string): void {
    const running = new Set(this.calls.running())
    this.calls.cancelWhere((job) => !running.has(job) && job.volumeId === (volumeId ?? job.volumeId))
  }
}

const keyOf = ({ volumeId, call }: Job): string => `${volumeId} ${call.id}`

/** The loop that takes care of cluster volumes. Start it while leading. */
export function volumeLoop(deps: VolumeLoopDeps): StoreLoop {
  return new StoreLoop(deps, VolumeReconciler)
}
