import { boundText } from '#base/bounded-text.js'
import { listSome } from '#base/list-some.js'
import {
  drillActor,
  isFailedDrill,
  type BackupDrill,
  type DrillResult,
  type DrillRun,
} from '#model/backups/backup-drill.js'
import { stackLabel } from '#model/stacks/stack.js'
import { isPlaced } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { removeStack } from '../../stacks/retention.js'
import { isFromStackFile } from '../../stacks/rules/file-objects.js'
import { membersOf } from '../../stacks/rules/members.js'
import { sealStack } from '../../stacks/rules/seal.js'
import { updateStackRow } from '../../stacks/rules/stack-row.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { cancelRestore } from '../rules/restores.js'
import { listAllServices, listUsedNodeIds } from './copy.js'
import type { Ending } from './ending.js'
import { requestCheck } from '../rules/records.js'

/*
 * A copy is removed in three steps: its services, then its volumes on each node, and then all else. Each step goes by the
 * stack's label and never by a name, and the seal keeps users from creating services and networks with that label.
 */

export type Leftover = BackupDrill['leftovers'][number]

const textLengthMax = 4_000

/** Records the result and stops the copy. Does nothing if that drill has its result already. */
export function beginRemoval(tx: WriteTx, stack: string, copy: string, ending: Ending, nowMs: number): void {
  const drill = tx.get('backupDrill', stack)
  if (drill?.run?.copy !== copy || drill.run.result) return
  const { backupId, backupTimeMs, notes, neighbours, startedAtMs } = drill.run
  const result: DrillResult = {
    copy,
    backupId,
    backupTimeMs,
    neighbours,
    outcome: ending.outcome,
    timeMs: nowMs,
    durationMs: Math.max(0, nowMs - startedAtMs),
    ...(ending.outcome === 'passed'
      ? {
          notes: [...notes, ...ending.notes],
          message: '',
          output: '',
          proof: ending.proof,
          checked: ending.checked,
          read: ending.read,
        }
      : {
          notes,
          message: boundText(ending.message, textLengthMax),
          output: (ending.output ?? '').slice(-textLengthMax),
          checked: [],
          read: [],
        }),
  }
  const nodeIds = new Set([...listUsedNodeIds(tx, copy), ...listLocations(tx, copy).map(({ nodeId }) => nodeId)])
  const leftovers = [...drill.leftovers, ...[...nodeIds].map((nodeId) => ({ copy, nodeId }))]
  tx.actor = drillActor
  const next = 'repeatWith' in ending && ending.repeatWith?.length ? { neighbours: ending.repeatWith } : {}
  tx.update('backupDrill', { ...drill, leftovers, run: { ...drill.run, ...next, phase: 'removing', result } })
  if (isFailedDrill(ending.outcome) && tx.get('stackRestore', copy)?.error) requestCheck(tx)
  cancelRestore(tx, copy, nowMs)
  for (const { id } of listAllServices(tx, copy)) tx.remove('service', id)
  if (tx.get('stack', copy)) removeStack(tx, copy)
}

/** Whether a task or the restore could still create a volume on the node. */
export function isBusyWithCopy(tx: ReadTx, { copy, nodeId }: Leftover): boolean {
  if (tx.get('stackRestore', copy)?.leftovers.some((one) => one.nodeId === nodeId)) return true
  return tx.tasksByNode(nodeId).some((task) => isPlaced(task) && task.serviceAnnotations.labels[stackLabel] === copy)
}

export function recordCleared(tx: WriteTx, stack: string, { copy, nodeId }: Leftover): void {
  const drill = tx.get('backupDrill', stack)
  if (!drill) return
  const leftovers = drill.leftovers.filter((one) => one.copy !== copy || one.nodeId !== nodeId)
  tx.update('backupDrill', { ...drill, leftovers })
  if (drill.run?.copy !== copy) forgetCopy(tx, copy, leftovers)
}

/** Publishes the result, and makes way for the next drill. Or it begins the second attempt. */
export function finishDrill(tx: WriteTx, stack: string): void {
  const old = tx.get('backupDrill', stack)
  const result = old?.run?.result
  if (!old?.run || !result) return
  if (old.run.neighbours.length > result.neighbours.length) return repeatDrill(tx, old, old.run, result)
  const { run: _, postponed: _earlier, last, ...drill } = old
  // No later test would ever replace the verdict on a stack that has nothing to test.
  const isReadableAgain = last?.outcome === 'unreadable' && result.outcome === 'read-through'
  const kept = last && result.outcome !== 'nothing-tested' && !isReadableAgain && { last }
  const isVerdict = result.outcome === 'passed' || isFailedDrill(result.outcome)
  tx.update('backupDrill', isVerdict ? { ...drill, last: result } : { ...drill, ...kept, postponed: result })
  forgetCopy(tx, result.copy, drill.leftovers)
}

/** The copy keeps its name, by which clients follow the drill. So a node that still has its volumes ends the drill. */
function repeatDrill(tx: WriteTx, drill: BackupDrill, { result: _, ...run }: DrillRun, result: DrillResult): void {
  const { run: _ended, ...rest } = drill
  forgetCopy(tx, run.copy, drill.leftovers)
  if (drill.leftovers.some(({ copy }) => copy === run.copy) || membersOf(tx, run.copy, 'network').length > 0) {
    const message = `${result.message} It could not be tried with ${listSome(run.neighbours)}, because a node still has the first copy.`
    return tx.update('backupDrill', { ...rest, postponed: { ...result, outcome: 'interrupted', message } })
  }
  sealStack(tx, run.copy, { original: drill.id, isDrill: true })
  tx.update('backupDrill', { ...rest, run: { ...run, phase: 'waiting' } })
}

function forgetCopy(tx: WriteTx, copy: string, leftovers: readonly Leftover[]): void {
  tx.actor = drillActor
  // The allocator removes such a network after its last task, which may be on a node that is down.
  for (const network of membersOf(tx, copy, 'network'))
    if (tx.tasksUsing('network', network.id).some(({ status }) => status.state <= TaskState.running))
      tx.update('network', { ...network, pendingDelete: true })
    else tx.remove('network', network.id)
  for (const kind of ['secret', 'config'] as const)
    for (const file of membersOf(tx, copy, kind))
      if (isFromStackFile(tx, kind, file) && tx.servicesUsing(kind, file.id).length === 0) tx.remove(kind, file.id)
  for (const { id, serviceId } of listLocations(tx, copy))
    if (!tx.get('service', serviceId)) tx.remove('volumeLocation', id)
  if (leftovers.some((one) => one.copy === copy)) return
  if (tx.get('stackRestore', copy)) tx.remove('stackRestore', copy)
  updateStackRow(tx, copy, { seal: undefined, hasDefaults: undefined, hold: undefined })
}

function listLocations(tx: ReadTx, copy: string) {
  return tx.byIdPrefix('volumeLocation', `${copy}_`, Infinity).filter((one) => one.serviceName.startsWith(`${copy}_`))
}
