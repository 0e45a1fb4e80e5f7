import type { Annotations, Driver, Meta } from './object.js'
import type { NodeId, VolumeId } from './ids.js'

/** A place in the terms of a storage driver: `{ zone: 'east' }`. */
export interface Topology {
  segments: Record<string, string>
}

/** How tasks may use a cluster volume. */
export interface VolumeAccess {
  /** `single`: on one node at a time. */
  scope: 'single' | 'multi'
  /** `none`: by one task at a time. `readonly`: by tasks that only read. `onewriter`: at most one of them writes. */
  sharing: 'none' | 'readonly' | 'onewriter' | 'all'
  /** A directory, or else a block device. */
  mount: boolean
  /** The file system and its mount options. Empty for the driver's own choice. */
  fsType: string
  mountFlags: string[]
}

/** Whether several nodes may read the volume while one writes: CSI's `MULTI_NODE_SINGLE_WRITER`, with readers. */
export function hasOneWritingNode({ scope, sharing }: VolumeAccess): boolean {
  return scope === 'multi' && sharing === 'onewriter'
}

/** Whether tasks may use a volume. With `pause` its tasks stay, with `drain` they are replaced. */
export const VolumeAvailability = { active: 'active', pause: 'pause', drain: 'drain' } as const
export type VolumeAvailability = (typeof VolumeAvailability)[keyof typeof VolumeAvailability]

/** A cluster volume. The whole cluster knows it, and a driver creates it and attaches it to the nodes that use it. */
export interface VolumeSpec extends Annotations {
  group: string
  driver: Driver
  accessMode: VolumeAccess
  /** Secrets for the driver, by its own names for them. `secret` is an id or a name. */
  secrets: { key: string; secret: string }[]
  /** 0 for no limit. */
  requiredBytes: number
  limitBytes: number
  availability: VolumeAvailability
  /** It must be accessible from at least one of these places. */
  requisite: Topology[]
  /** The places that the driver should try first. */
  preferred: Topology[]
}

/** The driver's description of a volume that it has created. */
export interface VolumeInfo {
  /** 0 if unknown. */
  capacityBytes: number
  volumeContext: Record<string, string>
  /** The driver's own id. */
  volumeId: string
  /** It is accessible from these places. Empty: from everywhere. */
  accessibleTopology: Topology[]
}

/**
 * The way of a volume to a node and back. The controller part of the driver attaches it (`pendingPublish`), then tasks on
 * the node can mount it (`published`). Once no task needs it, first the node unmounts it (`pendingNodeUnpublish`), then
 * the controller part detaches it (`pendingUnpublish`).
 */
export const PublishState = {
  pendingPublish: 'pending-publish',
  published: 'published',
  pendingNodeUnpublish: 'pending-node-unpublish',
  pendingUnpublish: 'pending-controller-unpublish',
} as const
export type PublishState = (typeof PublishState)[keyof typeof PublishState]

export interface VolumePublish {
  nodeId: NodeId
  /** The node's id for the driver. Kept here for a node that is gone. */
  csiNodeId: string
  state: PublishState
  /** The driver's data for the node. */
  publishContext: Record<string, string>
  /** The node may only read it, because one node at a time may write. */
  readOnly?: boolean
  /** Why the next state is not reached yet. Empty if nothing has failed. */
  message: string
}

export interface Volume {
  id: VolumeId
  meta: Meta
  spec: VolumeSpec
  /** It is being removed, and no task may use it any more. */
  pendingDelete: boolean
  /** Absent until the driver has created it. */
  info?: VolumeInfo
  /** The nodes that have it, or are to have it. */
  published: VolumePublish[]
  /** Why the driver has not created or removed it yet. Empty if nothing has failed. */
  problem: string
}

/** The prefix of a mount's source that names a group of volumes: any of them will do. */
const groupPrefix = 'group:'

/** The group that a mount's source names. Undefined if it names a volume. */
export function volumeGroup(source: string): string | undefined {
  return source.startsWith(groupPrefix) ? source.slice(groupPrefix.length) : undefined
}

/** A volume that the managers chose for a mount of a task. */
export interface VolumeAttachment {
  id: VolumeId
  /** The source and target of the mount. */
  source: string
  target: string
}

/** A volume for the node to mount, with the driver's data for it. */
export interface VolumeAssignment {
  id: VolumeId
  name: string
  driver: string
  /** The driver's own id. */
  volumeId: string
  accessMode: VolumeAccess
  volumeContext: Record<string, string>
  publishContext: Record<string, string>
  /** See `VolumePublish`. */
  readOnly?: boolean
  /** The content of its secrets, by the driver's names for them. */
  secrets: Record<string, string>
}

/** Whether a node's topology lies within one of a volume's. Missing on either side, it excludes nothing. */
export function isAccessible(from: Record<string, string>, accessible: readonly Topology[]): boolean {
  if (accessible.length === 0 || Object.keys(from).length === 0) return true
  return accessible.some(({ segments }) => Object.entries(segments).every(([name, value]) => from[name] === value))
}
