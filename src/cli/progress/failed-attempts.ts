import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import {
  failingMinMs,
  failuresMin,
  missingMaxMs,
  restartWaitMaxMs,
  startFailures,
  waitingMaxMs,
} from '#model/services/start-limits.js'
import { waitsForStartOrder } from '#model/task.js'
import { isDone, isJob, isWanted } from './task-states.js'
import type { Snapshot } from './updater.js'

/** States in which a task ended by itself. The tasks of a service that is not a job should run until they are stopped. */
const failedStates = new Set(['failed', 'rejected', 'complete'])

/** Why a service does not start, and the latest task to show it, if there is one. */
export interface Failure {
  task?: SwarmTask
  text: string
}

/** Counts failed tasks, to end a wait that has no prospect. Times are monotonic. */
export class FailedAttempts {
  /** The failed tasks of each slot. A task that runs does not clear them: in a crash loop each runs for a moment. */
  private readonly failed = new Map<string, Set<string>>()
  /** When each condition that holds now was first seen. */
  private seenMs = new Map<string, number>()
  private stillSeenMs = new Map<string, number>()

  /** Returns the failure of a service that will not start, or of a job that will not complete. */
  check(snapshot: Snapshot, nowMs: number): Failure | undefined {
    this.seenMs = this.stillSeenMs
    this.stillSeenMs = new Map()
    const slots = slotsOf(snapshot)
    for (const [key, slot] of slots) {
      const failure = this.checkSlot(snapshot.service, key, slot, nowMs)
      if (failure) return failure
    }
    if (slots.size === 0 && isGlobal(snapshot.service) && this.hasLasted('no task', missingMaxMs, nowMs))
      return { text: startFailures.noNode }
    // A task may wait for its turn, or in its start period, for as long as its file asks.
    const waiting = [...slots.values()].flat().find((task) => isWaiting(task) && !waitsForTurn(task))
    const { StartPeriod: startPeriodNs = 0 } = waiting?.Spec?.ContainerSpec?.Healthcheck ?? {}
    const limitMs = waitingMaxMs + (waiting?.Status?.State === 'starting' ? startPeriodNs / 1e6 : 0)
    if (!waiting || !this.hasLasted('waiting', limitMs, nowMs)) return undefined
    return {
      task: waiting,
      text: waiting.Status?.State === 'pending' ? startFailures.unscheduled : startFailures.blocked,
    }
  }

  private checkSlot(service: SwarmService, key: string, slot: SwarmTask[], nowMs: number): Failure | undefined {
    if (slot.some((task) => task.Status?.State === 'complete' && isDone(service, task))) return undefined
    const latest = latestFailure(slot)
    const wanted = slot.filter(isWanted)
    if (wanted.length === 0) {
      const task = newest(slot)
      // The managers create the replacement of a failed task in the step in which they give it up.
      const isOver = task === latest || this.hasLasted(`empty ${key}`, missingMaxMs, nowMs)
      return isOver ? { task: latest ?? task, text: startFailures.ended } : undefined
    }
    // A job with a limit of attempts comes to an end by itself.
    const { MaxAttempts: attemptsMax, Window: window } = service.Spec?.TaskTemplate?.RestartPolicy ?? {}
    if (!latest || (isJob(service) && attemptsMax && !window)) return undefined

    const ids = this.failed.get(key) ?? new Set()
    this.failed.set(key, ids)
    const countBefore = ids.size
    for (const task of slot) if (failedStates.has(task.Status?.State ?? '')) ids.add(task.ID ?? '')
    const failsForLong = this.hasLasted(`failing ${key}`, failingMinMs, nowMs)
    const awaitsRestart = wanted.every((task) => task.DesiredState === 'ready')
    const waitsForLong = awaitsRestart && this.hasLasted(`delayed ${key}`, restartWaitMaxMs, nowMs)
    // An attempt that is under way may be the one that works.
    const isBetweenAttempts = awaitsRestart || ids.size > countBefore
    if (!waitsForLong && !(failsForLong && isBetweenAttempts && ids.size >= failuresMin)) return undefined
    return { task: latest, text: startFailures.restarted(ids.size) }
  }

  /** Notes that a condition holds now. Returns whether it did at every check for `durationMs`. */
  private hasLasted(condition: string, durationMs: number, nowMs: number): boolean {
    const seenMs = this.seenMs.get(condition) ?? nowMs
    this.stillSeenMs.set(condition, seenMs)
    return nowMs - seenMs >= durationMs
  }
}

const isGlobal = ({ Spec: spec }: SwarmService): boolean => Boolean(spec?.Mode?.Global ?? spec?.Mode?.GlobalJob)

/**
 * The tasks of each slot, or of each node for a global service, with their history. For a job, the tasks of its last
 * run.
 */
function slotsOf({ service, tasks, activeNodes }: Snapshot): Map<string, SwarmTask[]> {
  const global = isGlobal(service)
  const iteration = service.JobStatus?.JobIteration?.Index ?? 0
  const slots = new Map<string, SwarmTask[]>()
  for (const task of tasks) {
    if (task.DesiredState === 'remove' || (isJob(service) && (task.JobIteration?.Index ?? 0) !== iteration)) continue
    const key = global ? (task.NodeID ?? '') : String(task.Slot ?? 0)
    const slot = slots.get(key)
    if (slot) slot.push(task)
    else slots.set(key, [task])
  }
  if (!global) return slots
  // A node that is down, drained or no longer meets the constraints has no part in a global service.
  for (const [node, slot] of slots) {
    const hasLeft = !slot.some(isWanted) && !failedStates.has(newest(slot).Status?.State ?? '')
    if (hasLeft || !activeNodes.has(node)) slots.delete(node)
  }
  return slots
}

function newest(slot: readonly SwarmTask[]): SwarmTask {
  return slot.reduce((found, task) => ((found.CreatedAt ?? '') > (task.CreatedAt ?? '') ? found : task))
}

/** Whether the task should start, and its error says why it cannot yet. */
export function isWaiting(task: SwarmTask): boolean {
  const { State: state = '', Err: error } = task.Status ?? {}
  return isWanted(task) && Boolean(error) && state !== 'running' && !failedStates.has(state)
}

export const waitsForTurn = (task: SwarmTask): boolean => isWaiting(task) && task.Status?.Message === waitsForStartOrder

/** The newest task of a slot that ended by itself. */
export function latestFailure(slot: readonly SwarmTask[]): SwarmTask | undefined {
  return slot
    .filter((task) => failedStates.has(task.Status?.State ?? ''))
    .reduce<SwarmTask | undefined>(
      (latest, task) => (latest && (latest.Status?.Timestamp ?? '') > (task.Status?.Timestamp ?? '') ? latest : task),
      undefined,
    )
}

/** Why the task ended, in the words of `service ps`. */
export function failureText(task: SwarmTask): string {
  if (task.Status?.Err) return task.Status.Err
  if (task.Status?.State === 'complete') return 'the command ended (exit code 0), but a service has to keep running'
  return task.Status?.Message ?? 'unknown reason'
}
