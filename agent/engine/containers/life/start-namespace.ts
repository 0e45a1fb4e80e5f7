import { isInUserNamespace } from '../../kernel/own-users.js'
import type { OciSpec } from '../../runtime/bundle/spec.js'
import type { OciRuntime } from '../../runtime/oci-runtime.js'
import type { StartNamespace } from '../../runtime/start-namespaces.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'

/**
 * A small mount namespace for the container's start (see `StartNamespaces`), if that saves time and all that it needs is
 * known to be the daemon's own. Other runtimes and hooks may use any file of the host, and a user's folder may be on a
 * disk that does not answer.
 */
export function openStartNamespace(
  { paths, runtimes, settings, startNamespaces, store, volumes }: EngineContext,
  { record }: Container,
  runtime: OciRuntime,
  spec: OciSpec,
): StartNamespace | undefined {
  if (runtime !== runtimes.byDefault || !runtime.isCrun || isInUserNamespace()) return undefined
  if (spec.hooks || spec.linux.rootfsPropagation || record.state.idMapping) return undefined
  if (store.all().filter(({ isUp }) => isUp).length < settings.manyContainers) return undefined

  const plainVolumes = record.mounts.flatMap(({ type, name, source }) =>
    type === 'volume' && name !== undefined && volumes.isPlainFolder(name) ? [source] : [],
  )
  const isIn = (folder: string, path: string): boolean => path.startsWith(`${folder}/`)
  const own = [spec.root.path]
  for (const { destination, type, source = '', options = [] } of spec.mounts) {
    if (type !== 'bind' && !options.some((option) => /^r?bind$/.test(option))) continue
    // These are plain files in a folder that every start has.
    const isEtcFile = isIn('/etc', destination) && !record.mounts.some((mount) => mount.destination === destination)
    if (isEtcFile && isIn(paths.containersDir, source)) continue
    if (!plainVolumes.includes(source) && !isIn(paths.taskFilesDir, source)) return undefined
    own.push(source)
  }
  for (const { path } of spec.linux.namespaces) if (path !== undefined && !isIn('/proc', path)) own.push(path)
  return startNamespaces.open([...new Set(own)])
}
