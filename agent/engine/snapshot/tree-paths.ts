import { errnoOf } from '#base/errors.js'
import { HeldFolder } from './held-folder.js'
import { osPath, type ByteString } from './paths.js'
import { TarError } from '#base/tar/header.js'
import { quoteEntryName } from '#base/tar/reader.js'

/**
 * Paths for the kernel to what is below a directory. They are relative to it, and must not contain links. '' is the
 * directory.
 */
export interface TreePaths extends Disposable {
  /** For calls that do not follow a link at the end. */
  of(path: ByteString): string | Buffer
  /** For calls that would follow a link: the path must be a directory. Throws like `openSync` if it does not exist. */
  folder(path: ByteString): string | Buffer
  /** The directory with everything below it is being removed. */
  forget(path: ByteString): void
}

/** For a directory to which nobody else writes. */
export class PrivateTree implements TreePaths {
  private readonly root: ByteString

  constructor(root: ByteString) {
    this.root = root.endsWith('/') ? root.slice(0, -1) : root
  }

  of(path: ByteString): string | Buffer {
    return osPath(path === '' ? this.root : `${this.root}/${path}`)
  }

  folder(path: ByteString): string | Buffer {
    return this.of(path)
  }

  forget(): void {
    // Nothing is cached.
  }

  [Symbol.dispose](): void {
    // Nothing is open.
  }
}

/** The number of open directories besides the root. The last used ones stay open. */
const heldMax = 32

/**
 * For a directory to which others may write, such as a shared volume. Each directory on the path is opened from its
 * parent and kept open, so that replacing it with a link has no effect. Throws `TarError` then.
 */
export class SharedTree implements TreePaths {
  private readonly root: HeldFolder
  /** The last used directory is at the end. */
  private readonly held = new Map<ByteString, HeldFolder>()

  constructor(root: ByteString) {
    this.root = HeldFolder.open(osPath(root))
  }

  of(path: ByteString): string | Buffer {
    if (path === '') return this.folder('')
    this.trim()
    const { above, name } = splitPath(path)
    return osPath(this.hold(above).child(name))
  }

  folder(path: ByteString): string | Buffer {
    this.trim()
    return osPath(this.hold(path).child('.'))
  }

  forget(path: ByteString): void {
    for (const [known, folder] of this.held)
      if (known === path || known.startsWith(`${path}/`)) this.release(known, folder)
  }

  [Symbol.dispose](): void {
    for (const [known, folder] of this.held) this.release(known, folder)
    this.root[Symbol.dispose]()
  }

  private hold(path: ByteString): HeldFolder {
    if (path === '') return this.root
    const known = this.held.get(path)
    if (known) {
      this.held.delete(path)
      this.held.set(path, known)
      return known
    }
    const { above, name } = splitPath(path)
    const folder = this.open(this.hold(above), name, path)
    this.held.set(path, folder)
    return folder
  }

  /** Called before directories are opened, never during a call, because the last path is still in use. */
  private trim(): void {
    for (const [path, folder] of this.held) {
      if (this.held.size <= heldMax) return
      this.release(path, folder)
    }
  }

  private open(above: HeldFolder, name: ByteString, path: ByteString): HeldFolder {
    try {
      return above.folder(name)
    } catch (thrown) {
      const code = errnoOf(thrown)
      if (code === 'ELOOP' || code === 'ENOTDIR')
        throw new TarError(`${quoteEntryName(path)} is not a directory any more: others write to it at the same time`)
      throw thrown
    }
  }

  private release(path: ByteString, folder: HeldFolder): void {
    this.held.delete(path)
    folder[Symbol.dispose]()
  }
}

function splitPath(path: ByteString): { above: ByteString; name: ByteString } {
  const slash = path.lastIndexOf('/')
  return slash < 0 ? { above: '', name: path } : { above: path.slice(0, slash), name: path.slice(slash + 1) }
}
