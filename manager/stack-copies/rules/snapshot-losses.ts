import { TimeLimit } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { canAnswer, type AskDeps } from '#model/questions/question.js'
import { questions } from '#model/questions/questions.js'
import { runBackupJob } from './node-jobs.js'
import { isUsedByRestore } from './snapshot-retention.js'
import { listSnapshotNodes, listSnapshots, withLoss } from './snapshots.js'
import type { Store } from '../../store/store.js'

const answerTimeoutMs = 3_000

/**
 * Asks the nodes whether they still have a snapshot, because they do not report what they delete. Marks it as `gone` if one
 * does not. Returns whether all have confirmed it.
 */
export async function confirmSnapshot(deps: AskDeps & { store: Store }, snapshot: StackSnapshot): Promise<boolean> {
  const { id, stack, keptId } = snapshot
  using limit = new TimeLimit(deps.clock, answerTimeoutMs, () => unavailable('the node does not answer'))
  const answers = await Promise.all(
    listSnapshotNodes(snapshot).map(async ({ nodeId, nodeName }) => {
      const listed = canAnswer(deps.store.view().get('node', nodeId), questions.backupJob)
        ? await runBackupJob(deps, nodeId, 'listKept', { stack }, { signal: limit.signal }).catch(() => undefined)
        : undefined
      return { nodeName, hasIt: listed?.sets.some((set) => set.id === keptId) }
    }),
  )
  const lacking = answers.find(({ hasIt }) => hasIt === false)
  if (lacking)
    await deps.store.update((tx) => {
      const present = tx.get('stackSnapshot', id)
      const error = `${lacking.nodeName} has deleted it, for room or with a purged volume`
      if (present?.state === 'kept' && !isUsedByRestore(tx, present))
        tx.update('stackSnapshot', withLoss(present, 'gone', error))
    })
  return answers.every(({ hasIt }) => hasIt)
}

/** Clients read a revision that is under way several times a second, so its snapshot is not asked about. */
export async function confirmSnapshotBefore(
  deps: AskDeps & { store: Store },
  stack: string,
  number: number,
): Promise<void> {
  const view = deps.store.view()
  const revision = view.get('stack', stack)?.revisions.find((one) => one.number === number)
  const snapshot = listSnapshots(view, stack).find((one) => one.beforeRevision === number && one.state === 'kept')
  if (snapshot && revision && revision.outcome !== 'running') await confirmSnapshot(deps, snapshot)
}
