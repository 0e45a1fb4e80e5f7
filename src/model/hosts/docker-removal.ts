/** The question that `skep migrate check` sends to a node, and the node's answer. */

export interface RemovalQuestion {
  /** Docker's data directory. By default, the one that the settings of dockerd name. */
  DockerRoot?: string
  /** The volumes that have their data in it. By default, all that it has a directory for. */
  Volumes?: string[]
}

export interface RemovalFacts {
  Dockerd: 'running' | 'installed' | 'removed'
  DockerRoot: HostPath
  /** Other directories in which a stopped Docker has kept data. */
  OtherRoots: string[]
  /** Absent if Docker's data directory does not exist. */
  Stored?: StoredInDocker
  /** Whether skepd itself listens on the socket that the session has for Docker's. */
  ServesSocket: boolean
  Dependents: Dependent[]
  /** Sentences about the programs, certificates and plugins that skepd has from Docker. */
  Breaks: string[]
  /** Sentences about the cron jobs and timers that call Docker, or may. */
  Jobs: { Breaks: string[]; Unknown: string[] }
}

/** The contents of Docker's data directory, which can be read while dockerd is stopped. */
export interface StoredInDocker {
  /** Only those that are not empty. */
  Volumes: { Name: string; Bytes: number; ChangedAtMs: number }[]
  /** The names of the containers. */
  Containers: string[]
  HasSwarm: boolean
  /** Absent if containerd's store has them, which only a running Docker can read. */
  Images?: { Id: string; RepoTags: string[]; RepoDigests: string[] }[]
}

export interface HostPath {
  Path: string
  /** `Path` with its symbolic links resolved. */
  Real: string
}

/** A service, container, volume or setting of skep, with what it takes from its host. */
export interface Dependent {
  /** Begins a sentence: `shop_db`, `The volume logs`. */
  Name: string
  /** Only for services and containers. */
  Image?: string
  Paths: HostPath[]
  Addresses: string[]
}

/** The IPv4 addresses that occur anywhere in a text or an object. */
export function listAddressesIn(value: unknown): string[] {
  return [...new Set(JSON.stringify(value).match(/(?<![\d.])\d{1,3}(\.\d{1,3}){3}(?!\.?\d)/g))]
}

/** Whether the path is a program of Docker's packages: docker-ce, docker.io, containerd.io and those that they bring. */
export function isDockersProgram(path: string): boolean {
  return /^(\/usr)?\/s?bin\/(docker(d|-[\w-]+)?|containerd[\w-]*|ctr|runc)$/.test(path)
}
