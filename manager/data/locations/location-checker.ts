import type { VolumeKind, VolumeLocation } from '#model/data/volume-location.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { batch } from '../../store/batch.js'
import type { ReadTx } from '../../store/store.js'
import type { Loop } from '../../store/loop-scope.js'
import type { Jobs } from '../../store/loop-jobs.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../../store/store-loop.js'

export interface LocationCheckerDeps extends LoopDeps, AskDeps {}

/** How often nodes are asked whether they still have the volumes of removed services, or asked again after a failure. */
const checkPeriodMs = 60_000
/** Keeps a question far below the limit of its size. */
const namesMax = 1_000
/** How long the record of a removed service outlives its node. The host may have joined again, with the data. */
const withoutNodeMaxMs = 7 * 24 * 3_600_000

/**
 * Asks nodes about the volumes of the records. A new record may turn out to be for a share that was created on the node.
 * The record of a removed service is deleted once the volume is gone, or a week after its node.
 */
class LocationChecker implements LoopHandler {
  readonly name = 'volume location checker'
  readonly ignoresTasks = true
  /** Ids of records that are unchecked or whose service was removed. */
  private readonly due = new Set<string>()
  /** By node. */
  private readonly questions: Jobs<{ nodeId: string; records: VolumeLocation[] }>
  private readonly answers: { record: VolumeLocation; kind: VolumeKind | undefined }[] = []
  /** When this leader first saw each record without its service and its node. */
  private withoutNodeSinceMs = new Map<string, number>()
  private areAllDue = false

  constructor(
    private readonly deps: LocationCheckerDeps,
    private readonly loop: Loop,
  ) {
    this.questions = loop.jobs({
      run: async ({ nodeId, records }, signal) => {
        const names = records.map(({ volume }) => volume)
        const kinds = await ask(deps, nodeId, questions.volumeKinds, names, signal)
        this.answers.push(...records.map((record, at) => ({ record, kind: kinds[at] })))
      },
      onFailure: ({ nodeId }, err) => deps.log.debug('cannot ask a node about its volumes', { node: nodeId, err }),
    })
  }

  reset(): void {
    this.due.clear()
    this.areAllDue = true
  }

  observe(change: StoreChange): void {
    if (change.table === 'volumeLocation' && change.object.kind === 'unchecked') this.due.add(change.object.id)
  }

  async run(): Promise<void> {
    const { store } = this.deps
    const view = store.view()
    if (view.count('volumeLocation') > 0) this.loop.wakeWithin('check', checkPeriodMs, () => (this.areAllDue = true))
    if (this.areAllDue) this.noteAll(view)
    this.askNodes(view)
    await batch(store, this.answers.splice(0), (tx, { record, kind }) => {
      const current = tx.get('volumeLocation', record.id)
      if (current?.meta.version !== record.meta.version) return
      // The target of a move has the record a moment before it has the volume.
      const isGone = kind === 'missing' && tx.movesOfVolume(record.volume).length === 0
      if (isGone && isOfRemovedService(tx, record)) tx.remove('volumeLocation', record.id)
      else if (kind !== undefined && record.kind === 'unchecked')
        tx.update('volumeLocation', { ...record, kind: kind === 'mounted' ? 'mounted' : 'local' })
    })
  }

  private noteAll(tx: ReadTx): void {
    this.areAllDue = false
    const nowMs = this.deps.clock.monotonicMs()
    const known = this.withoutNodeSinceMs
    this.withoutNodeSinceMs = new Map()
    for (const record of tx.list('volumeLocation')) {
      const isLeftOver = isOfRemovedService(tx, record)
      if (isLeftOver && !tx.get('node', record.nodeId)) {
        const sinceMs = known.get(record.id) ?? nowMs
        this.withoutNodeSinceMs.set(record.id, sinceMs)
        if (nowMs - sinceMs >= withoutNodeMaxMs) this.answers.push({ record, kind: 'missing' })
      } else if (isLeftOver || record.kind === 'unchecked') this.due.add(record.id)
    }
  }

  private askNodes(view: ReadTx): void {
    const byNode = new Map<string, VolumeLocation[]>()
    for (const id of this.due) {
      const record = view.get('volumeLocation', id)
      const others = (record && byNode.get(record.nodeId)) ?? []
      if (record && (this.questions.has(record.nodeId) || others.length >= namesMax)) continue
      this.due.delete(id)
      if (!record) continue
      const node = view.get('node', record.nodeId)
      if (canAnswer(node, questions.volumeKinds)) {
        others.push(record)
        byNode.set(node.id, others)
      }
    }
    for (const [nodeId, records] of byNode) this.questions.start(nodeId, { nodeId, records })
  }
}

function isOfRemovedService(tx: ReadTx, { serviceId }: VolumeLocation): boolean {
  return tx.get('service', serviceId) === undefined
}

/** The loop that compares the records of local volumes with the nodes. Start it while leading. */
export function locationCheckerLoop(deps: LocationCheckerDeps): StoreLoop {
  return new StoreLoop(deps, LocationChecker)
}
