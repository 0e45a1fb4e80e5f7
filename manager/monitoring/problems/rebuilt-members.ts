import type { VolumeLocation } from '#model/data/volume-location.js'
import { ask, canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import type { LoopDeps } from '../../store/store-loop.js'
import type { ReadTx } from '../../store/store.js'

/**
 * Ends the loss of a member that was rebuilt, as `volume confirm` would. Otherwise its node would keep a backup for ever,
 * and report the loss as soon as that member is the primary.
 */
export class RebuiltMembers {
  private readonly jobs: Jobs<VolumeLocation>

  constructor(deps: AskDeps & Pick<LoopDeps, 'log'>, loop: Loop) {
    this.jobs = loop.jobs({
      run: ({ nodeId, volume, data }, signal) =>
        ask(deps, nodeId, questions.volumeRebuilt, { name: volume, createdMs: data?.createdMs ?? 0 }, signal),
      onFailure: ({ nodeId, volume }, err) =>
        deps.log.debug('cannot tell a node that its member was rebuilt', { node: nodeId, volume, err }),
    })
  }

  /** Asks each node to stop reporting a loss in these volumes. Each round of the problems repeats this until it does. */
  clearLosses(tx: ReadTx, rebuilt: readonly VolumeLocation[]): void {
    for (const location of rebuilt)
      if (!this.jobs.has(location.id) && canAnswer(tx.get('node', location.nodeId)))
        this.jobs.start(location.id, location)
  }
}
