import { lstatSync } from 'node:fs'
import { join, relative } from 'node:path'
import { errnoOf } from '#base/errors.js'
import { resolveInRoot } from '../../snapshot/resolve-in-root.js'
import type { MountRecord } from '../container-record.js'

/** The runtime mounts other file systems over these directories of the image. */
const systemMounts = ['/dev', '/proc', '/sys']

/**
 * The options of a tmpfs, with the mode of the image's directory that it covers, unless they name a mode. runc does that
 * by itself, but not every crun. `merged` is the container's file system and `lowers` are the image's layers: a mount point
 * that an earlier start created does not count, so that a restart does not change the mode.
 */
export function withImageMode(
  { destination, tmpfsOptions: options = [] }: Pick<MountRecord, 'destination' | 'tmpfsOptions'>,
  mounts: readonly Pick<MountRecord, 'destination'>[],
  { merged, lowers }: { merged: string; lowers: readonly string[] },
): string[] {
  const covers = [...systemMounts, ...mounts.map((mount) => mount.destination)]
  const isHidden = covers.some((cover) => destination.startsWith(`${cover}/`))
  if (isHidden || options.some((option) => option.startsWith('mode='))) return options
  const path = resolveInRoot(merged, destination)
  const isInImage = lowers.some((layer) => directoryMode(join(layer, relative(merged, path))) !== undefined)
  const mode = isInImage ? directoryMode(path) : undefined
  return mode === undefined ? options : [...options, `mode=${mode.toString(8)}`]
}

/** Undefined if there is no directory at the path. */
function directoryMode(path: string): number | undefined {
  try {
    const stat = lstatSync(path)
    return stat.isDirectory() ? stat.mode & 0o7777 : undefined
  } catch (thrown) {
    if (errnoOf(thrown) === undefined) throw thrown
    return undefined
  }
}
