import type { Actor } from '../access/actor.js'
import type { SwarmBackupSummary, SwarmRestoreRequest } from '../data/swarm-backup.js'
import type { Site } from '../monitoring/site.js'
import { addressPrefix } from '../networks/port-access.js'
import type { ProofJson } from '../stacks/proof.js'
import type { ImageProgressJson } from './restore-requests.js'

/** The author of a recovery's revisions. */
export const recoveryActor: Actor = { kind: 'loop', name: 'recovery' }

export const isRecoveryActor = (actor: Actor): boolean => actor.kind === 'loop' && actor.name === 'recovery'

/** How far a swarm has come that was restored with its recovery file. */
export interface SwarmRecovery {
  /** The manager on which it was restored. No data is restored while that node is paused. */
  nodeId: string
  startedAtMs: number
  /** The moment of the swarm's state. */
  stateTimeMs: number
  /** The moment that the user has chosen. No later copy is used unasked. */
  untilMs?: number
  stacks: RecoveredStack[]
  lostData: LostData[]
  /** Absent if the backup has no loose data, and knows of none. */
  loose?: LooseRecovery
}

export interface LooseRecovery {
  phase: 'waiting' | 'ended'
  /** The snapshots that need no further attempt. */
  endedIds: string[]
  /** Sentences about what is back, and about what the backup lacks. */
  notes: string[]
  /** Sentences about what could not be restored. */
  failures: string[]
}

export interface RecoveredStack {
  /** Empty for the services outside of stacks. */
  name: string
  /** Empty if there is no backup. */
  backupId: string
  backupTimeMs: number
  /** The revision whose code the backup has. 0 or absent if that is not known. */
  backupRevision?: number
  /**
   * Tasks start only once the stack is `back`. It is `compared` when `keptSources` is known, and then waits until nodes have
   * those. After a failure, a user's own restore brings it back.
   */
  phase: 'waiting' | 'compared' | 'restoring' | 'back' | 'failed'
  /** The backup's sources of which a newer copy exists, as on a worker that has returned. */
  keptSources: string[]
  /** The snapshots that are restored in place of the backup's older ones. */
  newerData: NewerData[]
  /** The files that the backup would replace. A `compared` stack waits until the user has kept or removed them. */
  foundData: FoundData[]
  /** The sources whose found files the user has kept. */
  confirmedSources: string[]
  /** Only for the services outside of stacks: their restore has begun, so files that a later attempt finds are its own. */
  hasBegun?: boolean
  /** The old nodes that had returned when the copies were compared. */
  returnedIds: string[]
  error: string
  /** Sentences about what is not as it was. */
  notes: string[]
}

export interface NewerData {
  /** The position of the group in the backup's `data`. */
  position: number
  snapshotId: string
  timeMs: number
}

export interface FoundData {
  /** The name of the source in the backup. */
  name: string
  /** The path of a directory, or the name of a volume. */
  place: string
  nodeId: string
  nodeName: string
}

/** A directory or volume that a service's tasks wait for. The entry goes when the data is back, or is given up. */
export interface LostData {
  serviceName: string
  /** The volume's name or the host's path. */
  source: string
  nodeId: string
  nodeName: string
}

export interface RecoveryRequest extends SwarmRestoreRequest {
  /** Goes on although a manager of the original swarm answers. */
  force: boolean
  /** A time in RFC 3339, or the start of a backup's id. Empty for the newest data. */
  at: string
}

/** The answer of `GET /skep/v1/swarm/recovery-plan`. */
export interface RecoveryPlan {
  State: SwarmBackupSummary
  Stacks: {
    /** Empty for the services outside of stacks. */
    Name: string
    /** Absent if the stack has none. */
    Backup?: { ID: string; Time: string; Bytes: number; Revision?: number }
    Notes: string[]
  }[]
  /** Sentences about the data outside services. */
  LooseNotes?: string[]
  Notes: string[]
}

/** The answer of `POST /skep/v1/swarm/recover`. */
export interface RecoveryStart {
  NodeID: string
  /** Absent if an earlier request has begun the recovery on this node. */
  Backup?: SwarmBackupSummary
  Notes: string[]
}

/** The answer of `GET /skep/v1/swarm/recovery`. */
export interface RecoveryReport {
  IsPaused: boolean
  AreSchedulesHeld: boolean
  /** The addresses of lost hosts to which published ports are bound. */
  LostAddresses: string[]
  Stacks: StackRecoveryReport[]
  /** The data of Compose projects, of plain containers and of nobody. It is `running` once it is back. */
  Loose?: StackRecoveryReport
}

export interface StackRecoveryReport {
  /** Empty for the services outside of stacks. */
  Name: string
  /** A stack is `running` if the judge has just found that it works. One that is `blocked` needs a person. */
  State: 'restoring' | 'starting' | 'running' | 'blocked'
  /** In RFC 3339. Absent unless the stack comes from a backup. */
  BackupTime?: string
  /** The revision whose code the backup has, if that is known. */
  BackupRevision?: number
  RestoredBytes: number
  TotalBytes: number
  Images?: ImageProgressJson
  /** Sentences about what does not run, with the remedies. */
  Waits: string[]
  Notes: string[]
  /** What is proved of a stack that runs. Absent for several services outside of stacks. */
  Proof?: ProofJson
  /** What its sites have answered the judge. Absent without a verdict. */
  Sites?: Site[]
}

/** The check of a port that is bound to an address asks only its tasks. */
export function failIfAddressLost(site: Site, lostAddresses: readonly string[]): Site {
  if (!lostAddresses.some((address) => site.Address.startsWith(addressPrefix(address)))) return site
  return { ...site, State: 'fails', Detail: 'no host has this address. Publish the port on another one' }
}
