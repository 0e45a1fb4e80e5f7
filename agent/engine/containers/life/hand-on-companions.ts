/*
 * The companions of a file that is mounted alone follow the file from container to container, as they would in a mounted
 * directory. A log that is replayed over other content damages it. So they count only while the file is as their
 * container has left it. See `companion-files.ts`.
 */
import { createHash } from 'node:crypto'
import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '#base/assert.js'
import { bootId, readSysctl } from '../../kernel/sysctl.js'
import { resolveInRoot } from '../../snapshot/resolve-in-root.js'
import type { Container } from '../container.js'
import type { MountRecord } from '../container-record.js'
import type { EngineContext } from '../context.js'
import { Companions, type IdleRoot } from '../files/companion-files.js'
import type { FileWriter } from '../files/file-writer.js'
import type { FileState } from '../files/user-files.js'

/** A file that a starting container can write. */
export interface WrittenFile {
  mount: MountRecord
  state: FileState
}

const writersPerFileMax = 64

/**
 * Gives a starting container the companions of the file's last writer, and sets its own aside if they are outdated.
 * May be repeated, because the container counts as a writer only when it has all of them.
 */
export async function takeCompanions(
  context: EngineContext,
  { id, name }: Container,
  root: IdleRoot,
  { mount, state }: WrittenFile,
): Promise<void> {
  const { fileWriters, store, log } = context
  const key = keyOf(mount)
  const path = resolveInRoot(root.folder, mount.destination).slice(root.folder.length)
  const upper = must(context.rootfs.writable(id), 'a container that starts has a layer').upper
  const layerId = identifyLayer(upper)
  const writers = fileWriters.get(key) ?? []
  const own = writers.find((one) => one.layerId === layerId)
  // A restored layer has no entry. It comes from the same moment as the file.
  const isOwnValid = !own || hasSameContent(own, state)
  const isInUse = writers.some(({ containerId }) => store.byExactId(containerId)?.isUp)
  const last = writers.find((one) =>
    one === own ? isOwnValid : !isInUse && isSameFile(one, state) && findLayer(context, one) !== undefined,
  )
  const lastLayer = last && last !== own ? findLayer(context, last) : undefined
  if (lastLayer !== undefined || !isOwnValid) {
    using outdated = new Companions(upper, path)
    outdated.setAside(root, path)
    if (lastLayer === undefined && outdated.suffixes.length > 0)
      log.warn('a mounted file has changed, so the files beside it are set aside', { container: name, path })
  }
  if (last && lastLayer !== undefined) {
    using companions = new Companions(lastLayer, last.path)
    await companions.copyTo(root, path)
  }
  if (writers.length === 0) await forgetUnwrittenFiles(context)
  const others = (fileWriters.get(key) ?? []).filter((one) => one.layerId !== layerId && isKept(context, one))
  await fileWriters.put(
    key,
    [{ containerId: id, layerId, path, fileId: state.id }, ...others].slice(0, writersPerFileMax),
  )
}

/** Records how a container that has ended leaves its files. May be repeated. */
export async function noteLeftFiles(context: EngineContext, container: Container): Promise<void> {
  const { fileWriters, files } = context
  for (const mount of container.record.mounts.filter(mayBeWrittenFile)) {
    const key = keyOf(mount)
    const known = fileWriters.get(key)?.find(({ containerId }) => containerId === container.id)
    const writer = known ?? describeUnrecorded(context, container, mount)
    const state = writer && !writer.left ? (await files.find(sourceOf(mount)))?.file : undefined
    if (!writer || !state) continue
    const ended = { ...writer, fileId: writer.fileId || state.id, left: { ...state, bootId: readSysctl(bootId) } }
    const writers = [...(known ? [] : [writer]), ...(fileWriters.get(key) ?? [])]
    await fileWriters.put(
      key,
      writers.map((one) => (one.containerId === container.id ? ended : one)),
    )
  }
}

/** An earlier release may have started the container. */
function describeUnrecorded(
  { rootfs }: EngineContext,
  { id, record }: Container,
  { destination: path }: MountRecord,
): FileWriter | undefined {
  const upper = record.state.process && rootfs.writable(id)?.upper
  if (!upper) return undefined
  using companions = new Companions(upper, path)
  if (companions.suffixes.length === 0) return undefined
  return { containerId: id, layerId: identifyLayer(upper), path, fileId: '' }
}

/** A copy that keeps the times passes, as after a move to a larger disk. A file that was replaced under its writer does not. */
function hasSameContent({ fileId, left }: FileWriter, now: FileState): boolean {
  if (!left) return fileId === now.id
  return left.id === fileId && left.bytes === now.bytes && Math.abs(left.modifiedMs - now.modifiedMs) < 1
}

/**
 * A restore may put an equal file back, to undo what is only in its companions. A snapshot of btrfs differs only in its
 * device, whose number may also change with a boot.
 */
function isSameFile(writer: FileWriter, now: FileState): boolean {
  const { fileId, left } = writer
  const isOnOtherDevice = left !== undefined && left.device !== now.device && left.bootId === readSysctl(bootId)
  return fileId === now.id && !isOnOtherDevice && hasSameContent(writer, now)
}

function findLayer({ rootfs, layerKeeper }: EngineContext, { containerId }: FileWriter): string | undefined {
  const upper = rootfs.writable(rootfs.findHolder(containerId) ?? '')?.upper
  return layerKeeper?.findFolder(containerId) ?? (upper !== undefined && existsSync(upper) ? upper : undefined)
}

/** Until the daemon has set the keeper, nobody knows which layers are gone. */
function isKept(context: EngineContext, writer: FileWriter): boolean {
  return !context.layerKeeper || findLayer(context, writer) !== undefined
}

async function forgetUnwrittenFiles(context: EngineContext): Promise<void> {
  const unwritten = context.fileWriters.list().filter(({ value }) => !value.some((one) => isKept(context, one)))
  await Promise.all(unwritten.map(({ key }) => context.fileWriters.delete(key)))
}

function identifyLayer(upper: string): string {
  const { ino, birthtimeNs } = statSync(upper, { bigint: true })
  return `${ino}:${birthtimeNs}`
}

const mayBeWrittenFile = ({ type, readWrite, subpath }: MountRecord): boolean =>
  readWrite && (type === 'bind' || (type === 'volume' && Boolean(subpath)))

const sourceOf = ({ source, subpath = '' }: MountRecord): string => join(source, subpath)

/** A path may be too long for a key. */
const keyOf = (mount: MountRecord): string => createHash('sha256').update(sourceOf(mount)).digest('hex')
