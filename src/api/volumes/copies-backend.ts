import type { VolumeCopies } from '#model/data/volume-copy.js'

/** The copies of volumes: on a manager those of the whole swarm, elsewhere those of this host. */
export interface CopiesBackend {
  list(volume: string, signal: AbortSignal): Promise<VolumeCopies>
}
