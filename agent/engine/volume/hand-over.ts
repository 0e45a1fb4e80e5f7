import { constants } from 'node:fs'
import { lchown, lstat, mkdir, open, readdir, type FileHandle } from 'node:fs/promises'
import { errnoOf } from '#base/errors.js'
import type { FileOwner } from '#model/containers/id-mapping.js'
import { ignoreVanished, inFolder, pathInFolder } from './folder-bytes.js'

export interface HandOver {
  /** A relative path in the volume. Empty for all of it. */
  part: string
  /** Makes the directories of `part` that are missing. */
  makesPart: boolean
  /** Gets `part` if that is an empty directory of root. */
  owner: FileOwner | undefined
  /** The owner also gets all that this user has in `part`. */
  formerUid: number | undefined
}

/** Each level keeps a directory open. */
const levelsMax = 256
const here = Buffer.from('.')

/** Prepares a part of a volume for a container. Others may write to the volume meanwhile, so no link is followed. */
export async function handOver(folder: string, order: HandOver): Promise<void> {
  const names = order.part.split('/').filter((name) => name !== '')
  const root = await open(folder, constants.O_RDONLY | constants.O_DIRECTORY)
  try {
    // The mount of a part that cannot be reached fails later, with its path.
    await ignoreVanished(descend(root, names, order), undefined)
  } finally {
    await root.close()
  }
}

async function descend(folder: FileHandle, [name = '.', ...rest]: readonly string[], order: HandOver): Promise<void> {
  if (name === '..') return
  const path = pathInFolder(folder, Buffer.from(name))
  if (order.makesPart)
    await mkdir(path, 0o755).catch((thrown: unknown) => {
      if (errnoOf(thrown) !== 'EEXIST') throw thrown
    })
  if (rest.length > 0) return inFolder(path, (next) => descend(next, rest, order))
  const { owner, formerUid } = order
  if (!owner) return
  if (formerUid !== undefined && formerUid !== owner.uid) await changeOwner(path, formerUid, owner, levelsMax)
  await inFolder(path, async (part) => {
    if ((await part.stat()).uid === 0 && (await readdir(pathInFolder(part, here))).length === 0)
      await part.chown(owner.uid, owner.gid)
  })
}

async function changeOwner(path: Buffer, formerUid: number, owner: FileOwner, levels: number): Promise<void> {
  const stat = await lstat(path)
  if (stat.uid === formerUid) await lchown(path, owner.uid, owner.gid)
  if (!stat.isDirectory() || levels === 0) return
  await inFolder(path, async (folder) => {
    for (const name of await readdir(pathInFolder(folder, here), 'buffer'))
      await ignoreVanished(changeOwner(pathInFolder(folder, name), formerUid, owner, levels - 1), undefined)
  })
}
