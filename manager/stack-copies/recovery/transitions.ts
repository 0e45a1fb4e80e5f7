import type { Clock } from '#base/clock.js'
import type { IdSource } from '#base/id.js'
import { asSentence } from '#base/sentence.js'
import { directoryNameOf } from '#model/backups/directory-name.js'
import { hasRestoreEnded, isPreparing, isSwitching, type StackRestore } from '#model/backups/stack-restore.js'
import {
  recoveryActor as actor,
  type LostData,
  type RecoveredStack,
  type SwarmRecovery,
} from '#model/backups/swarm-recovery.js'
import { boundPathOfMount } from '#model/data/bound-paths.js'
import { keepsData } from '#model/data/task-data.js'
import { volumeLocationId } from '#model/data/volume-location.js'
import { NodeState, nodeName } from '#model/node.js'
import { isWanted } from '#model/task.js'
import { listReturnedIds } from './newer-copies.js'
import { adoptData, listSharedData } from './shared-data.js'
import { listLostGroups } from '../../volume-copies/restore/lost-volumes.js'
import { mountsSource } from '../../volume-copies/restore/unmarked-data.js'
import { tryWriteSpec } from '../../specs/write-spec.js'
import { recordComeback } from '../../stacks/record.js'
import { stackOf } from '../../stacks/rules/members.js'
import type { ReadTx, WriteTx } from '../../store/store.js'
import { adaptHostConstraints } from '../rules/host-constraints.js'
import { findRecovery, listServicesOf, storeRecovery } from '../rules/recovery.js'
import { cancelRestore, startRestore } from '../rules/restores.js'

interface TransitionDeps {
  clock: Clock
  ids: IdSource
}

/** Takes the steps that the store alone decides. */
export function advanceRecovery(tx: WriteTx, deps: TransitionDeps): void {
  const recovery = findRecovery(tx)
  if (!recovery) return
  const stacks = recovery.stacks.map((stack) => ({ ...stack, ...advanceStack(tx, deps, recovery, stack) }))
  storeRecovery(tx, {
    ...recovery,
    stacks,
    lostData: recovery.lostData.filter((lost) => isStillLost(tx, stacks, lost)),
  })
}

/** Stores what was found out about a waiting stack. Its tasks, or the loop for lost volumes, then need hosts that exist. */
export function endWaiting(tx: WriteTx, name: string, change: Partial<RecoveredStack>, nowMs: number): void {
  const recovery = findRecovery(tx)
  const stack = recovery?.stacks.find((one) => one.name === name)
  if (!recovery || stack?.phase !== 'waiting') return
  const next = { ...stack, ...change }
  if (next.phase === 'back' || next.keptSources.length > 0 || next.foundData.length > 0)
    next.notes = [...new Set([...next.notes, ...adaptConstraints(tx, recovery, name, nowMs)])]
  storeRecovery(tx, { ...recovery, stacks: recovery.stacks.map((one) => (one === stack ? next : one)) })
  // The other stacks get the revision of their restore.
  if (next.phase === 'back' && name !== '') recordComeback(tx, name, { actor, nowMs })
}

/** Has the copies of a stack compared anew, unless it has gone on meanwhile. */
export function compareAgain(tx: WriteTx, name: string): void {
  const recovery = findRecovery(tx)
  if (!recovery) return
  const stacks = recovery.stacks.map((one) =>
    one.name === name && one.phase === 'compared' ? { ...one, phase: 'waiting' as const } : one,
  )
  storeRecovery(tx, { ...recovery, stacks })
}

function advanceStack(
  tx: WriteTx,
  { clock, ids }: TransitionDeps,
  recovery: SwarmRecovery,
  { name, phase, backupId, keptSources, foundData, returnedIds, notes }: RecoveredStack,
): Partial<RecoveredStack> {
  if (phase === 'back') return {}
  // It may also be a user's own restore. Those of the old swarm were removed from its state.
  const restore = tx.get('stackRestore', name)
  if (restore && hasPlacedData(restore))
    return {
      phase: 'back',
      error: '',
      backupId: restore.backupId,
      backupTimeMs: restore.backupTimeMs,
      ...(restore.backupId !== backupId && { backupRevision: 0 }),
      notes: [...new Set([...notes, ...restore.notes.map(asSentence)])],
    }
  if (phase === 'waiting' || phase === 'failed') return {}
  const isRunning = restore !== undefined && !hasRestoreEnded(restore.phase)
  const hasNodeReturned = listReturnedIds(tx, recovery).some((id) => !returnedIds.includes(id))
  if (hasNodeReturned && cancelRestore(tx, name, clock.nowMs())) return { phase: 'waiting', keptSources: [] }
  if (isRunning || foundData.length > 0) return {}
  if (phase === 'restoring') return { phase: 'failed', error: restore?.error || 'its restore was cancelled' }
  if (listLostGroups(tx).some(({ volumes }) => volumes.some((volume) => keptSources.includes(volume)))) return {}
  const shared = listSharedData(tx, recovery.stacks, name)
  if (shared.some(({ provider }) => provider.phase !== 'back')) return {}
  const adopted = shared.filter((data) => adoptData(tx, data))
  const kept = { keptSources: [...keptSources, ...adopted.map((data) => data.name)] }
  const order = { kind: 'recovery', stack: name, original: name, backupId, actor, ...kept } as const
  startRestore(tx, order, ids.objectId(), clock.nowMs())
  const ofShared = adopted.map(
    ({ place, provider }) =>
      `${place} is from the backup of stack ${provider.name}, which shares it. Check that it fits the other data.`,
  )
  return { phase: 'restoring', ...kept, notes: [...notes, ...ofShared] }
}

function hasPlacedData({ phase, revision, parts }: StackRestore): boolean {
  if (isPreparing(phase) || isSwitching(phase)) return false
  return revision > 0 && parts.every(({ state }) => state === 'swapped')
}

function isStillLost(
  tx: ReadTx,
  stacks: readonly RecoveredStack[],
  { serviceName, source, nodeId }: LostData,
): boolean {
  const service = tx.byName('service', serviceName)
  if (!service || !keepsData(service.spec) || !mountsSource(service, source)) return false
  const stack = stacks.find(({ name }) => name === (stackOf(service) ?? ''))
  const restore = stack && tx.get('stackRestore', stack.name)
  const parts = restore && hasPlacedData(restore) ? restore.parts : []
  const mount = service.spec.task.container?.mounts.find((one) => one.source === source)
  const place = (mount && boundPathOfMount(mount)) ?? source
  if (parts.some(({ names }) => names.some((name) => name === source || `${place}/`.startsWith(`${name}/`))))
    return false
  if (place.startsWith('/') && stack?.phase === 'back' && stack.keptSources.includes(directoryNameOf(place)))
    return false
  // In these two cases, the loop for lost volumes makes the tasks wait.
  const isMarked = tx.get('volumeLocation', volumeLocationId(source, serviceName))?.restore !== undefined
  if (stack?.keptSources.includes(source) || (isMarked && stack?.phase === 'back')) return false
  const isTiedElsewhere =
    service.spec.mode.kind === 'replicated' &&
    tx.tasksByService(service.id).some((task) => isWanted(task) && ![nodeId, ''].includes(task.nodeId))
  return isTiedElsewhere || tx.get('node', nodeId)?.status.state !== NodeState.ready
}

function adaptConstraints(tx: WriteTx, { nodeId }: SwarmRecovery, stack: string, nowMs: number): string[] {
  const nodes = tx.list('node').filter(({ status }) => status.state !== NodeState.down)
  const manager = tx.get('node', nodeId)
  return listServicesOf(tx, stack).flatMap((service) => {
    const { spec, changes } = adaptHostConstraints(service.spec, nodes, manager && nodeName(manager))
    if (changes.length === 0) return []
    const refusal = tryWriteSpec(tx, { cause: 'restore', service, spec }, { actor, nowMs })
    return refusal === undefined
      ? changes.map((change) => `${change}.`)
      : `${spec.name} still asks for a lost host. ${asSentence(refusal)}`
  })
}
