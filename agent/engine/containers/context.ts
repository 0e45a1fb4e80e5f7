import type { Clock } from '#base/clock.js'
import type { IdSource } from '#base/id.js'
import type { Bucket } from '#base/key-value.js'
import type { KeyedSequencer } from '#base/keyed-sequencer.js'
import type { Logger } from '#base/log.js'
import type { Rng } from '#base/rng.js'
import type { IdMapping } from '#model/containers/id-mapping.js'
import type { SubordinateIds } from '#model/containers/subordinate-ids.js'
import type { Background } from './background.js'
import type { CdiRegistry } from './cdi/registry.js'
import type { Container } from './container.js'
import type { ContainerRecord } from './container-record.js'
import type { ContainerStore } from './container-store.js'
import type { FileWriter } from './files/file-writer.js'
import type { UserFiles } from './files/user-files.js'
import type { ContainerLogs } from './io/container-logs.js'
import type { ImageAdmission, ImageProvider, NetworkProvider, RootfsProvider, VolumeProvider } from './net/ports.js'
import type { PressureWatch } from './pressure.js'
import type { EnginePaths } from './paths.js'
import type { EventLog } from './view/events.js'
import type { StatsSampler } from './view/stats-sampler.js'
import type { LogPlugins } from '../log-drivers/plugins.js'
import type { DnsSettings } from '../network/dns/resolv-conf.js'
import type { AppArmor } from '../runtime/apparmor.js'
import type { BuildGroup } from '../runtime/cgroup/build-group.js'
import type { Cgroups } from '../runtime/cgroup/cgroup.js'
import type { EndedGroups } from '../runtime/cgroup/ended-groups.js'
import type { MigrationWarmer } from '../runtime/cgroup/migration-warmer.js'
import type { Conmon } from '../runtime/conmon.js'
import type { ExitWatch } from '../runtime/exit-watch.js'
import type { OciRuntimes } from '../runtime/oci-runtimes.js'
import type { InstalledPrograms } from '../runtime/programs.js'
import type { SeccompCache } from '../runtime/seccomp-cache.js'
import type { StartNamespaces } from '../runtime/start-namespaces.js'

/** The daemon's settings for containers. */
export interface EngineSettings {
  /** The default time between SIGTERM and SIGKILL, in seconds. */
  stopTimeoutSeconds: number
  /** The parent cgroup of containers. By default it is created for the exec root. */
  cgroupParent?: string
  /** By default, the size of /dev/shm follows the memory that the container may use. */
  defaultShmBytes?: number
  defaultIpcMode: 'private' | 'shareable'
  /** By default, Docker's mode for this host's version of cgroups. */
  defaultCgroupNamespace?: 'private' | 'host'
  defaultUlimits: { Name: string; Soft: number; Hard: number }[]
  /** Whether new containers get `--security-opt no-new-privileges` if they do not ask. */
  noNewPrivileges: boolean
  /** The filter of system calls for containers without their own: `builtin`, `unconfined` or the JSON of a profile. */
  seccompProfile: string
  /** Whether to run an init program in every container. */
  init: boolean
  /** The path of the init program. By default, the usual paths are searched. */
  initPath?: string
  dns: DnsSettings
  /** Addresses for `host-gateway` in extra hosts. If empty, the default bridge's addresses. */
  hostGateways: readonly string[]
  /** The default log driver, and the options from `--log-opt`. */
  logDriver: string
  logOptions: Record<string, string>
  /** Where vendors place their files of the Container Device Interface. */
  cdiFolders: readonly string[]
  /** From this number of running containers on, the next are started in `StartNamespaces`, and `EndedGroups` are used. */
  manyContainers: number
  /** The users of containers on the host. By default, they are the same. */
  idMapping?: IdMapping
  /** The ids for containers with users of their own (`--userns auto`). Throws `invalid` if this host has none. */
  ownIds?: () => { uids: SubordinateIds[]; gids: SubordinateIds[] }
}

export const defaultEngineSettings: EngineSettings = {
  stopTimeoutSeconds: 10,
  defaultIpcMode: 'private',
  defaultUlimits: [],
  noNewPrivileges: false,
  seccompProfile: 'builtin',
  init: false,
  dns: {},
  hostGateways: [],
  logDriver: 'json-file',
  logOptions: {},
  cdiFolders: [],
  manyContainers: 32,
}

/** The properties of this host. */
export interface HostFacts {
  /** Node.js's name of the CPU: `x64`. */
  arch: string
  kernel: string
  cpus: number
  memoryBytes: number
  /** Whether the kernel can filter system calls. */
  seccomp: boolean
  /** The capabilities that this process can give to others. */
  capabilities: readonly string[]
  /** Directories with CPU temperatures, which reveal what others compute. */
  thermalFolders: readonly string[]
  /** See `oom_score_adj` in proc(5). The default is -1000. */
  lowestOomScoreAdj?: number
  /** The highest group that a daemon in a user namespace has. */
  lastGroup?: number
}

/** Called for the engine's operations, for metrics. */
export interface EngineObserver {
  onAction: (action: 'changes' | 'commit' | 'create' | 'delete' | 'start', tookMs: number) => void
  /** A container got its networks, or gave them back. */
  onNetworkAction: (action: 'allocate' | 'release', tookMs: number) => void
  onHealthCheck: (healthy: boolean) => void
}

/** Knows of writers that the engine does not, such as Docker's containers on the same host. */
export interface DataGuard {
  /** Throws `conflict` if the container would damage the data of another. */
  checkStart(container: Container): Promise<void>
  /** Call it before the container's empty volumes are filled from its image. */
  warnOfCreation(container: Container): Promise<string[]>
  /** Whether a stack is taking the place of this container of a Compose project. */
  isBeingReplaced(containerId: string): boolean
}

/** Has the writable layers that no container has. The containers are locked. */
export interface LayerKeeper {
  /** May take the layer of a container that is being removed, without its `cachePaths`. `runOf` names the job or service of which it was a run. */
  keep(container: Container, cachePaths: readonly string[], runOf?: string): Promise<void>
  /** Gives a container that has never run the layer that is kept for `filesFrom`. False if there is none. */
  give(filesFrom: string, container: Container): Promise<boolean>
  /** The directory with the layer of a removed container, while that is kept. */
  findFolder(containerId: string): string | undefined
  purgeStack(stack: string): void
}

/** The shared state of the engine's operations. */
export interface EngineContext {
  clock: Clock
  rng: Rng
  ids: IdSource
  log: Logger
  paths: EnginePaths
  settings: EngineSettings
  host: HostFacts
  store: ContainerStore
  events: EventLog
  images: ImageProvider
  gate: ImageAdmission
  files: UserFiles
  rootfs: RootfsProvider
  volumes: VolumeProvider
  cdi: CdiRegistry
  network: NetworkProvider
  /** The programs that are installed now: the same object for as long as they are unchanged. Never rejects. */
  findPrograms: () => Promise<InstalledPrograms>
  /** The programs in use. When they change, `refreshPrograms` also rebuilds `runtimes`, `conmon` and `startNamespaces`. */
  programs: InstalledPrograms
  runtimes: OciRuntimes
  conmon: Conmon
  /** Called with each process that has to outlive the engine. Never rejects. */
  onProcess: (pid: number) => Promise<void>
  startNamespaces: StartNamespaces
  seccomp: SeccompCache
  appArmor: AppArmor
  cgroups: Cgroups
  pressure: PressureWatch
  builds: BuildGroup
  endedGroups: EndedGroups
  migrationWarmer: MigrationWarmer
  exitWatch: ExitWatch
  background: Background
  logs: ContainerLogs
  layerKeeper?: LayerKeeper
  /** For each file that is mounted alone, its writers. The one that has got or left its companions last comes first. */
  fileWriters: Bucket<FileWriter[]>
  /** Orders the work on the companions of a file, by its key in `fileWriters`. */
  companionTurns: KeyedSequencer
  /** The path that a new container gets for the source of a bind mount, if that may be another. */
  bindSource?: (name: string, labels: Record<string, string> | undefined, source: string) => string
  logPlugins: LogPlugins
  observer: EngineObserver
  stats: StatsSampler
  /** Volumes that are being copied. Containers that write to them start after `released`. */
  volumeHolds: Set<{ names: readonly string[]; released: Promise<void> }>
  /**
   * Set when the host shuts down. After that no container starts: those with a restart policy do so after the next
   * boot.
   */
  isHostStopping: boolean
  dataGuard?: DataGuard
  onRemoved?: (record: ContainerRecord) => void
  /** Whether a prune has to leave a stopped container. */
  isNeeded?: (record: ContainerRecord) => boolean
  /** Aborted when the engine starts to close. After that it starts nothing by itself, because the next engine will. */
  ending: AbortSignal
}
