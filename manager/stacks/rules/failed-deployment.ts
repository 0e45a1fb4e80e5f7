/* Finds what a stack runs after a failed deployment. Commands, problems, alerts and the dashboard all read this. */
import { isUndoActor } from '#model/access/actor.js'
import { isJobMode, type Service, type ServiceSpec } from '#model/service.js'
import { hasActivity } from '#model/services/activity.js'
import { mayEndWell, runsOrRestarts } from '#model/services/restart-policy.js'
import type { FailedDeployment, RollbackState, ServiceAfterFailure } from '#model/stacks/failed-deployment.js'
import { hasCompleted, type StoredRevision } from '#model/stacks/stack-record.js'
import { TaskState } from '#model/task-state.js'
import { isWanted, type Task } from '#model/task.js'
import { isMigration } from '../../orchestrator/rules/migrations.js'
import type { ReadTx } from '../../store/store.js'
import { findAftermath } from './aftermath.js'
import { hasGoneBackTo } from './keep-closed.js'
import { isOfVersion, isSameRevision, membersOf } from './members.js'
import { objectsAt } from './stack-entries.js'
import { findFailedRevision, isRollingBack } from './undo.js'

/** Undefined once another deployment has followed, or the failed one has recovered. */
export function findFailedDeployment(tx: ReadTx, stack: string): FailedDeployment | undefined {
  const all = tx.get('stack', stack)?.revisions ?? []
  const undo = all.slice(-1).find(({ actor }) => isUndoActor(actor))
  const revisions = undo ? all.slice(0, -1) : all
  const failure = findFailedRevision({ id: stack, revisions })
  if (!failure || (undo && undo.number !== failure.number + 1)) return undefined
  const target = undo?.rollbackTo ?? failure.target
  const [earlier, failed] = [target ?? 0, failure.number].map((number) => objectsAt(tx, stack, 'service', number))
  const present = membersOf(tx, stack, 'service')
  const removed = [...(earlier?.keys() ?? [])].filter((name) => !present.some(({ spec }) => spec.name === name))
  const services = [
    ...present
      .filter((service) => isMeantToRun(tx, service))
      .map((service) => {
        const { name } = service.spec
        return describeService(tx, service, earlier?.get(name)?.service, failed?.get(name)?.service)
      }),
    ...removed.map((name): ServiceAfterFailure => ({ name, version: 'new', state: 'removed' })),
  ]
  const reason = revisions.at(-1)?.whyNotRolledBack ?? ''
  const rollback = isRollingBack(tx, stack) ? 'pending' : judgeRollback(undo, revisions.at(-1))
  const dataTarget = findAftermath(tx, stack)?.snapshot?.target
  return {
    revision: failure.number,
    rollback,
    ...(dataTarget !== undefined && { dataTarget }),
    ...(target !== undefined && { target }),
    ...(hasNeverWorked(tx.get('stack', stack)?.revisions.find(({ number }) => number === target)) && {
      hasTargetFailed: true,
    }),
    reason,
    services: services.sort((a, b) => (a.name < b.name ? -1 : 1)),
  }
}

function judgeRollback(undo: StoredRevision | undefined, failed: StoredRevision | undefined): RollbackState {
  if (undo) return hasCompleted(undo) ? 'completed' : 'failed'
  if (failed?.whyNotRolledBack) return 'none'
  // The services have gone back by their own failure action.
  return failed?.afterRollback?.proof ? 'completed' : 'failed'
}

function isMeantToRun(tx: ReadTx, service: Service): boolean {
  const { mode } = service.spec
  if (isJobMode(mode) || isMigration(tx, service) || (mode.kind === 'replicated' && mode.replicas === 0)) return false
  if (service.stop) return false
  const tasks = tx.tasksByService(service.id)
  return (
    !mayEndWell(service.spec) ||
    tasks.some(runsOrRestarts) ||
    !tasks.some(({ status }) => status.state === TaskState.complete)
  )
}

function describeService(
  tx: ReadTx,
  service: Service,
  earlier: ServiceSpec | undefined,
  failed: ServiceSpec | undefined,
): ServiceAfterFailure {
  const { id, spec, rollouts } = service
  const running = tx.tasksByService(id).filter((task) => isWanted(task) && task.status.state === TaskState.running)
  const ofSpec = hasGoneBackTo(spec, earlier) ? 'earlier' : 'new'
  const isCurrent = (task: Task): boolean => isOfVersion(task, spec)
  const ofTask = (task: Task): 'earlier' | 'new' => {
    if (isCurrent(task)) return ofSpec
    return isOfVersion(task, earlier) ? 'earlier' : 'new'
  }
  const [version = ofSpec, other] = new Set(running.map(ofTask))
  const hasFailed = hasActivity(service, 'failed') || rollouts?.recent.at(-1)?.outcome === 'failed'
  const ofRunning = hasFailed && running.every(isCurrent) ? 'failing' : 'up'
  return {
    name: spec.name,
    version: isSameRevision(earlier, failed) ? 'same' : other ? 'both' : version,
    state: running.length === 0 ? 'down' : ofRunning,
  }
}

/** The fault of a host or a certificate says nothing against a version. */
function hasNeverWorked(revision: StoredRevision | undefined): boolean {
  return revision?.outcome === 'failed' && !revision.hasWorked && revision.faultOrigin !== 'outside'
}
