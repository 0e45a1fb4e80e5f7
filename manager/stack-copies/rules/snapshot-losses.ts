import { TimeLimit } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { canAnswer, type AskDeps } from '#model/questions/question.js'
import { runBackupJob } from './node-jobs.js'
import { withLostPart } from './snapshot-parts.js'
import { isUsedByRestore } from './snapshot-retention.js'
import { listKeepers, listSnapshots } from './snapshots.js'
import type { Store } from '../../store/store.js'

const answerTimeoutMs = 3_000

type Deps = AskDeps & { store: Store }

/**
 * Asks the nodes whether they still have these snapshots, because they do not report what they delete. Takes the parts out
 * that they lack. Returns the ids of those that all have confirmed.
 */
export async function confirmSnapshots(deps: Deps, snapshots: readonly StackSnapshot[]): Promise<Set<string>> {
  using limit = new TimeLimit(deps.clock, answerTimeoutMs, () => unavailable('the node does not answer'))
  const held = new Map<string, Set<string>>()
  const askFor = async (nodeId: string, stack: string): Promise<void> => {
    if (!canAnswer(deps.store.view().get('node', nodeId))) return
    const { sets } = await runBackupJob(deps, nodeId, 'listKept', { stack }, { signal: limit.signal })
    held.set(`${nodeId} ${stack}`, new Set(sets.map(({ id }) => id)))
  }
  const places = snapshots.flatMap((one) => listKeepers(one).map(({ nodeId }) => ({ nodeId, stack: one.stack })))
  const distinct = new Map(places.map((place) => [`${place.nodeId} ${place.stack}`, place]))
  await Promise.allSettled([...distinct.values()].map(({ nodeId, stack }) => askFor(nodeId, stack)))
  const confirmed = new Set<string>()
  for (const snapshot of snapshots) {
    const hasIt = (nodeId: string): boolean | undefined => held.get(`${nodeId} ${snapshot.stack}`)?.has(snapshot.keptId)
    for (const node of listKeepers(snapshot))
      if (hasIt(node.nodeId) === false) await recordLoss(deps, snapshot.id, node)
    if (listKeepers(snapshot).every(({ nodeId }) => hasIt(nodeId))) confirmed.add(snapshot.id)
  }
  return confirmed
}

export async function confirmSnapshot(deps: Deps, snapshot: StackSnapshot): Promise<boolean> {
  return (await confirmSnapshots(deps, [snapshot])).has(snapshot.id)
}

function recordLoss({ store }: Deps, id: string, node: { nodeId: string; nodeName: string }): Promise<void> {
  return store.update((tx) => {
    const present = tx.get('stackSnapshot', id)
    if (present?.state === 'kept' && !isUsedByRestore(tx, present))
      tx.update('stackSnapshot', withLostPart(present, node, 'deleted'))
  })
}

/** Clients read a revision that is under way several times a second, so its snapshot is not asked about. */
export async function confirmSnapshotBefore(deps: Deps, stack: string, number: number): Promise<void> {
  const view = deps.store.view()
  const revision = view.get('stack', stack)?.revisions.find((one) => one.number === number)
  const snapshot = listSnapshots(view, stack).find((one) => one.beforeRevision === number && one.state === 'kept')
  if (snapshot && revision && revision.outcome !== 'running') await confirmSnapshot(deps, snapshot)
}
