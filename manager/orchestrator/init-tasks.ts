import { TaskState } from '#model/task-state.js'
import { restartDelayMs } from '#model/services/restart-policy.js'
import { mayStart, type Service } from '#model/service.js'
import type { Task } from '#model/task.js'
import { attemptsOfNode } from './restart/policy.js'
import { byCreation, byStatusTime, groupBySlot, isWanted, statusTimeMs, type Slot, type SlotKey } from './slots.js'

/** A restart of the last leader. */
export interface PastRestart {
  slot: SlotKey
  replacement: Task
  agoMs: number
}

/** The last task of a slot in which nothing should run. */
export interface PastEnd {
  slot: SlotKey
  task: Task
  agoMs: number
}

/** Unfinished work of one service that a new leader has to continue. */
export interface InFlight {
  /** Replacements that wait, with the remaining delay and the predecessor. */
  delayed: { task: Task; remainingMs: number; old?: Task }[]
  /** Restarts of each slot under the current version of the spec, oldest first. */
  restarts: PastRestart[]
  ended: PastEnd[]
}

/**
 * Reconstructs from a service's tasks what the last leader kept in memory: the replacements that wait for their restart
 * delay or predecessor, and how often slots were restarted. `nowMs` is the wall clock, like the times of the tasks. The
 * last leader's may have differed, so no time of a slot is taken to be in the future, and nothing waits longer than its
 * delay.
 */
export function inFlight(service: Service, tasks: readonly Task[], nowMs: number): InFlight {
  const found: InFlight = { delayed: [], restarts: [], ended: [] }
  for (const [slot, members] of groupBySlot(service, tasks)) {
    if (isSettled(service, members)) continue
    const ordered = [...members].sort(byAge)
    const latestMs = Math.max(nowMs, ...ordered.flatMap((task) => [task.meta.createdAtMs, statusTimeMs(task)]))
    // After a rollback, the service's version is older than some of its tasks'.
    const known = ordered.some((task) => task.specVersion === service.specVersion)
    const version = known ? service.specVersion : Math.max(...ordered.map((task) => task.specVersion))
    const current = ordered.filter((task) => task.specVersion === version)
    for (const restart of pastRestarts(current, latestMs)) found.restarts.push({ slot, ...restart })
    const last = lastEnded(ordered)
    if (last) found.ended.push({ slot, task: last, agoMs: latestMs - statusTimeMs(last) })
    ordered.forEach((task, at) => {
      if (task.desiredState !== TaskState.ready || task.status.state > TaskState.running) return
      // The update starts it when the others of its slot stop.
      if (!mayStart(service, task.specVersion) && ordered.some((other) => other !== task && isWanted(other))) return
      const before = ordered[at - 1]
      const old = ordered
        .slice(0, at)
        .findLast((other) => other.desiredState > TaskState.running && other.status.state <= TaskState.running)
      // Only a restart after a failure waits. Tasks of an update start as soon as they can.
      const failed =
        before !== undefined &&
        before.specVersion === task.specVersion &&
        !isWanted(before) &&
        before.status.state > TaskState.running
      const remainingMs = failed ? Math.max(0, task.meta.createdAtMs + restartDelayMs(task) - latestMs) : 0
      found.delayed.push({ task, remainingMs, ...(old ? { old } : {}) })
    })
  }
  return found
}

/** Whether one task should run, which was not a restart, and all others were replaced by updates. Most slots are like that. */
function isSettled({ specVersion }: Service, slot: Slot): boolean {
  const left = slot.length === 1 ? slot : slot.filter((task) => isWanted(task) || task.specVersion === specVersion)
  const [task] = left
  if (left.length !== 1 || task?.desiredState !== TaskState.running || task.attempts) return false
  return slot.length === 1 || task.specVersion === specVersion
}

/** The restarts of a slot, from its tasks of one version. Both are oldest first. */
function pastRestarts(tasks: readonly Task[], latestMs: number): Omit<PastRestart, 'slot'>[] {
  let restarts: Omit<PastRestart, 'slot'>[] = []
  const counted = tasks.findLast(({ attempts }) => attempts !== undefined)
  for (const [at, task] of tasks.entries()) {
    const agoMs = latestMs - task.meta.createdAtMs
    // A restart created every task of the version but the first.
    if (at > 0 || task.attempts) restarts.push({ replacement: task, agoMs })
    if (task === counted) restarts = withCount(restarts, task.attempts ?? 0)
    // The restarts of a task that is still wanted are counted when it is replaced.
    for (let left = isWanted(task) ? 0 : attemptsOfNode(task); left > 0; left--)
      restarts.push({ replacement: task, agoMs: latestMs - statusTimeMs(task) })
  }
  return restarts
}

/**
 * The last `count` restarts. Restarts that have left the task history are taken to have come at the pace of the others.
 */
function withCount<T extends { agoMs: number }>(known: readonly T[], count: number): T[] {
  const [oldest] = known
  if (!oldest || count <= known.length) return known.slice(known.length - count)
  const gapMs = (oldest.agoMs - (known.at(-1) ?? oldest).agoMs) / Math.max(1, known.length - 1)
  const missing = count - known.length
  const earlier = Array.from({ length: missing }, (_, at) => ({
    ...oldest,
    agoMs: oldest.agoMs + (missing - at) * gapMs,
  }))
  return [...earlier, ...known]
}

/** A task that waits to start is the newest of its slot, whatever the clocks of its managers said. */
function byAge(a: Task, b: Task): number {
  return Number(a.desiredState === TaskState.ready) - Number(b.desiredState === TaskState.ready) || byCreation(a, b)
}

function lastEnded(slot: Slot): Task | undefined {
  if (slot.some(isWanted)) return undefined
  const newest = slot
    .filter(({ desiredState }) => desiredState !== TaskState.remove)
    .sort(byStatusTime)
    .at(-1)
  const ended = newest && newest.status.state > TaskState.running && newest.status.state !== TaskState.shutdown
  return ended ? newest : undefined
}
