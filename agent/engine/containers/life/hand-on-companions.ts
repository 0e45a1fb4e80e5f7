/*
 * The companions of a file that is mounted alone follow the file from container to container, as they would in a mounted
 * directory. A log that is replayed over other content damages it. So they count only while the file is as their
 * container has left it. See `companion-files.ts`, and `save-companions.ts` for how they get into a volume.
 */
import { must } from '#base/assert.js'
import { conflict } from '#base/errors.js'
import { serviceSettings } from '#model/settings/service-settings.js'
import { resolveInRoot } from '../../snapshot/resolve-in-root.js'
import type { Container } from '../container.js'
import type { MountRecord } from '../container-record.js'
import type { EngineContext } from '../context.js'
import { Companions, type IdleRoot } from '../files/companion-files.js'
import type { FileWriter } from '../files/file-writer.js'
import { openSaved } from '../files/saved-companions.js'
import type { FileState } from '../files/user-files.js'
import {
  findCurrent,
  findLayer,
  hasCompanionsOf,
  hasSameContent,
  identifyLayer,
  isWritingLog,
  keyOf,
  locateInVolume,
  openCompanions,
  sourceOf,
} from './file-writers.js'

/** A file that a starting container can write. */
export interface WrittenFile {
  mount: MountRecord
  state: FileState
}

const writersPerFileMax = 64
const taskNameLabel = 'com.docker.swarm.task.name'

/**
 * Gives a starting container the companions that belong to the file, and sets its own aside if they are outdated.
 * May be repeated, because the container counts as a writer only when it has all of them.
 * Throws `conflict` if the task that it replaces still runs and has a log.
 */
export function takeCompanions(
  context: EngineContext,
  container: Container,
  root: IdleRoot,
  { mount, state }: WrittenFile,
): Promise<void> {
  const { fileWriters, companionTurns, log } = context
  const key = keyOf(mount)
  return companionTurns.run(key, async () => {
    checkPredecessors(context, container, mount)
    const path = resolveInRoot(root.folder, mount.destination).slice(root.folder.length)
    const upper = must(context.rootfs.writable(container.id), 'a container that starts has a layer').upper
    const layerId = identifyLayer(upper)
    const writer = { containerId: container.id, layerId, path, fileId: state.id, ...locateInVolume(context, mount) }
    const writers = fileWriters.get(key) ?? []
    using present = new Companions(upper, path)
    using wanted = openWanted(context, writers, writer, state)
    // A restored layer has no entry. It comes from the same moment as the file.
    const own = writers.find((one) => one.layerId === layerId)
    const isOutdated = wanted ? !(await present.equals(wanted)) : own && (own.isOutdated ?? !hasSameContent(own, state))
    if (isOutdated) {
      present.setAside(root, path)
      if (wanted) await wanted.copyTo(root, path)
      else if (present.suffixes.length > 0)
        log.warn('a mounted file has changed, so the files beside it are set aside', {
          container: container.name,
          path,
        })
    }
    if (writers.length === 0) await forgetUnwrittenFiles(context)
    const others = writers.filter((one) => one !== own && isKept(context, one))
    await fileWriters.put(key, noteSharing([writer, ...others], state).slice(0, writersPerFileMax))
  })
}

/** A layer has them until they are saved. A log that another container is writing cannot be shared. */
function openWanted(
  context: EngineContext,
  writers: readonly FileWriter[],
  { layerId, inVolume }: FileWriter,
  state: FileState,
): Companions | undefined {
  const current = findCurrent(context, writers)
  if (current && current.layerId !== layerId && isWritingLog(context, current)) return undefined
  if (current && hasCompanionsOf(context, current, state)) return openCompanions(context, current)
  return inVolume && openSaved(inVolume, state)
}

function noteSharing(writers: FileWriter[], state: FileState): FileWriter[] {
  if (writers.filter(({ left }) => !left).length < 2) return writers
  return writers.map((one) => (one.left ? one : { sharedAt: state, ...one }))
}

/** With `start-first`, the new task would go on for good without the rows in the old one's log. */
function checkPredecessors({ store, rootfs }: EngineContext, container: Container, mount: MountRecord): void {
  const replica = replicaOf(container)
  if (replica === undefined || container.record.config.Labels?.[serviceSettings.sharesVolumes.label] === 'true') return
  for (const other of store.all().filter((one) => one.isUp && replicaOf(one) === replica)) {
    const same = other.record.mounts.find((one) => one.readWrite && sourceOf(one) === sourceOf(mount))
    const upper = rootfs.writable(other.id)?.upper
    if (!same || upper === undefined) continue
    using companions = new Companions(upper, same.destination)
    if (companions.hasLog())
      throw conflict(
        `the previous task still runs, and only it has the log of ${mount.destination}. Use stop-first for updates and rollbacks`,
      )
  }
}

/** A task's name without its id. */
function replicaOf({ record }: Container): string | undefined {
  return record.config.Labels?.[taskNameLabel]?.replace(/\.[^.]*$/, '')
}

/** Until the daemon has set the keeper, nobody knows which layers are gone. */
function isKept(context: EngineContext, writer: FileWriter): boolean {
  return !context.layerKeeper || findLayer(context, writer) !== undefined
}

async function forgetUnwrittenFiles(context: EngineContext): Promise<void> {
  const unwritten = context.fileWriters.list().filter(({ value }) => !value.some((one) => isKept(context, one)))
  await Promise.all(unwritten.map(({ key }) => context.fileWriters.delete(key)))
}
