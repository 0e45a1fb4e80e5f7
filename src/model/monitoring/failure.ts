import { withoutSecrets } from './problem-text.js'

/*
 * A failure is data, stored beside the text of the same record. `failure-message.ts` makes that text from it, and
 * `failure-text.ts` the sentences for users. Read it with the functions of `failure-of.ts`.
 */

/** Each kind names the fields that it uses. */
export const failureKinds = [
  // Why a task has ended.
  /** `exitCode`, and as `detail` what the engine knows. 0 is a failure if the program was meant to go on. */
  'exited',
  /** `exitCode` */
  'out-of-memory',
  /** `output` is what the health check has printed. A task that may start slowly runs on with this failure. */
  'unhealthy',
  /** The image `name` cannot be pulled. `detail` says why. */
  'no-image',
  /** Its container lacks the program `name`. `detail` is Docker's text. */
  'no-program',
  'host-shut-down',
  /** Its node has stopped it, because of `--stop-on-disconnect`. */
  'cut-off',
  /** Its node has stopped it, because the task whose namespace it had joined has ended. */
  'namespace-ended',
  /** It has ended without an error of its own, as with its node. */
  'stopped',
  /** Any other error. `detail` is its text. If that quotes something private, `output` is the whole text. */
  'error',

  // Why a task does not start yet.
  /** No node suits it. `detail` has the reasons. */
  'unschedulable',
  /** `nodeName` has its volume or directory `name`, but is as `detail` says. `cause` keeps the data from moving. */
  'data-node',
  /** As `data-node`, but `detail` has a subject of its own, as `its disk has failed`. */
  'data-obstacle',
  /** The subnet `name` is full. */
  'no-address',
  /** `detail` names the conditions of `depends_on` that are not met. */
  'dependencies',
  'pre-start-running',
  /** `name` is the service or job that runs the migration of an earlier deployment. */
  'migration-running',
  /** `cause` */
  'pre-start-failed',
  /** `detail` says for what, beginning with "waits". */
  'waiting',
  /**
   * Its program runs, but has not opened a port or answered a page in the usual time. `detail` says which. With `name`, that
   * page has had wrong answers for so long that this is no slow start.
   */
  'not-ready',
  /** Any other error that may pass. `detail` is its text. */
  'obstacle',

  // Why a version of a service does not work. `cause` is the failure of a task, if one shows it.
  /** `detail` is the result of the traffic check, which never has its output. */
  'no-traffic',
  /** A member runs, but does not do its part. `detail` says why. */
  'away',
  /** `detail` is the result of a new check in the present primary, if it was tried there. */
  'no-primary',
  /** A global service has no node. */
  'no-node',
  'unscheduled',
  'blocked',
  'not-restarted',
  /** `count` */
  'restarting',
  /** It has waited too long for `cause`. */
  'held',
  /** `detail` has the figures. */
  'canary',
  /** `detail` says how far the wake has come. */
  'wake-failed',
  /** `name` is the task that has failed a run of a scheduled job, such as `task 2`. */
  'run-failed',
  /** Its tasks run, but its route or port `name` does not answer. `detail` says how it fails. A new 404 has a `remedy`. */
  'site-fails',

  // It waits for the service or member `name`, and `cause` is the failure of that one.
  'dependency-missing',
  'dependency-rolled-back',
  'dependency-paused',
  'dependency-failed',
  'member-failed',
  /** The update of `name`, another service of its cluster, has failed. */
  'cluster-failed',

  // Why the restore of a stack has failed or waits. It also uses `error`, `obstacle`, `migration-running`, and the failure of its revision.
  /** `nodeName` went down while the stack was still untouched. */
  'node-lost',
  /** The swap waits for `nodeName`. */
  'node-awaited',
  /** `detail` says for what. */
  'no-room',
  /** `detail` says what has become of the snapshot. */
  'no-snapshot',
  'stack-removed',
  'stack-changed',

  // What the leader has done about `cause`.
  /** With `refusal`, it was to be rolled back. */
  'update-paused',
  'rollback-paused',
  /** `warning` says what the rollback takes away. */
  'rolled-back',
] as const

export type FailureKind = (typeof failureKinds)[number]

export interface Failure {
  kind: FailureKind
  /** Absent in the task's own status, as is `nodeId`. */
  taskId?: string
  nodeId?: string
  exitCode?: number
  /** In a revision, the service that has failed, without the stack's name. */
  service?: string
  name?: string
  nodeName?: string
  count?: number
  detail?: string
  /** It may hold secrets, so neither viewers nor alerts get it. */
  output?: string
  /** The end of the log of a task that a rollback removes. It is as private as `output`, which has it for `exited`. */
  log?: string
  remedy?: string
  /** Further ways out, which lose data. They are not to be followed in a hurry, so only the task's error has them. */
  alternatives?: string
  /** Why the update cannot be rolled back. Empty if that is not known. */
  refusal?: string
  warning?: string
  /** A task without a node may wait for its turn to start, or for the room of the task that it replaces. */
  awaits?: 'turn' | 'predecessor'
  cause?: Failure
}

/** Records that outlive a task keep this much of its texts. */
const keptLengthMax = 500
/** The start of an output names a hook and its command. */
const keptStartLength = 100
/** One line of a log in JSON may have 500 characters. */
const keptLogLengthMax = 2_000

/** The failure and its causes, the outermost first. */
export function chainOf(failure: Failure | undefined): Failure[] {
  return failure ? [failure, ...chainOf(failure.cause)] : []
}

export function hasKind(failure: Failure | undefined, ...kinds: FailureKind[]): boolean {
  return chainOf(failure).some(({ kind }) => kinds.includes(kind))
}

/** The task that shows the failure, which may belong to a dependency or a `pre_start`. */
export const taskIdOf = (failure: Failure | undefined): string | undefined =>
  chainOf(failure).find(({ taskId }) => taskId)?.taskId

export const outputOf = (failure: Failure | undefined): string | undefined =>
  chainOf(failure).find(({ output }) => output)?.output

export const isUnschedulable = (failure: Failure | undefined): boolean =>
  hasKind(failure, 'unschedulable', 'data-node', 'data-obstacle')

/** Whether it is a verdict that only says what becomes of the tasks, and leaves the reason to its cause. */
export const isAboutTasks = ({ kind }: Failure): boolean =>
  kind === 'unscheduled' || kind === 'blocked' || kind === 'not-restarted' || kind === 'restarting'

/** The failure as viewers, events and alerts get it. */
export function withoutOutput({ output: _, log: _log, ...failure }: Failure): Failure {
  const { detail, cause } = failure
  return {
    ...failure,
    ...(detail && { detail: withoutSecrets(detail) }),
    ...(cause && { cause: withoutOutput(cause) }),
  }
}

/** The failure of a task, as the cause in a record of its service. */
export function shortened({ awaits: _, alternatives: _ways, ...failure }: Failure): Failure {
  const cut = (text: string): string => (text.length > keptLengthMax ? `${text.slice(0, keptLengthMax - 1)}…` : text)
  const { detail, output, cause } = failure
  return {
    ...failure,
    // A quoted command that is cut would hide whatever follows it in a message.
    ...(detail && { detail: detail.length > keptLengthMax ? cut(withoutSecrets(detail)) : detail }),
    ...(output && { output: cutMiddle(output) }),
    ...(cause && { cause: shortened(cause) }),
  }
}

/** Keeps the end of a long output, where programs say why they give up. */
function cutMiddle(output: string): string {
  const characters = [...output]
  if (characters.length <= keptLengthMax) return output
  return characters.toSpliced(keptStartLength, characters.length - keptLengthMax + 1, '…').join('')
}

/** The end of the failed task's log, if the leader has kept it. */
export function keptLogOf(failure: Failure): string | undefined {
  const { kind, output, log } = chainOf(failure).at(-1) ?? failure
  return kind === 'exited' ? output : log
}

/** Keeps the end of the failed task's log, which has the errors. */
export function withLog(failure: Failure, log: string): Failure {
  if (failure.cause) return { ...failure, cause: withLog(failure.cause, log) }
  const characters = [...log]
  const end = characters.length > keptLogLengthMax ? `…${characters.slice(1 - keptLogLengthMax).join('')}` : log
  return { ...failure, [failure.kind === 'exited' ? 'output' : 'log']: end }
}
