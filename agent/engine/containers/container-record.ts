import type { ContainerConfig, HostConfig, HealthcheckResult } from '#model/engine-api/container.js'
import type { EndpointSettings } from '#model/engine-api/network.js'
import type { IdMapping } from '#model/containers/id-mapping.js'
import type { EndpointInfo } from '../network/types.js'
import type { ProcessIdentity } from '../kernel/process.js'
import type { ContainerStatus } from './container-state.js'

/**
 * All networks that a start connects to, in order, with their settings: by name, or by the client's text for a network
 * that this host does not know yet. Empty for a container in another one's network.
 */
export type NetworksOfContainer = Record<string, EndpointSettings>

/** A stored container. Times are milliseconds since the epoch. */
export interface ContainerRecord {
  id: string
  /** Without the leading slash. */
  name: string
  createdMs: number
  /** The client's request, unchanged. */
  imageRef: string
  imageId: string
  /** The image was chosen by its id, so `imageRef` need not lead to it on this host. */
  hasFixedImage?: boolean
  /** The limit that the client asked for by a label. Labels that come from the image set none. */
  vulnerabilityLimit?: string
  platform: string
  chainId?: string
  /** The merged settings of image and client. */
  config: ContainerConfig
  hostConfig: HostConfig
  networks: NetworksOfContainer
  mounts: MountRecord[]
  /** Links on the default bridge. Those on other networks are in `networks`. */
  links?: LinkRecord[]
  /** Users on the host that no other container has, for `--userns auto`. */
  ownUsers?: IdMapping
  state: StateRecord
  restartCount: number
  /** Set when the container has ended for good: why it cannot be started. */
  retired?: string
  /** From the last start, for inspection of stopped containers. */
  endpoints: EndpointInfo[]
}

export interface StateRecord {
  status: ContainerStatus
  /** Whether a start is in progress, so that a daemon can clean up after a crash. */
  starting: boolean
  process?: ProcessIdentity
  conmon?: ProcessIdentity
  /** The users of its processes on the host since the last start, unless they are the same. */
  idMapping?: IdMapping
  exitCode: number
  error: string
  oomKilled: boolean
  /** When memory first and last ran out since the last start. */
  outOfMemory?: { firstMs: number; lastMs: number }
  /** 0 for never. */
  startedMs: number
  finishedMs: number
  /** Its program has not run before this time. Absent until its first start. */
  firstStartedMs?: number
  /** Whether `stop` or `kill` was requested: then `unless-stopped` and `always` do not restart it. */
  stoppedByHand: boolean
  /** Whether the shutdown of the host ended its last run. */
  stoppedWithHost?: boolean
  health?: HealthRecord
}

export interface HealthRecord {
  status: 'starting' | 'healthy' | 'unhealthy'
  failingStreak: number
  log: HealthcheckResult[]
  /** Set if the host could not start the latest checks. */
  unstarted?: { count: number; fault: HostFault }
}

/** Why the host cannot start a check: its OCI runtime does not work, or it is short of what `detail` names. */
export type HostFault = { kind: 'runtime' } | { kind: 'shortage'; detail: string }

/** Another container, and its name for this one. */
export interface LinkRecord {
  containerId: string
  alias: string
}

/** A mount in the container. */
export interface MountRecord {
  type: 'bind' | 'volume' | 'tmpfs' | 'image'
  /** The volume's name. */
  name?: string
  driver?: string
  /** For an image mount: the image's id, and the writable layer over it, which nobody changes. */
  image?: { id: string; layer: string }
  /** A path on the host, the volume's directory, or the image's given name. Empty for tmpfs. */
  source: string
  destination: string
  mode: string
  readWrite: boolean
  /** Whether mounts below the source are read-only too. */
  recursiveReadOnly: boolean
  recursive: boolean
  propagation: string
  /** Directory below the root of the volume or image. */
  subpath?: string
  tmpfsOptions?: string[]
  /** Whether it was created for this container without a name, and is removed with it. */
  anonymous: boolean
  /** Whether the first start copied the image's directory into it. */
  copyUp: boolean
}
