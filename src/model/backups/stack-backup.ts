/*
 * A backup of a stack has three kinds of parts in one repository. Its data is in ordinary backups of volumes, which the
 * nodes make. Its images are stored by their ids. Its description comes last, and marks the backup as complete.
 */
import type { NetworkSpec } from '../network.js'
import type { ConfigSpec, SecretSpec } from '../secret.js'
import type { ServiceSpec } from '../service.js'
import type { StackInputs } from '../stacks/stack-inputs.js'
import type { Authored } from './twin-swarms.js'

/** A backup of a stack as a list shows it. */
export interface StackBackup extends Authored {
  id: string
  stack: string
  /** The id of the swarm that has made it. */
  clusterId: string
  /** 0 if the stack had no history. */
  revision: number
  /** The size of the files of its data. */
  bytes: number
  isScheduled: boolean
  /** Set for one of those that are made every five minutes. */
  isIncremental?: boolean
  /** Set if a part could not be saved, so that the backup has older data of it, or none. */
  isPartial?: boolean
  /** The first of those parts. Set together with `isPartial`. */
  gaps?: BackupGap[]
}

export interface BackupGap {
  /** A volume's name, a host's path, or `images`. */
  name: string
  /** The time of the older data that the backup has instead. */
  timeMs?: number
}

/** The objects of a stack. Services refer to the others by name, so any swarm can deploy them. */
export interface StackObjects {
  services: ServiceSpec[]
  /** These three lists also have what the stack uses without defining it. `external` names those. */
  secrets: SecretSpec[]
  configs: ConfigSpec[]
  networks: NetworkSpec[]
  external: string[]
  /** The names of the services that run once and had completed, such as migrations. */
  completed: string[]
  /** Whether the stack has the defaults of `skep deploy`. */
  hasDefaults: boolean
  commit?: string
  inputs?: StackInputs
}

/** All that a restore has to know. It has the contents of secrets, so only managers can decrypt it. */
export interface StackDescription extends Omit<StackBackup, 'id'> {
  objects: StackObjects
  data: SavedGroup[]
  /** The bound paths that its services only read. They are not the stack's to replace, so a restore only supplies them. */
  readOnlyData?: SavedGroup[] | undefined
  /** The replicas' own files. A restore leaves those of a replica that is not listed as they are. */
  layers?: SavedLayer[] | undefined
  images: SavedImage[]
  leftOut: LeftOut[]
  /** Why it is partial. */
  failures?: string[]
  /** Why data that was due together is from several moments. It completes "because ...". */
  apartBecause?: string
}

/** Undefined if the data that was due together is from one moment. */
export function explainMoments({ apartBecause }: Pick<StackDescription, 'apartBecause'>): string | undefined {
  return apartBecause && `Its data is from several moments, because ${apartBecause}.`
}

/** The written data, and then the paths that are only read. */
export function listAllGroups(backup: Pick<StackDescription, 'data' | 'readOnlyData'> | undefined): SavedGroup[] {
  return [...(backup?.data ?? []), ...(backup?.readOnlyData ?? [])]
}

/** A named volume, a directory of the node, or the writable layer of a container. */
export interface DataSource {
  /** The volume's name, `directoryNameOf(path)`, or `layerNameOf(owner)`. It is the top directory in the snapshot. */
  name: string
  /** The absolute path of a bound directory. */
  path?: string | undefined
  /** The container whose layer is meant. Only a node that `copiesLayers` knows this field. */
  containerId?: string | undefined
}

export interface SavedSource extends Omit<DataSource, 'containerId'> {
  /** See `backupSeriesLabel`. Empty for a directory. */
  series: string
  /** Set if the path is a single file. See `singleFileName`. */
  isFile?: boolean | undefined
  bytes: number
  /** In a snapshot, where the node has this source if it is not in the snapshot's own set. See `parseHeld`. */
  heldAs?: string | undefined
  /** Set if the volume had lost most of its content, and nobody had confirmed that. */
  hasLostContent?: boolean | undefined
}

/** The data that tasks on one node write together, from one moment. */
export interface SavedGroup {
  /** The id of restic's snapshot, as in `VolumeBackup.ID`. */
  snapshotId: string
  timeMs: number
  nodeId: string
  nodeName: string
  sources: SavedSource[]
  /** The tasks that mount it. The slot of a global service is 0. */
  users: { service: string; slot: number }[]
  /** For volumes that were created through the engine's socket, the tasks of that node that have the socket. */
  creators?: { list: SavedGroup['users'] }
  /** For a member of a cluster, what it was at that moment. `member` stands for one that worked and was no primary. */
  role?: 'primary' | 'member' | 'away'
}

/** Whether it has volumes of the stack that none of its services mounts. */
export const isUnmounted = ({ users }: Pick<SavedGroup, 'users'>): boolean => users.length === 0

/** What one replica had written outside its mounts. */
export interface SavedLayer {
  service: string
  /** 0 in a global service. */
  slot: number
  nodeId: string
  nodeName: string
  containerId: string
  /** The id of restic's snapshot, or in a moment on the nodes as for `parseHeld`. Absent if it had written nothing. */
  heldAs?: string | undefined
  bytes: number
}

/** An image that a service uses, or the files of a shipped path. */
export interface SavedImage {
  id: string
  name: string
  platform: string
  /** Set if the service's spec does not pin the id, so that a node has said what the name means. See `withSavedImages`. */
  service?: string | undefined
  /** The registry's digest of its manifest or index. That document is saved too, and proves the digest. */
  digest?: string | undefined
}

export type LeftOutReason =
  | 'opted-out'
  | 'system'
  | 'read-only'
  | 'remote'
  | 'unnamed'
  | 'cache'
  | 'unused'
  /** Only in older copies. */
  | 'scaled-away'
  | 'too-many'
  | 'unlisted'
  | 'unpinned'
  | 'too-large'
  | 'no-room'
  | 'node-removed'
  | 'deleted'
  | 'not-permitted'
  | 'failed'

/** A mount, or a path inside a saved directory, that a backup lacks. For an image, `source` and `target` are `image NAME`. */
export interface LeftOut {
  /** Empty, like `target`, for a volume that no service mounts. */
  service: string
  /** The volume's name or the host's path. It is empty for a volume without a name. */
  source: string
  target: string
  reason: LeftOutReason
}
