import type { Failure, FailureKind } from './failure.js'

/** A `Failure` in the API's JSON. Later releases may add kinds. */
export interface FailureJson {
  Kind: FailureKind
  TaskID?: string
  NodeID?: string
  ExitCode?: number
  Service?: string
  Name?: string
  NodeName?: string
  Count?: number
  Detail?: string
  /** Viewers do not get it. */
  Output?: string
  /** The end of the log of a task that a rollback has removed. Viewers do not get it. */
  Log?: string
  Remedy?: string
  Alternatives?: string
  Refusal?: string
  Warning?: string
  Awaits?: 'turn' | 'predecessor'
  Cause?: FailureJson
}

const jsonNames = Object.entries({
  kind: 'Kind',
  taskId: 'TaskID',
  nodeId: 'NodeID',
  exitCode: 'ExitCode',
  service: 'Service',
  name: 'Name',
  nodeName: 'NodeName',
  count: 'Count',
  detail: 'Detail',
  output: 'Output',
  log: 'Log',
  remedy: 'Remedy',
  alternatives: 'Alternatives',
  refusal: 'Refusal',
  warning: 'Warning',
  awaits: 'Awaits',
} satisfies Record<Exclude<keyof Failure, 'cause'>, keyof FailureJson>) as [keyof Failure, keyof FailureJson][]

export function encodeFailure(failure: Failure): FailureJson {
  const fields = jsonNames.flatMap(([own, json]) => (failure[own] === undefined ? [] : [[json, failure[own]]]))
  return {
    ...(Object.fromEntries(fields) as FailureJson),
    ...(failure.cause && { Cause: encodeFailure(failure.cause) }),
  }
}

export function decodeFailure(json: FailureJson): Failure {
  const fields = jsonNames.flatMap(([own, name]) => (json[name] === undefined ? [] : [[own, json[name]]]))
  return { ...(Object.fromEntries(fields) as Failure), ...(json.Cause && { cause: decodeFailure(json.Cause) }) }
}

/** The field `Failure` of an object, to be spread into it. */
export const failureField = (failure: Failure | undefined): { Failure?: FailureJson } =>
  failure ? { Failure: encodeFailure(failure) } : {}
