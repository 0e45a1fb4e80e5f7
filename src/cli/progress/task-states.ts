import type { SwarmService, SwarmTask } from '#model/engine-api/extensions.js'
import { defaultMonitorMs } from '#model/services/lasting.js'
import { failureOfTaskJson } from '#model/engine-api/failures.js'

/** The states of a task up to running, as numbers for bars. 10 and above are final states. */
const numbers: Record<string, number> = {
  new: 1,
  allocated: 2,
  pending: 3,
  assigned: 4,
  accepted: 5,
  preparing: 6,
  ready: 7,
  starting: 8,
  running: 9,
  complete: 10,
  shutdown: 11,
  failed: 12,
  rejected: 13,
}

export const runningNumber = 9
/** Width of the longest name of a state that bars show. */
const stateWidth = 9
/** With more tasks, there is no bar for each. */
export const barsMax = 20

/** Zero for a state that bars do not show. */
export function stateNumber(state: string | undefined): number {
  return numbers[state ?? ''] ?? 0
}

export function isTerminal(state: string | undefined): boolean {
  return stateNumber(state) > runningNumber
}

export function isRunning(task: SwarmTask): boolean {
  const doesItsPart = task.Skep?.Traffic?.State !== 'off' && task.Skep?.Away === undefined
  return !isTerminal(task.DesiredState) && task.Status?.State === 'running' && doesItsPart
}

/** Whether the managers have not given the task up. */
export function isWanted({ DesiredState: desired }: SwarmTask): boolean {
  return desired !== 'shutdown' && desired !== 'remove'
}

export function isJob({ Spec: spec }: SwarmService): boolean {
  return Boolean(spec?.Mode?.ReplicatedJob ?? spec?.Mode?.GlobalJob)
}

/** Whether the task is as its service wants it. A command that is not restarted after its end has done its work. */
export function isDone(service: SwarmService, task: SwarmTask): boolean {
  if (task.Status?.State !== 'complete') return isRunning(task) && !isJob(service)
  return isJob(service) || (service.Spec?.TaskTemplate?.RestartPolicy?.Condition ?? 'any') !== 'any'
}

/** How long all tasks must keep running: `--update-monitor`, or 5 s. */
export function monitorMsOf({ Spec: spec }: SwarmService): number {
  return (spec?.UpdateConfig?.Monitor ?? 0) / 1e6 || defaultMonitorMs
}

/** States in which a task ended by itself. The tasks of a service that is not a job should run until they are stopped. */
const failedStates = new Set(['failed', 'rejected', 'complete'])

/** Whether the task should start, and its error says why it cannot yet. */
export function isWaiting(task: SwarmTask): boolean {
  const { State: state = '', Err: error } = task.Status ?? {}
  return isWanted(task) && Boolean(error) && state !== 'running' && !failedStates.has(state)
}

export const waitsForTurn = (task: SwarmTask): boolean => isWaiting(task) && failureOfTaskJson(task)?.awaits === 'turn'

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

/** The state's name, padded to the longest. */
export function paddedState(task: SwarmTask): string {
  return (task.Status?.State ?? '').padEnd(stateWidth)
}

/** The most characters of an error in the line of a task. */
export const errorLengthMax = 75

/** An error on one line of at most `length` characters. */
export function errorLine(text: string, length = errorLengthMax): string {
  const line = text.replaceAll('\n', ' ')
  return line.length > length ? `${line.slice(0, length - 1)}…` : line
}
