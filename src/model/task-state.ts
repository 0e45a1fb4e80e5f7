/** The states of a task, with SwarmKit's numbers, which leave room for more. A task only moves forward. */
export const TaskState = {
  new: 0,
  pending: 64,
  assigned: 192,
  accepted: 256,
  preparing: 320,
  ready: 384,
  starting: 448,
  running: 512,
  complete: 576,
  shutdown: 640,
  failed: 704,
  rejected: 768,
  remove: 800,
  orphaned: 832,
} as const
export type TaskState = (typeof TaskState)[keyof typeof TaskState]
export type TaskStateName = keyof typeof TaskState

const names = new Map<number, TaskStateName>(
  Object.entries(TaskState).map(([name, value]) => [value, name as TaskStateName]),
)

/** The name in the Engine API, such as `running`. `unknown` for an unknown number. */
export function taskStateName(state: number): TaskStateName | 'unknown' {
  return names.get(state) ?? 'unknown'
}

/** Whether the task has ended and will not run again. */
export function isTerminal(state: TaskState): boolean {
  return state > TaskState.running
}

/** Whether the task ended in an error: its container failed, or its node rejected it. */
export function isFailure(state: TaskState): boolean {
  return state === TaskState.failed || state === TaskState.rejected
}
