/** A failover ends in the judge's verdict on each stack that uses its volumes. */
import { listSome } from '#base/list-some.js'
import { describeRecheck, encodeRecheck, type Recheck, type RecheckJson } from '../stacks/recheck.js'

export interface FailoverVerdict {
  /** A service counts by itself only if it is in no stack. */
  kind: 'stack' | 'service'
  name: string
  verdict: Recheck
  /** The verdict stays open while the stack waits for these other volumes, which have not failed over yet. */
  awaitedVolumes: string[]
}

/** A `FailoverVerdict` in the API's JSON. */
export interface FailoverVerdictJson extends RecheckJson {
  Kind: FailoverVerdict['kind']
  Name: string
  AwaitedVolumes: string[]
}

export function encodeFailoverVerdict({ kind, name, verdict, awaitedVolumes }: FailoverVerdict): FailoverVerdictJson {
  return { Kind: kind, Name: name, ...encodeRecheck(verdict), AwaitedVolumes: awaitedVolumes }
}

/** After the restore of a backup, the other volumes may have no standby copy. */
export function describeRestoreVerdict(verdict: FailoverVerdictJson): string {
  const { Name: name, AwaitedVolumes: awaited } = verdict
  if (awaited.length === 0) return describeRecheck('failover', name, verdict)
  return `${name} does not work yet, because it also needs ${listSome(awaited)}. See "skep volume copies ${awaited[0]}".`
}

export function describeFailoverVerdict(verdict: FailoverVerdictJson): string {
  const { Name: name, AwaitedVolumes: awaited } = verdict
  if (awaited.length === 0) return describeRecheck('failover', name, verdict)
  return `${name} does not work yet, because it also needs ${listSome(awaited)}. Fail over with "skep volume promote ${awaited[0]}".`
}

/** The problem itself is part of `skep status`, so the advice leads to the service that fails. */
export function adviseAfterFailover({ Kind: kind, Name: name, Failure: failure }: FailoverVerdictJson): string {
  if (kind === 'stack' && failure?.Service === undefined) return `See "skep stack ps ${name}".`
  const service = kind === 'stack' ? `${name}_${failure?.Service}` : name
  return `See "skep service ps --no-trunc ${service}" and "skep service logs ${service}".`
}
