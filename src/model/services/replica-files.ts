/*
 * A replica keeps the files that it has written outside its volumes, as Compose's container does when it
 * starts again. They are the writable layer of a container, which each task takes from the one before it on the same node.
 */
import { isHelperJob } from '../jobs/helper-job.js'
import { taskSpecsEqual } from '../schema/equality.js'
import type { Service } from '../service.js'
import { isTerminal } from '../task-state.js'
import { isExamined, isWanted, type Task } from '../task.js'

/** Whether the service's tasks hand their files down at all. */
export function handsDownFiles({ spec }: Pick<Service, 'spec'>): boolean {
  return !isHelperJob(spec)
}

/** Whether the task is a run of a job. Each starts from the image, so what it leaves in its container is in no moment, and goes to the bin. */
export const isRun = ({
  jobIteration,
  serviceAnnotations,
}: Pick<Task, 'jobIteration' | 'serviceAnnotations'>): boolean =>
  jobIteration !== undefined || isHelperJob(serviceAnnotations)

type Version = Pick<Task, 'spec' | 'jobIteration'>

/** Whether `next` only starts the container of `old` again. An update, and each run of a job, start from the image. */
export function isSameContainer({ restarts }: Pick<Service, 'restarts'>, old: Version, next: Version): boolean {
  if (old.jobIteration !== next.jobIteration) return false
  const isRestarted = ({ spec: { forceUpdate } }: Version): boolean =>
    restarts !== undefined && forceUpdate >= restarts.first && forceUpdate <= restarts.last
  const isRestart = isRestarted(old) && isRestarted(next)
  return taskSpecsEqual(next.spec, isRestart ? { ...old.spec, forceUpdate: next.spec.forceUpdate } : old.spec)
}

/** The container by which the task's successor finds the files. A task that has not run passes on what it was to get. */
export function filesOf(task: Task): string | undefined {
  const own = task.status.container?.containerId || undefined
  return isExamined(task) ? own : (task.filesFrom ?? own)
}

/** Of the tasks of one slot, the one that had its files last. */
export function findLastWithFiles(slot: readonly Task[]): Task | undefined {
  // A task that has not ended was last written when it was told to stop.
  const lastMs = ({ status, meta }: Task): number =>
    isTerminal(status.state) ? (status.appliedAtMs ?? status.timestampMs) : meta.updatedAtMs
  return slot
    .filter((task) => filesOf(task) !== undefined)
    .sort((a, b) => lastMs(a) - lastMs(b) || a.meta.createdAtMs - b.meta.createdAtMs)
    .at(-1)
}

/** The tasks of one slot that have to stay, with their containers, until a successor has their files. */
export function listFileHolders(slot: readonly Task[]): Task[] {
  const wanted = slot.filter(isWanted)
  const heirs = wanted.length > 0 ? wanted : [findLastWithFiles(slot) ?? []].flat()
  const awaited = new Set(heirs.flatMap((task) => filesOf(task) ?? []))
  // A task that was given up while its node was silent may have taken the files meanwhile.
  const mayHaveThem = ({ filesFrom = '', status: { container } }: Task): boolean =>
    container !== undefined && (awaited.has(container.containerId) || awaited.has(filesFrom))
  return slot.filter((task) => heirs.includes(task) || mayHaveThem(task))
}
