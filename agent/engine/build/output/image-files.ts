import { createReadStream, lstatSync } from 'node:fs'
import { internal, invalid, kindOf } from '#base/errors.js'
import { TimeSlice } from '#base/time-slice.js'
import type { BuiltFile } from '#model/builds/built-file.js'
import { entryOf } from '../../snapshot/pack-file.js'
import { HeldFolder, resolveInTree, type Tree } from '../../snapshot/held-folder.js'
import { packResolvedPath, setTime } from '../../snapshot/pack.js'
import { osPath, textOf, type ByteString } from '../../snapshot/paths.js'
import { TarType, type TarEntry } from '#base/tar/header.js'
import type { HeldFiles } from '../copy/copy-source.js'

/** Each directory on the path is an open file. */
const foldersDeepMax = 256

const kinds = {
  [TarType.file]: 'file',
  [TarType.link]: 'hardlink',
  [TarType.symlink]: 'symlink',
  [TarType.directory]: 'directory',
  [TarType.character]: 'character',
  [TarType.block]: 'block',
  [TarType.fifo]: 'pipe',
} as const satisfies Record<TarType, BuiltFile['kind']>

/** The files of an image that does not change, to export the result of a build without the image. */
export class ImageFiles implements AsyncDisposable {
  private readonly tree: Tree
  private disposed = false

  /** Takes ownership of `held`. With `timeMs`, all files have this time. They are in `folder` if it is not ''. */
  constructor(
    private readonly held: HeldFiles,
    private readonly signal: AbortSignal,
    private readonly timeMs?: number,
    private readonly folder: string = '',
  ) {
    this.tree = { root: HeldFolder.open(held.root), covers: new Map() }
  }

  /**
   * All files: directories before their content, sorted by the bytes of their names. Throws `invalid` for a name that
   * is not UTF-8.
   */
  async *entries(): AsyncGenerator<BuiltFile, void, undefined> {
    const slice = new TimeSlice()
    const linked = new Map<string, ByteString>()
    const levels: { folder: HeldFolder; path: ByteString; names: ByteString[] }[] = [
      { folder: this.tree.root, path: this.folder, names: listNamesDescending(this.tree.root) },
    ]
    try {
      if (this.folder !== '') {
        this.requireOpen()
        const own = this.tree.root.child('.')
        const stat = lstatSync(osPath(own), { bigint: true })
        setTime(stat, this.timeMs)
        const entry = entryOf(this.folder, own, stat)
        if (entry) yield fileOf(entry)
      }
      for (let at = levels.at(-1); at; at = levels.at(-1)) {
        const next = at.names.pop()
        if (next === undefined) {
          const done = levels.pop()
          if (levels.length > 0) done?.folder[Symbol.dispose]()
          continue
        }
        const pause = slice.pause()
        if (pause) await pause
        this.requireOpen()
        const path = at.path === '' ? next : `${at.path}/${next}`
        const full = at.folder.child(next)
        const stat = lstatSync(osPath(full), { bigint: true })
        setTime(stat, this.timeMs)
        const entry = entryOf(path, full, stat)
        if (!entry) continue
        if (entry.type === TarType.directory) {
          if (levels.length >= foldersDeepMax)
            throw invalid(`${textOf(path)} is more than ${foldersDeepMax} directories deep`)
          const folder = at.folder.folder(next)
          levels.push({ folder, path, names: listNamesDescending(folder) })
        } else if (stat.nlink > 1n) {
          const key = `${stat.dev}:${stat.ino}`
          const first = linked.get(key)
          if (first === undefined) linked.set(key, path)
          else {
            yield fileOf({ ...entry, type: TarType.link, linkName: first, size: 0 })
            continue
          }
        }
        yield fileOf(entry)
      }
    } finally {
      for (const { folder } of levels.slice(1)) folder[Symbol.dispose]()
    }
  }

  /** The content of a file, by its path from `entries`. */
  async *read(path: string): AsyncGenerator<Uint8Array, void, undefined> {
    this.requireOpen()
    using resolved = resolveInTree(this.tree, this.ownPath(path), false)
    if (resolved.leaf === undefined || !resolved.stat.isFile()) throw invalid(`${path} is not a file`)
    const file = createReadStream(osPath(resolved.leaf), { highWaterMark: 256 * 1024 })
    for await (const chunk of file as AsyncIterable<Buffer>) {
      this.signal.throwIfAborted()
      yield chunk
    }
  }

  /** Whether `read` would find a file at a path. */
  hasFile(path: string): boolean {
    this.requireOpen()
    if (this.folder !== '' && !path.startsWith(`${this.folder}/`)) return false
    try {
      using resolved = resolveInTree(this.tree, this.ownPath(path), false)
      return resolved.leaf !== undefined && resolved.stat.isFile()
    } catch (thrown) {
      if (kindOf(thrown) === 'notFound') return false
      throw thrown
    }
  }

  /** All files as a tar archive. */
  async *archive(): AsyncGenerator<Uint8Array, void, undefined> {
    this.requireOpen()
    using resolved = resolveInTree(this.tree, '/', false)
    for await (const chunk of packResolvedPath(this.tree, resolved, this.folder, undefined, this.timeMs)) {
      this.signal.throwIfAborted()
      yield chunk
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.disposed = true
    this.tree.root[Symbol.dispose]()
    await this.held[Symbol.asyncDispose]()
  }

  private ownPath(path: string): ByteString {
    return Buffer.from(this.folder === '' ? path : path.slice(this.folder.length + 1)).toString('latin1')
  }

  /** The number of a closed descriptor may belong to another file. */
  private requireOpen(): void {
    this.signal.throwIfAborted()
    if (this.disposed) throw internal('the files of the image were already released')
  }
}

function listNamesDescending(folder: HeldFolder): ByteString[] {
  return folder.names().sort().reverse()
}

function fileOf({ name, linkName, type, mode, uid, gid, size, mtimeSeconds, device, xattrs }: TarEntry): BuiltFile {
  return {
    path: requireUtf8(name),
    kind: kinds[type],
    mode,
    uid,
    gid,
    size,
    modifiedMs: mtimeSeconds * 1000,
    target: requireUtf8(linkName),
    device,
    xattrs,
  }
}

/** The protocol needs paths as text. */
function requireUtf8(path: ByteString): string {
  const text = textOf(path)
  if (Buffer.from(text).toString('latin1') !== path)
    throw invalid(`the name ${JSON.stringify(text)} is not UTF-8: take the files as an archive (type=tar)`)
  return text
}
