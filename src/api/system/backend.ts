import type { DoctorReport } from '#model/monitoring/doctor-report.js'
import type { PathState } from '#model/data/path-gap.js'
import type { KeptDataUsage } from '#model/backups/kept-set.js'
import type { SystemInfo, SystemVersion } from '#model/engine-api/system.js'
import type { FollowedSites } from '#model/monitoring/followed-sites.js'
import type { OpenPortsReport } from '#model/monitoring/open-ports.js'
import type { ProblemsJson } from '#model/monitoring/problem-json.js'
import type { Site } from '#model/monitoring/site.js'
import type { StatusReport } from '#model/monitoring/status-report.js'
import type { RegistryAccess } from '../registry-auth.js'

/** The stacks and services that a report covers. Nothing else gets a request or a look-up. */
export interface Selection {
  /** The name of one stack or Compose project. */
  stack?: string | undefined
  seesService(id: string): boolean
  seesStack(name: string): boolean
  /** Only admins see the Compose projects of the host. */
  seesProjects: boolean
}

export interface StatusOptions {
  asksDoctor: boolean
  /** With this, no site gets a request, and the stacks list none. */
  skipsSites?: boolean
  signal: AbortSignal
}

/** Needs of the system endpoints. */
export interface SystemBackend {
  /** Information about the host and engine. The API adds the swarm's part. */
  info(): Promise<Omit<SystemInfo, 'Swarm'>>
  /** The API adds `ApiVersion`, `MinAPIVersion` and the entries about itself. */
  version(): Promise<SystemVersion>
  /** This daemon's metrics in the text format of Prometheus. */
  metrics(): Promise<{ contentType: string; text: string }>
  /** Looks for faults of this host and, on a manager, of all others. */
  examine(signal: AbortSignal, selection: Selection): Promise<DoctorReport>
  /** Asks the routes and published ports of services, which only a manager knows, and of this host's Compose projects. */
  checkSites(signal: AbortSignal, selection: Selection): Promise<Site[]>
  /** As `checkSites`, every few seconds and whenever the tasks of a stack change, until the signal is aborted. */
  followSites(signal: AbortSignal, selection: Selection): AsyncIterable<FollowedSites>
  /** Without `asksDoctor`, the findings are only those of the sites. Throws `notFound` for a missing or hidden stack. */
  readStatus(selection: Selection, options: StatusOptions): Promise<StatusReport>
  /** The ports that are open on this host and, on a manager, on all others. */
  listOpenPorts(signal: AbortSignal): Promise<OpenPortsReport>
  /** The swarm's problems, from this manager's copy of the store. Throws Docker's error on other hosts. */
  listProblems(): ProblemsJson
  /** What this host has at an absolute path. */
  examinePath(path: string): Promise<PathState>
  /** The total size of all image layers, each counted once. */
  layersBytes(): Promise<number>
  /** The sets of data that this host keeps for an undo. */
  listKeptData(): KeptDataUsage[]
  /** Checks credentials with their registry. Throws `unauthorized` if they are wrong. */
  authenticate(credentials: RegistryAccess, signal: AbortSignal): Promise<{ status: string; identityToken: string }>
}
