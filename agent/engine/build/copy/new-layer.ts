import { lstatSync, readdirSync } from 'node:fs'
import { invalid } from '#base/errors.js'
import { TarType, type TarEntry } from '#base/tar/header.js'
import { tarEntry } from '#base/tar/writer.js'
import type { LayerNode } from '../../snapshot/layer-tree.js'
import { entryOf } from '../../snapshot/pack-file.js'
import { osPath, textOf, type ByteString } from '../../snapshot/paths.js'

/**
 * The files of a new layer on top of a file system, which stays unchanged. Paths are relative to the root, without links.
 * Like BuildKit, it refuses to replace a directory by something else, and the reverse: a `bin/` over the link `/bin`
 * would take the shell away.
 */
export class NewLayer {
  readonly root: LayerNode
  /** The paths of directories that exist below. */
  private readonly below = new Map<LayerNode, ByteString>()
  private readonly names = new Map<LayerNode, ReadonlySet<ByteString>>()

  /** `newFolder` has the owner and mode of directories that are created on the way. */
  constructor(
    lower: ByteString,
    private readonly newFolder: Pick<TarEntry, 'uid' | 'gid' | 'mode'>,
  ) {
    this.root = { entry: tarEntry({ name: '', type: TarType.directory }), children: new Map() }
    this.below.set(this.root, lower)
  }

  /** Undefined if there is nothing at this path. */
  typeAt(path: ByteString): TarType | undefined {
    let node: LayerNode | undefined = this.root
    const parts = partsOf(path)
    for (const [n, part] of parts.entries()) {
      const next: LayerNode | undefined = node.children?.get(part)
      if (next) {
        node = next
        continue
      }
      const lower = this.below.get(node)
      if (lower === undefined) return undefined
      const stat = lstatSync(osPath([lower, ...parts.slice(n)].join('/')), { throwIfNoEntry: false })
      if (!stat) return undefined
      return stat.isDirectory() ? TarType.directory : stat.isSymbolicLink() ? TarType.symlink : TarType.file
    }
    return node.entry.type
  }

  /** The directory at this path, which is created if necessary. Throws `invalid` if something else is there. */
  folder(path: ByteString): LayerNode {
    let node = this.root
    let at = ''
    for (const part of partsOf(path)) {
      at = `${at}/${part}`
      const next = node.children?.get(part) ?? this.folderBelow(node, part, at) ?? this.newFolderNode()
      if (!next.children) throw noFolder(at)
      node.children?.set(part, next)
      node = next
    }
    return node
  }

  /** Adds everything in `from` to a directory at `path`. Throws `invalid`. */
  merge(into: LayerNode, from: LayerNode, path: ByteString): void {
    for (const [name, node] of from.children ?? []) {
      const at = `${path}/${name}`
      const present = into.children?.get(name) ?? (node.children && this.folderBelow(into, name, at))
      if (!node.children) {
        if (present?.children || (!present && this.hasFolder(into, name)))
          throw invalid(`cannot replace to directory ${at.replace(/^\/*/, '/')} with file`)
        into.children?.set(name, node)
      } else if (!present) {
        into.children?.set(name, node)
      } else {
        if (!present.children) throw noFolder(at)
        const xattrs = new Map([...present.entry.xattrs, ...node.entry.xattrs])
        present.entry = { ...node.entry, xattrs }
        into.children?.set(name, present)
        this.merge(present, node, at)
      }
    }
  }

  private newFolderNode(): LayerNode {
    return { entry: tarEntry({ name: '', type: TarType.directory, ...this.newFolder }), children: new Map() }
  }

  /**
   * A directory of the lower file system. Undefined if it has nothing there. Throws `invalid` if it is something else.
   */
  private folderBelow(parent: LayerNode, name: ByteString, shown: ByteString): LayerNode | undefined {
    if (!this.namesBelow(parent).has(name)) return undefined
    const path = `${this.below.get(parent)}/${name}`
    const stat = lstatSync(osPath(path), { bigint: true })
    const entry = stat.isDirectory() ? entryOf('', path, stat) : undefined
    if (!entry) throw noFolder(shown)
    const node: LayerNode = { entry, children: new Map(), inherits: path }
    this.below.set(node, path)
    return node
  }

  private hasFolder(parent: LayerNode, name: ByteString): boolean {
    return this.namesBelow(parent).has(name) && lstatSync(osPath(`${this.below.get(parent)}/${name}`)).isDirectory()
  }

  private namesBelow(node: LayerNode): ReadonlySet<ByteString> {
    const known = this.names.get(node)
    if (known) return known
    const path = this.below.get(node)
    const found = path === undefined ? [] : readdirSync(osPath(path), 'buffer')
    const names = new Set(found.map((name) => name.toString('latin1')))
    this.names.set(node, names)
    return names
  }
}

function noFolder(path: ByteString): Error {
  return invalid(`cannot copy to non-directory: ${textOf(path.replace(/^\/*/, '/'))}`)
}

function partsOf(path: ByteString): ByteString[] {
  return path.split('/').filter((part) => part !== '')
}
