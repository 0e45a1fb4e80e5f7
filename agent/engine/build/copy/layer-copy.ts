import { lstatSync, readdirSync, type BigIntStats } from 'node:fs'
import { invalid } from '#base/errors.js'
import { TarType, type TarEntry } from '#base/tar/header.js'
import { tarEntry } from '#base/tar/writer.js'
import { TimeSlice } from '#base/time-slice.js'
import { HeldFolder, type Tree } from '../../snapshot/held-folder.js'
import { writeLayer, type LayerNode, type PresentLayer, type WrittenLayer } from '../../snapshot/layer-tree.js'
import { entryOf } from '../../snapshot/pack-file.js'
import { byteString, osPath, textOf, type ByteString } from '../../snapshot/paths.js'
import { copyAttributes, copyTarget, lookUp, parentMode } from './copy-target.js'
import { lengthOf, nodeOf, type EntryList } from './entry-list.js'
import { NewLayer } from './new-layer.js'
import { findSources, parentOf, pathBelow, type CopyOptions, type KeptFolder, type Skip } from './sources.js'

/** A source of COPY within an archive. */
export interface ListedSource {
  /** Its original name. */
  name: ByteString
  /** Set if `--parents` keeps them. */
  parents?: readonly KeptFolder[]
  list: EntryList
}

/** The sources of COPY: parts of archives, or the files that patterns match below a directory. */
export type LayerSources =
  | { archives: readonly string[]; listed: readonly ListedSource[] }
  | { from: string; patterns: readonly string[]; keepParents: boolean }

/** The destination of COPY if it makes a layer instead of changing a file system. */
export interface LayerTarget {
  /** The file system below the layer. It stays unchanged. */
  root: string
  /** The empty directory for the layer's files. */
  folder: string
  /** The layer's archive, which is created. */
  archivePath: string
  /** See `LayerTarget`. */
  present?: readonly PresentLayer[]
}

/** A thread has room for the names and attributes of this many files. More are copied one by one. */
const filesMax = 250_000

type CopyChange = (entry: TarEntry) => TarEntry

/**
 * Creates a layer with the files that COPY takes, and its archive, in one go: each file is read and written once. The
 * result is as if the files had been copied into the file system and its changes packed. Undefined for what needs that:
 * archives to unpack, files that replace directories, targets that are links to nothing, and more than `limit` files.
 * Throws `invalid`.
 */
export async function copyToLayer(
  sources: LayerSources,
  options: CopyOptions,
  { root, folder, archivePath, present }: LayerTarget,
  signal: AbortSignal,
  limit = filesMax,
): Promise<WrittenLayer | undefined> {
  using held = HeldFolder.open(root)
  const tree: Tree = { root: held, covers: new Map() }
  const change = copyAttributes(options)
  if ('listed' in sources && sources.listed.reduce((sum, { list }) => sum + lengthOf(list), 0) > limit) return undefined
  const read =
    'listed' in sources
      ? sources.listed.map(({ list, ...source }) => ({ ...source, node: nodeOf(list, change) }))
      : await readSources(sources, { skip: options.skip, change, left: limit }, signal)
  if (!read) return undefined
  if (options.unpack && read.some(({ node }) => node.entry.type === TarType.file)) return undefined
  const { path: target, wantsFolder } = copyTarget(
    tree,
    read.map(({ node, parents }) => ({ isFolder: node.children !== undefined, keepsParents: parents !== undefined })),
    options,
  )
  const layer = new NewLayer(byteString(root), { ...options.owner, mode: parentMode(options.chmod) })
  /** Creates a directory that keeps its attributes, unless it exists. */
  const keep = (path: ByteString, entry: TarEntry): void => {
    if (layer.typeAt(path) === undefined) layer.folder(path).entry = entry
  }
  for (const { name, parents, node } of read) {
    const above = pathBelow(target, parents)
    for (const [n, { mode, uid, gid }] of parents?.entries() ?? []) {
      const path = realPath(tree, pathBelow(target, parents?.slice(0, n + 1)))
      if (path === undefined) return undefined
      keep(path, change(tarEntry({ name: '', type: TarType.directory, mode, uid, gid })))
    }
    if (node.children) {
      const into = realPath(tree, parents ? pathBelow(above, [{ name }]) : above)
      if (into === undefined) return undefined
      if (parents && name !== '') keep(into, node.entry)
      // A directory that gets nothing stays out of the layer.
      if (node.children.size > 0 || layer.typeAt(into) === undefined) layer.merge(layer.folder(into), node, into)
    } else {
      if (options.skip?.(name)) continue
      const into = realPath(tree, wantsFolder ? above : parentOf(target))
      const newName = wantsFolder ? name : (target.split('/').at(-1) ?? name)
      if (into === undefined || layer.typeAt(`${into}/${newName}`) === TarType.directory) return undefined
      layer.folder(into).children?.set(newName, node)
    }
  }
  const source = 'archives' in sources ? { source: sources.archives } : {}
  return writeLayer(
    layer.root,
    { folder: byteString(folder), archivePath, ...(present && { present }), ...source },
    signal,
  )
}

/** The path with links resolved, as far as it exists. Undefined if it contains a link to nothing. */
function realPath(tree: Tree, path: ByteString): ByteString | undefined {
  const parts = path.split('/').filter((part) => part !== '')
  for (let exist = parts.length; ; exist--) {
    using resolved = lookUp(tree, parts.slice(0, exist).join('/'))
    if (!resolved) continue
    const missing = parts.slice(exist)
    if (!resolved.folder) throw invalid(`cannot copy to non-directory: /${textOf(parts.slice(0, exist).join('/'))}`)
    const [next] = missing
    if (next !== undefined && lstatSync(osPath(resolved.folder.child(next)), { throwIfNoEntry: false }))
      return undefined
    return [resolved.path === '/' ? '' : resolved.path, ...missing].join('/')
  }
}

interface ReadOptions {
  skip: Skip | undefined
  change: CopyChange
  /** How many files may still be read. */
  left: number
}

/** Reads the names and attributes of all files that the patterns match. Undefined if there are too many. */
async function readSources(
  { from, patterns, keepParents }: Extract<LayerSources, { from: string }>,
  options: ReadOptions,
  signal: AbortSignal,
): Promise<{ name: ByteString; parents?: readonly KeptFolder[]; node: LayerNode }[] | undefined> {
  using root = HeldFolder.open(from)
  const found = findSources({ root, covers: new Map() }, patterns, keepParents)
  const read = []
  try {
    for (const { name, parents, resolved } of found) {
      const path = `${byteString(from)}${resolved.path === '/' ? '' : resolved.path}`
      const node = await readNode(path, resolved.stat, options, signal)
      if (!node) return undefined
      read.push({ name, node, ...(parents && { parents }) })
    }
  } finally {
    for (const { resolved } of found) resolved[Symbol.dispose]()
  }
  return read
}

async function readNode(
  path: ByteString,
  stat: BigIntStats,
  options: ReadOptions,
  signal: AbortSignal,
): Promise<LayerNode | undefined> {
  const { skip, change } = options
  const slice = new TimeSlice()
  /** Files with several names, by their numbers. */
  const linked = new Map<string, LayerNode>()
  const nodeAt = (full: ByteString, found: BigIntStats): LayerNode | undefined => {
    const key = found.nlink > 1n && !found.isDirectory() ? `${found.dev}:${found.ino}` : undefined
    const known = key === undefined ? undefined : linked.get(key)
    if (known) return known
    const entry = entryOf('', full, found)
    if (!entry) return undefined
    const node: LayerNode = {
      entry: change(entry),
      ...(entry.type === TarType.file && { content: { path: full } }),
      ...(entry.type === TarType.directory && { children: new Map() }),
    }
    if (key !== undefined) linked.set(key, node)
    return node
  }
  const top = nodeAt(path, stat) ?? { entry: tarEntry({ name: '' }) }
  const todo: { node: LayerNode; below: ByteString }[] = top.children ? [{ node: top, below: '' }] : []
  for (let at = todo.pop(); at; at = todo.pop()) {
    const folder = at.below === '' ? path : `${path}/${at.below}`
    for (const bytes of readdirSync(osPath(folder), 'buffer')) {
      const name = bytes.toString('latin1')
      const below = at.below === '' ? name : `${at.below}/${name}`
      if (skip?.(below)) continue
      if (--options.left < 0) return undefined
      const full = `${folder}/${name}`
      const node = nodeAt(full, lstatSync(osPath(full), { bigint: true }))
      if (!node) continue
      at.node.children?.set(name, node)
      if (node.children) todo.push({ node, below })
      const pause = slice.pause()
      if (pause) await pause
      signal.throwIfAborted()
    }
  }
  return top
}
