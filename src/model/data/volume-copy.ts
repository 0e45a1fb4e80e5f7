import type { RepositoryAccess, RestoreResult, VolumeBackup } from './volume-backup.js'
import type { RemovedVolume } from './removed-volume.js'

/** A place that has data of a volume. The API shows it as it is. */
export interface VolumeCopy {
  /**
   * `kept` was set aside. `unused` has the volume's name, on a node where no service looks for it. Only a
   * host that has left its swarm lists a `snapshot`.
   */
  Kind: 'live' | 'standby' | 'kept' | 'unused' | 'removed' | 'snapshot' | 'backup'
  Volume: string
  /** The id of a backup, standby copy, snapshot or removed volume. For the other kinds, the name of the volume on its node. */
  ID: string
  /** The node that has the copy, or that has made the backup. */
  NodeID: string
  NodeName: string
  /** The node whose live volume this is a copy of. Empty if it may only share that volume's name. */
  HomeID: string
  /** Of a backup. `Secret` is the name of the one that opens it. `Foreign` is set if another swarm or host has made it. */
  Repository?: string
  Secret?: string
  Foreign?: boolean
  /** The directory with the files, on its node. */
  Path?: string
  /** The moment of a backup, standby copy or removal, or the last change of a volume. Absent if it is empty or unknown. */
  Time?: string
  Bytes?: number
  /** False if it is only known from records, because its node or repository could not be asked. */
  InReach: boolean
}

/** A node or repository that may have more copies. */
export interface UnaskedPlace {
  Place: string
  Reason: string
}

export interface VolumeCopies {
  /** Live volumes first, then the newest first. */
  Copies: VolumeCopy[]
  Unasked: UnaskedPlace[]
}

/** A copy as its node reports it. Only managers know whether a `volume` is the live one. */
export interface HeldCopy {
  kind: 'volume' | 'standby' | 'kept'
  id: string
  path?: string
  timeMs?: number
  bytes?: number
  /** These two tell the volume from others of its name. */
  createdMs?: number
  series?: string
  /** Of a kept copy: the id of its `DroppedMoment`, whether it has dropped writes, and when it expires. */
  momentId?: string
  hasDroppedWrites?: boolean
  untilMs?: number
  /** Of a kept copy after a takeover: it has at least the writes from before this time. */
  supersededMs?: number
  /** Of a standby copy: the round that has made it. */
  roundId?: string
}

/** What a node has of a volume. */
export interface HeldCopies {
  copies: HeldCopy[]
  /** The data that the node still keeps of removed volumes with that name. */
  removed?: RemovedVolume[]
  /** The name of the node to which the volume has moved from here. */
  movedTo?: string
  /** Where the volume's own labels send its backups. */
  repository?: string
  labels?: Record<string, string>
}

/** Has a node read a repository. Without `access`, it is the one in the labels of the node's volume. */
export interface BackupsQuestion {
  volume: string
  access?: RepositoryAccess
}

export type ListedBackup = Pick<VolumeBackup, 'ID' | 'Time' | 'Volumes' | 'Bytes' | 'Foreign' | 'Hostname' | 'NodeID'>

/** A user's request to go on with a kept, unused or removed volume. `node` is needed if several nodes have one with that id. */
export interface CopyRestoreRequest {
  volume: string
  id: string
  node?: string | undefined
  /** Leaves the other volumes of its tasks alone. */
  isAlone: boolean
  /** The name of the user who asks, unless that is an admin. */
  deployer?: string | undefined
}

/** Has a node give its volume `id` the name `volume`, and likewise those of `beside` that were set aside with it. */
export interface CopyRestoreOrder {
  volume: string
  id: string
  beside: string[]
  /** The labels of the live volume, which may be on another node. A volume that is set aside loses its own. */
  labels: Record<string, string>
  /** The labels for those of `beside` that the node has no live volume of, by their names. */
  besideLabels?: Record<string, Record<string, string>>
  isDryRun: boolean
}

export interface CopyRestoreResult extends Pick<RestoreResult, 'Volumes'> {
  Copy: VolumeCopy
  /** The other volumes of its tasks that have no copy of that moment. */
  Left: string[]
}

/** A user's request to give up the data of a volume. */
export type EmptyRestoreRequest = Omit<CopyRestoreRequest, 'id' | 'deployer'>

/** Has a node set these volumes aside if it has them, and create empty ones. Repeating an `id` does nothing more. */
export interface EmptyRestoreOrder {
  id: string
  volumes: { name: string; labels: Record<string, string> }[]
}

export type EmptyRestoreResult = Required<Pick<RestoreResult, 'Hostname' | 'Volumes'>>

export function copyOfHeld(
  { kind, id, path, timeMs, bytes }: HeldCopy,
  place: Pick<VolumeCopy, 'Volume' | 'NodeID' | 'NodeName' | 'HomeID'>,
): VolumeCopy {
  const volumeKind = place.NodeID === place.HomeID ? 'live' : 'unused'
  const time = new Date(timeMs ?? NaN)
  return {
    Kind: kind === 'volume' ? volumeKind : kind,
    ID: id,
    ...place,
    ...(path !== undefined && { Path: path }),
    ...(!Number.isNaN(time.getTime()) && { Time: time.toISOString() }),
    ...(bytes !== undefined && { Bytes: bytes }),
    InReach: true,
  }
}

export function copyOfRemoved(
  { id, path, timeMs, bytes }: RemovedVolume,
  place: Parameters<typeof copyOfHeld>[1],
): VolumeCopy {
  const held: HeldCopy = { kind: 'kept', id, path, timeMs, ...(bytes !== undefined && { bytes }) }
  return { ...copyOfHeld(held, place), Kind: 'removed' }
}

export const snapshotCopyIdOf = (hexId: string): string => `snapshot-${hexId.slice(0, 12)}`
export const isSnapshotCopyId = (id: string): boolean => /^snapshot-[0-9a-f]{12}$/.test(id)

export function copyOfBackup(
  { ID, Time, Bytes, Foreign, Hostname, NodeID }: ListedBackup,
  place: Required<Pick<VolumeCopy, 'Volume' | 'Repository' | 'HomeID'>>,
): VolumeCopy {
  return { Kind: 'backup', ID, NodeID, NodeName: Hostname, ...place, Foreign, Time, Bytes, InReach: true }
}

/** 0 for a copy that is empty, or whose moment is unknown. */
export function momentMsOf({ Time: time = '' }: Pick<VolumeCopy, 'Time'>): number {
  return Date.parse(time) || 0
}

export function sortCopies(copies: readonly VolumeCopy[]): VolumeCopy[] {
  return copies.toSorted(
    (a, b) => Number(b.Kind === 'live') - Number(a.Kind === 'live') || momentMsOf(b) - momentMsOf(a),
  )
}

/** The copies in reach that could take the place of the volume on `homeId`, with data from after `afterMs`. The newest is first. */
export function findNewerCopies(copies: readonly VolumeCopy[], homeId: string, afterMs: number): VolumeCopy[] {
  return sortCopies(copies)
    .filter(
      ({ Kind, InReach, Foreign, HomeID }) => Kind !== 'live' && InReach && !Foreign && [homeId, ''].includes(HomeID),
    )
    .filter((copy) => copy.Kind !== 'removed' && momentMsOf(copy) > afterMs)
}

/** The id as users type it. */
export function shortCopyId({ Kind, ID }: VolumeCopy): string {
  return Kind === 'backup' || Kind === 'standby' ? ID.slice(0, 8) : ID
}

/** `the standby copy on h3, as of 2026-03-01T14:00:02.118Z`. */
export function describeCopy(copy: VolumeCopy): string {
  const { Kind, ID, NodeName, Repository, Time } = copy
  if (Kind === 'removed') return `the volume that was removed on ${NodeName} at ${Time}`
  if (Kind === 'snapshot') return `the snapshot on ${NodeName}, as of ${Time}`
  const onNode = `${Kind === 'standby' ? 'the standby copy' : `the volume ${ID}`} on ${NodeName}`
  return `${Kind === 'backup' ? `backup ${shortCopyId(copy)} in ${Repository}` : onNode}${Time ? `, as of ${Time}` : ''}`
}

/** The command that goes on with the copy, in quotes. */
export function commandForCopy(copy: VolumeCopy): string {
  if (copy.Kind === 'standby') return `"skep volume promote ${copy.Volume}"`
  const [volume, id] = [copy.Volume, shortCopyId(copy)]
  if (copy.NodeID === '' || copy.Kind === 'backup') return commandForBackup(volume, id, copy.NodeID !== '')
  return `"skep volume restore ${volume} --id ${id} --node ${copy.NodeName}"`
}

/** The command that restores one backup of a volume, in quotes. With its id, no other copy or series gets it refused. */
export function commandForBackup(volume: string, id: string, isElsewhere: boolean): string {
  if (isElsewhere) return `"skep volume restore ${volume} --id ${id} --node NODE"`
  return `"skep volume restore ${volume} --id ${id}"`
}

export function describeUnasked({ Place, Reason }: UnaskedPlace): string {
  return `${Place} could not be checked for copies: ${Reason}`
}
