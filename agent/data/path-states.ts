import { withTimeout, type Clock } from '#base/clock.js'
import { errnoOf, invalid, unavailable } from '#base/errors.js'
import type { VolumeFiles } from '#engine/volume/volume-files.js'
import { askedPathsMax, pathAnswerWithinMs, type PathState } from '#model/data/path-gap.js'

/** The part of the engine's `UserFiles` that looks at paths of the host. */
export interface HostPaths extends Pick<VolumeFiles, 'inspectFolder'> {
  find(path: string): Promise<{ isFolder: boolean } | undefined>
  findBelow(folder: string, path: string, part?: string): Promise<{ path: string }>
  isOnOwnDisk(path: string): Promise<boolean>
}

interface PathStateDeps {
  files: HostPaths
  clock: Clock
}

/** Examines each path on this host. A file server that hangs costs only the answers about its own paths. */
export function examinePaths(deps: PathStateDeps, paths: readonly string[]): Promise<PathState[]> {
  if (paths.length > askedPathsMax) throw invalid(`a question may have up to ${askedPathsMax} paths`)
  return Promise.all(
    paths.map((path) =>
      withTimeout(deps.clock, pathAnswerWithinMs, examine(deps, path), () => unavailable('no answer')).catch(
        (thrown: unknown): PathState => (errnoOf(thrown) === 'ENOTDIR' ? 'missing' : 'unknown'),
      ),
    ),
  )
}

async function examine({ files }: PathStateDeps, path: string): Promise<PathState> {
  const found = await files.find(path)
  if (!found) return 'missing'
  if (!found.isFolder) return 'file'
  const folder = await files.inspectFolder(path).catch((thrown: unknown) => {
    // A file server may keep root from listing a directory that the container's user can read.
    if (errnoOf(thrown) !== 'EACCES') throw thrown
  })
  if (folder?.isEmpty) return 'empty'
  return (await files.isOnOwnDisk(path)) ? 'directory' : 'share'
}
