/*
 * Brings the companions of a file that is mounted alone into its volume, whenever the two are at rest: at the container's end,
 * and in the freeze of each capture. So every copy of the volume has both from one moment. Until the end is recorded, the layer
 * counts on this host, whatever a crash has left of the volume's copy. See `saved-companions.ts`.
 */
import { join } from 'node:path'
import { internal, messageOf } from '#base/errors.js'
import { bootId, readSysctl } from '../../kernel/sysctl.js'
import type { Container } from '../container.js'
import type { MountRecord } from '../container-record.js'
import type { EngineContext } from '../context.js'
import { Companions } from '../files/companion-files.js'
import type { FileWriter } from '../files/file-writer.js'
import { syncSaved, writeSaved } from '../files/saved-companions.js'
import {
  findCurrent,
  hasCompanionsOf,
  identifyLayer,
  isOvertaken,
  keyOf,
  locateInVolume,
  mayBeWrittenFile,
  openCompanions,
  sourceOf,
} from './file-writers.js'

const never = new AbortController().signal

/** Call it before copying these volumes, while their writers are frozen or have ended. */
export async function saveCompanions(
  context: EngineContext,
  names: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const { store, fileWriters, companionTurns } = context
  const isAsked = (volume: string | undefined): boolean => volume !== undefined && names.includes(volume)
  for (const container of store.all().filter(({ status }) => status !== 'removing'))
    for (const mount of container.record.mounts.filter((one) => mayBeWrittenFile(one) && isAsked(one.name)))
      await companionTurns.run(keyOf(mount), () => ensureRecorded(context, container, mount))
  for (const { key } of fileWriters.list().filter(({ value }) => value.some((one) => isAsked(one.inVolume?.volume))))
    await companionTurns.run(key, async () => {
      const current = findCurrent(context, fileWriters.get(key) ?? [])
      if (current) await save(context, current, signal)
    })
}

/** Records how a container that has ended leaves its files, and saves their companions. May be repeated. */
export async function leaveCompanions(context: EngineContext, container: Container): Promise<void> {
  for (const mount of container.record.mounts.filter(mayBeWrittenFile))
    await context.companionTurns.run(keyOf(mount), () => leaveFile(context, container, mount))
}

async function leaveFile(context: EngineContext, container: Container, mount: MountRecord): Promise<void> {
  const { fileWriters, files, log } = context
  await ensureRecorded(context, container, mount)
  const writers = fileWriters.get(keyOf(mount)) ?? []
  const writer = writers.find(({ containerId }) => containerId === container.id)
  const state = writer && !writer.left ? (await files.find(sourceOf(mount)))?.file : undefined
  if (!writer || !state) return
  const isCurrent = findCurrent(context, writers) === writer
  const ended: FileWriter = { ...writer, left: { ...state, bootId: readSysctl(bootId) } }
  if (isOvertaken(context, writer, state)) ended.isOutdated = true
  try {
    if (isCurrent && writer.inVolume && (await save(context, ended, never))) {
      await syncSaved(writer.inVolume)
      ended.isOutdated = true
    }
  } catch (err) {
    // The layer still has them for the next container, and each copy of the volume tries again.
    log.warn('cannot save the files beside a mounted file', { container: container.name, path: writer.path, err })
  }
  const others = writers.filter((one) => one !== writer)
  await fileWriters.put(keyOf(mount), isCurrent ? [ended, ...others] : [...others, ended])
}

/** False unless the writer's layer has the companions of a file in a volume. */
async function save(context: EngineContext, writer: FileWriter, signal: AbortSignal): Promise<boolean> {
  const { inVolume } = writer
  if (!inVolume || writer.isOutdated) return false
  const state = (await context.files.find(join(inVolume.folder, inVolume.subpath)))?.file
  if (!state || !hasCompanionsOf(context, writer, state)) return false
  using companions = openCompanions(context, writer)
  if (!companions) return false
  try {
    await writeSaved(companions, inVolume, state, signal)
    return true
  } catch (thrown) {
    signal.throwIfAborted()
    throw internal(`cannot copy the log of ${writer.path} into volume ${inVolume.volume}: ${messageOf(thrown)}`, thrown)
  }
}

/** An earlier release may have started the container. */
async function ensureRecorded(context: EngineContext, { id, record }: Container, mount: MountRecord): Promise<void> {
  const { rootfs, files, fileWriters } = context
  const { destination: path } = mount
  const writers = fileWriters.get(keyOf(mount)) ?? []
  const upper = record.state.process && rootfs.writable(id)?.upper
  if (!upper || writers.some(({ containerId }) => containerId === id)) return
  using companions = new Companions(upper, path)
  const state = companions.suffixes.length > 0 ? (await files.find(sourceOf(mount)))?.file : undefined
  if (!state) return
  const writer = { containerId: id, layerId: identifyLayer(upper), path, fileId: state.id }
  await fileWriters.put(keyOf(mount), [{ ...writer, ...locateInVolume(context, mount) }, ...writers])
}
