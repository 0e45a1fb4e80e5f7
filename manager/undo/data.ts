/* Decides whether the leader may give a service's data to its earlier version. */
import { unlessAborted } from '#base/abort.js'
import { TimeLimit } from '#base/clock.js'
import { unavailable } from '#base/errors.js'
import { cleanPath, isSystemPath } from '#model/data/task-data.js'
import { isShippedMount } from '#model/images/shipped-image.js'
import { listShippedVolumes } from '#model/images/shipped-volume.js'
import type { Service, ServiceSpec, TaskSpec } from '#model/service.js'
import { hasActivity } from '#model/services/activity.js'
import { defaultMonitorMs } from '#model/services/lasting.js'
import { openRolloutOf } from '#model/services/rollout-record.js'
import { isStartingSlowly } from '#model/services/slow-start.js'
import { shortName } from '#model/stacks/stack.js'
import { TaskState } from '#model/task-state.js'
import { hasStarted, isPlaced, writtenSources, type Task } from '#model/task.js'
import type { ChangeDeps } from '../control/deps.js'
import { listGaps, listSnapshotData } from '../stack-copies/rules/snapshot-contents.js'
import { listSnapshots } from '../stack-copies/rules/snapshots.js'
import { isOfVersion, membersOf } from '../stacks/rules/members.js'
import type { FailedRevision } from '../stacks/rules/undo.js'
import type { ReadTx } from '../store/store.js'
import { revisionOf } from './records.js'
import { isApplicationOf } from './same-code.js'
import { findReturnedVolumes } from './volumes.js'

/**
 * - `in-use`: its new version works, and may have converted the data.
 * - `starting`: that version has not become ready yet, and may be migrating the data.
 * - `unsaved`: the failed version has had the data, which is in no moment.
 */
export type DataObstacle = 'in-use' | 'starting' | 'unsaved'

/** Whether the task's program may be running, or may start without a further order from the managers. */
const isActive = (task: Task): boolean => isPlaced(task) && task.desiredState >= TaskState.running

const listDataSources = (task: Pick<Task, 'spec'>): string[] => writtenSources(task).filter((one) => !isSystemPath(one))

/** `earlier` is the spec that a service is to get back. A task that has just started may be about to fail too, so this waits for its trial. */
export async function findDataObstacle(
  deps: ChangeDeps,
  failure: FailedRevision,
  earlier: ServiceSpec,
  signal: AbortSignal,
): Promise<DataObstacle | undefined> {
  const { store, clock } = deps
  using limit = new TimeLimit(clock, defaultMonitorMs, () => unavailable('the tasks run on'), signal)
  using changes = store.watch(({ table }) => table === 'task' || table === 'service')
  for (;;) {
    signal.throwIfAborted()
    const view = store.view()
    const [obstacle, service] = [judgeData(view, failure, earlier), view.byName('service', earlier.name)]
    if (obstacle === undefined || obstacle === 'unsaved' || limit.signal.aborted) return obstacle
    if (!service || !openRolloutOf(service)) return obstacle
    if (!(await unlessAborted(changes.takeAll(), limit.signal).catch(() => undefined)) && !limit.signal.aborted)
      throw unavailable('the watch of the store has ended')
  }
}

function judgeData(tx: ReadTx, failure: FailedRevision, earlier: ServiceSpec): DataObstacle | undefined {
  const sources = listDataSources({ spec: earlier.task })
  const service = tx.byName('service', earlier.name)
  // A service that comes back may find its data with a successor under another name.
  const users = service ? [service] : membersOf(tx, failure.stack, 'service')
  const tasks = users.flatMap(({ id }) => tx.tasksByService(id))
  if (tasks.some((task) => isActive(task) && task.status.state === TaskState.running && isOfVersion(task, earlier)))
    return undefined
  const writers = tasks.filter(
    (task) => !isOfVersion(task, earlier) && listDataSources(task).some((source) => sources.includes(source)),
  )
  const active = writers.filter((task) => isActive(task) && hasStarted(task))
  if (active.length > 0 && !(service && mustGoBack(tx, failure, service))) {
    if (!active.every(isStartingSlowly))
      return service && active.every((task) => hasOnlyOtherFiles(task, earlier)) ? undefined : 'in-use'
    if (!findReturnedVolumes(tx, failure, [earlier.name])) return 'starting'
  }
  return writers.some(hasStarted) && lacksMoment(tx, failure, sources) ? 'unsaved' : undefined
}

/** Whether the revision has failed for this service. */
export function isAtFault(tx: ReadTx, failure: FailedRevision, service: Service): boolean {
  if (hasActivity(service, 'failed') || service.rollouts?.recent.at(-1)?.outcome === 'failed') return true
  return revisionOf(tx, failure)?.failure?.service === shortName(failure.stack, service.spec.name)
}

/** A worker has the code of the web server beside which it runs. */
function mustGoBack(tx: ReadTx, failure: FailedRevision, service: Service): boolean {
  return membersOf(tx, failure.stack, 'service').some(
    (other) => isAtFault(tx, failure, other) && (other.id === service.id || isApplicationOf(other.spec, service.spec)),
  )
}

/**
 * Whether the task is the earlier program with other files of the project, which go back with the revision. Another program
 * may keep its data in such a directory, and convert it as late as when it stops.
 */
function hasOnlyOtherFiles({ spec }: Task, earlier: ServiceSpec): boolean {
  const shipped = listShippedVolumes(spec).map(({ target }) => cleanPath(target))
  const sources = listDataSources({ spec })
  const hasOtherData = spec.container?.mounts.some(
    ({ source, target }) => sources.includes(source) && !shipped.includes(cleanPath(target)),
  )
  return !hasOtherData && isOfVersion({ spec: withoutFiles(spec) }, { ...earlier, task: withoutFiles(earlier.task) })
}

function withoutFiles(spec: TaskSpec): TaskSpec {
  const { container } = spec
  if (!container) return spec
  return { ...spec, container: { ...container, mounts: container.mounts.filter((one) => !isShippedMount(one)) } }
}

/** Data that opts out of snapshots needs no moment, here as in a deployment. */
function lacksMoment(tx: ReadTx, { stack, target = 0 }: FailedRevision, sources: readonly string[]): boolean {
  const moment = listSnapshots(tx, stack).find(
    ({ cause, state, backup, beforeRevision }) =>
      cause === 'deployment' && beforeRevision > target && (state === 'kept' || Boolean(backup?.id)),
  )
  const present = listSnapshotData(tx, stack)
  const lacking = moment
    ? listGaps(tx, moment.description.leftOut)
    : [...present.included.map(({ mount }) => mount), ...listGaps(tx, present.leftOut)]
  return lacking.some(({ source }) => sources.includes(source))
}
