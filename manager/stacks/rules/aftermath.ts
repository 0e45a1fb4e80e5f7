/* Finds what a rollback has left behind. Commands, problems, alerts and the dashboard all read this. */
import { isUndoActor } from '#model/access/actor.js'
import type { StackSnapshot } from '#model/backups/stack-snapshot.js'
import { lastingSourceOf, slotCountOf, volumeUserOf } from '#model/data/local-volumes.js'
import type { ServiceId } from '#model/ids.js'
import { hasKind, isUnschedulable, withoutOutput, type Failure } from '#model/monitoring/failure.js'
import { failureOfRevision } from '#model/monitoring/failure-of.js'
import { awaitedNamesOf, isJobMode, type ServiceSpec } from '#model/service.js'
import type { Aftermath, HelpfulSnapshot } from '#model/stacks/aftermath.js'
import type { Recheck } from '#model/stacks/recheck.js'
import { hasCompleted, type StackEntry, type StoredRevision } from '#model/stacks/stack-record.js'
import { hasStarted } from '#model/task.js'
import { findDefaultSnapshot, revisionOfSnapshot } from '../../stack-copies/rules/snapshot-choice.js'
import { listLostHosts } from '../../stack-copies/rules/snapshot-hosts.js'
import {
  judgeReach,
  listSavedMountSources,
  listWrittenMounts,
  nameSavedData,
  namesOnlyOutsideDatabases,
} from '../../stack-copies/rules/snapshot-reach.js'
import { isOfCommand, listSnapshots, momentIdOf } from '../../stack-copies/rules/snapshots.js'
import type { ReadTx } from '../../store/store.js'
import { describeKeptClosed, hasGoneBackTo } from './keep-closed.js'
import { isOfVersion, membersOf } from './members.js'
import { entriesOf, objectsAt } from './stack-entries.js'
import { awaitsRecheck, findFailedRevision, hasGoneBackItself } from './undo.js'

/** The revisions after `target`, up to `last`, are those that the stack has left or is to leave. */
interface WayBack {
  target: number
  last: StoredRevision
  /** The revision that has brought `target` back. */
  rollback: StoredRevision | undefined
}

/** Undefined once another deployment has followed, and after a user's rollback with data, which leaves nothing behind. */
export function findAftermath(tx: ReadTx, stack: string): Aftermath | undefined {
  const way = findWayBack(tx, stack)
  if (!way) return undefined
  const { target, last, rollback } = way
  // Nothing has gone back, and the failure of the rollback says how to go on.
  if (rollback && hasFailedSnapshot(tx, stack, rollback.number)) return undefined
  const verdict = findVerdictAfter(last, rollback, true)
  const changes = entriesOf(tx, stack, 'service').filter(
    ({ revision, action }) => revision > target && revision <= last.number && action !== 'unchanged',
  )
  const specs = [...objectsAt(tx, stack, 'service', last.number).values()].flatMap(({ service }) => service ?? [])
  const migrations = listMigrations(tx, stack, way, changes, specs)
  const snapshot = findSnapshot(tx, stack, way)
  const changed = new Set(changes.map(({ name }) => name))
  const reach = snapshot && judgeReach(specs, changed, listSavedSources(snapshot, specs))
  const replaced = rollback && findReplacedData(tx, stack, rollback)
  const returned = replaced?.state === 'kept' ? nameData(replaced) : []
  const isHostAtFault = isOfHost(verdict?.failure) || rollback?.faultOrigin === 'outside'
  const earlier = tx.get('stack', stack)?.revisions.find(({ number }) => number === target)
  const wasBroken = last.faultOrigin === 'earlier' || (earlier?.outcome === 'failed' && !earlier.hasWorked)
  const isSuspect = !verdict?.proof?.answering && !isHostAtFault && !wasBroken
  // Many programs migrate their database in their own start, and a front page shows little of what that has done.
  const mayHaveMigrated = migrations.length > 0 || (!hasCompleted(last) && hasNewVersionRun(tx, stack, target, changes))
  const saved = snapshot ? nameData(snapshot) : []
  const withMounts = changes.filter(({ service }) => service && listWrittenMounts(service).length > 0)
  const mayHelp =
    (mayHaveMigrated || isSuspect || Boolean(last.whyNotRolledBack && !last.faultOrigin)) &&
    (reach === 'database' || (reach === 'own-files' && hasNewVersionRun(tx, stack, target, withMounts))) &&
    !(returned.length > 0 && saved.every((name) => returned.includes(name)))
  const beforeCommand = snapshot && isSuspect && findCommandMoment(tx, stack, earlier?.timeMs ?? 0, snapshot)
  const hadWorked = rollback !== undefined && rollback.faultOrigin !== 'earlier' && hasCompleted(last)
  // A person's rollback has said so in its answer.
  const isAutomatic = rollback ? isUndoActor(rollback.actor) : hasGoneBackItself(last)
  const keptClosed = isAutomatic ? describeKeptClosed(tx, stack, target) : ''
  return {
    ...(verdict && { verdict }),
    ...(keptClosed !== '' && { keptClosed }),
    keptServices: listKeptServices(tx, stack, target),
    migrations,
    data: [...new Set(specs.flatMap(nameWrittenData))].filter((name) => !returned.includes(name)).sort(),
    hasOutsideDatabase: reach ? reach === 'elsewhere' : namesOnlyOutsideDatabases(specs),
    ...(snapshot && mayHelp && { snapshot: describeSnapshot(snapshot) }),
    ...(beforeCommand && { beforeCommand }),
    ...(replaced && returned.length > 0 && { returned: { data: returned, moment: momentIdOf(replaced) } }),
    ...(hadWorked && !isHostAtFault && { workingRevision: last.number }),
  }
}

/** For a failed change that nothing takes back, as one by Swarm's commands: the snapshot from before its version has run. */
export function findSnapshotBeforeFailure(tx: ReadTx, stack: string): HelpfulSnapshot | undefined {
  const snapshot = findDefaultSnapshot(tx, stack)
  if (!snapshot || !isInReach(tx, snapshot) || nameData(snapshot).length === 0) return undefined
  const target = revisionOfSnapshot(snapshot)
  const changes = entriesOf(tx, stack, 'service').filter(
    ({ revision, action }) => revision > target && action !== 'unchanged',
  )
  return hasNewVersionRun(tx, stack, target, changes) ? describeSnapshot(snapshot) : undefined
}

function describeSnapshot(snapshot: StackSnapshot): HelpfulSnapshot {
  return {
    target: revisionOfSnapshot(snapshot),
    data: nameData(snapshot),
    timeMs: snapshot.description.timeMs,
    moment: snapshot.backup?.id || momentIdOf(snapshot),
  }
}

/**
 * The verdict on the stack after it has left `revision`, by the revision `rollback` or else by its services' own action.
 * The judge is asked about the latter only while the revision is the newest.
 */
export function findVerdictAfter(
  revision: StoredRevision,
  rollback: StoredRevision | undefined,
  isNewest: boolean,
): Recheck | undefined {
  if (!rollback) return revision.afterRollback ?? (isNewest && awaitsRecheck(revision) ? {} : undefined)
  const [failure, { proof }] = [failureOfRevision(rollback), rollback]
  if (rollback.outcome === 'running') return {}
  if (!proof && !failure) return undefined
  return { ...(failure && { failure: withoutOutput(failure) }), ...(proof && { proof }) }
}

/** Neither other data nor another revision mends such a failure. */
const isOfHost = (failure: Failure | undefined): boolean =>
  isUnschedulable(failure) || hasKind(failure, 'stopped', 'host-shut-down', 'cut-off', 'no-node', 'no-address')

function findWayBack(tx: ReadTx, stack: string): WayBack | undefined {
  const revisions = tx.get('stack', stack)?.revisions ?? []
  const [newest, before] = [revisions.at(-1), revisions.at(-2)]
  if (!newest) return undefined
  if ((newest.cause === 'rollback' && !hasGoneBackItself(newest)) || isUndoActor(newest.actor)) {
    if (!before || (!isUndoActor(newest.actor) && findReplacedData(tx, stack, newest))) return undefined
    const target = newest.rollbackTo ?? findFailedRevision({ id: stack, revisions: revisions.slice(0, -1) })?.target
    return { target: target ?? 0, last: before, rollback: newest }
  }
  const failed = findFailedRevision({ id: stack, revisions })
  if (!failed && !hasGoneBackItself(newest)) return undefined
  return { target: (failed ? failed.target : before?.number) ?? 0, last: newest, rollback: undefined }
}

function hasFailedSnapshot(tx: ReadTx, stack: string, revision: number): boolean {
  return listSnapshots(tx, stack).some(({ state, beforeRevision }) => state === 'failed' && beforeRevision === revision)
}

/** The moment before the first command that has run another version on the data of the revision to go back to. */
function findCommandMoment(
  tx: ReadTx,
  stack: string,
  sinceMs: number,
  later: StackSnapshot,
): { moment: string; timeMs: number } | undefined {
  const [first] = listSnapshots(tx, stack)
    .filter((one) => isOfCommand(one) && isInReach(tx, one))
    .filter(({ meta }) => meta.createdAtMs >= sinceMs && meta.createdAtMs <= later.meta.createdAtMs)
    .toSorted((a, b) => a.meta.createdAtMs - b.meta.createdAtMs)
  return first && { moment: first.backup?.id || momentIdOf(first), timeMs: first.description.timeMs }
}

function findReplacedData(tx: ReadTx, stack: string, { number }: StoredRevision): StackSnapshot | undefined {
  return listSnapshots(tx, stack).find(({ cause, beforeRevision }) => cause === 'rollback' && beforeRevision === number)
}

/** The name of a default volume has its slot. */
function nameWrittenData(spec: ServiceSpec): string[] {
  const users = Array.from({ length: slotCountOf(spec) || 1 }, (_, at) =>
    volumeUserOf({ id: '' as ServiceId, spec }, at + 1),
  )
  return listWrittenMounts(spec).flatMap(({ source }) =>
    users.map((user) => lastingSourceOf(user, source)?.name ?? source),
  )
}

const nameData = ({ description }: StackSnapshot): string[] =>
  nameSavedData(description.data.flatMap(({ sources }) => sources))

/** The row of a snapshot for which a backup stands in has forgotten its services. */
function listSavedSources({ description, backup }: StackSnapshot, specs: ServiceSpec[]): Set<string> {
  const objects = backup ? { ...description.objects, services: specs } : description.objects
  return listSavedMountSources({ ...description, objects })
}

/**
 * A snapshot that is gone has no substitute, because a later one has the data as the first change has left it. So has the
 * snapshot of the rollback itself.
 */
function findSnapshot(tx: ReadTx, stack: string, { target, last }: WayBack): StackSnapshot | undefined {
  const later = listSnapshots(tx, stack).filter(
    ({ state, beforeRevision }) => state !== 'failed' && beforeRevision > target && beforeRevision <= last.number,
  )
  const snapshot = later.length > 0 ? (findDefaultSnapshot(tx, stack) ?? later[0]) : undefined
  return snapshot && isInReach(tx, snapshot) ? snapshot : undefined
}

/** A deployment may have failed because the host of its snapshot has died. */
const isInReach = (tx: ReadTx, snapshot: StackSnapshot): boolean =>
  Boolean(snapshot.backup?.id) || (snapshot.state === 'kept' && listLostHosts(tx, snapshot).length === 0)

function listMigrations(
  tx: ReadTx,
  stack: string,
  { target, last }: WayBack,
  changes: readonly StackEntry[],
  specs: readonly ServiceSpec[],
): string[] {
  const revisions = tx.get('stack', stack)?.revisions ?? []
  const sinceMs = (revisions.find(({ number }) => number > target) ?? last).timeMs
  const isHeldBack = (number: number): boolean =>
    revisions.some((one) => one.number === number && one.cause === 'rollback') || hasFailedSnapshot(tx, stack, number)
  const started = changes.filter(({ revision }) => !isHeldBack(revision))
  const hasRun = (name: string): boolean => {
    const service = tx.byName('service', name)
    // The tasks of a removed service are gone with it.
    if (!service) return started.some((entry) => entry.name === name)
    return tx.tasksByService(service.id).some((task) => task.meta.createdAtMs >= sinceMs && hasStarted(task))
  }
  const hooks = started.flatMap(({ name, service }) => (service?.before?.preStart.length ? name : []))
  return [...new Set([...specs.flatMap(awaitedNamesOf).filter(hasRun), ...hooks])].sort()
}

/** Whether a task has started with another version than its service had in the revision `target`. */
function hasNewVersionRun(tx: ReadTx, stack: string, target: number, changes: readonly StackEntry[]): boolean {
  const earlier = objectsAt(tx, stack, 'service', target)
  return changes.some(({ name, revision, service: spec }) => {
    if (!spec || isOfVersion({ spec: spec.task }, earlier.get(name)?.service)) return false
    const service = tx.byName('service', name)
    // The tasks of a removed service are gone with it.
    if (!service) return true
    const tasks = tx.tasksByService(service.id)
    // An earlier version that keeps crashing pushes the others out of the history.
    const lastMs = tx.get('stack', stack)?.revisions.find(({ number }) => number === revision + 1)?.timeMs ?? Infinity
    const isForgotten = tasks.length > 0 && tasks.every(({ meta }) => meta.createdAtMs >= lastMs)
    return isForgotten || tasks.some((task) => isOfVersion(task, spec) && hasStarted(task))
  })
}

/** Nothing runs of a job without a schedule, so it does not matter which version that has. */
function listKeptServices(tx: ReadTx, stack: string, target: number): string[] {
  const earlier = objectsAt(tx, stack, 'service', target)
  return membersOf(tx, stack, 'service')
    .filter(({ spec, runs }) => !isJobMode(spec.mode) || runs)
    .filter(({ spec }) => !hasGoneBackTo(spec, earlier.get(spec.name)?.service))
    .map(({ spec }) => spec.name)
    .sort()
}
