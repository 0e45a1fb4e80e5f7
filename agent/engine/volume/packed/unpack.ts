/** Turns a packed tree into plain files again. */
import { constants } from 'node:fs'
import { mkdir, rename, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { singleFileName } from '#model/backups/directory-name.js'
import { syncFolder } from '#sys/atomic-file.js'
import { removeTree } from '#sys/remove-tree.js'
import { syncFileSystem } from '../../kernel/files.js'
import type { ByteString } from '../../snapshot/paths.js'
import { applyChanges } from '../capture/apply-changes.js'
import { chunkBytes } from '../capture/blocks.js'
import { typeOf, type Change } from '../capture/changes.js'
import type { ListedEntry } from '../capture/listing.js'
import { exists } from '../directory-swap.js'
import { listCovered } from './extents.js'
import { readExtents } from './pack-files.js'
import { checkPacks, listPacks, packPath, readEntries, readIndex } from './packed-tree.js'

/** The parts of a tree that one reading of its listing makes. */
interface Parts {
  /** All names, and files of their full size without data. */
  names?: boolean
  hasPack?: (pack: number) => boolean
  attributes?: boolean
}

interface UnpackOptions {
  /** Set if the tree stands for one bound file. */
  isFile?: boolean | undefined
  signal: AbortSignal
  /** Gets the length of each piece of data. */
  onBytes?: ((bytes: number) => void) | undefined
}

/** Makes the directory `target`, without waiting for the disk. */
export async function unpackTree(folder: string, target: string, options: UnpackOptions): Promise<void> {
  checkPacks(folder, await readIndex(folder))
  await mkdir(target, { mode: 0o700 })
  const changes = listChanges(folder, { names: true, hasPack: () => true, attributes: true }, options)
  await applyChanges(target, changes, { writesEarly: true })
}

/** Whether `unpackInPlace` has begun to use up the tree. Only that function can then read it. */
export const isHalfUnpacked = (folder: string): boolean => exists(unfinishedOf(folder))
const unfinishedOf = (folder: string): string => join(dirname(folder), '_unpacking')

/**
 * Replaces a packed tree with the directory `target` beside it, and needs room for only one pack. It deletes each pack once
 * its data is durable in the files. So after a crash, the packs that are left are the work that is left. `findRoom` returns
 * how much may be written, which is at least what it was given.
 */
export async function unpackInPlace(
  folder: string,
  target: string,
  findRoom: (bytes: number) => Promise<number>,
  options: UnpackOptions,
): Promise<void> {
  const unfinished = unfinishedOf(folder)
  if (!exists(target)) {
    const index = await readIndex(folder)
    if (!exists(unfinished)) {
      checkPacks(folder, index)
      const names = `${unfinished}.new`
      await removeTree(names)
      await mkdir(names, { mode: 0o700 })
      await applyChanges(names, listChanges(folder, { names: true }, options))
      await renameDurably(names, unfinished)
    }
    const left = listPacks(index).filter(([pack]) => exists(packPath(folder, pack)))
    while (left[0]) {
      let room = await findRoom(left[0][1])
      const tooMany = left.findIndex(([, bytes], at) => (room -= bytes) < 0 && at > 0)
      const batch = new Set(left.splice(0, tooMany < 0 ? left.length : tooMany).map(([pack]) => pack))
      await applyChanges(unfinished, listChanges(folder, { hasPack: (pack) => batch.has(pack) }, options))
      await syncFileSystem(unfinished)
      for (const pack of batch) await rm(packPath(folder, pack))
      // Blocks become free with the journal's next commit.
      await syncFileSystem(unfinished)
    }
    await applyChanges(unfinished, listChanges(folder, { attributes: true }, options))
    await renameDurably(unfinished, target)
  }
  await removeTree(folder)
}

async function renameDurably(from: string, to: string): Promise<void> {
  await syncFileSystem(from)
  await rename(from, to)
  await syncFolder(dirname(to))
}

/** Takes the directories that do not have the next path off the list. They get their attributes after their names. */
function leaveFolders(entered: ListedEntry[], nextPath: ByteString): Change[] {
  const left = entered.splice(entered.findLastIndex(([path]) => nextPath.startsWith(`${path}/`)) + 1)
  return left.map(([path, { attributes }]) => ({ kind: 'attributes', path, attributes }))
}

async function* listChanges(
  folder: string,
  parts: Parts,
  { isFile, signal, onBytes }: UnpackOptions,
): AsyncGenerator<Change> {
  const buffer = Buffer.allocUnsafe(chunkBytes)
  const entered: ListedEntry[] = []
  for await (const [listedPath, entry] of readEntries(folder)) {
    signal.throwIfAborted()
    const path: ByteString = isFile && listedPath !== '' ? `/${singleFileName}` : listedPath
    const { attributes, firstName, target, size } = entry
    if (parts.attributes) yield* leaveFolders(entered, path)
    if (firstName !== undefined) {
      if (parts.names) yield { kind: 'link', path, firstName }
      continue
    }
    const type = typeOf(attributes)
    if (parts.names && path !== '') yield { kind: 'create', path, mode: attributes.mode, target }
    const extents = entry.extents?.filter(([, , pack]) => parts.hasPack?.(pack)) ?? []
    if (type === constants.S_IFREG && (parts.names || extents.length > 0)) yield { kind: 'content', path, size }
    for (const [start, end] of listCovered(extents))
      for (let offset = start; offset < end; offset += chunkBytes) {
        signal.throwIfAborted()
        const data = buffer.subarray(0, Math.min(chunkBytes, end - offset))
        await readExtents(folder, extents, data, offset)
        yield { kind: 'write', offset, length: data.length, data }
        onBytes?.(data.length)
      }
    if (!parts.attributes) continue
    if (type === constants.S_IFDIR) entered.push([path, entry])
    else yield { kind: 'attributes', path, attributes }
  }
  yield* leaveFolders(entered, '')
}
