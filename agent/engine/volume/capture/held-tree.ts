import { closeSync, constants, fstatSync, openSync } from 'node:fs'
import { errnoOf, invalid } from '#base/errors.js'
import { openPathOnly } from '../../kernel/files.js'
import { folderBelow, HeldFolder } from '../../snapshot/held-folder.js'
import { osPath, textOf, type ByteString } from '../../snapshot/paths.js'
import { parentOf } from './changes.js'

export interface OpenFile extends Disposable {
  fd: number
}

/** Reaches the paths of a listing without following any link, so neither a container nor a peer can lead outside. */
export class HeldTree implements Disposable {
  private readonly root: HeldFolder
  private last: { path: ByteString; folder: HeldFolder } | undefined

  constructor(root: string) {
    this.root = HeldFolder.open(root)
  }

  /** A path for calls that do not follow links, valid until the next call. Throws `invalid` and `ENOENT`. */
  locate(path: ByteString): string | Buffer {
    if (path === '') return this.root.child('.')
    // A character above 255 would be cut to a byte, which may be a dot or a slash.
    if (/^[^/]|\/\.{0,2}(\/|$)|[\u0100-\uffff]/.test(path))
      throw invalid(`invalid path in a copy: ${JSON.stringify(path.slice(0, 200))}`)
    const parent = parentOf(path)
    if (this.last?.path !== parent) {
      const folder = folderBelow(this.root, parent.slice(1))
      if (!folder) throw missing(`${textOf(parent)} is not a directory`)
      this.last?.folder[Symbol.dispose]()
      this.last = { path: parent, folder }
    }
    return osPath(this.last.folder.child(path.slice(parent.length + 1)))
  }

  /** Throws `ENOENT` for anything but a regular file: even to open a device may have effects. */
  open(path: ByteString, flags: number = constants.O_RDONLY): OpenFile {
    const handle = openSync(this.locate(path), openPathOnly | constants.O_NOFOLLOW)
    try {
      if (!fstatSync(handle).isFile()) throw missing(`${textOf(path)} is not a regular file`)
      return openFile(`/proc/self/fd/${handle}`, flags)
    } finally {
      closeSync(handle)
    }
  }

  [Symbol.dispose](): void {
    this.last?.folder[Symbol.dispose]()
    this.root[Symbol.dispose]()
  }
}

/** Leaves the time of access as it is, if this user may. Fails with `EAGAIN` instead of waiting for a lease. */
export function openFile(path: string, flags: number): OpenFile {
  let fd: number
  try {
    fd = openSync(path, flags | constants.O_NONBLOCK | constants.O_NOATIME, 0o600)
  } catch (thrown) {
    if (errnoOf(thrown) !== 'EPERM') throw thrown
    fd = openSync(path, flags | constants.O_NONBLOCK, 0o600)
  }
  return { fd, [Symbol.dispose]: () => closeSync(fd) }
}

const missing = (message: string): Error => Object.assign(new Error(message), { code: 'ENOENT' })
