import { isInUserNamespace } from '../../kernel/own-users.js'
import type { OciSpec } from '../../runtime/bundle/spec.js'
import type { OciRuntime } from '../../runtime/oci-runtime.js'
import type { StartNamespace } from '../../runtime/start-namespaces.js'
import type { Container } from '../container.js'
import type { EngineContext } from '../context.js'

/** Whether `StartNamespaces` save time, and have all that the runtime needs. Others than crun may use any file. */
export function suitsStartNamespaces({ runtimes, settings, store }: EngineContext, runtime: OciRuntime): boolean {
  if (runtime !== runtimes.byDefault || !runtime.isCrun || isInUserNamespace()) return false
  return store.hasRunning(settings.manyContainers)
}

/**
 * A small mount namespace for the container's start, if all that it needs is known to be the daemon's own. Hooks may use
 * any file of the host, and a user's directory may be on a disk that does not answer.
 */
export function openStartNamespace(
  context: EngineContext,
  { record }: Container,
  runtime: OciRuntime,
  spec: OciSpec,
): StartNamespace | undefined {
  const { paths, startNamespaces, volumes } = context
  if (!suitsStartNamespaces(context, runtime)) return undefined
  if (spec.hooks || spec.linux.rootfsPropagation || record.state.idMapping) return undefined

  const plainVolumes = record.mounts.flatMap(({ type, name, source }) =>
    type === 'volume' && name !== undefined && volumes.isPlainFolder(name) ? [source] : [],
  )
  const isIn = (folder: string, path: string): boolean => path.startsWith(`${folder}/`)
  const own = [spec.root.path]
  for (const { destination, type, source = '', options = [] } of spec.mounts) {
    if (type !== 'bind' && !options.some((option) => /^r?bind$/.test(option))) continue
    // These are plain files in a directory that every start has.
    const isEtcFile = isIn('/etc', destination) && !record.mounts.some((mount) => mount.destination === destination)
    if (isEtcFile && isIn(paths.containersDir, source)) continue
    if (!plainVolumes.includes(source) && !isIn(paths.taskFilesDir, source)) return undefined
    own.push(source)
  }
  for (const { path } of spec.linux.namespaces) if (path !== undefined && !isIn('/proc', path)) own.push(path)
  return startNamespaces.open([...new Set(own)])
}
