import { invalid } from '#base/errors.js'
import type { PlannedMount } from './planned-mount.js'

/**
 * How mounts spread between the host and a new container. `dataRoot` is the daemon's data directory. A container that
 * has it must not keep private copies of the mounts in it, because the daemon could not remove their directories.
 * Throws `invalid` for a request that would do that.
 */
export function propagationOf({ type, source, propagation }: PlannedMount, dataRoot: string): string {
  if (type !== 'bind' || !(isWithin(source, dataRoot) || isWithin(dataRoot, source))) return propagation || 'rprivate'
  if (propagation === '') return 'rslave'
  if (propagation === 'rslave' || propagation === 'rshared') return propagation
  throw invalid(
    `invalid mount config: must use either propagation mode "rslave" or "rshared" when mount source is within the daemon root, daemon root: "${dataRoot}", bind mount source: "${source}", propagation: "${propagation}"`,
  )
}

function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(folder.endsWith('/') ? folder : `${folder}/`)
}
