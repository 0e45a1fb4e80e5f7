import { invalid, kindOf } from '#base/errors.js'
import { TarType, type TarEntry } from '#base/tar/header.js'
import { resolveInTree, type ResolvedPath, type Tree } from '../../snapshot/held-folder.js'
import { byteString, type ByteString } from '../../snapshot/paths.js'
import { octalMode, parseChmod } from './chmod.js'
import type { CopyOptions } from './sources.js'

/** The destination of COPY. */
export interface CopyTarget {
  /** Relative to the root. '' is the root. */
  path: ByteString
  /** Whether it is a directory for the sources, and not the name of a copied file. */
  wantsFolder: boolean
}

/** Decides whether a target is a directory, as BuildKit does. Throws `invalid` if it cannot be one. */
export function copyTarget(
  tree: Tree,
  sources: readonly { isFolder: boolean; keepsParents: boolean }[],
  { target, several }: Pick<CopyOptions, 'target' | 'several'>,
): CopyTarget {
  const path = byteString(target)
    .split('/')
    .filter((part) => part !== '' && part !== '.')
    .join('/')
  using present = lookUp(tree, path)
  const isFolder = present?.folder !== undefined
  const wantsFolder =
    /\/\.?$/.test(target) ||
    isFolder ||
    sources.some(({ keepsParents }) => keepsParents) ||
    // The first directory is the destination of what follows.
    ((several || sources.length > 1) && !present && sources[0]?.isFolder === true)
  if (several && !wantsFolder)
    throw invalid(
      'When using COPY with more than one source file, the destination must be a directory and end with a /',
    )
  if (present && !isFolder && (wantsFolder || sources.some((source) => source.isFolder)))
    throw invalid(`cannot copy to non-directory: ${target}`)
  // A file goes where a link leads.
  const followed = present && !isFolder ? present.path.replace(/^\/+/, '') : path
  return { path: followed, wantsFolder }
}

/** Returns a function that gives copied files their owner and mode. */
export function copyAttributes({
  owner,
  keepOwners = false,
  chmod = '',
}: Pick<CopyOptions, 'owner' | 'keepOwners' | 'chmod'>): (entry: TarEntry) => TarEntry {
  const changeMode = chmod === '' ? undefined : parseChmod(chmod)
  return (entry) => {
    if (!keepOwners) Object.assign(entry, owner)
    if (changeMode && entry.type !== TarType.symlink)
      entry.mode = changeMode(entry.mode, entry.type === TarType.directory)
    return entry
  }
}

/** The mode of directories on the way. As in BuildKit, they have a mode that is given as a number. */
export function parentMode(chmod = ''): number {
  return octalMode(chmod) ?? 0o755
}

/** The file or directory at this path, with links followed. Undefined if there is nothing. */
export function lookUp(tree: Tree, path: ByteString): ResolvedPath | undefined {
  try {
    return resolveInTree(tree, path, true)
  } catch (thrown) {
    if (kindOf(thrown) === 'notFound') return undefined
    throw thrown
  }
}
