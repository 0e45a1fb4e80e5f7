import type { Failure } from '../file-threads/failure.js'

/** A message to a process, which accepts the next one after its answer. */
export interface Request {
  job: string
  args: readonly unknown[]
  /** Mount points that do not answer other processes: the job stops before it uses one. */
  silent: readonly string[]
}

/** A message from a process. The last three kinds end a job. */
export type Answer =
  | { kind: 'at'; place: string }
  | { kind: 'piece'; piece: unknown }
  | { kind: 'done'; result: unknown }
  | { kind: 'failed'; failure: Failure }
  | { kind: 'turned back'; place: string }
