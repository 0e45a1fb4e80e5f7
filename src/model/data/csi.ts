import type { Topology, VolumeAccess, VolumeInfo } from '../volume.js'

/** The fields of each request to a driver. */
interface DriverRequest {
  driver: string
  /** The content of the volume's secrets, by the driver's names for them. */
  secrets: Record<string, string>
}

export type CsiRequest =
  /** Creates a volume. The name is unique in the cluster. */
  | (DriverRequest & {
      call: 'create'
      name: string
      parameters: Record<string, string>
      accessMode: VolumeAccess
      requiredBytes: number
      limitBytes: number
      requisite: Topology[]
      preferred: Topology[]
    })
  | (DriverRequest & { call: 'delete'; volumeId: string })
  /** Attaches a volume to a node, which has `csiNodeId` for the driver. */
  | (DriverRequest & {
      call: 'publish'
      volumeId: string
      csiNodeId: string
      accessMode: VolumeAccess
      volumeContext: Record<string, string>
      /** Also if the volume's sharing allows a writer. */
      readOnly?: boolean
    })
  | (DriverRequest & { call: 'unpublish'; volumeId: string; csiNodeId: string })
  /** The asked node unmounts the volume with this id of the cluster. */
  | { call: 'release'; id: string }

export interface CsiAnswer {
  /** After `create`. */
  info?: VolumeInfo
  /** After `publish`. */
  publishContext?: Record<string, string>
}

/** A storage driver of a node. */
export interface CsiDriver {
  /** The name in `volume create --driver`. */
  name: string
  /** Whether it can create volumes and attach them to nodes. */
  controller: boolean
  /** The node's id for the driver. Empty if volumes cannot be mounted here. */
  nodeId: string
  /** The most volumes that the node can have. 0 if the driver knows no limit. */
  volumesMax: number
  /** Where the node is, in the driver's terms. */
  segments: Record<string, string>
}

/** The most drivers that a node reports. */
export const csiDriversMax = 64

/** Whether two names mean one driver: the names of plugins may end with a tag. */
export function isSameDriver(a: string, b: string): boolean {
  return withoutLatest(a) === withoutLatest(b)
}

const withoutLatest = (name: string): string => (name.endsWith(':latest') ? name.slice(0, -':latest'.length) : name)
