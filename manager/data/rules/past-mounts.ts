/* A service's spec says what its project's paths have become, but only while the service exists. Their data lasts longer. */
import type { MountSpec } from '#model/containers/container-spec.js'
import { stackMountPrefix } from '#model/data/directory-location.js'
import type { ReadTx } from '../../store/store.js'

const recordsMax = 2_000

/** A mount of a removed service that leads to data of its stack. */
export interface PastMount {
  serviceName: string
  mount: MountSpec
  /** The project's path, unless the file has an absolute one. */
  written?: string | undefined
}

/** The newest comes first. */
export function listPastMounts(tx: ReadTx, stack: string): PastMount[] {
  return tx
    .byIdPrefix('directoryLocation', stackMountPrefix(stack), recordsMax)
    .filter(({ serviceName }) => !tx.byName('service', serviceName))
    .sort((a, b) => b.meta.version - a.meta.version)
    .flatMap(({ serviceName, mount, written }) => (mount ? { serviceName, mount, written } : []))
}
