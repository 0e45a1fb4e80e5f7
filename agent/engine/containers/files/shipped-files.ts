/** A node sets the times and owners of shipped files, because their archive has neither times nor the container's user. */
import { lchownSync, lstatSync, lutimesSync, readdirSync, type Stats } from 'node:fs'
import { TimeSlice } from '#base/time-slice.js'
import type { FileOwner } from '#model/containers/id-mapping.js'
import { privateOwnerId, shippedMtimeSeconds, shippedSubpath } from '#model/images/shipped-image.js'
import { byteString, osPath, type ByteString } from '../../snapshot/paths.js'

/**
 * Gives the files of a layer the time at which it was unpacked, unless they have it. Web servers derive `ETag` and
 * `Last-Modified` from it, so with one time for all versions, browsers would keep an old file of the same size.
 */
export async function dateShippedFiles(layerFolder: string): Promise<void> {
  const top = byteString(`${layerFolder}/${shippedSubpath}`)
  const stat = lstatSync(osPath(top), { throwIfNoEntry: false })
  if (stat?.mtimeMs !== shippedMtimeSeconds * 1000) return
  // The top gets its time last, so a start at the same moment or after a crash does the same again.
  await visitTree(top, new TimeSlice(), (path) => lutimesSync(path, stat.ctime, stat.ctime))
}

/** Lets a container read the files that only the project's owner could. `root` is the container's own view of the layer. */
export async function givePrivateFiles(root: string, { uid, gid }: FileOwner): Promise<void> {
  if (uid === privateOwnerId) return
  await visitTree(byteString(`${root}/${shippedSubpath}`), new TimeSlice(), (path, stat) => {
    if (stat.uid === privateOwnerId) lchownSync(path, uid, gid)
  })
}

/** Visits each directory after its content, and follows no link. */
async function visitTree(
  path: ByteString,
  slice: TimeSlice,
  visit: (path: string | Buffer, stat: Stats) => void,
): Promise<void> {
  await slice.pause()
  const stat = lstatSync(osPath(path), { throwIfNoEntry: false })
  if (stat?.isDirectory())
    for (const name of readdirSync(osPath(path), 'latin1')) await visitTree(`${path}/${name}`, slice, visit)
  if (stat) visit(osPath(path), stat)
}
