import type { StackFile } from '../load.js'
import { looksLikeFile } from '../paths/file-names.js'

/**
 * The sources of the binds for which Compose would create a directory. One in place of a forgotten `nginx.conf` helps no
 * program, and is in the way of the file.
 */
export function listCreatablePaths({ services }: Pick<StackFile, 'services'>): string[] {
  const binds = Object.values(services).flatMap(({ volumes = [] }) => volumes.filter(({ type }) => type === 'bind'))
  const creatable = binds.filter(
    ({ source = '', target = '', bind }) => bind?.create_host_path !== false && ![source, target].some(looksLikeFile),
  )
  return [...new Set(creatable.map(({ source = '' }) => source))]
}
