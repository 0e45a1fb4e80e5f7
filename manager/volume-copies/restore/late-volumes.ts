import { unavailable } from '#base/errors.js'
import { describeUnasked, findNewerCopies, type VolumeCopy } from '#model/data/volume-copy.js'
import type { VolumeMove } from '#model/data/volume-move.js'
import { NodeState } from '#model/node.js'
import type { AskDeps } from '#model/questions/question.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import type { WriteTx } from '../../store/store.js'
import type { LoopDeps, StoreChange } from '../../store/store-loop.js'
import { listNodeCopies } from '../inventory/list-copies.js'
import { involves, isNameInUse } from '../../data/moves/groups.js'

const retryMs = 30_000

/**
 * A volume may have moved after the swarm's backup, to a node that returns only after an older copy has taken its place.
 * That node then becomes the source of a takeover too. So it sets the newer data aside, and `doctor` names it.
 */
export class LateVolumes {
  /** Both by the id of the takeover. */
  private readonly searches: Jobs<VolumeMove>
  private readonly due = new Set<string>()
  private hasNodeReturned = true

  constructor(
    private readonly deps: LoopDeps & AskDeps,
    loop: Loop,
  ) {
    this.searches = loop.jobs({
      atOnce: 1,
      run: (move, signal) => this.search(move, signal),
      onFailure: ({ id, volumes }, err) => {
        deps.log.debug('cannot look for newer copies of restored volumes', { volumes, err })
        this.due.add(id)
      },
      pauseMs: () => retryMs,
    })
  }

  observe(change: StoreChange): void {
    if (change.table === 'node' && change.old?.status.state !== NodeState.ready)
      this.hasNodeReturned ||= change.object.status.state === NodeState.ready
  }

  run(): void {
    const view = this.deps.store.view()
    // Only a swarm that was restored has ever held its schedules.
    if (this.hasNodeReturned && view.list('cluster').some(({ scheduleHold }) => scheduleHold))
      for (const { id, takeover } of view.list('volumeMove')) if (takeover) this.due.add(id)
    this.hasNodeReturned = false
    for (const id of this.due) {
      if (this.searches.has(id)) continue
      this.due.delete(id)
      const move = view.get('volumeMove', id)
      if (move) this.searches.start(id, move)
    }
  }

  private async search(move: VolumeMove, signal: AbortSignal): Promise<void> {
    for (const volume of move.volumes) {
      const { Copies: copies, silent } = await listNodeCopies(this.deps, volume, signal)
      for (const copy of findNewerCopies(copies, move.targetId, move.takeover?.momentMs ?? Infinity))
        if (copy.Kind === 'unused' && copy.HomeID !== '')
          await this.deps.store.update((tx) => this.supersede(tx, move, copy))
      if (silent[0]) throw unavailable(describeUnasked(silent[0]))
    }
  }

  private supersede(tx: WriteTx, { meta, takeover, ...move }: VolumeMove, copy: VolumeCopy): void {
    const node = tx.get('node', copy.NodeID)
    if (!takeover || !node || node.meta.createdAtMs > meta.createdAtMs || isNameInUse(tx, node.id, move.volumes)) return
    if (tx.movesOfVolume(copy.Volume).some((other) => involves(other, node.id))) return
    tx.create('volumeMove', {
      ...move,
      id: this.deps.ids.objectId(),
      sourceId: node.id,
      sourceName: copy.NodeName,
      phase: 'done',
      error: '',
      endedAtMs: this.deps.clock.nowMs(),
      uncleanNodeIds: [node.id],
      takeover: { ...takeover, isSetAside: false, keptAside: [] },
    })
  }
}
