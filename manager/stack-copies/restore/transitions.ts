/* The changes of a restore that follow from the store alone. */
import {
  hasRestoreEnded,
  isFallback,
  isPreparing,
  isSwitching,
  withFailure,
  type RestorePart,
  type StackRestore,
} from '#model/backups/stack-restore.js'
import { failureOfRevision } from '#model/monitoring/failure-of.js'
import { hasKind, type Failure } from '#model/monitoring/failure.js'
import { isDownOrRemoved } from '#model/node.js'
import { stackLabel } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import { isPlaced, isWanted, type Task } from '#model/task.js'
import { membersOf } from '../../stacks/rules/members.js'
import type { ReadTx } from '../../store/store.js'
import { findReplicaSet, hasPrimary } from '../rules/newest-members.js'
import { waitForRestore } from '../rules/restore-gates.js'
import { asDone, withOutcome } from '../rules/restores.js'
import { adviseOtherNodes, findLostPart, mayLeaveLostNode, withAwaitedNode, withoutLostLayers } from './lost-node.js'
import { findRestoreWait } from './obstacles.js'

/** Some software needs the late members before any member works, so they do not wait for ever. */
export const headStartMs = 45_000

/** Returns the record's next state, or the same object if it has to wait. */
export function advanceRestore(tx: ReadTx, restore: StackRestore, nowMs: number): StackRestore {
  const { id: stack, phase, parts, isMixed } = restore
  const fail = (failure: Failure): StackRestore => withOutcome(restore, 'failed', failure, nowMs)
  const lost = findLostPart(tx, restore)
  if (isPreparing(phase))
    return lost ? fail({ kind: 'node-lost', nodeId: lost.nodeId, nodeName: lost.nodeName }) : showWait(tx, restore)
  // A swap that makes progress ends first, so that a removed stack leaves data of one moment.
  const isSwapping = phase === 'swapping' && restore.error === ''
  if ((isMixed || phase === 'starting') && !isSwapping && membersOf(tx, stack, 'service').length === 0)
    return { ...(hasRestoreEnded(phase) ? restore : fail({ kind: 'stack-removed' })), isMixed: false }
  // It stays in its phase, because `stopping` proves that no node has replaced any data.
  if (lost && isSwitching(phase) && restore.kind === 'rollback' && !restore.only) {
    const rest = withoutLostLayers(tx, restore)
    return rest === restore ? withAwaitedNode(restore, lost, adviseOtherNodes(tx, restore)) : rest
  }
  if (phase === 'stopping') {
    const stopping = hasKind(restore.failure, 'node-awaited') ? withFailure(restore, undefined) : restore
    return hasTasks(tx, stack, restore.only?.services)
      ? stopping
      : { ...stopping, phase: 'swapping', changedAtMs: nowMs }
  }
  if (phase === 'swapping') {
    if (!lost) return restore
    if (restore.only) return fail({ kind: 'node-lost', nodeId: lost.nodeId, nodeName: lost.nodeName })
    if (!mayLeaveLostNode(tx, restore)) return withAwaitedNode(restore, lost, adviseOtherNodes(tx, restore))
    const isKnown = hasKind(restore.failure, 'node-awaited')
    return isKnown
      ? restore
      : withAwaitedNode(restore, lost, 'The restore begins again on the other nodes if they can take the data')
  }
  const released = parts.map((part) => releaseLateUsers(tx, stack, part, nowMs))
  if (released.some((part, at) => part !== parts[at])) return { ...restore, parts: released }
  if (phase !== 'starting') return restore
  const revision = tx.get('stack', stack)?.revisions.find(({ number }) => number === restore.revision)
  if (revision?.outcome === 'running') return restore
  if (revision?.outcome === 'completed' && revision.proof)
    return isFallback(restore)
      ? fail({ kind: 'error', detail: 'its snapshot is out of reach' })
      : asDone(restore, revision.proof, nowMs)
  return fail((revision && failureOfRevision(revision)) ?? { kind: 'stack-changed' })
}

function showWait(tx: ReadTx, restore: StackRestore): StackRestore {
  const wait = findRestoreWait(tx, restore)
  // Any other failure is that of a step, and stays until the next phase.
  if (!wait && !hasKind(restore.failure, 'migration-running', 'waiting')) return restore
  const next = withFailure(restore, wait)
  return next.error === restore.error ? restore : next
}

function isLost(tx: ReadTx, nodeId: string): boolean {
  return isDownOrRemoved(tx.get('node', nodeId))
}

/** Tasks without data count too, because they would write to the restored databases. */
export function hasTasks(tx: ReadTx, stack: string, services?: readonly string[]): boolean {
  const counts = ({ serviceAnnotations: { name, labels } }: Task): boolean =>
    labels[stackLabel] === stack && services?.includes(name) !== false
  return tx.list('task').some((task) => counts(task) && isPlaced(task) && !isLost(tx, task.nodeId))
}

/** Empty or older members that started first could take the lead, and the newest member would then follow them. */
function releaseLateUsers(tx: ReadTx, stack: string, part: RestorePart, nowMs: number): RestorePart {
  const lateUsers = part.lateUsers.filter(({ service: name }) => {
    const spec = tx.byName('service', name)?.spec
    if (!spec) return false
    const first = membersOf(tx, stack, 'service')
      .filter((service) => findReplicaSet(service.spec) === findReplicaSet(spec))
      .flatMap(({ id }) => tx.tasksByService(id))
      .filter((task) => isWanted(task) && waitForRestore(tx, task) === undefined)
    // A member of Galera becomes healthy only when all are back.
    const states: TaskState[] = hasPrimary(spec) ? [TaskState.running] : [TaskState.starting, TaskState.running]
    const isAhead = ({ status }: Task): boolean =>
      states.includes(status.state) && (status.traffic?.passes || nowMs - (status.appliedAtMs ?? 0) >= headStartMs)
    return first.length === 0 || !first.every(isAhead)
  })
  return lateUsers.length === part.lateUsers.length ? part : { ...part, lateUsers }
}
