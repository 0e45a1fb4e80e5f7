import { must, unreachable } from '#base/assert.js'
import { invalid, StatusError } from '#base/errors.js'
import { describeActor, type Actor } from '#model/access/actor.js'
import { withScaledReplicas } from '#model/services/autoscale.js'
import { describeKeptAccess } from '#model/services/narrower-access.js'
import { deepEqual } from '#model/schema/equality.js'
import type { ServiceId } from '#model/ids.js'
import { withoutPulledImage } from '#model/images/pulled-image.js'
import { isJobMode, mayStart, UpdateState, type Service, type ServiceSpec } from '#model/service.js'
import { removedMigrationLabel } from '#model/settings/own-labels.js'
import type { Failure } from '#model/monitoring/failure.js'
import { failureMessage, messageFields } from '#model/monitoring/failure-message.js'
import { confinementOf } from './access/services.js'
import { refuseAdditions } from './additions.js'
import { admit, type Admitted } from './admit.js'
import { withCanary } from './canaries.js'
import type { CheckContext } from './check.js'
import { checkDatabaseWriters } from './defaults/database-writers.js'
import { withDefaults } from './defaults/fill.js'
import { withRestarts } from './defaults/restarts.js'
import { withRevival } from './defaults/revival.js'
import { warnOfStopFirst, withDefaultVolumes } from './defaults/volumes.js'
import { failedDigestsAfter } from './followed-images.js'
import { findReplacedServices, releaseSuccessors, type StackFile } from './replaced-services.js'
import { holdForMigration, skipMigration, withRetry } from './migration-order.js'
import { withProjectMounts } from './project-mounts.js'
import { firstRollout, isWithoutRollout, nextRollout } from './rollouts.js'
import { encryptNetworksOf } from './rules/changeover.js'
import { withScheduleIfValid } from './schedule.js'
import { changesOnlyLabels, changesOnlyPulledImages, withStart } from './stops.js'
import { historyAfterUpdate, makesSameTasks, withWorked } from './worked.js'
import { recordDecision } from '../activities/rules/decisions.js'
import { restoredHostnames, withHostnames } from '../orchestrator/rules/kept-hostnames.js'
import { keepClosed } from '../stacks/rules/keep-closed.js'
import { checkUpdateUnprotected } from '../stacks/rules/protection.js'
import type { ReadTx, WriteTx } from '../store/store.js'
import { rightsOf } from '../users/rules/rights.js'
import { confineIfSealed, withSeal } from './sealed.js'

/** A spec to write, and why. `service` is as the transaction has it, with the caller's changes to other fields. */
export type SpecChange =
  | { cause: 'create'; id: ServiceId; spec: ServiceSpec }
  /** The job that runs a hook of `owner`, or a user's command with its settings. */
  | { cause: 'pre-start' | 'one-off'; id: ServiceId; spec: ServiceSpec; owner: Service }
  | { cause: 'update'; service: Service; spec: ServiceSpec }
  /** A secret or config has new content, or a network was replaced. `owner` is set for such a job. */
  | { cause: 'new-file'; service: Service; spec: ServiceSpec; owner?: Service }
  /** The job of a command has ended, and gives up what only its task needed. It does not run again. */
  | { cause: 'job-ended'; service: Service; spec: ServiceSpec; owner: Service }
  /** The job of a `pre_start` goes on for a later version of `owner`, which needs the same run. */
  | { cause: 'job-kept'; service: Service; spec: ServiceSpec; owner: Service }
  /** A dependency was updated, or a failover has taken the data back. There is nothing to roll back to, so the previous spec stays. */
  | { cause: 'restart'; service: Service; spec: ServiceSpec }
  /** Autoscaling, sleep or a wake. No update starts, and versions and the status of the last update stay. */
  | { cause: 'scale'; service: Service; spec: ServiceSpec }
  | { cause: 'rollback'; service: Service }
  /** The rollback of a stack. The spec has run before, so it has no canary, and neither waits nor runs its `pre_start`. */
  | { cause: 'restore'; service: Service; spec: ServiceSpec }
  | { cause: 'restore'; id: ServiceId; spec: ServiceSpec }
  /** An automatic rollback. */
  | { cause: 'failed-update'; service: Service; failure: Failure }

/** The client or loop that asks for a change, and the time of the change. */
export interface Origin {
  actor: Actor
  nowMs: number
  alongside?: CheckContext['alongside']
  takenOverNodes?: CheckContext['takenOverNodes']
  file?: StackFile | undefined
  /** The specs are those of a backup. Their mounts lead to the restored data, and must stay as they are. */
  isRestore?: boolean
  /** The backup is newer than the recovered state, so its ports and routes are the present ones. */
  isNewerThanState?: boolean
  /** An update starts a stopped service, unless this is set. */
  keepsStops?: boolean | undefined
  /** Set if a removed stack comes back or is continued: its last revision. Its snapshots need the numbers to go on from there. */
  removedRevision?: number
}

export interface Written {
  service: Service
  /** For the answer to whoever asked. */
  warnings: string[]
  /** Those of the warnings that say what going back has kept closed. */
  keptClosed?: string[]
}

/**
 * Admits a spec and stores it. Outside this file, only `replaceTaskSpecs` and `adoptVolumes` change a service's specs. A
 * spec that is not admitted throws a `StatusError` before anything is written, so the transaction can go on.
 */
export function writeSpec(tx: WriteTx, change: SpecChange, origin: Origin): Written {
  const { actor, nowMs, alongside, takenOverNodes, file } = origin
  const [id, present] = 'service' in change ? [change.service.id, change.service] : [change.id, undefined]
  const isRollback = !('spec' in change) || change.cause === 'restore'
  const chosen = 'spec' in change ? change.spec : previousSpecOf(change.service)
  const goesBack = isRollback || (origin.isRestore && change.cause === 'create' && !origin.isNewerThanState)
  const narrowed = goesBack ? keepClosed(tx.base, chosen) : { spec: chosen, kept: [] }
  const ofAccess = describeKeptAccess(narrowed)
  const sent = isRollback || origin.isRestore ? withoutPulledImage(narrowed.spec) : chosen
  const source = change.cause === 'restore' ? 'revision' : file && 'file'
  const { spec: mounted, warnings: ofMounts } =
    source && !origin.isRestore ? withProjectMounts(tx.base, sent, source) : { spec: sent, warnings: [] }
  const owner = 'owner' in change ? change.owner : undefined
  const { spec: given, warnings: ofSeal } = owner
    ? { spec: mounted, warnings: [] }
    : withSeal(tx, mounted, present, { actor, isEdit: !file })
  const isFromFile = file !== undefined
  // The other causes are steps of loops, which keep the defaults that the spec has.
  const isNewSpec = isRollback || change.cause === 'create' || change.cause === 'update'
  const asked = isNewSpec
    ? withDefaults(withDefaultVolumes(tx, given), { tx, id, present, isRollback, isFromFile, alongside })
    : given
  const admitted = admit(tx, {
    id,
    present,
    actor,
    nowMs,
    alongside,
    takenOverNodes,
    spec: change.cause === 'scale' ? asked : withScaledReplicas(asked, present?.spec),
    isRollback,
    isFromFile,
    isRestore: origin.isRestore === true,
    isNarrowed: ofAccess.length > 0,
    owner,
  })
  // Rollbacks and restores are ways out of trouble, so they are not refused for a spec that has run before.
  if (isNewSpec && !isRollback && !origin.isRestore) {
    checkDatabaseWriters(admitted.spec, { tx, id, alongside, actor })
    // What a migration or a takeover brings along runs already.
    if (!takenOverNodes?.length) refuseAdditions(tx, admitted.spec, present?.spec, rightsOf(tx, actor))
  }
  if (change.cause === 'update' && !file && changesOnlyPulledImages(change.service.spec, admitted.spec)) {
    tx.update('service', { ...change.service, spec: { ...change.service.spec, labels: admitted.spec.labels } })
    tx.actor ??= actor
    return { service: must(tx.get('service', id), 'a written service is there'), warnings: [] }
  }
  // Only an admitted spec has the ids of its networks, and can be compared with the stored one.
  if (change.cause === 'update')
    admitted.spec = withRetry(tx, change.service, file ? withRevival(tx, change.service, admitted.spec) : admitted.spec)
  // An automatic rollback takes away only what the failed update has brought.
  if (present && change.cause !== 'failed-update') checkUpdateUnprotected(tx, present, admitted.spec, alongside)
  // A restore creates a service anew, which makes it no newcomer to the data that it has had.
  const former = origin.isRestore ? tx.base.byName('service', admitted.spec.name) : present
  const { names, warnings } = findReplacedServices(tx, { id, spec: admitted.spec }, former, {
    file,
    rights: rightsOf(tx, actor),
    nowMs,
    isRollback,
  })
  if (file) releaseSuccessors(tx, admitted.spec.name, file)
  const confinement = owner
    ? owner.confinement
    : confineIfSealed(tx, admitted.spec, confinementOf(tx, actor, admitted.spec, present))
  const records = {
    ...(names.length > 0 && { replaces: { names } }),
    ...(confinement && { confinement }),
    ...(!present && owner?.newPaths && { newPaths: owner.newPaths }),
  }
  if ('service' in change) {
    let next = changed(tx, change, { ...admitted, losses: [...admitted.losses, ...ofAccess] }, nowMs)
    if (isRollback) next = skipMigration(tx, change.service, next, alongside)
    else if (next.specVersion !== change.service.specVersion)
      next = holdForMigration(tx, change.service, next, alongside)
    // For a file, `forceUpdate` is raised here to start a service again that has failed.
    const isRevived = admitted.spec.task.forceUpdate > sent.task.forceUpdate
    const isRestart = change.cause === 'restart' || isRevived || sent.defaults?.isRestart === true
    next = withRestarts(change.service, next, { isRestart, isRollback })
    if (next.specVersion !== change.service.specVersion)
      next = withStart(
        change.service,
        next,
        change.cause === 'update' &&
          !origin.keepsStops &&
          (isFromFile || !changesOnlyLabels(change.service.spec, next.spec)),
      )
    const { replaces: _, confinement: _old, failedDigests: _known, ...service } = next
    const digests = failedDigestsAfter(change.service, admitted.spec, actor, isRollback)
    const failed = digests.length > 0 && { failedDigests: { digests } }
    const failure = change.cause === 'failed-update' ? change.failure : undefined
    const rollouts = isWithoutRollout(change.cause, service) ? {} : nextRollout(tx, change.service, service, failure)
    tx.update(
      'service',
      withScheduleIfValid(tx, { ...service, ...records, ...rollouts, ...failed }, change.service, nowMs),
    )
  } else {
    const service = withHostnames(
      { ...created(id, admitted.spec, nowMs), ...records },
      restoredHostnames(tx.base, sent),
    )
    const next =
      change.cause === 'restore' ? readyToStart(tx, service) : holdForMigration(tx, undefined, service, alongside)
    tx.create('service', withScheduleIfValid(tx, next, undefined, nowMs))
  }
  if (isNewSpec && !isRollback) encryptNetworksOf(tx, admitted.spec)
  tx.actor ??= actor
  // The answer reaches one client at most. Whoever else misses the route finds this in the events and in `inspect`.
  if (admitted.losses.length > 0) {
    const what = 'spec' in change && change.cause !== 'restore' ? 'update' : 'rollback'
    const reason = `${what} by ${describeActor(actor)}: ${admitted.losses.join('; ')}`
    recordDecision(tx, id, { timeMs: nowMs, kind: 'setting-removed', reason })
  }
  for (const reason of ofAccess) recordDecision(tx, id, { timeMs: nowMs, kind: 'kept-closed', reason })
  return {
    service: must(tx.get('service', id), 'a written service is there'),
    ...(ofAccess.length > 0 && { keptClosed: ofAccess }),
    warnings: [
      ...ofAccess,
      ...ofMounts,
      ...ofSeal,
      ...warnOfStopFirst(given, asked),
      ...admitted.warnings,
      ...warnings,
    ],
  }
}

/** Changes where a rollback leads, and starts no update. */
export function replacePreviousTask(tx: WriteTx, service: Service, task: ServiceSpec['task']): void {
  tx.update('service', { ...service, previousSpec: { ...previousSpecOf(service), task } })
}

/** Changes the spec in a recovered state that no loop has seen yet, and starts no update. */
export function replaceRecoveredSpec(tx: WriteTx, service: Service, spec: ServiceSpec): void {
  tx.update('service', { ...service, spec })
}

/** The rollback of a service brings back an old version number, but only the numbers after the running one can be held. */
export function raiseVersion(tx: WriteTx, old: Service | undefined, service: Service): Service {
  if (!old || service.specVersion > old.specVersion) return service
  const specVersion = nextVersionOf(tx, old)
  const startOrder = mayStart(service, service.specVersion) && service.startOrder
  const order = startOrder && { startOrder: { ...startOrder, readyVersion: specVersion } }
  tx.update('service', { ...service, specVersion, ...order })
  return must(tx.get('service', service.id), 'a written service is there')
}

/** Takes a migration that runs out of its stack, and starts no update. It is removed when it has ended. */
export function markRemoved(tx: WriteTx, { rollouts: _, ...service }: Service): void {
  const labels = { ...service.spec.labels, [removedMigrationLabel]: 'true' }
  tx.update('service', { ...service, spec: { ...service.spec, labels } })
}

function previousSpecOf({ previousSpec }: Service): ServiceSpec {
  if (!previousSpec) throw invalid('there is no previous spec to roll back to')
  return previousSpec
}

function created(id: ServiceId, spec: ServiceSpec, nowMs: number): Omit<Service, 'meta'> {
  const jobStatus = { jobIteration: 0, lastExecutionMs: nowMs }
  const worked = { current: false, previous: false }
  return { id, spec, specVersion: 0, worked, ...firstRollout({ spec }), ...(isJobMode(spec.mode) && { jobStatus }) }
}

function changed(
  tx: WriteTx,
  change: Extract<SpecChange, { service: Service }>,
  { spec, losses }: Admitted,
  nowMs: number,
): Service {
  const isOwnStep = change.cause === 'scale' || change.cause === 'restart'
  const isChange = !isOwnStep && !deepEqual(spec, change.service.spec)
  const service = { ...withWorked(tx, change.service, nowMs), ...(isChange && { specChangedAtMs: nowMs }) }
  switch (change.cause) {
    case 'update':
      return updated(tx, service, spec, nowMs)
    case 'new-file':
      // A job gets the new content with its next run: a changed file is no reason to repeat it.
      return isJobMode(spec.mode) ? { ...service, spec } : updated(tx, service, spec, nowMs)
    case 'restore': {
      const { canary: _, ...versioned } = withNewVersion(tx, service, spec)
      return readyToStart(tx, { ...versioned, ...historyAfterUpdate(tx, service, versioned) })
    }
    case 'restart':
      return withNewVersion(tx, service, spec)
    case 'scale':
    case 'job-ended':
    case 'job-kept':
      return { ...service, spec }
    case 'rollback': {
      const isUnproven = service.canary !== undefined || service.updateStatus?.state === UpdateState.paused
      const status = { startedAtMs: nowMs, message: 'manually requested rollback' }
      return {
        ...rolledBack(service, spec),
        // A second rollback must not lead to a spec whose tasks failed, or that was never promoted.
        ...(!isUnproven && { previousSpec: service.spec }),
        // A job has nothing to roll out.
        updateStatus: isJobMode(spec.mode)
          ? { ...status, state: UpdateState.rollbackCompleted, completedAtMs: nowMs }
          : { ...status, state: UpdateState.rollbackStarted },
      }
    }
    case 'failed-update': {
      const failure = { ...change.failure, ...(losses.length > 0 && { warning: losses.join('; ') }) }
      const { tolerated: _, ...status } = service.updateStatus ?? {}
      const updateStatus = {
        ...status,
        state: UpdateState.rollbackStarted,
        ...messageFields(failure),
        rollbackReason: failureMessage(change.failure),
      }
      return { ...rolledBack(service, spec), updateStatus }
    }
    default:
      return unreachable(change)
  }
}

/** The service with a new spec, which its orchestrator then rolls out. A job runs again. */
function updated(tx: ReadTx, service: Service, spec: ServiceSpec, nowMs: number): Service {
  const versioned = withNewVersion(tx, service, spec)
  const next = {
    ...versioned,
    ...historyAfterUpdate(tx, service, versioned),
    ...(isJobMode(spec.mode) && {
      jobStatus: { jobIteration: (service.jobStatus?.jobIteration ?? 0) + 1, lastExecutionMs: nowMs },
    }),
  }
  return withCanary(tx, service, next, nowMs)
}

/**
 * The version is one that no spec of the service had before. It is lower than the version that the write gets, so that
 * clients who have seen the write are known to have seen the spec.
 */
function withNewVersion(tx: ReadTx, { updateStatus, ...service }: Service, spec: ServiceSpec): Service {
  const next = nextVersionOf(tx, service)
  // The new tasks of an update stay on trial, also if none is left to replace.
  const goesOn = updateStatus?.state === UpdateState.updating && !service.canary && makesSameTasks(service.spec, spec)
  return { ...service, spec, specVersion: next, ...(goesOn && { updateStatus }) }
}

/** A write that is under way has no version yet. */
function nextVersionOf(tx: ReadTx, { meta, specVersion, previousSpecVersion = 0 }: Service): number {
  return meta.version > 0 ? meta.version : Math.max(tx.index, specVersion + 1, previousSpecVersion + 1)
}

/** The service with a start order that lets its tasks start. It follows only updates of others that are yet to come. */
function readyToStart<T extends Omit<Service, 'meta'>>(tx: WriteTx, service: T): T {
  const { spec, specVersion, startOrder } = service
  if (!spec.before && !startOrder) return service
  const others = (spec.before?.dependsOn ?? []).flatMap(({ service: name }) => tx.base.byName('service', name) ?? [])
  const followed = Object.fromEntries(others.map((other) => [other.id, other.specVersion]))
  return { ...service, startOrder: { readyVersion: specVersion, waitsFor: '', followed } }
}

function rolledBack(present: Service, spec: ServiceSpec): Service {
  const { previousSpec: _, canary: _ended, ...service } = present
  const { current, previous } = present.worked
  return {
    ...service,
    spec,
    specVersion: service.previousSpecVersion ?? 0,
    worked: { current: previous, previous: current },
    // Tells clients that have seen the replaced spec from those that know this one.
    previousSpecVersion: service.specVersion,
    rollbackVersion: Math.max(0, service.meta.version),
  }
}

/** As `writeSpec`, for a loop, which has nobody to throw at. Returns why the spec was refused, if it was. */
export function tryWriteSpec(tx: WriteTx, change: SpecChange, origin: Origin): string | undefined {
  try {
    writeSpec(tx, change, origin)
    return undefined
  } catch (thrown) {
    if (thrown instanceof StatusError && thrown.kind !== 'outOfSequence') return thrown.message
    throw thrown
  }
}
