import { lstatSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { conflict, invalid, StatusError, unavailable } from '#base/errors.js'
import { isHalfUnpacked } from '#engine/volume/packed/unpack.js'
import {
  exposedTree,
  packedFileTree,
  packedTree,
  plainTree,
  type StoredTree,
} from '#engine/volume/single-files/stored-tree.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'
import type { KeptPath } from '#model/backups/kept-read.js'
import { parseHeld } from '#model/backups/kept-set.js'
import { leftOutReasons } from '#model/backups/left-out.js'
import { BoundPaths, type BoundPathsDeps } from './bound-paths.js'
import { getStandbyVolume, type StandbyOriginDeps } from './standby-origin.js'

export interface FindTreeDeps extends BoundPathsDeps, StandbyOriginDeps {
  volumes: VolumeStore
  runningUsers(volume: string): string[]
}

export interface FoundTree {
  tree: StoredTree
  /**
   * Throws unless all that was read so far is of that moment. A reader holds nothing, because it must not delay a restore,
   * or a deletion on a full disk.
   */
  confirm(): void
}

/** Throws with the code `not-kept` if the data is gone. */
export async function findTree(deps: FindTreeDeps, wanted: KeptPath): Promise<FoundTree> {
  if (/^[^/]|\/\.{0,2}(\/|$)|\0/.test(wanted.path))
    throw invalid('the path within the data is not in its shortest form')
  const { kind, name } = parseHeld(wanted.heldAs)
  if (kind === 'set') return findInSet(deps.volumes, name, wanted.source.name)
  if (kind === 'layer') return findLayer(deps, name)
  if (kind === 'standby') return findInStandby(deps, wanted)
  return kind === 'volume' ? findVolume(deps, name) : findPath(deps, name, wanted.boundPaths)
}

async function findInSet({ kept }: VolumeStore, id: string, name: string): Promise<FoundTree> {
  const source = kept.require(id).sources.find((one) => one.name === name)
  if (!source) throw invalid(`the snapshot has no data of ${name} on this node`)
  const packed = kept.findPacked(id, source)
  const confirm = (): void => {
    kept.require(id)
    if (packed !== undefined && (kept.findPacked(id, source) === undefined || isHalfUnpacked(packed)))
      throw conflict('a restore has begun to unpack the snapshot: try again after it, or open the moment with --as')
  }
  confirm()
  if (packed !== undefined) return { tree: source.isFile ? await packedFileTree(packed) : packedTree(packed), confirm }
  if (source.keptAt !== undefined) return { tree: exposedTree(source.keptAt, source.isFile === true), confirm }
  return { tree: plainTree(kept.contentOf(id, source)), confirm }
}

/** The removal of its container renames it. */
function findLayer({ layers }: FindTreeDeps, containerId: string): FoundTree {
  const locate = (): string => must(layers, 'the host has containers').requireLeft(containerId)
  const folder = locate()
  const confirm = (): void => {
    if (locate() !== folder) throw unavailable('its container was removed during the read: try again')
  }
  return { tree: plainTree(folder), confirm }
}

function findInStandby(deps: FindTreeDeps, { heldAs, source }: KeptPath): FoundTree {
  const locate = (): string => getStandbyVolume(deps, heldAs, source.name).home
  return { tree: plainTree(join(deps.volumes.root, locate(), '_data')), confirm: locate }
}

function findVolume(deps: FindTreeDeps, name: string): FoundTree {
  const { volumes } = deps
  if (!volumes.has(name) || !volumes.isPlainFolder(name)) throw goneError(name)
  const confirmSame = watchInode(volumes.folder(name), name)
  const confirm = (): void => {
    if (!volumes.has(name)) throw goneError(name)
    confirmSame()
    if (deps.runningUsers(name).length > 0)
      throw conflict(`volume ${name} is in use, and could change while it is read: stop its container first`)
  }
  confirm()
  return { tree: plainTree(volumes.folder(name)), confirm }
}

async function findPath(deps: BoundPathsDeps, path: string, others: readonly string[]): Promise<FoundTree> {
  const place = await new BoundPaths(deps).examine(path, { paths: others, repository: '' })
  if (typeof place === 'string') throw conflict(`${path} cannot be read, because ${leftOutReasons[place]}`)
  const { realPath, kind, excluded } = place
  if (kind === 'missing') throw goneError(path)
  return { tree: exposedTree(realPath, kind === 'file', excluded), confirm: watchInode(realPath, path) }
}

/** The result throws once the path is gone, or leads to another file. */
function watchInode(path: string, name: string): () => void {
  const readInode = (): bigint | undefined => lstatSync(path, { bigint: true, throwIfNoEntry: false })?.ino
  const inode = readInode()
  return () => {
    if (inode === undefined || readInode() !== inode) throw goneError(name)
  }
}

const goneError = (name: string): Error =>
  new StatusError('notFound', `${name} is no longer there`, { errorCode: 'not-kept' })
