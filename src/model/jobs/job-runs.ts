import type { Failure } from '../monitoring/failure.js'

export const scheduleLabel = 'skep.schedule'

/** The labels of a job's schedule, by the flags that set them. */
export const scheduleLabels = {
  schedule: scheduleLabel,
  'schedule-overlap': `${scheduleLabel}.overlap`,
  'schedule-timeout': `${scheduleLabel}.timeout`,
  'schedule-window': `${scheduleLabel}.window`,
  'schedule-zone': `${scheduleLabel}.zone`,
} as const

/** `failed`: a task used up its tries. `stopped`: the leader ended the run, at its time limit for example. */
export type RunState = 'running' | 'complete' | 'failed' | 'stopped'

/** One run of a service that has a schedule. */
export interface JobRun {
  /** From 1. Its tasks have this `jobIteration`. */
  number: number
  /** The time of the schedule that it is for. Absent if a user started it. */
  scheduledMs?: number
  startedAtMs: number
  endedAtMs?: number
  state: RunState
  /** 0 if it is complete, or else the code of the last task that failed. Absent if no container has ended. */
  exitCode?: number
  /** Why it failed or was stopped. */
  error: string
  /** Set if a task has failed it. Read it with `failureOfRun`. */
  failure?: Failure
  /** Set if it was stopped. */
  stopCause?: 'replaced' | 'time-limit' | 'swarm-restored' | 'service-stopped'
}

/** The two parts of the reason of the decision `run-missed`. */
export interface MissedRuns {
  /** It continues a sentence about the service. */
  summary: string
  cause: string
}

/** The times from `fromMs` up to `untilMs`, without the latter. */
export interface TimeSpan {
  fromMs: number
  untilMs: number
}

/** How far the leader is with a schedule. The times from `sinceMs` up to `nextMs` have been handled. */
export interface ScheduleCursor {
  sinceMs: number
  nextMs: number
  /** Times that were handled before a gap or a jump of the clock, oldest first. They do not run again. */
  handled: TimeSpan[]
}

/** The state of a service that runs on a schedule. */
export interface JobRuns {
  /** The schedule, with its zone, that the cursor belongs to. */
  schedule: string
  cursor: ScheduleCursor
  /** Oldest first. */
  recent: JobRun[]
  /** The runs that were missed last. */
  missed?: MissedRuns
}
