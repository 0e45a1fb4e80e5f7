import { closeSync, constants, lstatSync, openSync, readdirSync, readlinkSync, type BigIntStats } from 'node:fs'
import { join, resolve } from 'node:path'
import { must } from '#base/assert.js'
import { errnoOf, invalid, notFound } from '#base/errors.js'
import type { IdMapping } from '#model/containers/id-mapping.js'
import { byteString, osPath, textOf, type ByteString } from './paths.js'
import { linksMax } from './resolve-in-root.js'

/** Each directory of a path is an open descriptor. */
const foldersDeepMax = 256

/**
 * An open directory. Its content is reached through the descriptor (`/proc/self/fd/N/name`), so a process in a
 * container cannot replace the directory between two steps.
 */
export class HeldFolder implements Disposable {
  private constructor(private readonly fd: number) {}

  /** Follows links within `path`, so use it only for the host's own paths. */
  static open(path: string | Buffer): HeldFolder {
    return new HeldFolder(openSync(path, constants.O_RDONLY | constants.O_DIRECTORY))
  }

  /** A directory in this one. Throws `ENOTDIR` or `ELOOP` for anything else, including links. */
  folder(name: ByteString): HeldFolder {
    return new HeldFolder(
      openSync(osPath(this.child(name)), constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW),
    )
  }

  /** The path of a file in this directory, or with `.` of the directory itself, for calls that do not follow links. */
  child(name: ByteString): ByteString {
    return `/proc/self/fd/${this.fd}/${name}`
  }

  names(): ByteString[] {
    return readdirSync(this.child('.'), 'buffer').map((name) => name.toString('latin1'))
  }

  [Symbol.dispose](): void {
    closeSync(this.fd)
  }
}

/** A file system from a container's view. */
export interface Tree {
  root: HeldFolder
  /** Files that cover others without being mounted: absolute paths in the container to paths of the host. */
  covers: ReadonlyMap<ByteString, string>
  /** The users of its files, if they are others on the host. */
  users?: IdMapping
  /** Whether its archives have holes, fractions of seconds and all extended attributes. */
  isExact?: boolean
  /** Called with each path before it is used. May throw. */
  approach?: (path: string) => void
  /** Called for a link that leads above the root. Throws. Without it, such a link ends at the root. */
  refuseEscape?: () => never
}

/** The result of a path lookup in a tree. */
export interface ResolvedPath extends Disposable {
  /** The absolute path in the tree, with links resolved except in its last part. The root is `/`. */
  path: ByteString
  stat: BigIntStats
  /** Set for a directory. */
  folder?: HeldFolder
  /** Set for any other file: a path for calls that do not follow links, valid while the result is held. */
  leaf?: ByteString
}

/**
 * Looks up a path in a tree. Links are resolved with the tree's root as `/`, so none leads outside. `follow` applies to
 * the last part. Throws `notFound`, and `invalid` for a loop of links.
 */
export function resolveInTree(tree: Tree, path: ByteString, follow: boolean): ResolvedPath {
  const held: { folder: HeldFolder; name: ByteString }[] = []
  const release = (): void => {
    for (const { folder } of held.splice(0)) folder[Symbol.dispose]()
  }
  const pending = path
    .split('/')
    .filter((part) => part !== '' && part !== '.')
    .reverse()
  let links = 0
  try {
    for (let part = pending.pop(); part !== undefined; part = pending.pop()) {
      if (part === '' || part === '.') continue
      if (part === '..') {
        if (held.length === 0) tree.refuseEscape?.()
        held.pop()?.folder[Symbol.dispose]()
        continue
      }
      const here = held.at(-1)?.folder ?? tree.root
      const at = `${held.map(({ name }) => `/${name}`).join('')}/${part}`
      const cover = tree.covers.get(at)
      const full = cover === undefined ? here.child(part) : Buffer.from(cover).toString('latin1')
      tree.approach?.(textOf(at))
      const stat = statOf(full)
      if (!stat) throw notFoundError(path)
      if (stat.isSymbolicLink() && (follow || pending.length > 0)) {
        if (++links > linksMax) throw invalid(`too many symbolic links in ${textOf(path)}`)
        const target = readlinkSync(osPath(full), 'buffer').toString('latin1')
        if (target.startsWith('/')) {
          tree.refuseEscape?.()
          release()
        }
        pending.push(...target.split('/').reverse())
        continue
      }
      if (!stat.isDirectory()) {
        if (pending.some((more) => more !== '' && more !== '.')) throw notFoundError(path)
        return { path: at, stat, leaf: full, [Symbol.dispose]: release }
      }
      if (held.length >= foldersDeepMax)
        throw invalid(`${textOf(path)} is more than ${foldersDeepMax} directories deep`)
      held.push({ folder: cover === undefined ? here.folder(part) : HeldFolder.open(cover), name: part })
    }
    const folder = held.at(-1)?.folder ?? tree.root
    const stat = lstatSync(folder.child('.'), { bigint: true })
    return { path: held.map(({ name }) => `/${name}`).join('') || '/', stat, folder, [Symbol.dispose]: release }
  } catch (thrown) {
    release()
    const code = errnoOf(thrown)
    // A process changed it during the lookup.
    if (code === 'ENOENT' || code === 'ENOTDIR' || code === 'ELOOP') throw notFoundError(path)
    throw thrown
  }
}

/**
 * Looks up `path` below the host's directory `root`, with `root` as `/` for links, and then `part` below that, whose
 * links must not lead out of it. Throws like `resolveInTree`, and `invalid` for such a link.
 */
export function resolveBelow(root: string, path: string, part = ''): ResolvedPath {
  const held: Disposable[] = []
  const release = (): void => {
    for (const one of held.splice(0)) one[Symbol.dispose]()
  }
  const hold = <T extends Disposable>(one: T): T => {
    held.push(one)
    return one
  }
  try {
    const base = hold(resolveInTree({ root: hold(HeldFolder.open(root)), covers: new Map() }, byteString(path), true))
    if (part === '') return { ...base, [Symbol.dispose]: release }
    if (!base.folder) throw notFoundError(byteString(part))
    const refuseEscape = (): never => {
      const shown = resolve(root, `.${textOf(base.path)}`)
      throw invalid(`path concatenation escapes the base directory, base: ${shown}, subpath: ${part}`)
    }
    const found = hold(resolveInTree({ root: base.folder, covers: new Map(), refuseEscape }, byteString(part), true))
    return { ...found, path: join(base.path, found.path), [Symbol.dispose]: release }
  } catch (thrown) {
    release()
    throw thrown
  }
}

/** A directory below another, without links in `path` ('' is the directory itself). Undefined if there is none. */
export function folderBelow(root: HeldFolder, path: ByteString): HeldFolder | undefined {
  let at = root.folder('.')
  for (const part of path === '' ? [] : path.split('/')) {
    const above = at
    try {
      at = above.folder(part)
    } catch (thrown) {
      if (['ENOENT', 'ENOTDIR', 'ELOOP'].includes(errnoOf(thrown) ?? '')) return undefined
      throw thrown
    } finally {
      above[Symbol.dispose]()
    }
  }
  return at
}

/** A path for calls that do not follow links, valid while the result is held. */
export function pathOf({ folder, leaf }: ResolvedPath): ByteString {
  return folder?.child('.') ?? must(leaf, 'a resolved path is a directory or in one')
}

const notFoundError = (path: ByteString) => notFound(`no such file or directory: ${textOf(path)}`)

function statOf(path: ByteString): BigIntStats | undefined {
  return lstatSync(osPath(path), { bigint: true, throwIfNoEntry: false })
}
