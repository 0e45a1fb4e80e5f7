import { slotCountOf, volumeUserOf, type VolumeUser } from '#model/data/local-volumes.js'
import {
  describeData,
  isSystemPath,
  keepsData,
  writtenDataOf,
  type DataUser,
  type TaskData,
} from '#model/data/task-data.js'
import { NodeState } from '#model/node.js'
import { isOneOff } from '#model/jobs/one-off.js'
import type { Service, ServiceSpec } from '#model/service.js'
import { serviceSettings } from '#model/settings/service-settings.js'
import { valueOf } from '#model/settings/setting.js'
import { countSleepingSlots } from '#model/services/sleep.js'
import { isFenced } from '#model/services/stop-on-disconnect.js'
import { stackLabel } from '#model/stacks/stack.js'
import { isPlaced, taskName, type Task } from '#model/task.js'
import { TaskState } from '#model/task-state.js'
import type { Failure } from '#model/monitoring/failure.js'
import { failureMessage } from '#model/monitoring/failure-message.js'
import { mention } from '#model/access/mention.js'
import { directoryHomeOf } from './directory-homes.js'
import { stopCommandOf } from './stop-command.js'
import { protectedStackOf } from '../../stacks/rules/protection.js'
import type { ReadTx } from '../../store/store.js'

/*
 * Two services are rivals if one has taken the other's place on its data: see `Service.replaces`. A task gets no node
 * while a rival's task has one. If both want to run, the replaced service goes first, so they never start together.
 */

export const sharesVolumesLabel = serviceSettings.sharesVolumes.label

/** Whether the service has data of its own, and does not say that it shares it. */
export function writesAlone(spec: ServiceSpec): boolean {
  return keepsData(spec) && !isSharing(spec)
}

/** The data that a second writer would damage. A cluster volume has its own access mode for that. */
export function guardedDataOf(task: DataUser): TaskData[] {
  return writtenDataOf(task).filter(({ kind, source }) => kind !== 'cluster' && !isSystemPath(source))
}

export function isSameData(a: TaskData, b: TaskData): boolean {
  return a.source === b.source && a.subpath === b.subpath
}

/** Why the task may not get a node yet, and how to go on. Undefined if it may. */
export function waitForRival(tx: ReadTx, task: VolumeUser): Failure | undefined {
  return findRivalWaits(tx, task)[0]
}

/** Says that new tasks of the service wait until a user acts. A rival's task that is stopping already does not count. */
export function warnOfRivals(tx: ReadTx, service: Service): string[] {
  const waits = wantsTasks(service.spec) ? findRivalWaits(tx, volumeUserOf(service, 1)) : []
  return [
    ...new Set(waits.filter(({ remedy }) => remedy).map((wait) => `${service.spec.name} ${failureMessage(wait)}`)),
  ]
}

/** Only a wait that lasts until a user acts has a remedy. */
function findRivalWaits(tx: ReadTx, task: VolumeUser): Failure[] {
  const service = task.spec.container?.mounts.length ? tx.get('service', task.serviceId) : undefined
  if (!service) return []
  const findShared = (other: DataUser): TaskData | undefined =>
    guardedDataOf(other).find((theirs) => guardedDataOf(task).some((data) => isSameData(data, theirs)))
  return rivalNamesOf(tx, service, task).flatMap((name): Failure | Failure[] => {
    const rival = tx.byName('service', name)
    if (isSharing(service.spec) || (rival && isSharing(rival.spec))) return []
    const goesFirst = rival !== undefined && hasPrecedence(rival, service)
    const mayWrite = (other: Task): boolean => mayStillRun(tx, other) || (goesFirst && awaitsNode(other))
    const tasks = rival ? tx.tasksByService(rival.id) : tx.tasksWithData(name)
    const writer = tasks.find((other) => mayWrite(other) && findShared(other))
    const wanted = rival && wantsTasks(rival.spec) ? findShared(volumeUserOf(rival, task.slot)) : undefined
    if (rival && wanted && (goesFirst || writer)) {
      const detail = `waits for the ${mention.service(name)}, which writes ${describeData(wanted)}: a second writer would damage it`
      // A second copy of a file looks the same as a renamed stack, and the other service may be production's.
      const step = isOfAnotherStack(rival.spec, service.spec)
        ? `give this service a ${wanted.kind === 'path' ? 'directory' : 'volume'} of its own`
        : `${describeRetirement(tx, rival.spec)}, which keeps the data`
      const remedy = `To go on, ${step}. If both are meant to write there, give one the label ${sharesVolumesLabel}=true`
      return { kind: 'waiting', detail, remedy }
    }
    const data = writer && findShared(writer)
    if (!data) return []
    return {
      kind: 'waiting',
      detail: `waits until task ${taskName(writer)} has ended, which writes ${describeData(data)}`,
    }
  })
}

/** A protected stack refuses the removal of a single service, and a global one cannot be scaled. */
function describeRetirement(tx: ReadTx, spec: ServiceSpec): string {
  if (protectedStackOf(tx, spec) === undefined) return `run "${mention.removeCommand(spec.name)}"`
  return spec.mode.kind === 'replicated' ? `run "${stopCommandOf(spec)}"` : 'deploy the stack with --prune'
}

function rivalNamesOf(tx: ReadTx, { spec: { name }, replaces }: Service, task: VolumeUser): string[] {
  // A node lets a task wait for a stopping one with its named volume, but not for another service's with its directory.
  const formerWriter = isOneOff(task.serviceAnnotations) ? undefined : directoryHomeOf(tx, task)?.serviceName
  const names = [...(replaces?.names ?? []), ...tx.servicesReplacing(name).map(({ spec }) => spec.name)]
  return formerWriter === undefined || formerWriter === name ? names : [...names, formerWriter]
}

/** As between the tasks of a service, nobody waits for a node that is down, unless it stops the task by itself. */
function mayStillRun(tx: ReadTx, task: Task): boolean {
  const node = isPlaced(task) ? tx.get('node', task.nodeId) : undefined
  return node !== undefined && (node.status.state !== NodeState.down || isFenced(task))
}

function awaitsNode({ status, desiredState }: Task): boolean {
  return status.state < TaskState.assigned && desiredState <= TaskState.running
}

function hasPrecedence(a: Service, b: Service): boolean {
  const [isReplaced, isReplacing] = [b.replaces?.names.includes(a.spec.name), a.replaces?.names.includes(b.spec.name)]
  if (!isReplaced || !isReplacing) return isReplaced === true
  // A service that was renamed and renamed back names the other one too.
  return a.meta.createdAtMs === b.meta.createdAtMs ? a.id < b.id : a.meta.createdAtMs < b.meta.createdAtMs
}

export function isOfAnotherStack(other: ServiceSpec | undefined, { labels }: ServiceSpec): boolean {
  return ![undefined, labels[stackLabel]].includes(other?.labels[stackLabel])
}

const isSharing = ({ labels }: ServiceSpec): boolean => valueOf(serviceSettings.sharesVolumes, labels) === true
const wantsTasks = (spec: ServiceSpec): boolean => slotCountOf(spec) !== 0 || countSleepingSlots(spec) > 0
