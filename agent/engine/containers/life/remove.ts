import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { conflict, errnoOf, messageOf } from '#base/errors.js'
import type { Container } from '../container.js'
import { ContainerStatus } from '../container-state.js'
import type { EngineContext } from '../context.js'
import { cancelPendingSave } from '../late-record.js'
import { removeAnonymousVolumes } from './anonymous-volumes.js'
import { tearDown } from './set-up.js'
import { returnFiles } from './take-over-files.js'

/**
 * Removes a stopped container that the caller has locked. With `volumes`, also removes its anonymous volumes. A mark
 * among its files, which outlives the daemon, makes the removal valid at once, without waiting for the disk to delete
 * the record. The files are removed in the background after that. So if the host loses power before that, the container
 * still has all its files. After a crash of the daemon, the next start removes the rest.
 */
export async function removeContainer(
  context: EngineContext,
  container: Container,
  options: { volumes: boolean; cachePaths?: readonly string[] | undefined; runOf?: string | undefined },
): Promise<void> {
  const { id } = container
  if (container.status === ContainerStatus.removing)
    throw conflict(`removal of container ${container.name} is already in progress`)
  container.restartTimer?.cancel()
  container.restartTimer = undefined
  if (container.lateSave) cancelPendingSave(context, container)
  container.move(ContainerStatus.removing)
  let gone: Promise<unknown>
  try {
    const hadExit = !container.isTakenDown
    const { written } = await tearDown(context, container)
    await returnFiles(context, container)
    await context.layerKeeper?.keep(container, options.cachePaths ?? [], options.runOf)
    if (options.volumes) await removeAnonymousVolumes(context, container)
    // After the mark, a daemon that starts would delete the log.
    context.logs.handOver(container)
    const isMarked = container.isTemporary || mark(context, id)
    gone = Promise.all([written, context.store.delete(container)])
    if (!isMarked) await gone
    if (hadExit) context.exitWatch.forget(id)
  } catch (thrown) {
    container.move(ContainerStatus.dead)
    await context.store.save(container)
    container.announceRemoval(messageOf(thrown))
    throw thrown
  }
  if (!container.isTemporary) context.onRemoved?.(container.record)
  context.events.publish('container', 'destroy', id, container.eventAttributes())
  container.announceRemoval()
  context.logs.forget(container)
  context.background.run(id, 'files of a removed container stay until the next start', async () => {
    await gone
    await context.rootfs.removeWritable(id)
    for (const { image } of container.record.mounts) if (image) await context.rootfs.removeWritable(image.layer)
    await rm(context.paths.container(id), { recursive: true, force: true })
  })
}

/** Whether a daemon that finds the container's record at its start knows that it was removed. */
export function isMarkedRemoved({ paths }: EngineContext, id: string): boolean {
  return existsSync(paths.removedMark(id))
}

/** False if the disk refuses the mark. */
function mark({ paths, log }: EngineContext, id: string): boolean {
  try {
    const path = paths.removedMark(id)
    try {
      writeFileSync(path, '')
    } catch (thrown) {
      if (errnoOf(thrown) !== 'ENOENT') throw thrown
      mkdirSync(paths.container(id), { recursive: true, mode: 0o700 })
      writeFileSync(path, '')
    }
    return true
  } catch (err) {
    log.warn('cannot mark a removal: waiting for the state database', { container: id, err })
    return false
  }
}
