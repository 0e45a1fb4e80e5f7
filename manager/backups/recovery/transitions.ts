import type { Clock } from '#base/clock.js'
import type { IdSource } from '#base/id.js'
import { asSentence } from '#base/sentence.js'
import type { Actor } from '#model/access/actor.js'
import { hasRestoreEnded, isPreparing, isSwitching, type StackRestore } from '#model/backups/stack-restore.js'
import type { LostData, RecoveredStack, SwarmRecovery } from '#model/backups/swarm-recovery.js'
import { keepsData } from '#model/data/task-data.js'
import { NodeState, nodeName } from '#model/node.js'
import { deepEqual } from '#model/schema/equality.js'
import { listReturnedIds } from './newer-copies.js'
import { listLostGroups } from '../../data/restore/lost-volumes.js'
import { mountsSource } from '../../data/restore/unmarked-data.js'
import { tryWriteSpec } from '../../specs/write-spec.js'
import { stackOf } from '../../stacks/rules/members.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { adaptHostConstraints } from '../rules/host-constraints.js'
import { findHomeId, findRecovery, listServicesOf } from '../rules/recovery.js'
import { cancelRestore, startRestore } from '../rules/restores.js'

interface TransitionDeps {
  clock: Clock
  ids: IdSource
}

const actor: Actor = { kind: 'loop', name: 'recovery' }

/** Takes the steps that the store alone decides. */
export function advanceRecovery(tx: WriteTx, deps: TransitionDeps): void {
  const recovery = findRecovery(tx)
  if (!recovery) return
  const stacks = recovery.stacks.map((stack) => ({ ...stack, ...advanceStack(tx, deps, recovery, stack) }))
  storeRecovery(tx, { ...recovery, stacks, lostData: recovery.lostData.filter((lost) => isStillLost(tx, lost)) })
}

/** Stores what was found out about a waiting stack. Its tasks, or the loop for lost volumes, then need hosts that exist. */
export function endWaiting(tx: WriteTx, name: string, change: Partial<RecoveredStack>, nowMs: number): void {
  const recovery = findRecovery(tx)
  const stack = recovery?.stacks.find((one) => one.name === name)
  if (!recovery || stack?.phase !== 'waiting') return
  const next = { ...stack, ...change }
  if (next.phase === 'back' || next.keptSources.length > 0)
    next.notes = [...new Set([...next.notes, ...adaptConstraints(tx, recovery, name, nowMs)])]
  storeRecovery(tx, { ...recovery, stacks: recovery.stacks.map((one) => (one === stack ? next : one)) })
}

function advanceStack(
  tx: WriteTx,
  { clock, ids }: TransitionDeps,
  recovery: SwarmRecovery,
  { name, phase, backupId, keptSources, returnedIds }: RecoveredStack,
): Partial<RecoveredStack> {
  if (phase === 'back') return {}
  // It may also be a user's own restore. Those of the old swarm were removed from its state.
  const restore = tx.get('stackRestore', name)
  if (restore && hasPlacedData(restore))
    return { phase: 'back', error: '', backupId: restore.backupId, backupTimeMs: restore.backupTimeMs }
  if (phase === 'waiting' || phase === 'failed') return {}
  const isRunning = restore !== undefined && !hasRestoreEnded(restore.phase)
  const hasNodeReturned = listReturnedIds(tx, recovery).some((id) => !returnedIds.includes(id))
  if (hasNodeReturned && cancelRestore(tx, name, clock.nowMs())) return { phase: 'waiting', keptSources: [] }
  if (isRunning) return {}
  if (phase === 'restoring') return { phase: 'failed', error: restore?.error || 'its restore was cancelled' }
  if (listLostGroups(tx).some(({ volumes }) => volumes.some((volume) => keptSources.includes(volume)))) return {}
  const order = { stack: name, original: name, backupId, actor, isDrill: false, recovery: { keptSources } }
  startRestore(tx, order, ids.objectId(), clock.nowMs())
  return { phase: 'restoring' }
}

function hasPlacedData({ phase, revision, parts }: StackRestore): boolean {
  if (isPreparing(phase) || isSwitching(phase)) return false
  return revision > 0 && parts.every(({ state }) => state === 'swapped')
}

function isStillLost(tx: ReadTx, lost: LostData): boolean {
  const service = tx.byName('service', lost.serviceName)
  if (!service || !keepsData(service.spec) || !mountsSource(service, lost.source)) return false
  if (tx.get('node', findHomeId(tx, lost) ?? lost.nodeId)?.status.state === NodeState.ready) return false
  const restore = tx.get('stackRestore', stackOf(service) ?? '')
  return !(restore && hasPlacedData(restore) && restore.parts.some(({ names }) => names.includes(lost.source)))
}

function adaptConstraints(tx: WriteTx, { nodeId }: SwarmRecovery, stack: string, nowMs: number): string[] {
  const nodes = tx.list('node').filter(({ status }) => status.state !== NodeState.down)
  const manager = tx.get('node', nodeId)
  return listServicesOf(tx, stack).flatMap((service) => {
    const { spec, changes } = adaptHostConstraints(service.spec, nodes, manager && nodeName(manager))
    if (changes.length === 0) return []
    const refusal = tryWriteSpec(tx, { cause: 'restore', service, spec }, { actor, nowMs })
    return refusal === undefined
      ? changes.map(asSentence)
      : `${spec.name} still asks for a lost host. ${asSentence(refusal)}`
  })
}

export function storeRecovery(tx: WriteTx, recovery: SwarmRecovery): void {
  const [cluster] = tx.list('cluster')
  if (cluster && !deepEqual(cluster.recovery, recovery)) tx.update('cluster', { ...cluster, recovery })
}
