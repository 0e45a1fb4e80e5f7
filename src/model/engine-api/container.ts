/**
 * JSON types of the Engine API, version 1.55: containers. Names and nesting follow Docker's published definition. Every
 * field is optional, because old clients omit fields that they do not know.
 */
import type { EndpointSettings } from './network.js'
import type { OCIDescriptor } from './image.js'

export type MountType = 'bind' | 'cluster' | 'image' | 'npipe' | 'tmpfs' | 'volume'

export interface MountPoint {
  Type?: MountType
  Name?: string
  Source?: string
  Destination?: string
  Driver?: string
  Mode?: string
  RW?: boolean
  Propagation?: string
}

export interface DeviceMapping {
  PathOnHost?: string
  PathInContainer?: string
  CgroupPermissions?: string
}

export interface DeviceRequest {
  Driver?: string
  Count?: number
  DeviceIDs?: string[]
  Capabilities?: string[][]
  Options?: Record<string, string>
}

export interface ThrottleDevice {
  Path?: string
  Rate?: number
}

export interface Mount {
  Target?: string
  Source?: string
  Type?: MountType
  ReadOnly?: boolean
  Consistency?: string
  BindOptions?: {
    Propagation?: 'private' | 'rprivate' | 'shared' | 'rshared' | 'slave' | 'rslave'
    NonRecursive?: boolean
    CreateMountpoint?: boolean
    ReadOnlyNonRecursive?: boolean
    ReadOnlyForceRecursive?: boolean
  }
  VolumeOptions?: {
    NoCopy?: boolean
    Labels?: Record<string, string>
    DriverConfig?: {
      Name?: string
      Options?: Record<string, string>
    }
    Subpath?: string
  }
  ImageOptions?: {
    Subpath?: string
  }
  TmpfsOptions?: {
    SizeBytes?: number
    Mode?: number
    Options?: string[][]
  }
}

export interface RestartPolicy {
  Name?: '' | 'no' | 'always' | 'unless-stopped' | 'on-failure'
  MaximumRetryCount?: number
}

export interface Resources {
  CpuShares?: number
  Memory?: number
  CgroupParent?: string
  BlkioWeight?: number
  BlkioWeightDevice?: {
    Path?: string
    Weight?: number
  }[]
  BlkioDeviceReadBps?: ThrottleDevice[]
  BlkioDeviceWriteBps?: ThrottleDevice[]
  BlkioDeviceReadIOps?: ThrottleDevice[]
  BlkioDeviceWriteIOps?: ThrottleDevice[]
  CpuPeriod?: number
  CpuQuota?: number
  CpuRealtimePeriod?: number
  CpuRealtimeRuntime?: number
  CpusetCpus?: string
  CpusetMems?: string
  Devices?: DeviceMapping[]
  DeviceCgroupRules?: string[]
  DeviceRequests?: DeviceRequest[]
  KernelMemoryTCP?: number
  MemoryReservation?: number
  MemorySwap?: number
  MemorySwappiness?: number
  NanoCpus?: number
  OomKillDisable?: boolean
  Init?: boolean | null
  PidsLimit?: number | null
  Ulimits?: {
    Name?: string
    Soft?: number
    Hard?: number
  }[]
  CpuCount?: number
  CpuPercent?: number
  IOMaximumIOps?: number
  IOMaximumBandwidth?: number
}

export interface HealthConfig {
  Test?: string[]
  Interval?: number
  Timeout?: number
  Retries?: number
  StartPeriod?: number
  StartInterval?: number
}

export interface Health {
  Status?: 'none' | 'starting' | 'healthy' | 'unhealthy'
  FailingStreak?: number
  Log?: HealthcheckResult[]
}

export interface HealthcheckResult {
  Start?: string
  End?: string
  ExitCode?: number
  Output?: string
}

export type HostConfig = Resources & {
  Binds?: string[]
  ContainerIDFile?: string
  LogConfig?: {
    Type?:
      | 'local'
      | 'json-file'
      | 'syslog'
      | 'journald'
      | 'gelf'
      | 'fluentd'
      | 'awslogs'
      | 'splunk'
      | 'etwlogs'
      | 'none'
    Config?: Record<string, string>
  }
  NetworkMode?: string
  PortBindings?: PortMap
  RestartPolicy?: RestartPolicy
  AutoRemove?: boolean
  VolumeDriver?: string
  VolumesFrom?: string[]
  Mounts?: Mount[]
  ConsoleSize?: number[] | null
  Annotations?: Record<string, string>
  CapAdd?: string[]
  CapDrop?: string[]
  CgroupnsMode?: 'private' | 'host'
  Dns?: string[]
  DnsOptions?: string[]
  DnsSearch?: string[]
  ExtraHosts?: string[]
  GroupAdd?: string[]
  IpcMode?: string
  Cgroup?: string
  Links?: string[] | null
  OomScoreAdj?: number
  PidMode?: string
  Privileged?: boolean
  PublishAllPorts?: boolean
  ReadonlyRootfs?: boolean
  SecurityOpt?: string[]
  StorageOpt?: Record<string, string>
  Tmpfs?: Record<string, string>
  UTSMode?: string
  UsernsMode?: string
  ShmSize?: number
  Sysctls?: Record<string, string> | null
  Runtime?: string | null
  Isolation?: 'default' | 'process' | 'hyperv' | ''
  MaskedPaths?: string[] | null
  ReadonlyPaths?: string[] | null
}

export interface ContainerConfig {
  Hostname?: string
  Domainname?: string
  User?: string
  AttachStdin?: boolean
  AttachStdout?: boolean
  AttachStderr?: boolean
  ExposedPorts?: Record<string, Record<string, unknown>> | null
  Tty?: boolean
  OpenStdin?: boolean
  StdinOnce?: boolean
  Env?: string[]
  Cmd?: string[]
  Healthcheck?: HealthConfig
  ArgsEscaped?: boolean | null
  Image?: string
  Volumes?: Record<string, Record<string, unknown>>
  WorkingDir?: string
  Entrypoint?: string[]
  NetworkDisabled?: boolean | null
  MacAddress?: string | null
  OnBuild?: string[] | null
  Labels?: Record<string, string>
  StopSignal?: string | null
  StopTimeout?: number | null
  Shell?: string[] | null
}

/** Describes a path in a container: the header of the archive endpoints. */
export interface ContainerPathStat {
  name: string
  /** Bytes. */
  size: number
  /** As Go's `os.FileMode`, with the bits of the type above the permissions. */
  mode: number
  mtime: string
  /** The final target of a link within the container. */
  linkTarget: string
}

export interface NetworkingConfig {
  EndpointsConfig?: Record<string, EndpointSettings>
}

export interface NetworkSettings {
  Bridge?: string
  SandboxID?: string
  HairpinMode?: boolean
  LinkLocalIPv6Address?: string
  LinkLocalIPv6PrefixLen?: number
  Ports?: PortMap
  SandboxKey?: string
  SecondaryIPAddresses?: Address[] | null
  SecondaryIPv6Addresses?: Address[] | null
  EndpointID?: string
  Gateway?: string
  GlobalIPv6Address?: string
  GlobalIPv6PrefixLen?: number
  IPAddress?: string
  IPPrefixLen?: number
  IPv6Gateway?: string
  MacAddress?: string
  Networks?: Record<string, EndpointSettings>
}

export interface Address {
  Addr?: string
  PrefixLen?: number
}

export type PortMap = Record<string, PortBinding[] | null>

export interface PortBinding {
  HostIp?: string
  HostPort?: string
  /** Only in answers: it is the private port of a task, for clients of these subnets, or for all. */
  Skep?: { Allow?: string[] }
}

export interface DriverData {
  Name?: string
  Data?: Record<string, string>
}

export interface FilesystemChange {
  Path?: string
  Kind?: ChangeType
}

export type ChangeType = number

export interface Port {
  IP?: string
  PrivatePort?: number
  PublicPort?: number
  Type?: 'tcp' | 'udp' | 'sctp'
}

export interface ContainerInspectResponse {
  Id?: string
  Created?: string | null
  Path?: string
  Args?: string[]
  State?: ContainerState
  Image?: string
  ResolvConfPath?: string
  HostnamePath?: string
  HostsPath?: string
  LogPath?: string | null
  Name?: string
  RestartCount?: number
  Driver?: string
  Platform?: string
  ImageManifestDescriptor?: OCIDescriptor
  MountLabel?: string
  ProcessLabel?: string
  AppArmorProfile?: string
  ExecIDs?: string[] | null
  HostConfig?: HostConfig
  GraphDriver?: DriverData
  SizeRw?: number | null
  SizeRootFs?: number | null
  Mounts?: MountPoint[]
  Config?: ContainerConfig
  NetworkSettings?: NetworkSettings
}

export interface ContainerSummary {
  Id?: string
  Names?: string[]
  Image?: string
  ImageID?: string
  ImageManifestDescriptor?: OCIDescriptor
  Command?: string
  Created?: number
  Ports?: Port[]
  SizeRw?: number | null
  SizeRootFs?: number | null
  Labels?: Record<string, string>
  State?: 'created' | 'running' | 'paused' | 'restarting' | 'exited' | 'removing' | 'dead'
  Status?: string
  HostConfig?: {
    NetworkMode?: string
    Annotations?: Record<string, string> | null
  }
  NetworkSettings?: {
    Networks?: Record<string, EndpointSettings>
  }
  Mounts?: MountPoint[]
  /** Since version 1.52. */
  Health?: Pick<Health, 'Status' | 'FailingStreak'>
}

export interface ContainerState {
  Status?: 'created' | 'running' | 'paused' | 'restarting' | 'removing' | 'exited' | 'dead'
  Running?: boolean
  Paused?: boolean
  Restarting?: boolean
  OOMKilled?: boolean
  Dead?: boolean
  Pid?: number
  ExitCode?: number
  Error?: string
  StartedAt?: string
  FinishedAt?: string
  Health?: Health
}

export interface ContainerCreateResponse {
  Id?: string
  Warnings?: string[]
}

export interface ContainerUpdateResponse {
  Warnings?: string[]
}

export interface ContainerTopResponse {
  Titles?: string[]
  Processes?: string[][]
}

export interface ContainerWaitResponse {
  StatusCode?: number
  Error?: ContainerWaitExitError
}

export interface ContainerWaitExitError {
  Message?: string
}

export interface ProcessConfig {
  privileged?: boolean
  user?: string
  tty?: boolean
  entrypoint?: string
  arguments?: string[]
}
