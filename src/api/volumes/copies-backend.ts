import type { DataProtection } from '#model/data/protection.js'
import type {
  CopyRestoreRequest,
  CopyRestoreResult,
  EmptyRestoreRequest,
  EmptyRestoreResult,
  VolumeCopies,
} from '#model/data/volume-copy.js'
import type { StackDataJson } from '#model/stacks/project-paths.js'

/** The copies of volumes: on a manager those of the whole swarm, elsewhere those of this host. */
export interface CopiesBackend {
  list(volume: string, signal: AbortSignal): Promise<VolumeCopies>
  /** As `list`, without backups and other owners' removed volumes. Throws `unavailable` unless this host is a manager. */
  listOnNodes(volume: string, signal: AbortSignal, deployer: string): Promise<VolumeCopies>
  /** Throws `unavailable` unless this host is a manager. */
  listOfStack(stack: string, signal: AbortSignal): Promise<StackDataJson>
  /** Makes a kept, unused or removed volume the live one. Throws `conflict` while a container runs with either. */
  restore(request: CopyRestoreRequest, signal: AbortSignal): Promise<CopyRestoreResult>
  /** Gives the volume's tasks an empty one, and keeps the data aside. Throws `unavailable` unless this host is a manager. */
  restoreEmpty(request: EmptyRestoreRequest): Promise<EmptyRestoreResult>
  /** Of the service with this name, or of all. Throws `unavailable` unless this host is a manager. */
  listProtection(service?: string): Promise<DataProtection[]>
}
