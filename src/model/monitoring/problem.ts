import type { Finding } from './doctor-report.js'
import { nodeName, type Node } from '../node.js'
import type { Meta } from '../object.js'
import type { ProblemCode } from './problem-codes.js'
import type { Service } from '../service.js'
import type { Failure } from './failure.js'

/** An ended problem stays in the store this long, so that every reader sees its end. */
export const endedProblemKeptMs = 15 * 60_000

/** A certificate that is still not renewed this long before it expires is a problem, and no longer a warning. */
export const certificateUrgentMs = 7 * 24 * 3600_000

/** What a problem is about. The swarm's `id` is empty. Things without an id, such as stacks, have their name there. */
export interface ProblemSubject {
  kind: 'swarm' | 'node' | 'service' | 'stack' | 'volume' | 'route' | 'alert'
  id: string
  name: string
}

export const swarmSubject: ProblemSubject = { kind: 'swarm', id: '', name: 'swarm' }
export const nodeSubject = (node: Node): ProblemSubject => ({ kind: 'node', id: node.id, name: nodeName(node) })
export const stackSubject = (name: string): ProblemSubject => ({ kind: 'stack', id: name, name })
export const serviceSubject = ({ id, spec }: Service): ProblemSubject => ({ kind: 'service', id, name: spec.name })

/** Something that is wrong in the swarm, or was until a short time ago. Only the leader's problem loop writes these. */
export interface Problem {
  /** See `problemId`. A problem that comes back has the same id and a later `sinceMs`. */
  id: string
  meta: Meta
  /** A `ProblemCode`, or a code that a node of a later release has reported. */
  code: string
  subject: ProblemSubject
  /** A `problem` stops something from working. A `warning` will, or does in rare cases. It may change meanwhile. */
  level: 'warning' | 'problem'
  /**
   * One sentence that names the subject and says what is wrong, and then the cause. It has no secret, variable or log
   * line. It is not rewritten when only measurements change, so it gives times and no ages.
   */
  message: string
  remedy: string
  /** The failure of a task or an update that the message is about, without its output. */
  failure?: Failure
  sinceMs: number
  /** Absent while the problem lasts, and while nobody knows, as when its node is down. */
  endedMs?: number
  /** The node where it is, or that causes it. May be empty. */
  nodeId: string
  /** The id of the problem that explains this one, such as a dead host. May be empty. */
  causeId: string
  /** Any manager can check such a problem again. The others come from loops, which only the leader sees. */
  isFromJudge?: boolean
}

/** What a check finds at one moment. The leader turns it into a `Problem`. */
export interface Fault extends Pick<Problem, 'subject' | 'level' | 'message'> {
  code: ProblemCode
  /** Tells apart faults with the same code and subject, such as two missing programs. */
  key?: string
  /** Without it, the problem gets the remedy of its code. */
  remedy?: string
  nodeId?: string
  /** Only doctor shows its output. */
  failure?: Failure
  /** The node on which the tasks fail or wait, if they all do so on one. That node need not be the cause. */
  taskNodeId?: string
  /** It is part of ordinary work, as a task that starts. Doctor shows it as a warning, and it is not stored. */
  isPassing?: boolean
  /** What the node has reported, if a node has found it. */
  finding?: Finding
}

/** For example `node-down/NODE_ID`, or `program-missing/NODE_ID/rsync`. */
export function problemId({ code, subject, key = '' }: Pick<Problem, 'code' | 'subject'> & { key?: string }): string {
  return [code, subject.id, key].filter((part) => part !== '').join('/')
}

export const isOpenProblem = ({ endedMs }: Pick<Problem, 'endedMs'>): boolean => endedMs === undefined

/** How often a service's tasks have ended by themselves and were replaced. Updates, drains and lost nodes do not count. */
export interface ServiceRestarts {
  /** The service's id. A service without restarts has no row. */
  id: string
  meta: Meta
  /** Since the service was created. */
  total: number
  /** The last few, the oldest first. */
  recent: Restart[]
}

export interface Restart {
  timeMs: number
  /** These three are those of the task that has ended. */
  slot: number
  nodeId: string
  specVersion: number
  /** The task's error. Empty after exit code 0. */
  error: string
  /** Read it with `failureOfRestart`. */
  failure?: Failure
}
