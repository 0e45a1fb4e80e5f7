/** Gives a restore the plain files of a packed snapshot. */
import { join } from 'node:path'
import type { Clock } from '#base/clock.js'
import type { Logger } from '#base/log.js'
import { exists } from '#engine/volume/directory-swap.js'
import { sizeOfSource, type KeptRecord, type KeptSource } from '#engine/volume/kept/kept-record.js'
import { KeptRoom } from '#engine/volume/kept/kept-room.js'
import { measureFreed, sharePacks } from '#engine/volume/kept/packed-sizes.js'
import { packedFolder } from '#engine/volume/packed/packed-tree.js'
import { isHalfUnpacked, unpackInPlace, unpackTree } from '#engine/volume/packed/unpack.js'
import { explainFullDisk, findRoomToKeep, fitsInto, makeRoom } from '#engine/volume/room.js'
import type { TreeSize } from '#engine/volume/tree-size.js'
import type { VolumeStore } from '#engine/volume/volume-store.js'

interface UnpackDeps {
  volumes: VolumeStore
  clock: Clock
  log: Logger
}

/** Copies a packed source to `target`. False if the source has plain files, which the caller then copies. */
export async function copyPacked(
  deps: UnpackDeps,
  id: string,
  source: KeptSource,
  target: string,
  signal: AbortSignal,
  onBytes?: (bytes: number) => void,
): Promise<boolean> {
  const { kept } = deps.volumes
  const isCopied = await kept.unpacking(id, async () => {
    const folder = kept.findPacked(id, source)
    if (folder === undefined || isHalfUnpacked(folder)) return false
    await unpackTree(folder, target, { isFile: source.isFile, signal, onBytes })
    return true
  })
  if (!isCopied) await makePlain(deps, id, source, signal)
  return isCopied
}

/**
 * Turns a packed source into plain files within its set, so that a rename makes a volume of it. Its packs free their room
 * only once the other snapshots of the source are gone. So those go if the disk needs that. May be repeated.
 */
export function makePlain(deps: UnpackDeps, id: string, source: KeptSource, signal: AbortSignal): Promise<void> {
  const { kept } = deps.volumes
  const { root } = kept
  const folder = join(root, kept.homeOf(id, source.name), packedFolder)
  const sharesPacks = (set: KeptRecord): boolean => {
    const other = kept.findPacked(set.id, source)
    return other !== undefined && sharePacks(folder, other)
  }
  const ensureRoom = async (size: TreeSize): Promise<void> => {
    const isEnough = async (): Promise<boolean> => fitsInto(size, await findRoomToKeep(root))
    await new KeptRoom(kept, deps).free(root, isEnough, sharesPacks)
    await makeRoom(root, size, 'live')
  }
  return kept
    .unpacking(id, async () => {
      if (!exists(folder)) return
      const isUntouched = kept.findPacked(id, source) !== undefined && !isHalfUnpacked(folder)
      const { bytes, inodes } = sizeOfSource(source)
      // Small files fill whole blocks again.
      const growth = isUntouched ? Math.max(0, bytes - measureFreed([folder], []).bytes) : 0
      if (isUntouched) await ensureRoom({ bytes: growth, inodes })
      const findRoom = async (packBytes: number): Promise<number> => {
        await ensureRoom({ bytes: packBytes, inodes: 0 })
        return Math.max(packBytes, (await findRoomToKeep(root)).bytes - growth)
      }
      await unpackInPlace(folder, kept.contentOf(id, source), findRoom, { isFile: source.isFile, signal })
    })
    .catch((thrown: unknown) => Promise.reject(explainFullDisk(thrown, 'the restore')))
}
