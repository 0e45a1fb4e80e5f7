import { opendirSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { errnoOf } from '#base/errors.js'
import { getOrCreate } from '#base/get-or-create.js'
import type { StackFile } from '../load.js'
import { isPlaceholder } from './file-names.js'
import { isWithin, writtenPath, type BoundPath, type PathMount } from './project-path.js'

type Binds = Pick<StackFile, 'services' | 'localBinds'>

/** Directories that have nothing but more directories and placeholders below this depth count as having files. */
const skeletonLevelsMax = 8

/** The binds whose sources depend on where the project is or who deploys it, and those that `named` has. */
export function listLocalBinds({ services, localBinds }: Binds, named: readonly string[]): PathMount[] {
  return Object.entries(services).flatMap(([service, { volumes = [] }]) =>
    volumes.flatMap(({ type, source = '', target = '', read_only: readOnly = false }) =>
      type === 'bind' && (localBinds.has(source) || named.includes(resolve(source)))
        ? [{ service, source, target, readOnly }]
        : [],
    ),
  )
}

/** Each path once, however its mounts spell it, and each directory before what is in it. `root` is a real path. */
export function findBoundPaths(
  file: Binds & Pick<StackFile, 'folder'>,
  named: readonly string[],
  root: string,
): BoundPath[] {
  const paths = new Map<string, BoundPath>()
  for (const mount of listLocalBinds(file, named)) {
    const place = locate(resolve(mount.source), file.localBinds.get(mount.source), file.folder, root)
    getOrCreate(paths, place.written, () => ({ ...place, ...examine(place.real), mounts: [] })).mounts.push(mount)
  }
  return [...paths.values()].sort((a, b) => (a.real < b.real ? -1 : 1))
}

/** `spelled` is the source as the file has it, unless that is absolute. */
function locate(
  path: string,
  spelled: string | undefined,
  folder: string,
  root: string,
): Pick<BoundPath, 'written' | 'path' | 'real' | 'place'> {
  const [real, realFolder] = [realPathOf(path), realPathOf(folder)]
  if (spelled === undefined) return { written: path, path, real, place: 'host' }
  // A followed commit has no home directory, so its `~` stays in the path.
  if (spelled.startsWith('~') && (!isWithin(path, folder) || isWithin(path, join(folder, '~'))))
    return { written: spelled.replace(/(?<=.)\/+$/, ''), path, real, place: 'host' }
  const written = writtenPath(path, folder)
  if (!isWithin(real, root))
    return { written, path, real, place: isWithin(resolve(realFolder, written), root) ? 'link' : 'outside' }
  // A link within the project, or another letter case, is one more spelling of its target.
  const own = writtenPath(real, realFolder)
  return { written: own, path: own === written ? path : real, real, place: 'project' }
}

/** Resolves the links in a path. A part of it that does not exist stays as it is. */
export function realPathOf(path: string): string {
  try {
    return realpathSync.native(path)
  } catch {
    return dirname(path) === path ? path : join(realPathOf(dirname(path)), basename(path))
  }
}

function examine(path: string): Pick<BoundPath, 'found' | 'contents'> {
  try {
    const stat = statSync(path)
    if (stat.isDirectory()) return { found: 'directory', contents: findContents(path, 0) }
    return { found: stat.isFile() ? 'file' : 'other', contents: 'none' }
  } catch (thrown) {
    // A container's user often keeps others out of its data.
    const isClosed = errnoOf(thrown) === 'EACCES' || errnoOf(thrown) === 'EPERM'
    return isClosed ? { found: 'directory', contents: 'files' } : { found: 'missing', contents: 'none' }
  }
}

function findContents(path: string, level: number): BoundPath['contents'] {
  if (level > skeletonLevelsMax) return 'files'
  let contents: BoundPath['contents'] = 'none'
  const folder = opendirSync(path)
  try {
    for (let entry = folder.readSync(); entry; entry = folder.readSync()) {
      const isFile = entry.isDirectory()
        ? findContents(join(path, entry.name), level + 1) === 'files'
        : !isPlaceholder(entry.name)
      if (isFile) return 'files'
      if (entry.isDirectory()) contents = 'directories'
      else if (contents === 'none') contents = 'placeholders'
    }
    return contents
  } finally {
    folder.closeSync()
  }
}
