import { lstatSync, readdirSync, type BigIntStats } from 'node:fs'
import { ignoreVanished } from './pack-file.js'
import { byteString, osPath, type ByteString } from './paths.js'
import { TarError } from '#base/tar/header.js'
import { SharedTree } from './tree-paths.js'

/**
 * The files below a directory, for reading while a container changes them. Links that the container creates are not
 * followed, and what disappears counts as missing. Paths are relative to the directory, and '' is the directory itself.
 */
export class ChangingTree implements Disposable {
  private readonly paths: SharedTree

  /** Throws like `openSync` if there is no such directory. */
  constructor(folder: string) {
    this.paths = new SharedTree(byteString(folder))
  }

  /** A path for calls that do not follow links. Valid until the next call. */
  hostPath(path: ByteString): ByteString | undefined {
    return readIfPresent(() => this.paths.of(path))
  }

  /** The path of a directory, to append names to. Valid until the next call. */
  folder(path: ByteString): ByteString | undefined {
    return readIfPresent(() => this.paths.folder(path))
  }

  stat(path: ByteString): BigIntStats | undefined {
    const hostPath = this.hostPath(path)
    return hostPath === undefined ? undefined : lstatSync(osPath(hostPath), { bigint: true, throwIfNoEntry: false })
  }

  /** Empty if it is not a directory. */
  names(path: ByteString): ByteString[] {
    const folder = this.folder(path)
    const names = folder === undefined ? undefined : ignoreVanished(() => readdirSync(osPath(folder), 'buffer'))
    return names?.map((name) => name.toString('latin1')) ?? []
  }

  [Symbol.dispose](): void {
    this.paths[Symbol.dispose]()
  }
}

function readIfPresent(read: () => string | Buffer): ByteString | undefined {
  try {
    const path = ignoreVanished(read)
    return typeof path === 'string' ? path : path?.toString('latin1')
  } catch (thrown) {
    // A link or file has replaced the directory.
    if (thrown instanceof TarError) return undefined
    throw thrown
  }
}
