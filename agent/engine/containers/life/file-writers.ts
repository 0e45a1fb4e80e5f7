/* Finds out which container's layer has the companions of a file that is mounted alone. See `hand-on-companions.ts`. */
import { createHash } from 'node:crypto'
import { existsSync, statSync } from 'node:fs'
import { join, normalize } from 'node:path'
import { bootId, readSysctl } from '../../kernel/sysctl.js'
import type { MountRecord } from '../container-record.js'
import type { EngineContext } from '../context.js'
import { Companions } from '../files/companion-files.js'
import { isUnchanged, type FileWriter } from '../files/file-writer.js'
import type { FileState } from '../files/user-files.js'

/**
 * The writer whose companions count. Containers that run together each have their own. Then it is the first that has started
 * and written a log, so that a one-off command beside a server does not take the server's place.
 */
export function findCurrent(context: EngineContext, writers: readonly FileWriter[]): FileWriter | undefined {
  return (
    writers.findLast((one) => isWritingLog(context, one)) ??
    writers.find((one) => one.isOutdated ?? findLayer(context, one) !== undefined)
  )
}

/** Whether the container has written a log in its present run. That lasts until its end is recorded. */
export function isWritingLog(context: EngineContext, writer: FileWriter): boolean {
  const state = writer.left ? undefined : context.store.byExactId(writer.containerId)?.record.state
  if (!state || state.starting) return false
  using companions = openCompanions(context, writer)
  return companions?.hasLog(state.startedMs) ?? false
}

/** Whether another container may have changed the file, while this one has only the log that it was given. */
export function isOvertaken(context: EngineContext, writer: FileWriter, now: FileState): boolean {
  const { sharedAt, left } = writer
  return !left && sharedAt !== undefined && !isUnchanged(sharedAt, now) && !isWritingLog(context, writer)
}

/** Undefined if the writer's layer is gone. */
export function openCompanions(context: EngineContext, writer: FileWriter): Companions | undefined {
  const layer = findLayer(context, writer)
  return layer === undefined ? undefined : new Companions(layer, writer.path)
}

export function findLayer({ rootfs, layerKeeper }: EngineContext, { containerId }: FileWriter): string | undefined {
  const upper = rootfs.writable(rootfs.findHolder(containerId) ?? '')?.upper
  return layerKeeper?.findFolder(containerId) ?? (upper !== undefined && existsSync(upper) ? upper : undefined)
}

/** A copy that keeps the times passes, as after a move to a larger disk. A file that was replaced under its writer does not. */
export function hasSameContent({ fileId, left }: FileWriter, now: FileState): boolean {
  if (!left) return fileId === now.id
  return left.id === fileId && isUnchanged(left, now)
}

/**
 * Whether the companions in the writer's layer belong to this very file. A restore may put an equal file back, to undo what is
 * only in its companions. A snapshot of btrfs differs only in its device, whose number may also change with a boot.
 */
export function hasCompanionsOf(context: EngineContext, writer: FileWriter, now: FileState): boolean {
  const { fileId, left, isOutdated } = writer
  const isOnOtherDevice = left !== undefined && left.device !== now.device && left.bootId === readSysctl(bootId)
  if (isOutdated ?? isOvertaken(context, writer, now)) return false
  return fileId === now.id && !isOnOtherDevice && hasSameContent(writer, now)
}

export function identifyLayer(upper: string): string {
  const { ino, birthtimeNs } = statSync(upper, { bigint: true })
  return `${ino}:${birthtimeNs}`
}

export function locateInVolume({ volumes }: EngineContext, mount: MountRecord): Pick<FileWriter, 'inVolume'> {
  const { type, name: volume = '', source: folder, subpath } = mount
  if (type !== 'volume' || !subpath || !volumes.isPlainFolder(volume)) return {}
  return { inVolume: { volume, folder, subpath: normalize(subpath) } }
}

export const mayBeWrittenFile = ({ type, readWrite, subpath }: MountRecord): boolean =>
  readWrite && (type === 'bind' || (type === 'volume' && Boolean(subpath)))

export const sourceOf = ({ source, subpath = '' }: MountRecord): string => join(source, subpath)

/** The key in `fileWriters`. A path may be too long for one. */
export const keyOf = (mount: MountRecord): string => createHash('sha256').update(sourceOf(mount)).digest('hex')
