/** What a rollback has achieved, and what it has left as the later versions made it. */
import { listSome } from '#base/list-some.js'
import { describeRecheck, encodeRecheck, isFailing, type Recheck, type RecheckJson } from './recheck.js'

/** `target` is the revision whose code and data it has. */
export interface HelpfulSnapshot {
  target: number
  data: string[]
  timeMs: number
  moment: string
}

/** The state of a stack whose newest revision is a rollback of its code, or a failed one that the leader takes care of. */
export interface Aftermath {
  /** Whether the stack works after the rollback. Absent if nothing has gone back, or the rollback was superseded. */
  verdict?: Recheck
  /** The services that still have a later version. */
  keptServices: string[]
  /** The migrations that have run since the revision to go back to. A `pre_start` has the name of its service. */
  migrations: string[]
  /** The volumes and directories that the later versions could write. */
  data: string[]
  /** Whether the services name a database outside the stack. */
  hasOutsideDatabase: boolean
  /** Only a snapshot that is likely to help. */
  snapshot?: HelpfulSnapshot
  /** The volumes that have gone back with the code, and the moment with what the failed version had written to them. */
  returned?: { data: string[]; moment: string }
  /** The moment before a one-off command that has run another version on the data, as a migration by hand does. */
  beforeCommand?: { moment: string; timeMs: number }
  /** The revision that a user's rollback has left, if it had worked. */
  workingRevision?: number
  /** Sentences about the ports, routes and networks that an automatic rollback has not opened again. */
  keptClosed?: string
}

/** An `Aftermath` in the API's JSON. */
export interface AftermathJson {
  /** Whether the stack works after the rollback. Absent if nothing has gone back. */
  Verdict?: RecheckJson
  KeptServices: string[]
  Migrations: string[]
  Data: string[]
  HasOutsideDatabase: boolean
  /** Only a snapshot that is likely to help, with its volumes and directories, its time in RFC 3339, and the ID of its moment. */
  Snapshot?: { Target: number; Data: string[]; Time: string; Moment: string }
  /** The volumes that have gone back with the code, and the moment with what the failed version had written to them. */
  Returned?: { Data: string[]; Moment: string }
  /** The moment before a one-off command that has run another version on the data, as a migration by hand does. */
  BeforeCommand?: { Moment: string; Time: string }
  /** The revision that a user's rollback has left, if it had worked. */
  WorkingRevision?: number
  /** Sentences about the ports, routes and networks that an automatic rollback has not opened again. */
  KeptClosed?: string
}

export function encodeSnapshot({
  target,
  data,
  timeMs,
  moment,
}: HelpfulSnapshot): NonNullable<AftermathJson['Snapshot']> {
  return { Target: target, Data: data, Time: new Date(timeMs).toISOString(), Moment: moment }
}

export function encodeAftermath({
  verdict,
  snapshot,
  returned,
  beforeCommand,
  workingRevision,
  keptClosed,
  ...lists
}: Aftermath): AftermathJson {
  return {
    ...(verdict && { Verdict: encodeRecheck(verdict) }),
    KeptServices: lists.keptServices,
    Migrations: lists.migrations,
    Data: lists.data,
    HasOutsideDatabase: lists.hasOutsideDatabase,
    ...(snapshot && { Snapshot: encodeSnapshot(snapshot) }),
    ...(returned && { Returned: { Data: returned.data, Moment: returned.moment } }),
    ...(beforeCommand && {
      BeforeCommand: { Moment: beforeCommand.moment, Time: new Date(beforeCommand.timeMs).toISOString() },
    }),
    ...(workingRevision !== undefined && { WorkingRevision: workingRevision }),
    ...(keptClosed !== undefined && { KeptClosed: keptClosed }),
  }
}

export const namedMax = 5

/** Says whether the stack works after its rollback. Empty if nothing has gone back. */
export function describeVerdict(stack: string, aftermath: AftermathJson | undefined): string {
  return aftermath?.Verdict ? describeRecheck('rollback', stack, aftermath.Verdict) : ''
}

/** Names what has not gone back, and the volumes that have. A stack that works needs a word only after a migration, which may have done silent harm. */
export function describeLeftBehind(aftermath: AftermathJson | undefined, { namesServices = true } = {}): string {
  if (!aftermath || aftermath.Verdict?.Outcome === 'running') return ''
  const { KeptServices: kept, Migrations: migrations, Data: data } = aftermath
  const isBroken = isFailing(aftermath.Verdict)
  const always = [describeReturned(aftermath), aftermath.KeptClosed].filter(Boolean).join(' ')
  if (!isBroken && migrations.length === 0) return always
  const names = listSome(migrations, namedMax)
  return [
    always,
    isBroken && namesServices && kept.length > 0 && `The changes to ${listSome(kept, namedMax)} are still in place.`,
    migrations.length === 1 && `The migration of ${names} has run, and was not undone.`,
    migrations.length > 1 && `The migrations of ${names} have run, and were not undone.`,
    isBroken && data.length > 0 && `The data in ${listSome(data, namedMax)} did not go back.`,
    aftermath.HasOutsideDatabase && 'The database is outside the stack, so no rollback or snapshot reaches it.',
  ]
    .filter(Boolean)
    .join(' ')
}

function describeReturned({ Returned: returned }: AftermathJson): string {
  if (!returned) return ''
  return `The data in ${listSome(returned.Data, namedMax)} went back too. What the failed version wrote there is kept as the moment ${returned.Moment}.`
}
