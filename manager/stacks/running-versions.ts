/* Finds the revisions of the running tasks. A stack's newest revision may have failed, or may still be on its way. */
import { rfc3339 } from '#base/clock.js'
import { getOrCreate } from '#base/get-or-create.js'
import { groupBy } from '#base/group.js'
import type { RunningVersion } from '#model/monitoring/status-report.js'
import { NodeState } from '#model/node.js'
import { isJobMode, type Service } from '#model/service.js'
import { commitOf, type StackEntry, type StoredRevision } from '#model/stacks/stack-record.js'
import type { Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import { isTaskDirty } from '../orchestrator/task-factory.js'
import type { ReadTx } from '../store/store.js'
import { storedRevisions } from './history.js'
import { isAsRecorded } from './rules/running.js'
import { objectsAt } from './rules/stack-entries.js'

/** Running tasks of one service that have the same spec. */
interface TaskGroup {
  service: string
  spec: Task['spec']
  sinceMs: number
}

/** The newest first. `services` are those of the stack. */
export function listRunningVersions(tx: ReadTx, stack: string, services: readonly Service[]): RunningVersion[] {
  const all = storedRevisions(tx, stack)
  const revisions = all.filter(({ isScaling, commit }, at) => !isScaling || commit || at === 0).reverse()
  const groups = services.flatMap((service) => groupRunningTasks(tx, service))
  const entries = new Map<StoredRevision, Map<string, StackEntry>>()
  const isFrom = (revision: StoredRevision, { service, spec }: TaskGroup): boolean => {
    // A history that has not begun has only the stack as it is.
    if (!tx.get('stack', stack)) return true
    const entry = getOrCreate(entries, revision, () => objectsAt(tx, stack, 'service', revision.number)).get(service)
    return entry?.service !== undefined && isAsRecorded(tx, entry, { ...entry.service, task: spec })
  }
  const findRevision = (some: readonly TaskGroup[]): StoredRevision | undefined => {
    const fits = (revision: StoredRevision): boolean => some.every((group) => isFrom(revision, group))
    return revisions.find((one) => one.outcome !== 'rolled_back' && fits(one)) ?? revisions.find(fits)
  }
  if (revisions.length === 0) return []
  const whole = findRevision(groups)
  if (whole) return [{ ...describeRevision(all, whole), Services: services.map(({ spec }) => spec.name).sort() }]
  return [...groupBy(groups, (group) => findRevision([group]))]
    .sort(([a], [b]) => (b?.number ?? 0) - (a?.number ?? 0))
    .map(([revision, own]) => ({
      ...(revision ? describeRevision(all, revision) : { Since: rfc3339(earliestOf(own)) }),
      Services: [...new Set(own.map(({ service }) => service))].sort(),
    }))
}

/** A service outside of stacks has no revisions, so its images stand for them. The newest first. */
export function listRunningImages(tx: ReadTx, service: Service): RunningVersion[] {
  const { name, task } = service.spec
  const running = groupRunningTasks(tx, service)
  const groups = running.length > 0 ? running : [{ service: name, spec: task, sinceMs: service.meta.updatedAtMs }]
  return [...groupBy(groups, ({ spec }) => spec.container?.image ?? '')]
    .sort(([, a], [, b]) => earliestOf(b) - earliestOf(a))
    .map(([Image, own]) => ({ Image, Since: rfc3339(earliestOf(own)), Services: [name] }))
}

const earliestOf = (groups: readonly Pick<TaskGroup, 'sinceMs'>[]): number =>
  groups.reduce((earliest, { sinceMs }) => Math.min(earliest, sinceMs), Infinity)

/** A rollback leaves jobs as they are, so they say nothing about the version. */
function groupRunningTasks(tx: ReadTx, service: Service): TaskGroup[] {
  if (isJobMode(service.spec.mode)) return []
  const running = tx
    .tasksByService(service.id)
    .filter(
      ({ status, nodeId }) =>
        status.state === TaskState.running && tx.get('node', nodeId)?.status.state !== NodeState.down,
    )
  const keyOf = (task: Task): number | undefined =>
    isTaskDirty(service, task, tx.get('node', task.nodeId)) ? task.specVersion : -1
  return [...groupBy(running, keyOf)].map(([key, tasks]) => ({
    service: service.spec.name,
    spec: (key !== -1 && tasks[0]?.spec) || service.spec.task,
    sinceMs: earliestOf(tasks.map(({ meta }) => ({ sinceMs: meta.createdAtMs }))),
  }))
}

function describeRevision(all: readonly StoredRevision[], revision: StoredRevision): Omit<RunningVersion, 'Services'> {
  const { number, cause, outcome, hasWorked, rollbackTo, timeMs } = revision
  const commit = cause === 'requests' ? commitOf(all.filter((one) => one.number < number)) : revision.commit
  const subject = commit && all.findLast((one) => one.commit === commit && one.subject)?.subject
  return {
    Revision: number,
    Outcome: hasWorked ? 'completed' : outcome,
    ...(rollbackTo !== undefined && { RollbackTo: rollbackTo }),
    ...(commit && { Commit: commit }),
    ...(subject && { Subject: subject }),
    ...(commit && cause === 'requests' && { IsChanged: true }),
    Since: rfc3339(timeMs),
  }
}
