/**
 * JSON types of the Engine API, version 1.55: system. Names and nesting follow Docker's published definition. Every
 * field is optional, because old clients omit fields that they do not know.
 */
import type { GenericResources, SwarmInfo } from './swarm.js'
import type { BuildCache, DeviceInfo, ImageSummary } from './image.js'
import type { ContainerSummary } from './container.js'
import type { Volume } from './volume.js'

export interface SystemVersion {
  Platform?: {
    Name?: string
  }
  Components?: {
    Name?: string
    Version?: string
    Details?: Record<string, unknown> | null
  }[]
  Version?: string
  ApiVersion?: string
  MinAPIVersion?: string
  GitCommit?: string
  GoVersion?: string
  Os?: string
  Arch?: string
  KernelVersion?: string
  Experimental?: boolean
  BuildTime?: string
}

export interface SystemInfo {
  ID?: string
  Containers?: number
  ContainersRunning?: number
  ContainersPaused?: number
  ContainersStopped?: number
  Images?: number
  Driver?: string
  DriverStatus?: string[][]
  DockerRootDir?: string
  Plugins?: PluginsInfo
  MemoryLimit?: boolean
  SwapLimit?: boolean
  KernelMemoryTCP?: boolean
  CpuCfsPeriod?: boolean
  CpuCfsQuota?: boolean
  CPUShares?: boolean
  CPUSet?: boolean
  PidsLimit?: boolean
  OomKillDisable?: boolean
  IPv4Forwarding?: boolean
  Debug?: boolean
  NFd?: number
  NGoroutines?: number
  SystemTime?: string
  LoggingDriver?: string
  CgroupDriver?: 'cgroupfs' | 'systemd' | 'none'
  CgroupVersion?: '1' | '2'
  NEventsListener?: number
  KernelVersion?: string
  OperatingSystem?: string
  OSVersion?: string
  OSType?: string
  Architecture?: string
  NCPU?: number
  MemTotal?: number
  IndexServerAddress?: string
  RegistryConfig?: RegistryServiceConfig
  GenericResources?: GenericResources
  HttpProxy?: string
  HttpsProxy?: string
  NoProxy?: string
  Name?: string
  Labels?: string[]
  ExperimentalBuild?: boolean
  ServerVersion?: string
  Runtimes?: Record<string, Runtime>
  DefaultRuntime?: string
  Swarm?: SwarmInfo
  LiveRestoreEnabled?: boolean
  Isolation?: 'default' | 'hyperv' | 'process' | ''
  InitBinary?: string
  ContainerdCommit?: Commit
  RuncCommit?: Commit
  InitCommit?: Commit
  SecurityOptions?: string[]
  ProductLicense?: string
  DefaultAddressPools?: {
    Base?: string
    Size?: number
  }[]
  FirewallBackend?: FirewallInfo
  /** Only on a host that could not make tunnels to others when its daemon started. */
  Skep?: { EncryptionProblem: string }
  DiscoveredDevices?: DeviceInfo[]
  Warnings?: string[]
  CDISpecDirs?: string[]
  Containerd?: ContainerdInfo
}

export interface ContainerdInfo {
  Address?: string
  Namespaces?: {
    Containers?: string
    Plugins?: string
  }
}

export interface FirewallInfo {
  Driver?: string
  Info?: string[][]
}

export interface PluginsInfo {
  Volume?: string[]
  Network?: string[]
  Authorization?: string[]
  Log?: string[]
}

export interface RegistryServiceConfig {
  InsecureRegistryCIDRs?: string[]
  IndexConfigs?: Record<string, IndexInfo>
  Mirrors?: string[]
}

export interface IndexInfo {
  Name?: string
  Mirrors?: string[]
  Secure?: boolean
  Official?: boolean
}

export interface Runtime {
  path?: string
  runtimeArgs?: string[] | null
  status?: Record<string, string> | null
}

export interface Commit {
  ID?: string
}

/** The sums for one type of object. */
export interface TypeUsage<T> {
  ActiveCount?: number
  TotalCount?: number
  Reclaimable?: number
  TotalSize?: number
  Items?: T[]
}

export interface DiskUsage {
  ImageUsage?: TypeUsage<ImageSummary>
  ContainerUsage?: TypeUsage<ContainerSummary>
  VolumeUsage?: TypeUsage<Volume>
  BuildCacheUsage?: TypeUsage<BuildCache>
}

export interface EventActor {
  ID?: string
  Attributes?: Record<string, string>
}

export interface EventMessage {
  Type?:
    | 'builder'
    | 'config'
    | 'container'
    | 'daemon'
    | 'image'
    | 'network'
    | 'node'
    | 'plugin'
    | 'secret'
    | 'service'
    | 'volume'
  Action?: string
  Actor?: EventActor
  scope?: 'local' | 'swarm'
  time?: number
  timeNano?: number
}
