import { backoffMs } from '#base/backoff.js'
import { boundText, boundedMessageOf } from '#base/bounded-text.js'
import { describeCopy, describeUnasked, momentMsOf, type VolumeCopy } from '#model/data/volume-copy.js'
import { NodeState } from '#model/node.js'
import type { AskDeps } from '#model/questions/question.js'
import { ChoiceError, chooseCopy } from './choose-copy.js'
import { endLostMoves, findMarked, waitsFor, type LostGroup, type Wait } from './lost-volumes.js'
import { recordRestoredVolumes } from '../../control/restored-volumes.js'
import type { Jobs } from '../../store/loop-jobs.js'
import type { Loop } from '../../store/loop-scope.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import type { LoopDeps } from '../../store/store-loop.js'

/** Each comparison starts restic. */
const comparedAtOnce = 4

interface Comparison {
  group: LostGroup
  /** The nodes that were ready at its start. Any other may bring a newer copy. */
  readyIds: ReadonlySet<string>
}

/** Compares the copies of lost volumes before a backup is restored, and goes on with a newer copy that a node has. */
export class CopyChoices {
  /** These three are by the key of the group. */
  private readonly jobs: Jobs<Comparison>
  private readonly withoutNewerCopy = new Map<string, Comparison>()
  private readonly obstacles = new Map<string, Wait>()

  constructor(
    private readonly deps: LoopDeps & AskDeps,
    loop: Loop,
    onEnd: () => void,
  ) {
    this.jobs = loop.jobs({
      atOnce: comparedAtOnce,
      run: (job, signal) => this.compare(job, signal),
      onFailure: ({ group }, thrown) => void this.obstacles.set(group.key, describeObstacle(group, thrown)),
      pauseMs: (failures) => 1_000 + backoffMs(deps.rng, 2_000, 30_000, failures),
      onEnd,
    })
  }

  /** Whether it is known that no ready node has a newer copy than the old node or the backups. */
  allowsRestore(tx: ReadTx, { key }: LostGroup): boolean {
    const done = this.withoutNewerCopy.get(key)
    return done !== undefined && isCurrent(tx, done)
  }

  /** Starts a comparison unless one is under way. Returns why the group's tasks wait. */
  start(tx: ReadTx, group: LostGroup): Wait {
    this.jobs.start(group.key, { group, readyIds: new Set(listReadyIds(tx)) })
    const status = `${waitsFor(group)}: the copies on nodes and in repositories are being compared`
    return this.obstacles.get(group.key) ?? { status, remedy: '' }
  }

  /** Forgets all groups but these, and ends the comparisons that lack a node. */
  prune(tx: ReadTx, keys: ReadonlySet<string>): void {
    this.jobs.cancelWhere((job, key) => !keys.has(key) || !isCurrent(tx, job))
    for (const known of [this.withoutNewerCopy, this.obstacles])
      for (const key of known.keys()) if (!keys.has(key)) known.delete(key)
  }

  private async compare(job: Comparison, signal: AbortSignal): Promise<void> {
    const { store, log } = this.deps
    const { group } = job
    const { copy, unasked } = await chooseCopy(this.deps, group, signal)
    this.obstacles.delete(group.key)
    log.info('compared the copies of lost volumes', {
      volumes: group.volumes,
      newest: copy ? describeCopy(copy) : 'their old node or their backup',
      unasked: unasked.map(describeUnasked),
    })
    if (copy) await store.update((tx) => signal.aborted || this.takeOver(tx, job, copy))
    else this.withoutNewerCopy.set(group.key, job)
  }

  private takeOver(tx: WriteTx, job: Comparison, copy: VolumeCopy): void {
    const { volumes, sourceId } = job.group
    if (!isCurrent(tx, job) || findMarked(tx, job.group).length === 0) return
    endLostMoves(tx, this.deps, job.group)
    const restored = { volumes, nodeId: copy.NodeID, backupNodeId: sourceId, momentMs: momentMsOf(copy) }
    recordRestoredVolumes(tx, this.deps, restored, copy.Kind === 'standby' ? copy.ID : '')
  }
}

function describeObstacle(group: LostGroup, thrown: unknown): Wait {
  return {
    status: `${waitsFor(group)}: ${boundedMessageOf(thrown)}`,
    remedy: thrown instanceof ChoiceError ? boundText(thrown.remedy) : '',
  }
}

function listReadyIds(tx: ReadTx): string[] {
  return tx.list('node').flatMap(({ id, status }) => (status.state === NodeState.ready ? id : []))
}

function isCurrent(tx: ReadTx, { readyIds }: Comparison): boolean {
  return listReadyIds(tx).every((id) => readyIds.has(id))
}
