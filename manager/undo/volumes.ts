/*
 * A version that never became ready has served nobody. So the volumes that only it has written since the deployment's snapshot
 * go back with its service. That is a restore of just those volumes, which keeps what it replaces as a moment.
 */
import { must } from '#base/assert.js'
import { conflict } from '#base/errors.js'
import type { Actor } from '#model/access/actor.js'
import type { SavedGroup } from '#model/backups/stack-backup.js'
import type { RestorePart } from '#model/backups/stack-restore.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { dataOf, writtenDataOf } from '#model/data/task-data.js'
import { canAnswer } from '#model/questions/question.js'
import { deepEqual } from '#model/schema/equality.js'
import type { Service } from '#model/service.js'
import { TaskState } from '#model/task-state.js'
import { hasStarted, isPlaced, type Task } from '#model/task.js'
import type { ChangeDeps } from '../control/deps.js'
import { raiseDesired } from '../orchestrator/plan.js'
import { checkStandaloneUsers } from '../stack-copies/restore/obstacles.js'
import { startReplacedSnapshot } from '../stack-copies/restore/replaced-data.js'
import { findRunningRestore, startRestore } from '../stack-copies/rules/restores.js'
import { servesOnlyWhenReady } from '../stack-copies/rules/returnable.js'
import { mayKeepReplaced } from '../stack-copies/rules/snapshot-retention.js'
import { listSnapshots } from '../stack-copies/rules/snapshots.js'
import { differsFrom } from '../stack-copies/snapshots/changes.js'
import { isOfVersion } from '../stacks/rules/members.js'
import { findBlocker } from '../stacks/rules/operations/turns.js'
import type { FailedRevision } from '../stacks/rules/undo.js'
import type { ReadTx, WriteTx } from '../store/store.js'

export interface ReturnedVolumes {
  snapshot: StackSnapshot
  services: string[]
  /** Those groups of the snapshot that have such volumes, without their other sources. */
  groups: SavedGroup[]
}

/** `names` are those of the services that go back. Undefined if no volume goes with them. */
export function findReturnedVolumes(
  tx: ReadTx,
  { stack, number }: FailedRevision,
  names: readonly string[],
): ReturnedVolumes | undefined {
  const snapshot = listSnapshots(tx, stack).find(
    ({ cause, state, beforeRevision }) => cause === 'deployment' && state === 'kept' && beforeRevision === number,
  )
  if (!snapshot?.resting || findRunningRestore(tx, stack) || !mayKeepReplaced(tx, stack)) return undefined
  const owned = names.flatMap((name) => {
    const service = tx.byName('service', name)
    return service ? listOwnVolumes(tx, snapshot, service).map((one) => ({ ...one, name })) : []
  })
  const groups = snapshot.description.data.flatMap((group) => {
    const isOwned = (volume: string): boolean =>
      owned.some((one) => one.volume === volume && one.nodeId === group.nodeId)
    const sources = group.sources.filter(({ name, path }) => path === undefined && isOwned(name))
    return sources.length > 0 && canAnswer(tx.get('node', group.nodeId)) ? { ...group, sources } : []
  })
  const data = groups.flatMap(({ sources }) => sources.map(({ name }) => name))
  if (data.length === 0 || findBlocker(tx, 'data-rollback', { stack, data })) return undefined
  const services = [...new Set(owned.flatMap(({ volume, name }) => (data.includes(volume) ? name : [])))]
  return { snapshot, services, groups }
}

function listOwnVolumes(tx: ReadTx, snapshot: StackSnapshot, service: Service): { volume: string; nodeId: string }[] {
  const { id, spec } = service
  if (!servesOnlyWhenReady(tx, service)) return []
  const isEarlier = ({ serviceId, specVersion, status }: Task): boolean =>
    (serviceId !== id || specVersion !== service.specVersion) &&
    status.state > TaskState.running &&
    (status.appliedAtMs ?? Infinity) <= (snapshot.resting?.timeMs ?? 0)
  const tasks = tx.tasksByService(id).filter(hasStarted)
  const since = tasks.filter((task) => !isEarlier(task))
  const [first] = since
  // A full history drops its oldest task, so none is missing as long as it begins before the snapshot.
  if (!first || !tasks.some(isEarlier)) return []
  const { nodeId } = first
  if (!since.every((task) => task.nodeId === nodeId && isOfVersion(task, spec) && wasNeverReady(task))) return []
  const shared = tx
    .tasksByNode(nodeId)
    .filter((task) => task.serviceId !== id && (isPlaced(task) || (hasStarted(task) && !isEarlier(task))))
    .flatMap((task) => dataOf(task).map(({ source }) => source))
  return writtenDataOf(first).flatMap(({ kind, source: volume }) =>
    kind === 'volume' && snapshot.resting?.names.includes(volume) && !shared.includes(volume) ? { volume, nodeId } : [],
  )
}

const wasNeverReady = ({ status }: Task): boolean =>
  status.state === TaskState.starting || status.wasNeverReady === true

const toPart = ({ snapshotId, nodeId, nodeName, sources, users }: SavedGroup): RestorePart => ({
  snapshotId,
  nodeId,
  nodeName,
  state: 'planned',
  bytes: sources.reduce((sum, { bytes }) => sum + bytes, 0),
  stagedBytes: 0,
  names: sources.map(({ name }) => name),
  users,
  lateUsers: [],
})

/** False if the copy would only keep the service down for longer, or if another container has had one of the volumes since. */
export async function isWorthReturning(
  deps: ChangeDeps,
  { snapshot, services, groups }: ReturnedVolumes,
  signal: AbortSignal,
): Promise<boolean> {
  const keptId = snapshot.resting?.keptId ?? snapshot.keptId
  const contents = { limits: snapshot.limits, description: { ...snapshot.description, data: groups, layers: [] } }
  const view = deps.store.view()
  const serviceIds = services.flatMap((name) => view.byName('service', name)?.id ?? [])
  // The changes to a file that is mounted alone may all be in its log, which is outside the volume.
  const mayHaveLog = serviceIds.some((id) =>
    view.tasksByService(id).some((task) => writtenDataOf(task).some(({ subpath }) => subpath !== '')),
  )
  if (!mayHaveLog && !(await differsFrom(deps, contents, { keptId, isForCopy: true }, signal))) return false
  const since = { ageMs: Math.max(0, deps.clock.nowMs() - (snapshot.resting?.timeMs ?? 0)), serviceIds }
  const isFree = await checkStandaloneUsers(deps, groups.map(toPart), signal, since).then(
    () => true,
    () => false,
  )
  signal.throwIfAborted()
  return isFree
}

/** A step of the rollback's transaction. Throws `conflict` if the failed version has become ready meanwhile. */
export function returnVolumes(
  tx: WriteTx,
  deps: ChangeDeps,
  failure: FailedRevision,
  { snapshot, services, groups }: ReturnedVolumes,
  actor: Actor,
): void {
  const { stack } = failure
  if (!deepEqual(findReturnedVolumes(tx.base, failure, services)?.groups, groups))
    throw conflict(`the volumes of ${services.join(', ')} have been used since the plan of their rollback`)
  const [restoreId, nowMs, parts] = [deps.ids.objectId(), deps.clock.nowMs(), groups.map(toPart)]
  const revision = must(tx.get('stack', stack)?.revisions.at(-1), 'the rollback has made a revision').number
  const order = { kind: 'rollback', stack, original: stack, backupId: snapshot.id, actor, only: { services } } as const
  startRestore(tx, order, restoreId, nowMs)
  const restore = must(tx.get('stackRestore', stack), 'the restore was just written')
  const backupTimeMs = snapshot.description.timeMs
  // The services are down, so nothing is gained by a copy that is made before they stop.
  tx.update('stackRestore', { ...restore, phase: 'stopping', isMixed: true, revision, parts, backupTimeMs })
  const restored = { ...snapshot.description, data: groups }
  startReplacedSnapshot(tx, deps, { ...order, restoreId }, { restored, parts, takeovers: [] }, revision)
  for (const service of services.flatMap((name) => tx.base.byName('service', name) ?? []))
    for (const { id } of tx.tasksByService(service.id)) raiseDesired(tx, id, TaskState.shutdown)
}
