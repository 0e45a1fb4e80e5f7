import { adviseOnOwnFiles, describeAmount } from '#model/data/own-files.js'
import { nodeName } from '#model/node.js'
import type { AskDeps } from '#model/questions/question.js'
import type { Task } from '#model/task.js'
import { recordDecision } from '../activities/rules/decisions.js'
import { othersInSlot } from '../orchestrator/rules/slot-tasks.js'
import type { Jobs } from '../store/loop-jobs.js'
import type { Loop } from '../store/loop-scope.js'
import { StoreLoop, type LoopDeps, type LoopHandler, type StoreChange } from '../store/store-loop.js'
import { askForOwnFiles } from './rules/own-files.js'

type LeftFilesDeps = LoopDeps & AskDeps

/** A drain may move thousands of tasks. */
const waitingMax = 200

/**
 * Records a decision when a replica of `skep deploy` goes to another node, as in a drain or a rebalancing, and leaves many
 * files behind. No plan comes before such a move, so this is where users learn of it.
 */
class LeftFilesLoop implements LoopHandler {
  readonly name = 'files left behind'
  private readonly jobs: Jobs<{ old: Task; next: Task }>

  constructor(
    private readonly deps: LeftFilesDeps,
    loop: Loop,
  ) {
    this.jobs = loop.jobs({
      atOnce: 2,
      run: ({ old, next }) => this.report(old, next),
      onFailure: ({ old }, err) =>
        deps.log.warn('cannot record that a task has left files behind', { task: old.id, err }),
    })
  }

  reset(): void {}

  observe(change: StoreChange): void {
    if (change.table !== 'task' || change.action === 'remove') return
    const next = change.object
    if (!next.filesFrom || next.nodeId === '' || change.old?.nodeId === next.nodeId) return
    const old = othersInSlot(this.deps.store.view(), next).find(
      ({ status }) => status.container?.containerId === next.filesFrom,
    )
    if (old && old.nodeId !== next.nodeId && !this.jobs.has(old.id) && this.jobs.running().length < waitingMax)
      this.jobs.start(old.id, { old, next })
  }

  async run(): Promise<void> {}

  private async report(old: Task, next: Task): Promise<void> {
    const { store, clock } = this.deps
    const files = (await askForOwnFiles(this.deps, store.view(), [old])).get(old)
    if (!files) return
    await store.update((tx) => {
      const [from, to] = [old, next].map(({ nodeId }) => tx.get('node', nodeId)).map((node) => node && nodeName(node))
      const reason = `${old.serviceAnnotations.name}.${old.slot} moves to ${to} without ${describeAmount(files)} that it has written outside its volumes on ${from}. ${adviseOnOwnFiles(files)}.`
      recordDecision(tx, old.serviceId, { timeMs: clock.nowMs(), kind: 'files-left', reason })
    })
  }
}

/** Start it while leading. */
export function leftFilesLoop(deps: LeftFilesDeps): StoreLoop {
  return new StoreLoop(deps, LeftFilesLoop)
}
