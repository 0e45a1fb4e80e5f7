import type { Finding } from './doctor-report.js'
import type { Fault, Problem, ProblemSubject, ServiceRestarts } from './problem.js'
import { problemKindOf, type ProblemCode } from './problem-codes.js'
import { failureField, type FailureJson } from './failure-json.js'

/** The answer of `GET /skep/v1/problems`. */
export interface ProblemsJson {
  /** The oldest first, with those that have ended a short time ago. */
  Problems: ProblemJson[]
  /** Only services that have restarted. */
  Restarts: RestartsJson[]
  /** Why the set is missing or may be out of date: there is no leader. */
  WhyStale?: string
}

export interface SubjectJson {
  Kind: ProblemSubject['kind']
  ID: string
  Name: string
}

/** A `Problem` in the API's JSON. Times are in RFC 3339. */
export interface ProblemJson {
  ID: string
  Code: string
  Subject: SubjectJson
  Level: Problem['level']
  Message: string
  Remedy: string
  Failure?: FailureJson
  Since: string
  EndedAt?: string
  NodeID: string
  CauseID: string
}

export interface RestartsJson {
  ServiceID: string
  Total: number
  LastAt: string
}

export const encodeSubject = ({ kind, id, name }: ProblemSubject): SubjectJson => ({ Kind: kind, ID: id, Name: name })

export function encodeProblem(problem: Omit<Problem, 'meta'>): ProblemJson {
  return {
    ID: problem.id,
    Code: problem.code,
    Subject: encodeSubject(problem.subject),
    Level: problem.level,
    Message: problem.message,
    Remedy: problem.remedy,
    ...failureField(problem.failure),
    Since: new Date(problem.sinceMs).toISOString(),
    ...(problem.endedMs !== undefined && { EndedAt: new Date(problem.endedMs).toISOString() }),
    NodeID: problem.nodeId,
    CauseID: problem.causeId,
  }
}

export function encodeRestarts({ id, total, recent }: ServiceRestarts): RestartsJson {
  return { ServiceID: id, Total: total, LastAt: new Date(recent.at(-1)?.timeMs ?? 0).toISOString() }
}

/** A fault or problem as a line of doctor's report. */
export function findingOf(
  { code, subject, level, message, remedy, failure }: Fault | Problem,
  sinceMs?: number,
): Finding {
  const kind = problemKindOf(code)
  return {
    Check: kind.check,
    Level: level,
    Message: message,
    Remedy: remedy ?? kind.remedy,
    ...failureField(failure),
    Code: code as ProblemCode,
    Subject: encodeSubject(subject),
    ...(sinceMs !== undefined && { Since: new Date(sinceMs).toISOString() }),
  }
}
