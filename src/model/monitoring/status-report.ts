import { durationAtMost } from '#base/human-duration.js'
import { listSome } from '#base/list-some.js'
import type { BackupSummary } from '../backups/backup-summary.js'
import type { UndoSummary } from '../backups/undo-summary.js'
import type { DataProtection } from '../data/protection.js'
import { shortCommit, withoutStack } from '../stacks/revision-text.js'
import type { RevisionOutcome } from '../stacks/stack-history.js'
import type { Finding } from './doctor-report.js'
import type { HostLoss } from './host-loss.js'
import type { Site } from './site.js'

/** The answer of `GET /skep/v1/status`, which `skep status` and the dashboard's first page show. */
export interface StatusReport {
  Hostname: string
  /** Only a `manager` knows stacks. A `member` is a worker, or a manager that is locked or cannot start. */
  Role: 'manager' | 'member' | 'alone'
  /** The stacks are sorted by name. */
  Stacks: StackStatus[]
  /** The problems and warnings of doctor. For one stack, only its own, and the problems of the hosts that it needs. */
  Findings: StatusFinding[]
  /** Without a leader, this says that versions and copies may be out of date. */
  WhyStale?: string
}

export interface StatusFinding extends Finding {
  /** The host that has found it, if the message does not name one. */
  Hostname?: string
}

export interface StackStatus {
  Name: string
  /** A `service` is outside of stacks, and a `project` is a Compose project on the host that was asked. */
  Kind: 'stack' | 'service' | 'project'
  /** Set if one of the report's problems is about its own services, data or sites. */
  HasProblem?: true
  Sites: Site[]
  /** The newest first. There are several while tasks of different versions run, and none without a history. */
  Versions: RunningVersion[]
  /** The services that are stopped or scaled to 0. Absent without any. */
  Stopped?: { Services: string[]; IsWhole: boolean }
  Data: DataProtection[]
  /** Absent for a Compose project. */
  Backup?: BackupSummary
  /** Present for a stack that has snapshots, or gets them by itself. */
  Undo?: UndoSummary
  /**
   * What the loss of each host would do, the worst first. Absent with a single host, for a stack that is stopped or down,
   * and while the swarm has no leader or a node is about to be down.
   */
  HostLosses?: HostLoss[]
}

/** A version from which running tasks were made. */
export interface RunningVersion {
  /** Absent outside of stacks, and for tasks whose revision has left the history. */
  Revision?: number
  Outcome?: RevisionOutcome
  /** The revision that this one has brought back. */
  RollbackTo?: number
  Commit?: string
  Subject?: string
  /** Set if single services were changed after that commit. */
  IsChanged?: boolean
  /** Only for a service outside of stacks. */
  Image?: string
  /** In RFC 3339. */
  Since: string
  Services: string[]
}

const outcomeWords: Partial<Record<RevisionOutcome, string>> = {
  running: 'in progress',
  failed: 'failed',
  rolled_back: 'failed',
}

/** `revision 6 (back to 4)`, `revision 7 (failed)` or `nginx:1.27`. Empty for a Compose project. */
export function describeVersion({ Revision, Outcome, RollbackTo, Image }: RunningVersion): string {
  if (Revision === undefined) return Image?.replace(/@sha256:\w+$/, '') ?? ''
  const notes = [RollbackTo !== undefined && `back to ${RollbackTo}`, Outcome && outcomeWords[Outcome]].filter(Boolean)
  return `revision ${Revision}${notes.length > 0 ? ` (${notes.join(', ')})` : ''}`
}

/** `3f2a9c1`, or `3f2a9c1 with changes`. Empty without a commit. */
export const describeCommit = (version: RunningVersion): string =>
  version.Commit && version.IsChanged ? `${shortCommit(version)} with changes` : shortCommit(version)

/** `pgdata`, `/srv/uploads`, or `/var/lib/mysql in db` for a volume without a name. */
export const nameData = ({ Kind, Data, Service }: DataProtection): string =>
  Kind === 'anonymous' || Kind === 'imageVolume' ? `${Data} in ${Service}` : Data

/** `copy is 40 s old: standby copy on host2`, or `no copy elsewhere`. */
export function describeNewestCopy({ LossSeconds, OtherMemberHosts: others, Details }: DataProtection): string {
  if (LossSeconds !== undefined) return `copy is ${durationAtMost(LossSeconds)} old: ${Details[0] ?? ''}`
  if (others === undefined) return 'no copy elsewhere'
  return `no copy, but members on ${others} more ${others === 1 ? 'host' : 'hosts'}`
}

/** `stopped`, or `stopped: db and web`. Empty if nothing is. */
export function describeStopped({ Name, Stopped }: Pick<StackStatus, 'Name' | 'Stopped'>): string {
  if (!Stopped) return ''
  return Stopped.IsWhole ? 'stopped' : `stopped: ${listSome(Stopped.Services.map((one) => withoutStack(Name, one)))}`
}

export const hasFailingSite = ({ Sites }: StackStatus): boolean => Sites.some(({ State }) => State === 'fails')
